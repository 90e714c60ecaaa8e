package optimize

import (
	"maps"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// wordSource says where a rule finds words for wide numbers. The rule carries them upwards as
// further columns, and lets the operators calculate, compare and sort with them. PruneColumns then
// removes the STRINGs that nothing needs any more.
type wordSource uint8

const (
	// unitsLeaves are used before filters move, so that these can skip chunks.
	unitsLeaves wordSource = iota
	// intSums are split after the rules that rewrite aggregates, which know only whole sums.
	intSums
)

// wordColumns is what an operator has become.
type wordColumns struct {
	node   plan.Node      // nil for the inputs of a join side by side
	at     []int          // the new index of each column
	words  map[int]*words // the keys are the old indexes
	joined bool           // a comparison of two columns may become the condition of a join
}

func withoutWords(n plan.Node) wordColumns {
	return wordColumns{node: n, at: plan.Identity(plan.WidthOf(n)), words: map[int]*words{}}
}

// useWords is the rule.
func (s wordSource) useWords(n plan.Node) plan.Node {
	if !s.isIn(n) {
		return n
	}
	r := s.rewrite(n)
	if plan.WidthOf(r.node) == len(r.at) {
		return r.node
	}
	return r.asBefore(n)
}

// asBefore returns just the columns of n, from which r was made.
func (r wordColumns) asBefore(n plan.Node) *plan.Project {
	p := r.project(plan.ColumnsOf(n), plan.NamesOf(n)).node.(*plan.Project)
	p.Exprs, p.Names = slices.Clip(p.Exprs[:len(r.at)]), slices.Clip(p.Names[:len(r.at)])
	return p
}

// isIn reports whether the rule may find words in n.
func (s wordSource) isIn(n plan.Node) bool {
	if scan, ok := n.(*plan.Scan); ok {
		return s == unitsLeaves && hasUnits(scan)
	}
	isSum := func(g plan.Agg) bool { return g.Func == aggregate.WideSum }
	return s == intSums && plan.AnyAggregate(n, isSum) || slices.ContainsFunc(n.Inputs(), s.isIn)
}

func (s wordSource) rewrite(n plan.Node) wordColumns {
	switch n := n.(type) {
	case *plan.Scan:
		if s == unitsLeaves {
			return withWords(n)
		}
	case *plan.Project:
		return s.rewrite(n.Input).project(n.Exprs, n.Names)
	case *plan.Aggregate:
		return s.aggregate(n, s.rewrite(n.Input))
	case *plan.Union:
		return s.union(n)
	}
	passed, ok := passedColumns(n)
	if !ok {
		return withoutWords(plan.MapInputs(n, s.useWords))
	}
	r, ins := s.inputs(n)
	m := plan.MapExprs(n, r.rewritten).WithInputs(ins)
	if sort, ok := m.(*plan.Sort); ok {
		sort.Keys = r.sortKeys(n.(*plan.Sort).Keys)
	}
	now, _ := passedColumns(m)
	r.node, r.at = m, r.at[:passed]
	for i := range plan.WidthOf(n) - passed {
		r.at = append(r.at, now+i)
	}
	maps.DeleteFunc(r.words, func(col int, _ *words) bool { return col >= passed })
	if w, ok := m.(*plan.Window); ok {
		s.splitCalls(&r, w, n.(*plan.Window).Calls, passed)
	}
	return r
}

// inputs rewrites the inputs of n, and returns their columns side by side.
func (s wordSource) inputs(n plan.Node) (wordColumns, []plan.Node) {
	r := s.rewrite(n.Inputs()[0])
	j, ok := n.(*plan.Join)
	if !ok {
		return r, []plan.Node{r.node}
	}
	left, right := r.node, s.rewrite(j.Right)
	width := plan.WidthOf(left)
	for col, w := range right.words {
		r.words[len(r.at)+col] = w.mapped(func(x plan.Expr) plan.Expr { return plan.Shift(x, width) })
	}
	for _, to := range right.at {
		r.at = append(r.at, width+to)
	}
	r.node, r.joined = nil, true
	return r, []plan.Node{left, right.node}
}

// union returns n with the words that all its inputs have.
func (s wordSource) union(n *plan.Union) wordColumns {
	u, r := *n, withoutWords(n)
	u.Ins, r.node = nil, &u
	var ins []wordColumns
	var tops []*plan.Project
	for _, old := range n.Ins {
		in := s.rewrite(old)
		ins, tops = append(ins, in), append(tops, in.asBefore(old))
	}
	for col, name := range plan.NamesOf(n) {
		var sources []*words
		for _, in := range ins {
			sources = append(sources, in.words[col])
		}
		w := oneOfWords(sources, func(xs []plan.Expr) plan.Expr {
			for k, p := range tops {
				p.Exprs, p.Names = append(p.Exprs, xs[k]), append(p.Names, name)
			}
			return plan.NewColumn(len(tops[0].Exprs)-1, name, plan.IntType)
		})
		if w != nil {
			r.words[col] = w
		}
	}
	for k, in := range ins {
		if len(r.words) > 0 || plan.WidthOf(in.node) > len(in.at) {
			in.node = tops[k]
		}
		u.Ins = append(u.Ins, in.node)
	}
	return r
}

// project returns a projection over in, with the words of its expressions.
func (in wordColumns) project(exprs []plan.Expr, names []string) wordColumns {
	p := &plan.Project{Input: in.node, Exprs: slices.Clone(exprs), Names: slices.Clone(names)}
	r := wordColumns{node: p, at: plan.Identity(len(exprs)), words: map[int]*words{}, joined: in.joined}
	for i, e := range exprs {
		var w *words
		if p.Exprs[i], w = in.expr(e); w == nil {
			continue
		}
		if w.has(asWide) && plan.CallOf(function.WideOfUnits, p.Exprs[i]) == nil {
			p.Exprs[i] = w.key() // the key is made late, for the rows that remain
		}
		r.words[i] = w.mapped(func(x plan.Expr) plan.Expr {
			name := names[i]
			if c, ok := x.(*plan.Column); ok && x != w.low {
				name = c.Name
			}
			p.Exprs, p.Names = append(p.Exprs, x), append(p.Names, name)
			return plan.NewColumn(len(p.Exprs)-1, name, plan.IntType)
		})
	}
	return r
}

func (in wordColumns) sortKeys(keys []plan.SortKey) (all []plan.SortKey) {
	for _, k := range keys {
		var w *words
		if k.Expr, w = in.expr(k.Expr); w == nil || w.form == asDigits {
			all = append(all, k)
			continue
		}
		for _, x := range w.sortKeys() {
			all = append(all, plan.SortKey{Expr: x, Desc: k.Desc, Tie: k.Tie})
		}
	}
	return all
}

// wordAdder adds an aggregate of INTs to an operator, and returns its column.
type wordAdder func(f *aggregate.Func, args ...plan.Expr) plan.Expr

// aggregate returns n over in. Words replace the results that they can compute.
func (s wordSource) aggregate(n *plan.Aggregate, in wordColumns) wordColumns {
	a := plan.MapExprs(n, in.rewritten).WithInputs([]plan.Node{in.node}).(*plan.Aggregate)
	a.Aggs, a.Names = slices.Clone(a.Aggs), slices.Clone(a.Names)
	r := withoutWords(a)
	for i, g := range n.Aggs {
		if g.Distinct || len(g.Args) != 1 {
			continue
		}
		col, replaced := len(n.Keys)+i, false
		add := func(f *aggregate.Func, args ...plan.Expr) plan.Expr {
			word := plan.Agg{Func: f, Args: args, T: column.Int, Label: g.Label}
			if !replaced {
				a.Aggs[i], replaced = word, true
				return plan.NewColumn(col, a.Names[col], plan.IntType)
			}
			a.Aggs, a.Names = append(a.Aggs, word), append(a.Names, word.String())
			return plan.NewColumn(len(a.Names)-1, word.String(), plan.IntType)
		}
		x, w := in.expr(g.Args[0])
		splits := g.Func == aggregate.WideSum && s == intSums && len(n.Keys) > 0
		switch {
		case splits && isIntSummand(x):
			r.words[col] = in.ints(x).sum(plan.MaxRows(n.Input), add)
			r.words[col].clamped = add(aggregate.SumClamped, x)
		case g.Func == aggregate.Count && w != nil:
			a.Aggs[i].Args = []plan.Expr{w.forNulls()}
		case !w.has(asWide):
		case splits && w.most*float64(plan.MaxRows(n.Input)) < maxWordUnits:
			r.words[col] = w.sum(plan.MaxRows(n.Input), add)
		case g.Func == aggregate.WideSum:
			a.Aggs[i].Args = []plan.Expr{w.as(function.WideOfUnits)}
		case g.Func == aggregate.Min:
			r.words[col] = w.extreme(g.Func, aggregate.MinLow, add)
		case g.Func == aggregate.Max:
			r.words[col] = w.extreme(g.Func, aggregate.MaxLow, add)
		}
	}
	if len(r.words) == 0 {
		return r
	}
	return r.project(plan.ColumnsOf(n), plan.NamesOf(n))
}

// isIntSummand reports whether two aggregates can add x. Whole FLOATs are added faster as they are.
func isIntSummand(x plan.Expr) bool {
	isRepeatable := !plan.VariesPerRow(x) && !plan.CallsUser(x)
	return x.Type() == column.Int && unwhole(x) == x && isRepeatable
}

// splitCalls adds calls for the words of results to n, the operator of r. Its old calls had the
// columns from first on.
func (s wordSource) splitCalls(r *wordColumns, n *plan.Window, old []plan.WindowCall, first int) {
	p, rows := &plan.Project{Input: n, Exprs: plan.ColumnsOf(n), Names: plan.NamesOf(n)}, plan.MaxRows(n.Input)
	in := wordColumns{node: n.Input, at: r.at, words: r.words}
	for i, c := range n.Calls {
		if c.Distinct || len(c.Args) == 0 || plan.IsUnrepeatable(c.Args[0]) {
			continue
		}
		add := func(f *aggregate.Func, args ...plan.Expr) plan.Expr {
			call := c
			call.Func, call.Args, call.T = f, args, column.Int
			n.Calls = append(slices.Clip(n.Calls), call)
			word := n.Result(len(n.Calls) - 1)
			p.Exprs, p.Names = append(p.Exprs, word), append(p.Names, word.String())
			return word
		}
		_, w := in.expr(old[i].Args[0])
		if c.Func == aggregate.WideSum && s == intSums && c.Args[0].Type() == column.Int {
			w = in.ints(c.Args[0])
		}
		switch {
		case !w.has(asWide):
			continue
		case c.Func == aggregate.WideSum && w.most*float64(rows) < maxWordUnits:
			w = w.sum(rows, add)
		case picksByPosition(c):
			w = w.mapped(func(x plan.Expr) plan.Expr { return add(c.Func, append([]plan.Expr{x}, c.Args[1:]...)...) })
		default:
			continue
		}
		r.node, r.words[first+i], p.Exprs[r.at[first+i]] = p, w, w.key()
	}
}

// picksByPosition reports whether c returns its first argument in a row that depends on no value,
// as LAG does.
func picksByPosition(c plan.WindowCall) bool {
	isOther := func(x plan.Expr) bool { return !plan.IsConst(x) || x.Type() != column.Int }
	picks := c.Func.Picks() && c.Func.WindowOnly() && len(c.OrderBy) == 0
	return picks && c.Only == nil && !slices.ContainsFunc(c.Args[1:], isOther)
}

// sum returns the SUM of w over at most some rows. It must have 38 digits.
func (w *words) sum(rows int64, add wordAdder) *words {
	r := &words{scale: w.scale, most: w.most * float64(max(rows, 1)), ofSum: true}
	r.low, r.high = add(aggregate.SumLow, w.low), add(aggregate.SumHigh, w.low)
	if w.high != nil {
		r.high = plan.Operator("+", r.high, add(aggregate.SumLow, w.high))
	}
	return r
}

// extreme returns f of w, which is MIN or MAX. ofLow is the same for the low word.
func (w *words) extreme(f, ofLow *aggregate.Func, add wordAdder) *words {
	r := *w
	r.clamped = nil
	if w.high == nil {
		r.low = add(f, w.low)
	} else {
		r.low, r.high = add(ofLow, w.low, w.high), add(f, w.high)
	}
	return &r
}

// WithWordColumns returns an optimized plan with the low words in place of the keys that it makes
// at its end, for the columns that are wanted at the scale of their words. highs has the further
// column with the high word of each.
func WithWordColumns(n plan.Node, wanted func(col, scale int) bool) (_ plan.Node, highs map[int]int) {
	top, ok := n.(*plan.Project)
	if !ok {
		return n, nil
	}
	p, highs := *top, map[int]int{}
	p.Exprs, p.Names = slices.Clone(p.Exprs), slices.Clip(p.Names)
	for i, e := range top.Exprs {
		args := plan.CallOf(function.OfWords[function.WideKey], e)
		if args != nil && wanted(i, int(plan.ConstAt(e.(*plan.Call), 2).Int)) {
			p.Exprs[i], highs[i] = args[0], len(p.Exprs)
			p.Exprs, p.Names = append(p.Exprs, args[1]), append(p.Names, args[1].String())
		}
	}
	return &p, highs
}
