package column

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"sync/atomic"

	"github.com/eau2db/eau2/internal/kernel"
	"github.com/eau2db/eau2/internal/system/task"
)

// readStrings returns the offsets and the text of some strings. Without symbols, it reads the text
// from from, unless it needs all.
func (u *Unpacker) readStrings(p *Packed, s span, from io.ReaderAt) (off []int32, text []byte, err error) {
	lo, hi := s.bounds()
	wholeBlocks := lo%packedBlock == 0 && (hi%packedBlock == 0 || hi == p.rows)
	if s.rows == nil && (s.n == p.rows || p.paged && wholeBlocks) {
		return u.blocksOfStrings(p, s)
	}
	return u.someStrings(p, s.list(), from)
}

// blocksOfStrings is readStrings for whole blocks. Without symbols, these must be all.
func (u *Unpacker) blocksOfStrings(p *Packed, s span) (off []int32, text []byte, err error) {
	c, blocks, first := &p.columns[0], (s.n+packedBlock-1)/packedBlock, p.starts[s.lo/packedBlock]
	size := int(p.starts[s.lo/packedBlock+blocks] - first)
	off, _ = values[int32](u.buffer(0, 4*(s.n+1)), s.n+1)
	off[0], text = 0, u.text
	if text == nil {
		text = u.buffer(textBuffer, size)
	}
	if u.text == nil && !p.paged {
		if text, err = textReader().DecodeAll(c.zipped, text[:0]); err != nil || len(text) != size {
			return nil, nil, fmt.Errorf("%w: a text of %d bytes instead of %d: %v", ErrCorrupt, len(text), size, err)
		}
	}
	return off, text, u.inParallel(blocks, func(lo, hi int) error {
		lo, hi = lo*packedBlock, min(hi*packedBlock, s.n)
		return p.eachBlock(c, span{lo: s.lo + lo, n: hi - lo}, func(b *blockRows) {
			from, to, ends := p.starts[b.index]-first, p.starts[b.index+1]-first, off[lo+b.at+1:][:b.n]
			readWanted(b, ends)
			ends[0] += int32(from)
			kernel.PrefixSums(ends)
			if int64(ends[b.n-1]) != to {
				b.Failf("the strings of block %d have other lengths", b.index)
			} else if u.text == nil && p.paged {
				p.decodeBlock(b, text[from:to])
			}
		})
	})
}

// decodeBlock fills text with all strings of a block, whose lengths have been read.
func (p *Packed) decodeBlock(b *blockRows, text []byte) {
	skipBlock(&b.Reader)
	if codes := b.Bytes(); p.symbols.decode(text, codes, 0, 2*len(codes)/3) != len(text) {
		b.Failf("the symbols of block %d have another length", b.index)
	}
}

// inParallel calls f for consecutive parts of n blocks, with as many goroutines as Threads allows.
func (u *Unpacker) inParallel(n int, f func(lo, hi int) error) error {
	if u.Threads == nil {
		return f(0, n)
	}
	const step = 32
	var g task.Group
	var next atomic.Int64
	work := func(before func()) (err error) {
		for lo := int(next.Add(step) - step); lo < n && err == nil; lo = int(next.Add(step) - step) {
			before()
			err = f(lo, min(lo+step, n))
		}
		return err
	}
	threads := 1
	err := task.Run(func() error {
		return work(func() {
			for ; threads < min(u.Threads(), n/step); threads++ {
				g.Go(func() error { return work(func() {}) })
			}
		})
	})
	return errors.Join(err, g.Wait())
}

// someStrings is readStrings for single rows.
func (u *Unpacker) someStrings(p *Packed, rows []int32, from io.ReaderAt) (off []int32, text []byte, err error) {
	const slack = 4 * len(symbol{}) // spare capacity lets symbols be decoded faster
	var plain []byte                // the text from the first to the last row, if there are no symbols
	var first int64
	if !p.paged && len(rows) > 0 {
		first = p.TextOffset(int(rows[0]))
		if plain = make([]byte, p.TextOffset(int(rows[len(rows)-1])+1)-first); len(plain) > 0 {
			if _, err := from.ReadAt(plain, first); err != nil {
				return nil, nil, err
			}
		}
	}
	off, _ = values[int32](u.buffer(0, 4*(len(rows)+1)), len(rows)+1)
	off[0], text = 0, u.buffer(textBuffer, slack+int(p.textLen()*int64(len(rows))/int64(p.rows)*9/8))[:0]
	var lengths [packedBlock]uint32
	var starts [packedBlock + 1]uint32 // each string's offset in the block's text or codes
	err = p.eachBlock(&p.columns[0], spanOf(rows), func(b *blockRows) {
		sizes := b.next()
		kernel.PickInts(lengths[:], sizes, b.n, b.rows, int32(b.index*packedBlock))
		var codes []byte
		if p.paged {
			sizes = b.next()
			codes = b.Bytes()
		}
		kernel.UnpackInts(starts[1:b.n+1], sizes)
		kernel.PrefixSums(starts[1 : b.n+1])
		for i, row := range b.rows {
			k, n := uint32(row)%packedBlock, int(lengths[i])
			if len(text)+n > mostPackedText {
				b.Failf("too much text")
				return
			}
			text = slices.Grow(text, n+slack)
			if !p.paged {
				copy(text[len(text):][:n], plain[p.starts[b.index]+int64(starts[k])-first:])
			} else if p.symbols.decode(text[len(text):cap(text)], codes, int(starts[k]), int(starts[k+1]-starts[k])) != n {
				b.Failf("the symbols of row %d have another length", row)
			}
			text = text[:len(text)+n]
			off[b.at+i+1] = int32(len(text))
		}
	})
	if u.Reuse {
		u.buffers[textBuffer] = text
	}
	return off, text, err
}
