package sor

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/internal/sqlstate"
)

// Schema describes the columns of an input. Readers that each read a slice of one input need the
// same Schema: one of them gets it from [Input.Schema], and passes it to the others, who set it in
// their [Options].
type Schema struct {
	Fields []column.Field
	Typed  []bool // columns whose type the caller gave
	All    bool   // the schema should hold for all rows, not only for a sample
	// First says that only the first rows were looked at so far. A Read that finds a value that
	// does not fit ends with ErrWider.
	First    bool
	Empty    []bool // columns of text in which the first rows have no value, if First is set
	Named    bool   // the caller named the columns, which fixes their number
	RowBytes int64  // mean length of the rows it was inferred from
	Layout   Layout
	Kinds    map[int]column.TextKind // see Report.Kinds; nil without Options.ForTable
	Notes    []uint32                `json:",omitempty"` // the spelling of the numbers in each column, if Kinds is set
	Logical  map[int]string          `json:",omitempty"` // Options.Logical, by the numbers of the columns
	// End, if not 0, is the offset of a row of totals or of notes. No rows follow it.
	End    int64    `json:",omitempty"`
	Totals []Totals `json:",omitempty"` // see Report.Totals
	// Spellings says how to read numbers and dates in columns with given types. It may be nil.
	Spellings []readoptions.Spelling `json:",omitempty"`
	// Times has the columns in which an earlier pass has found times.
	Times []int `json:",omitempty"`
}

// Schema infers the columns of the whole input, as Read does. If o has no Sample and is not for a
// slice, it looks only at the first rows and sets First. The input must allow reading at any
// offset: see [Input.Fingerprint].
func (in *Input) Schema(ctx context.Context, o Options) (*Schema, error) {
	s, err := in.infer(ctx, o)
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", in.name, err)
	}
	return s, nil
}

func (in *Input) infer(ctx context.Context, o Options) (*Schema, error) {
	o, err := o.filled()
	if err != nil {
		return nil, err
	}
	if in.source == nil {
		return nil, errNotSliced
	}
	rd := &reader{in: in, o: o, meter: newMeter(in, &o)}
	return rd.infer(ctx, true)
}

var errNotSliced = readoptions.ErrNotSliced

// Concatenate returns the text of all files of in as one Input, and its size. Any number of
// goroutines may read slices of it, with the Options that it leaves in o. It fails if some file can
// only be read from its beginning.
func (in *Input) Concatenate(ctx context.Context, o *Options) (all *Input, size int64, err error) {
	if slices.ContainsFunc(in.Files(), func(f *Input) bool { return f.source == nil || f.isArchive(ctx) }) {
		return nil, 0, errNotSliced
	}
	if *o, err = o.filled(); err == nil && in.files != nil {
		in, err = in.concatenate(ctx, o)
	}
	if err != nil || in.source == nil {
		return nil, 0, cmp.Or(err, errNotSliced)
	}
	if j := in.joined; j != nil && (j.overruled || j.doubts != nil) {
		return nil, 0, errNotSliced
	}
	in.unpacked = true
	return in, in.source.Size(), nil
}

