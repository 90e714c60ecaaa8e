package eval

import (
	"encoding/binary"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// logic is AND or OR. The first argument that is false (AND) or true (OR) decides a row. Later
// arguments are evaluated only for the rows that are not decided yet.
type logic struct {
	or        bool
	safe      bool // the arguments cannot fail, so all may see all rows
	args      []node
	out       vector.Vec
	sub       vector.Batch
	undecided []int32 // rows not decided yet
}

func (n *logic) eval(b *vector.Batch) (*vector.Vec, error) {
	size := b.Len()
	n.out.Reset(column.Bool, size)
	fillBools(n.out.Bool, !n.or)
	if n.safe {
		return &n.out, n.combine(b)
	}
	n.undecided = allRows(n.undecided, size)
	for _, a := range n.args {
		if len(n.undecided) == 0 {
			break
		}
		v, err := a.eval(subset(b, &n.sub, n.undecided))
		if err != nil {
			return nil, err
		}
		n.merge(v)
	}
	return &n.out, nil
}

// combine evaluates all arguments for all rows. While a row is NULL, its value in out is that of a
// row that is not decided.
func (n *logic) combine(b *vector.Batch) error {
	out := asBytes(n.out.Bool)
	neutral := byte(bit64(!n.or))
	for _, a := range n.args {
		v, err := a.eval(b)
		if err != nil {
			return err
		}
		vals := asBytes(v.Bool)[:len(out)]
		switch {
		case v.Null != nil:
			null := asBytes(n.out.Nulls())[:len(out)]
			for i, isNull := range asBytes(v.Null)[:len(out)] {
				null[i] |= isNull
				decides := (vals[i] ^ neutral) &^ isNull
				out[i] ^= decides & (out[i] ^ neutral ^ 1)
			}
		default:
			combineBytes(out, vals, n.or)
		}
	}
	if n.out.Null != nil {
		for i, null := range asBytes(n.out.Null)[:len(out)] {
			asBytes(n.out.Null)[i] = null &^ (out[i] ^ neutral)
		}
	}
	return nil
}

// combineBytes applies OR or else AND to out and vals, a word at a time.
func combineBytes(out, vals []byte, or bool) {
	flip := bit64(or) - 1 // x AND y is NOT (NOT x OR NOT y)
	for ; len(out) >= 8 && len(vals) >= 8; out, vals = out[8:], vals[8:] {
		x, y := binary.LittleEndian.Uint64(out), binary.LittleEndian.Uint64(vals)
		binary.LittleEndian.PutUint64(out, ((x^flip)|(y^flip))^flip)
	}
	for i, y := range vals {
		out[i] = ((out[i] ^ byte(flip)) | (y ^ byte(flip))) ^ byte(flip)
	}
}

// fillBools sets all of dst to x.
func fillBools(dst []bool, x bool) {
	if len(dst) > 0 {
		dst[0] = x
	}
	for n := 1; n < len(dst); n *= 2 {
		copy(dst[n:], dst[:n])
	}
}

// asBytes returns b as bytes of 0 and 1.
func asBytes(b []bool) []byte { return reinterpret[byte](b) }

// merge applies the value of an argument to the undecided rows.
func (n *logic) merge(v *vector.Vec) {
	left := 0
	if v.Null == nil && n.out.Null == nil {
		rows, out := n.undecided, n.out.Bool
		for k, row := range rows {
			rows[left], out[row] = row, v.Bool[k]
			left += int(bit(v.Bool[k] != n.or)) // a branch would often be mispredicted
		}
		n.undecided = rows[:left]
		return
	}
	for k, row := range n.undecided {
		n.undecided[left] = row
		switch {
		case v.Null != nil && v.Null[k]:
			n.out.Nulls()[row] = true
			left++
		case v.Bool[k] != n.or:
			left++
		default:
			n.out.Bool[row] = n.or
			if n.out.Null != nil {
				n.out.Null[row] = false
			}
		}
	}
	n.undecided = n.undecided[:left]
}

// subset returns the given rows of b: b itself if these are all its rows, otherwise sub.
func subset(b, sub *vector.Batch, rows []int32) *vector.Batch {
	if len(rows) == b.Len() {
		return b
	}
	sub.Sub(b, rows)
	return sub
}

// allRows returns the numbers 0 to n-1, in the memory of s.
func allRows(s []int32, n int) []int32 {
	s = grow(s, n)
	for i := range s {
		s[i] = int32(i)
	}
	return s
}

// not is the three-valued NOT.
type not struct {
	x   node
	out vector.Vec
}

func (n *not) eval(b *vector.Batch) (*vector.Vec, error) {
	v, err := n.x.eval(b)
	if err != nil {
		return nil, err
	}
	n.out.Reset(column.Bool, b.Len())
	for i, t := range v.Bool {
		n.out.Bool[i] = !t
	}
	n.out.AddNulls(v.Null)
	n.out.Const = v.Const
	return &n.out, nil
}

// isNull is IS NULL or IS NOT NULL.
type isNull struct {
	x      node
	negate bool
	out    vector.Vec
}

func (n *isNull) eval(b *vector.Batch) (*vector.Vec, error) {
	v, err := n.x.eval(b)
	if err != nil {
		return nil, err
	}
	n.out.Reset(column.Bool, b.Len())
	if v.Null == nil {
		fillBools(n.out.Bool, n.negate)
	}
	for i, null := range v.Null {
		n.out.Bool[i] = null != n.negate
	}
	n.out.Const = v.Const
	return &n.out, nil
}
