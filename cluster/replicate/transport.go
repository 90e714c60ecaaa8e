package replicate

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"time"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/internal/codec"
)

// operation is the kind of a request.
type operation byte

// The operations, each with the body of its request and of its reply.
const (
	opStep      operation = iota // messages of Raft; the answers to them
	opReadIndex                  // nothing; nothing but the index
	opPropose                    // a proposal; nothing but its index
	opSnapshot                   // nothing; a snapshot
	opBan                        // ids of nodes; nothing
	opRefound                    // ids of nodes to ban; nothing

	// These need no common group. Each reply is a report.
	opReport
	opDoubt  // the sender misses the leader
	opNews   // the sender has started, or joined a group
	opResign // the sender will not come back
)

// envelope is a request or a reply.
type envelope struct {
	op    operation
	from  string // id of the node
	group uint64
	index uint64 // the node's installed index, for opStep
	body  []byte
}

func (e envelope) encode() []byte {
	b := codec.AppendText(append(make([]byte, 0, 64+len(e.body)), byte(e.op)), e.from)
	return append(binary.AppendUvarint(binary.AppendUvarint(b, e.group), e.index), e.body...)
}

func decodeEnvelope(b []byte) (envelope, error) {
	r := codec.Reader{B: b}
	e := envelope{op: operation(r.Byte()), from: r.Text(), group: r.Uvarint(), index: r.Uvarint()}
	if r.Err != nil {
		return e, cluster.ErrGarbled
	}
	e.body = r.B
	return e, nil
}

// errNotLeader means that a node has done nothing for a request.
var errNotLeader = fmt.Errorf("%w: it does not lead the commit log", cluster.ErrUnavailable)

func init() { cluster.RegisterError("not the leader", errNotLeader) }

// call sends a request to a node, which may be this one. The default group is its own.
func (g *group) call(ctx context.Context, node string, request envelope) (envelope, error) {
	request.from = g.self.ID
	if request.group == 0 {
		request.group = g.roster.Load().Group
	}
	if node == g.self.ID {
		return g.answer(ctx, request)
	}
	b, err := g.host.Call(ctx, node, request.encode())
	if err != nil {
		return envelope{}, err
	}
	return decodeEnvelope(b)
}

func (g *group) Handle(ctx context.Context, b []byte) ([]byte, error) {
	request, err := decodeEnvelope(b)
	if err != nil {
		return nil, err
	}
	if !g.beginRequest() {
		return nil, errNotLeader
	}
	defer g.tasks.Done()
	reply, err := g.answer(ctx, request)
	return reply.encode(), err
}

// beginRequest adds a task for which Close waits, unless the group is closed.
func (g *group) beginRequest() bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.ctx.Err() != nil {
		return false
	}
	g.tasks.Add(1)
	return true
}

func (g *group) answer(ctx context.Context, request envelope) (reply envelope, err error) {
	switch request.op {
	case opReport, opDoubt, opNews, opResign:
		return g.answerReport(request)
	case opStep:
		return g.answerStep(ctx, request)
	}
	if request.group != g.roster.Load().Group || g.IsBanned(request.from) {
		return reply, errNotLeader
	}
	var nodes []string
	switch request.op {
	case opReadIndex:
		reply.index, err = g.ReadIndex(ctx)
	case opPropose:
		reply.index, err = g.replicate(ctx, request.body)
	case opSnapshot:
		reply.body, err = g.snapshot()
	case opBan:
		if err = cluster.Decode(request.body, &nodes); err == nil {
			err = g.ban(ctx, nodes)
		}
	case opRefound:
		if err = cluster.Decode(request.body, &nodes); err == nil {
			err = g.found(request.group, nodes)
		}
	default:
		err = cluster.ErrGarbled
	}
	return reply, err
}

// peer is another node of the group. group.mu guards it.
type peer struct {
	id     uint64
	node   string
	stop   context.CancelFunc
	outbox []*raftpb.Message

	installed uint64
	failed    bool // the last request has
	slow      bool // the peer was too late for a commit, and has not caught up since
}

// peerOf returns the peer with a Raft id, or nil if its node is unknown.
func (g *group) peerOf(id uint64) *peer {
	if s := g.roster.Load().seat(id); s != nil {
		g.addPeer(id, s.ID)
	}
	return g.peers[id]
}

