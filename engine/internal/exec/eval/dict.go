package eval

import (
	"bytes"
	"encoding/binary"
	"strings"
	"sync"
	"sync/atomic"
	"unsafe"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/internal/kernel"
)

// With each batch, stringsPerRow strings of a dictionary are computed for each of its rows, until
// all are done. That completes a useful dictionary soon, and a query that reads few rows, or is
// cancelled, loses little. A dictionary of up to smallDict strings is computed at once. A larger
// one waits while the expected rows of the scan cost less, until they prove to cost as much.
const (
	stringsPerRow = 16
	smallDict     = vector.Size
)

// The strings of an IN list are searched in a dictionary that has stringsPerListed times as many.
// searchCost is dictNode.entryCost for that.
const stringsPerListed, searchCost = 8, 1. / 16

// maxDictBytes is the greatest number of bytes of strings computed for a dictionary. If there would
// be more, the expression is evaluated for the rows.
const maxDictBytes = 32 << 20

// maxDicts is the number of dictionaries for which an expression has values at a time.
const maxDicts = 16

// dictValues caches the values of an expression for the strings of some dictionaries.
type dictValues struct {
	mu   sync.Mutex
	list []*dictValue
}

func (d *dictValues) of(dict *column.Dict, b *vector.Batch) *dictValue {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, v := range d.list {
		if v.dict == dict {
			return v
		}
	}
	v := &dictValue{dict: dict, room: vector.RoomLike(b, maxDictBytes)}
	if len(d.list) >= maxDicts {
		d.list[0].fail() // a file may have a dictionary in each chunk
		d.list = d.list[1:]
	}
	d.list = append(d.list, v)
	return v
}

// dictValue has the values of an expression for the strings of one dictionary. The workers that
// need them compute them in steps, and evaluate rows until all steps are taken.
type dictValue struct {
	dict       *column.Dict
	done       atomic.Pointer[vector.Vec] // row i is for code i, the last one for NULL
	failed     atomic.Bool                // no more are computed: a string gives an error, or d is evicted
	claimed    atomic.Int64               // strings that workers have begun to compute
	rows       atomic.Int64               // the rows evaluated before the values were ready
	busy       sync.RWMutex               // held for reading by the workers that compute a step
	tables     [2]codeTable               // the tables of a condition and of its negation
	search     dictSearch                 // only a textIs uses it
	searchOnce sync.Once                  // runs findListed
	// lossy says for each row of done whether it has a loss to report. It is nil if none has, and
	// does not change once done is set.
	lossy []bool

	mu     sync.Mutex   // protects the fields below
	room   *vector.Room // the memory for strs
	stored int          // number of values in vals
	vals   vector.Vec
	strs   vector.Interner // the STRING results
}

// fail gives up, and returns the memory of d to the budget. Values that are done stay.
func (d *dictValue) fail() {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.failed.Store(true)
	d.strs = vector.Interner{}
	d.room.Free()
}

// get returns the values, or nil if they are not all there yet. It uses the node by to compute some
// of them, in proportion to the rows of b.
func (d *dictValue) get(by *dictNode, b *vector.Batch) *vector.Vec {
	if v := d.done.Load(); v != nil || d.failed.Load() {
		return v
	}
	step, all := max(stringsPerRow*b.Len(), 1), d.dict.Len()
	cost, searches := by.entryCost, by.list != nil && all > max(stringsPerListed*len(by.list), smallDict)
	if searches {
		cost = searchCost
	}
	if !searches && all <= max(step/4, smallDict) {
		step = all + 1
	} else if worth := int64(float64(all) * cost); 0 < b.Expected && b.Expected < worth && d.rows.Add(int64(b.Len())) < worth {
		return nil
	}
	if searches {
		d.searchOnce.Do(func() { d.findListed(by.list) })
		return d.done.Load()
	}
	if d.claimed.Load() <= int64(all) {
		d.computeStep(by, b, step)
	}
	if d.claimed.Load() > int64(all) { // the last steps end sooner than rows are evaluated
		d.busy.Lock()
		defer d.busy.Unlock()
	}
	return d.done.Load()
}

// findListed sets the values of column IN (list), without a look at most strings.
func (d *dictValue) findListed(list []column.Value) {
	strs, n := make([]string, len(list)), d.dict.Len()
	for i, v := range list {
		strs[i] = v.Str
	}
	found := &vector.Vec{Type: column.Bool, Bool: make([]bool, n+1), Null: make([]bool, n+1)}
	for _, code := range d.dict.FindAll(strs) {
		found.Bool[code] = true
	}
	found.Null[n] = true
	d.done.Store(found)
}

