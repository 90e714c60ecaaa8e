package group

import (
	"slices"
	"unsafe"

	"github.com/eau2db/eau2/engine/internal/exec/key"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/kernel"
)

const (
	parcelRows = 256
	// binWords is the distance of the bins. With a power of two, they would evict each other from the
	// cache.
	binWords    = parcelRows + 8
	columnWords = shardCount * binWords
)

// outbox sorts the rows of a worker into a bin for each shard. A full bin becomes a parcel.
type outbox struct {
	from   *grouping
	format *parcelFormat
	rows   [shardCount]uint32 // the row count of each bin
	words  []uint64           // indexed by column, bin and row
	texts  []outboxTexts      // one for each string column

	columns [][]uint64 // the current batch, as words
	buffers [][]uint64 // memory for columns
	places  []uint32   // the position of each of its rows in a column of words
}

// outboxTexts has the strings of a column.
type outboxTexts struct {
	batch, buffer []string
	bins          [shardCount][]byte
}

// send passes the rows of the batch of w to the shards. w must have loaded the operands.
func (g *grouping) send(w *Worker) error {
	if g.outbox == nil {
		g.outbox = &outbox{from: g}
	}
	o := g.outbox
	if err := o.setFormat(w, w.formatFor(o.format, max(g.Words, 1))); err != nil {
		return err
	}
	routes, shift := o.loadKeys(w)
	o.loadValues(w)
	o.places = key.Resize(o.places, w.rows)
	for lo := 0; lo < w.rows; {
		places := o.place(routes[lo:], shift)
		for c, words := range o.columns {
			scatterWords(o.words[c*columnWords:], places, words[lo:])
		}
		for i := range o.texts {
			if err := g.memory.Use(o.texts[i].scatter(places, lo)); err != nil {
				return err
			}
		}
		lo += len(places)
		if last := int(places[len(places)-1] / binWords); o.rows[last] == parcelRows {
			if err := o.flush(w, last); err != nil {
				return err
			}
		}
	}
	return nil
}

// setFormat prepares for rows of the format f. It first sends the rows of another format.
func (o *outbox) setFormat(w *Worker, f *parcelFormat) error {
	if f == o.format {
		return nil
	}
	for bin := range o.rows {
		if err := o.flush(w, bin); err != nil {
			return err
		}
	}
	o.format = f
	for len(o.buffers) < f.width() {
		o.buffers = append(o.buffers, nil)
	}
	if n := f.width() * columnWords; n > len(o.words) {
		if err := w.memory.Use(8 * int64(n-len(o.words))); err != nil {
			return err
		}
		o.words, _ = wordArrays.take(n)
	}
	return nil
}

// newColumn adds a column of n undefined words to the batch.
func (o *outbox) newColumn(n int) []uint64 {
	buffer := &o.buffers[len(o.columns)]
	*buffer = key.Resize(*buffer, n)
	o.columns = append(o.columns, *buffer)
	return *buffer
}

// loadKeys begins a batch. The shard of a row is in its word of routes, from bit shift on.
func (o *outbox) loadKeys(w *Worker) (routes []uint64, shift uint) {
	l := o.from.Layout
	o.columns = o.columns[:0]
	if l.Dense {
		w.enc.Index(l, w.rows, 1)
		kernel.Shift64(o.newColumn(w.rows), w.enc.Off, 0, 0)
		return o.columns[0], stripeBits
	}
	w.enc.Pack(l, w.rows)
	o.columns = append(o.columns, w.enc.Keys[:l.Words]...)
	w.wordBuf = key.Resize(w.wordBuf, w.rows)
	key.HashKeys(w.wordBuf, o.columns)
	return w.wordBuf, 64 - shardBits
}

// loadValues adds the columns that follow the keys.
func (o *outbox) loadValues(w *Worker) {
	if o.format.nullable != 0 {
		nulls := o.newColumn(w.rows)
		clear(nulls)
		for k, i := range w.current.loads {
			if null := w.operands[i].Null; null != nil {
				kernel.ShiftAdd64(nulls, vector.BoolBytes(null), uint(k), 0)
			}
		}
	}
	if o.format.positions {
		w.argRow = nil
		w.allPositions(o.newColumn(w.rows), 0)
	}
	o.texts = o.texts[:0]
	for _, c := range o.format.values {
		switch v := &w.operands[c.operand].All; c.form {
		case key.Float64:
			o.columns = append(o.columns, unsafe.Slice((*uint64)(unsafe.Pointer(&v.F64[0])), v.N))
		case key.Code32:
			kernel.Shift64(o.newColumn(v.N), v.Codes(&w.codeBuf), 0, 0)
		case key.Text:
			o.loadTexts(v)
		default:
			shiftValues(o.newColumn(v.N), v, 0, 0, true)
		}
	}
}

func (o *outbox) loadTexts(v *key.Values) {
	n := len(o.texts)
	o.texts = slices.Grow(o.texts, 1)[:n+1] // reuses the bins of the previous batch
	t, lengths := &o.texts[n], o.newColumn(v.N)
	t.batch = v.Texts(&t.buffer)
	for i := range lengths {
		lengths[i] = uint64(len(t.batch[i]))
	}
}

// place returns the places of rows in their bins, up to the first row that fills one.
//
//go:noinline // the loop would lose its registers
func (o *outbox) place(routes []uint64, shift uint) []uint32 {
	places := o.places[:len(routes)]
	for i, route := range routes {
		bin := uint32(route>>(shift&63)) % shardCount
		n := o.rows[bin]
		places[i], o.rows[bin] = bin*binWords+n, n+1
		if n == parcelRows-1 {
			return places[:i+1]
		}
	}
	return places
}

//go:noinline // the loop would lose its registers
func scatterWords(dst []uint64, places []uint32, src []uint64) {
	for i, word := range src[:len(places)] {
		dst[places[i]] = word
	}
}

// scatter appends the strings from row lo on to their bins, and returns by how much these grow.
func (t *outboxTexts) scatter(places []uint32, lo int) (bytes int64) {
	for i, place := range places {
		bin := &t.bins[place/binWords]
		before := cap(*bin)
		*bin = append(*bin, t.batch[lo+i]...)
		bytes += int64(cap(*bin) - before)
	}
	return bytes
}

// flush sends the rows of a bin to its shard.
func (o *outbox) flush(w *Worker, bin int) error {
	if o.rows[bin] == 0 {
		return nil
	}
	p, err := o.pack(bin, &w.memory)
	if err != nil {
		return err
	}
	return o.from.sharing.shards[bin].send(w, o.from.layout, p)
}

// pack moves the rows of a bin to a parcel. Different bins may be packed at the same time.
func (o *outbox) pack(bin int, memory *key.Account) (parcel, error) {
	p := parcel{parcelFormat: o.format, rows: int(o.rows[bin]), slots: o.from.slots}
	words := p.width() * p.rows
	for i := range o.texts {
		words += (len(o.texts[i].bins[bin]) + 7) / 8
	}
	if err := o.from.sharing.reserve(8*int64(words), memory); err != nil {
		return p, err
	}
	p.words, _ = wordArrays.take(words)
	for c := range p.width() {
		copy(p.words[c*p.rows:][:p.rows], o.words[c*columnWords+bin*binWords:])
	}
	text := p.text()
	for i := range o.texts {
		bytes := &o.texts[i].bins[bin]
		text = text[copy(text, *bytes):]
		*bytes = (*bytes)[:0]
	}
	o.rows[bin] = 0
	return p, nil
}
