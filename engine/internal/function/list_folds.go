package function

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"iter"
	"math/bits"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/nested"
	"github.com/eau2db/eau2/internal/kernel"
	"github.com/eau2db/eau2/internal/types/jsontext"
)

// The functions in this file compute one row from its elements and the values of the body: see
// fold and picking.

func filter(l *lambda, s span, picks []int32) []int32 {
	n, keep := len(picks), vector.BoolBytes(l.values.Bool)
	picks = slices.Grow(picks, s.hi-s.lo)[:n+s.hi-s.lo]
	for i := s.lo; i < s.hi; i++ {
		picks[n] = s.place(int32(i))
		if !l.values.IsNull(i) {
			n += int(keep[i]) // a branch would often be mispredicted
		}
	}
	return picks[:n]
}

func listPosition(l *lambda) error {
	positions := l.out.Int
	clear(positions)
	err := l.foldGroups(func() error {
		l.eachFirstTrue(func(row, position int) { positions[row] = int64(position) })
		return nil
	})
	null := l.out.Nulls()
	for row, position := range positions {
		null[row] = position == 0
	}
	return err
}

// markTrue sets each row of the group to whether the body is true for one of its elements.
func (l *lambda) markTrue() {
	for _, s := range l.spans {
		l.out.Bool[s.row] = false
	}
	l.eachFirstTrue(func(row, _ int) { l.out.Bool[row] = true })
}

// eachFirstTrue calls f for each row of the group that has an element for which the body is true,
// with the position of the first one, from 1.
func (l *lambda) eachFirstTrue(f func(row, position int)) {
	values, k := vector.BoolBytes(l.values.Bool), 0
	for at := 0; ; {
		n := bytes.IndexByte(values[at:], 1)
		if n < 0 {
			return
		}
		at += n
		if l.values.IsNull(at) {
			at++
			continue
		}
		for l.spans[k].hi <= at {
			k++
		}
		s := &l.spans[k]
		f(s.row, at-s.lo+1)
		at = s.hi
	}
}

// listContains has a further argument: whether the value is NULL.
func listContains(l *lambda) error {
	err := l.foldGroups(func() error {
		l.markTrue()
		return nil
	})
	if null := l.args[LambdaParams].Bool; slices.Contains(null, true) {
		l.out.AddNulls(null)
	}
	return err
}

// anyElement is the three-valued OR.
func anyElement(l *lambda) error {
	return l.foldGroups(func() error {
		l.markTrue()
		for _, s := range l.spans {
			if !l.out.Bool[s.row] && l.hasNull(s) {
				l.out.SetNull(s.row)
			}
		}
		return nil
	})
}

func (l *lambda) hasNull(s span) bool {
	return l.values.Null != nil && slices.Contains(l.values.Null[s.lo:s.hi], true)
}

// join has a further argument, the separator.
func join(l *lambda, s span) error {
	separator, b, n := l.args[LambdaParams], l.out.Tail(), 0
	for i := s.lo; i < s.hi && len(b) <= vector.MaxString; i++ {
		if l.values.IsNull(i) {
			continue
		}
		if n++; n > 1 {
			b = append(b, separator.Text(s.row)...)
		}
		b = append(b, l.values.Text(i)...)
	}
	if n == 0 && s.lo < s.hi || separator.IsNull(s.row) {
		return errAbsent
	}
	return l.out.SetText(s.row, b)
}

// compare compares the values of two elements, which are not NULL.
func (l *lambda) compare(a, b int32) int {
	switch v := l.values; v.Type {
	case column.Int:
		return cmp.Compare(v.Int[a], v.Int[b])
	case column.Float:
		return cmp.Compare(v.Float[a], v.Float[b])
	case column.String:
		return cmp.Compare(v.Text(int(a)), v.Text(int(b)))
	}
	return l.values.Value(int(a)).Compare(l.values.Value(int(b)))
}

