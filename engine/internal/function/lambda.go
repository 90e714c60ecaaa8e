package function

import (
	"errors"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/nested"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/collate"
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
	LambdaIndex   // from 1
	LambdaResult  // of LIST_REDUCE, for the elements before
	LambdaParams
)

// Body evaluates the body of a lambda for n rows, at most vector.Size.
type Body func(n int, cols []*vector.Vec) (*vector.Vec, error)

// groupElements is the number of elements from which no further row joins a group.
const groupElements = 4 * vector.Size

// lambda is the state of a kernel with a lambda. It works on groups of rows.
type lambda struct {
	lists
	body        Body
	elem, value collate.Type
	cols        []*vector.Vec // of the body

	// These have an entry for each element of the group.
	parts           []string
	rows            []int32
	values, indexes vector.Vec

	spans       []span
	order, kept []int // scratch
	aggregate   *Aggregate
	stateArgs   []*vector.Vec
}

// span has the elements of one row, from lo up to hi.
type span struct{ row, lo, hi int }

// withLambda returns an overload that calls group for each group of rows.
func withLambda(result column.Type, group func(l *lambda) error, more ...column.Type) Overload {
	args := append([]column.Type{column.String, column.String, column.String}, more...)
	return Overload{Args: args, Result: result, NullSafe: true, Lambda: func(body Body) Kernel {
		l := &lambda{body: body}
		return func(args []*vector.Vec, out *vector.Vec) error {
			if out.Len() == 0 {
				return nil
			}
			if err := l.prepare(args); err != nil {
				return err
			}
			l.begin(args, out)
			out.AddNulls(args[0].Null)
			for row := 0; row < out.Len(); {
				var err error
				if row, err = l.collect(row); err == nil {
					err = group(l)
				}
				if err != nil {
					return err
				}
			}
			return nil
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
	if l.elem, err = collate.DecodeType(strings.Clone(args[1].Text(0))); err == nil {
		l.value, err = collate.DecodeType(strings.Clone(args[2].Text(0)))
	}
	return err
}

// collect makes a group of the rows from row on, and returns the row after them.
func (l *lambda) collect(row int) (_ int, err error) {
	l.parts, l.rows, l.spans = l.parts[:0], l.rows[:0], l.spans[:0]
	l.indexes.Reset(column.Int, 0)
	for ; row < l.out.Len() && len(l.parts) < groupElements; row++ {
		if l.out.IsNull(row) {
			continue
		}
		lo := len(l.parts)
		if l.parts, err = l.split(l.parts, l.args[0].Text(row)); err == errNull {
			l.out.Lose(row)
			continue
		} else if err != nil {
			return 0, err
		}
		for i := range len(l.parts) - lo {
			l.rows, l.indexes.Int = append(l.rows, int32(row)), append(l.indexes.Int, int64(i+1))
		}
		l.spans = append(l.spans, span{row, lo, len(l.parts)})
	}
	return row, nil
}

// eval evaluates the body for some elements, which are in these rows.
func (l *lambda) eval(parts []string, rows []int32) (*vector.Vec, error) {
	elems := l.cols[LambdaElement]
	nested.Decode(elems, parts, &l.elem)
	for _, i := range elems.Lost {
		l.note(rows[i])
	}
	for i := LambdaParams; i < len(l.cols); i++ {
		l.cols[i].Gather(l.args[i], rows)
	}
	return l.body(len(parts), l.cols)
}

// note notes a row for a warning, because one of its elements has another type.
func (l *lambda) note(row int32) {
	if n := len(l.out.Lost); n == 0 || l.out.Lost[n-1] != row {
		l.out.Lost = append(l.out.Lost, row)
	}
}

// fold returns an overload that evaluates the body for all elements, and then calls f for each row
// with a list. f may return errAbsent.
func fold(result column.Type, f func(l *lambda, s span) error, more ...column.Type) Overload {
	return withLambda(result, func(l *lambda) error {
		l.values.Reset(l.value.Storage, len(l.parts))
		for lo := 0; lo < len(l.parts); lo += vector.Size {
			hi := min(lo+vector.Size, len(l.parts))
			l.cols[LambdaIndex].Slice(&l.indexes, lo, hi)
			v, err := l.eval(l.parts[lo:hi], l.rows[lo:hi])
			if err != nil {
				return err
			}
			copyTo(&l.values, lo, v)
		}
		for _, s := range l.spans {
			if err := f(l, s); err == errAbsent {
				l.out.SetNull(s.row)
			} else if err != nil {
				return err
			}
		}
		return nil
	}, more...)
}

// copyTo copies v to the rows of dst from at on.
func copyTo(dst *vector.Vec, at int, v *vector.Vec) {
	switch dst.Type {
	case column.Bool:
		copy(dst.Bool[at:], v.Bool)
	case column.Int:
		copy(dst.Int[at:], v.Int)
	case column.Float:
		copy(dst.Float[at:], v.Float)
	default:
		copy(dst.Str[at:], v.Strings())
	}
	if v.Null != nil {
		copy(dst.Nulls()[at:], v.Null)
	}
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
		var parts []string
		var rows, going []int32
		open, before := l.spans, l.cols[LambdaResult]
		results := &l.values // row i is for open[i]
		results.Reset(result, len(open))
		for i, s := range open {
			if s.lo == s.hi {
				results.SetNull(i)
			} else if !nested.Set(results, i, l.parts[s.lo], &l.value) {
				l.note(int32(s.row))
			}
		}
		for k := 1; ; k++ {
			parts, rows, going = parts[:0], rows[:0], going[:0]
			for i, s := range open {
				if s.lo+k >= s.hi {
					l.out.Set(s.row, results.Value(i))
					continue
				}
				open[len(going)] = s
				parts, rows, going = append(parts, l.parts[s.lo+k]), append(rows, int32(s.row)), append(going, int32(i))
			}
			if open = open[:len(going)]; len(open) == 0 {
				return nil
			}
			before.Gather(results, going)
			l.cols[LambdaIndex].Fill(column.IntValue(int64(k+1)), len(open))
			v, err := l.eval(parts, rows)
			if err != nil {
				return err
			}
			results.Reset(result, len(open)) // v may be one of the columns
			copyTo(results, 0, v)
		}
	})
}
