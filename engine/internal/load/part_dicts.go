package load

import (
	"bytes"
	"slices"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// If the strings of a column come from the dictionary of a table, each part seeds its own with
// that. Its codes then stay as they are, and all parts send the same dictionary, so the coordinator
// looks each string up only once. Each part also says which codes it uses, because the new table
// must not keep the strings of rows that it does not have.

const (
	minSeedStrings = 1 << 8 // below this, building a dictionary costs nothing
	minSeedRepeats = 4      // rows of a part for each string
)

// seed seeds the dictionaries of t, which writes about that number of rows, from its first batch.
func (p *partWriter) seed(t *Writer, b *vector.Batch, rows int64) {
	p.used = map[int][]bool{}
	for col, f := range t.fields {
		if f.Type != column.String || t.Kinds().At(col).Of != column.NoKind || b.IsNested(col) {
			continue
		}
		if d := b.Native(col).Dict; d != nil && d.Len() >= minSeedStrings && int64(d.Len())*minSeedRepeats <= rows && t.builders[col].Seed(d) {
			p.used[col] = make([]bool, d.Len())
		}
	}
}

// noteUsed marks the codes that a chunk has of seeded dictionaries. p.mu must be held.
func (p *partWriter) noteUsed(arrays []*column.Array) {
	for col, used := range p.used {
		a := arrays[col]
		markCodes(used, a, a.C8)
		markCodes(used, a, a.C16)
		markCodes(used, a, a.C32)
	}
}

func markCodes[C uint8 | uint16 | uint32](used []bool, a *column.Array, codes []C) {
	for row, code := range codes {
		if int(code) < len(used) && (code != 0 || !a.IsNull(row)) {
			used[code] = true
		}
	}
}

// unusedCodes returns partResult.Unused.
func (p *partWriter) unusedCodes() map[int][]byte {
	all := map[int][]byte{}
	for col, used := range p.used {
		unused := make([]byte, (len(used)+7)/8)
		for code, is := range used {
			if !is {
				unused[code/8] |= 1 << (code % 8)
			}
		}
		all[col] = unused
	}
	return all
}

// mergedDict is the last dictionary that a part has sent for a column.
type mergedDict struct {
	block []byte
	codes []uint32 // in the table; column.NoCode for strings that it lacks
}

// merge adds the next dictionary of a part to that of the table.
func (s *parts) merge(p *part, block []byte) error {
	col := p.result.Dicts[len(p.codes)]
	var into *column.DictBuilder // nil for a leaf that the table does not get
	switch {
	case col >= 0 && col < len(s.dicts) && s.dicts[col] != nil:
		into = s.dicts[col]
	case col >= len(s.dicts) && col-len(s.dicts) < len(p.result.Leaves):
		into = s.leafDicts[used(p.result.Leaves[col-len(s.dicts)])]
	default:
		return cluster.ErrGarbled
	}
	d, err := column.ReadDict(block)
	if err != nil {
		return err
	}
	codes, unused := slices.Repeat([]uint32{column.NoCode}, d.Len()), p.result.Unused[col]
	if unused != nil && col < len(s.dicts) {
		if last := s.seeded[col]; bytes.Equal(last.block, block) {
			copy(codes, last.codes)
		}
		s.seeded[col] = mergedDict{block, codes}
	}
	var missing []uint32
	for code, known := range codes {
		if known == column.NoCode && (code/8 >= len(unused) || unused[code/8]>>(code%8)&1 == 0) {
			missing = append(missing, uint32(code))
		}
	}
	if into != nil {
		addStrings(into, d, missing, p.result.Rows, codes)
	}
	p.codes = append(p.codes, codes)
	return nil
}

// addStrings adds some strings of d, which stand for a number of rows, and sets their new codes. It
// stops when into gives up.
func addStrings(into *column.DictBuilder, d *column.Dict, strs []uint32, rows int64, codes []uint32) {
	const step = 1 << 12 // strings; into watches how many rows bring new ones
	var found, start, end [step]uint32
	off, text := d.Text()
	for some := range slices.Chunk(strs, step) {
		n := len(some)
		for i, code := range some {
			start[i], end[i] = uint32(off[code]), uint32(off[code+1])
		}
		if !into.Codes(found[:n], text, start[:n], end[:n], int(rows*int64(n)/int64(len(strs)))) {
			return
		}
		for i, code := range some {
			codes[code] = found[i]
		}
	}
}
