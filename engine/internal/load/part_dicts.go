package load

import (
	"context"
	"encoding/binary"
	"fmt"
	"maps"
	"slices"

	"github.com/zeebo/xxh3"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/distribute"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// If the strings of a column come from the dictionary of a table, each part seeds its own with
// that. It sends only a digest of it, and says which codes it uses, because the new table must not
// keep the strings of rows that it does not have. The coordinator seeds the table's dictionary with
// the others. So nobody hashes or sorts a string, and if all are used, no code changes.

// elided is a block of one byte. It stands for a dictionary that the coordinator has, or for codes
// that stay the same.
const elided = 0

func isElided(block []byte) bool { return len(block) == 1 && block[0] == elided }

const minSeedRepeats = 4 // rows of a part for each string

// isWorthSeeding reports whether a part of about that number of rows should seed with d.
func isWorthSeeding(d *column.Dict, rows int64) bool {
	return d.Len() > 0 && int64(d.Len())*minSeedRepeats <= rows
}

// digestOf returns a hash of the strings of d and their codes.
func digestOf(d *column.Dict) string {
	off, text := d.Text()
	ends, _ := binary.Append(nil, binary.LittleEndian, off) // cannot fail for these
	return fmt.Sprintf("%x%x", xxh3.Hash128(ends).Bytes(), xxh3.Hash128(text).Bytes())
}

// offer returns the digests of those dictionaries with which the parts may seed.
func (s *parts) offer(dicts []distribute.SourceDict, shares []distribute.Share) []string {
	s.offered = map[string]distribute.SourceDict{}
	for _, d := range dicts {
		if slices.ContainsFunc(shares, func(share distribute.Share) bool { return isWorthSeeding(d.Dict, share.Rows) }) {
			s.offered[digestOf(d.Dict)] = d
		}
	}
	return slices.Sorted(maps.Keys(s.offered))
}

// seed seeds the dictionaries of t, which writes about that number of rows, from its first batch.
func (p *partWriter) seed(t *Writer, b *vector.Batch, rows int64) {
	p.used = map[int][]bool{}
	for col, f := range t.fields {
		if f.Type != column.String || t.Kinds().At(col).Of != column.NoKind || b.IsNested(col) {
			continue
		}
		if d := b.Native(col).Dict; d != nil && isWorthSeeding(d, rows) && t.builders[col].Seed(d) {
			p.used[col] = make([]bool, d.Len())
		}
	}
}

// noteUsed marks the codes that a chunk has of seeded dictionaries. p.mu must be held.
func (p *partWriter) noteUsed(arrays []*column.Array) {
	for col, used := range p.used {
		if !slices.Contains(used, false) {
			continue
		}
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

// unchangedSeeds returns partResult.Seeds for the final dictionaries of a part.
func (p *partWriter) unchangedSeeds(dicts []*column.Dict, offered []string) map[int]string {
	seeds := map[int]string{}
	for col := range p.used {
		if digest := digestOf(dicts[col]); slices.Contains(offered, digest) {
			seeds[col] = digest
		}
	}
	return seeds
}

// recode is Array.Recode, but nil keeps all codes.
func recode(a *column.Array, codes []uint32) *column.Array {
	if codes != nil || a.Dict == nil {
		return a.Recode(codes)
	}
	same := *a
	same.Dict = nil
	return &same
}

// tableSeed is the dictionary with which that of a column of the new table begins.
type tableSeed struct {
	digest string
	codes  []uint32 // the codes in the table, or column.NoCode; nil if they are the same
}

// seedTable seeds the dictionaries of the table, after all parts have reported.
func (s *parts) seedTable() {
	for col, into := range s.dicts {
		digest, unused := s.firstSeed(col)
		if into == nil || s.offered[digest].Dict == nil {
			continue
		}
		if codes := into.Seed(s.offered[digest].Dict, unused); slices.Contains(codes, column.NoCode) {
			s.seeded[col] = tableSeed{digest, codes}
		} else if codes != nil {
			s.seeded[col] = tableSeed{digest: digest}
		}
	}
}

// packedSeed is the stored form of the first strings of a new table's dictionary.
type packedSeed struct {
	strings int
	frame   []byte
}

// packedSeeds returns, by column, those seeds that have all strings of their source.
func (s *parts) packedSeeds(ctx context.Context) map[int]packedSeed {
	all := map[int]packedSeed{}
	for col, seed := range s.seeded {
		if seed.codes == nil {
			from := s.offered[seed.digest]
			all[col] = packedSeed{from.Len(), from.Table.PackedDict(ctx, from.Column)}
		}
	}
	return all
}

// reuseIn returns d, which need not be packed if it has no strings but those of the seed.
func (p packedSeed) reuseIn(d *column.Dict) *column.Dict {
	if d == nil || p.frame == nil || d.Len() != p.strings {
		return d
	}
	return d.WithPaged(p.frame)
}

// firstSeed returns the first digest that a part has sent for a column, and a bit for each code
// that none of the parts with that digest uses.
func (s *parts) firstSeed(col int) (digest string, unused []byte) {
	for _, p := range s.all {
		switch r := p.result; {
		case r.Seeds[col] == "" || !slices.Contains(r.Dicts, col):
		case digest == "":
			digest, unused = r.Seeds[col], slices.Clone(r.Unused[col])
		case digest == r.Seeds[col]:
			unused = unused[:min(len(unused), len(r.Unused[col]))]
			for i, bits := range r.Unused[col][:len(unused)] {
				unused[i] &= bits
			}
		}
	}
	return digest, unused
}

// merge adds the next dictionary of a part to that of the table.
func (s *parts) merge(p *part, block []byte) (err error) {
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
	digest := p.result.Seeds[col]
	if seed, ok := s.seeded[col]; ok && seed.digest == digest {
		p.codes = append(p.codes, seed.codes)
		return nil
	}
	d := s.offered[digest].Dict
	if d == nil {
		if d, err = column.ReadDict(block); err != nil {
			return err
		}
	}
	codes, unused := slices.Repeat([]uint32{column.NoCode}, d.Len()), p.result.Unused[col]
	var missing []uint32
	for code := range codes {
		if code/8 >= len(unused) || unused[code/8]>>(code%8)&1 == 0 {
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
