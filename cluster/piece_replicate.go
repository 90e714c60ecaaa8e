package cluster

import (
	"context"
	"errors"
	"io"
	"slices"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/codec"
	"github.com/eau2db/eau2/internal/task"
)

// A transaction or a compaction writes its pieces on its own node. Before it proposes its record,
// it prepares them on all members, as a load does. Repair removes the surplus later.

// smallPiece is the most bytes of a piece that every member gets whole, in one request. Each has to
// write a file for the manifest anyway.
const smallPiece = 64 << 10

// withReplicas prepares pieces on all members, and calls commit. If that fails for certain, the
// other members remove them. The files on this node stay the caller's then.
func (n *Node) withReplicas(ctx context.Context, mode logMode, pieces map[string]*stored, commit func() error) error {
	if mode != replicatedLog || n.net == nil {
		return commit()
	}
	var all []*replication
	var sending task.Group
	sending.SetLimit(4)
	for id, s := range pieces {
		n.noteLoad(id, true)
		defer n.noteLoad(id, false)
		r := &replication{node: n, piece: s}
		all = append(all, r)
		sending.Go(func() error { return r.run(ctx) })
	}
	err := sending.Wait()
	if err == nil {
		err = commit()
	}
	for _, r := range all {
		if err == nil {
			n.checkReplication(ctx, r.manifest.Name, r.piece.id, replicasOn(r.members, n.replicas), nil)
		} else if !mayHaveCommitted(err) {
			n.unprepare(r.piece.id)
			n.forgetAt(r.members, r.piece.id)
		}
	}
	return err
}

// replication prepares one piece.
type replication struct {
	node    *Node
	piece   *stored
	members []Member // the nodes that may have the piece

	manifest storage.Manifest
	values   storage.Values
	end      [2][]byte // the last blocks of the load
}

// run leaves out the members that fail, and places the chunks again without them.
func (r *replication) run(ctx context.Context) error {
	n := r.node
	c, err := r.piece.loadLocal()
	if err != nil {
		return err
	}
	defer c.release()
	if err := r.read(ctx, c); err != nil {
		return err
	}
	r.members = n.writableMembers(ctx)
	for {
		lost, err := r.sendToAll(ctx)
		if err != nil {
			return err
		} else if !lost || r.isSmall() {
			break
		}
		n.forgetAt(r.members, r.piece.id)
	}
	r.piece.acquire()
	if err := n.prepare(r.piece, prepareTimeout); err != nil {
		return storage.WithCleanup(err, r.piece.release())
	}
	return nil
}

func (r *replication) read(ctx context.Context, c *content) (err error) {
	r.manifest, r.values = *c.manifest, c.values
	r.manifest.Distributed = true
	dicts := make([]*column.Dict, len(r.manifest.Fields))
	for col := range dicts {
		if dicts[col], err = c.values.Dict(ctx, col); err != nil {
			return err
		}
	}
	r.end[0], r.end[1], err = endBlocks(&r.manifest, dicts)
	return err
}

func (r *replication) isSmall() bool { return r.values.Size()+int64(len(r.end[1])) <= smallPiece }

// sendToAll removes those from r.members that cannot store the piece, and reports whether there are
// any.
func (r *replication) sendToAll(ctx context.Context) (lost bool, err error) {
	n, placed := r.node, newPlacement(r.piece.id, r.members, r.piece.homes(r.node.replicas))
	failed := make([]string, len(r.members))
	var sending task.Group
	for i, m := range r.members {
		if m.ID == n.id {
			continue
		}
		sending.Go(func() error {
			err := n.atMember(m, r.send(ctx, m, placed))
			if errors.Is(err, ErrUnavailable) || errors.Is(err, ErrClosed) || errors.Is(err, context.Canceled) || IsDiskError(err) {
				failed[i] = m.ID
				return ctx.Err()
			}
			return err
		})
	}
	err = sending.Wait()
	r.members = slices.DeleteFunc(slices.Clone(r.members), func(m Member) bool { return slices.Contains(failed, m.ID) })
	return len(r.members) < len(failed), err
}

func (r *replication) send(ctx context.Context, to Member, placed *placement) error {
	if r.isSmall() {
		request := codec.AppendText(nil, r.piece.id)
		err := r.eachBlock(func(int) bool { return true }, func(b []byte) error {
			request = codec.AppendText(request, string(b))
			return nil
		})
		if err == nil {
			_, err = r.node.exchange(ctx, to.ID, kindPiece, request)
		}
		return err
	}
	out, err := r.node.net.Send(ctx, to.ID, kindLoad, []byte(r.piece.id))
	if err != nil {
		return err
	}
	defer out.Abort()
	if err = r.eachBlock(func(chunk int) bool { return placed.isHome(to.ID, chunk) }, out.Send); err == nil {
		_, err = out.Finish()
	}
	return err
}

// eachBlock calls f with the blocks of a load that has some of the chunks.
func (r *replication) eachBlock(wanted func(chunk int) bool, f func([]byte) error) error {
	pair := func(head, body []byte) error {
		if err := f(head); err != nil {
			return err
		}
		return f(body)
	}
	var frames []byte
	sizes := make([]int64, len(r.manifest.Fields))
	for _, chunk := range r.manifest.Chunks {
		if !wanted(chunk) {
			continue
		}
		frames = frames[:0]
		for col := range sizes {
			more, err := storage.AppendStored(frames, r.values, storage.ValueID{Chunk: chunk, Col: col})
			if err != nil {
				return err
			}
			sizes[col], frames = int64(len(more)-len(frames)), storage.Pad(more)
		}
		if err := pair(chunkHead(chunk, sizes), frames); err != nil {
			return err
		}
	}
	return pair(r.end[0], r.end[1])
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
