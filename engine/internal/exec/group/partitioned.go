package group

import "slices"

// partitioned has records in blocks, by the first bits of their hashes.
type partitioned struct {
	stride int
	slabs  slabs
	count  int // the number of records that add and addTo have copied
	first  int // records of a first block, if more than firstBlock are expected
	hashes []uint64
	last   [partitions][]uint64   // the blocks that are being filled
	full   [partitions][][]uint64 // the blocks before them

	store   *store         // nil if no block may go to disk
	layout  *layout        // set with store
	spilled *spilledBlocks // nil while the budget has room
}

const (
	firstBlock = 16      // records
	lastBlock  = 1 << 11 // words
)

// add copies records to their partitions. words is the number of words of a key.
func (p *partitioned) add(recs []uint64, words int) error {
	if p.count == 0 {
		p.first = min(2*len(recs)/p.stride/partitions, lastBlock/p.stride)
	}
	p.count += len(recs) / p.stride
	for part := range slices.Chunk(recs, findRows*p.stride) {
		p.hashes = hashRecords(p.hashes, part, words, p.stride)
		if err := p.scatter(part); err != nil {
			return err
		}
	}
	return nil
}

// scatter copies records to the partitions for p.hashes.
func (p *partitioned) scatter(recs []uint64) error {
	stride := p.stride
	for i, h := range p.hashes {
		b := &p.last[h>>partitionTop]
		if len(*b)+stride > cap(*b) {
			if err := p.grow(int(h >> partitionTop)); err != nil {
				return err
			}
		}
		n := len(*b)
		*b = (*b)[:n+stride]
		to, rec := (*b)[n:], recs[i*stride:][:stride]
		for w := range to { // faster than a call of copy
			to[w] = rec[w]
		}
	}
	return nil
}

// addTo copies records to partition q.
func (p *partitioned) addTo(q int, recs []uint64) error {
	p.count += len(recs) / p.stride
	for len(recs) > 0 {
		b := p.last[q]
		n := min(len(recs), (cap(b)-len(b))/p.stride*p.stride)
		p.last[q] = append(b, recs[:n]...)
		recs = recs[n:]
		if len(recs) == 0 {
			break
		}
		if err := p.grow(q); err != nil {
			return err
		}
	}
	return nil
}

func (p *partitioned) grow(q int) error {
	size := max(firstBlock, p.first) * p.stride
	if b := p.last[q]; b != nil {
		if p.full[q] == nil {
			p.full[q] = make([][]uint64, 0, 4)
		}
		p.full[q] = append(p.full[q], b)
		size = max(size, min(2*cap(b), lastBlock/p.stride*p.stride))
	}
	b, err := p.newBlock(size)
	p.last[q] = b[:0]
	return err
}

// appendBlocks appends the records of partition q. p may be nil.
func (p *partitioned) appendBlocks(blocks [][]uint64, q int) [][]uint64 {
	if p == nil || len(p.last[q]) == 0 {
		return blocks
	}
	return append(append(blocks, p.full[q]...), p.last[q])
}