// computeStep computes the next step strings, if there are any.
func (d *dictValue) computeStep(by *dictNode, b *vector.Batch, step int) {
	d.busy.RLock()
	defer d.busy.RUnlock()
	hi, all := int(d.claimed.Add(int64(step))), d.dict.Len()
	for lo := hi - step; lo < min(hi, all) && !d.failed.Load(); lo += len(by.entries) {
		by.entries = grow(by.entries, min(vector.Size, min(hi, all)-lo))
		d.dict.Values(by.entries, lo)
		d.compute(by, b, lo, by.entries)
	}
	if hi-step <= all && all < hi {
		d.compute(by, b, all, []string{""})
	}
}

// compute stores the values for some strings, the first of which has a code. That after the last
// code stands for NULL.
func (d *dictValue) compute(by *dictNode, b *vector.Batch, code int, strs []string) {
	room, null := vector.RoomLike(b, maxDictBytes), code == d.dict.Len()
	defer room.Free()
	by.batch.Stop, by.batch.Losses = b.Stop, &by.probe
	by.batch.Within(room)
	v, err := by.compute(strs, null)
	lost := by.probe.Take() != nil
	if err == nil {
		var lossy []bool
		if lost {
			v, lossy = v.Clone(), make([]bool, len(strs))
		}
		for i := range lossy {
			_, err := by.compute(strs[i:i+1], null)
			lossy[i] = by.probe.Take() != nil || err != nil
		}
		err = d.store(code, v, lossy)
	}
	if err != nil {
		d.fail()
	}
}

// store sets the values from a code on to v. lossy may be nil.
func (d *dictValue) store(code int, v *vector.Vec, lossy []bool) (err error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	n := d.dict.Len() + 1
	if d.failed.Load() {
		return nil
	}
	d.vals.Type = v.Type
	switch v.Type {
	case column.Bool:
		place(&d.vals.Bool, n, code, v.Bool)
	case column.Int:
		place(&d.vals.Int, n, code, v.Int)
	case column.Float:
		place(&d.vals.Float, n, code, v.Float)
	case column.String:
		d.vals.Code = grow(d.vals.Code, n)
		if err := d.storeStrings(d.vals.Code[code:], v); err != nil {
			return err
		}
	}
	place(&d.vals.Null, n, code, v.Null)
	place(&d.lossy, n, code, lossy)
	if d.stored += v.Len(); d.stored == n {
		if v.Type == column.String {
			d.vals.Dict, d.strs = column.NewDict(d.strs.Strings), vector.Interner{}
		}
		d.done.Store(&d.vals)
	}
	return nil
}

// place copies some values to a position in all, which gets n values if it has none yet.
func place[T any](all *[]T, n, at int, some []T) {
	if len(some) > 0 {
		*all = grow(*all, n)
		copy((*all)[at:], some)
	}
}

// storeStrings sets codes to those of the strings of v, and retains copies of the new ones.
func (d *dictValue) storeStrings(codes []uint32, v *vector.Vec) error {
	added := 0
	for i, s := range v.Strings() {
		if v.IsNull(i) {
			s = "" // NULL rows have a code, too
		}
		c, isNew := d.strs.Code(s)
		if isNew {
			own := d.vals.Allocate(len(s))
			added += copy(own, s)
			d.strs.Strings[c] = unsafe.String(unsafe.SliceData(own), len(own))
		}
		codes[i] = c
	}
	if d.stored == 0 && len(d.strs.Strings) == vector.Size { // all differ, so most of the others will
		d.strs.Reserve(min(d.dict.Len(), 1<<17))
	}
	return d.room.Take(added)
}

// dictNode is an expression over one STRING column. If the column has a dictionary, the result is
// looked up by code.
type dictNode struct {
	col       int
	inner     node
	entryCost float64        // the time for a string of a dictionary, by that for a row
	list      []column.Value // that of the expression, if it is column IN (list) without a NULL
	values    *dictValues
	last      *dictValue
	byRows    bool       // the last result is that of inner
	strs      vector.Vec // strings to compute values for
	entries   []string   // their memory
	null      [1]bool
	cols      []*vector.Vec
	batch     vector.Batch
	out       vector.Vec

	probe loss.Tally   // the losses of batch
	texts formatted    // of inner
	sub   vector.Batch // the rows with losses
	rows  []int32
}

// dict returns the node of an expression over the STRING column c.
func (p *Program) dict(e plan.Expr, c *plan.Column) *dictNode {
	p.mu.Lock()
	v := p.dicts[e]
	if v == nil {
		v = &dictValues{}
		p.dicts[e] = v
	}
	p.mu.Unlock()
	n := &dictNode{col: c.Index, inner: compiler{p: p, plain: true}.op(e), entryCost: entryCost(e), values: v, cols: make([]*vector.Vec, c.Index+1)}
	n.cols[c.Index], n.texts.x = &n.strs, n.inner
	if in, ok := e.(*plan.In); ok && !in.HasNull {
		if _, isColumn := in.X.(*plan.Column); isColumn {
			n.list = in.List
		}
	}
	return n
}

