package eval

import (
	"fmt"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
)

// node is an expression that is ready for evaluation, with the memory of its result. The result of
// eval is valid until the node's next eval or a change of b.
type node interface {
	eval(b *vector.Batch) (*vector.Vec, error)
}

// compiler makes nodes.
type compiler struct {
	p        *Program
	plain    bool // it is inside an expression that is computed for dictionaries
	tolerant bool // a NULL of the node is one of an attempt, so it may stand for an error or a loss
}

// compile returns the node of an expression.
func (p *Program) compile(e plan.Expr) node { return compiler{p: p}.compile(p.withLets(e)) }

func (c compiler) compile(e plan.Expr) node {
	if col, ok := e.(*plan.Column); ok {
		return columnRef(col.Index)
	}
	if cast, ok := e.(*plan.Cast); ok && cast.X.Type() == cast.To && !c.p.traits(e).constant {
		return c.compile(cast.X)
	}
	switch {
	case !MayBeNested(e):
		return c.compileNested(e)
	case c.p.traits(e).constant: // it is formatted once, not for each batch
		return &constant{inner: &formatted{x: c.op(e)}, typ: e.Type()}
	}
	return &formatted{x: c.compileNested(e)}
}

// compileNested is compile for a node that may return nested vectors.
func (c compiler) compileNested(e plan.Expr) node {
	if k, ok := e.(*plan.Const); ok {
		return &constant{value: k.Value, known: true}
	}
	t := c.p.traits(e)
	if t.dict != nil && !c.plain {
		return c.p.dict(e, t.dict)
	}
	if t.day != nil && !c.plain {
		return c.byDay(e, t.day)
	}
	n := c.op(e)
	if t.constant {
		return &constant{inner: n, typ: e.Type()}
	}
	return n
}

// op returns the node of an expression's topmost operator.
func (c compiler) op(e plan.Expr) node {
	c.tolerant = c.tolerant && passesNull(e)
	switch e := e.(type) {
	case *plan.Column:
		if e.T == column.String {
			return nestedRef(e.Index)
		}
		return columnRef(e.Index)
	case *plan.Call:
		if e.Check != function.NoCheck && len(e.Args) == 1 && function.SkipOf(e.Func) == nil {
			return &checked{reporter: reporter{e: e}, x: c.compile(e.Args[0]), check: e.Check, scale: e.Scale}
		}
		if e.Func.CatchesErrors() {
			return c.attempt(e)
		}
		if plan.IsLet(e) {
			return c.let(e)
		}
		if e.Body != nil {
			return c.lambda(e)
		}
		return c.fused(e)
	case *plan.Cast:
		if e.X.Type() == e.To {
			return c.compileNested(e.X)
		}
		if c.tolerant { // what it loses is NULL
			return &cast{x: c.compile(e.X), to: e.To}
		}
		return &cast{x: c.compile(e.X), to: e.To, lost: reporterOf(e), label: e.Label}
	case *plan.Logic:
		if list := c.p.tuples(e); list != nil {
			return c.tupleOr(e, list)
		}
		return &logic{or: e.Or, args: c.compileAll(e.Args), safe: c.p.traits(e).safe}
	case *plan.Not:
		return &not{x: c.compile(e.X)}
	case *plan.IsNull:
		return &isNull{x: c.compileNested(e.X), negate: e.Negate}
	case *plan.Case:
		return c.caseOf(e)
	case *plan.In:
		n := &in{x: c.compile(e.X), list: e.List, hasNull: e.HasNull}
		if e.Set != nil {
			n.table = e.Set.Table()
		}
		return n
	}
	return unknown{e}
}

// safe reports, for each expression, whether it cannot return an error.
func (c compiler) safe(es []plan.Expr) []bool {
	s := make([]bool, len(es))
	for i, e := range es {
		s[i] = c.p.traits(e).safe
	}
	return s
}

func (c compiler) compileAll(es []plan.Expr) []node {
	ns := make([]node, len(es))
	for i, e := range es {
		ns[i] = c.compile(e)
	}
	return ns
}

