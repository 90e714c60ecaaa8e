package exec

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/radix"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/kernel"
)

// A sort without a limit compares and gathers UUIDs by their 16 bytes.

func (p *sortPart) hasUUIDs(i int) bool {
	return p.own != nil && p.own[i] != nil && p.own[i].Layout == column.UUIDs
}

// uuidRows returns the number of rows that have column i as the bytes of UUIDs.
func (r *sortedRows) uuidRows(i int) (n int) {
	for _, p := range r.parts {
		if p.hasUUIDs(i) {
			n += p.n
		}
	}
	return n
}

func (r *sortedRows) allUUIDs(i int) bool { return r.n > 0 && r.uuidRows(i) == r.n }

// useUUIDs replaces each key of UUIDs by two INTs. Before that, it parses the few texts in columns
// that mostly have bytes: small chunks store no bytes.
func (r *sortedRows) useUUIDs(each forEach) error {
	if r.n == 0 {
		return nil
	}
	r.parts = slices.DeleteFunc(r.parts, func(p sortPart) bool { return p.n == 0 })
	for i := range r.parts[0].arrays {
		parses := r.uuidRows(i) > r.n/2
		for p := 0; p < len(r.parts) && parses; p++ {
			parses = r.parts[p].hasUUIDs(i) || r.parts[p].parseUUIDs(i)
		}
	}
	for k, by := range slices.Backward(r.by) {
		c, plain := by.Expr.(*plan.Column)
		if !plain || !r.allUUIDs(c.Index) {
			continue
		}
		by.Expr = &plan.Const{Value: column.IntValue(0)} // only the type of a computed key counts
		r.by = slices.Concat(r.by[:k], []plan.SortKey{by, by}, r.by[k+1:])
		err := each(len(r.parts), func(at int) {
			p := &r.parts[at]
			p.keys = slices.Concat(p.keys[:k], uuidKeys(p.own[c.Index]), p.keys[k+1:])
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// parseUUIDs gives p the bytes of column i, and reports whether its strings allow that.
func (p *sortPart) parseUUIDs(i int) bool {
	v := p.column(i)
	a := vector.NewUUIDs(p.n, v.Null)
	for row := range p.n {
		if !v.IsNull(row) && !kernel.ParseUUID(vector.UUIDAt(a, row), v.Text(row)) {
			return false
		}
	}
	if p.own == nil {
		p.own = make([]*column.Array, len(p.arrays))
	}
	p.own[i], p.arrays[i] = a, nil
	return true
}

// uuidKeys returns two vectors of INTs with the order of some UUIDs.
func uuidKeys(a *column.Array) []*vector.Vec {
	const sign = 1 << 63
	high, low := vector.Make(column.Int, a.N), vector.Make(column.Int, a.N)
	for row := range a.N {
		if a.IsNull(row) {
			high.SetNull(row)
			continue
		}
		id := kernel.WordsOfUUID(vector.UUIDAt(a, row))
		high.Int[row], low.Int[row] = int64(id.High^sign), int64(id.Low^sign)
	}
	return []*vector.Vec{high, low}
}

// uuids returns the rows in order, of windows of one array of UUIDs.
func (w arrayWindows) uuids(order []radix.Entry) *column.Array {
	var null []bool
	if w[0].Valid != nil {
		null = make([]bool, len(order))
	}
	for k, e := range order[:len(null)] {
		null[k] = w.isNull(e)
	}
	a := vector.NewUUIDs(len(order), null)
	ids, all := vector.UUIDsOf(a), vector.UUIDsOf(w[0].Array)
	for k, e := range order {
		_, row := w.at(e)
		ids[k] = all[row]
	}
	return a
}
