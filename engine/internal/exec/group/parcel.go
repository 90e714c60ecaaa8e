package group

import (
	"slices"
	"unsafe"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/key"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// parcel has rows on their way to a shard, as columns of words: the keys, the NULLs, the positions
// and the values. The word of a string is its length, and the bytes of all strings come last.
type parcel struct {
	*parcelFormat
	words []uint64
	rows  int
	slots int // dense: larger than the index of any row
}

// parcelFormat says which columns a parcel has.
type parcelFormat struct {
	phase     int
	keys      int    // number of columns
	nullable  uint64 // a bit for each load of the phase; unless it is 0, a column has those of NULLs
	positions bool
	values    []parcelColumn
}

// parcelColumn is the form in which an operand travels.
type parcelColumn struct {
	operand int
	form    key.Form // Int64, Float64, Bool, Code32 or Text
	dict    *column.Dict
}

// maxSentText is the mean length of strings above which they are not worth copying.
const maxSentText = 128

// canSend reports whether parcels can take the batch that w has loaded.
func (w *Worker) canSend() bool {
	if w.phase == statePhase || len(w.current.loads) > 64 {
		return false
	}
	for _, i := range w.current.valued() {
		v, bytes := &w.operands[i].All, 0
		for _, s := range v.Str {
			bytes += len(s)
		}
		if v.Form == key.Nested || bytes > maxSentText*v.N {
			return false
		}
	}
	return true
}

func isSentAsText(v *key.Values) bool { return v.Form == key.Text || v.Form == key.UUIDs }

// valued returns the operands of which ph needs more than the NULLs.
func (ph *phase) valued() []int {
	if ph.onlyCounts() {
		return nil
	}
	return ph.loads
}

// mayNeedPositions reports whether the result of f may depend on the order of the rows.
func mayNeedPositions(f accumulator) bool {
	switch f.(type) {
	case *countRows, *countValues, *sumInt, *sumWide, *sumFloat, *sumProduct, *sumProductInt,
		*extreme, *extremeString, *top, *list, *sketch:
		return false
	}
	return true
}

// parcelColumn returns the column for an operand that w has loaded.
func (w *Worker) parcelColumn(operand int) parcelColumn {
	v := &w.operands[operand].All
	c := parcelColumn{operand, key.Int64, v.Dict}
	switch {
	case v.Dict != nil:
		c.form = key.Code32
	case isSentAsText(v):
		c.form = key.Text
	case v.Form == key.Float64 || v.Form == key.Bool:
		c.form = v.Form
	}
	return c
}

// formatFor returns a format for the batch of w. That is old, which may be nil, if it will do.
func (w *Worker) formatFor(old *parcelFormat, keys int) *parcelFormat {
	nullable := uint64(0)
	for k, i := range w.current.loads {
		if w.operands[i].Null != nil {
			nullable |= 1 << k
		}
	}
	if old != nil && old.phase == w.phase {
		nullable |= old.nullable
		changed := func(c parcelColumn) bool { return c != w.parcelColumn(c.operand) }
		if nullable == old.nullable && !slices.ContainsFunc(old.values, changed) {
			return old
		}
	}
	f := &parcelFormat{phase: w.phase, keys: keys, nullable: nullable}
	f.positions = slices.ContainsFunc(w.current.accumulators, mayNeedPositions)
	for _, i := range w.current.valued() {
		f.values = append(f.values, w.parcelColumn(i))
	}
	return f
}

// width returns the number of columns.
func (f *parcelFormat) width() int {
	n := f.keys + int(min(f.nullable, 1)) + len(f.values)
	if f.positions {
		n++
	}
	return n
}

// text returns the memory for the bytes of the strings.
func (p *parcel) text() []byte { return bytesOf(p.words[p.width()*p.rows:]) }

// receiver is a Worker whose batches are parcels, and whose store is that of their shard.
type receiver struct {
	Worker
	off     []uint32
	columns [][]uint64
	buffers []parcelBuffers // indexed by operand
}

// parcelBuffers is the memory for an operand whose form is not that of words.
type parcelBuffers struct {
	null  []bool
	bools []uint8
	codes []uint32
	texts []string
}

func newReceiver(a *Aggregation) *receiver {
	w := &receiver{Worker: Worker{a: a, batch: &vector.Batch{}}, buffers: make([]parcelBuffers, len(a.exprs))}
	for _, e := range a.exprs {
		w.operands = append(w.operands, &key.Operand{Type: e.Type()})
	}
	return w
}

// open makes p the current batch, and returns its keys.
func (w *receiver) open(p parcel) (keys [][]uint64) {
	w.begin(p.rows, nil)
	w.phase, w.current, w.positions = p.phase, &w.a.phases[p.phase], nil
	w.columns = w.columns[:0]
	for c := range p.width() {
		w.columns = append(w.columns, p.words[c*p.rows:][:p.rows])
	}
	for k, i := range w.current.loads {
		w.operands[i].Null = nil
		if p.nullable>>k&1 != 0 {
			w.operands[i].Null = w.buffers[i].nulls(w.columns[p.keys], 1<<k)
		}
	}
	first, text := len(w.columns)-len(p.values), p.text()
	if p.positions {
		w.positions = intBits(w.columns[first-1])
	}
	for k, c := range p.values {
		text = w.setOperand(c, w.columns[first+k], text)
	}
	return w.columns[:p.keys]
}

// nulls returns which words have a bit, or nil if none has.
func (b *parcelBuffers) nulls(words []uint64, bit uint64) []bool {
	b.null = key.Resize(b.null, len(words))
	null, all := b.null, uint64(0)
	for i, word := range words {
		null[i], all = word&bit != 0, all|word
	}
	if all&bit == 0 {
		return nil
	}
	return null
}

// setOperand sets the values of an operand to a column. It returns the text that it has not used.
func (w *receiver) setOperand(c parcelColumn, words []uint64, text []byte) []byte {
	o, b := w.operands[c.operand], &w.buffers[c.operand]
	o.All, o.Borrowed = key.Values{Form: c.form, N: len(words), Dict: c.dict}, c.form == key.Text
	switch c.form {
	case key.Int64:
		o.All.I64 = intBits(words)
	case key.Float64:
		o.All.F64 = floatBits(words)
	case key.Bool:
		o.All.U8 = narrowed(&b.bools, words)
	case key.Code32:
		o.All.U32 = narrowed(&b.codes, words)
	case key.Text:
		b.texts = key.Resize(b.texts, len(words))
		for i, n := range words {
			b.texts[i], text = unsafe.String(unsafe.SliceData(text), n), text[n:]
		}
		o.All.Str = b.texts
	}
	return text
}

func narrowed[T uint8 | uint32](buf *[]T, words []uint64) []T {
	*buf = key.Resize(*buf, len(words))
	values := *buf
	for i, word := range words {
		values[i] = T(word)
	}
	return values
}
