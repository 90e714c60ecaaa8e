package cluster

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/eau2db/eau2/cluster/internal/consensus"
	"github.com/eau2db/eau2/internal/codec"
)

// The kinds of requests between nodes: the method of Network, the request, and the answer.
const (
	kindLoad   = "load"   // Send: the id of a table, then blocks; see replicatingSink
	kindPart   = "part"   // Send: the id of a table that a third node loads, then blocks
	kindForget = "forget" // Call: the id of a table that is stored here, but whose load failed
	kindValues = "values" // Fetch: keys of values of tables, each after its length; their values
	kindHave   = "have"   // Call: the id of a version of a table; for each piece, a bit for each chunk that is here
	kindAwait  = "await"  // Call: the id of a table that is stored here without an entry; see Node.commitStatus
	kindKeep   = "keep"   // Call: the id of a table; see Node.durableChunks
	kindInUse  = "in use" // Call: ids of tables, as in that of a version; see Node.inUse
	kindLate   = "late"   // Call: the id of a superseded table; a lateReport
	kindRoom   = "room"   // Call: nothing; an error if this node can store nothing more
	kindHealth = "health" // Call: nothing; a report
	kindClaim  = "claim"  // Fetch: the name of a lock; see Node.serveLock
	kindPut    = "put"    // Send: a key whose home is this node, then the value
	kindGet    = "get"    // Fetch: a key; the value
	kindWait   = "wait"   // Fetch: a key; its value, as soon as there is one
	kindDelete = "delete" // Call: a key
	kindCopy   = "copy"   // Send: a key whose home is another node, then the value
	kindUncopy = "uncopy" // Call: a key whose home is another node
	kindHold   = "hold"   // Call: keys; a byte for each, 1 if its value is here
	kindList   = "list"   // Call: a prefix of names; the keys of values and replicas that are here

	kindVersions = "versions" // Call: names of tables; a tableReport for each
	kindPurge    = "purge"    // Call: nothing; see Node.purge
	kindRelay    = "relay"    // Call: entries, which this node announces; see Node.relay
	kindProtocol = "protocol" // Call: a version; see Node.confirmProtocol

	// For the commit log. All but the first have one block as their answer; see Node.exchange.
	kindWriteLock = "write lock" // Fetch: the name of a lock; see Node.serveWriteLock
	kindLog       = "log"        // Fetch, or Send if it is large: a request to a consensus.Group
	kindLogIndex  = "log index"  // Fetch: nothing; LogStatus.Applied
	kindPiece     = "piece"      // Fetch: the id of a piece and the blocks of its load; nothing
	kindEntries   = "entries"    // Fetch: an entryRequest; entries
	kindSegments  = "segments"   // Fetch: a segmentRequest; a segmentReply
	kindRevision  = "revision"   // Fetch: a revisionID; a state with that table
	kindNulls     = "nulls"      // Fetch: a piece, a chunk, and the gaps between rows; see Table.countNulls

	// These have one block as their answer.
	kindClock = "clock" // Fetch: nothing; microseconds since 1970
	kindDisk  = "disk"  // Fetch: nothing; Node.diskProblem

	kindPing = "ping" // Fetch: nothing; nothing
)

func errUnknownRequest(kind string) error { return fmt.Errorf("unknown request %q", kind) }

// handler is a Node as other nodes see it.
type handler Node

func (h *handler) Merge(entries []Entry) error { return (*Node)(h).mergeAfterSuccessors(entries) }

func (h *handler) Entries() []Entry {
	h.mu.RLock()
	defer h.mu.RUnlock()
	return slices.DeleteFunc(h.catalogue.list(), func(e Entry) bool { return !e.Dropped && !h.catalogue.gossips(e.ID) })
}

// Keeps reports whether Entries still has a live entry. A Network that holds a copy of the
// catalogue must remove the others, because the log has taken their place.
func (h *handler) Keeps(id string) bool {
	h.mu.RLock()
	defer h.mu.RUnlock()
	return h.catalogue.gossips(id)
}

// Bans reports whether a node was forgotten. A Network must exchange no entries with such a node,
// and must not list it among the members.
func (h *handler) Bans(node string) bool { return (*Node)(h).isBanned(node) }

