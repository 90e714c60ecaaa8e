package conform

import (
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/internal/types/jsontext"
	"github.com/eau2db/eau2/internal/types/shapes"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

// mayChange reports whether Admit may change a value of a, or find it invalid. It looks at the
// statistics and the layout first.
func (r *Rule) mayChange(a *column.Array, from sqltype.Type) bool {
	switch t := &r.base; {
	case a.Lengths == times.Clocks && t.Of == column.Time, a.Lengths == times.Durations && t.Of == column.Interval:
		return false
	case a.Type != t.Storage, t.Of.IsNumber() && from.Of == column.Amount:
		return true
	case t.RoundsDigits():
		isFitted := r.greatest == "" && a.Layout == column.Decimals && shapes.Suits(a, t.Kind)
		return !isFitted && !allStrings(a, r.keepsDigits)
	case t.Of == column.Decimal:
		return !function.AreRounded(a.F64, int(t.Scale))
	case t.Sub == sqltype.UUID:
		return a.Layout != column.UUIDs && !allStrings(a, sqltype.IsUsualUUID)
	case t.Of.IsTime():
		n := sqltype.NotesOf(a.Stats)
		return n != nil && (t.Of == column.Date && n.Clock || r.readsInZone(n))
	case t.Of == column.Time, t.Of == column.Interval:
		return !allStrings(a, t.Has)
	case t.IsAnyJSON(), r.Widens:
		isTyped := from.IsNested() && !from.IsAnyJSON()
		return !isTyped && !allStrings(a, jsontext.Valid)
	case t.IsNested():
		return from != *t
	case r.cutsPadding():
		return !allStrings(a, func(s string) bool { return len(s) <= int(r.Type.Length) || s[len(s)-1] != ' ' })
	}
	return r.isFloat32()
}

// readsInZone reports whether the Zone may change dates or timestamps with some notes.
func (r *Rule) readsInZone(n *times.Notes) bool {
	if r.texts == nil || !n.Clock && !r.base.IsInstant() {
		return false
	}
	s := times.ScaleOf([]*times.Notes{n})
	return s == nil || !r.texts.ReadsAsIs(s, r.base.Kind)
}

// admitArray is Admit for an array. It counts the losses in a Tally, or with their rows in found,
// unless that is nil.
func (r *Rule) admitArray(
	a *column.Array, from sqltype.Type, losses *loss.Tally, found *readoptions.Findings,
) (*column.Array, error) {
	return rebuild(a, r.base, func(v *vector.Vec, to *column.Builder) error {
		stored, verdicts, err := r.Admit(v, from)
		if err == nil {
			if found != nil {
				r.place(found, to.Len(), verdicts)
				verdicts = nil
			}
			r.count(losses, verdicts)
			stored.AppendTo(to, 0, stored.Len())
		}
		return err
	})
}

// rebuild returns the array that f makes of the vectors of a.
func rebuild(a *column.Array, t sqltype.Type, f func(v *vector.Vec, to *column.Builder) error) (*column.Array, error) {
	to, v := t.NewBuilder(t.Storage, nil), &vector.Vec{}
	a = a.Texts()
	for lo := 0; lo < a.N; lo += vector.Size {
		vector.Load(v, a, lo, min(a.N-lo, vector.Size), nil)
		if err := f(v, to); err != nil {
			return nil, err
		}
	}
	return to.Finish(), nil
}

// allStrings reports whether ok is true for the values of a. It asks once for each code.
func allStrings(a *column.Array, ok func(string) bool) bool {
	var seen []bool
	if a = a.Texts(); a.Dict != nil && a.Dict.Len() <= 8*a.N {
		seen = make([]bool, a.Dict.Len())
	}
	for row := range a.N {
		if a.IsNull(row) || seen != nil && seen[a.Code(row)] {
			continue
		}
		if !ok(a.Text(row)) {
			return false
		}
		if seen != nil {
			seen[a.Code(row)] = true
		}
	}
	return true
}
