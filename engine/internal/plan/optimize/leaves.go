package optimize

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/types/jsontext"
	"github.com/eau2db/eau2/internal/types/shapes"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// UseLeaves makes scans read leaves in place of the constant paths and the lengths that operators
// above compute from nested columns. PruneColumns then removes the texts that nothing else needs.
func UseLeaves(n plan.Node) plan.Node {
	if !hasLeaves(n) {
		return n
	}
	m, at, _ := useLeaves(n, nil)
	if plan.WidthOf(m) == len(at) {
		return m
	}
	p := &plan.Project{Input: m, Names: plan.NamesOf(n)}
	for _, c := range plan.ColumnsOf(n) {
		p.Exprs = append(p.Exprs, plan.Remap(c, at))
	}
	return p
}

func hasLeaves(n plan.Node) bool {
	switch n := n.(type) {
	case *plan.Scan:
		return plan.LeavesOf(n.Table) != nil
	case *plan.Read:
		return hasLeaves(n.Sample)
	case *plan.Project:
		if slices.ContainsFunc(n.Exprs, plan.IsStructLiteral) {
			return true
		}
	}
	return unnestOf(n) != nil || slices.ContainsFunc(n.Inputs(), hasLeaves)
}

// part is a path in a nested column of an operator, or the length of the value there.
type part struct {
	col    int
	path   string
	length bool
}

// leafColumns has the columns of an operator that are parts of its others.
type leafColumns map[part]*plan.Column

// useLeaves returns n with further columns for those of the wanted parts that scans have, and the
// new index of each of its columns.
func useLeaves(n plan.Node, wanted []part) (_ plan.Node, at []int, found leafColumns) {
	switch n := n.(type) {
	case *plan.Scan:
		s, found := scanLeaves(n, wanted)
		return s, plan.Identity(len(n.Cols)), found
	case *plan.Read:
		s, found := scanLeaves(n.Sample, wanted)
		return readOf(n, s), plan.Identity(len(n.Sample.Cols)), found
	case *plan.Project:
		p, found := projectLeaves(n, wanted)
		return p, plan.Identity(len(n.Exprs)), found
	case *plan.Aggregate:
		a, found := aggregateLeaves(n, wanted)
		return a, plan.Identity(plan.WidthOf(n)), found
	}
	passed, ok := passedColumns(n)
	if !ok {
		return plan.MapInputs(n, UseLeaves), plan.Identity(plan.WidthOf(n)), nil
	}
	var members []part
	unnest := unnestOf(n)
	if unnest != nil {
		members = wantedMembers(unnest, wanted, passed)
	}
	m, at, found := overLeaves(n, append(slices.DeleteFunc(slices.Clone(wanted), func(p part) bool { return p.col >= passed }), members...))
	now, _ := passedColumns(m)
	at = at[:passed]
	for i := range plan.WidthOf(n) - passed {
		at = append(at, now+i)
	}
	for p := range found {
		if p.col >= passed {
			delete(found, p)
		}
	}
	if f := unnestOf(m); f != nil {
		lists := addLeaves(f, members, found)
		addPaths(f, wanted, passed, found, func(path string) int {
			leaf, _ := memberLeaf(unnest, path)
			return lists[leaf]
		})
	}
	return m, at, found
}

// passedColumns returns how many columns of its inputs n begins with. ok is false unless n works on
// inputs with further columns, too.
func passedColumns(n plan.Node) (passed int, ok bool) {
	switch n := n.(type) {
	case *plan.FlatMap:
		return plan.WidthOf(n.Input), n.Func == nil
	case *plan.Filter, *plan.Sort, *plan.Limit, *plan.Window:
		return plan.WidthOf(n.Inputs()[0]), true
	case *plan.Join:
		if n.Kind == plan.Inner || n.Kind == plan.Single {
			return plan.WidthOf(n), true
		}
		return plan.WidthOf(n.Left), true
	}
	return 0, false
}

