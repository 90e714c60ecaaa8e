package shapes

import (
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/types/jsontext"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

// TimeSurvey finds the scale of the times at a path in the chunks of a nested column.
type TimeSurvey struct {
	Path jsontext.Path // an index stands for all elements

	notes   []*times.Notes
	numbers int64 // times that were stored as such
	parsed  int64 // the weight of the texts
}

// Add looks at a chunk. It returns false if there is no scale, or if it is not worth finding.
func (s *TimeSurvey) Add(a *column.Array) bool {
	if a.AllNull() {
		return true
	}
	if !a.Layout.IsNested() {
		if !s.mayParse(a) {
			return false
		}
		a = NewParser(sqltype.Unknown).Parse(a.Texts())
	}
	a = valuesAt(a, s.Path)
	switch {
	case a == nil:
		return false
	case a.AllNull():
		return true
	case a.Type != column.String || a.Layout.IsNested(), a.JSON || a.Spelling != nil:
		return false
	case a.HasNumbers():
		s.numbers += int64(a.N)
	case !s.mayParse(a):
		return false
	default:
		a = Compact(a, column.Timestamp)
	}
	s.notes = append(s.notes, sqltype.NotesOf(a.Stats))
	return a.HasNumbers()
}

// mayParse counts the strings of a, and reports whether they are still few. Small chunks have some.
func (s *TimeSurvey) mayParse(a *column.Array) bool {
	const always, perNumber = 1 << 17, 4
	s.parsed += a.Weight(0, a.N)
	return s.parsed <= always+perNumber*s.numbers
}

// Scale returns the scale of all chunks so far. It is nil unless some had numbers.
func (s *TimeSurvey) Scale() *times.Scale {
	if s.numbers == 0 {
		return nil
	}
	return times.ScaleOf(s.notes)
}

// valuesAt returns the child at such a path, or nil if a is nil or has another structure.
func valuesAt(a *column.Array, path jsontext.Path) *column.Array {
	for i, step := range path {
		switch {
		case a == nil || a.AllNull():
			return a
		case step.Array && a.Layout == column.List, !step.Array && a.Layout == column.Map:
			a = a.Children[len(a.Children)-1]
		default:
			a = ChildAt(a, path[i:i+1])
		}
	}
	return a
}