// sorted returns the elements in the order of their values, times sign, and else in their own. The
// NULLs begin at nulls.
func (l *lambda) sorted(s span, sign int) (order []int32, nulls int) {
	order = nested.AppendRange(l.order[:0], int32(s.lo), int32(s.hi))
	nulls = len(order)
	if l.hasNull(s) {
		order = slices.DeleteFunc(order, func(i int32) bool { return l.values.Null[i] })
		nulls = len(order)
		for i := s.lo; i < s.hi; i++ {
			if l.values.Null[i] {
				order = append(order, int32(i))
			}
		}
	}
	l.order = order
	switch v := l.values; {
	case v.Type == column.Int && nulls <= shortList:
		sortShort(order[:nulls], v.Int, sign)
	case v.Type == column.Float && nulls <= shortList:
		sortShort(order[:nulls], v.Float, sign)
	case v.Type == column.Int && l.sortNarrow(order[:nulls], v.Int[s.lo:s.hi], s.lo, sign):
	default:
		slices.SortFunc(order[:nulls], func(a, b int32) int { return cmp.Or(sign*l.compare(a, b), int(a-b)) })
	}
	return order, nulls
}

// sortNarrow is sorted for INTs that fit in one word together with their places. values has the
// elements from first on. It returns false for others.
func (l *lambda) sortNarrow(order []int32, values []int64, first, sign int) bool {
	lo, hi := kernel.MinMax(values)
	shift := bits.Len(uint(len(values)))
	if uint64(hi-lo)>>(64-shift) != 0 {
		return false
	}
	l.words = l.words[:0]
	for _, i := range order {
		at := int(i) - first
		distance := values[at] - lo
		if sign < 0 {
			distance = hi - values[at]
		}
		l.words = append(l.words, uint64(distance)<<shift|uint64(at))
	}
	slices.Sort(l.words)
	for k, word := range l.words {
		order[k] = int32(first) + int32(word&(1<<shift-1))
	}
	return true
}

// shortList is the length up to which it is fastest to compare all pairs of elements.
const shortList = 32

// sortShort is sorted for few numbers. It counts the values that come before each, without
// branches.
func sortShort[T int64 | float64](order []int32, values []T, sign int) {
	var keys [shortList]T
	var own [shortList]int32
	n := copy(own[:], order)
	for k, i := range order {
		keys[k] = values[i]
	}
	for k, key := range keys[:n] {
		less, equalBefore, equal := 0, 0, 0
		for j, other := range keys[:n] {
			less += int(boolByte(other < key))
			equal += int(boolByte(other == key))
			equalBefore += int(boolByte(other == key) & boolByte(j < k))
		}
		if sign < 0 {
			less = n - less - equal
		}
		order[less+equalBefore] = own[k]
	}
}

func boolByte(b bool) uint8 {
	if b {
		return 1
	}
	return 0
}

// listSort has two further arguments: whether the order descends, and whether NULLs come first.
func listSort(l *lambda, s span, picks []int32) []int32 {
	sign := 1
	if l.args[LambdaParams].Bool[0] {
		sign = -1
	}
	order, nulls := l.sorted(s, sign)
	if !l.args[LambdaParams+1].Bool[0] {
		nulls = 0
	}
	return s.appendPlaces(s.appendPlaces(picks, order[nulls:]), order[:nulls])
}

func (s span) appendPlaces(picks, elements []int32) []int32 {
	for _, i := range elements {
		picks = append(picks, s.place(i))
	}
	return picks
}

// distinct returns, for each value that is not NULL, its first and its last element.
func (l *lambda) distinct(s span) iter.Seq2[int32, int32] {
	return func(yield func(first, last int32) bool) {
		order, nulls := l.sorted(s, 1)
		for lo, hi := 0, 1; hi <= nulls; hi++ {
			if hi < nulls && l.compare(order[lo], order[hi]) == 0 {
				continue
			}
			if !yield(order[lo], order[hi-1]) {
				return
			}
			lo = hi
		}
	}
}

// The functions of two lists get them as one. A further argument is the length of the first.
func (l *lambda) second(s span) int32 { return int32(s.lo) + int32(l.args[LambdaParams].Int[s.row]) }

