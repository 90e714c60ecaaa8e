package eval

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// condition is a BOOL expression that is ready to select rows.
type condition interface {
	// keep returns those of the rows for which the condition is true, in ascending order. rows are
	// ascending rows of b, or nil for all. The result is valid until the next call.
	keep(b *vector.Batch, rows []int32) ([]int32, error)
}

// counter is a condition that can count the rows that meet it without listing them.
type counter interface {
	count(b *vector.Batch) (int, error)
}

// exprCondition evaluates a condition as an ordinary expression.
type exprCondition struct {
	node node
	sub  vector.Batch
	out  []int32
}

func (c *exprCondition) keep(b *vector.Batch, rows []int32) ([]int32, error) {
	from := b
	if rows != nil {
		from = subset(b, &c.sub, rows)
	}
	v, err := c.node.eval(from)
	if err != nil {
		return nil, err
	}
	c.out = selectTrue(c.out, v)
	translate(c.out, rows)
	return c.out, nil
}

// translate replaces indexes into rows by the rows of the batch.
func translate(out, rows []int32) {
	if rows != nil {
		for i, r := range out {
			out[i] = rows[r]
		}
	}
}

// masked works on encoded data when its mask is ready. Until then it evaluates the expression.
type masked struct {
	mask
	fallback exprCondition
	sub      vector.Batch
	bits     bitmap
	out      []int32
}

func (c *masked) keep(b *vector.Batch, rows []int32) ([]int32, error) {
	from := b
	if rows != nil {
		from = subset(b, &c.sub, rows)
	}
	if !c.ready(from) {
		return c.fallback.keep(b, rows)
	}
	c.bits = c.bits.ones(from.Len())
	c.narrow(from, c.bits)
	c.out = c.bits.rows(c.out)
	translate(c.out, rows)
	return c.out, nil
}

func (c *masked) count(b *vector.Batch) (int, error) {
	if !c.ready(b) {
		rows, err := c.fallback.keep(b, nil)
		return len(rows), err
	}
	c.bits = c.bits.ones(b.Len())
	c.narrow(b, c.bits)
	return c.bits.count(), nil
}

// andCondition is AND. It applies the masks first, because they are fast, and then the other
// conditions to the rows that are left. A mask that is not ready may fail, and then runs again
// after the conditions that were written before it.
type andCondition struct {
	masks    []*masked
	rest     []condition
	written  []condition // masks and rest, in the order of the expression
	sub      vector.Batch
	bits     bitmap
	deferred []condition
	out      []int32
}

// narrowReady sets c.bits to the rows of b that meet all masks that are ready, and c.deferred to
// the other conditions.
func (c *andCondition) narrowReady(b *vector.Batch) {
	c.bits = c.bits.ones(b.Len())
	c.deferred = c.deferred[:0]
	for _, m := range c.masks {
		if !m.ready(b) {
			c.deferred = append(c.deferred, m)
		} else {
			m.narrow(b, c.bits)
			if c.bits.none() {
				return
			}
		}
	}
	c.deferred = append(c.deferred, c.rest...)
}

func (c *andCondition) keep(b *vector.Batch, rows []int32) ([]int32, error) {
	from := b
	if rows != nil {
		from = subset(b, &c.sub, rows)
	}
	c.narrowReady(from)
	c.out = c.bits.rows(c.out)
	translate(c.out, rows)
	left := c.out
	for pending := c.deferred; len(pending) > 0 && len(left) > 0; {
		k, selection := pending[0], left
		if len(left) == b.Len() {
			selection = nil
		}
		kept, err := k.keep(b, selection)
		if err == nil {
			pending, left = pending[1:], kept
			continue
		}
		pending = c.asWritten(pending)
		if pending[0] == k {
			return nil, err
		}
	}
	return left, nil
}

// asWritten returns some of the conditions in the order of the expression.
func (c *andCondition) asWritten(some []condition) []condition {
	return slices.DeleteFunc(slices.Clone(c.written), func(k condition) bool { return !slices.Contains(some, k) })
}

func (c *andCondition) count(b *vector.Batch) (int, error) {
	c.narrowReady(b)
	if len(c.deferred) == 0 {
		return c.bits.count(), nil
	}
	rows, err := c.keep(b, nil)
	return len(rows), err
}

// orCondition is OR. Each condition sees only the rows that the earlier ones have not kept.
type orCondition struct {
	of                     []condition
	undecided, found, both []int32
}

func (c *orCondition) keep(b *vector.Batch, rows []int32) ([]int32, error) {
	if rows == nil {
		c.undecided = allRows(c.undecided, b.Len())
	} else {
		c.undecided = append(c.undecided[:0], rows...)
	}
	c.found = c.found[:0]
	for _, k := range c.of {
		if len(c.undecided) == 0 {
			break
		}
		kept, err := k.keep(b, c.undecided)
		if err != nil {
			return nil, err
		}
		c.both = merge(c.both[:0], c.found, kept)
		c.found, c.both = c.both, c.found
		c.undecided = remove(c.undecided, kept)
	}
	return c.found, nil
}

// merge appends the elements of a and b to dst in ascending order. Both must be ascending and have
// no element in common.
func merge(dst, a, b []int32) []int32 {
	for len(a) > 0 && len(b) > 0 {
		if a[0] < b[0] {
			dst, a = append(dst, a[0]), a[1:]
		} else {
			dst, b = append(dst, b[0]), b[1:]
		}
	}
	return append(append(dst, a...), b...)
}