func (n *Node) isBanned(node string) bool {
	if node == n.id || consensus.Banned == nil {
		return false
	} else if g := n.group.Load(); g != nil {
		return (*g).IsBanned(node)
	}
	return slices.Contains(consensus.Banned(n.backend.Replica()), node)
}

// Leaving is for a Network that closes: no statement runs any more, and it still reaches others.
func (h *handler) Leaving() { (*Node)(h).stopLog() }

// maxRequest is the most bytes that should be sent as a request, and not as blocks.
const maxRequest = 512 << 10

// exchange is a Fetch whose answer is one block. It costs less than a Call, and the answer may be
// large.
func (n *Node) exchange(ctx context.Context, node, kind string, request []byte) (reply []byte, err error) {
	err = n.net.Fetch(ctx, node, kind, request, func(b []byte) error {
		reply = b
		return nil
	})
	return reply, err
}

// ask is exchange for an empty request. It decodes the answer into v.
func (n *Node) ask(ctx context.Context, node, kind string, v any) error {
	b, err := n.exchange(ctx, node, kind, nil)
	if err != nil {
		return err
	}
	return Decode(b, v)
}

// call calls a member, which may be this node.
func (n *Node) call(ctx context.Context, m Member, kind string, request []byte) ([]byte, error) {
	if m.ID == n.id {
		return (*handler)(n).Call(ctx, kind, request)
	}
	return n.net.Call(ctx, m.ID, kind, request)
}

func (h *handler) Call(ctx context.Context, kind string, request []byte) ([]byte, error) {
	n := (*Node)(h)
	switch kind {
	case kindHave:
		return n.localChunksOfVersion(string(request))
	case kindRoom:
		return nil, n.evictIfFull(n.backend.CheckSpace())
	case kindHealth:
		return n.report().bytes(), nil
	case kindForget:
		return nil, n.forgetPrepared(string(request))
	case kindAwait:
		return n.commitStatus(ctx, string(request)), nil
	case kindKeep:
		return n.durableChunks(string(request))
	case kindInUse:
		return n.inUse(string(request)), nil
	case kindLate:
		return n.reportLate(ctx, string(request))
	case kindVersions:
		return n.reportVersions(ctx, request)
	case kindProtocol:
		return nil, n.confirmProtocol(request)
	case kindPurge:
		return nil, n.purge(ctx)
	case kindRelay:
		return nil, n.serveRelay(ctx, request)
	case kindHold:
		return n.holds(ctx, request)
	case kindList:
		keys, err := n.backend.Keys(string(request))
		return appendKeys(nil, keys), err
	case kindDelete, kindUncopy:
		k, err := parseKey(request)
		if err != nil {
			return nil, err
		}
		if kind == kindDelete {
			return nil, n.store.Delete(ctx, Key{Name: k.Name, Home: n.id})
		}
		if err := n.backend.Delete(k); !errors.Is(err, ErrNoValue) {
			return nil, err
		}
		return nil, nil
	}
	return nil, errUnknownRequest(kind)
}

func (h *handler) Fetch(ctx context.Context, kind string, request []byte, out func([]byte) error) error {
	n := (*Node)(h)
	reply := func(b []byte, err error) error {
		if err != nil {
			return err
		}
		return out(b)
	}
	switch kind {
	case kindPing:
		return nil
	case kindWriteLock:
		return n.serveWriteLock(ctx, string(request), out)
	case kindLog:
		return reply(n.serveLog(ctx, request))
	case kindLogIndex:
		return out(Encode(n.LogStatus().Applied))
	case kindClock:
		return out(Encode(n.clocks.wall().UnixMicro()))
	case kindDisk:
		return out(Encode(n.diskProblem(n.disk.check(ctx))))
	case kindPiece:
		return n.evictIfFull(n.receivePiece(ctx, request))
	case kindEntries:
		return reply(n.serveEntries(request))
	case kindSegments:
		return reply(n.serveSegments(request))
	case kindNulls:
		return reply(n.serveNulls(ctx, request))
	case kindRevision:
		return reply(n.serveRevision(string(request)))
	case kindValues:
		return n.serveValues(ctx, request, out)
	case kindClaim:
		return n.serveLock(ctx, string(request), out)
	case kindGet, kindWait:
		return n.store.serveGet(ctx, kind, request, out)
	}
	n.mu.RLock()
	f := n.handlers[kind]
	n.mu.RUnlock()
	if f != nil {
		n.pace.queried.Store(true)
		return f(ctx, request, out)
	}
	return errUnknownRequest(kind)
}

