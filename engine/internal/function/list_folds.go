package function

import (
	"cmp"
	"errors"
	"fmt"
	"iter"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/nested"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/jsontext"
)

// The functions in this file compute one row from its elements and the values of the body: see
// fold.

func transform(l *lambda, s span) error {
	b := l.open('[')
	for i := s.lo; i < s.hi && len(b) <= maxString; i++ {
		b = append(nested.Append(b, &l.values, i, &l.value), ',')
	}
	return l.close(s.row, b, ']')
}

func (l *lambda) isTrue(i int) bool { return l.values.Bool[i] && !l.values.IsNull(i) }

func filter(l *lambda, s span) error {
	b := l.open('[')
	for i := s.lo; i < s.hi; i++ {
		if l.isTrue(i) {
			b = append(append(b, l.parts[i]...), ',')
		}
	}
	return l.close(s.row, b, ']')
}

// firstTrue returns the position of the first element for which the body is true, from 1, or 0.
func (l *lambda) firstTrue(s span) int {
	for i := s.lo; i < s.hi; i++ {
		if l.isTrue(i) {
			return i - s.lo + 1
		}
	}
	return 0
}

func listPosition(l *lambda, s span) error {
	if l.out.Int[s.row] = int64(l.firstTrue(s)); l.out.Int[s.row] == 0 {
		return errAbsent
	}
	return nil
}

// listContains has a further argument: whether the value is NULL.
func listContains(l *lambda, s span) error {
	l.out.Bool[s.row] = l.firstTrue(s) > 0
	if l.args[LambdaParams].Bool[s.row] {
		return errAbsent
	}
	return nil
}

// anyElement is the three-valued OR.
func anyElement(l *lambda, s span) error {
	if l.out.Bool[s.row] = l.firstTrue(s) > 0; !l.out.Bool[s.row] && l.values.Null != nil && slices.Contains(l.values.Null[s.lo:s.hi], true) {
		return errAbsent
	}
	return nil
}

// join has a further argument, the separator.
func join(l *lambda, s span) error {
	separator, b, n := l.args[LambdaParams], l.out.Tail(), 0
	for i := s.lo; i < s.hi && len(b) <= maxString; i++ {
		if l.values.IsNull(i) {
			continue
		}
		if n++; n > 1 {
			b = append(b, separator.Text(s.row)...)
		}
		b = append(b, l.values.Str[i]...)
	}
	if n == 0 && s.lo < s.hi || separator.IsNull(s.row) {
		return errAbsent
	}
	return l.set(s.row, b)
}

// aggregateElements has the name of the aggregate and its fraction as further arguments.
func aggregateElements(result column.Type) Overload {
	return fold(result, func(l *lambda, s span) error {
		if l.aggregate == nil {
			name := l.args[LambdaParams].Text(0)
			if l.aggregate = aggregateByName[name]; l.aggregate == nil || !l.aggregate.OfElements() {
				return fmt.Errorf("no aggregate is called %s", name)
			}
			l.stateArgs = []*vector.Vec{&l.values, &l.indexes}
			if !l.aggregate.Ordered {
				l.stateArgs = l.stateArgs[:1]
			}
		}
		state, empty := l.aggregate.NewState(l.args[LambdaParams+1].Float[0], ""), true
		for i := s.lo; i < s.hi; i++ {
			if l.values.IsNull(i) {
				l.values.Set(i, column.Value{}) // for the bounds below
				continue
			}
			if err := state.Add(l.stateArgs, i); err != nil {
				return err
			}
			empty = false
		}
		if empty && !l.aggregate.Counts {
			return errAbsent
		}
		if l.aggregate == Sum && result == column.Float {
			least, greatest := slices.Min(l.values.Float[s.lo:s.hi]), slices.Max(l.values.Float[s.lo:s.hi])
			return (&Summands{Largest: max(-least, greatest), Signed: least < 0}).Result(state, l.out, s.row)
		}
		return state.Result(l.out, s.row)
	}, column.String, column.Float)
}

