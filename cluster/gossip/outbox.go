package gossip

import (
	"context"
	"log/slog"
	"net/netip"
	"sync"
	"syscall"

	"github.com/hashicorp/memberlist"

	"github.com/eau2db/eau2/internal/system/errno"
)

// maxOutgoing is the number of messages that may be queued for a member.
const maxOutgoing = 256

// outbox sends messages. Each member gets its messages one after the other. Different members get
// theirs at the same time.
type outbox struct {
	ctx  context.Context
	list *memberlist.Memberlist
	log  *slog.Logger

	refused func(Member) // called if the machine of a member refuses connections

	sending sync.WaitGroup
	mu      sync.Mutex
	queues  map[string][]outgoing // keyed by id; each queue has a goroutine
	closed  bool
}

type outgoing struct {
	to      Member
	message []byte
}

func newOutbox(ctx context.Context, list *memberlist.Memberlist, log *slog.Logger, refused func(Member)) *outbox {
	return &outbox{ctx: ctx, list: list, log: log, refused: refused, queues: map[string][]outgoing{}}
}

// send queues a message. It does not block, and the message may be lost.
func (o *outbox) send(to Member, message []byte) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.closed {
		return
	}
	queue, running := o.queues[to.ID]
	if len(queue) >= maxOutgoing {
		o.log.Debug("too many messages wait for a member", "id", to.ID)
		return
	}
	o.queues[to.ID] = append(queue, outgoing{to, message})
	if !running {
		o.sending.Go(func() { o.drain(to.ID) })
	}
}

func (o *outbox) drain(id string) {
	for {
		o.mu.Lock()
		queue := o.queues[id]
		if len(queue) == 0 || o.ctx.Err() != nil {
			delete(o.queues, id)
			o.mu.Unlock()
			return
		}
		next := queue[0]
		o.queues[id] = queue[1:]
		o.mu.Unlock()
		if err := o.deliver(next); err != nil {
			o.log.Debug("message not sent", "id", id, "address", next.to.Gossip, "err", err)
			o.drop(next.to)
			if errno.Is(err, syscall.ECONNREFUSED) {
				o.refused(next.to)
			}
		}
	}
}

// deliver sends one message, over a stream of its own.
func (o *outbox) deliver(g outgoing) error {
	address, err := netip.ParseAddrPort(g.to.Gossip)
	if err != nil {
		return err
	}
	return o.list.SendReliable(&memberlist.Node{
		Name: sessionName(g.to.ID, g.to.Session), Addr: address.Addr().AsSlice(), Port: address.Port(),
	}, g.message)
}

// drop removes the queued messages to a session that could not be reached, because every attempt
// takes time.
func (o *outbox) drop(to Member) {
	o.mu.Lock()
	defer o.mu.Unlock()
	var keep []outgoing
	for _, g := range o.queues[to.ID] {
		if g.to.Session != to.Session || g.to.Gossip != to.Gossip {
			keep = append(keep, g)
		}
	}
	o.queues[to.ID] = keep
}

// close waits until nothing is being sent. The context must have ended.
func (o *outbox) close() {
	o.mu.Lock()
	o.closed = true
	o.mu.Unlock()
	o.sending.Wait()
}
