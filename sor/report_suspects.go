package sor

import (
	"bytes"
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/sorting"
)

// Suspect stands for the rows of a CSV that were kept, although they seem damaged in the same way.
type Suspect struct {
	First Problem
	Rows  int64
}

// The reasons of suspects.
const (
	cutRow    = "the file ends in the middle of a row, whose last value may be cut and whose others are NULL"
	shortRow  = "too few fields, so the last columns are NULL; null_padding=true allows that"
	mergedRow = "a value in quotes has lines that look like rows, so its quote may be a stray one; " +
		"quote=none reads them as rows"
)

func (s Suspect) warning() string {
	where := fmt.Sprint("line ", s.First.Line)
	if s.First.File != "" {
		where += " of " + s.First.File
	}
	if s.Rows > 1 {
		where += " and " + count(s.Rows-1, "other row")
	}
	return where + ": " + s.First.Reason
}

// addSuspects adds those of a part that begins after some lines.
func (r *Report) addSuspects(more []Suspect, lines int64) {
	for _, s := range more {
		if !countSuspects(r.Suspects, s.First.Reason, s.Rows) {
			s.First.Line += lines
			r.Suspects = append(r.Suspects, s)
		}
	}
	sorting.Stable(r.Suspects, func(a, b Suspect) int { return int(a.First.Line - b.First.Line) })
}

// countSuspects adds rows to the one of all that has a reason. It returns false if there is none.
func countSuspects(all []Suspect, reason string, rows int64) bool {
	i := slices.IndexFunc(all, func(s Suspect) bool { return s.First.Reason == reason })
	if i >= 0 {
		all[i].Rows += rows
	}
	return i >= 0
}

// leastFields returns the number of fields below which a row is a suspect. Columns that most rows
// lack do not count, nor do fields that have no column.
func (rd *reader) leastFields() int {
	l := rd.layout
	if l.Format != CSV || rd.o.SQL.ChecksFields() || rd.o.notes != nil {
		return 0
	}
	return min(l.Width-oneIf(l.Tail), len(rd.schema.Fields))
}

// noteSuspects counts the suspects among the rows of a vector.
func (w *worker) noteSuspects(v *vector) {
	note := func(row int, reason string) {
		if !countSuspects(w.tally.suspects, reason, 1) {
			w.tally.suspects = append(w.tally.suspects, Suspect{w.describe(v.at(row), -1, reason), 1})
		}
	}
	for _, row := range v.short {
		if w.block.open && v.lines[row].hi == w.block.hi-1 {
			note(row, cutRow)
		} else if !isHeader(v.line(row), w.rd.layout.Header) {
			note(row, shortRow)
		}
	}
	if !w.scanner.openRows || w.rd.layout.Width < 2 || w.o.notes != nil {
		return
	}
	for row := range v.n {
		if w.hidesRows(v.line(row)) {
			note(row, mergedRow)
		}
	}
}

// hidesRows reports whether a row has several lines, each of which would be a row that fits the
// columns. An unclosed quote and a later one, as in 5", make such a row.
func (w *worker) hidesRows(row []byte) bool {
	l := w.rd.layout
	if bytes.Count(row, []byte{l.Delimiter}) < 2*(l.Width-1) {
		return false
	}
	first, rest, several := bytes.Cut(row, []byte{'\n'})
	prose := []byte{l.Delimiter, ' '}
	if !several || bytes.Contains(rest, prose) && !bytes.Contains(first, prose) {
		return false
	}
	for line := range bytes.SplitSeq(row, []byte{'\n'}) {
		fields, err := w.scanner.split(line)
		if err != nil || len(fields) > 0 && len(fields) != l.Width {
			return false
		}
		for i, f := range fields[:min(len(fields), len(w.types))] {
			v := w.scanner.format.parse(bytes.Trim(line[f.start:f.end], `"`), false)
			if v.Type == column.String && w.types[i] != column.String {
				return false
			}
		}
	}
	return true
}

// remarks collects the warnings of the readers that change a text before the workers see it. They
// may pass over the text several times, so each file has only its first warning of a kind.
type remarks struct {
	mu    sync.Mutex
	first map[[2]string]string // keyed by the file and the reason
}

// add adds a warning about a place in a file. r may be nil.
func (r *remarks) add(file, place, reason string) {
	if r == nil {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if key := [2]string{file, reason}; r.first[key] == "" && len(r.first) < maxProblems {
		r.first[key] = place + " of " + file + ": " + reason
	}
}

func (r *remarks) warnings() []string {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Sorted(maps.Values(r.first))
}