// firsts sets l.kept to the first element with each value that is not NULL, in any order.
func (l *lambda) firsts(s span) {
	l.kept = l.kept[:0]
	if v := l.values; v.Type == column.Int && s.hi-s.lo <= 4*shortList && !l.hasNull(s) {
		for i := s.lo; i < s.hi; i++ {
			if !slices.ContainsFunc(l.kept, func(k int32) bool { return v.Int[k] == v.Int[i] }) {
				l.kept = append(l.kept, int32(i))
			}
		}
		return
	}
	for first := range l.distinct(s) {
		l.kept = append(l.kept, first)
	}
}

// appendKept appends the places of l.kept, in the order of the list.
func (l *lambda) appendKept(s span, picks []int32) []int32 {
	slices.Sort(l.kept)
	return s.appendPlaces(picks, l.kept)
}

func listDistinct(l *lambda, s span, picks []int32) []int32 {
	l.firsts(s)
	return l.appendKept(s, picks)
}

// distinctWithNull is listDistinct, but keeps the first NULL.
func distinctWithNull(l *lambda, s span, picks []int32) []int32 {
	l.firsts(s)
	if l.hasNull(s) {
		l.kept = append(l.kept, int32(s.lo+slices.Index(l.values.Null[s.lo:s.hi], true)))
	}
	return l.appendKept(s, picks)
}

func listIntersect(l *lambda, s span, picks []int32) []int32 {
	l.kept = l.kept[:0]
	for first, last := range l.distinct(s) {
		if first < l.second(s) && last >= l.second(s) {
			l.kept = append(l.kept, first)
		}
	}
	return l.appendKept(s, picks)
}

func listHasAll(l *lambda, s span) error {
	l.out.Bool[s.row] = true
	for first := range l.distinct(s) {
		l.out.Bool[s.row] = l.out.Bool[s.row] && first < l.second(s)
	}
	return nil
}

// makeMap gets the keys as its list. Further arguments are the list of values, and whether the keys
// must be different.
func makeMap(l *lambda) error {
	l.out.AddNulls(l.args[LambdaParams].Null)
	l.lists.Skip(l.out.Null)
	if err := l.others.Open(l.args[LambdaParams], l.out); err != nil {
		return err
	}
	keys, values := &l.maker, &l.otherMaker
	keys.Begin(l.out)
	values.Begin(l.out)
	err := l.foldRows(func(l *lambda, s span) error {
		if err := cmp.Or(l.checkEntries(s), keys.Reserve(s.hi-s.lo), values.Reserve(s.hi-s.lo)); err != nil {
			return err
		}
		keys.Picks = nested.AppendRange(keys.Picks, s.first, s.place(int32(s.hi)))
		values.Picks = nested.AppendRange(values.Picks, l.others.Start[s.row], l.others.End[s.row])
		keys.End(s.row)
		return nil
	})
	if err != nil {
		return err
	}
	names, err := keys.Picked(l.lists.Elements)
	if err != nil {
		return err
	}
	picked, err := values.Picked(l.others.Elements)
	if err == nil {
		l.out.ReplaceByNested(column.NewMap(keys.Offsets(), nil, nested.AsKeys(names), picked), nil)
	}
	return err
}

// checkEntries returns an error unless the lists of a row make a map.
func (l *lambda) checkEntries(s span) error {
	switch keys, values := s.hi-s.lo, l.others.Len(s.row); {
	case slices.Contains(l.others.Wrong, int32(s.row)):
		return errors.New("the values are no list")
	case values != keys:
		return fmt.Errorf("there are %s and %s", plural(keys, "key"), plural(values, "value"))
	case l.hasNull(s):
		return errors.New("a key must not be NULL")
	case !l.args[LambdaParams+1].Bool[0]:
		return nil
	}
	for first, last := range l.distinct(s) {
		if first != last {
			key := column.NewFormatter(l.lists.Elements).Append(nil, int(s.place(first)))
			return fmt.Errorf("the key %s comes twice", Quote(jsontext.Text(string(key))))
		}
	}
	return nil
}