// entryCost returns dictNode.entryCost for e. Strings that it computes must be hashed into a new
// dictionary. A search for a substring is much faster in strings that are adjacent in memory.
func entryCost(e plan.Expr) float64 {
	if e.Type() == column.String {
		return 4
	}
	cost := 1.0
	plan.Walk(e, func(e plan.Expr) bool {
		if c, ok := e.(*plan.Call); ok && (c.Func.Name == "LIKE" || c.Func.Name == "CONTAINS") {
			if p, ok := c.Args[1].(*plan.Const); ok && (c.Func.Name == "CONTAINS" || strings.HasPrefix(p.Value.Str, "%")) {
				cost = 0.25
			}
		}
		return true
	})
	return cost
}

// lookup returns the values for the strings of d, the dictionary of b's column, or nil if they are
// not all there yet.
func (n *dictNode) lookup(d *column.Dict, b *vector.Batch) *vector.Vec {
	return n.valuesOf(d, b).get(n, b)
}

// valuesOf returns what the workers have computed for d, and makes it n.last.
func (n *dictNode) valuesOf(d *column.Dict, b *vector.Batch) *dictValue {
	if n.last == nil || n.last.dict != d {
		n.last = n.values.of(d, b)
	}
	return n.last
}

func (n *dictNode) compute(strs []string, null bool) (*vector.Vec, error) {
	n.strs = vector.Vec{Type: column.String, Str: strs}
	if null {
		n.null[0] = true
		n.strs.Null = n.null[:]
	}
	n.batch.SetCols(len(strs), n.cols)
	return n.texts.eval(&n.batch)
}

// dictOf returns the dictionary of a column of b, or nil.
func dictOf(b *vector.Batch, col int) *column.Dict {
	if a, _, _, ok := b.AnyArray(col); ok {
		return a.Dict
	}
	return b.Nested(col).Dict
}

func (n *dictNode) eval(b *vector.Batch) (*vector.Vec, error) {
	n.byRows = true
	d := dictOf(b, n.col)
	if d == nil {
		return n.inner.eval(b)
	}
	vals := n.lookup(d, b)
	if vals == nil {
		return n.inner.eval(b)
	}
	n.byRows = false
	in := b.Col(n.col)
	n.out.Reset(vals.Type, len(in.Code))
	switch vals.Type {
	case column.Bool:
		pick(n.out.Bool, vals.Bool, in)
	case column.Int:
		pick(n.out.Int, vals.Int, in)
	case column.Float:
		pick(n.out.Float, vals.Float, in)
	case column.String:
		n.out.SetDict(vals.Dict, len(in.Code))
		pick(n.out.Code, vals.Code, in)
	}
	if vals.Null != nil {
		pick(n.out.Nulls(), vals.Null, in)
	}
	n.out.Const = in.Const
	if n.last.lossy != nil && b.Losses != nil {
		return &n.out, n.report(b, in)
	}
	return &n.out, nil
}

// report evaluates the expression for the rows whose strings have a loss, so that it counts rows,
// and no string that only the dictionary has.
func (n *dictNode) report(b *vector.Batch, in *vector.Vec) error {
	lossy := n.last.lossy
	n.rows = n.rows[:0]
	for i, code := range in.Code {
		if in.IsNull(i) {
			code = uint32(len(lossy) - 1)
		}
		if lossy[code] {
			n.rows = append(n.rows, int32(i))
		}
	}
	if len(n.rows) == 0 {
		return nil
	}
	_, err := n.inner.eval(subset(b, &n.sub, n.rows))
	return err
}

// pick sets dst to the values for the codes of in.
func pick[T any](dst, vals []T, in *vector.Vec) {
	dst = dst[:len(in.Code)]
	for i, c := range in.Code {
		dst[i] = vals[c]
	}
	if in.Null != nil {
		last := vals[len(vals)-1]
		for i, null := range in.Null {
			if null {
				dst[i] = last
			}
		}
	}
}

// dictMask is a condition over one STRING column: a table of the codes that meet it.
type dictMask struct {
	node   *dictNode
	negate bool

	codeSet
	old   bitmap // the rows before narrow
	valid bitmap // the rows of old that are not NULL
}

// codeSet has the codes of a dictionary that meet a condition.
type codeSet struct {
	table    []uint8    // 1 for a code that meets it; at least 256 long
	runs     [2]codeRun // the codes that do not meet it, and those that do
	nullTrue bool       // NULL meets it
}

// codeTable is a codeSet that the first worker makes for all.
type codeTable struct {
	once sync.Once
	codeSet
}

// codeRun says whether a set of codes is consecutive.
type codeRun struct {
	first, last uint32 // last is first if they are not consecutive
	count       int
}

