package exec

import (
	"context"
	"errors"
	"math"
	"math/bits"
	"slices"
	"sync"
	"unsafe"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/eval"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/optimize"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/internal/kernel"
	"github.com/eau2db/eau2/internal/tables/contract"
)

// Lookup is the fast path for point queries. It runs a plan template that finds a few rows by a
// key, such as SELECT … WHERE id = ?, in the goroutine of its caller. Workers and their buffers
// would cost ten times as much. Any number of goroutines may use a Lookup.
type Lookup struct {
	scan    *plan.Scan
	key     int         // a column of the scan
	value   plan.Expr   // the key's value: a Const or a Param
	rest    plan.Expr   // the residual filter, or nil
	exprs   []plan.Expr // the projection
	limit   int64
	workers sync.Pool
}

// A Lookup falls back to ordinary execution beyond one of these limits.
const (
	lookupSearched = 1 << 21   // rows
	lookupFound    = 256       // rows
	lookupText     = 256 << 10 // bytes that functions make for the rows of a chunk
)

// ErrNoLookup means that a query is too large for its Lookup.
var ErrNoLookup = errors.New("exec: too many rows for a lookup")

// NewLookup returns the Lookup for a template, or nil if it has another shape.
func NewLookup(n plan.Node) *Lookup {
	if plan.JoinChecks(n) != nil { // they remain of a join with an empty table
		return nil
	}
	l := &Lookup{limit: math.MaxInt64}
	for l.scan == nil {
		switch at := n.(type) {
		case *plan.Scan:
			l.scan = at
		case *plan.Limit:
			if at.Offset > 0 || at.Limit < 0 {
				return nil
			}
			l.limit, n = min(l.limit, at.Limit), at.Input
		case *plan.Project:
			if l.exprs != nil || len(at.Exprs) == 0 {
				return nil
			}
			l.exprs, n = at.Exprs, at.Input
		default:
			return nil
		}
	}
	if l.exprs == nil {
		l.exprs = plan.ColumnsOf(l.scan)
	}
	conds := plan.Conjuncts(l.scan.Filter)
	for i, cond := range conds {
		if l.key, l.value = keyOf(cond); l.value != nil {
			l.rest = plan.And(slices.Delete(slices.Clone(conds), i, i+1)...)
			return l
		}
	}
	return nil
}

// keyOf returns the sides of a condition such as id = 7. value is nil for other conditions.
func keyOf(cond plan.Expr) (key int, value plan.Expr) {
	call, ok := cond.(*plan.Call)
	if !ok || call.Func.Name != "=" {
		return 0, nil
	}
	for i, x := range call.Args {
		if c, ok := x.(*plan.Column); ok && (c.T == column.Int || c.T == column.String) {
			switch value := call.Args[1-i].(type) {
			case *plan.Const, *plan.Param:
				return c.Index, value
			}
		}
	}
	return 0, nil
}

// lookupWorker has the buffers of a Lookup, which are reused between runs.
type lookupWorker struct {
	rows   []int32
	arrays []*column.Array
	batch  vector.Batch
	exprs  []*eval.Evaluator
	losses loss.Tally
}

// Run returns the rows for a table and the values of the Params. After an error, the plan must run
// as any other: it may be ErrNoLookup, or one that workers avoid.
func (l *Lookup) Run(ctx context.Context, t plan.Table, values []column.Value) (result []*vector.Batch, err error) {
	var key column.Value
	if p, ok := l.value.(*plan.Param); ok {
		key = values[p.Index]
	} else {
		key = l.value.(*plan.Const).Value
	}
	w, _ := l.workers.Get().(*lookupWorker)
	if w == nil {
		w = &lookupWorker{arrays: make([]*column.Array, len(l.scan.Cols)), exprs: make([]*eval.Evaluator, len(l.exprs))}
	}
	scan := *l.scan
	scan.Table = t
	search := searchKeys(&scan, values)
	scansAll := l.limit == math.MaxInt64
	left, candidates, searched, found := l.limit, 0, 0, 0
	for chunks := scan.ChunkList(); left > 0 && key.Valid; chunks = chunks[1:] {
		chunks = scan.SkipToValue(chunks, l.key, key)
		if len(chunks) == 0 {
			break
		}
		chunk := chunks[0]
		probe := probeKeys(ctx, search, chunk)
		if readsKeys(probe) {
			searched += t.ChunkRows(chunk)
			candidates++
			if candidates == 2 && scansAll && l.searchesTooMuch(ctx, &scan, search, key) {
				return nil, ErrNoLookup // giving up early saves unpacking chunks
			}
		}
		switch {
		case searched > lookupSearched:
			return nil, ErrNoLookup
		case probe == contract.KeysAbsent:
			continue
		case probe == contract.NoFilter:
			err = w.scanChunk(ctx, &scan, chunk, l.key, key)
		default:
			err = w.searchChunk(ctx, &scan, search, chunk, l.key, key)
		}
		if err != nil {
			return nil, err
		}
		if found += len(w.rows); found > lookupFound {
			return nil, ErrNoLookup
		}
		if len(w.rows) == 0 {
			continue
		}
		b, err := l.result(w, values, left)
		if err != nil {
			return nil, err
		}
		if !w.losses.Empty() { // the workers count them
			return nil, ErrNoLookup
		}
		if b != nil {
			result, left = append(result, b), left-int64(b.Len())
		}
	}
	l.workers.Put(w)
	return result, nil
}

