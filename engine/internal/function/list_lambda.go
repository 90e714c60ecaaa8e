package function

import (
	"errors"
	"slices"
	"sort"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/nested"
	"github.com/eau2db/eau2/internal/types/shapes"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// A function with a lambda evaluates an expression, its body, for the elements of a list. Besides
// those that users call with a lambda, these are all that compare or add elements: the planner
// gives them a body that computes keys or numbers, so they need no rules of their own for types.
//
// Their arguments are the list, the type of its elements, the type of the body, the other Args of
// the overload, and then the values that the body uses of its row. The columns of the body are the
// parameters below, followed by the arguments from LambdaParams on.
const (
	LambdaElement = iota
	LambdaIndex   // the first element has 1
	LambdaResult  // LIST_REDUCE's result for the elements before
	LambdaParams
)

// Body is the body of a lambda.
type Body struct {
	Columns []int // the columns that the body uses
	// Eval evaluates it for n rows, at most vector.Size. The result may be nested.
	Eval func(n int, cols []*vector.Vec) (*vector.Vec, error)
}

// lambda is the state of a kernel with a lambda. It works on groups of rows, which have at most
// vector.Size elements unless they are a single row.
type lambda struct {
	body        Body
	elem, value sqltype.Type
	cols        []*vector.Vec // the input of the body
	needsRows   bool          // the body uses values of the row
	needsIndex  bool

	args  []*vector.Vec
	out   *vector.Vec
	lists nested.Lists
	maker nested.Maker

	// The current group.
	spans    []span
	elements int
	adjacent bool        // the group's elements follow each other in their array
	values   *vector.Vec // the body's result for each element; nested only in LIST_REDUCE

	at, rows    []int32 // the places and the rows of the elements that the body gets next
	all, text   vector.Vec
	order, kept []int32 // scratch
	words       []uint64
	sums        vector.Vec
	aggregate   *aggregate.Func
	stateArgs   []*vector.Vec
	others      nested.Lists // only makeMap uses it
	otherMaker  nested.Maker
}

// span has the elements of one row: those of the group from lo up to hi.
type span struct {
	row, lo, hi int
	first       int32 // the place of lo in the array
}

// place returns where element i of the group is in the array.
func (s span) place(i int32) int32 { return s.first + i - int32(s.lo) }

// withLambda returns an overload that calls run with the opened lists.
func withLambda(result column.Type, run func(l *lambda) error, more ...column.Type) Overload {
	args := append([]column.Type{column.String, column.String, column.String}, more...)
	return Overload{Args: args, Result: result, NullSafe: true, Nested: true, Lambda: func(body Body) Kernel {
		l := &lambda{body: body, needsIndex: slices.Contains(body.Columns, LambdaIndex)}
		l.needsRows = slices.ContainsFunc(body.Columns, func(c int) bool { return c >= LambdaParams })
		return func(args []*vector.Vec, out *vector.Vec) error {
			if out.Len() == 0 {
				return nil
			}
			if err := l.prepare(args); err != nil {
				return err
			}
			l.args, l.out = args, out
			out.AddNulls(args[0].Null)
			if err := l.lists.Open(args[0], out); err != nil {
				return err
			}
			l.lists.LoseWrong(out)
			return run(l)
		}
	}}
}

// prepare reads the types, and makes the columns of the body.
func (l *lambda) prepare(args []*vector.Vec) (err error) {
	if l.cols != nil {
		return nil
	}
	for range args {
		l.cols = append(l.cols, new(vector.Vec))
	}
	if l.elem, err = sqltype.DecodeType(strings.Clone(args[1].Text(0))); err == nil {
		l.value, err = sqltype.DecodeType(strings.Clone(args[2].Text(0)))
	}
	return err
}

// eachGroup calls f for each group of the rows that are not NULL.
func (l *lambda) eachGroup(f func() error) error {
	start, end := l.lists.Start, l.lists.End
	for row := 0; row < len(start); {
		spans, n, next, adjacent := l.spans[:0], 0, start[row], true
		for ; row < len(start); row++ {
			size := int(end[row] - start[row])
			if n+size > vector.Size && n > 0 {
				break
			}
			if !l.out.IsNull(row) {
				spans, adjacent = append(spans, span{row, n, n + size, start[row]}), adjacent && start[row] == next
				n, next = n+size, end[row]
			}
		}
		l.spans, l.elements, l.adjacent = spans, n, adjacent
		if err := f(); err != nil {
			return err
		}
	}
	return nil
}

// evalGroup evaluates the body for the elements of the group, and passes those from lo on to take.
func (l *lambda) evalGroup(take func(lo int, v *vector.Vec) error) error {
	for lo := 0; lo < l.elements; lo += vector.Size {
		n := min(vector.Size, l.elements-lo)
		l.locate(lo, lo+n)
		elements := l.cols[LambdaElement]
		if l.adjacent {
			nested.Load(elements, l.lists.Elements, int(l.spans[0].first)+lo, n, nil, &l.elem)
		} else {
			nested.Load(elements, l.lists.Elements, 0, n, l.at, &l.elem)
		}
		for _, i := range elements.Lost {
			l.note(l.spans[sort.Search(len(l.spans), func(k int) bool { return l.spans[k].hi > lo+int(i) })].row)
		}
		v, err := l.eval(n)
		if err == nil {
			err = take(lo, v)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// locate sets those of the places, the rows and the indexes that the body needs for the elements
// of the group from lo up to hi.
func (l *lambda) locate(lo, hi int) {
	if !l.adjacent || l.needsIndex {
		l.findPlaces(lo, hi)
	}
	if l.needsRows || l.needsIndex {
		l.findRows(lo, hi)
	}
	if l.needsIndex {
		indexes := l.cols[LambdaIndex]
		indexes.Reset(column.Int, hi-lo)
		for i, row := range l.rows {
			indexes.Int[i] = int64(l.at[i] - l.lists.Start[row] + 1)
		}
	}
}

// elementBlock has a number for each of some elements. With whole blocks a short list needs one
// step, and the next span overwrites what is too much.
type elementBlock [blockElements]int32

const blockElements = 8

// findPlaces sets l.at for the elements from lo up to hi.
func (l *lambda) findPlaces(lo, hi int) {
	at := slices.Grow(l.at[:0], hi-lo+blockElements)[:hi-lo+blockElements]
	for _, s := range l.spans {
		for i, end := max(s.lo, lo), min(s.hi, hi); i < end; i += blockElements {
			to, x := (*elementBlock)(at[i-lo:]), s.place(int32(i))
			to[0], to[1], to[2], to[3] = x, x+1, x+2, x+3
			to[4], to[5], to[6], to[7] = x+4, x+5, x+6, x+7
		}
	}
	l.at = at[:hi-lo]
}

// findRows sets l.rows for the elements from lo up to hi.
func (l *lambda) findRows(lo, hi int) {
	rows := slices.Grow(l.rows[:0], hi-lo+blockElements)[:hi-lo+blockElements]
	for _, s := range l.spans {
		for i, end := max(s.lo, lo), min(s.hi, hi); i < end; i += blockElements {
			to, x := (*elementBlock)(rows[i-lo:]), int32(s.row)
			to[0], to[1], to[2], to[3], to[4], to[5], to[6], to[7] = x, x, x, x, x, x, x, x
		}
	}
	l.rows = rows[:hi-lo]
}

// eval evaluates the body for n elements, which are loaded, and belong to l.rows.
func (l *lambda) eval(n int) (*vector.Vec, error) {
	for _, c := range l.body.Columns {
		if c >= LambdaParams {
			l.cols[c].Gather(l.args[c], l.rows)
		}
	}
	if l.out.Stop != nil {
		if err := l.out.Stop(); err != nil {
			return nil, err
		}
	}
	return l.body.Eval(n, l.cols)
}

// flat returns v, or its texts if it is nested.
func (l *lambda) flat(v *vector.Vec) (*vector.Vec, error) {
	if !v.IsNested() {
		return v, nil
	}
	if err := l.text.FormatFor(l.out, v); err != nil {
		return nil, err
	}
	return &l.text, nil
}

// note notes a row for a warning, because one of its elements has another type.
func (l *lambda) note(row int) {
	if n := len(l.out.Lost); n == 0 || l.out.Lost[n-1] != int32(row) {
		l.out.Lost = append(l.out.Lost, int32(row))
	}
}

// foldGroups evaluates the body for all elements, and calls f for each group with its values.
func (l *lambda) foldGroups(f func() error) error {
	return l.eachGroup(func() error {
		l.values = &l.all
		if l.elements > vector.Size {
			const valueBytes = 16
			if err := l.out.TakeElements(valueBytes * int64(l.elements)); err != nil {
				return err
			}
			defer func() { l.all = vector.Vec{} }()
		}
		l.all.Reset(l.value.Storage, l.elements)
		err := l.evalGroup(func(lo int, v *vector.Vec) (err error) {
			if v, err = l.flat(v); err == nil && l.elements <= vector.Size {
				l.values = v
			} else if err == nil {
				vector.CopyTo(&l.all, lo, v)
			}
			return err
		})
		if err != nil {
			return err
		}
		return f()
	})
}

// foldRows is foldGroups with an f for each row, which may return errAbsent.
func (l *lambda) foldRows(f func(l *lambda, s span) error) error {
	return l.foldGroups(func() error { return l.eachSpan(f) })
}

func (l *lambda) eachSpan(f func(l *lambda, s span) error) error {
	for _, s := range l.spans {
		if err := f(l, s); err == errAbsent {
			l.out.SetNull(s.row)
		} else if err != nil {
			return err
		}
	}
	return nil
}

// fold returns an overload that evaluates the body for all elements, and calls f for each row with
// a list.
func fold(result column.Type, f func(l *lambda, s span) error, more ...column.Type) Overload {
	return withLambda(result, func(l *lambda) error { return l.foldRows(f) }, more...)
}

// picking is fold for a function that returns some of the elements. f appends their places.
func picking(f func(l *lambda, s span, picks []int32) []int32, more ...column.Type) Overload {
	return withLambda(column.String, func(l *lambda) error {
		m := &l.maker
		m.Begin(l.out)
		err := l.foldGroups(func() error {
			if err := m.Reserve(l.elements); err != nil {
				return err
			}
			for _, s := range l.spans {
				m.Picks = f(l, s, m.Picks)
				m.End(s.row)
			}
			return nil
		})
		if err != nil {
			return err
		}
		return m.FinishPicked(l.lists.Elements)
	}, more...)
}

// transform computes LIST_TRANSFORM.
func transform(l *lambda) error {
	var parts []*column.Array
	n := 0
	l.maker.Begin(l.out)
	err := l.eachGroup(func() error {
		for _, s := range l.spans {
			l.maker.EndAt(s.row, n+s.hi)
		}
		n += l.elements
		return l.evalGroup(func(_ int, v *vector.Vec) error {
			part, err := nested.Child(l.out, v, &l.value)
			parts = append(parts, part)
			return err
		})
	})
	if err == nil {
		l.maker.Finish(shapes.Concat(parts))
	}
	return err
}

// ofEachType returns an overload for each type of result.
func ofEachType(f func(result column.Type) Overload) []Overload {
	return overloads(f(column.Bool), f(column.Int), f(column.Float), f(column.String))
}

// reduce computes LIST_REDUCE. Round k evaluates the body for element k of all rows that have one.
func reduce(result column.Type) Overload {
	return withLambda(result, func(l *lambda) error {
		if l.value.Storage != result {
			return errors.New("the lambda has another type than the result")
		}
		spare, before := &l.all, l.cols[LambdaResult] // row i is for l.rows[i]
		l.rows = l.rows[:0]
		for row := range l.out.Len() {
			if l.lists.Len(row) == 0 {
				l.out.SetNull(row)
			} else {
				l.rows = append(l.rows, int32(row))
			}
		}
		l.loadRound(before, 0, &l.value)
		l.values = before
		for k := 1; ; k++ {
			going, err := l.endRound(l.values, k)
			if err != nil {
				return err
			}
			spare.Gather(l.values, going) // l.values may be before
			*before, *spare = *spare, *before
			before.Const = false
			if len(l.rows) == 0 {
				return nil
			}
			l.loadRound(l.cols[LambdaElement], k, &l.elem)
			if l.needsIndex {
				l.cols[LambdaIndex].Fill(column.IntValue(int64(k+1)), len(l.rows))
			}
			if l.values, err = l.eval(len(l.rows)); err != nil {
				return err
			}
		}
	})
}

// loadRound makes v element k of the lists in l.rows, as values of a type.
func (l *lambda) loadRound(v *vector.Vec, k int, t *sqltype.Type) {
	at, start := slices.Grow(l.at[:0], len(l.rows)+1)[:len(l.rows)], l.lists.Start
	for i, row := range l.rows {
		at[i] = start[row] + int32(k)
	}
	l.at = at
	nested.Load(v, l.lists.Elements, 0, 0, l.at, t)
	for _, i := range v.Lost {
		l.note(int(l.rows[i]))
	}
}

// endRound gives the lists with k elements their results, and removes them from l.rows. It returns
// where the others were.
func (l *lambda) endRound(results *vector.Vec, k int) (going []int32, err error) {
	var texts *column.Formatter
	rows, start, end, n := l.rows, l.lists.Start, l.lists.End, 0
	going = slices.Grow(l.kept[:0], len(rows))[:len(rows)]
	for i, row := range rows {
		switch {
		case int(end[row]-start[row]) > k:
			going[n], rows[n] = int32(i), row
			n++
		case results.IsNull(i):
			l.out.SetNull(int(row))
		case results.IsNested():
			if texts == nil {
				texts = column.NewFormatter(results.Nested.Array)
			}
			l.out.SetTail(int(row), texts.Append(l.out.Tail(), int(results.Nested.Rows[i])))
			if err := l.out.Take(len(l.out.Str[row])); err != nil {
				return nil, err
			}
		case results.Type == column.String:
			l.out.Str[row] = results.Text(i)
		case results.Type == column.Int:
			l.out.Int[row] = results.Int[i]
		case results.Type == column.Float:
			l.out.Float[row] = results.Float[i]
		default:
			l.out.Bool[row] = results.Bool[i]
		}
	}
	l.kept, l.rows = going[:n], rows[:n]
	return l.kept, nil
}
