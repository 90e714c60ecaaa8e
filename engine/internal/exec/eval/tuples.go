package eval

import (
	"slices"
	"sync"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// (a, b) IN ((1, 2), …) is an OR of ANDs in a plan, so that all rules see its comparisons. This
// file evaluates a long OR of that form by looking rows up in an index of its tuples.

// maxTupleShapes limits the shapes that are looked for in one OR. Literals of several types make
// several shapes, since the operands get different casts.
const maxTupleShapes = 64

// tupleList is an OR whose arguments are mostly tuples. Workers share it.
type tupleList struct {
	indexes []*tupleIndex
	others  []plan.Expr
}

// tupleField is an operand that tuples compare with a constant.
type tupleField struct {
	x        plan.Expr
	nullSafe bool // by <=> or IS NULL, and not by =
}

// tupleShape is what the tuples of one index have in common.
type tupleShape struct {
	fields  []tupleField
	unknown bool // a further condition is always NULL, so a match is NULL, too
}

func (s *tupleShape) equal(o *tupleShape) bool {
	same := func(a, b tupleField) bool { return a.nullSafe == b.nullSafe && plan.Equal(a.x, b.x) }
	return s.unknown == o.unknown && slices.EqualFunc(s.fields, o.fields, same)
}

// parse sets s to the shape of cond, and appends its constants to values. It reports whether cond
// is a tuple.
func (s *tupleShape) parse(cond plan.Expr, values []column.Value) ([]column.Value, bool) {
	s.fields, s.unknown = s.fields[:0], false
	for _, e := range plan.Conjuncts(cond) {
		f, v := fieldOf(e)
		switch {
		case f.x == nil:
			return values, false
		case !v.Valid && !f.nullSafe:
			s.unknown = true
		default:
			s.fields, values = append(s.fields, f), append(values, v)
		}
	}
	return values, len(s.fields) > 0
}

// fieldOf returns e as an equality with a constant. The field has no operand if that is impossible.
func fieldOf(e plan.Expr) (tupleField, column.Value) {
	switch e := e.(type) {
	case *plan.Column:
		return tupleField{x: e}, column.BoolValue(true)
	case *plan.Const:
		if !e.Value.Valid {
			return tupleField{x: e}, e.Value
		}
	case *plan.Not:
		if plan.IsColumn(e.X) {
			return tupleField{x: e.X}, column.BoolValue(false)
		}
	case *plan.IsNull:
		if !e.Negate {
			return tupleField{x: e.X, nullSafe: true}, column.Null(e.X.Type())
		}
	case *plan.Call:
		if !e.Func.Equality {
			break
		}
		for i, arg := range e.Args {
			if k, ok := arg.(*plan.Const); ok && k.Type() == e.Args[1-i].Type() {
				return tupleField{x: e.Args[1-i], nullSafe: e.Overload.NullSafe}, k.Value
			}
		}
	}
	return tupleField{}, column.Value{}
}

// tuples returns e as a list of tuples, or nil if it is none.
func (p *Program) tuples(e plan.Expr) *tupleList {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.findTuples(e)
}

// hasTuples reports whether e has a list of tuples, which Lets would cut into pieces. The caller
// must hold p.mu.
func (p *Program) hasTuples(e plan.Expr) bool {
	return plan.AnySubexpr(e, func(e plan.Expr) bool { return p.findTuples(e) != nil })
}

func (p *Program) findTuples(e plan.Expr) *tupleList {
	or, ok := e.(*plan.Logic)
	if !ok || !or.Or || len(or.Args) < plan.ManyTuples {
		return nil
	}
	list, ok := p.lists[or]
	if !ok {
		if p.lists == nil {
			p.lists = map[*plan.Logic]*tupleList{}
		}
		list = newTupleList(or)
		p.lists[or] = list
	}
	return list
}

// newTupleList returns nil if indexes would spare few comparisons, or if each call must be made.
func newTupleList(or *plan.Logic) *tupleList {
	const minTuples = 4 // for an index
	if plan.VariesPerRow(or) || plan.CallsUser(or) {
		return nil
	}
	var (
		shape   tupleShape
		values  []column.Value
		indexes []*tupleIndex
		ok      bool
	)
	indexOf := make([]*tupleIndex, len(or.Args))
	for i, cond := range or.Args {
		if values, ok = shape.parse(cond, values[:0]); !ok {
			continue
		}
		at := slices.IndexFunc(indexes, func(x *tupleIndex) bool { return x.equal(&shape) })
		if at < 0 && len(indexes) < maxTupleShapes {
			at, indexes = len(indexes), append(indexes, newTupleIndex(shape))
		}
		if at >= 0 {
			indexOf[i] = indexes[at]
			indexOf[i].add(values)
		}
	}
	isShort := func(x *tupleIndex) bool { return len(x.root.tuples) < minTuples }
	list := &tupleList{indexes: slices.DeleteFunc(indexes, isShort)}
	for i, x := range indexOf {
		if x == nil || len(x.root.tuples) < minTuples {
			list.others = append(list.others, or.Args[i])
		}
	}
	if len(or.Args)-len(list.others) < plan.ManyTuples {
		return nil
	}
	return list
}

// tupleOr is the OR of a tupleList.
type tupleOr struct {
	indexed node
	// written is the OR in the order of the query, in which an argument may keep a bad value from a
	// later one. It decides whether an error of indexed counts.
	written func() node
}

func (c compiler) tupleOr(e *plan.Logic, list *tupleList) node {
	or := &logic{or: true, safe: c.p.traits(e).safe}
	for _, index := range list.indexes {
		or.args = append(or.args, c.tupleLookup(index))
	}
	or.args = append(or.args, c.compileAll(list.others)...)
	return &tupleOr{indexed: or, written: sync.OnceValue(func() node { return &logic{or: true, args: c.compileAll(e.Args)} })}
}

func (n *tupleOr) eval(b *vector.Batch) (*vector.Vec, error) {
	v, err := n.indexed.eval(b)
	if err != nil {
		return n.written().eval(b)
	}
	return v, nil
}

// tupleLookup is the OR of the tuples of one index. Like AND, it evaluates an operand only for the
// rows that may still match.
type tupleLookup struct {
	*tupleIndex
	operands []node
	readers  []idReader
	rows     []int32      // the rows that may still match
	at       []*tupleTrie // for each of rows
	sub      vector.Batch
	out      vector.Vec
}

func (c compiler) tupleLookup(index *tupleIndex) node {
	n := &tupleLookup{tupleIndex: index, readers: make([]idReader, len(index.fields))}
	for _, f := range index.fields {
		n.operands = append(n.operands, c.compile(c.p.withLets(f.x)))
	}
	return n
}

func (n *tupleLookup) eval(b *vector.Batch) (*vector.Vec, error) {
	n.rows, n.at = allRows(n.rows, b.Len()), grow(n.at, b.Len())
	for f := 0; f < len(n.fields) && len(n.rows) > 0; f++ {
		v, err := n.operands[f].eval(subset(b, &n.sub, n.rows))
		if err != nil {
			return nil, err
		}
		n.descend(f, n.readers[f].read(&n.values[f], v))
	}
	n.out.Reset(column.Bool, b.Len())
	clear(n.out.Bool)
	for i, row := range n.rows {
		if n.at[i].unknown {
			n.out.Nulls()[row] = true
		} else {
			n.out.Bool[row] = true
		}
	}
	return &n.out, nil
}

// descend moves the rows down the trie by the ids of their values for field f, and drops those that
// no tuple matches.
func (n *tupleLookup) descend(f int, ids []int32) {
	left := 0
	for i, id := range ids {
		if id == absentID {
			continue
		}
		at := &n.root
		if f > 0 {
			at = n.at[i]
		}
		if at = at.child(n.tupleIndex, f, id); at != nil {
			n.rows[left], n.at[left] = n.rows[i], at
			left++
		}
	}
	n.rows = n.rows[:left]
}
