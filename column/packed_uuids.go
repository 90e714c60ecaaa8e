package column

import "encoding/binary"

// UUIDs are packed if they come in runs, as those of the parents do after an UNNEST or a join. A
// block has a number for each row, which is 1 if a run begins there, and then the length and the
// bytes of the UUIDs of its runs.

// countRuns returns the number of runs of equal neighbours.
func countRuns(ids []uuid) int {
	runs := min(len(ids), 1)
	for i := 1; i < len(ids); i++ {
		if ids[i] != ids[i-1] {
			runs++
		}
	}
	return runs
}

// appendUUIDs appends the blocks of the n UUIDs in a buffer.
func appendUUIDs(dst, buffer []byte, n int) ([]byte, error) {
	ids := uuidsIn(buffer)
	if len(ids) < n || countRuns(ids[:n]) > n-n/4 {
		return dst, errNotPacked
	}
	var begins numberBlock
	runs := make([]uuid, 0, packedBlock)
	for lo := 0; lo < n; lo += packedBlock {
		block := ids[lo:min(lo+packedBlock, n)]
		runs = runs[:0]
		for i := range block {
			begins[i] = 0
			if i == 0 || block[i] != block[i-1] {
				begins[i], runs = 1, append(runs, block[i])
			}
		}
		dst = binary.AppendUvarint(appendBlock(dst, begins[:len(block)]), uint64(len(runs)*len(uuid{})))
		dst = append(dst, bytesOfUUIDs(runs)...)
	}
	return dst, nil
}

// readUUIDs is readNumbers for UUIDs.
func (p *Packed) readUUIDs(c *packedColumn, s span, ids []uuid) error {
	return p.eachBlock(c, s, func(b *blockRows) {
		runOf, last := b.numbers(&b.block), int64(-1)
		for i, begins := range runOf {
			last += begins & 1
			runOf[i] = last
		}
		runs, to := uuidsIn(b.Bytes()), ids[b.at:]
		if runOf[0] < 0 || last >= int64(len(runs)) {
			b.Failf("block %d lacks the UUIDs of its runs", b.index)
			return
		}
		for i, row := range b.rows {
			to[i] = runs[runOf[row%packedBlock]]
		}
		for i := 0; b.rows == nil && i < b.wanted; i++ {
			to[i] = runs[runOf[i]]
		}
	})
}
