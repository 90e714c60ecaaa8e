package function

import (
	"errors"
	"math"
	"slices"
	"strconv"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/nested"
	"github.com/eau2db/eau2/internal/types/shapes"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// The functions in this file move elements without looking at them, and so need no types.

// mover is the state of their kernels.
type mover struct {
	args  []*vector.Vec
	out   *vector.Vec
	lists []nested.Lists // one for each argument
	nested.Maker
}

// moving returns an overload that calls f for each vector.
func moving(f func(m *mover) error, args ...column.Type) Overload {
	return Overload{Args: args, Result: column.String, Nested: true, Prepare: func() Kernel {
		m := new(mover)
		return func(args []*vector.Vec, out *vector.Vec) error {
			if m.lists == nil {
				m.lists = make([]nested.Lists, len(args))
			}
			m.args, m.out = args, out
			m.Begin(out)
			return f(m)
		}
	}}
}

// movingSeveral is moving for any number of lists after the first arguments. f sees NULLs.
func movingSeveral(f func(m *mover) error, first ...column.Type) Overload {
	o := moving(f, append(first, column.String)...)
	o.Variadic, o.NullSafe = true, true
	return o
}

// open opens the arguments from first up to end with one of the methods of nested.Lists. A row in
// which one is no list becomes NULL.
func (m *mover) open(first, end int, open func(l *nested.Lists, v, out *vector.Vec) error) error {
	for arg := first; arg < end; arg++ {
		if err := open(&m.lists[arg], m.args[arg], m.out); err != nil {
			return err
		}
		m.lists[arg].LoseWrong(m.out)
	}
	for arg := first; arg < end; arg++ {
		m.lists[arg].Skip(m.out.Null)
	}
	return nil
}

// eachList calls pick for each row that is not NULL. size is the most places that it appends.
func (m *mover) eachList(size func(row int) int, pick func(row int) error) error {
	return eachRow(m.out, func(row int) error {
		err := m.Reserve(size(row))
		if err == nil {
			err = pick(row)
		}
		m.End(row)
		return err
	})
}

// together makes the elements of all arguments one array, and so their keys if they are maps.
func (m *mover) together() (elements, keys *column.Array, err error) {
	var allElements, allKeys []*column.Array
	first := int32(0)
	for arg := range m.lists {
		l := &m.lists[arg]
		if err := l.Compact(m.out); err != nil {
			return nil, nil, err
		}
		for row := range l.Start {
			l.Start[row], l.End[row] = l.Start[row]+first, l.End[row]+first
		}
		allElements, first = append(allElements, l.Elements), first+int32(l.Elements.N)
		if l.Keys != nil {
			allKeys = append(allKeys, l.Keys)
		}
	}
	return shapes.Concat(allElements), shapes.Concat(allKeys), nil
}

// totalLen returns the number of elements of all arguments in a row.
func (m *mover) totalLen(row int) (n int) {
	for arg := range m.lists {
		n += m.lists[arg].Len(row)
	}
	return n
}

func listConcat(m *mover) error {
	if err := m.open(0, len(m.args), (*nested.Lists).Open); err != nil {
		return err
	}
	elements, _, err := m.together()
	if err != nil {
		return err
	}
	if m.out.Len() == 1 && elements.N == m.totalLen(0) { // the elements are in their order already
		m.EndAt(0, elements.N)
		m.Finish(elements)
		return nil
	}
	n := 0
	for row := range m.out.Len() {
		n += m.totalLen(row)
	}
	if err := m.Reserve(n); err != nil {
		return err
	}
	picks := slices.Grow(m.Picks, n)
	for row := range m.out.Len() { // a NULL has no elements
		for arg := range m.lists {
			picks = nested.AppendRange(picks, m.lists[arg].Start[row], m.lists[arg].End[row])
		}
		m.EndAt(row, len(picks))
	}
	m.Picks = picks
	return m.FinishPicked(elements)
}

// ofOneList makes lists of the elements of the first argument that pick appends.
func (m *mover) ofOneList(pick func(l *nested.Lists, row int) error) error {
	l := &m.lists[0]
	err := m.open(0, 1, (*nested.Lists).Open)
	if err == nil {
		err = m.eachList(l.Len, func(row int) error { return pick(l, row) })
	}
	if err != nil {
		return err
	}
	return m.FinishPicked(l.Elements)
}

func listReverse(m *mover) error {
	return m.ofOneList(func(l *nested.Lists, row int) error {
		m.Picks = nested.AppendRange(m.Picks, l.Start[row], l.End[row])
		slices.Reverse(m.Picks[len(m.Picks)-l.Len(row):])
		return nil
	})
}

var errSliceStep = errors.New("the step of a slice cannot be 0")

// listSlice has the further arguments from, to and step.
func listSlice(m *mover) error {
	return m.ofOneList(func(l *nested.Lists, row int) error {
		if m.args[3].Int[row] == 1 {
			n := int64(l.Len(row))
			first, last := sliceBounds(m.args[1].Int[row], m.args[2].Int[row], 1, n)
			lo, hi := int32(min(first-1, n)), int32(min(max(last, 0), n))
			m.Picks = nested.AppendRange(m.Picks, l.Start[row]+lo, l.Start[row]+hi)
			return nil
		}
		return eachOfSlice(m.args, row, l.Len(row), func(at int) { m.Picks = append(m.Picks, l.Start[row]+int32(at)) })
	})
}

// eachOfSlice calls f with the indexes, from 0, that the slice in a row of args takes of n.
func eachOfSlice(args []*vector.Vec, row, n int, f func(at int)) error {
	step := args[3].Int[row]
	if step == 0 {
		return errSliceStep
	}
	first, last := sliceBounds(args[1].Int[row], args[2].Int[row], step, int64(n))
	for at := first; at >= 1 && at <= int64(n) && (step > 0 && at <= last || step < 0 && at >= last); at += step {
		f(int(at - 1))
	}
	return nil
}

func flatten(m *mover) error {
	outer := &m.lists[0]
	if err := m.open(0, 1, (*nested.Lists).Open); err != nil {
		return err
	}
	if err := outer.Compact(m.out); err != nil {
		return err
	}
	var inner nested.Lists
	var lists vector.Vec
	nested.Load(&lists, outer.Elements, 0, outer.Elements.N, nil, &sqltype.AnyJSON)
	if err := inner.Open(&lists, m.out); err != nil {
		return err
	}
	if len(inner.Wrong) == 0 && outer.Adjacent() && inner.Adjacent() { // only the offsets change
		first, end := inner.Start[outer.Start[0]], int32(0)
		for row, hi := range outer.End {
			if hi > outer.Start[row] {
				end = inner.End[hi-1] - first
			}
			m.EndAt(row, int(end))
		}
		m.Finish(inner.Elements.Slice(int(first), int(end)))
		return nil
	}
	start, end := inner.Start, inner.End
	err := eachRow(m.out, func(row int) error {
		lo, hi := outer.Start[row], outer.End[row]
		if k, _ := slices.BinarySearch(inner.Wrong, lo); k < len(inner.Wrong) && inner.Wrong[k] < hi {
			return errNull
		}
		n := 0
		for i := lo; i < hi; i++ {
			n += int(end[i] - start[i])
		}
		if err := m.Reserve(n); err != nil {
			return err
		}
		picks := m.Picks
		for i := lo; i < hi; i++ {
			picks = nested.AppendRange(picks, start[i], end[i])
		}
		m.Picks = picks
		m.End(row)
		return nil
	})
	if err != nil {
		return err
	}
	return m.FinishPicked(inner.Elements)
}

// ZipMember returns the name of the member of LIST_ZIP's structs for list n, from 1.
func ZipMember(n int) string { return "list_" + strconv.Itoa(n) }

func listZip(m *mover) error { return m.zip(func(i int) string { return ZipMember(i + 1) }) }

func zipRows(m *mover) error { return m.zip(sqltype.RowMember) }

// zip has a first argument that says whether it ends with the shortest list. name returns that of
// the member for a list, from 0.
func (m *mover) zip(name func(i int) string) error {
	if err := m.open(1, len(m.args), (*nested.Lists).Open); err != nil {
		return err
	}
	lists := m.lists[1:]
	n := 0
	for row := range m.out.Len() {
		shortest, longest := math.MaxInt, 0
		for i := range lists {
			shortest, longest = min(shortest, lists[i].Len(row)), max(longest, lists[i].Len(row))
		}
		if m.args[0].Bool[row] && !m.args[0].IsNull(row) {
			longest = shortest
		}
		n += longest
		m.EndAt(row, n)
	}
	if err := m.Reserve(n); err != nil {
		return err
	}
	m.Picks = slices.Grow(m.Picks, n)[:n]
	off := m.Offsets()
	var names []string
	var members []*column.Array
	for i := range lists {
		l := &lists[i]
		for row, at := range l.Start {
			picks, end := m.Picks[off[row]:off[row+1]], l.End[row]
			for k := range picks {
				picks[k] = at | (end-at-1)>>31 // -1 from the end on
				at++
			}
		}
		member, err := m.Picked(l.Elements)
		if err != nil {
			return err
		}
		names, members = append(names, name(i)), append(members, member)
	}
	m.Finish(column.NewStruct(len(m.Picks), nil, names, members))
	return nil
}

// ofEntries returns an overload that makes a list of what f makes of the keys and values of a map.
// The second argument says whether the keys are strings.
func ofEntries(f func(keys func() *column.Array, values *column.Array) *column.Array) []Overload {
	return allSafe(moving(func(m *mover) error {
		l := &m.lists[0]
		if err := m.open(0, 1, (*nested.Lists).OpenMaps); err != nil || m.out.Len() == 0 {
			return err
		}
		if m.args[1].Bool[0] {
			l.SetWith(m.out, f(func() *column.Array { return l.Keys }, l.Elements))
			return nil
		}
		err := m.eachList(l.Len, func(row int) error {
			m.Picks = nested.AppendRange(m.Picks, l.Start[row], l.End[row])
			return nil
		})
		if err != nil {
			return err
		}
		values, err := m.Picked(l.Elements)
		if err == nil {
			m.Finish(f(func() *column.Array { return nested.UnquotedKeys(l.Keys, m.Picks) }, values))
		}
		return err
	}, column.String, column.Bool))
}

func mapKeys(keys func() *column.Array, _ *column.Array) *column.Array { return keys() }

func mapValues(_ func() *column.Array, values *column.Array) *column.Array { return values }

func mapEntries(keys func() *column.Array, values *column.Array) *column.Array {
	return column.NewStruct(values.N, nil, []string{"key", "value"}, []*column.Array{keys(), values})
}

func mapConcat(m *mover) error {
	if err := m.open(0, len(m.args), (*nested.Lists).OpenMaps); err != nil {
		return err
	}
	values, keys, err := m.together()
	if err != nil {
		return err
	}
	var keyPicks []int32
	const entryPicks = 16 // an allowance for the memory of the keys and of known
	err = m.eachList(func(row int) int { return entryPicks * m.totalLen(row) }, func(row int) error {
		known, some := map[string]int{}, false
		for arg := range m.lists {
			some = some || !m.args[arg].IsNull(row)
			for at := m.lists[arg].Start[row]; at < m.lists[arg].End[row]; at++ {
				if i, ok := known[keys.Text(int(at))]; ok {
					m.Picks[i] = at
				} else {
					known[keys.Text(int(at))], keyPicks, m.Picks = len(m.Picks), append(keyPicks, at), append(m.Picks, at)
				}
			}
		}
		if !some {
			return errAbsent
		}
		return nil
	})
	if err == nil {
		err = m.out.TakeElements(vector.WeightOf(keys, keyPicks))
	}
	if err == nil {
		values, err = m.Picked(values)
	}
	if err == nil {
		m.out.ReplaceByNested(column.NewMap(m.Offsets(), nil, keys.Gather(keyPicks), values), nil)
	}
	return err
}