// runOf returns the codes for which table has the value x.
func runOf(table []uint8, x uint8) codeRun {
	first, n := max(bytes.IndexByte(table, x), 0), bytes.Count(table, []byte{x})
	if bytes.IndexByte(table[first:first+n], x^1) >= 0 {
		return codeRun{uint32(first), uint32(first), n}
	}
	return codeRun{uint32(first), uint32(first + n - 1), n}
}

func (r *codeRun) consecutive() bool { return r.count > 0 && int(r.last-r.first)+1 == r.count }

func (p *Program) dictMask(e plan.Expr, negate bool) mask {
	c := p.traits(e).dict
	if c == nil {
		return nil
	}
	return withUUIDs(e, negate, textMask(e, &dictMask{node: p.dict(e, c), negate: negate}))
}

func (k *dictMask) ready(b *vector.Batch) bool {
	d := dictOf(b, k.node.col)
	if d == nil {
		return false
	}
	vals := k.node.lookup(d, b)
	if vals == nil || k.node.last.lossy != nil && b.Losses != nil { // a mask counts no rows
		return false
	}
	t := &k.node.last.tables[bit64(k.negate)]
	t.once.Do(func() { t.fill(vals, k.negate) })
	k.codeSet = t.codeSet
	return true
}

// fill makes the table from vals.
func (k *codeSet) fill(vals *vector.Vec, negate bool) {
	n := len(vals.Bool) - 1
	k.table = make([]uint8, max(n+7, 256)) // whole words
	table := k.table[:copy(k.table, unsafe.Slice((*uint8)(unsafe.Pointer(&vals.Bool[0])), n))]
	for c := 0; negate && c < n; c += 8 {
		w := k.table[c : c+8]
		binary.LittleEndian.PutUint64(w, binary.LittleEndian.Uint64(w)^0x0101010101010101)
	}
	clear(k.table[n:])
	nulls := unsafe.Slice((*uint8)(unsafe.Pointer(unsafe.SliceData(vals.Null))), min(len(vals.Null), n))
	for c := bytes.IndexByte(nulls, 1); 0 <= c && c < len(nulls); c++ { // often only NULL gives NULL
		table[c] &^= nulls[c]
	}
	k.runs = [2]codeRun{runOf(table, 0), runOf(table, 1)}
	k.nullTrue = vals.Bool[n] != negate && !vals.IsNull(n)
}

func (k *dictMask) narrow(b *vector.Batch, m bitmap) {
	if k.nullTrue {
		k.old = append(k.old[:0], m...)
	}
	if a, lo, n, ok := contiguous(b, k.node.col); ok {
		switch a.Layout {
		case column.Code8:
			k.narrow8(m, a.C8[lo:lo+n])
		case column.Code16:
			narrowCodes(k, m, a.C16[lo:lo+n])
		default:
			narrowCodes(k, m, a.C32[lo:lo+n])
		}
	} else {
		narrowCodes(k, m, b.Col(k.node.col).Code)
	}
	if !k.nullTrue {
		narrowNulls(b, k.node.col, m)
		return
	}
	// Put the NULL rows back: those that disappear when NULLs are removed from the rows before.
	k.valid = append(k.valid[:0], k.old...)
	narrowNulls(b, k.node.col, k.valid)
	for i, v := range k.valid {
		m[i] = m[i]&v | k.old[i]&^v
	}
}

func (k *dictMask) narrow8(m bitmap, codes []uint8) {
	if k.runs[0].count == 0 || k.runs[1].count == 0 || k.runs[0].consecutive() || k.runs[1].consecutive() {
		narrowCodes(k, m, codes)
		return
	}
	kernel.Lookup8(m, codes, (*[256]uint8)(k.table))
}

// narrowCodes uses a comparison instead of the table if the codes are consecutive. The type C may
// be too narrow for some codes of the dictionary.
func narrowCodes[C uint8 | uint16 | uint32](k *dictMask, m bitmap, codes []C) {
	switch f, t := &k.runs[0], &k.runs[1]; {
	case t.count == 0:
		clear(m)
	case f.count == 0:
	case t.consecutive():
		if lo, span, some := clampRun[C](t); some {
			kernel.Within(m, codes, lo, span, true)
		} else {
			clear(m)
		}
	case f.consecutive():
		if lo, span, some := clampRun[C](f); some {
			kernel.Within(m, codes, lo, span, false)
		}
	default:
		kernel.Lookup(m, codes, 0, k.table)
	}
}

// clampRun returns the part of a run that C can hold.
func clampRun[C uint8 | uint16 | uint32](r *codeRun) (lo, span C, some bool) {
	most := uint32(^C(0))
	if r.first > most {
		return 0, 0, false
	}
	return C(r.first), C(min(r.last, most) - r.first), true
}