// readsKeys reports whether all keys of a chunk must be read.
func readsKeys(p contract.KeyProbe) bool { return p == contract.NoFilter || p == contract.FilterDue }

// searchesTooMuch reports whether the chunks that may have the key exceed lookupSearched.
func (l *Lookup) searchesTooMuch(
	ctx context.Context, scan *plan.Scan, search contract.KeySearch, key column.Value,
) bool {
	t, rows := scan.Table, 0
	if t.Rows() <= lookupSearched {
		return false
	}
	chunks := scan.SkipToValue(scan.ChunkList(), l.key, key)
	for len(chunks) > 0 && rows <= lookupSearched {
		if readsKeys(probeKeys(ctx, search, chunks[0])) {
			rows += t.ChunkRows(chunks[0])
		}
		chunks = scan.SkipToValue(chunks[1:], l.key, key)
	}
	return rows > lookupSearched
}

// scanChunk finds and opens the rows of a chunk in which column i of the scan equals key.
func (w *lookupWorker) scanChunk(ctx context.Context, scan *plan.Scan, chunk, i int, key column.Value) error {
	if !fitsStatement(ctx, scan, chunk, scan.Cols[i]) {
		return ErrNoLookup
	}
	keys, err := scan.Column(ctx, chunk, i)
	if err != nil {
		return err
	}
	w.rows = rowsWithKey(w.rows[:0], keys, key)
	if len(w.rows) == 0 || len(w.rows) > lookupFound {
		return nil
	}
	return w.open(ctx, scan, chunk)
}

// searchChunk is scanChunk with the Bloom filter of the chunk.
func (w *lookupWorker) searchChunk(ctx context.Context, scan *plan.Scan, search contract.KeySearch, chunk, i int, key column.Value) error {
	rows, ok := search.Rows(ctx, chunk)
	w.rows = w.rows[:0]
	switch {
	case !ok:
		return w.scanChunk(ctx, scan, chunk, i, key)
	case len(rows) == 0:
		return nil
	case len(rows) > lookupFound || !FitsUnpacked(ctx, sizeOfRows(scan, chunk, len(rows))):
		return ErrNoLookup
	}
	if err := readFound(ctx, scan, search, chunk, rows, w.arrays); err != nil {
		return err
	}
	w.rows = rowsWithKey(w.rows, w.arrays[i], key)
	return nil
}

// open reads the arrays of a chunk, if the budget has room for them. Unless all are cached, it
// reads only the rows that were found.
func (w *lookupWorker) open(ctx context.Context, scan *plan.Scan, chunk int) (err error) {
	if size := unpackedSize(scan, chunk, scan.Cols...); size > smallChunk {
		memory := MemoryOf(ctx, nil)
		taken, whole := memory.reserveChunk(size, 1, 1)
		if !whole {
			return ErrNoLookup
		}
		defer memory.Shrink(taken)
	}
	if t, ok := scan.Table.(contract.CursorTable); ok && slices.ContainsFunc(scan.Cols, func(col int) bool { return !t.Cached(chunk, col) }) {
		c := newCursor(ctx, t, int64(scan.Table.ChunkRows(chunk)))
		defer c.Close()
		for i := range w.arrays {
			if w.arrays[i], err = readColumn(ctx, scan, c, chunk, i, w.rows); err != nil {
				return err
			}
			w.arrays[i] = w.arrays[i].Owned()
		}
		w.rows = append(w.rows[:0], vector.Range(0, len(w.rows))...)
		return nil
	}
	for i := 0; i < len(w.arrays) && err == nil; i++ {
		w.arrays[i], err = scan.Column(ctx, chunk, i)
	}
	return err
}

