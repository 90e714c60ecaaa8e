package optimize

import (
	"slices"
	"sync"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// Columns determine another one if all rows that agree in them agree in that one, too: this is a
// functional dependency. They are a unique key if no two rows agree in them. NULL agrees with NULL.
// Both follow from the keys of groups, from equalities, and from the unique columns of tables.

// columnSet has a flag for each column of an operator.
type columnSet []bool

// columnsAmong returns those of es that are columns of n.
func columnsAmong(n plan.Node, es ...plan.Expr) columnSet {
	s := make(columnSet, plan.WidthOf(n))
	for _, e := range es {
		s.add(e)
	}
	return s
}

func allColumns(width int) columnSet { return slices.Repeat(columnSet{true}, width) }

// add adds e if it is a column, and reports whether that is new.
func (s columnSet) add(e plan.Expr) bool {
	c, ok := e.(*plan.Column)
	if !ok || s[c.Index] {
		return false
	}
	s[c.Index] = true
	return true
}

// addUsed adds the columns that es use.
func (s columnSet) addUsed(es ...plan.Expr) {
	for _, e := range es {
		plan.EachColumn(e, func(c *plan.Column) { s[c.Index] = true })
	}
}

func (s columnSet) isEmpty() bool { return !slices.Contains(s, true) }

// computes reports whether the columns of s give e its value.
func (s columnSet) computes(e plan.Expr) bool {
	return !refersTo(e, func(i int) bool { return !s[i] }) && !plan.Volatile(e)
}

// closure is what some columns determine.
type closure struct {
	columns columnSet
	unique  bool
}

func uniqueKey(width int) closure { return closure{allColumns(width), true} }

// maxDerivationSteps limits the operators that a derivation visits, since it may visit the inputs
// of each join several times.
const maxDerivationSteps = 500

// derivation computes closures.
type derivation struct {
	isUnique func(s *plan.Scan, col int) bool // whether no value but NULL is repeated
	steps    int
}

// likelyClosure returns what known probably determines in n. It serves estimates.
func (s *estimator) likelyClosure(n plan.Node, known columnSet) closure {
	return ask(question{of: n, known: known}, s.looksUnique)
}

// question asks for the closure of some columns.
type question struct {
	of      plan.Node
	known   columnSet
	notNull columnSet      // rows with a NULL in one of these do not count; may be nil
	gain    func() float64 // the rows whose work an answer can save
}

// about returns the question what those of es that are columns determine in n.
func (s *estimator) about(n plan.Node, es ...plan.Expr) question {
	const scanShare = 8 // estimates may be far too low
	gain := func() float64 { return max(s.rows(n), scannedRows(n)/scanShare) }
	return question{of: n, known: columnsAmong(n, es...), gain: sync.OnceValue(gain)}
}

// ask returns the closure for q, if isUnique says which columns of tables are unique.
func ask(q question, isUnique func(*plan.Scan, int) bool) closure {
	d := derivation{isUnique: isUnique}
	if q.notNull == nil {
		q.notNull = make(columnSet, len(q.known))
	}
	return d.closure(q.of, q.known, q.notNull)
}

// knows reports whether the closure for q surely has a property, without reading any rows.
func (s *estimator) knows(q question, holds func(closure) bool) bool {
	return holds(ask(q, s.isKnownUnique))
}

// proves is knows, but reads columns of tables if that is likely to succeed.
func (s *estimator) proves(q question, holds func(closure) bool) bool {
	likely := func(scan *plan.Scan, col int) bool {
		return s.isKnownUnique(scan, col) || s.looksUnique(scan, col) && s.canProveUnique(scan, col, q.gain())
	}
	proven := func(scan *plan.Scan, col int) bool { return likely(scan, col) && s.proveUnique(scan, col) }
	return holds(ask(q, likely)) && (s.knows(q, holds) || holds(ask(q, proven)))
}

func isUniqueKey(c closure) bool { return c.unique }

// determining returns the property that a closure determines es.
func determining(es ...plan.Expr) func(closure) bool {
	return func(c closure) bool {
		return !slices.ContainsFunc(es, func(e plan.Expr) bool { return !c.columns.computes(e) })
	}
}

// closure returns what known determines in the rows of n that have no NULL in the columns notNull.
func (d *derivation) closure(n plan.Node, known, notNull columnSet) closure {
	known = slices.Clone(known)
	d.steps++
	if d.steps > maxDerivationSteps {
		return closure{columns: known}
	}
	switch n := n.(type) {
	case *plan.Scan:
		return d.scan(n, known, notNull)
	case *plan.Read: // a sample proves nothing, and canProveUnique refuses it
		return d.scan(n.Sample, known, notNull)
	case *plan.Values:
		if len(n.Rows) <= 1 {
			return uniqueKey(len(known))
		}
	case *plan.Filter:
		addConstants(known, n.Cond)
		addFirstRowNumbers(known, n)
		return d.closure(n.Input, known, notNull)
	case *plan.Sort, *plan.Limit:
		if plan.MaxRows(n) <= 1 {
			return uniqueKey(len(known))
		}
		return d.closure(n.Inputs()[0], known, notNull)
	case *plan.Project:
		return d.project(n.Input, n.Exprs, known, notNull)
	case *plan.Aggregate:
		keys := d.project(n.Input, n.Keys, known[:len(n.Keys)], notNull).columns
		if !slices.Contains(keys, false) && !Unnests(n) {
			return uniqueKey(len(known))
		}
		copy(known, keys)
	case *plan.Window:
		return d.window(n, known, notNull)
	case *plan.Join:
		return d.join(n, known, notNull)
	}
	return closure{columns: known}
}

// addConstants adds the columns that cond compares with a constant for equality.
func addConstants(known columnSet, cond plan.Expr) {
	for _, e := range plan.Conjuncts(cond) {
		c, ok := e.(*plan.Call)
		isEquality := ok && c.Func.Equality
		if isEquality && plan.IsConst(c.Args[1]) && c.Args[0].Type() != column.Float {
			known.add(c.Args[0])
		}
	}
}

// addFirstRowNumbers adds the ROW_NUMBERs below n that it allows to be only 1.
func addFirstRowNumbers(known columnSet, n *plan.Filter) {
	w, ok := n.Input.(*plan.Window)
	if !ok {
		return
	}
	for i, c := range w.Calls {
		if c.Func == aggregate.RowNumber && contains(plan.Conjuncts(n.Cond), plan.Operator("<=", w.Result(i), plan.IntConst(1))) {
			known.add(w.Result(i))
		}
	}
}

func (d *derivation) scan(n *plan.Scan, known, notNull columnSet) closure {
	addConstants(known, n.Filter)
	for _, t := range []column.Type{column.Int, column.String} { // INTs are quicker to prove
		for i, isKnown := range known {
			if !isKnown || n.Field(i).Type != t {
				continue
			}
			if (notNull[i] || n.Bounds(i).NonNull) && d.isUnique(n, i) {
				return uniqueKey(len(known))
			}
		}
	}
	return closure{columns: known}
}

// project is closure for the values of exprs in the rows of in.
func (d *derivation) project(in plan.Node, exprs []plan.Expr, known, notNull columnSet) closure {
	below, notNullBelow := columnsAmong(in), columnsAmong(in)
	for i, e := range exprs {
		if known[i] {
			below.add(e)
		}
		if notNull[i] {
			notNullBelow.add(e)
		}
	}
	c := d.closure(in, below, notNullBelow)
	if c.unique {
		return uniqueKey(len(known))
	}
	for i, e := range exprs {
		known[i] = known[i] || c.columns.computes(e)
	}
	return closure{columns: known}
}

func (d *derivation) window(n *plan.Window, known, notNull columnSet) closure {
	width := plan.WidthOf(n.Input)
	in := d.closure(n.Input, known[:width], notNull[:width])
	for i, c := range n.Calls {
		if c.Func == aggregate.RowNumber && known[width+i] && determining(n.Partition...)(in) {
			in.unique = true
		}
	}
	if in.unique {
		return uniqueKey(len(known))
	}
	copy(known, in.columns)
	return closure{columns: known}
}

// joinSide is the state of one input while derivation.join passes columns between the two.
type joinSide struct {
	closure
	node    plan.Node
	notNull columnSet
	keys    []plan.Expr
	isLeft  bool
	padded  bool // an outer join adds NULLs
	stale   bool // columns were added since the closure was computed
}

func (d *derivation) join(n *plan.Join, known, notNull columnSet) closure {
	width := plan.WidthOf(n.Left)
	if n.Kind != plan.Inner && n.Kind != plan.Single {
		left := d.closure(n.Left, known[:width], notNull[:width])
		if left.unique {
			return uniqueKey(len(known))
		}
		return closure{columns: append(left.columns, known[width:]...)}
	}
	left := &joinSide{node: n.Left, notNull: slices.Clone(notNull[:width]), isLeft: true, stale: true}
	right := &joinSide{node: n.Right, notNull: slices.Clone(notNull[width:]), stale: true}
	left.columns, right.columns = known[:width], known[width:]
	left.padded, right.padded = n.KeepRight && left.notNull.isEmpty(), n.KeepLeft && right.notNull.isEmpty()
	if left.padded && right.padded {
		return closure{columns: known}
	}
	keys, _ := n.Keys()
	for _, k := range keys {
		if k.Left.Type() != column.Float { // 0 equals -0
			left.keys, right.keys = append(left.keys, k.Left), append(right.keys, k.Right)
		}
		if !k.NullSafe && !right.padded {
			left.notNull.add(k.Left)
		}
		if !k.NullSafe && !left.padded {
			right.notNull.add(k.Right)
		}
	}
	d.propagate(n, left, right)
	if left.unique && (right.unique || n.Kind == plan.Single) {
		return uniqueKey(len(known))
	}
	return closure{columns: slices.Concat(left.columns, right.columns)}
}

// propagate computes the closures of both sides of n, each of which passes its keys to the other.
func (d *derivation) propagate(n *plan.Join, left, right *joinSide) {
	for changed := true; changed; {
		changed = false
		for _, pair := range [][2]*joinSide{{left, right}, {right, left}} {
			side, other := pair[0], pair[1]
			if side.padded && !isPaddingKnown(n, side, other) {
				continue
			}
			for i, k := range side.keys {
				if !other.padded && other.columns.computes(other.keys[i]) && side.columns.add(k) {
					side.stale = true
				}
			}
			if side.stale {
				side.closure = d.closure(side.node, side.columns, side.notNull)
				side.stale, changed = false, true
			}
		}
	}
}

// isPaddingKnown reports whether rows of n that agree in the columns of both sides either all have
// NULLs for the padded side, or none of them has.
func isPaddingKnown(n *plan.Join, padded, kept *joinSide) bool {
	for i, isKnown := range padded.columns {
		if isKnown && (padded.notNull[i] || plan.BoundsOf(padded.node, &plan.Column{Index: i}).NonNull) {
			return true
		}
	}
	if padded.isLeft {
		return slices.Concat(allColumns(len(padded.columns)), kept.columns).computes(n.On)
	}
	return slices.Concat(kept.columns, allColumns(len(padded.columns))).computes(n.On)
}
