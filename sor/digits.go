package sor

import (
	"math/bits"
	"unsafe"

	"github.com/eau2db/eau2/internal/kernel"
)

type digits struct {
	kernel.Digits
	zeros bool // some text may have a leading zero
}

// gather takes the texts of n fields. The first text begins two bytes after place[0] and ends at
// place[1]. The positions of each further text are stride elements after those of the one before.
func (d *digits) gather(t text, place []uint32, stride, n int) {
	_ = place[(n-1)*stride+1]
	p := unsafe.Pointer(unsafe.SliceData(place))
	clear(d.Bad[:(n+7)/8])
	d.zeros = false
	for i := range n {
		slots := (*[2]uint32)(unsafe.Add(p, i*4*stride))
		end := slots[1]
		length := end - slots[0] - 2
		if length-1 >= 16 {
			d.Bad[i>>3&(len(d.Bad)-1)] |= 1 << (i & 7)
		}
		if bits.ReverseBytes16(uint16(t.load(slots[0]+2)))-('0'<<8|'0') <= 9 {
			d.zeros = true
		}
		k := i & (vectorRows - 1)
		d.Low[k], d.High[k], d.Length[k] = t.load(end-8), t.load(end-16), uint64(length)
	}
}

type decimals struct{ kernel.Decimals }

// gather takes the texts of n fields, as digits.gather does. Those with a plus or a leading zero
// are Bad, too, because they may be codes.
func (d *decimals) gather(t text, place []uint32, stride, n int) {
	_ = place[(n-1)*stride+1]
	p := unsafe.Pointer(unsafe.SliceData(place))
	clear(d.Bad[:(n+7)/8])
	for i := range n {
		slots := (*[2]uint32)(unsafe.Add(p, i*4*stride))
		s, e := slots[0]+2, slots[1]
		scales := &powers
		if c := t.byte(s); c == '-' || c == '+' {
			s++
			if c == '-' {
				scales = &negativePowers
			} else {
				d.Bad[i>>3&(len(d.Bad)-1)] |= 1 << (i & 7)
			}
		}
		x := t.load(s) ^ '.'*ones
		x = (x - ones) &^ x & highs // the lowest set bit is right; others may not be
		point := min(s+uint32(bits.TrailingZeros64(x)>>3), e)
		whole, fract := point-s, uint32(0)
		if point < e {
			fract = e - point - 1
		}
		k := i & (vectorRows - 1)
		if whole+fract-1 >= 16 || fract > 8 || point < e && t.byte(point) != '.' || t.load(s)&0xf0ff == '0'<<8|'0' && whole > 1 {
			d.Bad[i>>3&(len(d.Bad)-1)] |= 1 << (i & 7)
			whole, fract = 0, 0
		}
		d.Whole[k], d.Fraction[k] = t.load(point-8), t.load(e-8)
		d.WholeDigits[k], d.FractDigits[k] = uint64(whole), uint64(fract)
		d.Scale[k] = scales[fract&15]
	}
}

// Powers of ten up to 1e8, for positive and for negative numbers.
var (
	powers         = [16]float64{1, 1e1, 1e2, 1e3, 1e4, 1e5, 1e6, 1e7, 1e8}
	negativePowers = [16]float64{-1, -1e1, -1e2, -1e3, -1e4, -1e5, -1e6, -1e7, -1e8}
)
