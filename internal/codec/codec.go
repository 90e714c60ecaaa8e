package codec

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math"
)

var errCut = errors.New("a value is cut off or too large")

// AppendText appends the length of s and s.
func AppendText[T string | []byte](b []byte, s T) []byte {
	return append(binary.AppendUvarint(b, uint64(len(s))), s...)
}

// AppendFlag appends one byte: 1 for true, 0 for false.
func AppendFlag(b []byte, flag bool) []byte {
	if flag {
		return append(b, 1)
	}
	return append(b, 0)
}

// Reader reads values from the front of B. It keeps its first error. After an error B is empty, and
// all methods return zeros.
type Reader struct {
	B   []byte // the unread input
	Err error
}

// Fail ends the reading with err, unless there was an error before.
func (r *Reader) Fail(err error) {
	if r.Err == nil {
		r.Err = err
	}
	r.B = nil
}

// Failf calls Fail with an error that fmt.Errorf makes.
func (r *Reader) Failf(format string, args ...any) {
	if r.Err == nil {
		r.Fail(fmt.Errorf(format, args...))
	}
}

// End returns the first error. Bytes that are left are an error, too.
func (r *Reader) End() error {
	if len(r.B) > 0 {
		r.Failf("%d bytes too many", len(r.B))
	}
	return r.Err
}

// take returns the next n bytes, or nil if there are fewer.
func (r *Reader) take(n uint64) []byte {
	if n > uint64(len(r.B)) {
		r.Fail(errCut)
		return nil
	}
	b := r.B[:n]
	r.B = r.B[n:]
	return b
}

// Next reads n bytes. They share the memory of B, and are nil if there are fewer.
func (r *Reader) Next(n int) []byte { return r.take(uint64(n)) }

// Text reads a string that AppendText wrote.
func (r *Reader) Text() string { return string(r.Bytes()) }

// Bytes is Text without a copy.
func (r *Reader) Bytes() []byte { return r.take(r.Uvarint()) }

// Byte reads a byte.
func (r *Reader) Byte() byte {
	if b := r.take(1); b != nil {
		return b[0]
	}
	return 0
}

// Flag reads a flag that AppendFlag wrote.
func (r *Reader) Flag() bool { return r.Count(1) == 1 }

// Uint64 reads eight bytes, little-endian.
func (r *Reader) Uint64() uint64 {
	if b := r.take(8); b != nil {
		return binary.LittleEndian.Uint64(b)
	}
	return 0
}

// Varint reads a number that binary.AppendVarint wrote.
func (r *Reader) Varint() int64 {
	n, size := binary.Varint(r.B)
	r.skip(size)
	return n
}

// Uvarint reads a number that binary.AppendUvarint wrote.
func (r *Reader) Uvarint() uint64 {
	n, size := binary.Uvarint(r.B)
	r.skip(size)
	return n
}

// skip moves past a varint. Its size is not positive if it could not be read.
func (r *Reader) skip(size int) {
	if size <= 0 {
		r.Fail(errCut)
		return
	}
	r.B = r.B[size:]
}

// Size reads an unsigned varint that fits into an int64.
func (r *Reader) Size() int64 { return int64(r.upTo(math.MaxInt64)) }

// Count reads an unsigned varint from 0 to most.
func (r *Reader) Count(most int) int { return int(r.upTo(uint64(most))) }

func (r *Reader) upTo(most uint64) uint64 {
	n := r.Uvarint()
	if n > most {
		r.Failf("the number %d, where at most %d is possible", n, most)
		return 0
	}
	return n
}
