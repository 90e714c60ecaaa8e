package vector

import (
	"sync"
	"unsafe"
)

const (
	minBlock = 1 << 10
	maxBlock = 1 << 15
	minTail  = 32 // a block with less space than this is full
	maxExtra = maxBlock / 8
)

// maxPooled is the number of blocks that a vector takes from the pool for a batch.
const maxPooled = 8

type textBlock [maxBlock]byte

var textBlocks = sync.Pool{New: func() any { return new(textBlock) }}

// Tail returns an empty slice with some capacity. Append a value to it and store it with SetTail:
// the strings of many rows then share a block of memory. Only Recycle lets blocks be reused.
// Otherwise strings can be kept as long as needed.
func (v *Vec) Tail() []byte {
	if cap(v.text)-len(v.text) < minTail+v.extra {
		v.newBlock(v.extra)
	}
	return v.text[len(v.text):]
}

// newBlock begins a block of at least n bytes, which must be at most maxBlock.
func (v *Vec) newBlock(n int) {
	if !v.recycles || len(v.pooled) == maxPooled {
		v.text = make([]byte, 0, min(max(2*cap(v.text), minBlock+n), maxBlock))
		return
	}
	block := textBlocks.Get().(*textBlock)
	v.text, v.pooled = block[:0], append(v.pooled, block)
}

// Allocate returns n bytes for strings of v, from the blocks of Tail. The caller must set them all.
func (v *Vec) Allocate(n int) []byte {
	if n > maxExtra {
		return make([]byte, n)
	}
	if cap(v.text)-len(v.text) < n {
		v.newBlock(n)
	}
	start := len(v.text)
	v.text = v.text[:start+n]
	return v.text[start : start+n : start+n]
}

// Recycle says that nothing refers to the strings that v got since its last Reset. Their memory is
// then used again while it is in the processor's cache, and the garbage collector has no work.
func (v *Vec) Recycle() {
	clear(v.Str) // a row that is NULL later keeps its string
	v.recycles = true
	for i, block := range v.pooled {
		textBlocks.Put(block)
		v.text, v.pooled[i] = nil, nil
	}
	v.pooled = v.pooled[:0]
}

// SetTail sets row i of a STRING vector to the bytes of b, which must have begun as the result of
// Tail. b must not change afterwards.
func (v *Vec) SetTail(i int, b []byte) {
	v.Str[i] = unsafe.String(unsafe.SliceData(b), len(b))
	if tail := v.text[len(v.text):]; cap(b) == cap(tail) && unsafe.SliceData(b) == unsafe.SliceData(tail) {
		v.text = v.text[:len(v.text)+len(b)]
	} else {
		v.extra = min(cap(b), maxExtra)
	}
}
