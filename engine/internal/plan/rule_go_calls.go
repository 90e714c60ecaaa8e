package plan

import (
	"slices"

	"github.com/eau2db/eau2/engine/internal/function"
)

// A Go function may take any time, so rules do not copy its calls. A condition on its column takes
// the column along on its way down.

// isGoCall reports whether e itself calls a function of the user's program.
func isGoCall(e Expr) bool {
	c, ok := e.(*Call)
	return ok && (c.Func.Class == function.User || c.Func.Name == function.Unnamed)
}

// hasGoCall is CallsUser without the engine's own closures.
func hasGoCall(e Expr) bool {
	return AnySubexpr(e, func(e Expr) bool {
		c, ok := e.(*Call)
		return ok && (isGoCall(c) || hasGoCall(c.Body))
	})
}

// CallsGo reports whether the rows of n need a function of the user's program.
func CallsGo(n Node) bool { return anyNode(n, callsGo) && anyNode(PruneColumns(n), callsGo) }

func callsGo(n Node) bool { return slices.ContainsFunc(Exprs(n), hasGoCall) }

// isolateGoCalls returns n with a projection of its own for each column that has a Go function and
// is used by a condition. So the other columns are computed only for the rows that pass.
func (p *pusher) isolateGoCalls(n *Project, conds []Expr) *Project {
	if len(conds) == 0 || p.isolated[n] || !callsGo(n) {
		return n
	}
	rest := &Project{Input: n.Input, Exprs: slices.Clone(n.Exprs), Names: n.Names}
	for _, cond := range conds {
		for _, i := range ColumnsIn(cond) {
			if e := rest.Exprs[i]; hasGoCall(e) && !VariesPerRow(e) {
				rest.Exprs[i] = ColumnFor(e, WidthOf(rest.Input), n.Names[i])
				rest.Input = p.withColumn(rest.Input, e, n.Names[i], maxMergedDepth)
			}
		}
	}
	return rest
}

// withColumn returns n with e as a further column. That is computed below up to depth projections,
// sorts and cross products, of which it may become a join key.
func (p *pusher) withColumn(n Node, e Expr, name string, depth int) Node {
	extend := func(in Node, exprs []Expr, last Expr) *Project {
		names := append(slices.Clip(NamesOf(n)), name)
		return &Project{Input: in, Exprs: append(slices.Clip(exprs), last), Names: names}
	}
	switch n := n.(type) {
	case *Project:
		if depth > 0 && !p.isolated[n] && !refersTo(e, func(i int) bool { return !isColumn(n.Exprs[i]) }) {
			in := p.withColumn(n.Input, substitute(e, n.Exprs), name, depth-1)
			return extend(in, n.Exprs, ColumnFor(e, WidthOf(n.Input), name))
		}
	case *Sort:
		if depth > 0 && n.Limit < 0 && n.Offset == 0 {
			return n.WithInputs([]Node{p.withColumn(n.Input, e, name, depth-1)})
		}
	case *Join:
		isInner := n.Kind == Inner && !n.KeepLeft && !n.KeepRight
		if depth == 0 || n.On != nil || !isInner {
			break
		}
		switch width := WidthOf(n.Left); sideOf(e, width) {
		case leftSide:
			wide, _ := moveLast(n.Widened(p.withColumn(n.Left, e, name, depth-1), n.Right), n, nil)
			return wide
		case rightSide:
			return n.Widened(n.Left, p.withColumn(n.Right, shift(e, -width), name, depth-1))
		}
	}
	own := extend(n, ColumnsOf(n), e)
	if p.isolated == nil {
		p.isolated = map[*Project]bool{}
	}
	p.isolated[own] = true
	return own
}