// infer infers the schema from the first rows, or from all. first says that the first rows are
// enough to begin with.
func (rd *reader) infer(ctx context.Context, first bool) (*Schema, error) {
	if err := rd.detect(ctx); err != nil {
		return nil, err
	}
	rd.cutTotals()
	o := &rd.o
	limit, given := int64(o.Sample), len(o.Columns) > 0 && allTyped(o.Columns)
	// Given types need no inference: the sample only shows how long rows are.
	if given || limit == 0 {
		limit = int64(o.head)
	}
	fields, typed, err := rd.look(ctx, limit)
	open := o.Sample == 0 && !given
	canRestart := first
	first = first && open && rd.in.whole(o)
	if err == nil && open && !first {
		fields, typed, err = rd.look(ctx, -1)
	}
	if err == nil && rd.decidesEscapeFirst(canRestart) {
		if err = rd.decideEscape(ctx); err == nil && rd.escape == readoptions.Yes {
			return rd.infer(ctx, canRestart)
		}
	}
	if err == nil {
		err = rd.checkHeader()
	}
	if err != nil {
		return nil, err
	}
	if inferred := o.SQL.Hooks.Inferred; inferred != nil {
		if rd.layout.Format == JSON && rd.sample.rows == 0 {
			return nil, ErrNoRows
		}
		return nil, inferred(fields, int(rd.layout.Format))
	}
	if f, ok := rd.format.(*jsonText); ok && f.only && rd.sample.rows > rd.sample.malformed {
		for i, name := range f.names {
			if !f.found[i] {
				rd.layout.Absent = append(rd.layout.Absent, name)
			}
		}
	}
	for i, c := range o.Columns {
		beyond := rd.layout.Format != JSON && rd.sample.rows > rd.sample.malformed && i >= max(len(rd.sample.types), len(rd.layout.Names))
		if slices.Contains(o.Required, c.Name) && (beyond || slices.Contains(rd.layout.Absent, c.Name)) {
			return nil, sqlstate.Errorf(sqlstate.UndefinedColumn,
				"it has no column %s; INSERT INTO … (column, …) SELECT … FROM the file fills the others with their defaults", c.Name)
		}
	}
	rd.layout.Doubts = slices.Concat(rd.layout.Doubts, rd.delimiterDoubts, rd.doubtOnWidth())
	// Rows beyond the sample may span lines, which a later Read would discover too late.
	rd.layout.OpenRows = rd.layout.Spread || rd.layout.Stream || rd.layout.Format == CSV && (rd.layout.OpenRows || rd.sample.openRows || !first && !open)
	rd.sample.chooseTypes(o, rd.layout, fields, typed)
	rd.typeInserted(fields, typed)
	empty := make([]bool, len(fields))
	for i := range empty {
		empty[i] = first && !typed[i] && rd.sample.empty(i)
	}
	s := rd.sample.addKinds(o, &Schema{
		Fields: fields, Typed: typed, All: o.Sample <= 0, First: first, Empty: empty,
		Named:    len(o.Columns) > 0 || rd.layout.Format == CSV && rd.layout.Names != nil && !o.widens(),
		RowBytes: rd.sample.rowBytes(), Layout: *rd.layout, End: rd.end, Totals: rd.totals.found(""),
		Times: rd.timeColumns,
	})
	return s, rd.decideSpellings(ctx, s)
}

// whole reports whether o selects the whole input.
func (in *Input) whole(o *Options) bool {
	return o.From == 0 && (o.Len == 0 || in.source != nil && o.Len >= in.source.Size())
}

// Slice is a part of an input, given as From and Len of Options.
type Slice struct{ From, Len int64 }

// Cut cuts the slice that o selects, of an input of size bytes, into up to n slices that follow one
// another and have about the same length. None is shorter than least bytes, unless it is the only
// one. Every row is in exactly one of them.
func Cut(size int64, o Options, n int, least int64) []Slice {
	total := o.total(size)
	n = int(max(min(int64(n), total/max(least, 1)), 1))
	slices := make([]Slice, n)
	for i := range slices {
		lo, hi := share(total, i, n), share(total, i+1, n)
		slices[i] = Slice{From: o.From + lo, Len: hi - lo}
	}
	last := &slices[n-1]
	if o.Len == 0 {
		last.Len = 0 // the slice reaches to the end
	} else {
		last.Len = o.From + o.Len - last.From
	}
	return slices
}

// share returns i/n of total.
func share(total int64, i, n int) int64 {
	return total/int64(n)*int64(i) + total%int64(n)*int64(i)/int64(n)
}

