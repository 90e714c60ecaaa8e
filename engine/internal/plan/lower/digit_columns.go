package lower

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// A table may store the digits of its numbers as strings: see sqltype.Type.Seen. A bound plan has
// only the numbers. This file chooses what its scans read, and what a new table gets.

// hidesDigits reports whether n reads a table with such columns.
func hidesDigits(n plan.Node) bool {
	if r, ok := n.(*plan.Read); ok {
		n = r.Sample
	}
	s, ok := n.(*plan.Scan)
	return ok && s.AsNumbers
}

// withStoredColumns returns a plan with the columns of n, which hidesDigits, over those of the
// table.
func withStoredColumns(n plan.Node) plan.Node {
	p := &plan.Project{Exprs: plan.ColumnsOf(n), Names: plan.NamesOf(n)}
	seen, _ := n.(*plan.Scan)
	if r, ok := n.(*plan.Read); ok {
		seen, p.Input = r.Sample, &plan.Read{File: r.File, Sample: StoredScan(r.Sample), Estimate: r.Estimate}
	} else {
		p.Input = StoredScan(seen)
	}
	same := true
	for i, f := range p.Input.Fields() {
		if seen.HidesDigits(i) && f.Type != column.Float {
			stored := plan.NewColumn(i, f.Name, sqltype.Type{Storage: f.Type})
			p.Exprs[i], same = plan.OfDigits(stored, plan.TypeOf(p.Exprs[i])), false
		}
	}
	if same {
		return p.Input
	}
	return p
}

// StoredScan returns the scan of what the table has for the columns of n. It reads a number leaf in
// place of digits if that holds them all. This is a fact about one version of the table.
func StoredScan(n *plan.Scan) *plan.Scan {
	s := *n
	s.Cols, s.Kinds, s.AsNumbers = slices.Clone(n.Cols), slices.Clone(n.Kinds), false
	for i, l := range plan.LeavesOf(n.Table) {
		holdsAll := l.IsNumber() && !l.Unused && n.Kinds.At(l.Col).SeenAs == l.Type.Storage
		if at := slices.Index(n.Cols, l.Col); holdsAll && at >= 0 {
			s.Cols[at] = len(n.Table.Fields()) + i
			s.Kinds.Set(s.Cols[at], n.Kinds[l.Col].Type().Seen().Base().Kind)
		}
	}
	return &s
}

// ofStoredUnits returns n as the numbers of digits that have units. The optimizer later replaces
// the conversion by the leaves.
func (n number) ofStoredUnits(digits number) number {
	u := digits.units
	n = n.with(plan.MustCall(function.WideOfText, digits.x), 0)
	n.bound = func() float64 { return u.Most }
	if u.FitInt() {
		return n.with(plan.MustCall(function.WideInt, n.x, plan.IntConst(int64(u.Scale))), -u.Scale)
	}
	return n
}

// tableColumn returns the column of the table that column i of n shows, which may be a number leaf.
func tableColumn(n *plan.Scan, i int) int {
	if leaf := n.Cols[i] - len(n.Table.Fields()); leaf >= 0 {
		return plan.LeavesOf(n.Table)[leaf].Col
	}
	return n.Cols[i]
}

// ForTable returns a bound plan for a new table of the rows of n, and the columns of that. A
// DECIMAL or a HUGEINT stores its digits as a declared one does, since later rows may need them,
// and also if these rows may exceed its storage type.
func ForTable(n plan.Node) (_ plan.Node, stored sqltype.Schema) { return forTable(n, formsOf(n)) }

// manyRows is the size of a table from which it matters that digits are slower to write than INTs.
const manyRows = 1 << 13

// ForTableOfInts is ForTable with INTs for the sums that may pass 64 bits, as they rarely do. The
// plan fails if one does, and the caller must start again with ForTable. It is nil if that is not
// possible, or if nothing is gained.
func ForTableOfInts(n plan.Node) (_ plan.Node, stored sqltype.Schema) {
	forms, gains := slices.Clone(formsOf(n)), false
	for i, x := range forms {
		if x.wide && x.storage == column.Int && x.huge == derivedHuge {
			forms[i].wide, gains = false, true
		}
	}
	if !gains || plan.MaxRows(n) < manyRows || anyBound(n, map[plan.Node]bool{}, runsOnce, hasEffects) {
		return nil, stored
	}
	return forTable(n, forms)
}

// runsOnce reports whether n may consume its source, or call a function of a program.
func runsOnce(n plan.Node) bool {
	switch n := n.(type) {
	case *plan.Read:
		return true
	case *plan.FlatMap:
		return n.Func != nil && n.Func != function.Series
	}
	return false
}

func hasEffects(e plan.Expr) bool { return plan.VariesPerRow(e) || plan.CallsUser(e) }

// formsOf returns the forms that the columns of a bound plan will have.
func formsOf(n plan.Node) []number {
	if !hasDecimals(n) {
		return make([]number, plan.WidthOf(n))
	}
	return newWidener().node(useDisplayScales(n)).cols
}

func forTable(n plan.Node, forms []number) (_ plan.Node, stored sqltype.Schema) {
	seen := plan.SchemaOf(n)
	for i, x := range forms {
		t := seen.Type(i)
		if x.huge == declaredHuge || x.wide && x.keepsDigits(t.Kind) {
			t = t.AsDigits()
		}
		stored.Add(seen.Columns[i].Name, t.Stored())
	}
	return ForColumns(n, stored.Kinds), stored
}

// ForColumns returns the rows of a bound plan with digits where a kind stores them.
func ForColumns(n plan.Node, kinds sqltype.Kinds) plan.Node {
	if !slices.ContainsFunc(kinds, sqltype.Kind.StoresDigits) {
		return n
	}
	p := &plan.Project{Input: n, Names: plan.NamesOf(n)}
	for i, x := range plan.ColumnsOf(n) {
		p.Exprs = append(p.Exprs, plan.AsStored(x, kinds.At(i).Type()))
	}
	return p
}

// ForEquality returns the kinds for a scan that only looks for equal rows of a table. Digits with a
// fixed scale are plain strings there, since equal numbers have equal digits.
func ForEquality(stored sqltype.Kinds) sqltype.Kinds {
	kinds := slices.Clone(stored)
	for col, k := range kinds {
		if k.StoresDigits() && !k.AnyScale {
			kinds[col] = sqltype.Kind{}
		}
	}
	return kinds
}
