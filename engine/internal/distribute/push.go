package distribute

import (
	"context"
	"encoding/binary"
	"math"
	"slices"
	"sync"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/codec"
	"github.com/eau2db/eau2/internal/system/uninit"
)

// A pull takes two messages and a handler, which cost more than a few blocks do. So if a node holds
// few rows for an input of a stage, and runs that stage too, it pushes them to their readers when
// it begins. It keeps the blocks, and a reader pulls whatever does not arrive.

// kindPush has no answer. It holds the blocks of one source for one input, each padded to a
// multiple of eight bytes. Its tail has a pushKey, and the length of each block. Without blocks it
// says that the reader must pull them.
const kindPush = "push"

// maxPushBytes limits a push, which has no flow control.
const maxPushBytes = 512 << 10

// pushKey identifies a push among those that a node gets.
type pushKey struct {
	stage  string // the id of the output of the stage that reads the blocks
	input  int
	source string // a node id
}

// planPushes decides which sources of a stage push their rows. requests has that of each node, or
// nil if it takes no part.
func (q *query) planPushes(s *stageRun, requests []*stageRequest) {
	if q.runner.Force%2 == 1 {
		return
	}
	for i, x := range plan.Leaves[*plan.Exchange](s.Plan) {
		maxRows := int64(maxPushBytes / 2 / max(len(x.Schema), 1)) // few values take less than two bytes
		for reader, r := range requests {
			for k := 0; r != nil && k < len(r.Inputs[i].Sources); k++ {
				from := &r.Inputs[i].Sources[k]
				node := q.number(from.Node)
				isSmall := from.Output == "" && from.Rows <= maxRows
				if node == reader || requests[node] == nil || !isSmall {
					continue
				}
				sender := &requests[node].Inputs[i]
				if sender.Readers == nil {
					sender.Readers = make([]string, len(q.nodes))
				}
				from.Pushes, sender.Readers[reader] = true, q.nodes[reader].ID
			}
		}
	}
}

// pushAll sends what this node must push for a request whose plan has some Exchanges.
// It returns a function that waits for those which take a round trip.
func (r *Runner) pushAll(ctx context.Context, q *stageRequest, exchanges []*plan.Exchange) (wait func()) {
	var pending sync.WaitGroup
	for i, spec := range q.Inputs[:min(len(q.Inputs), len(exchanges))] {
		key := pushKey{q.Output, i, r.Node.ID()}
		var pieces [][]byte
		for k := range spec.Readers {
			part := (q.Node + k) % len(spec.Readers) // so that not all nodes begin with the same reader
			if spec.Readers[part] == "" {
				continue
			}
			if !exchanges[i].All {
				pieces = encodePush(key, r.blocksToPush(ctx, spec.Output, part))
			} else if pieces == nil {
				pieces = encodePush(key, r.blocksToPush(ctx, spec.Output, allParts))
			}
			// If it is lost the reader pulls, and so finds out which node is at fault.
			r.Node.Post(ctx, &pending, cluster.Member{ID: spec.Readers[part]}, kindPush, pieces...)
		}
	}
	return pending.Wait
}

// blocksToPush returns the blocks of a partition of an output, or nil if they are too large or
// gone.
func (r *Runner) blocksToPush(ctx context.Context, id string, part int) (blocks [][]byte) {
	o, err := r.outputs.find(id)
	if err != nil || o.size(part) > maxPushBytes {
		return nil
	}
	err = o.send(part, false, packing(ctx, true, func(block []byte) error {
		blocks = append(blocks, block)
		return nil
	}))
	if err != nil {
		return nil
	}
	return blocks
}

// encodePush returns the pieces of a request of kindPush. They share the memory of the blocks.
func encodePush(key pushKey, blocks [][]byte) (pieces [][]byte) {
	var padding [7]byte
	tail := codec.AppendText(codec.AppendText(nil, key.stage), key.source)
	tail = binary.AppendUvarint(tail, uint64(key.input))
	for _, b := range blocks {
		tail = binary.AppendUvarint(tail, uint64(len(b)))
		pieces = append(pieces, b, padding[:-len(b)&7])
	}
	return append(pieces, withTail(nil, tail))
}

// decodePush is the inverse of encodePush. The blocks share the memory of request if it is aligned.
func decodePush(request []byte) (key pushKey, blocks [][]byte, err error) {
	body, tail, ok := cutTail(request)
	if !ok || len(body) > 2*maxPushBytes {
		return key, nil, cluster.ErrGarbled
	}
	if !uninit.IsAligned(body) {
		body = append(uninit.Buffer(len(body)), body...)
	}
	in := codec.Reader{B: tail}
	key = pushKey{stage: in.Text(), source: in.Text(), input: in.Count(math.MaxInt32)}
	for len(in.B) > 0 && in.Err == nil {
		block := slices.Clip(body[:in.Count(len(body))])
		blocks, body = append(blocks, block), body[min((len(block)+7)&^7, len(body)):]
	}
	if in.Err != nil || len(body) > 0 {
		return key, nil, cluster.ErrGarbled
	}
	return key, blocks, nil
}

func (r *Runner) pushRequested(_ context.Context, request []byte, _ func([]byte) error) error {
	key, blocks, err := decodePush(request)
	if err == nil {
		r.inboxes.deliver(key, blocks, len(request))
	}
	return err
}