// overLeaves returns n over inputs that have the wanted parts and its own. The other results are
// those of useLeaves for its inputs side by side.
func overLeaves(n plan.Node, wanted []part) (_ plan.Node, at []int, found leafColumns) {
	for _, e := range plan.Exprs(n) {
		plan.Walk(e, func(e plan.Expr) bool {
			if p, ok := partOf(e); ok {
				wanted = append(wanted, p)
			}
			if p, _, ok := listPartOf(e); ok {
				wanted = append(wanted, p)
			}
			wanted = append(wanted, wantedInstants(e)...)
			wanted = append(wanted, partsOfInterval(e)...)
			return true
		})
	}
	ins, width, found := slices.Clone(n.Inputs()), 0, leafColumns{}
	for i, in := range ins {
		var own []part
		first, columns := len(at), plan.WidthOf(in)
		for _, p := range wanted {
			if p.col -= first; p.col >= 0 && p.col < columns {
				own = append(own, p)
			}
		}
		m, moved, leaves := useLeaves(in, own)
		for _, to := range moved {
			at = append(at, width+to)
		}
		for p, c := range leaves {
			p.col += first
			found[p] = plan.NewColumn(width+c.Index, c.Name, plan.TypeOf(c))
		}
		ins[i], width = m, width+plan.WidthOf(m)
	}
	var replace func(e plan.Expr) (plan.Expr, error)
	replace = func(e plan.Expr) (plan.Expr, error) {
		if c, ok := e.(*plan.Column); ok {
			return plan.Remap(c, at), nil
		}
		if leaf := found.compute(e); leaf != nil {
			return leaf, nil
		}
		if leaf := found.computeOfList(e); leaf != nil {
			return leaf, nil
		}
		if leaf := found.computeOfInterval(e); leaf != nil {
			return leaf, nil
		}
		replaced, _ := plan.MapChildren(e, replace)
		return found.useInstants(e, replaced), nil
	}
	m := plan.MapExprs(n, func(e plan.Expr) plan.Expr { e, _ = replace(e); return e }).WithInputs(ins)
	return m, at, found
}

func scanLeaves(n *plan.Scan, wanted []part) (*plan.Scan, leafColumns) {
	if len(wanted) == 0 || n.Views != nil {
		return n, nil
	}
	s, found := *n, leafColumns{}
	s.Cols = slices.Clip(n.Cols)
	fields := n.Table.Fields()
	for i, l := range plan.LeavesOf(n.Table) {
		if p := (part{slices.Index(n.Cols, l.Col), l.Path, l.Length}); !l.Unused && slices.Contains(wanted, p) {
			found[p] = plan.NewColumn(len(s.Cols), l.Field(fields).Name, l.Type)
			s.Cols = append(s.Cols, len(fields)+i)
		}
	}
	return &s, found
}

func projectLeaves(n *plan.Project, wanted []part) (*plan.Project, leafColumns) {
	var above, below []part
	for _, p := range wanted {
		if col, path, ok := placeOf(n.Exprs[p.col]); ok && !slices.Contains(above, p) {
			above, below = append(above, p), append(below, part{col, path + p.path[1:], p.length})
		}
	}
	n, found := withMembers(n, wanted)
	m, _, leaves := overLeaves(n, slices.Clip(below))
	p := *m.(*plan.Project)
	p.Exprs, p.Names = slices.Clip(p.Exprs), slices.Clip(p.Names)
	for i, from := range below {
		if c := leaves[from]; c != nil {
			found[above[i]] = plan.ColumnFor(c, len(p.Exprs), c.Name)
			p.Exprs, p.Names = append(p.Exprs, c), append(p.Names, c.Name)
		}
	}
	return &p, found
}

// pathCall returns the arguments of e if it takes a constant path. asJSON says that it returns the
// part as it is written.
func pathCall(e plan.Expr) (x plan.Expr, path jsontext.Path, asJSON, ok bool) {
	if x, path, t, ok := plan.PathOf(e); ok {
		return x, path, t.IsNested(), true
	}
	c, ok := e.(*plan.Call)
	if !ok || c.Func.JSON.Extracts == function.NoPart || !plan.ConstAt(c, 1).Valid {
		return nil, nil, false, false
	}
	path, err := jsontext.ParsePath(plan.ConstAt(c, 1).Str)
	return c.Args[0], path, c.Func.JSON.Extracts == function.PartAsJSON, err == nil
}

