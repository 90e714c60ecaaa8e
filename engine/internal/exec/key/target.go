package key

import "github.com/eau2db/eau2/internal/kernel"

// target takes the codes of a component, in every encoded form. The code of a value is the value
// plus add.
type target interface {
	i8(v []int8, add uint64)
	i16(v []int16, add uint64)
	i32(v []int32, add uint64)
	i64(v []int64, add uint64)
	u8(v []uint8, add uint64)
	u16(v []uint16, add uint64)
	u32(v []uint32, add uint64)
}

// target32 adds codes, times mult, to dense indexes.
type target32 struct {
	dst        []uint32
	mult       uint32
	accumulate bool
}

func (t *target32) i8(v []int8, add uint64)    { affine(t, v, add) }
func (t *target32) i16(v []int16, add uint64)  { affine(t, v, add) }
func (t *target32) i32(v []int32, add uint64)  { affine(t, v, add) }
func (t *target32) i64(v []int64, add uint64)  { affine(t, v, add) }
func (t *target32) u8(v []uint8, add uint64)   { affine(t, v, add) }
func (t *target32) u16(v []uint16, add uint64) { affine(t, v, add) }
func (t *target32) u32(v []uint32, add uint64) { affine(t, v, add) }

func affine[T kernel.Integer](t *target32, v []T, add uint64) {
	if t.accumulate {
		kernel.AffineAdd32(t.dst, v, t.mult, uint32(add)*t.mult)
	} else {
		kernel.Affine32(t.dst, v, t.mult, uint32(add)*t.mult)
	}
}

// target64 adds codes, shifted, to a word of packed keys.
type target64 struct {
	dst   []uint64
	shift uint
}

func (t *target64) i8(v []int8, add uint64)    { kernel.ShiftAdd64(t.dst, v, t.shift, add<<t.shift) }
func (t *target64) i16(v []int16, add uint64)  { kernel.ShiftAdd64(t.dst, v, t.shift, add<<t.shift) }
func (t *target64) i32(v []int32, add uint64)  { kernel.ShiftAdd64(t.dst, v, t.shift, add<<t.shift) }
func (t *target64) i64(v []int64, add uint64)  { kernel.ShiftAdd64(t.dst, v, t.shift, add<<t.shift) }
func (t *target64) u8(v []uint8, add uint64)   { kernel.ShiftAdd64(t.dst, v, t.shift, add<<t.shift) }
func (t *target64) u16(v []uint16, add uint64) { kernel.ShiftAdd64(t.dst, v, t.shift, add<<t.shift) }
func (t *target64) u32(v []uint32, add uint64) { kernel.ShiftAdd64(t.dst, v, t.shift, add<<t.shift) }
