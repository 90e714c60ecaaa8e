package join

import (
	"context"
	"math"
	"math/bits"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/eval"
	"github.com/eau2db/eau2/engine/internal/exec/key"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/kernel"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/internal/system/uninit"
)

// hashIndex is the index of build rows by their keys.
type hashIndex struct {
	layout *key.Layout
	ranks  *ranks  // dense: if not nil, the slot of a key is the rank of its index
	direct bool    // dense: the slot of a row is its number, so there is no table
	unique []int32 // replaces table if no two rows share a key: see newUnique
	table  table
	keys   [][]uint64 // packed: the words of the keys, by word and position in the table
	tags   []uint8    // packed: by slot, a bit for three more bits of the hash of each of its rows
	shift  uint       // packed: the slot is the hash shifted by it
	probe  *operands
}

// operands are the keys of one side.
type operands struct {
	exprs    []plan.Expr
	programs []*eval.Program
}

func newOperands(exprs []plan.Expr) *operands {
	o := &operands{exprs: exprs}
	for _, e := range exprs {
		o.programs = append(o.programs, key.Prepare(e))
	}
	return o
}

// encoder returns the encoder of the keys for one worker.
func (o *operands) encoder(memory *key.Account) key.Encoder {
	e := key.Encoder{Memory: memory}
	for i, x := range o.exprs {
		e.Operands = append(e.Operands, key.NewOperand(x, o.programs[i]))
	}
	return e
}

// Keys are not hashed if there are few possible ones for each row: up to sparse they are used as
// slots, and up to sparseRanks their ranks are.
const sparse, sparseRanks = 8, 256

// cachedSlots is the number of slots above which ranks are faster if they need no table.
const cachedSlots = 1 << 18

// newHashIndex returns the index of the rows of all, which have n rows together.
func (j *Join) newHashIndex(ctx context.Context, all []*vector.Batch, n int) (*hashIndex, error) {
	comps := j.survey.Components()
	x := &hashIndex{probe: j.probeKeys}
	slots, _ := key.Slots(comps)
	total := n
	if build, _ := Sides(j.node); plan.IsPartition(build) { // a partition has only parts of the key range
		total = int(min(plan.MaxRows(build), math.MaxInt32))
	}
	if slots != 0 && slots <= min(uint64(sparseRanks*total+1<<18), math.MaxUint32-64) {
		x.layout = key.DenseLayout(comps)
	} else {
		x.layout = key.PackedLayout(comps)
		width := max(bits.Len(uint(n)), 1)
		x.shift, slots = uint(64-width), 1<<width
	}
	memory := &j.builders[0].memory
	if err := memory.Use(int64(n) * int64(8+16*x.layout.Words)); err != nil {
		return nil, err
	}
	at := uninit.Make[uint32](n)
	words := make([][]uint64, x.layout.Words)
	for w := range words {
		words[w] = uninit.Make[uint64](n)
	}
	if err := j.encodeKeys(ctx, x, all, at, words); err != nil {
		return nil, err
	}
	ps, err := newPartitions(ctx, at, int(slots), j.threads)
	if err != nil {
		return nil, err
	}
	return x, j.fillIndex(ctx, x, ps, words)
}

// encodeKeys sets the slots and the packed keys of the rows of all.
func (j *Join) encodeKeys(ctx context.Context, x *hashIndex, all []*vector.Batch, at []uint32, words [][]uint64) error {
	first := make([]int, len(all)) // number of the first row of each batch
	for i := range all[:max(len(all)-1, 0)] {
		first[i+1] = first[i] + all[i].Len()
	}
	return task.ForEach(ctx, j.threads, len(all), func(ctx context.Context, w, i int) error {
		enc := &j.builders[w].enc
		row := first[i] // the next
		room := vector.NewRoom(j.memory, func(b *vector.Batch) error {
			ids, _ := j.stringIDs.Load(b)
			enc.Surveyed, _ = ids.([][]uint32)
			if err := enc.Encode(x.layout, b); err != nil {
				return err
			}
			x.findSlots(enc, at[row:row+b.Len()])
			for w := range words {
				copy(words[w][row:], enc.Keys[w])
			}
			row += b.Len()
			return nil
		})
		all[i].Stop = ctx.Err
		return room.Run(all[i])
	})
}

