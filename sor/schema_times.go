package sor

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/internal/types/times"
)

// With Options.ForTable, the first values of a column of strings decide whether it has times, and
// all its values whether these have a time of day or a zone. Each part finds the times.Profile of
// its own rows, and the running total adds these in the order of the parts.

// infersTimes reports whether the values of column j decide whether it has times.
func (rd *reader) infersTimes(j int) bool {
	s := rd.schema
	_, hasKind := s.Kinds[j]
	isUsed := !rd.o.unused(j) && !slices.Contains(rd.files.places, j)
	return s.Kinds != nil && s.Fields[j].Type == column.String && !hasKind && isUsed
}

// expectedKind returns the kind for the builders of column j.
func (s *Schema) expectedKind(j int) column.TextKind {
	if slices.Contains(s.Times, j) {
		return column.Timestamp
	}
	return s.Kinds[j]
}

// noTimes returns what a report has of times before the first row.
func (o *Options) noTimes(s *Schema) (t readoptions.InferredTimes) {
	if s.Kinds != nil {
		t.Profiles = make([]times.Profile, len(s.Fields))
		t.Order, _ = times.ParseOrder(o.Dates) // the maker of the table checks it
	}
	return t
}

// addProfile adds a chunk of column j, which its builder has just finished, to the tally.
func (w *worker) addProfile(j int, a *column.Array) {
	if w.rd.infersTimes(j) {
		first := w.builders[j].FirstClasses()
		w.tally.times[j].Add(times.ProfileOf(first, a.Stats.Times, a.Stats.Rows-a.Stats.Nulls))
	}
}

// addTimes adds the profiles of the next part. A node of release 0.12 sends none, and the
// statistics of the chunks must then decide.
func (s *runningTotal) addTimes(t *tally) {
	all := &s.report.SQL.Times
	if len(t.times) != len(all.Profiles) {
		all.Profiles = nil
	}
	for j := range all.Profiles {
		all.Profiles[j].Add(t.times[j])
	}
}

// missedTimes reports whether a builder has taken a chunk for text, because of a long run of other
// strings, although its column has times. The builders of the next pass expect these.
func (rd *reader) missedTimes() (missed bool) {
	for j, p := range rd.report.SQL.Times.Profiles {
		k, _ := rd.report.SQL.Times.Kind(j)
		if p.IsPartial && k.Of.IsTime() && !slices.Contains(rd.timeColumns, j) {
			rd.timeColumns, missed = append(rd.timeColumns, j), true
		}
	}
	return missed
}
