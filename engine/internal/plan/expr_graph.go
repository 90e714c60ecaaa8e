package plan

import (
	"encoding/binary"
	"math"
	"math/big"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/internal/types/jsontext"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// exprGraph has expressions with one vertex for equal subexpressions (hash consing). It has no
// calls of function.Let: a use of an argument is an edge to its vertex.
type exprGraph struct {
	vertices []*vertex // each after its children
	byKey    map[vertexKey]*vertex
	volatile bool // results depend on how often or where some vertex is computed
}

// vertex is a subexpression.
type vertex struct {
	id       int
	op       Expr // the children of op count only if it is an input
	children []*vertex
	input    bool // a value of the row, which rules must see, such as a column or a subquery
	constant bool
	size     int // the size as a tree, up to math.MaxInt32

	uses   int
	level  int     // the longest chain of shared vertices from here down
	strict big.Int // a bit set of the ids of the shared vertices that this one always evaluates
}

type vertexKey struct {
	op       any
	children string
}

// add returns the vertex of e. Within the body of a Let, args has the vertices of its columns. done
// has the expressions that were added with the same args.
func (g *exprGraph) add(e Expr, args []*vertex, done map[Expr]*vertex) *vertex {
	if c, ok := e.(*Column); ok && args != nil {
		return args[c.Index]
	}
	if v := done[e]; v != nil {
		return v
	}
	var children []*vertex
	for _, x := range Children(e) {
		children = append(children, g.add(x, args, done))
	}
	var v *vertex
	if IsLet(e) {
		v = g.add(e.(*Call).Body, children, map[Expr]*vertex{})
	} else if v = g.member(e, children); v == nil {
		v = g.intern(e, children)
	}
	done[e] = v
	return v
}

func (g *exprGraph) intern(e Expr, children []*vertex) *vertex {
	var ids []byte
	for _, c := range children {
		ids = binary.AppendUvarint(ids, uint64(c.id))
	}
	key := vertexKey{operatorKey(e), string(ids)}
	if v := g.byKey[key]; v != nil {
		return v
	}
	v := &vertex{id: len(g.vertices), op: e, children: children, size: 1}
	switch e := e.(type) {
	case *Const, *Cast, *Logic, *Not, *IsNull, *Case, *In:
	case *Call:
		g.volatile = g.volatile || e.Func.Varies == function.PerRow || e.Func.IsUser()
		g.volatile = g.volatile || e.Func.CatchesErrors()
		isMemberOfInput := e.Func == function.Path && children[0].input && KindOf(children[0].op).IsStruct()
		if isMemberOfInput { // a scan may read it without its struct
			v.op, v.input = WithChildren(e, []Expr{children[0].op, e.Args[1], e.Args[2]}), true
		}
	default:
		v.input = true
	}
	v.constant = !v.input
	for _, c := range children {
		v.constant, v.size = v.constant && c.constant, min(v.size, math.MaxInt32-c.size)+c.size
	}
	g.vertices, g.byKey[key] = append(g.vertices, v), v
	return v
}

// operatorKey returns the same value for expressions that differ only in their children.
func operatorKey(e Expr) any {
	switch e := e.(type) {
	case *Column:
		return *e
	case *Const:
		return [2]any{*e, math.Signbit(e.Value.Float)}
	case *Param:
		return *e
	case *Call:
		return [7]any{e.Func, e.Overload, e.Kind, e.Body, e.Try, e.Check, e.Scale}
	case *Cast:
		return Cast{To: e.To, Kind: e.Kind, Try: e.Try}
	case *Logic:
		return e.Or
	case *Not:
		return Not{}
	case *IsNull:
		return IsNull{Negate: e.Negate}
	case *Case:
		return e.T
	}
	return e
}

// member returns the vertex of a member if e takes it from a struct literal, and else nil.
func (g *exprGraph) member(e Expr, children []*vertex) *vertex {
	if CallOf(function.Path, e) == nil || literalBelow(children[0]) == nil {
		return nil
	}
	_, path, t, ok := PathOf(e)
	keepsForm := t.Of == column.NoKind && !t.IsHuge() || t.IsStruct()
	if !ok || !keepsForm || len(path) == 0 {
		return nil
	}
	v := children[0]
	for _, step := range path {
		if v = memberAt(literalBelow(v), step); v == nil {
			return nil
		}
	}
	switch kind := DeclaredKind(e); {
	case v.op.Type() != e.Type():
		return nil
	case kind != DeclaredKind(v.op):
		return g.intern(&Cast{X: v.op, To: e.Type(), Kind: kind}, []*vertex{v})
	}
	return v
}

// literalBelow returns the struct literal that v is, apart from casts of its kind, or nil.
func literalBelow(v *vertex) *vertex {
	switch e := v.op.(type) {
	case *Cast:
		if e.To == column.String && e.Kind.IsStruct() {
			return literalBelow(v.children[0])
		}
	case *Call:
		if e.Func == function.MakeStruct {
			return v
		}
	}
	return nil
}

// memberAt returns a member of a struct literal, which may be nil, if it is read as it was written.
func memberAt(literal *vertex, step jsontext.Step) *vertex {
	if literal == nil || step.Array {
		return nil
	}
	members, _ := StructParts(literal.op)
	i := slices.IndexFunc(members, func(m sqltype.Member) bool { return m.Name == step.Key })
	if i < 0 || !IsScalar(members[i].Type) && !members[i].Type.IsStruct() {
		return nil
	}
	return literal.children[1+i]
}

// analyze counts the uses of the vertices below root, and finds out which are always evaluated.
func (g *exprGraph) analyze(root *vertex) {
	root.uses = 1
	for _, v := range slices.Backward(g.vertices) {
		if v.input || v.uses == 0 {
			v.children = nil
		}
		for _, c := range v.children {
			c.uses++
		}
	}
	for _, v := range g.vertices {
		v.findStrict()
		for _, c := range v.children {
			v.level = max(v.level, c.level)
		}
		if v.isShared() {
			v.level++
			v.strict.SetBit(&v.strict, v.id, 1)
		}
	}
}

// maxRepeatedConstant is the size up to which a constant stays where it is used, so that functions
// and rules see that it is one.
const maxRepeatedConstant = 16

func (v *vertex) isShared() bool {
	if v.uses < 2 || len(v.children) == 0 {
		return false
	}
	return !v.constant || v.size > maxRepeatedConstant
}

// isConditional reports whether v may leave out its children after the first.
func (v *vertex) isConditional() bool {
	switch e := v.op.(type) {
	case *Case, *Logic:
		return true
	case *Call:
		return e.Func.Class == "conditional"
	}
	return false
}

func (v *vertex) findStrict() {
	always := v.children
	if _, ok := v.op.(*Case); ok && always != nil { // what all branches need counts, too
		v.strict.Set(&always[len(always)-1].strict)
		for i := len(always) - 3; i >= 0; i -= 2 {
			v.strict.And(&v.strict, &always[i+1].strict)
			v.strict.Or(&v.strict, &always[i].strict)
		}
		return
	}
	if v.isConditional() && always != nil {
		always = always[:1]
	}
	for _, c := range always {
		v.strict.Or(&v.strict, &c.strict)
	}
}