// result returns up to most of the rows that w has found in a chunk, or nil if none passes.
func (l *Lookup) result(w *lookupWorker, values []column.Value, most int64) (*vector.Batch, error) {
	b := &w.batch
	b.SetWindow(w.arrays, 0, w.arrays[0].N)
	b.Select(w.rows)
	b.Losses = &w.losses
	b.Within(vector.ShortRoom(lookupText))
	if l.rest != nil {
		rows, err := eval.New(optimize.FillExpr(l.rest, values)).Filter(b)
		if err != nil || len(rows) == 0 {
			return nil, err
		}
		b.Select(rows)
	}
	if int64(b.Len()) > most {
		b.Select(vector.Range(0, int(most)))
	}
	cols := make([]*vector.Vec, len(l.exprs))
	for i, e := range l.exprs {
		if c, ok := e.(*plan.Column); ok {
			cols[i] = b.Take(c.Index)
			continue
		}
		if w.exprs[i] == nil {
			w.exprs[i] = eval.New(e)
		}
		v, err := w.exprs[i].Eval(b)
		if err != nil {
			return nil, err
		}
		cols[i] = v.Clone()
	}
	return vector.NewBatch(b.Len(), cols), nil
}

// rowsWithUUID is rowsWithKey for the layout column.UUIDs.
func rowsWithUUID(rows []int32, a *column.Array, key string) []int32 {
	var id [kernel.UUIDBytes]byte
	if !kernel.ParseUUID(&id, key) {
		return rows
	}
	for i := 0; i < a.N && len(rows) <= lookupFound; i++ {
		if *vector.UUIDAt(a, i) == id && !a.IsNull(i) {
			rows = append(rows, int32(i))
		}
	}
	return rows
}

// rowsWithKey appends the rows of a that equal key. It stops when they are more than lookupFound.
func rowsWithKey(rows []int32, a *column.Array, key column.Value) []int32 {
	if a.Layout == column.UUIDs {
		return rowsWithUUID(rows, a, key.Str)
	}
	a = a.Texts()
	x := key.Int
	if a.Dict != nil && a.Layout != column.Plain {
		code, ok := a.Dict.Find(key.Str)
		x = int64(code)
		if !ok {
			return rows
		}
	}
	switch a.Layout {
	case column.Int8:
		return equalIn[uint8](rows, a, a.I8, x)
	case column.Int16:
		return equalIn[uint16](rows, a, a.I16, x)
	case column.Int32:
		return equalIn[uint32](rows, a, a.I32, x)
	case column.Int64:
		return equalIn[uint64](rows, a, a.I64, x)
	case column.Code8:
		return equalIn[uint8](rows, a, a.C8, x)
	case column.Code16:
		return equalIn[uint16](rows, a, a.C16, x)
	case column.Code32:
		return equalIn[uint32](rows, a, a.C32, x)
	}
	for i := 0; i < a.N && len(rows) <= lookupFound; i++ {
		if string(a.Data[a.Off[i]:a.Off[i+1]]) == key.Str && !a.IsNull(i) {
			rows = append(rows, int32(i))
		}
	}
	return rows
}

// maskWords is the size of the mask of equalIn, which has a bit for each row of a block.
const maskWords = 128

var fullMask = slices.Repeat([]uint64{math.MaxUint64}, maskWords)

// equalIn is rowsWithKey for the numbers of a. U has the size of T.
func equalIn[U kernel.Unsigned, T kernel.Integer](rows []int32, a *column.Array, numbers []T, x int64) []int32 {
	if int64(T(x)) != x {
		return rows
	}
	all := unsafe.Slice((*U)(unsafe.Pointer(unsafe.SliceData(numbers))), len(numbers))
	var mask, none [maskWords]uint64
	for lo := 0; lo < len(all) && len(rows) <= lookupFound; lo += 64 * len(mask) {
		block := all[lo:min(lo+64*len(mask), len(all))]
		m := mask[:(len(block)+63)/64]
		copy(m, fullMask)
		kernel.Within(m, block, U(x), 0, true)
		if mask == none { // most blocks have no match, and this compares many words at once
			continue
		}
		for i, word := range m {
			for ; word != 0; word &= word - 1 {
				if row := lo + 64*i + bits.TrailingZeros64(word); row < len(all) && !a.IsNull(row) {
					rows = append(rows, int32(row))
				}
			}
		}
	}
	return rows
}