// remove removes the elements of drop from a. They must all be in a, in the same order.
func remove(a, drop []int32) []int32 {
	n := 0
	for _, x := range a {
		if len(drop) > 0 && drop[0] == x {
			drop = drop[1:]
			continue
		}
		a[n] = x
		n++
	}
	return a[:n]
}

// condition returns the condition that keeps the rows for which e is true, or, if negate is set,
// those for which NOT e is true.
func (p *Program) condition(e plan.Expr, negate bool) condition {
	if m := p.mask(e, negate); m != nil {
		return p.masked(m, e, negate)
	}
	switch e := e.(type) {
	case *plan.Not:
		return p.condition(e.X, !negate)
	case *plan.Logic:
		if p.tuples(e) != nil {
			break
		}
		if e.Or == negate { // AND, or NOT (a OR b), which is NOT a AND NOT b
			return p.andCondition(e.Args, negate)
		}
		c := &orCondition{}
		for _, a := range e.Args {
			c.of = append(c.of, p.condition(a, negate))
		}
		return c
	}
	return p.exprCondition(e, negate)
}

func (p *Program) exprCondition(e plan.Expr, negate bool) *exprCondition {
	n := p.compile(e)
	if negate {
		n = &not{x: n}
	}
	return &exprCondition{node: n}
}

func (p *Program) masked(m mask, e plan.Expr, negate bool) *masked {
	return &masked{mask: m, fallback: *p.exprCondition(e, negate)}
}

func (p *Program) andCondition(args []plan.Expr, negate bool) condition {
	c := &andCondition{}
	for _, a := range args {
		switch k := p.condition(a, negate).(type) {
		case *andCondition:
			c.masks, c.rest = append(c.masks, k.masks...), append(c.rest, k.rest...)
			c.written = append(c.written, k.written...)
		case *masked:
			if !c.intersect(k) {
				c.masks, c.written = append(c.masks, k), append(c.written, k)
			}
		default:
			c.rest, c.written = append(c.rest, k), append(c.written, k)
		}
	}
	if len(c.masks) == 1 && len(c.rest) == 0 {
		return c.masks[0]
	}
	return c
}

// intersect merges a range with an earlier one of the same column, as in BETWEEN, and reports
// whether it did.
func (c *andCondition) intersect(k *masked) bool {
	for i, m := range c.masks {
		switch r := k.mask.(type) {
		case *intRange:
			if s, ok := m.mask.(*intRange); ok && s.col == r.col && !s.out && !r.out {
				c.masks[i] = &masked{mask: &intRange{col: r.col, lo: max(r.lo, s.lo), hi: min(r.hi, s.hi)}}
				return true
			}
		case *floatRange:
			if s, ok := m.mask.(*floatRange); ok && s.col == r.col && !s.out && !r.out {
				c.masks[i] = &masked{mask: &floatRange{col: r.col, lo: max(r.lo, s.lo), hi: min(r.hi, s.hi)}}
				return true
			}
		}
	}
	return false
}

// mask returns the mask of e, or of NOT e if negate is set, or nil if there is none.
func (p *Program) mask(e plan.Expr, negate bool) mask {
	if e.Type() != column.Bool {
		return nil
	}
	if d := p.dictMask(e, negate); d != nil {
		return d
	}
	switch e := e.(type) {
	case *plan.Column:
		return &boolIs{col: e.Index, want: !negate}
	case *plan.Not:
		return p.mask(e.X, !negate)
	case *plan.IsNull:
		if c, ok := e.X.(*plan.Column); ok {
			return &nullIs{col: c.Index, null: e.Negate == negate}
		}
	case *plan.In:
		return inMask(e, negate)
	case *plan.Call:
		if m := p.pairMask(e, negate); m != nil {
			return m
		}
		return compareMask(e, negate)
	case *plan.Logic:
		return p.logicMask(e, negate)
	}
	return nil
}

func (p *Program) logicMask(e *plan.Logic, negate bool) mask {
	if e.Or == negate {
		return nil // andCondition keeps the masks of AND separately
	}
	if p.tuples(e) != nil {
		return nil // one lookup is faster than a mask for each tuple
	}
	a := &anyOf{}
	for _, arg := range e.Args {
		m := p.conjunction(arg, negate)
		if m == nil {
			return nil
		}
		a.of = append(a.of, m)
	}
	return a
}

// conjunction returns the mask of an argument of OR, which may be an AND of masks, or nil if there
// is none.
func (p *Program) conjunction(e plan.Expr, negate bool) mask {
	if m := p.mask(e, negate); m != nil {
		return m
	}
	if n, ok := e.(*plan.Not); ok {
		return p.conjunction(n.X, !negate)
	}
	l, ok := e.(*plan.Logic)
	if !ok || l.Or != negate || p.tuples(l) != nil {
		return nil
	}
	and := p.andCondition(l.Args, negate)
	if one, ok := and.(*masked); ok { // BETWEEN is one mask, for example
		return one.mask
	}
	c, ok := and.(*andCondition)
	if !ok || len(c.rest) > 0 {
		return nil
	}
	all := make(allOf, len(c.masks))
	for i, m := range c.masks {
		all[i] = m.mask
	}
	return all
}

// selectTrue returns the rows of a BOOL vector that are true, in the memory of sel.
func selectTrue(sel []int32, v *vector.Vec) []int32 {
	var words [vector.Size / 64]uint64
	m := bitmap(words[:0]).ones(len(v.Bool))
	m.and(v.Bool, true)
	if v.Null != nil {
		m.andNot(v.Null[:len(v.Bool)])
	}
	return m.rows(sel)
}
