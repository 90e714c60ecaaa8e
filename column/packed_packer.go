package column

import (
	"encoding/binary"
	"math"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/apache/arrow-go/v18/arrow"

	"github.com/eau2db/eau2/internal/system/spare"
)

// Packer writes the arrays and the dictionary of one column as frames, in the form that AppendPaged
// gives those of AppendBytes. It needs no such copy, and uses what it has learned about the strings
// of one array for the next. The zero value works. Any number of goroutines may use a Packer.
type Packer struct {
	// Each calls f for the numbers below n, maybe side by side, and returns an error if a call does.
	// If it is nil, the caller's goroutine does all work.
	Each func(n int, f func(i int) error) error

	symbols atomic.Pointer[symbolIndex] // the symbol table of the latest large text
	first   sync.Once                   // learns the first, for which the other goroutines wait
}

func (p *Packer) each(n int, f func(i int) error) (err error) {
	if p.Each != nil {
		return p.Each(n, f)
	}
	for i := 0; i < n && err == nil; i++ {
		err = f(i)
	}
	return err
}

// AppendArray appends the frame of a.
func (p *Packer) AppendArray(dst []byte, a *Array) ([]byte, error) {
	if a.Layout.IsNested() {
		return a.appendNested(dst)
	}
	return p.appendFlat(dst, a, mostPackedRows)
}

// appendFlat is AppendArray for an array that is not nested. It packs up to most rows.
func (p *Packer) appendFlat(dst []byte, a *Array, most int) (_ []byte, err error) {
	if a.Size() < minPagedBytes {
		frame := spareBytes.Get()
		defer spareBytes.Put(frame)
		*frame, err = a.appendFlat((*frame)[:0])
		return AppendPaged(dst, *frame), err
	}
	if a.N <= most {
		if dst, ok := a.batch().appendFrame(dst, p, KindArray, int(a.Size())); ok {
			return dst, nil
		}
	}
	return a.appendFlat(dst)
}

var spareBytes spare.List[[]byte]

// batch returns the record batch of appendFlat, which shares the memory of a.
func (a *Array) batch() *batch {
	c := batchColumn{typ: a.Layout.ArrowType().ID(), nulls: int(a.Stats.Nulls)}
	switch a.Layout {
	case Code8, Code16, Code32:
		c.typ = a.Layout.codeType().ID()
	case Plain:
		c.typ = arrow.BINARY
	}
	for i, b := range a.buffers() {
		if b != nil {
			c.buffers[i] = b.Bytes()
		}
	}
	r := &batch{rows: a.N, columns: []batchColumn{c}}
	if a.Forms != nil {
		r.columns = append(r.columns, batchColumn{typ: arrow.INT8, buffers: [3][]byte{nil, bytesOf(a.Forms)}})
	}
	keys, vals := a.metadata()
	for i, key := range keys {
		r.meta = append(r.meta, key, vals[i])
	}
	return r
}

// AppendDict appends the frame of d.
func (p *Packer) AppendDict(dst []byte, d *Dict) ([]byte, error) {
	if d.paged != nil {
		return append(dst, d.paged...), nil
	}
	off, text := d.Text()
	size := len(text) + 8*d.n
	if size < minPagedBytes || d.n > mostPackedRows {
		frame, err := d.AppendBytes(nil)
		return AppendPacked(dst, frame), err
	}
	r := &batch{rows: d.n, columns: []batchColumn{
		{typ: arrow.BINARY, buffers: [3][]byte{nil, bytesOf(off), text}},
		{typ: arrow.UINT32, late: func() []byte { return bytesOf(d.Rank()) }},
	}}
	isPacked := false
	err := p.each(2, func(i int) error { // sorts the strings while they are compressed
		if i == 0 {
			d.Rank()
		} else {
			dst, isPacked = r.appendFrame(slices.Grow(dst, size/2), p, KindDict, size)
		}
		return nil
	})
	if isPacked || err != nil {
		return dst, err
	}
	return d.AppendBytes(dst)
}

// symbolsFor returns the symbols for some strings: the latest, if they compress these just as they
// did their own. To learn new ones takes as long as to encode some megabytes.
func (p *Packer) symbolsFor(off []int32, text []byte) *symbolIndex {
	const largeText, tolerance = 1 << 20, 0.03
	w := symbolWindows.Get()
	defer symbolWindows.Put(w)
	var learned *symbolIndex
	learn := func() {
		learned = learnSymbols(w, off, text)
		if len(text) >= largeText && learned.ratio < 1 {
			p.symbols.Store(learned)
		}
	}
	p.first.Do(learn)
	if learned != nil {
		return learned
	}
	if x := p.symbols.Load(); x != nil && math.Abs(w.ratio(x, off, text)-x.ratio) < tolerance*x.ratio {
		return x
	}
	learn()
	return learned
}

// appendSymbols appends the symbol table of some strings, and then their blocks.
func (p *Packer) appendSymbols(dst []byte, off []int32, text []byte) ([]byte, error) {
	const pieceBytes = 256 << 10 // the text that a goroutine takes at a time
	x := p.symbolsFor(off, text)
	var table []byte
	for _, s := range x.table[256:x.n] {
		table = append(append(table, s[maxSymbol]), s[:s[maxSymbol]]...)
	}
	dst = append(binary.AppendUvarint(dst, uint64(len(table))), table...)
	blocks := (len(off) - 1 + packedBlock - 1) / packedBlock
	pieces := make([]*[]byte, min(blocks, 1+len(text)/pieceBytes))
	err := p.each(len(pieces), func(i int) error {
		w, piece := symbolWindows.Get(), spareBytes.Get()
		defer symbolWindows.Put(w)
		*piece, pieces[i] = slices.Grow((*piece)[:0], int(x.ratio*pieceBytes)), piece
		for b := i * blocks / len(pieces); b < (i+1)*blocks/len(pieces); b++ {
			*piece = w.appendBlock(*piece, x, off[b*packedBlock:min((b+1)*packedBlock+1, len(off))], text)
		}
		return nil
	})
	if err != nil {
		return dst, err
	}
	for _, piece := range pieces {
		dst = appendDoubling(dst, *piece)
		spareBytes.Put(piece)
	}
	return dst, nil
}
