package sor

import (
	"errors"
	"fmt"
	"strconv"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/internal/types/shapes"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

// Errors that concern an input as a whole.
var (
	ErrNoRows  = errors.New("no rows to infer a schema from")
	ErrNotSoR  = errors.New("this does not look like SoR")
	ErrNotJSON = errors.New("this does not look like JSON")
	ErrShrunk  = errors.New("the file shrank while it was read")

	// ErrWider ends a Read whose Schema comes from the first rows, at a later value that does not
	// fit. The Read must restart with the Schema of all rows.
	ErrWider = errors.New("a row does not fit the types of the first rows")
)

// Report says what was read and what was lost.
type Report struct {
	Fields []column.Field
	Rows   int64
	Bytes  int64 // the size of the text, after decompression
	Lines  int64 // line breaks in what was read

	Dropped     int64     // malformed or skipped rows
	Malformed   int64     // the malformed ones among them
	Problems    []Problem // the first 20 dropped rows, NULLed values and rows with too many fields
	Mismatches  []int64   // values that became NULL, by column
	ExtraFields int64     // rows with more fields than the table has columns
	Latin       bool      // the text is not UTF-8, and was read as Windows-1252
	Headers     int64     // lines of a CSV that repeat the header, and were skipped
	Loose       int64     // values of a CSV that begin with a quote and are not in quotes
	LooseLine   int64     // the line of the first of these, from 1

	// Suspects has the rows of a CSV that were kept, but seem to be cut or merged.
	Suspects []Suspect `json:",omitempty"`
	// Dialect is set only if a statement of the engine asks for it.
	Dialect *readoptions.Dialect `json:",omitempty"`

	// Nested has the columns of a JSON whose values are all objects and arrays, or NULL.
	//
	// Deprecated: Use Kind.
	Nested []bool

	Totals      []Totals `json:",omitempty"` // one for each CSV file that ends with such a row
	Sheets      []string `json:",omitempty"` // warnings about workbooks and other files with types
	Doubts      []string `json:",omitempty"` // warnings about the header of a CSV
	Long        int64    `json:",omitempty"` // DECIMALs of Options.Logical with more than 15 digits
	Invalid     int64    `json:",omitempty"` // rows of a CSV or JSON with bytes that are not of its encoding
	InvalidLine int64    `json:",omitempty"` // the line of the first of these, from 1
	InvalidFile string   `json:",omitempty"` // replaces the line, if there are several files
	Repaired    bool     `json:",omitempty"` // the invalid values were read as Windows-1252

	// Altered has the first number of each column of SoR that has lost leading zeros or was rounded,
	// by the position of the column. It needs Options.ForTable, and only inferred types count.
	Altered map[int]string `json:",omitempty"`

	// SQL has what the engine's conversions have found. TextWarnings describes it.
	SQL readoptions.Findings `json:",omitzero"`

	workbooks []workbookWarnings // what Sheets was made of

	files []fileRows // nil without the hook FileRows

	format    Format
	invalidAt int64    // offset of InvalidLine
	typed     []bool   // columns whose type the caller gave
	unclear   []string // names of the FLOATs whose points may separate thousands
	options   string   // the place where a statement names options, if it is not csvOptions
	all       bool     // the schema is that of all rows
	// Kinds has the kind of each STRING column that was given its type, or that has numbers, by its
	// position. The values of the others decide whether they are times.
	Kinds map[int]column.TextKind `json:",omitempty"`
	// Types has the logical types that a kind alone does not describe, by the position of the
	// column: decimals, amounts and the shapes of nested values.
	Types map[int]string `json:",omitempty"`
}

// SetType notes the logical type of a column.
func (r *Report) SetType(col int, t sqltype.Type) {
	if r.Types == nil {
		r.Types = map[int]string{}
	}
	r.Types[col] = t.EncodeFull()
}

// Declaration returns what the reader knows of a column.
func (r *Report) Declaration(col int) sqltype.Declaration {
	_, given := r.Kinds[col]
	if s, ok := r.Types[col]; ok {
		if t, err := sqltype.DecodeType(s); err == nil {
			return sqltype.Declaration{Kind: t.Kind, Given: given}
		}
	}
	if k, ok := r.SQL.Times.Kind(col); ok && r.Kind(col) == column.NoKind {
		return sqltype.Declaration{Kind: k, Given: true}
	}
	if r.Kind(col) == column.Nested { // no value has shown a shape
		return sqltype.Declaration{Kind: sqltype.JSON, Given: given}
	}
	return sqltype.Declaration{Kind: sqltype.Kind{Of: r.Kind(col)}, Given: given}
}

// Kind returns the kind of a column as far as the reader knows it: that in Kinds, or else
// column.JSON if its values are all objects and arrays, or NULL. Kinds itself has no column.JSON.
func (r *Report) Kind(col int) column.TextKind {
	if r.Kinds[col] == column.NoKind && col < len(r.Nested) && r.Nested[col] {
		return column.JSON
	}
	return r.Kinds[col]
}

// Problem is a dropped row, a value that became NULL, or a row with more fields than the table has
// columns.
type Problem struct {
	File   string // set if there are several
	Line   int64  // counts from 1
	Offset int64  // the position of the row's first byte in the text, after decompression
	Column string
	Reason string
}

// String returns the position of the problem and the reason.
func (p Problem) String() string {
	if p.Column == "" {
		return fmt.Sprintf("line %d (byte %d): %s", p.Line, p.Offset, p.Reason)
	}
	return fmt.Sprintf("line %d (byte %d), column %s: %s", p.Line, p.Offset, p.Column, p.Reason)
}

func (p Problem) place() readoptions.Place {
	return readoptions.Place{File: p.File, Line: p.Line, Offset: p.Offset}
}

// causedProblem is a Problem with the error that its Reason comes from, or nil.
type causedProblem struct {
	Problem
	cause error
}

// causedProblems returns the problems of the report with their causes, as far as they are known.
func (rd *reader) causedProblems() []causedProblem {
	all := make([]causedProblem, len(rd.report.Problems))
	for i, p := range rd.report.Problems {
		all[i].Problem = p
		if p.Column == "" {
			all[i].cause = rd.causes[p.Offset]
		}
	}
	return all
}

// RowError is the problem that ended a read with [FailLoad] or [MismatchFail].
type RowError struct{ Problem Problem }

// Error returns the position of the problem and the reason.
func (e *RowError) Error() string { return e.Problem.String() }

// Sampled reports whether the type of a column comes from a sample. A pass over all rows could
// then have kept the values that did not fit.
func (r *Report) Sampled(column int) bool { return !r.all && column < len(r.typed) && !r.typed[column] }

// count returns a number with separators of thousands, and a noun.
func count(n int64, what string) string {
	if n == 1 {
		return "1 " + what
	}
	s := strconv.FormatInt(n, 10)
	for i := len(s) - 3; i > 0; i -= 3 {
		s = s[:i] + "," + s[i:]
	}
	return s + " " + what + "s"
}

// tally is what one part adds to the report. The lines of its problems count from the part's first
// line. A new field also needs a place in sentTally.
type tally struct {
	rows, bytes, lines, dropped, malformed, extra int64
	mismatches                                    []int64
	problems                                      []Problem
	failure                                       *Problem // ends the read
	headers, loose, looseLine, long               int64
	invalid, invalidLine, invalidAt               int64
	plain                                         []bool // columns with a value that is not an object or array
	shapes                                        map[int]*shapes.Tree
	suspects                                      []Suspect

	causes  []causedProblem // the causes of the malformed lines of JSON and SoR among problems
	altered map[int]string  // see Report.Altered

	findings readoptions.Findings
	rejects  readoptions.Rejects
	evidence []evidence
	refusal  string // the SQLSTATE of a failure that the table's type has caused

	files     []fileRows // see Report.files
	times     []times.Profile
	mayEscape bool // see worker.mayEscape
}

func (t *tally) reset(width int) {
	*t = tally{mismatches: t.mismatches[:0], problems: t.problems[:0], plain: t.plain[:0]}
	t.evidence, t.times = make([]evidence, width), make([]times.Profile, width)
	for range width {
		t.mismatches, t.plain = append(t.mismatches, 0), append(t.plain, false)
	}
}

// runningTotal is the running state that passes from part to part in the order of the input. It
// accounts for all parts before the one that has it.
type runningTotal struct {
	report *Report
	lines  int64 // line breaks so far
	chunks int
	limit  problemLimit
	shapes sqltype.Kinds // the shapes of the nested columns so far

	causes    map[int64]error // the reader's causes, or nil
	spellings *spellings      // likewise

	checkEscape func() error // that of the reader; needed for a tally with mayEscape
}

// add adds the next part. If a problem ends the read, add returns it as an error.
func (s *runningTotal) add(t *tally) error {
	if t.mayEscape {
		if err := s.checkEscape(); err != nil {
			return err
		}
	}
	if err := s.spellings.add(t); err != nil {
		return err
	}
	r := s.report
	r.addFileRows(t.files)
	if s.causes != nil && s.limit.hasRoom(r.Problems, "") {
		for _, p := range t.causes {
			s.causes[p.Offset] = p.cause
		}
	}
	for _, p := range t.problems {
		if s.limit.hasRoom(r.Problems, p.Column) {
			p.Line += s.lines
			r.Problems = s.limit.add(r.Problems, p)
		}
	}
	if t.failure != nil {
		p := *t.failure
		p.Line += s.lines
		if t.refusal != "" {
			return &refusal{RowError{Problem: p}, t.refusal}
		}
		return &RowError{Problem: p}
	}
	r.Rows += t.rows
	r.Bytes += t.bytes
	r.Dropped += t.dropped
	r.Malformed += t.malformed
	r.ExtraFields += t.extra
	r.Headers += t.headers
	if r.Loose == 0 && t.loose > 0 {
		r.LooseLine = t.looseLine + s.lines
	}
	r.Loose += t.loose
	r.addSuspects(t.suspects, s.lines)
	if r.Invalid == 0 && t.invalid > 0 {
		r.InvalidLine, r.invalidAt = t.invalidLine+s.lines, t.invalidAt
	}
	r.Invalid += t.invalid
	r.Long += t.long
	r.addAltered(t.altered)
	r.SQL.Add(t.findings, s.lines)
	for i, n := range t.mismatches {
		r.Mismatches[i] += n
	}
	for i := range r.Nested {
		r.Nested[i] = r.Nested[i] && !t.plain[i]
	}
	s.addShapes(t)
	s.addTimes(t)
	s.lines += t.lines
	return nil
}