// traits are the properties of an expression that decide how it is evaluated.
type traits struct {
	constant bool         // every row has the same value
	dict     *plan.Column // the one STRING column that is read; nil for the bare column
	one      *plan.Column // the same, but it may also be the column itself
	day      plan.Expr    // the one formatted date on which the value depends
	safe     bool         // evaluation cannot fail, and costs little
	lossy    bool         // evaluation may report losses
	height   int32        // 0 without children
}

// traits returns the traits of an expression. It caches them, so deep expressions take linear time.
func (p *Program) traits(e plan.Expr) traits {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.findTraits(e)
}

func (p *Program) findTraits(e plan.Expr) traits {
	if t, ok := p.known[e]; ok {
		return t
	}
	t := traits{constant: true, safe: isSafe(e), lossy: plan.MayLose(e)}
	mixed, days := false, true
	for _, k := range plan.Children(e) {
		kt := p.findTraits(k)
		t.height = max(t.height, kt.height+1)
		t.constant = t.constant && kt.constant
		t.safe, t.lossy = t.safe && kt.safe, t.lossy || kt.lossy
		if !kt.constant {
			days = days && kt.day != nil && (t.day == nil || plan.Equal(t.day, kt.day))
			t.day = kt.day
		}
		switch {
		case kt.constant:
		case kt.one == nil, t.one != nil && t.one.Index != kt.one.Index:
			mixed = true
		default:
			t.one = kt.one
		}
	}
	switch e := e.(type) {
	case *plan.Column:
		t.constant = false
		if e.T == column.String {
			t.one = e
		}
	case *plan.Call:
		needsRows := e.Func.Varies == function.PerRow || e.JoinCheck != nil // a dictionary has other strings, too
		if needsRows || e.Func == function.Speculate && e.Type() != column.Bool {
			t.constant, mixed, days = false, true, false
		}
		days = days && !e.Func.IsUser()
		t.lossy = t.lossy || plan.IsLet(e) && p.findTraits(e.Body).lossy
		if date := plan.DateOf(e); date != nil && !t.constant { // a Go function must see no other days
			t.day, days = date, true
		}
	case *plan.Subquery:
		t.constant, mixed = false, true
	}
	if !days {
		t.day = nil
	}
	if mixed {
		t.one = nil
	}
	t.dict = t.one
	switch e := e.(type) {
	case *plan.Column:
		t.dict = nil
	case *plan.IsNull:
		if _, ok := e.X.(*plan.Column); ok {
			t.dict = nil // the validity bits are enough
		}
	}
	if t.height > 1 { // the others take less time than the map, which a recursion makes in each round
		p.known[e] = t
	}
	return t
}

// isSafe reports whether e returns no error for any row, provided that its arguments return none.
func isSafe(e plan.Expr) bool {
	switch e := e.(type) {
	case *plan.Column, *plan.Const, *plan.Logic, *plan.Not, *plan.IsNull, *plan.Case, *plan.In:
		return true
	case *plan.Cast:
		from := e.X.Type()
		return from != column.String && e.To != column.String && (from != column.Float || e.To != column.Int)
	case *plan.Call:
		return e.Func.IsComparison()
	}
	return false
}

// unknown is an expression that cannot be evaluated.
type unknown struct{ e plan.Expr }

func (n unknown) eval(*vector.Batch) (*vector.Vec, error) {
	return nil, fmt.Errorf("cannot evaluate %T %s", n.e, n.e)
}

// columnRef is a column of the batch.
type columnRef int

func (n columnRef) eval(b *vector.Batch) (*vector.Vec, error) { return b.Col(int(n)), nil }

// constant is a value, or an expression without columns. The expression is evaluated when its value
// is first needed, because it may fail and perhaps no row needs it.
type constant struct {
	inner  node
	typ    column.Type
	known  bool
	value  column.Value
	nested *vector.Vec // one row, in place of value
	full   vector.Vec  // the value, repeated for the longest batch so far
	view   vector.Vec  // the head of full
	losses []loss.Loss // what inner has lost
}

