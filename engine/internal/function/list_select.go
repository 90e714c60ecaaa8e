package function

import (
	"errors"
	"math"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/nested"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

var (
	errNullChoice   = errors.New("an element of the second list is NULL, or has another type")
	errNegativeSize = errors.New("the size cannot be negative")
)

// choosing returns an overload that takes elements of a list as those of a second list say, which
// have the type t. choose gets one of these with its position, from 0. It returns the position of
// the element to take, and false for none. A position outside the list gives NULL.
func choosing(t column.Type, choose func(choices *vector.Vec, i int32, position int64) (int64, bool)) Overload {
	return moving(func(m *mover) error {
		from, by := &m.lists[0], &m.lists[1]
		if err := m.open(0, 2, (*nested.Lists).Open); err != nil {
			return err
		}
		if err := by.Compact(m.out); err != nil {
			return err
		}
		var choices vector.Vec
		nested.Load(&choices, by.Elements, 0, by.Elements.N, nil, &sqltype.Type{Storage: t})
		err := m.eachList(by.Len, func(row int) error {
			for i := by.Start[row]; i < by.End[row]; i++ {
				if choices.IsNull(int(i)) {
					return errNullChoice
				}
				switch at, ok := choose(&choices, i, int64(i-by.Start[row])); {
				case !ok:
				case at < 0 || at >= int64(from.Len(row)):
					m.Picks = append(m.Picks, -1)
				default:
					m.Picks = append(m.Picks, from.Start[row]+int32(at))
				}
			}
			return nil
		})
		if err != nil {
			return err
		}
		return m.FinishPicked(from.Elements)
	}, column.String, column.String)
}

func byPosition(positions *vector.Vec, i int32, _ int64) (int64, bool) {
	return positions.Int[i] - 1, true
}

func byMask(mask *vector.Vec, i int32, position int64) (int64, bool) { return position, mask.Bool[i] }

// listResize has the arguments list, a list with the element to fill it with, and the size.
func listResize(m *mover) error {
	m.lists = m.lists[:2]
	list, filler, sizes := &m.lists[0], &m.lists[1], m.args[2].Int
	if err := m.open(0, 2, (*nested.Lists).Open); err != nil {
		return err
	}
	elements, _, err := m.together()
	if err != nil {
		return err
	}
	size := func(row int) int { return int(max(0, min(sizes[row], math.MaxInt32))) } // Reserve refuses that size
	err = m.eachList(size, func(row int) error {
		if sizes[row] < 0 {
			return errNegativeSize
		}
		kept, fill := min(size(row), list.Len(row)), int32(-1)
		if filler.Len(row) > 0 {
			fill = filler.Start[row]
		}
		m.Picks = nested.AppendRange(m.Picks, list.Start[row], list.Start[row]+int32(kept))
		for range size(row) - kept {
			m.Picks = append(m.Picks, fill)
		}
		return nil
	})
	if err != nil {
		return err
	}
	return m.FinishPicked(elements)
}
