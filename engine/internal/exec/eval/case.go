package eval

import (
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// caseOf is the searched CASE.
type caseOf struct {
	conds, results  []node // the last result is the ELSE
	safeConds, safe []bool // which cannot fail, and so may see all rows
	typ             column.Type
	// dict is set if all results are constants, which have these codes, or NULL.
	dict             *column.Dict
	codes            []code // one for each result
	out              vector.Vec
	sub              vector.Batch
	undecided, taken []int32
	places           []int32
	nested           nestedBranches

	makeMasks func() []mask // nil once it was called
	masks     []mask        // the first conditions as masks
	left, met bitmap
}

// minMasked is the number of rows from which masks are faster than vectors.
const minMasked = 64

// code is a string constant of a CASE.
type code struct {
	code uint32
	null bool
}

func (c compiler) caseOf(e *plan.Case) node {
	n := &caseOf{typ: e.T}
	var conds []plan.Expr
	results := make([]plan.Expr, 0, len(e.Whens)+1)
	for _, w := range e.Whens {
		conds = append(conds, w.Cond)
		results = append(results, w.Then)
	}
	results = append(results, e.Else)
	n.conds = c.compileAll(conds)
	if !c.plain {
		n.makeMasks = func() []mask { return c.p.leadingMasks(conds) }
	}
	for _, x := range results {
		if MayBeNested(x) {
			n.results = append(n.results, c.compileNested(x))
		} else {
			n.results = append(n.results, c.compile(x))
		}
	}
	n.safeConds, n.safe = c.safe(conds), c.safe(results)
	if e.T == column.String {
		n.dict, n.codes = constantStrings(results)
	}
	return n
}

// constantStrings returns a dictionary of the results of a CASE if all are constant. GROUP BY on
// the CASE can then work on codes.
func constantStrings(results []plan.Expr) (*column.Dict, []code) {
	var strs []string
	known := map[string]uint32{}
	codes := make([]code, len(results))
	for i, r := range results {
		c, ok := r.(*plan.Const)
		if !ok {
			return nil, nil
		}
		if !c.Value.Valid {
			codes[i].null = true
			continue
		}
		k, ok := known[c.Value.Str]
		if !ok {
			k = uint32(len(strs))
			known[c.Value.Str] = k
			strs = append(strs, c.Value.Str)
		}
		codes[i].code = k
	}
	if len(strs) == 0 {
		return nil, nil
	}
	return column.NewDict(strs), codes
}

func (n *caseOf) eval(b *vector.Batch) (*vector.Vec, error) {
	if n.dict != nil {
		n.out.SetDict(n.dict, b.Len())
	} else {
		n.out.Reset(n.typ, b.Len())
	}
	n.nested.reset()
	done, err := n.takeMasked(b)
	if err != nil {
		return nil, err
	}
	for i := done; i < len(n.conds) && len(n.undecided) > 0; i++ {
		v, whole, err := n.evaluate(n.conds[i], n.safeConds[i], b, n.undecided)
		if err != nil {
			return nil, err
		}
		n.split(v, whole)
		if err := n.take(b, i, n.taken); err != nil {
			return nil, err
		}
	}
	if n.dict == nil && b.Len() > 0 && len(n.undecided) == b.Len() {
		return n.results[len(n.conds)].eval(b)
	}
	if err := n.take(b, len(n.conds), n.undecided); err != nil {
		return nil, err
	}
	n.nested.finish(&n.out)
	return &n.out, nil
}

// leadingMasks returns the masks of the first conditions, up to one that has none.
func (p *Program) leadingMasks(conds []plan.Expr) (masks []mask) {
	for _, e := range conds {
		m := p.conjunction(e, false)
		if m == nil {
			break
		}
		masks = append(masks, m)
	}
	return masks
}

// takeMasked computes the first branches, whose conditions can work on encoded data as those of a
// filter do. It returns their number, and sets n.undecided.
func (n *caseOf) takeMasked(b *vector.Batch) (done int, err error) {
	if n.makeMasks != nil && b.Len() >= minMasked {
		n.masks, n.makeMasks = n.makeMasks(), nil
	}
	n.left = n.left.ones(b.Len())
	for ; done < len(n.masks) && !n.left.none() && n.masks[done].ready(b); done++ {
		n.met = append(n.met[:0], n.left...)
		n.masks[done].narrow(b, n.met)
		for i, word := range n.met {
			n.left[i] &^= word
		}
		n.taken = n.met.rows(n.taken)
		if err := n.take(b, done, n.taken); err != nil {
			return 0, err
		}
	}
	n.undecided = n.left.rows(n.undecided)
	return done, nil
}

// evaluate evaluates x for some rows of b, or for all rows if that is safe and not much more work.
// whole says which: if true, row r of b is row r of the result; if false, row rows[k] is row k.
func (n *caseOf) evaluate(x node, safe bool, b *vector.Batch, rows []int32) (v *vector.Vec, whole bool, err error) {
	_, same := x.(*constant)
	if whole = same || len(rows) == b.Len() || safe && 4*len(rows) >= b.Len(); !whole {
		n.sub.Sub(b, rows)
		b = &n.sub
	}
	v, err = x.eval(b)
	return v, whole, err
}

// split moves the undecided rows whose condition is true to taken.
func (n *caseOf) split(v *vector.Vec, whole bool) {
	n.taken = grow(n.taken, len(n.undecided))
	taken, left := 0, 0
	for k, row := range n.undecided {
		at := k
		if whole {
			at = int(row)
		}
		n.taken[taken], n.undecided[left] = row, row
		met := int(bit(v.Bool[at]) &^ bit(v.IsNull(at))) // a branch would often be mispredicted
		taken += met
		left += 1 - met
	}
	n.taken, n.undecided = n.taken[:taken], n.undecided[:left]
}

// take gives the rows the value of result i.
func (n *caseOf) take(b *vector.Batch, i int, rows []int32) error {
	if len(rows) == 0 {
		return nil
	}
	if n.dict != nil {
		for _, row := range rows {
			n.out.Code[row] = n.codes[i].code
		}
		if n.codes[i].null {
			for _, row := range rows {
				n.out.SetNull(int(row))
			}
		}
		return nil
	}
	v, whole, err := n.evaluate(n.results[i], n.safe[i], b, rows)
	if err != nil {
		return err
	}
	from := rows
	if !whole {
		n.places = allRows(n.places, len(rows))
		from = n.places
	}
	switch n.typ {
	case column.Bool:
		scatter(n.out.Bool, v.Bool, rows, from)
	case column.Int:
		scatter(n.out.Int, v.Int, rows, from)
	case column.Float:
		scatter(n.out.Float, v.Float, rows, from)
	case column.String:
		n.out.For(b, v)
		if !v.IsNested() || !v.IsLight() {
			scatter(n.out.Str, v.Strings(), rows, from)
		} else if err := n.nested.add(&n.out, v, rows, from); err != nil {
			return err
		}
	}
	if v.Null != nil {
		scatter(n.out.Nulls(), v.Null, rows, from)
	}
	return nil
}

// scatter sets dst[rows[k]] to src[from[k]] for all k.
func scatter[T any](dst, src []T, rows, from []int32) {
	from = from[:len(rows)]
	for k, row := range rows {
		dst[row] = src[from[k]]
	}
}