func (g *group) addPeer(id uint64, node string) {
	if g.peers[id] != nil || id == g.id || id == 0 || g.ctx.Err() != nil {
		return
	}
	ctx, stop := context.WithCancel(g.ctx)
	p, group := &peer{id: id, node: node, stop: stop}, g.roster.Load().Group
	g.peers[id] = p
	g.tasks.Go(func() {
		for ctx.Err() == nil && g.await(ctx, func() bool { return len(p.outbox) > 0 }) == nil {
			g.send(ctx, group, p)
		}
	})
}

const (
	largeRequest = 1 << 20
	slowestLink  = 1 << 20 // bytes in a second
)

// transferTime returns how long some bytes may take to reach the disk of another node.
func transferTime(bytes int) time.Duration { return time.Duration(bytes/slowestLink) * time.Second }

// send sends the outbox of a peer, and steps the answers.
func (g *group) send(ctx context.Context, group uint64, p *peer) {
	g.mu.Lock()
	messages, request := p.outbox, envelope{op: opStep, group: group, index: g.installed, body: encodeMessages(p.outbox)}
	p.outbox = nil
	large := len(request.body) > largeRequest
	if large {
		g.transfers++
	}
	g.mu.Unlock()

	calling, cancel := context.WithTimeout(ctx, peerTimeout+transferTime(len(request.body)))
	reply, err := g.call(calling, p.node, request)
	cancel()
	answers, garbled := decodeMessages(reply.body)

	g.mu.Lock()
	defer g.unlock()
	if large {
		g.transfers--
	}
	if ctx.Err() != nil {
		return
	}
	p.failed = errors.Join(err, garbled) != nil
	status := raft.SnapshotFinish
	if p.failed {
		messages, p.outbox, status = append(messages, p.outbox...), nil, raft.SnapshotFailure
	} else {
		p.installed, p.slow = reply.index, p.slow && reply.index < request.index
	}
	_, _ = g.drive(0, func() {
		if slices.ContainsFunc(messages, func(m *raftpb.Message) bool { return m.GetType() == raftpb.MsgSnap }) {
			g.raw.ReportSnapshot(p.id, status)
		}
		if p.failed {
			g.raw.ReportUnreachable(p.id)
		}
		for _, m := range answers {
			if m.GetTo() == g.id {
				g.step(m)
			}
		}
	})
}

// answerStep steps the messages of a peer, and gives the commits a moment to be installed.
func (g *group) answerStep(ctx context.Context, request envelope) (envelope, error) {
	messages, err := decodeMessages(request.body)
	if err != nil || len(messages) == 0 {
		return envelope{}, cluster.ErrGarbled
	}
	answers, commit, err := g.stepAll(request, messages)
	if err != nil {
		return envelope{}, err
	}
	reply := envelope{body: encodeMessages(answers)}
	g.awaitFor(ctx, 2*tickInterval, func() bool {
		reply.index = g.installed
		return g.installed >= commit
	})
	return reply, nil
}

func (g *group) stepAll(request envelope, messages []*raftpb.Message) (answers []*raftpb.Message, commit uint64, err error) {
	g.mu.Lock()
	defer g.unlock()
	sameLog := request.group == g.roster.Load().Group && messages[0].GetTo() == g.id && !g.diverged
	if !sameLog || g.raw == nil {
		return nil, 0, fmt.Errorf("%w: it has another log", cluster.ErrUnavailable)
	}
	from := messages[0].GetFrom()
	g.addPeer(from, request.from) // the roster of this node may be older than the sender
	if p := g.peers[from]; p != nil {
		p.installed = request.index
	}
	answers, err = g.drive(from, func() {
		for _, m := range messages {
			g.step(m)
		}
	})
	return answers, g.commit, err
}

func encodeMessages(messages []*raftpb.Message) (b []byte) {
	for _, m := range messages {
		b = binary.AppendUvarint(b, uint64(proto.Size(m)))
		b, _ = proto.MarshalOptions{}.MarshalAppend(b, m) // cannot fail: no field is required
	}
	return b
}

func decodeMessages(b []byte) (messages []*raftpb.Message, err error) {
	for r := (codec.Reader{B: b}); len(r.B) > 0; {
		m := &raftpb.Message{}
		if err := proto.Unmarshal(r.Bytes(), m); err != nil || r.Err != nil {
			return nil, cluster.ErrGarbled
		}
		messages = append(messages, m)
	}
	return messages, nil
}