// OfElements reports whether LIST_AGGREGATE can compute f with a State.
func (f *Aggregate) OfElements() bool {
	return !f.User && f.Args <= 1 && f.Param != RowLimit && f.Is == nil && !f.Rewritten && !f.Joins
}

// compare compares the values of two elements, which are not NULL.
func (l *lambda) compare(a, b int) int {
	switch v := &l.values; v.Type {
	case column.Int:
		return cmp.Compare(v.Int[a], v.Int[b])
	case column.Float:
		return cmp.Compare(v.Float[a], v.Float[b])
	case column.String:
		return cmp.Compare(v.Str[a], v.Str[b])
	}
	return l.values.Value(a).Compare(l.values.Value(b))
}

// sorted returns the indexes of the elements in the order of their values, times sign, and else in
// their own. The NULLs begin at nulls.
func (l *lambda) sorted(s span, sign int) (order []int, nulls int) {
	l.order = l.order[:0]
	for _, null := range []bool{false, true} {
		nulls = len(l.order)
		for i := s.lo; i < s.hi; i++ {
			if l.values.IsNull(i) == null {
				l.order = append(l.order, i)
			}
		}
	}
	slices.SortFunc(l.order[:nulls], func(a, b int) int { return cmp.Or(sign*l.compare(a, b), a-b) })
	return l.order, nulls
}

// listSort has two further arguments: whether the order descends, and whether NULLs come first.
func listSort(l *lambda, s span) error {
	sign := 1
	if l.args[LambdaParams].Bool[0] {
		sign = -1
	}
	order, nulls := l.sorted(s, sign)
	if !l.args[LambdaParams+1].Bool[0] {
		nulls = 0
	}
	b := l.open('[')
	for k := range order {
		b = append(append(b, l.parts[order[(k+nulls)%len(order)]]...), ',')
	}
	return l.close(s.row, b, ']')
}

// distinct returns, for each value that is not NULL, the indexes of its first and last element.
func (l *lambda) distinct(s span) iter.Seq2[int, int] {
	return func(yield func(first, last int) bool) {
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
func (l *lambda) second(s span) int { return s.lo + int(l.args[LambdaParams].Int[s.row]) }

// listDistinct is also LIST_INTERSECT, if both is set.
func listDistinct(both bool) func(l *lambda, s span) error {
	return func(l *lambda, s span) error {
		l.kept = l.kept[:0]
		for first, last := range l.distinct(s) {
			if !both || first < l.second(s) && last >= l.second(s) {
				l.kept = append(l.kept, first)
			}
		}
		slices.Sort(l.kept)
		b := l.open('[')
		for _, i := range l.kept {
			b = append(append(b, l.parts[i]...), ',')
		}
		return l.close(s.row, b, ']')
	}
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
func makeMap(l *lambda, s span) error {
	if l.args[LambdaParams].IsNull(s.row) {
		return errAbsent
	}
	values, err := l.list(LambdaParams, s.row)
	keys := s.hi - s.lo
	switch {
	case err == errNull:
		return errors.New("the values are no list")
	case err != nil:
		return err
	case len(values) != keys:
		return fmt.Errorf("there are %s and %s", plural(keys, "key"), plural(len(values), "value"))
	case l.values.Null != nil && slices.Contains(l.values.Null[s.lo:s.hi], true):
		return errors.New("a key must not be NULL")
	}
	if l.args[LambdaParams+1].Bool[0] {
		for first, last := range l.distinct(s) {
			if first != last {
				return fmt.Errorf("the key %s comes twice", Quote(jsontext.Text(l.parts[first])))
			}
		}
	}
	b := l.open('{')
	for i, key := range l.parts[s.lo:s.hi] {
		if key[0] == '"' {
			b = append(b, key...)
		} else {
			b = jsontext.AppendString(b, key)
		}
		b = append(append(append(b, ':'), values[i]...), ',')
	}
	return l.close(s.row, b, '}')
}
