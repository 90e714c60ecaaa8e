package column

import (
	"encoding/binary"
	"math"
	"math/bits"
	"slices"

	"github.com/apache/arrow-go/v18/arrow"

	"github.com/eau2db/eau2/internal/codec"
	"github.com/eau2db/eau2/internal/kernel"
)

// sparseRows is the mean distance of rows from which the processor does not foresee their reads.
const sparseRows = 32

// readNumbers fills a buffer with some rows of a column of numbers. valid is their bitmap, or nil.
func (p *Packed) readNumbers(c *packedColumn, s span, buffer, valid []byte) error {
	if lo, hi := s.bounds(); s.n*sparseRows < hi-lo {
		c.prefetch(s.rows)
	}
	switch {
	case c.typ == arrow.FIXED_SIZE_BINARY:
		return p.readUUIDs(c, s, uuidsIn(buffer))
	case c.typ == arrow.FLOAT64:
		return p.readFloats(c, s, buffer, valid)
	case c.width == 1:
		return readIntegers[int8](p, c, s, buffer, valid)
	case c.width == 2:
		return readIntegers[int16](p, c, s, buffer, valid)
	case c.width == 4:
		return readIntegers[int32](p, c, s, buffer, valid)
	}
	return readIntegers[int64](p, c, s, buffer, valid)
}

func readIntegers[T int8 | int16 | int32 | int64](p *Packed, c *packedColumn, s span, buffer, valid []byte) error {
	numbers, _ := values[T](buffer, s.n)
	err := p.eachBlock(c, s, func(b *blockRows) { readWanted(b, numbers[b.at:]) })
	zeroNulls(numbers, valid)
	return err
}

var divisors = func() (all [len(powersOfTen)]kernel.Divisor) {
	for i, scale := range powersOfTen {
		all[i] = kernel.NewDivisor(scale)
	}
	return all
}()

func (p *Packed) readFloats(c *packedColumn, s span, buffer, valid []byte) error {
	floats, _ := values[float64](buffer, s.n)
	err := p.eachBlock(c, s, func(b *blockRows) {
		to, scale := floats[b.at:][:b.wanted], powersOfTen[c.digits]
		if b.rows == nil {
			kernel.UnpackScaled(to, b.next(), &divisors[c.digits])
			return
		}
		readWanted(b, b.block[:])
		for i, x := range b.block[:len(to)] {
			to[i] = float64(x) / scale
		}
	})
	zeroNulls(floats, valid)
	c.odd.patch(floats, s)
	return err
}

// zeroNulls clears the values of the NULL rows, for which a block has those of their neighbours.
func zeroNulls[T number](v []T, valid []byte) {
	if valid == nil {
		return
	}
	for ; len(v) >= 64; v, valid = v[64:], valid[8:] {
		word, nulls := (*[64]T)(v), ^binary.LittleEndian.Uint64(valid)
		for ; nulls != 0; nulls &= nulls - 1 {
			word[bits.TrailingZeros64(nulls)%64] = 0
		}
	}
	eachNull(valid, 0, len(v), func(i int) { v[i] = 0 })
}

// exceptions are the rows and the bits of the FLOATs of a column that are not decimals.
type exceptions struct {
	all  []byte
	rest []byte // the exceptions from row next on
	next int
}

// readExceptions moves past those of a column of n rows.
func readExceptions(r *codec.Reader, n int) exceptions {
	count := r.Count(n)
	all := r.B
	for ; count > 0 && r.Err == nil; count-- {
		r.Count(n - 1)
		r.Uint64()
	}
	all = all[:len(all)-len(r.B)]
	return exceptions{all: all, rest: all}
}

// patch sets the exceptions among floats, which are the rows of s.
func (e *exceptions) patch(floats []float64, s span) {
	lo, hi := s.bounds()
	if lo < e.next {
		e.rest = e.all
	}
	e.next = hi
	for r := (codec.Reader{B: e.rest}); len(r.B) > 0; e.rest = r.B {
		row, x := r.Count(math.MaxInt32), math.Float64frombits(r.Uint64())
		if row >= hi {
			return
		}
		if s.rows == nil && row >= lo {
			floats[row-lo] = x
		}
		for i, _ := slices.BinarySearch(s.rows, int32(row)); i < len(s.rows) && int(s.rows[i]) == row; i++ {
			floats[i] = x
		}
	}
}
