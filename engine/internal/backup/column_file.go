package backup

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"math"
	"slices"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/codec"
)

type hash [sha256.Size]byte

// file is what an index knows of the file of a column.
type file struct {
	size int64
	hash hash
}

func fileOf(content []byte) file { return file{int64(len(content)), sha256.Sum256(content)} }

// name returns that of f within its place.
func (f file) name() string { return columnsDir + "/" + hex.EncodeToString(f.hash[:]) }

var errChecksum = fmt.Errorf("%w: its checksum is wrong", column.ErrCorrupt)

// batchRows is the number of strings that are decoded at a time. It is a multiple of 8.
const batchRows = 4096

// encodeColumn returns the file for an array of the column c.
func encodeColumn(c cluster.Column, a *column.Array) ([]byte, error) {
	var dict *column.DictBuilder
	if a.Type == column.String {
		dict = column.NewDictBuilder(0)
	}
	b := c.Declared.NewBuilder(a.Type, dict)
	if a.Layout == column.Plain { // else the text is copied again as it grows, and by Finish
		b.ReserveText(a.N, int(a.Off[a.N]-a.Off[0]))
	}
	for lo := 0; lo < a.N; lo += batchRows {
		hi := min(lo+batchRows, a.N)
		if isCoded(a) { // else the size of the table's dictionary could affect the layout
			b.AppendArray(plainStrings(a, lo, hi), 0, hi-lo)
		} else {
			b.AppendArray(a, lo, hi)
		}
	}
	a = b.Finish()
	var packedDict []byte
	if isCoded(a) {
		frame, err := dict.Dict().AppendBytes(nil)
		if err != nil {
			return nil, err
		}
		packedDict = column.AppendPacked(nil, frame)
	}
	frame, err := a.AppendBytes(nil)
	if err != nil {
		return nil, err
	}
	content := codec.AppendText(nil, string(packedDict))
	return column.AppendPacked(append(content, make([]byte, padding(len(content)))...), frame), nil
}

// padding returns the number of zeros between n bytes and the array, which is read in place.
func padding(n int) int { return -n & 7 }

func isCoded(a *column.Array) bool { return a.Layout >= column.Code8 && a.Layout <= column.Code32 }

// plainStrings returns some rows of an array with codes. lo must be a multiple of 8.
func plainStrings(a *column.Array, lo, hi int) *column.Array {
	plain := &column.Array{Type: column.String, Layout: column.Plain, N: hi - lo, Off: make([]int32, 1, hi-lo+1)}
	if a.Valid != nil {
		plain.Valid = a.Valid[lo/8:]
	}
	for row := lo; row < hi; row++ {
		plain.Data = append(plain.Data, a.Value(row).Str...)
		plain.Off = append(plain.Off, int32(len(plain.Data)))
	}
	return plain
}

// splitFile returns the dictionary in the file of a column, which may be nil, and its array's frame.
func splitFile(content []byte) (dict *column.Dict, frame []byte, err error) {
	r := codec.Reader{B: content}
	if frame := r.Bytes(); len(frame) > 0 {
		if dict, err = column.ReadDict(slices.Clone(frame)); err != nil { // the copy is aligned
			return nil, nil, err
		}
	}
	zeros := min(padding(len(content)-len(r.B)), len(r.B))
	return dict, r.B[zeros:], nil
}

// decodeColumn reads what encodeColumn wrote, which must have a type and a number of rows.
func decodeColumn(content []byte, typ column.Type, rows int) (*column.Array, error) {
	dict, frame, err := splitFile(content)
	if err != nil {
		return nil, err
	}
	a, err := column.ReadArray(frame, dict)
	if err != nil {
		return nil, err
	}
	return checked(a, typ, rows)
}

// checked returns a, unless it is not what a file with a type and a number of rows can have.
func checked(a *column.Array, typ column.Type, rows int) (*column.Array, error) {
	switch {
	case a.Type != typ || a.N != rows:
		return nil, fmt.Errorf("%w: it has %d rows of %v, not %d of %v", column.ErrCorrupt, a.N, a.Type, rows, typ)
	case a.Layout.IsNested() || slices.ContainsFunc(a.F64, isNotFinite):
		return nil, fmt.Errorf("%w: no backup has such values", column.ErrCorrupt)
	}
	return a, nil
}

// columnRanges reads the file of a column in ranges of rows.
type columnRanges struct {
	typ    column.Type
	dict   *column.Dict
	packed *column.Packed // nil if whole is set
	whole  *column.Array  // all rows, or nil
}

// openRanges is decodeColumn for ranges. It unpacks all rows at once if they take at most some
// bytes, which is faster.
func openRanges(content []byte, typ column.Type, rows int, most int64) (*columnRanges, error) {
	dict, frame, err := splitFile(content)
	if err != nil {
		return nil, err
	}
	c := &columnRanges{typ: typ, dict: dict}
	if column.IsNestedFrame(frame) || column.UnpackedSize(frame) <= most {
		if c.whole, err = column.ReadArray(frame, dict); err == nil {
			_, err = checked(c.whole, typ, rows)
		}
		return c, err
	}
	if c.packed, err = column.OpenPacked(frame); err == nil && c.packed.Len() != rows {
		err = fmt.Errorf("%w: it has %d rows, not %d", column.ErrCorrupt, c.packed.Len(), rows)
	}
	return c, err
}

// size returns about the memory of n rows from lo on.
func (c *columnRanges) size(lo, n int) int64 {
	const smallDict = 1 << 20
	if c.dict != nil {
		if _, text := c.dict.Text(); len(text) > smallDict { // the table may have no room for it
			return int64(n) * int64(4+len(text)/c.dict.Len())
		}
	}
	if c.packed != nil {
		return c.packed.Size(lo, n)
	}
	if c.whole.Layout == column.Plain {
		return c.whole.Weight(lo, lo+n)
	}
	return c.whole.Size() * int64(n) / int64(max(c.whole.N, 1))
}

// read returns n rows from lo on. It is fast if these ascend.
func (c *columnRanges) read(lo, n int) (*column.Array, error) {
	if c.packed == nil {
		return c.whole.Slice(lo, n), nil
	}
	a, err := c.packed.Array(lo, n, c.dict, c.packed)
	if err != nil {
		return nil, err
	}
	return checked(a, c.typ, n)
}

func (c *columnRanges) close() {
	if c.packed != nil {
		c.packed.Close()
	}
}

func isNotFinite(f float64) bool { return math.IsNaN(f) || math.IsInf(f, 0) }
