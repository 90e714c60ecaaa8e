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

// decodeColumn reads what encodeColumn wrote, which must have a type and a number of rows.
func decodeColumn(content []byte, typ column.Type, rows int) (_ *column.Array, err error) {
	r := codec.Reader{B: content}
	var dict *column.Dict
	if frame := r.Bytes(); len(frame) > 0 {
		if dict, err = column.ReadDict(slices.Clone(frame)); err != nil { // the copy is aligned
			return nil, err
		}
	}
	zeros := min(padding(len(content)-len(r.B)), len(r.B))
	a, err := column.ReadArray(r.B[zeros:], dict)
	switch {
	case err != nil:
		return nil, err
	case a.Type != typ || a.N != rows:
		return nil, fmt.Errorf("%w: it has %d rows of %v, not %d of %v", column.ErrCorrupt, a.N, a.Type, rows, typ)
	case a.Layout.IsNested() || slices.ContainsFunc(a.F64, isNotFinite):
		return nil, fmt.Errorf("%w: no backup has such values", column.ErrCorrupt)
	}
	return a, nil
}

func isNotFinite(f float64) bool { return math.IsNaN(f) || math.IsInf(f, 0) }
