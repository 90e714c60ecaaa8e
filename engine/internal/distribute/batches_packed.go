package distribute

import (
	"context"
	"encoding/binary"
	"fmt"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/codec"
	"github.com/eau2db/eau2/internal/system/bandwidth"
	"github.com/eau2db/eau2/internal/system/uninit"
)

// blockPacked is the kind of a block on its way over a slow link. It has the first frame of another
// block as packed rows (column.AppendPackedRows), and then the rest of that block. Its description
// has the length of the packed rows. Only a node that has asked for such blocks gets them.
const blockPacked = 'p'

// packing returns out, which sends the response to a request. If wanted, the result packs the
// blocks as long as the link is slow.
func packing(ctx context.Context, wanted bool, out func([]byte) error) func([]byte) error {
	link := bandwidth.From(ctx)
	if !wanted || link == nil {
		return out
	}
	return func(block []byte) error {
		if link.IsSlow() {
			block = packBlock(block)
		}
		return out(block)
	}
}

// packBlock returns a block of kind blockPacked, or block itself if that saves little.
func packBlock(block []byte) []byte {
	frame, whole := column.FirstFrame(block)
	if !whole {
		return block
	}
	packed, ok := column.AppendPackedRows(uninit.Buffer(len(block)), frame)
	if !ok {
		return block
	}
	return withTail(append(packed, block[len(frame):]...), binary.AppendUvarint([]byte{blockPacked}, uint64(len(packed))))
}

// unpackBlock is the inverse of packBlock.
func unpackBlock(block []byte) ([]byte, error) {
	body, tail, ok := cutTail(block)
	if !ok || tail[0] != blockPacked {
		return block, nil
	}
	in := codec.Reader{B: tail[1:]}
	n := in.Count(len(body))
	if in.End() != nil {
		return nil, cluster.ErrGarbled
	}
	frame, err := column.UnpackRows(body[:n], len(body)-n)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", cluster.ErrGarbled, err)
	}
	return append(frame, body[n:]...), nil
}

// unpacking returns receive for blocks that may be packed.
func unpacking(receive func([]byte) error) func([]byte) error {
	return func(block []byte) error {
		block, err := unpackBlock(block)
		if err != nil {
			return err
		}
		return receive(block)
	}
}
