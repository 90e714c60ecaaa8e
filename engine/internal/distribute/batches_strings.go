package distribute

import (
	"bytes"
	"sync"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// Strings travel as codes if the reader has their dictionary, which is then that of a table. Codes
// of any other dictionary, such as one that a function or a join has made, can travel with a block
// dictionary: the strings that the block uses, each once. A small dictionary travels whole instead.
// Each node has usually made the same one, so the reader gets one dictionary for all blocks.

// The limits of a dictionary of which block dictionaries are made.
const maxLocalStrings, maxLocalText = 1 << 18, 16 << 20

// isSmallDict reports whether block dictionaries may be made of d.
func isSmallDict(d *column.Dict) bool {
	if d == nil || d.Len() == 0 || d.Len() > maxLocalStrings {
		return false
	}
	_, text := d.Text()
	return len(text) <= maxLocalText
}

// maxWholeBytes limits a dictionary that travels whole.
const maxWholeBytes = 256 << 10

// travelsWhole reports whether all of d should be the dictionary of a block with a number of rows,
// after a number of others.
func travelsWhole(d *column.Dict, rows int, blocks uint64) bool {
	if blocks > 0 { // the last may be short, and should not differ
		rows = max(rows, blockRows/2)
	}
	off, text := d.Text()
	return d.Len() <= rows && 4*len(off)+len(text) <= maxWholeBytes
}

func wholeDict(d *column.Dict) *column.Array {
	off, text := d.Text()
	return column.Texts(off, text, nil)
}

// textBytes returns the length of the strings in column i of b.
func textBytes(b *vector.Batch, i int) (size int) {
	a, lo, sel, ok := b.Array(i)
	switch {
	case !ok || a.Layout != column.Plain:
		for _, s := range b.Col(i).Strings() {
			size += len(s)
		}
	case sel == nil:
		size = int(a.Off[lo+b.Len()] - a.Off[lo])
	default:
		off := a.Off[lo:]
		for _, row := range sel {
			size += int(off[row+1] - off[row])
		}
	}
	return size
}

// addPlain is addArray for the values of plain strings.
func (c *columnWriter) addPlain(a *column.Array, lo, n int, sel []int32) {
	if c.N == 0 {
		c.Off = append(c.Off, 0)
	}
	off := a.Off[lo:]
	var ends []int32
	c.Off, ends = extend(c.Off, n)
	if sel == nil {
		shift := int32(len(c.Data)) - off[0]
		for i, end := range off[1 : n+1] {
			ends[i] = end + shift
		}
		c.Data = append(c.Data, a.Data[off[0]:off[n]]...)
		return
	}
	data := c.Data
	for i, row := range sel {
		data = append(data, a.Data[off[row]:off[row+1]]...)
		ends[i] = int32(len(data))
	}
	c.Data = data
}

// dictCompactor makes block dictionaries. The writers of one worker share it.
type dictCompactor struct {
	known []uint32 // each old code's new one plus 1; all are 0 between two calls
	used  []uint32 // each new code's old one
	codes []uint32
}

// compact returns a, which has codes, with a block dictionary. If its strings hardly repeat, it
// returns them as plain strings instead, and no dictionary.
func (k *dictCompactor) compact(a *column.Array) (rows, dict *column.Array) {
	switch a.Layout {
	case column.Code8:
		k.codes = appendAs(k.codes[:0], a.C8, nil)
	case column.Code16:
		k.codes = appendAs(k.codes[:0], a.C16, nil)
	default:
		k.codes = append(k.codes[:0], a.C32...)
	}
	if len(k.known) < a.Dict.Len() {
		k.known = make([]uint32, a.Dict.Len())
	}
	// A NULL has the code 0, before and after.
	known, used := k.known, append(k.used[:0], 0)
	known[0] = 1
	off, text := a.Dict.Text()
	rowBytes, dictBytes := 0, int(off[1]-off[0])
	for _, code := range k.codes {
		size := int(off[code+1] - off[code])
		rowBytes += size
		if known[code] == 0 {
			used, dictBytes = append(used, code), dictBytes+size
			known[code] = uint32(len(used))
		}
	}
	if 2*len(used) > a.N && rowBytes < 2*dictBytes {
		rows = textsOf(k.codes, off, text, rowBytes, a.Valid)
	} else {
		rows, dict = &column.Array{Type: column.String, Layout: column.Code16, N: a.N, Valid: a.Valid, Stats: a.Stats}, textsOf(used, off, text, dictBytes, nil)
		rows.C16 = make([]uint16, a.N) // a block has fewer rows than that
		for i, code := range k.codes {
			rows.C16[i] = uint16(known[code] - 1)
		}
	}
	for _, code := range used {
		known[code] = 0
	}
	k.used = used
	return rows, dict
}

// textsOf returns the strings of some codes, which have at most size bytes.
func textsOf(codes []uint32, off []int32, text []byte, size int, valid []byte) *column.Array {
	a := column.Texts(make([]int32, len(codes)+1), nil, valid)
	data := make([]byte, 0, size)
	for i, code := range codes {
		if !a.IsNull(i) {
			data = append(data, text[off[code]:off[code+1]]...)
		}
		a.Off[i+1] = int32(len(data))
	}
	a.Data = data
	return a
}

// aligned returns block with zeros up to a multiple of eight bytes, where a frame may begin.
func aligned(block []byte) []byte { return append(block, make([]byte, -len(block)&7)...) }

// recentDicts has the last small block dictionary of each column. Any number of goroutines may use
// it.
type recentDicts struct {
	mu       sync.Mutex
	byColumn []recentDict
}

type recentDict struct {
	frame []byte
	dict  *column.Dict
}

// read is readBlockDict, but returns the same dictionary for the same frame. r may be nil.
func (r *recentDicts) read(col int, frame []byte) (*column.Dict, error) {
	if r == nil || len(frame) > 2*maxWholeBytes {
		return readBlockDict(frame)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if last := r.byColumn[col]; bytes.Equal(last.frame, frame) {
		return last.dict, nil
	}
	d, err := readBlockDict(frame)
	if err == nil {
		r.byColumn[col] = recentDict{frame, d}
	}
	return d, err
}

// readBlockDict reads the frame of a block dictionary.
func readBlockDict(frame []byte) (*column.Dict, error) {
	arrays, err := column.ReadRows(frame, []column.Type{column.String}, func(int) (*column.Dict, error) { return nil, cluster.ErrGarbled })
	if err != nil {
		return nil, err
	}
	strs := make([]string, arrays[0].N)
	for i := range strs {
		strs[i] = arrays[0].Text(i)
	}
	return column.NewDict(strs), nil
}