// placeOf returns the column and the path in it whose JSON text e is.
func placeOf(e plan.Expr) (col int, path string, ok bool) {
	if c, ok := e.(*plan.Column); ok {
		return c.Index, "$", true
	}
	x, steps, asJSON, ok := pathCall(e)
	if !ok || !asJSON {
		return 0, "", false
	}
	col, path, ok = placeOf(x)
	return col, path + steps.String()[1:], ok
}

// partOf returns the part from which a leaf could compute e.
func partOf(e plan.Expr) (p part, ok bool) {
	if args := plan.CallOf(function.Cardinality, e); args != nil {
		p.col, p.path, ok = placeOf(args[0])
		p.length = true
	} else if x, steps, asJSON, isPath := pathCall(e); isPath && !asJSON {
		p.col, p.path, ok = placeOf(x)
		p.path += steps.String()[1:]
	}
	return p, ok
}

// listPartOf returns the leaf with the elements of a list from which e, a path, can be computed. e
// is that list if index is nil, and else one element of it.
func listPartOf(e plan.Expr) (p part, index jsontext.Path, ok bool) {
	x, steps, t, ok := plan.PathOf(e)
	if !ok {
		return p, nil, false
	}
	p.col, p.path, ok = placeOf(x)
	at := slices.IndexFunc(steps, func(s jsontext.Step) bool { return s.Array })
	if at < 0 {
		p.path += steps.String()[1:] + shapes.Elements
		return p, nil, ok && t.IsList()
	}
	p.path += steps[:at].String()[1:] + shapes.Elements + steps[at+1:].String()[1:]
	return p, steps[at : at+1], ok && !t.IsNested()
}

// computeOfList is compute for the leaves of lists.
func (leaves leafColumns) computeOfList(e plan.Expr) plan.Expr {
	if len(leaves) == 0 {
		return nil
	}
	p, index, ok := listPartOf(e)
	leaf := leaves[p]
	switch {
	case !ok || leaf == nil:
		return nil
	case index == nil:
		return plan.ColumnFor(e, leaf.Index, leaf.Name)
	}
	element := *e.(*plan.Call)
	element.Args = []plan.Expr{leaf, plan.TextConst(index.String()), element.Args[2]}
	return &element
}

// compute returns e as an expression over a leaf, or nil if it is none.
func (leaves leafColumns) compute(e plan.Expr) plan.Expr {
	if len(leaves) == 0 {
		return nil
	}
	cast, _ := e.(*plan.Cast)
	if cast != nil {
		e = cast.X
	}
	p, ok := partOf(e)
	leaf := leaves[p]
	if !ok || leaf == nil {
		return nil
	}
	has, want := plan.TypeOf(leaf), sqltype.Type{Storage: e.Type()}
	if _, _, t, typed := plan.PathOf(e); typed {
		want = t
	}
	isText := func(t sqltype.Type) bool { return t.Storage == column.String && t.Of <= column.LongDigits }
	switch {
	case cast != nil:
		if isText(want) && cast.Kind.Of == column.NoKind &&
			(has.Storage == cast.To && cast.To != column.String || has.Storage == column.Int && cast.To == column.Float) {
			return plan.Convert(leaf, cast.To)
		}
	case has.Coarse() == want.Coarse() && (has.Sub == sqltype.Blob) == (want.Sub == sqltype.Blob):
		return plan.ColumnFor(e, leaf.Index, leaf.Name)
	case has.Sub == sqltype.Blob || want.Sub == sqltype.Blob:
	case isText(want) && has.Storage == column.String:
		return plan.ColumnFor(e, leaf.Index, leaf.Name)
	case isText(want) && has.Storage == column.Int:
		return &plan.Cast{X: leaf, To: column.String}
	}
	return nil
}
