package exec

import (
	"context"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/internal/tables/contract"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// A scan whose filter lists the values of a key asks the Bloom filters of its table for the chunks
// and rows that may have them. The filter still runs on these rows. Which filters a node has is no
// part of the plan, so cached plans and other nodes know nothing of them.

// searchKeys returns the search for the rows of a scan, or nil if it must read them all. params are
// the values of its Params.
func searchKeys(n *plan.Scan, params []column.Value) contract.KeySearch {
	t, ok := n.Table.(contract.KeyTable)
	if !ok || n.Filter == nil || t.MaxSearchedKeys() == 0 {
		return nil
	}
	var conditions []contract.KeyCondition
	for _, cond := range plan.Conjuncts(n.Filter) {
		x, values := listedValues(cond, params, t.MaxSearchedKeys())
		x, collation := withoutCollation(x)
		col, ok := x.(*plan.Column)
		if !ok || len(values) == 0 || slices.ContainsFunc(values, func(v column.Value) bool { return v.Type != col.T }) {
			continue
		}
		c := contract.KeyCondition{Col: n.Cols[col.Index], Values: values, Collation: collation, AppendKey: function.AppendValidKey}
		if n.Views != nil && n.Views[col.Index].Scale != nil {
			view := n.Views[col.Index]
			if view.Codes || view.Scale.Unit == 0 {
				continue
			}
			c.TimeUnit = int64(view.Scale.Unit)
		}
		conditions = append(conditions, c)
	}
	if conditions == nil {
		return nil
	}
	return t.SearchKeys(conditions)
}

// listedValues returns the parts of a condition such as x = 7 or x IN (7, 8). It returns nil for
// other conditions, and for more than limit values.
func listedValues(cond plan.Expr, params []column.Value, limit int) (x plan.Expr, values []column.Value) {
	switch cond := cond.(type) {
	case *plan.Call:
		for i := 0; cond.Func.Name == "=" && i < 2; i++ {
			switch value := cond.Args[i].(type) {
			case *plan.Const:
				return cond.Args[1-i], []column.Value{value.Value}
			case *plan.Param:
				if value.Index < len(params) {
					return cond.Args[1-i], params[value.Index:][:1]
				}
			}
		}
	case *plan.In:
		if cond.Set == nil && len(cond.List) <= limit {
			return cond.X, cond.List
		}
		if cond.Set == nil {
			break
		}
		if n := cond.Set.Len(); n <= int64(limit) {
			values = make([]column.Value, 0, n)
			for number := range cond.Set.All() {
				values = append(values, column.IntValue(number))
			}
			return cond.X, values
		}
	}
	return nil, nil
}

// withoutCollation returns the string and the kind of a collation key, and any other x as it is.
func withoutCollation(x plan.Expr) (plan.Expr, sqltype.Kind) {
	if call, ok := x.(*plan.Call); ok && call.Func == function.Key {
		if arg, ok := call.Args[1].(*plan.Const); ok {
			if kind := sqltype.OfArg(arg.Value); kind.Of != column.NoKind && !kind.IsNested() {
				return call.Args[0], kind
			}
		}
	}
	return x, sqltype.Kind{}
}

// readSearched is scan.read for the rows of a chunk that have one of the keys. Unless it is done,
// the chunk must be scanned.
func (s *scan) readSearched(ctx context.Context, sw *scanWorker, p scanMorsel) (done bool, err error) {
	rows, ok := s.keys.Rows(ctx, p.chunk)
	if !ok || len(rows) == 0 {
		return ok, nil
	}
	sw.chunk = -1
	taken, ok := s.memory.reserveChunk(sizeOfRows(s.node, p.chunk, len(rows)), len(s.workers), 1)
	if !ok {
		return false, nil
	}
	defer s.memory.Shrink(taken)
	if err := readFound(ctx, s.node, s.keys, p.chunk, rows, sw.arrays); err != nil {
		return true, err
	}
	if s.rowIDs {
		sw.arrays[len(s.all)] = rowIDs(nil, p.chunk, 0, len(rows), rows)
	}
	for lo := 0; lo < len(rows) && err == nil; lo += s.step {
		b := &sw.batch
		b.SetWindow(sw.arrays, lo, min(s.step, len(rows)-lo))
		b.Expected = int64(len(rows) * len(s.parts))
		b.Seq, b.Stop, b.Place = p.seq, ctx.Err, vector.Place{Table: s.node.Table.Name(), Chunk: p.chunk, Row: int(rows[lo])}
		err = sw.pass(b)
	}
	return true, err
}

// sizeOfRows estimates the memory for the columns of a scan in some rows of a chunk.
func sizeOfRows(n *plan.Scan, chunk, rows int) int64 {
	return unpackedSize(n, chunk, n.Cols...) * int64(rows) / int64(n.Table.ChunkRows(chunk))
}

// readFound fills arrays with the columns of a scan in the rows that a search has found.
func readFound(ctx context.Context, n *plan.Scan, search contract.KeySearch, chunk int, rows []int32, arrays []*column.Array) error {
	if !fitsStatement(ctx, n, chunk, n.Cols...) {
		ctx = task.Once(ctx) // no array is unpacked for the cache
	}
	ctx = task.WithChildren(ctx)
	for i, col := range n.Cols {
		a, err := search.Read(ctx, chunk, col, rows)
		if err == nil {
			arrays[i], err = n.Viewed(i, a)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// probeKeys is search.Probe for a search that may be nil.
func probeKeys(ctx context.Context, search contract.KeySearch, chunk int) contract.KeyProbe {
	if search == nil {
		return contract.NoFilter
	}
	return search.Probe(ctx, chunk)
}