func (n *constant) eval(b *vector.Batch) (*vector.Vec, error) {
	if !n.known {
		if b.Len() == 0 { // no row needs it
			n.view.Reset(n.typ, 0)
			return &n.view, nil
		}
		one := b.One()
		one.Losses = new(loss.Tally)
		v, err := n.inner.eval(one)
		if err != nil {
			return nil, err
		}
		if err := n.keep(b, v); err != nil {
			return nil, err
		}
		n.known, n.inner, n.losses = true, nil, one.Losses.Take()
	}
	for _, l := range n.losses {
		l.Repeated = true
		if b.Len() > 0 {
			b.Losses.Add(n, l)
		}
	}
	if !n.full.Const || n.full.Len() < b.Len() {
		n.fill(max(b.Len(), 1))
	}
	n.view.Slice(&n.full, 0, b.Len())
	return &n.view, nil
}

// keep makes the only row of v the value.
func (n *constant) keep(b *vector.Batch, v *vector.Vec) error {
	if v.IsNested() {
		n.nested = v.Clone()
		return b.Keep(int(v.Weight()))
	}
	v.Trim()
	n.value = v.Value(0)
	return b.Keep(len(n.value.Str))
}

func (n *constant) fill(rows int) {
	if n.nested == nil {
		n.full.Fill(n.value, rows)
		return
	}
	n.full.Gather(n.nested, make([]int32, rows))
	n.full.Const = true
}

// call applies a function.
type call struct {
	f       *function.Func
	o       *function.Overload
	kernel  function.Kernel
	nodes   []node
	args    []*vector.Vec
	out     vector.Vec
	lost    *reporter   // may be nil
	label   *plan.Label // may be nil
	forgets bool

	convertsTimes bool
}

// call returns the node that computes e with a kernel, which takes args.
func (c compiler) call(e *plan.Call, args []plan.Expr, kernel function.Kernel) *call {
	n := &call{f: e.Func, o: e.Overload, kernel: kernel, lost: reporterOf(e), forgets: forgets(e), args: make([]*vector.Vec, len(args))}
	n.convertsTimes, n.label, n.out.Tolerant = plan.ConvertsTimes(e), e.Label, c.tolerant
	if !e.Overload.Nested {
		n.nodes = c.compileAll(args)
		return n
	}
	compile := c.compileNested
	if e.Func == function.MakeStruct {
		compile = c.compilePart
	}
	for _, x := range args {
		n.nodes = append(n.nodes, compile(x))
	}
	return n
}

func (n *call) eval(b *vector.Batch) (*vector.Vec, error) {
	if err := n.evalArgs(b); err != nil {
		return nil, err
	}
	return n.apply(b)
}

func (n *call) evalArgs(b *vector.Batch) (err error) {
	if b.Stop != nil {
		err = b.Stop()
	}
	for i := 0; i < len(n.nodes) && err == nil; i++ {
		n.args[i], err = n.nodes[i].eval(b)
	}
	return err
}

// apply computes the function of n.args.
func (n *call) apply(b *vector.Batch) (*vector.Vec, error) {
	same := n.f.Varies != function.PerRow
	for _, v := range n.args {
		same = same && v.Const
	}
	n.out.Reset(n.o.Result, b.Len())
	n.out.For(b, n.args...)
	if !n.o.NullSafe {
		for _, v := range n.args {
			if v.Const && b.Len() > 0 && v.IsNull(0) {
				n.out.Fill(column.Null(n.o.Result), b.Len())
				return &n.out, nil
			}
			n.out.AddNulls(v.Null)
		}
	}
	if err := n.kernel(n.args, &n.out); err != nil {
		if n.f.NamesItsErrors() {
			err = fmt.Errorf("%s: %w", n.f.Name, err)
		}
		return nil, n.label.Wrap(err)
	}
	if n.out.Tolerant && n.lost != nil {
		for _, row := range n.out.Lost {
			n.out.SetNull(int(row))
		}
	} else if len(n.out.Lost) > 0 {
		n.lost.report(b, &n.out, n.args...)
	}
	if len(n.out.Rounded) > 0 {
		n.lost.reportRounded(b, &n.out, n.args[0])
	}
	if n.convertsTimes && !same {
		b.Losses.CountTimeTexts(int64(b.Len()))
	}
	n.out.Const = same && b.Len() > 0
	if n.forgets && n.out.IsOwn() {
		n.recycleArgs()
	}
	return &n.out, nil
}