// check returns an error for a schema that Input.Schema cannot have returned.
func (s *Schema) check() error {
	if len(s.Fields) == 0 || len(s.Fields) > maxFields || len(s.Typed) != len(s.Fields) || s.RowBytes < 0 {
		return fmt.Errorf("not a valid schema: %d columns, %d entries in Typed, rows of %d bytes",
			len(s.Fields), len(s.Typed), s.RowBytes)
	}
	if s.Spellings != nil && len(s.Spellings) != len(s.Fields) {
		return fmt.Errorf("not a valid schema: %d columns, and %d spellings", len(s.Fields), len(s.Spellings))
	}
	for _, f := range s.Fields {
		if f.Type > column.String {
			return fmt.Errorf("column %s has no type", f.Name)
		}
	}
	return nil
}

// report returns the empty report of a read with this schema.
func (s *Schema) report() *Report {
	r := &Report{
		Fields: s.Fields, Kinds: s.Kinds, Mismatches: make([]int64, len(s.Fields)), typed: s.Typed, all: s.All,
		Totals: s.Totals, Doubts: s.Layout.Doubts, Repaired: s.Layout.repairs(), format: s.Layout.Format,
	}
	if len(s.Logical) > 0 {
		r.Types = maps.Clone(s.Logical)
	}
	s.reportAmounts(r)
	if s.Layout.Format == JSON {
		for _, f := range s.Fields {
			r.Nested = append(r.Nested, f.Type == column.String)
		}
	}
	return r
}

// absent returns a problem for each key that the caller chose and that seems to be absent.
func (s *Schema) absent() (problems []Problem) {
	for _, name := range s.Layout.Absent[:min(len(s.Layout.Absent), maxProblems)] {
		problems = append(problems, Problem{Line: 1, Column: name, Reason: "none of the first objects has this key"})
	}
	return problems
}

// Join joins the reports of slices that follow one another, each read with o.Schema. It returns the
// report that a single Read of o.From and o.Len, which must cover them all, would have returned. If
// the slice after them failed with a RowError, Join returns the error of that Read.
func (in *Input) Join(ctx context.Context, o Options, slices []*Report, failed *RowError) (*Report, error) {
	r, err := in.join(ctx, &o, slices, failed)
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", in.name, err)
	}
	return r, nil
}

func (in *Input) join(ctx context.Context, o *Options, slices []*Report, failed *RowError) (*Report, error) {
	if err := o.Schema.check(); err != nil {
		return nil, err
	}
	state := &runningTotal{report: o.Schema.report(), limit: o.newProblemLimit()}
	state.report.Problems, state.report.SQL.Times = o.Schema.absent(), o.noTimes(o.Schema)
	for _, s := range slices {
		if len(s.Mismatches) != len(o.Schema.Fields) {
			return nil, fmt.Errorf("a report of %d columns instead of %d", len(s.Mismatches), len(o.Schema.Fields))
		}
		t := &tally{
			rows: s.Rows, bytes: s.Bytes, lines: s.Lines, dropped: s.Dropped, malformed: s.Malformed, extra: s.ExtraFields,
			mismatches: s.Mismatches, problems: s.Problems, headers: s.Headers, loose: s.Loose, looseLine: s.LooseLine,
			long: s.Long, invalid: s.Invalid, invalidLine: s.InvalidLine, altered: s.Altered, suspects: s.Suspects,
			findings: s.SQL, times: s.SQL.Times.Profiles,
		}
		for i := range s.Mismatches {
			t.plain = append(t.plain, s.Kind(i) != column.JSON)
			if k := s.Declaration(i).Kind; k.IsNested() && i < len(state.report.Nested) {
				t.shape(i).Widen(k.Type())
			}
		}
		_ = state.add(t) // add can only return t.failure, and there is none
	}
	r := state.report
	r.Lines = state.lines
	var err error
	if failed != nil {
		err = state.add(&tally{failure: &failed.Problem})
	}
	rd := &reader{in: in, o: *o, layout: &o.Schema.Layout, report: r}
	if err := rd.countFromTop(ctx, 0, err); err != nil {
		return nil, err
	}
	return r, rd.checkSoR()
}
