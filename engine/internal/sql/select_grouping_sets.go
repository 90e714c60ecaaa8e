package sql

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqlstate"
)

// maxSets is the largest number of grouping sets. Each may read the input of the SELECT again.
const maxSets = 256

// groupBy binds GROUP BY.
func (s *selectBinder) groupBy() error {
	es := s.stmt.Group
	if !s.aggs.grouped {
		return nil
	}
	if s.stmt.GroupAll {
		for _, it := range s.items {
			if !hasAggregate(it.expr) && !plan.HasExpr[*windowRef](it.expr) {
				s.aggs.addKey(it.expr)
			}
		}
		return nil
	}
	sc := s.scope(inGroupBy)
	sc.aliases, sc.order = s.items, columnFirst
	// GROUP BY a, ROLLUP(b, c) has the sets (a, b, c), (a, b) and (a).
	all := [][]int{nil}
	for _, e := range es {
		sets, err := s.groupingSets(e, sc)
		if err != nil {
			return err
		}
		if len(all)*len(sets) > maxSets {
			return s.tooManySets(start(e))
		}
		if len(all) == 1 && len(sets) == 1 { // a plain list of keys, which may be long
			all[0] = append(all[0], sets[0]...)
			continue
		}
		var next [][]int
		for _, x := range all {
			for _, y := range sets {
				next = append(next, slices.Concat(x, y))
			}
		}
		all = next
	}
	return s.group(all, nil)
}

// group groups by several sets of keys, if there are several.
func (s *selectBinder) group(sets [][]int, err error) error {
	if err != nil || len(sets) == 1 {
		return err
	}
	s.aggs.sets = sets
	return s.charge(s.at, (len(sets)-1)*(s.before-s.budget))
}

func (s *selectBinder) tooManySets(at int) error {
	return s.CodedErrorf(sqlstate.ProgramLimitExceeded, at, "", "more than %d grouping sets", maxSets)
}

// groupingSets returns the sets that an element of GROUP BY stands for, as indexes of keys.
func (s *selectBinder) groupingSets(e ast.Expr, sc *scope) ([][]int, error) {
	if r, ok := e.(*ast.Row); ok && r.Items == nil {
		return [][]int{nil}, nil
	}
	call, ok := e.(*ast.Call)
	if !ok || !syntax.KeywordIn(call.Name, "rollup", "cube", "grouping sets") {
		set, err := s.set(e, sc)
		return [][]int{set}, err
	}
	tok := call.Lo
	args, err := s.callArgs(call.Args, call.Name, tok)
	switch {
	case err != nil:
		return nil, err
	case call.Name == "ROLLUP":
		return s.rollup(args, tok, sc)
	case call.Name == "CUBE":
		return s.cube(args, tok, sc)
	}
	var all [][]int
	for _, a := range args {
		sets, err := s.groupingSets(a, sc)
		if err != nil {
			return nil, err
		}
		all = append(all, sets...)
	}
	return all, nil
}

// set returns the keys of an expression or a row (a, b).
func (s *selectBinder) set(e ast.Expr, sc *scope) ([]int, error) {
	row, ok := tuple(e)
	if !ok {
		row = []ast.Expr{e}
	}
	var set []int
	for _, e := range row {
		n, err := s.ordinal(e, inGroupBy)
		if err != nil {
			return nil, err
		}
		var key plan.Expr
		if n >= 0 {
			key = s.items[n].expr
		} else if key, err = s.passed(e, sc); err != nil {
			return nil, err
		}
		if plan.HasExpr[*windowRef](key) {
			return nil, s.noWindow(start(e), key.String(), sc)
		}
		if hasAggregate(key) {
			return nil, s.CodedErrorf(sqlstate.GroupingError, start(e), "", "aggregates are not allowed in GROUP BY")
		}
		set = append(set, s.aggs.addKey(key))
	}
	return set, nil
}

