package plan

import (
	"math"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
)

// notRounded leaves a result as it is.
var notRounded = aggregate.Summands{Scale: aggregate.MaxSumScale + 1}

// SummandsOf guesses from the bounds of columns what the values are like that g adds up, over the
// rows of n. All nodes make the same guess.
func SummandsOf(n Node, g *Agg) aggregate.Summands {
	if g.Func != aggregate.Sum || g.T != column.Float {
		return notRounded
	}
	return summands(n, g.Args[0], new(int))
}

// MaxVisits limits the work on an expression, whose columns may stand for expressions, and so on.
const MaxVisits = 1000

func summands(n Node, e Expr, visits *int) (s aggregate.Summands) {
	if *visits++; *visits > MaxVisits {
		return notRounded
	}
	add := func(o aggregate.Summands) { s = mergeSummands(s, o) }
	value := func(v column.Value) { add(summandsLike(v)) }
	switch x := e.(type) {
	case *Const:
		value(x.Value)
	case *Column:
		switch n := n.(type) {
		case *Read:
			return summands(n.Sample, e, visits)
		case *Scan:
			return FoldChunks(n, "summands", x.Index, n.summands, mergeSummands)
		case *Exchange:
			if n.Summands != nil {
				return n.Summands[x.Index]
			}
			value(n.Limits[x.Index].Min)
			value(n.Limits[x.Index].Max)
		case *Values:
			for _, row := range n.Rows {
				value(row[x.Index])
			}
		case *Union:
			for _, in := range n.Ins {
				add(summands(in, e, visits))
			}
		default:
			if from := Origin(n, x); from.Input != nil {
				return summands(from.Input, from.Expr, visits)
			}
			if a, ok := n.(*Aggregate); ok && a.Aggs[x.Index-len(a.Keys)].Func == aggregate.Sum {
				s = summands(a.Input, a.Aggs[x.Index-len(a.Keys)].Args[0], visits)
				s.Largest *= 1000
			}
		}
	default:
		name := ""
		if c, ok := e.(*Call); ok && c.Func == function.Units {
			return notRounded // the sum is exact
		} else if ok {
			name = c.Func.Name
		}
		for i, arg := range Children(e) {
			if arg.Type() != column.Int && arg.Type() != column.Float {
				continue
			}
			o := summands(n, arg, visits)
			if name == "*" && i > 0 {
				o.Scale, o.Largest = s.Scale+o.Scale, s.Largest*o.Largest
			}
			add(o)
		}
		s.Signed = s.Signed || name == "-" || name == "NEG"
	}
	return s
}

// summands returns what the bounds of column i in some chunks are like.
func (n *Scan) summands(i int, chunks []int) (s aggregate.Summands) {
	for _, c := range chunks {
		stats := n.Stats(c, i)
		s = mergeSummands(s, mergeSummands(summandsLike(stats.Min), summandsLike(stats.Max)))
	}
	return s
}

func summandsLike(v column.Value) aggregate.Summands {
	x, scale := v.Float+float64(v.Int), 0
	for p := 1.0; scale <= aggregate.MaxSumScale && math.Round(x*p)/p != x; p *= 10 {
		scale++
	}
	return aggregate.Summands{Scale: scale, Largest: math.Abs(x), Signed: x < 0}
}

func mergeSummands(s, o aggregate.Summands) aggregate.Summands {
	s.Scale, s.Largest, s.Signed = max(s.Scale, o.Scale), max(s.Largest, o.Largest), s.Signed || o.Signed
	return s
}
