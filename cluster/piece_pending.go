package cluster

import (
	"context"
	"fmt"
	"io"
	"slices"
	"sync"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/codec"
	"github.com/eau2db/eau2/internal/system/task"
)

// The pieces of a transaction or a compaction are pending until a record of the log names them. In
// a cluster, a large one is prepared at its homes as it is written, like a load. A small one is
// sent to all members just before the record is proposed. If the last holder releases a piece that
// is still pending, all members remove it.

// pendingPiece is what a node of a cluster knows of a pending piece that it has written.
type pendingPiece struct {
	stored   *stored  // without a reference
	members  []Member // the nodes that have prepared it; nil if it is only here
	replicas int      // see Writer.homes
	small    bool     // see smallPiece
}

func (p pendingPiece) isSpread() bool { return p.members != nil }

// pendingPieces has them by id.
type pendingPieces struct{ all sync.Map }

// get returns the zero value if there is no such piece.
func (p *pendingPieces) get(id string) pendingPiece {
	found, _ := p.all.Load(id)
	piece, _ := found.(pendingPiece)
	return piece
}

// add adds a piece that a sink has committed.
func (p *pendingPieces) add(s *stored, sink *pieceSink) {
	piece := pendingPiece{stored: s, replicas: sink.replicas, small: sink.small}
	if spread, ok := sink.sink.(*replicatingSink); ok {
		piece.members = spread.members
	}
	p.all.Store(s.id, piece)
}

// abandon is called when nobody holds a piece any more.
func (n *Node) abandon(s *stored) {
	p := n.pending.get(s.id)
	if p.stored != s {
		return
	}
	n.pending.all.Delete(s.id)
	if p.isSpread() { // after Close, the members ask this node when it is back
		n.retention.start(func() {
			n.backend.RemoveValues(s.id)
			n.forgetAt(p.members, s.id)
		})
	}
}

// canReplicate reports whether a pending piece can enter a replicated log as it is.
func (n *Node) canReplicate(id string) bool {
	p := n.pending.get(id)
	return n.net == nil || p.small || p.isSpread()
}

// withReplicas makes sure that the members have prepared some pending pieces, and calls commit. If
// that fails for certain, they stay pending.
func (n *Node) withReplicas(ctx context.Context, mode logMode, pieces map[string]*stored, commit func() error) error {
	if n.net == nil {
		return commit()
	}
	var all []*replication
	var sending task.Group
	sending.SetLimit(4)
	for id, s := range pieces {
		if mode == replicatedLog || n.pending.get(id).isSpread() {
			r := &replication{node: n, piece: s}
			all = append(all, r)
			sending.Go(func() error { return r.run(ctx, mode) })
		}
	}
	err := sending.Wait()
	if err == nil {
		err = commit()
	}
	for id := range pieces {
		if mayHaveCommitted(err) {
			n.pending.all.Delete(id)
		}
	}
	for _, r := range all {
		if err == nil {
			n.checkReplication(ctx, r.piece.manifest().Name, r.piece.id, r.copies, nil)
		} else if !mayHaveCommitted(err) {
			n.unprepare(r.piece.id)
			n.forgetAt(r.sentTo, r.piece.id)
		}
	}
	return err
}

// replication readies one piece for its record.
type replication struct {
	node   *Node
	piece  *stored
	sentTo []Member // the nodes that may have got a small piece
	copies int      // the fewest replicas that a chunk has
}

func (r *replication) run(ctx context.Context, mode logMode) (err error) {
	n := r.node
	switch p := n.pending.get(r.piece.id); {
	case p.isSpread():
		r.copies, err = countReplicas(ctx, r.piece)
	case p.small:
		err = r.sendToAll(ctx)
	default:
		err = fmt.Errorf("%w: %w", ErrConflict, errMembersChanged)
	}
	if err != nil || mode != replicatedLog {
		return err
	}
	r.piece.acquire()
	if err := n.prepare(r.piece, prepareTimeout); err != nil {
		return storage.WithCleanup(err, r.piece.release())
	}
	return nil
}

// countReplicas returns the fewest replicas that a chunk of a large piece has. It asks the members,
// because some may be gone since the piece was written.
func countReplicas(ctx context.Context, s *stored) (copies int, err error) {
	t, err := s.hold(ctx, s.manifest().Name)
	if err != nil {
		return 0, err
	}
	defer t.Release()
	holders, err := t.Holders(ctx)
	if err != nil {
		return 0, err
	}
	copies = s.node.pending.get(s.id).replicas
	stay := staying(s.node.Members()) // the others hand over only what is committed
	leaves := func(m Member) bool { return !slices.ContainsFunc(stay, func(o Member) bool { return o.ID == m.ID }) }
	for _, members := range holders {
		copies = min(copies, len(slices.DeleteFunc(slices.Clone(members), leaves)))
	}
	if copies == 0 {
		return 0, fmt.Errorf("%w: the nodes with some new rows of %s are gone", ErrConflict, t.name)
	}
	return copies, nil
}

// sendToAll sends a small piece to the members that can store it.
func (r *replication) sendToAll(ctx context.Context) error {
	n := r.node
	request, err := encodePiece(ctx, r.piece)
	if err != nil {
		return err
	}
	members := n.writableMembers(ctx)
	failed := make([]string, len(members))
	var sending task.Group
	for i, m := range members {
		if m.ID == n.id {
			continue
		}
		sending.Go(func() error {
			_, err := n.exchange(ctx, m.ID, kindPiece, request)
			if err = n.atMember(m, err); isLoss(err) {
				failed[i] = m.ID
				return ctx.Err()
			}
			return err
		})
	}
	err = sending.Wait()
	r.sentTo = slices.DeleteFunc(slices.Clone(members), func(m Member) bool { return slices.Contains(failed, m.ID) })
	r.copies = replicasOn(r.sentTo, n.pending.get(r.piece.id).replicas)
	return err
}

// encodePiece returns the request of kindPiece.
func encodePiece(ctx context.Context, s *stored) ([]byte, error) {
	c, err := s.loadLocal()
	if err != nil {
		return nil, err
	}
	defer c.release()
	m, request := *c.manifest, codec.AppendText(nil, s.id)
	m.Distributed = true
	add := func(head, body []byte) {
		request = codec.AppendText(codec.AppendText(request, string(head)), string(body))
	}
	for _, chunk := range m.Chunks {
		var frames []byte
		sizes := make([]int64, len(m.Fields))
		for col := range sizes {
			more, err := storage.AppendStored(frames, c.values, storage.ValueID{Chunk: chunk, Col: col})
			if err != nil {
				return nil, err
			}
			sizes[col], frames = int64(len(more)-len(frames)), storage.Pad(more)
		}
		add(chunkHead(chunk, sizes), frames)
	}
	dicts := make([]*column.Dict, len(m.Fields))
	for col := range dicts {
		if dicts[col], err = c.values.Dict(ctx, col); err != nil {
			return nil, err
		}
	}
	head, tail, err := endBlocks(&m, dicts)
	add(head, tail)
	return request, err
}

// receivePiece is receive for a load in one request.
func (n *Node) receivePiece(ctx context.Context, request []byte) error {
	r := codec.Reader{B: request}
	return n.receive(ctx, r.Text(), func() ([]byte, error) {
		if len(r.B) == 0 {
			return nil, io.EOF
		}
		block := r.Bytes()
		return block, r.Err
	})
}
