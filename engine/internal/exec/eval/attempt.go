package eval

import (
	"errors"
	"math"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/internal/sqlstate"
)

// attempt is a call of function.Try or function.Speculate. It gives NULL for the rows that fail.
// The kernels that often fail do that themselves, if they are told to. For the others it halves the
// batch until it has found these rows.
type attempt struct {
	x       node
	typ     column.Type
	isExact bool            // it is a Try
	check   *plan.JoinCheck // may be nil

	tolerant func() node // makes the x that serves from the first error on; nil once it was called
	losses   loss.Tally
	lost     []loss.Loss // those of the last evaluation that has succeeded

	tries  int // the evaluations that are left for this batch
	sub    vector.Batch
	rows   []int32
	good   []int32 // the rows that do not fail
	places []int32
	failed []bool
	out    vector.Vec
}

// A Speculate has limits: the strings that are made from a batch, since a join may keep them all,
// and the evaluations of its parts.
const maxSpeculatedBytes, maxSpeculatedTries = 4 << 20, 64

func (c compiler) attempt(e *plan.Call) node {
	x := c.p.withLets(e.Args[0])
	n := &attempt{typ: e.Type(), isExact: e.Func == function.Try, check: e.JoinCheck}
	n.x = compiler{p: c.p, plain: c.plain || n.check == nil}.compileNested(x)
	if n.isExact && plan.Reporters(x) > 0 {
		return n // tolerant kernels do not warn
	}
	n.tolerant = func() node {
		// Speculate may return NULL for any row, so it can do without what replaces NULLs.
		if args := plan.CallOf(function.BuiltIn("COALESCE"), x); len(args) == 2 && !n.isExact {
			x = args[0]
		}
		return compiler{p: c.p, plain: true, tolerant: true}.compileNested(x)
	}
	return n
}

// passesNull reports whether e is NULL where one of its children is.
func passesNull(e plan.Expr) bool {
	switch e := e.(type) {
	case *plan.Call:
		return !e.Overload.NullSafe && e.Body == nil && e.Check == function.NoCheck
	case *plan.Cast, *plan.Not, *plan.In:
		return true
	}
	return false
}

func (n *attempt) eval(b *vector.Batch) (*vector.Vec, error) {
	outer := b.One()
	defer b.Like(outer)
	b.Losses, n.lost = &n.losses, nil
	defer func() { outer.Losses.Add(n, n.lost...) }()
	n.tries = math.MaxInt
	if !n.isExact {
		n.tries = maxSpeculatedTries
	}
	v, err := n.try(b)
	if v == nil && err == nil && n.check != nil {
		n.check.HasFailed.Store(true)
	}
	if v == nil && err == nil && n.tolerant != nil {
		n.x, n.tolerant = n.tolerant(), nil
		v, err = n.try(b)
	}
	if v != nil || err != nil {
		return v, err
	}
	n.rows, n.good = allRows(n.rows, b.Len()), n.good[:0]
	if err := n.findGood(b, n.rows); err != nil {
		return nil, err
	}
	return n.evalGood(b)
}

// try returns the values of all rows of b, or nil if one of them fails. An error is not that of a
// row.
func (n *attempt) try(b *vector.Batch) (*vector.Vec, error) {
	n.tries--
	if !n.isExact {
		b.Within(vector.ShortRoom(maxSpeculatedBytes))
	}
	v, err := n.x.eval(b)
	lost := n.losses.Take()
	switch {
	case err == nil && (lost == nil || n.isExact):
		n.lost = lost
		return v, nil
	case errors.Is(err, vector.ErrRoom) && !n.isExact:
		n.tries = 0
	case errors.Is(err, vector.ErrRoom), sqlstate.Of(err) == sqlstate.OutOfMemory && n.isExact:
		return nil, err
	case b.Stop != nil:
		return nil, b.Stop()
	}
	return nil, nil
}

// findGood adds those of some rows that do not fail to n.good. At least one of them fails.
func (n *attempt) findGood(b *vector.Batch, rows []int32) error {
	if len(rows) <= 1 {
		return nil
	}
	for _, half := range [2][]int32{rows[:len(rows)/2], rows[len(rows)/2:]} {
		if n.tries <= 0 {
			break
		}
		n.sub.Sub(b, half)
		v, err := n.try(&n.sub)
		if v != nil {
			n.good = append(n.good, half...)
		} else if err == nil {
			err = n.findGood(b, half)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// evalGood returns the values of n.good, and NULL for the other rows of b.
func (n *attempt) evalGood(b *vector.Batch) (*vector.Vec, error) {
	var v *vector.Vec
	if len(n.good) > 0 {
		n.sub.Sub(b, n.good)
		var err error
		if v, err = n.try(&n.sub); err != nil {
			return nil, err
		}
		if v == nil && n.isExact { // no row has this error by itself
			return n.x.eval(b)
		}
	}
	if v == nil {
		n.out.Fill(column.Null(n.typ), b.Len())
		return &n.out, nil
	}
	n.places, n.failed = grow(n.places, b.Len()), grow(n.failed, b.Len())
	clear(n.places)
	fillBools(n.failed, true)
	for i, row := range n.good {
		n.places[row], n.failed[row] = int32(i), false
	}
	n.out.Gather(v, n.places)
	n.out.Const = false
	n.out.AddNulls(n.failed)
	return &n.out, nil
}