// fillIndex chooses the form of x, and fills it with the rows of ps. words has their packed keys.
func (j *Join) fillIndex(ctx context.Context, x *hashIndex, ps *partitions, words [][]uint64) (err error) {
	memory, n := &j.builders[0].memory, j.build.Len()
	ascend, isSparse := x.layout.Dense && ps.ascends, x.layout.Dense && ps.slots > sparse*n+1<<16
	if isSparse || ascend && ps.slots > max(n, cachedSlots) {
		if x.ranks, err = newRanks(ctx, ps, memory); err != nil {
			return err
		}
	}
	if x.direct = ascend && ps.slots == n && !j.node.KeepsNearest(); x.direct {
		return nil
	}
	if err := memory.Use(5 * int64(ps.slots)); err != nil {
		return err
	}
	if x.layout.Dense && !j.node.KeepsNearest() {
		if x.unique, err = newUnique(ctx, ps); x.unique != nil || err != nil {
			return err
		}
	}
	if x.table, err = newTable(ctx, ps); err != nil {
		return err
	}
	if x.keys, err = x.table.sort(ctx, words, j.threads); err != nil || x.layout.Dense {
		return err
	}
	x.tags = column.MakeHuge[uint8](ps.slots)
	return ps.each(ctx, x.setTags)
}

// setTags sets the tags of the slots of p.
func (x *hashIndex) setTags(p *partition) {
	var hashes [256]uint64
	keys := make([][]uint64, len(x.keys))
	for lo, end := int(x.table.start[p.lo]), int(x.table.start[p.hi]); lo < end; lo += len(hashes) {
		n := min(len(hashes), end-lo)
		for w := range keys {
			keys[w] = x.keys[w][lo : lo+n]
		}
		key.HashKeys(hashes[:n], keys)
		for _, h := range hashes[:n] {
			x.tags[h>>x.shift] |= 1 << (h >> (x.shift - 3) & 7)
		}
	}
}

// findSlots sets at to the slots of the rows that enc has encoded.
func (x *hashIndex) findSlots(enc *key.Encoder, at []uint32) {
	if x.layout.Dense {
		copy(at, enc.Off)
	} else {
		var hashes [vector.Size]uint64
		key.HashKeys(hashes[:len(at)], enc.Keys[:x.layout.Words])
		for i := range at {
			at[i] = uint32(hashes[i] >> x.shift)
		}
	}
	for i, misfit := range enc.OutOfRange {
		if misfit {
			at[i] = noSlot
		}
	}
}

// encode is enc.Encode for probe rows. In a dense layout, enc.Off then has their slots. Rows
// without one have an empty slot, or noSlot in a direct index.
func (x *hashIndex) encode(enc *key.Encoder, b *vector.Batch) error {
	err := enc.Encode(x.layout, b)
	switch {
	case err != nil:
	case x.ranks != nil && x.direct:
		x.ranks.replace(enc.Off, noSlot)
	case x.ranks != nil:
		x.ranks.replace(enc.Off, x.ranks.used())
	case x.direct && enc.OutOfRange != nil:
		kernel.Fill(enc.Off, enc.Off, enc.OutOfRange, noSlot)
	}
	return err
}

func (x *hashIndex) search(m *key.Account) search {
	if x.unique != nil || x.direct {
		return &uniqueSearch{hashIndex: x, enc: x.probe.encoder(m)}
	}
	return &keySearch{hashIndex: x, enc: x.probe.encoder(m)}
}