func (h *handler) Receive(ctx context.Context, kind string, request []byte, next func() ([]byte, error)) ([]byte, error) {
	n := (*Node)(h)
	switch kind {
	case kindLoad:
		return nil, n.evictIfFull(n.receive(ctx, string(request), next))
	case kindPart:
		return nil, n.evictIfFull(n.receivePart(ctx, string(request), next))
	case kindLog:
		b, err := next()
		if err != nil {
			return nil, err
		}
		return n.serveLog(ctx, slices.Clone(b))
	case kindPut, kindCopy:
		return nil, n.store.servePut(ctx, kind, request, next)
	}
	return nil, errUnknownRequest(kind)
}

// Handle registers f for the requests of a kind that other nodes send with Fetch. See
// Handler.Fetch.
func (n *Node) Handle(kind string, f func(ctx context.Context, request []byte, out func(block []byte) error) error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.handlers == nil {
		n.handlers = map[string]fetchHandler{}
	}
	n.handlers[kind] = f
}

// Handlers returns the functions that Handle registered, by kind. Tests use it to wrap them.
func (n *Node) Handlers() map[string]func(ctx context.Context, request []byte, out func(block []byte) error) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	all := map[string]func(context.Context, []byte, func([]byte) error) error{}
	for kind, f := range n.handlers {
		all[kind] = f
	}
	return all
}

type fetchHandler func(ctx context.Context, request []byte, out func(block []byte) error) error

// Fetch sends a request to another node and calls f with each block of the answer. f may keep the
// blocks.
func (n *Node) Fetch(ctx context.Context, to Member, kind string, request []byte, f func(block []byte) error) error {
	if n.net == nil {
		return atNode(to.ID, ErrUnavailable)
	}
	n.pace.queried.Store(true)
	return n.net.Fetch(ctx, to.ID, kind, request, f)
}

// Encode returns a request or an answer as bytes.
func Encode(v any) []byte {
	b, err := json.Marshal(v)
	if err != nil {
		panic(err) // messages between nodes contain no values that JSON cannot express
	}
	return b
}

// Decode reads bytes from Encode into v. For other bytes it returns ErrGarbled.
func Decode(b []byte, v any) error {
	if err := json.Unmarshal(b, v); err != nil {
		return fmt.Errorf("%w: %w", ErrGarbled, err)
	}
	return nil
}

// localChunksOfVersion returns the result of localChunks for each piece of a table, after its
// length. It is empty for pieces that this node does not have.
func (n *Node) localChunksOfVersion(id string) ([]byte, error) {
	var all []byte
	for id := range strings.SplitSeq(id, idSeparator) {
		bits, err := n.localChunks(id)
		if err != nil && !errors.Is(err, ErrNoTable) && !errors.Is(err, ErrNoValue) {
			return nil, err
		}
		all = codec.AppendText(all, string(bits))
	}
	return all, nil
}

// localChunks returns a bit for each chunk of a table: 1 if it is here.
func (n *Node) localChunks(id string) (chunkBits, error) {
	s, _, err := n.findID(id)
	if err != nil {
		return nil, err
	}
	defer s.release()
	c, err := s.loadLocal()
	if err != nil {
		return nil, err
	}
	return bitsOf(c), c.release()
}

// serveValues sends the values whose names are in the request.
func (n *Node) serveValues(ctx context.Context, request []byte, out func([]byte) error) error {
	for r := (codec.Reader{B: request}); len(r.B) > 0; {
		name := r.Text()
		if r.Err != nil {
			return ErrGarbled
		}
		if err := ctx.Err(); err != nil {
			return err
		}
		b, err := n.store.getLocal(ctx, name)
		if err != nil {
			return err
		}
		if err := out(slices.Clone(b)); err != nil {
			return err
		}
	}
	return nil
}
