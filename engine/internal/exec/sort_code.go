package exec

import (
	"context"
	"math"
	"math/bits"
	"slices"
	"sync"
	"unsafe"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/key"
	"github.com/eau2db/eau2/engine/internal/exec/radix"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// The widths of a code that takes a whole radix.Entry, and only its Order.
const entryBits, orderBits = 96, 64

// cachedRanks is the size of a dictionary up to which its ranks are looked up as often as needed.
const cachedRanks = 1 << 16

// sortCode says how the entry of a row has its leading keys side by side, the first in the highest
// bits. Rows that tie in it cost a cache miss each for the next word.
type sortCode struct {
	fields []codeField // one for each of these keys
	bits   int
	rest   wordPlace // where rows with equal codes may differ; behind the last key if nowhere
}

// codeField says how the words of a key become small numbers.
type codeField struct {
	least uint64 // the word that becomes 0; also that of NULL
	flip  uint64 // all bits for DESC
	bits  int
	nulls bool
}

// chooseCode takes as many keys for the code as fit into width bits.
func (c *comparer) chooseCode(each forEach, width int) error {
	code := &c.code
	for k := range c.keys {
		by := &c.keys[k]
		if by.text && k > 0 && code.bits+64 > width {
			break
		}
		if by.text || by.dict != nil && by.dict.Len() > cachedRanks {
			if err := c.storeWords(k, each); err != nil {
				return err
			}
		}
		lo, hi, err := c.wordRange(k, each)
		if err != nil {
			return err
		}
		f, isWhole := codeField{least: lo, nulls: !by.exact}, !by.text
		if f.nulls && isWhole && hi-lo < math.MaxUint64 {
			f.least--
		} else if f.nulls { // NULL shares its number with a value
			isWhole = false
		}
		if f.bits = bits.Len64(hi - f.least); code.bits+f.bits > width {
			break
		}
		f.flip = by.flip() & f.mask()
		code.fields, code.bits = append(code.fields, f), code.bits+f.bits
		if !isWhole {
			code.rest.from = 1
			break
		}
		code.rest.key++
	}
	return nil
}

// wordRange returns the least and the greatest word of key k. NULLs count only among texts.
func (c *comparer) wordRange(k int, each forEach) (least, most uint64, err error) {
	if dict := c.keys[k].dict; dict != nil {
		return 0, uint64(max(dict.Len()-1, 0)), nil
	}
	var mu sync.Mutex
	least = math.MaxUint64
	err = each(len(c.rows.parts), func(p int) {
		if c.rows.parts[p].n == 0 {
			return
		}
		var lo, hi uint64
		if words := c.keys[k].words; words != nil {
			lo, hi = slices.Min(words[p]), slices.Max(words[p])
		} else {
			w := newCodeWorker()
			defer w.release()
			lo, hi = key.WordRange(w.key(c.rows, p, k), w.words[:])
		}
		mu.Lock()
		defer mu.Unlock()
		least, most = min(least, lo), max(most, hi)
	})
	return min(least, most), most, err
}

// codeWorker is the memory of a worker that computes codes.
type codeWorker struct {
	vec              vector.Vec
	words, high, low [sortStride]uint64
}

var codeWorkers = sync.Pool{New: func() any { return &codeWorker{} }}

func newCodeWorker() *codeWorker { return codeWorkers.Get().(*codeWorker) }

func (w *codeWorker) release() {
	w.vec.Dict = nil
	codeWorkers.Put(w)
}

// key is sortedRows.key for numbers and codes. The result is valid until the next call.
func (w *codeWorker) key(r *sortedRows, p, k int) *vector.Vec {
	part := &r.parts[p]
	if part.keys[k] == nil {
		if a := part.arrays[r.by[k].Expr.(*plan.Column).Index]; a != nil {
			vector.Load(&w.vec, a, part.lo, part.n, nil)
			return &w.vec
		}
	}
	return r.key(p, k)
}

// numbers returns field k of the rows of part p, without its least and its flip.
func (w *codeWorker) numbers(c *comparer, p, k int) []uint64 {
	by, words := &c.keys[k], w.words[:c.rows.parts[p].n]
	var v *vector.Vec
	switch {
	case by.words == nil:
		v = w.key(c.rows, p, k)
		key.OrderedWords(words, v, by.dict)
	case by.exact || by.text:
		return by.words[p]
	default:
		v = by.vecs[p]
		copy(words, by.words[p])
	}
	for i, null := range v.Null {
		if null {
			words[i] = c.code.fields[k].least
		}
	}
	return words
}

// codes returns the first 32 bits and the last 64 of the codes of part p. Only their first needed
// bits are set.
func (w *codeWorker) codes(c *comparer, p, needed int) (high, low []uint64) {
	n := c.rows.parts[p].n
	high, low = w.high[:n], w.low[:n]
	clear(high)
	clear(low)
	for k, after := 0, c.code.bits; c.code.bits-after < min(needed, c.code.bits); k++ {
		f := c.code.fields[k]
		after -= f.bits
		if f.bits == 0 {
			continue
		}
		words := w.numbers(c, p, k)
		if after < 64 {
			orShifted(low, words, f, uint(after), 0)
		}
		if after+f.bits > 64 {
			orShifted(high, words, f, uint(max(after-64, 0)), uint(max(64-after, 0)))
		}
	}
	return high, low
}

func orShifted(dst, words []uint64, f codeField, up, down uint) {
	dst = dst[:len(words)]
	for i, x := range words {
		dst[i] |= ((x - f.least) ^ f.flip) << (up & 63) >> (down & 63)
	}
}

// source returns the rows with their codes.
func (c *comparer) source() radix.Source {
	s := radix.Source{Batches: len(c.rows.parts), Rows: c.rows.n}
	s.PartitionBits, s.OrderBits = max(c.code.bits-orderBits, 0), min(c.code.bits, orderBits)
	s.Each = func(ctx context.Context, lo, hi int, leading bool, f func(int32, []uint64, []uint64)) error {
		w, needed := newCodeWorker(), entryBits
		defer w.release()
		if leading {
			needed = radix.LeadingBits
		}
		for p := lo; p < hi && ctx.Err() == nil; p++ {
			high, low := w.codes(c, p, needed)
			f(int32(p*sortStride), high, low)
		}
		return ctx.Err()
	}
	return s
}

// entries returns all rows in the order of their numbers.
func (c *comparer) entries(stop func() error) ([]radix.Entry, error) {
	all, w := make([]radix.Entry, 0, c.rows.n), newCodeWorker()
	defer w.release()
	for p := range c.rows.parts {
		if err := stop(); err != nil {
			return nil, err
		}
		high, low := w.codes(c, p, entryBits)
		for i, order := range low {
			all = append(all, radix.Entry{Order: order, Partition: uint32(high[i]), Row: int32(p*sortStride + i)})
		}
	}
	return all, nil
}

// decoder returns column col computed from the codes of rows. ok is false if they lack its values.
func (c *comparer) decoder(col int) (s sortedColumn, ok bool) {
	after := c.code.bits
	for k, f := range c.code.fields[:c.code.rest.key] {
		after -= f.bits
		e, plain := c.keys[k].Expr.(*plan.Column)
		if !plain || e.Index != col || e.T != column.Int && e.T != column.Float {
			continue
		}
		d := &fieldDecoder{codeField: f, col: col, after: uint(after)}
		if e.T == column.Float && zeroWord-f.least <= d.mask() {
			d.rows = c.rows
		} else {
			c.rows.drop(col)
		}
		return sortedColumn{typ: e.T, fill: d.fill}, true
	}
	return s, false
}

// zeroWord is the word of the FLOATs 0 and -0.
const zeroWord = 1 << 63

// fieldDecoder turns a field of codes back into the values of a column.
type fieldDecoder struct {
	codeField
	after uint // the bits of the later fields
	col   int
	rows  *sortedRows // has the signs of zeros; nil if there are none
}

func (f codeField) mask() uint64 { return 1<<f.bits - 1 }

func (d *fieldDecoder) fill(v *vector.Vec, order []radix.Entry) {
	words := v.Int
	if v.Type == column.Float {
		words = unsafe.Slice((*int64)(unsafe.Pointer(unsafe.SliceData(v.Float))), len(order))
	}
	after, mask, flip, least := d.after, d.mask(), d.flip, d.least^1<<63 // the words become INTs
	up, down := 64-min(after, 64), max(after, 64)-64
	for i, e := range order {
		words[i] = int64(((e.Order>>after|uint64(e.Partition)<<up>>(down&63))&mask ^ flip) + least)
	}
	for i := 0; d.nulls && i < len(words); i++ {
		if words[i] == int64(least) {
			words[i] = 0
			v.SetNull(i)
		}
	}
	if v.Type != column.Float {
		return
	}
	for i, x := range words {
		v.Float[i] = key.WordFloat(uint64(x) ^ 1<<63)
		if x == 0 && !v.IsNull(i) {
			p, row := placeOf(order[i])
			v.Float[i] = d.rows.parts[p].float(d.col, row)
		}
	}
}
