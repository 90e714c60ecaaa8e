package group

import (
	"math"
	"math/bits"
	"slices"

	"github.com/eau2db/eau2/engine/internal/exec/key"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// merge merges the records of p with the same key into one, in r.table. It may instead emit a
// record that is alone in its group.
func (r *reader) merge(p *morsel) error {
	r.emptyTable(p)
	all := wordsIn(p.blocks) / p.stride
	filter, alone := r.unique && all <= maxFiltered, 0
	if filter {
		r.findRepeated(p, all)
	}
	hashes := r.hashes
	for _, b := range p.blocks {
		for recs := range slices.Chunk(b, vector.Size*p.stride) {
			if err := r.ctx.Err(); err != nil {
				return err
			}
			n := len(recs) / p.stride
			r.off, r.some = key.Resize(r.off, n), key.Resize(r.some, n)
			if filter {
				r.sortOut(hashes[:n], p.stride)
				hashes, alone = hashes[n:], alone+len(r.off)
			} else {
				for i := range r.some {
					r.some[i] = uint32(i * p.stride)
				}
				r.off = r.off[:0]
			}
			if err := r.mergeSome(p, recs); err != nil {
				return err
			}
			if err := r.emit(p.layout, recs); err != nil {
				return err
			}
		}
	}
	r.unique = 8*(alone+r.table.count) > 7*all
	return nil
}

// emptyTable prepares r.table for the records of p.
func (r *reader) emptyTable(p *morsel) {
	t := &r.table
	if t.stride != p.stride || t.words != p.Words {
		r.memory.Free(t.bytes())
		*t = table{words: p.Words, stride: p.stride, memory: &r.memory}
		r.keys = make([][]uint64, p.Words)
	}
	t.empty()
}

// maxFiltered is the number of records up to which their filter stays in the cache.
const maxFiltered = 1 << 16

// findRepeated sets r.hashes to those of the n records of p, and makes r.seen a filter for them. A
// hash has a bit in the lower half of a word that says that it was seen, and one in the upper half
// if it was seen again.
func (r *reader) findRepeated(p *morsel, n int) {
	r.hashes, r.seen = key.Resize(r.hashes, n), key.Resize(r.seen, 1<<bits.Len(uint(n/2)))
	at, seen := 0, r.seen
	for _, b := range p.blocks {
		at += len(hashRecords(r.hashes[at:], b, p.Words, p.stride))
	}
	clear(seen)
	for _, h := range r.hashes {
		word, bit := &seen[h>>5&uint64(len(seen)-1)], uint64(1)<<(h&31)
		*word |= bit | *word&bit<<32
	}
}

// sortOut sets r.off to the starts of the records that are surely alone in their groups, and r.some
// to those of the others.
func (r *reader) sortOut(hashes []uint64, stride int) {
	seen, off, some, n := r.seen, r.off, r.some, 0
	for i, h := range hashes {
		off[i-n], some[n] = uint32(i*stride), uint32(i*stride)
		n += int(seen[h>>5&uint64(len(seen)-1)] >> (32 + h&31) & 1)
	}
	r.off, r.some = off[:len(hashes)-n], some[:n]
}

// mergeSome merges the records at r.some into r.table.
func (r *reader) mergeSome(p *morsel, recs []uint64) error {
	if len(r.some) == 0 {
		return nil
	}
	for w := range r.keys {
		r.keys[w] = key.Resize(r.keys[w], len(r.some))
		keys, words := r.keys[w], recs[w:]
		for i, o := range r.some {
			keys[i] = words[o]
		}
	}
	r.many = key.Resize(r.many, len(r.some))
	if err := r.table.find(r.keys, r.many); err != nil {
		return err
	}
	for _, f := range r.a.active {
		r.a.mergeAll(f, r.table.recs[p.Words:], r.many, recs[p.Words:], r.some)
	}
	return nil
}

// mergeAll merges the accumulator f of several records into others: that of the state at
// src[from[i]] into that at dst[to[i]]. It saves a call for each record of the usual accumulators.
func (a *Aggregation) mergeAll(f accumulator, dst []uint64, to []uint32, src []uint64, from []uint32) {
	d, s, from := dst[f.start():], src[f.start():], from[:len(to)]
	switch f.(type) {
	case *countRows, *countValues, *sumInt, *sumProductInt:
		for i, o := range to {
			d[o] += s[from[i]]
		}
	case *extreme:
		for i, o := range to {
			d[o] = max(d[o], s[from[i]])
		}
	case *sumFloat, *sumProduct:
		for i, o := range to {
			addPair(d[o:], math.Float64frombits(s[from[i]]), math.Float64frombits(s[from[i]+1]))
		}
	default:
		for i, o := range to {
			f.merge(a, dst[o:], src[from[i]:])
		}
	}
}