// rollup returns the sets of ROLLUP(a, b): (a, b), (a) and (). tok is its position.
func (s *selectBinder) rollup(es []ast.Expr, tok int, sc *scope) ([][]int, error) {
	if len(es) >= maxSets {
		return nil, s.tooManySets(tok)
	}
	sets := [][]int{nil}
	for _, e := range es {
		keys, err := s.set(e, sc)
		if err != nil {
			return nil, err
		}
		sets = append(sets, slices.Concat(sets[len(sets)-1], keys))
	}
	slices.Reverse(sets)
	return sets, nil
}

// cube returns the sets of CUBE(a, b): (a, b), (a), (b) and (). tok is its position.
func (s *selectBinder) cube(es []ast.Expr, tok int, sc *scope) ([][]int, error) {
	sets := [][]int{nil}
	for _, e := range es {
		keys, err := s.set(e, sc)
		if err != nil {
			return nil, err
		}
		var next [][]int
		for _, set := range sets {
			next = append(next, slices.Concat(set, keys), set)
		}
		if sets = next; len(sets) > maxSets {
			return nil, s.tooManySets(tok)
		}
	}
	return sets, nil
}

// grouping is GROUPING(a, b). Its value is the same for all groups of a set.
var grouping = &aggregate.Func{Name: "GROUPING"}

// groupingForm binds GROUPING(a, b), a number with a bit for each argument. The last argument has
// the lowest bit. A bit is 1 if the argument is not in the set of the group, and so NULL.
func groupingForm(b *binder, tok int, args []ast.Expr, sc *scope) (plan.Expr, error) {
	if err := b.wantArgs(tok, 1, 63, args, "GROUPING(a, …)"); err != nil {
		return nil, err
	}
	inner, err := b.aggScope(sc, "GROUPING", tok)
	if err != nil {
		return nil, err
	}
	xs, err := b.exprs(args, inner)
	if b.Dialect.Rules().DeclaredNumbers {
		xs = inOwnForms(xs)
	}
	if err != nil {
		return nil, err
	}
	r := sc.aggs.add(plan.Agg{Func: grouping, Args: xs, T: column.Int})
	b.tokenOf[r] = tok
	return r, nil
}

// checkGrouping returns an error if r is a GROUPING of something that is not a key.
func (s *selectBinder) checkGrouping(r *aggRef, a *aggregates) error {
	if r.agg.Func != grouping {
		return nil
	}
	for _, x := range r.agg.Args {
		if plan.IndexOf(a.keys, x) < 0 {
			return s.CodedErrorf(sqlstate.GroupingError, s.tokenOf[r], "", "GROUPING takes expressions of GROUP BY")
		}
	}
	return nil
}

// groupsOf returns the groups of in by a set of keys, with the columns of node: NULL for the other
// keys.
func (a *aggregates) groupsOf(in plan.Node, set []int) plan.Node {
	n := &plan.Aggregate{Input: in}
	p := &plan.Project{}
	for i, k := range a.keys {
		var x plan.Expr = &plan.Const{Value: column.Null(k.Type())}
		if slices.Contains(set, i) {
			x = plan.ColumnFor(k, len(n.Keys), a.names[i])
			n.Keys, n.Names = append(n.Keys, k), append(n.Names, a.names[i])
		}
		p.Exprs, p.Names = append(p.Exprs, x), append(p.Names, a.names[i])
	}
	for _, g := range a.list {
		var x plan.Expr
		if g.Func == grouping {
			bits := int64(0)
			for _, k := range g.Args {
				bits *= 2
				if !slices.Contains(set, plan.IndexOf(a.keys, k)) {
					bits++
				}
			}
			x = &plan.Const{Value: column.IntValue(bits)}
		} else {
			x = &plan.Column{Index: len(n.Keys) + len(n.Aggs), Name: g.String(), T: g.T, Kind: g.Kind()}
			n.Aggs, n.Names = append(n.Aggs, g), append(n.Names, g.String())
		}
		p.Exprs, p.Names = append(p.Exprs, x), append(p.Names, g.String())
	}
	p.Input = plan.Grouped(n)
	return p
}
