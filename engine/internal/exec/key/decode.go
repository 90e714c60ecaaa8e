package key

import (
	"math"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/kernel"
)

// Decoder turns the codes of keys back into values, for one reader.
type Decoder struct {
	// AsIDs says for the first keys whether they become the ids of their strings, as INTs. An Encoder
	// takes these in place of the strings, for a component with the same Strings. Keys with a wide
	// component stay strings, because it has no ids.
	AsIDs []bool
	uuids [][]UUID // by key, the memory of the arrays that are reused
	codes []uint64
}

// Decode sets out to the values of key i in the records that start at off and have stride words. In
// a packed layout, they begin with their keys. In a dense layout, first is the index of the first
// record, and recs may be nil.
func (d *Decoder) Decode(l *Layout, i int, recs []uint64, off []uint32, stride, first int, out *vector.Vec) {
	if a := d.UUIDs(l, i, recs, off); a != nil {
		vector.Load(out, a, 0, a.N, nil)
		return
	}
	c := &l.Comps[i]
	d.codes = Resize(d.codes, len(off))
	if l.Dense {
		// The offsets are multiples of stride, so a multiplication divides them exactly.
		inverse, codes := math.MaxUint32/uint64(stride)+1, d.codes[:len(off)]
		for r, o := range off {
			codes[r] = uint64(o)*inverse>>32 + uint64(first)
		}
		if len(l.Comps) > 1 {
			n := uint32(c.codes())
			for r, slot := range codes {
				codes[r] = uint64(uint32(slot) / c.mult % n)
			}
		}
	} else {
		mask := uint64(math.MaxUint64)
		if c.bits < 64 {
			mask = 1<<c.bits - 1
		}
		w := recs[c.word:]
		for r, o := range off {
			d.codes[r] = w[o] >> (c.shift & 63) & mask
		}
	}
	if i < len(d.AsIDs) && d.AsIDs[i] && !c.uuids {
		c = &Component{typ: column.Int, nullable: c.nullable}
	}
	c.values(d.codes, out)
	if c.split {
		w := recs[c.nullWord:]
		for r, o := range off {
			if w[o]>>(c.nullShift&63)&1 != 0 {
				out.SetNull(r)
			}
		}
	}
}

// values sets out to the values of codes.
func (c *Component) values(codes []uint64, out *vector.Vec) {
	switch c.typ {
	case column.Float:
		out.Reset(c.typ, len(codes))
		for r, code := range codes {
			out.Float[r] = math.Float64frombits(code ^ floatNull)
			if code == 0 {
				out.Float[r] = 0
				out.SetNull(r)
			}
		}
		return
	case column.String:
		c.strings(codes, out)
	case column.Bool:
		out.Reset(c.typ, len(codes))
		for r, code := range codes {
			out.Bool[r] = code-c.base() == 1
		}
	default:
		out.Reset(c.typ, len(codes))
		lo := uint64(c.lo) - c.base()
		if c.split {
			lo = 0
		}
		for r, code := range codes {
			out.Int[r] = int64(code + lo)
		}
	}
	if !c.nullable || c.split || !slices.Contains(codes, 0) {
		return
	}
	null := out.Nulls()[:len(codes)]
	for r, code := range codes { // a branch would often be mispredicted
		null[r] = code == 0
	}
	if c.typ == column.Int {
		kernel.Fill(out.Int, out.Int, null, 0)
	}
}

// base returns the code of lo.
func (c *Component) base() uint64 {
	if c.nullable {
		return 1
	}
	return 0
}

// strings sets out to codes of the base dictionary if it has all strings, and otherwise to plain
// strings.
func (c *Component) strings(codes []uint64, out *vector.Vec) {
	base := c.base()
	dictCodes := c.ids.known()
	largest := uint64(0)
	for _, code := range codes {
		largest = max(largest, code)
	}
	if largest < dictCodes+base && dictCodes > 0 {
		out.SetDict(c.ids.latest, len(codes))
		for r, code := range codes {
			out.Code[r] = uint32(code) - uint32(base)&uint32(-code>>63) // 0 for NULL, without a branch
		}
		return
	}
	out.Reset(column.String, len(codes))
	c.ids.values(out.Str, codes, base)
	if !c.ids.binary {
		return
	}
	vector.Prefetch(out.Str)
	for r := range codes {
		if binary := out.Str[r]; len(binary) >= kernel.UUIDBytes {
			out.Str[r] = stringOf(appendText(out.Allocate(max(len(binary), kernel.UUIDText))[:0], binary))
		}
	}
}
