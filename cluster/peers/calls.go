package peers

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/cluster/wire"
	"github.com/eau2db/eau2/internal/optionerr"
	"github.com/eau2db/eau2/internal/system/uninit"
)

// Names of requests, which only nodes may send.
const (
	nodeCalls = "node.call"
	nodeFetch = "node.fetch"
	nodeSend  = "node.send"
	nodePost  = "node.post"
)

// NodeNames begins the names of all handlers that only nodes may call.
const NodeNames = "node."

// address returns a request that begins with the protocol of this node, two bytes that later
// versions must keep. The id of the node that should answer follows, and the kind, each with a zero
// byte.
func (p *peers) address(node, kind string, request []byte) []byte {
	own := p.opt.Gossip.Protocol
	return slices.Concat([]byte{own.Version, own.Oldest}, []byte(node+"\x00"+kind+"\x00"), request)
}

func (p *peers) unpack(request []byte) (kind string, body []byte, err error) {
	if len(request) < 2 {
		return "", nil, cluster.ErrGarbled
	}
	// Gossip has checked this, but another program may have started at the address since.
	caller := cluster.Protocol{Version: request[0], Oldest: request[1]}
	if err := cluster.CheckProtocols("the calling node", caller, "the called node", p.opt.Gossip.Protocol); err != nil {
		return "", nil, err
	}
	parts := bytes.SplitN(request[2:], []byte{0}, 3)
	switch {
	case len(parts) < 3:
		return "", nil, cluster.ErrGarbled
	case string(parts[0]) != p.local.ID:
		return "", nil, errWrongNode
	}
	return string(parts[1]), parts[2], nil
}

// conn returns the connection to a node.
func (p *peers) conn(node string) (*wire.Conn, error) {
	g := p.gossip.Load()
	if g == nil {
		return nil, errNotJoined
	}
	members, changed := g.WatchMembers()
	for _, m := range members {
		if m.ID != node || !p.isMember(m) {
			continue
		}
		c, err := p.pool.Get(m.Data)
		select {
		case <-changed: // watch may have missed this connection if the node has just stalled
			return p.conn(node)
		default:
			return c, translateError(err)
		}
	}
	return nil, fmt.Errorf("%w: node %s is not among the members", cluster.ErrUnavailable, node)
}

// translateError turns the errors of wire into those of package cluster.
func translateError(err error) error {
	if errors.Is(err, wire.ErrUnavailable) || errors.Is(err, errWrongNode) {
		return fmt.Errorf("%w: %w", cluster.ErrUnavailable, err)
	}
	if errors.Is(err, wire.ErrClosed) { // this node has closed its connections
		return fmt.Errorf("%w: %w", cluster.ErrClosed, err)
	}
	return err
}

func (p *peers) Call(ctx context.Context, node, kind string, request []byte) ([]byte, error) {
	c, err := p.conn(node)
	if err != nil {
		return nil, err
	}
	reply, err := c.Call(ctx, nodeCalls, p.address(node, kind, request))
	return reply, translateError(err)
}

func (p *peers) Fetch(ctx context.Context, node, kind string, request []byte, f func([]byte) error) error {
	c, err := p.conn(node)
	if err != nil {
		return err
	}
	in, err := c.Stream(ctx, nodeFetch, p.address(node, kind, request))
	if err != nil {
		return translateError(err)
	}
	defer in.Close()
	for {
		// The answer needs no reserved memory, because this node has asked for it.
		b, err := nextBlock(in, func(uint64) error { return nil })
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return translateError(err)
		}
		if err := f(b); err != nil {
			return err
		}
	}
}

// Post serves cluster.Node.Post.
func (p *peers) Post(ctx context.Context, node, kind string, pieces [][]byte) bool {
	c, err := p.conn(node)
	return err == nil && c.Post(ctx, nodePost, p.address(node, kind, nil), pieces...)
}

func (p *peers) Send(ctx context.Context, node, kind string, request []byte) (cluster.Outgoing, error) {
	c, err := p.conn(node)
	if err != nil {
		return nil, err
	}
	put, err := c.Put(ctx, nodeSend, p.address(node, kind, request), nil)
	if err != nil {
		return nil, translateError(err)
	}
	return &outgoing{put}, nil
}

type outgoing struct{ put *wire.Put }

func (o *outgoing) Send(b []byte) error {
	return translateError(sendBlock(o.put.Sender, slices.Clone(b)))
}

func (o *outgoing) Finish() ([]byte, error) {
	reply, err := o.put.Finish()
	return reply, translateError(err)
}

func (o *outgoing) Abort() { o.put.Abort() }

// pieceBytes is the size of the messages into which a block is split. Servers accept it.
const pieceBytes = 1 << 20

// sendBlock sends a block in pieces. The first has the length of the block. The block must not
// change any more.
func sendBlock(out *wire.Sender, b []byte) error {
	size := binary.AppendUvarint(nil, uint64(len(b)))
	for {
		piece := b[:min(len(b), pieceBytes)]
		if err := out.Block(piece, size); err != nil {
			return err
		}
		b, size = b[len(piece):], nil
		if len(b) == 0 {
			return nil
		}
	}
}

// received are the blocks that another node sends. It holds one at a time, and reserves memory for
// it.
type received struct {
	ctx   context.Context
	in    *wire.Receiver
	peers *peers
	held  int64
}

func (r *received) next() ([]byte, error) {
	r.release()
	return nextBlock(r.in, func(size uint64) error {
		if size > uint64(r.peers.opt.Memory) {
			return optionerr.With(fmt.Errorf("%w: %d bytes of a chunk or value, and the node has memory for %d",
				wire.ErrTooLarge, size, r.peers.opt.Memory), "Memory")
		}
		if err := r.peers.room.Acquire(r.ctx, int64(size)); err != nil {
			return err
		}
		r.held = int64(size)
		return nil
	})
}

func (r *received) release() {
	r.peers.room.Release(r.held)
	r.held = 0
}

// maxPreallocBytes limits the memory that is allocated before the bytes of a block arrive, because
// its length may be wrong.
const maxPreallocBytes = 64 << 20

// nextBlock receives a block that sendBlock has sent. It calls expect with the size of the block
// before it reads the rest.
func nextBlock(in *wire.Receiver, expect func(size uint64) error) ([]byte, error) {
	m, err := in.Next()
	if err != nil {
		return nil, err
	}
	size, w := binary.Uvarint(m.Metadata)
	if w <= 0 || size < uint64(len(m.Block)) {
		return nil, cluster.ErrGarbled
	}
	if err := expect(size); err != nil {
		return nil, err
	}
	b := m.Block
	if uint64(len(b)) < size {
		b = append(uninit.Buffer(int(min(size, maxPreallocBytes))), b...)
	}
	for uint64(len(b)) < size {
		if m, err = in.Next(); err != nil {
			if errors.Is(err, io.EOF) {
				err = io.ErrUnexpectedEOF
			}
			return nil, err
		}
		if len(m.Block) == 0 || uint64(len(m.Block)) > size-uint64(len(b)) {
			return nil, cluster.ErrGarbled
		}
		b = append(b, m.Block...)
	}
	return b, nil
}
