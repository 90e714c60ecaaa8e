package function

import (
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
)

const classConditional = "conditional"

// The functions that choose one of their arguments, for the rules that look into a choice.
var (
	Coalesce = byName["COALESCE"]
	IfNull   = byName["IFNULL"]
	If       = byName["IF"]
	Greatest = byName["GREATEST"]
	Least    = byName["LEAST"]
)

var conditionalFunctions = []*Func{
	{Name: "COALESCE", Class: classConditional, Alike: true, Usage: "COALESCE(a, ...)", Doc: "the first argument that is not NULL",
		Overloads: overloads(coalesce[bool](), coalesce[int64](), coalesce[float64](), coalesce[string]())},
	{Name: "IFNULL", Aliases: []string{"NVL"}, Class: classConditional, Alike: true, Usage: "IFNULL(a, b)", Doc: "a, or b if a is NULL",
		Overloads: overloads(two(coalesce[bool]()), two(coalesce[int64]()), two(coalesce[float64]()), two(coalesce[string]()))},
	{Name: "NULLIF", Class: classConditional, Alike: true, Usage: "NULLIF(a, b)", Doc: "NULL if a equals b, else a",
		Overloads: overloads(nullIf[bool](), nullIf[int64](), nullIf[float64](), nullIf[string]())},
	{Name: "IF", Aliases: []string{"IIF", "IFF"}, Class: classConditional, Alike: true, Conditions: 1,
		Usage: "IF(condition, a, b)", Doc: "a if the condition is true, else b",
		Overloads: overloads(ifElse[bool](), ifElse[int64](), ifElse[float64](), ifElse[string]())},
	{Name: "ISNULL", Class: classConditional, Usage: "ISNULL(a)", Doc: "whether a is NULL",
		Overloads: overloads(isNull(column.Bool), isNull(column.Int), isNull(column.Float), isNull(column.String))},
	{Name: "GREATEST", Class: classConditional, Orders: true, Alike: true, Usage: "GREATEST(a, b, ...)", Doc: "the largest argument, NULL if one is NULL",
		Strict:    strict("GREATEST", bestOfEachType(1)...),
		Overloads: overloads(extremeInts(greatestInts), extreme[float64](greater.floats), extreme[string](greater.strings), extreme(boolsAfter))},
	{Name: "LEAST", Class: classConditional, Orders: true, Alike: true, Usage: "LEAST(a, b, ...)", Doc: "the smallest argument, NULL if one is NULL",
		Strict:    strict("LEAST", bestOfEachType(-1)...),
		Overloads: overloads(extremeInts(leastInts), extreme[float64](less.floats), extreme[string](less.strings), extreme(boolsBefore))},
}

// two returns the overload o with exactly two arguments.
func two(o Overload) Overload {
	o.Args, o.Variadic = []column.Type{o.Result, o.Result}, false
	return o
}

func coalesce[T value]() Overload {
	t := typeOf[T]()
	return Overload{Args: []column.Type{t}, Variadic: true, Result: t, NullSafe: true, Eval: func(args []*vector.Vec, out *vector.Vec) error {
		r := of[T](out)
		copy(r, of[T](args[0]))
		out.AddNulls(args[0].Null)
		for _, a := range args[1:] {
			if out.Null == nil {
				break
			}
			x, left := of[T](a)[:len(r)], false
			for i, null := range out.Null[:len(r)] {
				if null {
					r[i], out.Null[i] = x[i], a.IsNull(i)
					left = left || out.Null[i]
				}
			}
			if !left {
				out.Null = nil
			}
		}
		return nil
	}}.safe()
}

func nullIf[T value]() Overload {
	t := typeOf[T]()
	return Overload{Args: []column.Type{t, t}, Result: t, NullSafe: true, Eval: func(args []*vector.Vec, out *vector.Vec) error {
		r, a, b := of[T](out), of[T](args[0]), of[T](args[1])
		out.AddNulls(args[0].Null)
		copy(r, a)
		null, found := vector.BoolBytes(out.Nulls())[:len(r)], uint8(0)
		for i := range null {
			null[i] |= boolByte(a[i] == b[i]) &^ boolByte(args[1].IsNull(i))
			found |= null[i]
		}
		if found == 0 {
			out.Null = nil
		}
		return nil
	}}.safe()
}

func ifElse[T value]() Overload {
	t := typeOf[T]()
	return Overload{Args: []column.Type{column.Bool, t, t}, Result: t, NullSafe: true, Eval: func(args []*vector.Vec, out *vector.Vec) error {
		r, a, b := of[T](out), of[T](args[1]), of[T](args[2])
		for i, cond := range args[0].Bool {
			from, x := args[2], b[i]
			if cond && !args[0].IsNull(i) {
				from, x = args[1], a[i]
			}
			r[i] = x
			if from.IsNull(i) {
				out.SetNull(i)
			}
		}
		return nil
	}}.safe()
}

func isNull(t column.Type) Overload {
	return Overload{Args: []column.Type{t}, Result: column.Bool, NullSafe: true, Eval: func(args []*vector.Vec, out *vector.Vec) error {
		clear(out.Bool)
		copy(out.Bool, args[0].Null)
		return nil
	}}.safe()
}

// extreme returns an overload of GREATEST or LEAST. better sets r to true in the rows in which a
// wins over b.
func extreme[T value](better func(r []bool, a, b []T)) Overload {
	t := typeOf[T]()
	return Overload{Args: []column.Type{t, t}, Variadic: true, Result: t, Eval: func(args []*vector.Vec, out *vector.Vec) error {
		r := of[T](out)
		copy(r, of[T](args[0]))
		win := make([]bool, len(r))
		for _, a := range args[1:] {
			x := of[T](a)
			better(win, x, r)
			for i, w := range win {
				r[i] = [2]T{r[i], x[i]}[boolByte(w)&1] // a branch would often be mispredicted
			}
		}
		return nil
	}}.safe()
}

// extremeInts is extreme for INTs. pick leaves the winner of each row in r.
func extremeInts(pick func(r, x []int64)) Overload {
	return Overload{Args: twoInts, Variadic: true, Result: column.Int, Eval: func(args []*vector.Vec, out *vector.Vec) error {
		copy(out.Int, args[0].Int)
		for _, a := range args[1:] {
			pick(out.Int, a.Int[:len(out.Int)])
		}
		return nil
	}}.safe()
}

func greatestInts(r, x []int64) {
	for i := range r {
		r[i] = max(r[i], x[i])
	}
}

func leastInts(r, x []int64) {
	for i := range r {
		r[i] = min(r[i], x[i])
	}
}

func boolsAfter(r, a, b []bool) {
	for i := range r {
		r[i] = a[i] && !b[i]
	}
}

func boolsBefore(r, a, b []bool) { boolsAfter(r, b, a) }