// keySearch finds the rows with the same key.
type keySearch struct {
	*hashIndex
	enc    key.Encoder
	hashes []uint64
	spans
}

func (s *keySearch) begin(b *vector.Batch) error {
	n := b.Len()
	if err := s.encode(&s.enc, b); err != nil {
		return err
	}
	s.row, s.rows = 0, append(s.rows[:0], each[:n]...)
	s.from, s.to = key.Resize(s.from, n), key.Resize(s.to, n)
	start := s.table.start
	if s.layout.Dense && s.enc.OutOfRange != nil {
		s.rows = key.RowsWith(s.rows, s.enc.OutOfRange, false)
		s.from = s.from[:len(s.rows)]
		for i, row := range s.rows {
			slot := s.enc.Off[row]
			s.from[i], s.to[i] = start[slot], start[slot+1]
		}
		return nil
	}
	if s.layout.Dense {
		for i, slot := range s.enc.Off {
			s.from[i], s.to[i] = start[slot], start[slot+1]
		}
		return nil
	}
	s.hashes = key.Resize(s.hashes, n)
	key.HashKeys(s.hashes, s.enc.Keys[:s.layout.Words])
	tagged, shift := s.to, s.shift&63
	for i, h := range s.hashes {
		tagged[i] = uint32(s.tags[h>>shift] >> (h >> (shift - 3) & 7) & 1)
	}
	if s.enc.OutOfRange != nil {
		kernel.Fill(tagged, tagged, s.enc.OutOfRange, 0)
	}
	n = 0
	for i, is := range tagged {
		s.rows[n] = int32(i)
		n += int(is)
	}
	s.from = s.from[:n]
	for i, row := range s.rows[:n] {
		slot := s.hashes[row] >> shift
		s.from[i], s.to[i] = start[slot], start[slot+1]
	}
	return nil
}

// skipRepeats drops candidates that a join does not need if it only asks whether a key has a match:
// all but the first, or if the matched build rows count, all for a key that has been seen before.
func (s *keySearch) skipRepeats(matched bitmap) {
	for i, at := range s.from {
		if s.to[i]-at <= slack {
			continue
		}
		for at < s.to[i] && !s.equal(at, s.rows[i]) {
			at++
		}
		s.from[i] = at
		if at == s.to[i] {
			continue
		}
		row := int(at)
		if s.table.rows != nil {
			row = int(s.table.rows[at])
		}
		switch {
		case matched == nil:
			s.to[i] = at + 1
		case matched.has(row):
			s.to[i] = at
		default:
			matched.set(row)
		}
	}
}

// equal reports whether a probe row has the key at a position of the table.
func (s *keySearch) equal(at uint32, row int32) bool {
	for w, words := range s.keys {
		if words[at] != s.enc.Keys[w][row] {
			return false
		}
	}
	return true
}

// next works in passes that each read one array, so that their cache misses overlap.
func (s *keySearch) next(p, k []int32) (n int) {
	for n < len(p) && !s.done() {
		found := s.positions(p[n:], k[n:])
		n += s.dropCollisions(p[n:n+found], k[n:n+found])
	}
	if s.table.rows != nil {
		kernel.Gather(k[:n], s.table.rows, k[:n])
	}
	return n
}

// dropCollisions keeps the probe rows p that have the keys at the positions k, and returns their
// number.
func (s *keySearch) dropCollisions(p, k []int32) int {
	for w, words := range s.keys {
		keys, same := s.enc.Keys[w], 0
		s.hashes = key.Resize(s.hashes, len(k))
		built := s.hashes // read first, so that the cache misses overlap
		kernel.Gather(built, words, k)
		for i, at := range k {
			row := p[i]
			p[same], k[same] = row, at
			differ := built[i] ^ keys[row]
			same += int(^(differ | -differ) >> 63) // a branch would often be mispredicted
		}
		k = k[:same]
	}
	return len(k)
}
