package cluster

import (
	"cmp"
	"context"
	"log/slog"
	"slices"
	"time"

	"github.com/eau2db/eau2/cluster/internal/storage"
)

// Member is a live node of the cluster.
type Member struct {
	ID     string
	Name   string // a label for people
	Addr   string // the address of the data plane, HOST:PORT
	Gossip string // the address at which others join the node, HOST:PORT

	// Departing means that the node will go permanently: the others take over what it has.
	Departing bool
	// Protocol is the version that the node speaks. 0 means that of this program.
	Protocol byte `json:",omitempty"`
}

// Lost is a node that has died, or left without being told to, and that may come back.
type Lost struct {
	Member
	Since time.Time
}

// String returns the name of the node. The only node of an engine without a cluster is "local".
func (m Member) String() string { return cmp.Or(m.Name, "local") }

// Network connects a Node with the other nodes of its cluster. It may be used by any number of
// goroutines. Errors of handlers on other nodes keep their identity for errors.Is if they are
// registered with RegisterError. If a node is not there or is lost during a request, the error is
// ErrUnavailable.
type Network interface {
	// Self returns this node.
	Self() Member
	// Members returns the live nodes, this one included, in order of ids.
	Members() []Member
	// Lost returns the nodes that are missing.
	Lost() []Lost
	// Changed returns a channel that is closed at the next change of the members.
	Changed() <-chan struct{}
	// Call sends a request to a node and returns its reply.
	Call(ctx context.Context, node, kind string, request []byte) (reply []byte, err error)
	// Fetch sends a request to a node and calls f with each block of the answer, in order. f may
	// keep the blocks.
	Fetch(ctx context.Context, node, kind string, request []byte, f func(block []byte) error) error
	// Send opens a stream of blocks to a node. The stream ends with ctx.
	Send(ctx context.Context, node, kind string, request []byte) (Outgoing, error)
	// Serve joins the cluster. From now on h gets the requests of other nodes, and their changes of
	// the catalogue.
	Serve(ctx context.Context, h Handler) error
	// Depart tells all nodes that this one will go permanently: its Member has Departing set from now
	// on.
	Depart(ctx context.Context) error
	// Announce sends entries of the catalogue to all live nodes, and returns when each has merged
	// them.
	Announce(ctx context.Context, entries []Entry) error
	// Close leaves the cluster, and waits for the handlers that are running.
	Close() error
}

// Local is what a Network knows about its own node.
type Local struct {
	ID         string
	Cluster    string                // id of the node's last cluster, or ""
	SetCluster func(id string) error // stores that id for the next start
	Known      []byte                // the last bytes passed to SetKnown, or nil
	SetKnown   func(b []byte) error  // stores a JSON array of all nodes, this one included, for the next start
}

// Outgoing is a stream of blocks to a node. Only one goroutine at a time may use it.
type Outgoing interface {
	// Send sends a block. The caller may reuse the block when Send returns.
	Send(block []byte) error
	// Finish ends the stream and returns the node's answer.
	Finish() (reply []byte, err error)
	// Abort breaks the stream, so that the other node sees an error. After Finish it does nothing.
	Abort()
}

// Handler answers the requests of other nodes.
type Handler interface {
	Call(ctx context.Context, kind string, request []byte) ([]byte, error)
	// Fetch calls out with each block of its answer. The blocks must be Go memory, not that of a
	// mapped file, and must not change any more.
	Fetch(ctx context.Context, kind string, request []byte, out func(block []byte) error) error
	// Receive reads a stream of blocks: next returns them in order, and then io.EOF. A block is
	// valid until the next call of next.
	Receive(ctx context.Context, kind string, request []byte, next func() ([]byte, error)) (reply []byte, err error)
	// Merge merges entries into the catalogue. Known entries do no harm. When Merge returns nil the
	// entries are durable, unless the disk is full: then they will be as soon as there is room.
	Merge(entries []Entry) error
	// Entries returns the whole catalogue.
	Entries() []Entry
}

// Self returns this node as the others see it.
func (n *Node) Self() Member {
	if n.net == nil {
		return Member{ID: n.id}
	}
	return n.net.Self()
}

// Replicas returns the number of nodes that should store each chunk of a table made on this node.
func (n *Node) Replicas() int { return n.replicas }

// Members returns the live nodes in order of ids. Without a cluster that is only this node.
func (n *Node) Members() []Member {
	if n.net == nil {
		return []Member{n.Self()}
	}
	return n.net.Members()
}

// lostTime is how long a dead node is expected back. After that, nothing waits for what only it
// knows.
const lostTime = 7 * 24 * time.Hour

// Lost returns the nodes that have died within a week and have not come back.
func (n *Node) Lost() []Lost {
	if n.net == nil {
		return nil
	}
	return slices.DeleteFunc(n.net.Lost(), func(l Lost) bool { return time.Since(l.Since) > lostTime || n.isGone(l.Member) })
}

// absent returns the ids of the nodes that may come back: those that have died, however long ago,
// and those that were stopped.
func (n *Node) absent() (ids []string) {
	if n.net == nil {
		return nil
	}
	for _, l := range n.net.Lost() {
		if !n.isGone(l.Member) {
			ids = append(ids, l.ID)
		}
	}
	for _, m := range n.stopped() {
		ids = append(ids, m.ID)
	}
	return slices.DeleteFunc(ids, n.isMember)
}

// missing returns the absent nodes that are expected back. It gives up on a dead one after
// lostTime, and on any as soon as a member has its name and address.
func (n *Node) missing() []Member {
	all := n.stopped()
	for _, l := range n.Lost() {
		all = append(all, l.Member)
	}
	return slices.DeleteFunc(all, func(m Member) bool {
		return slices.ContainsFunc(n.Members(), func(o Member) bool { return o.ID == m.ID || o.Name == m.Name && o.Addr == m.Addr })
	})
}

// stopped returns the nodes that were stopped, if the Network has a method Stopped that lists them.
func (n *Node) stopped() []Member {
	if net, ok := n.net.(interface{ Stopped() []Member }); ok {
		return slices.DeleteFunc(net.Stopped(), n.isGone)
	}
	return nil
}

// logger returns that of the Network, if it has a method Logger.
func (n *Node) logger() *slog.Logger {
	if net, ok := n.net.(interface{ Logger() *slog.Logger }); ok {
		return net.Logger()
	}
	return slog.New(slog.DiscardHandler)
}

func (n *Node) isMember(id string) bool {
	return slices.ContainsFunc(n.Members(), func(m Member) bool { return m.ID == id })
}

// Changed returns a channel that is closed at the next change of the members. Without a cluster it
// is nil.
func (n *Node) Changed() <-chan struct{} {
	if n.net == nil {
		return nil
	}
	return n.net.Changed()
}

// SetReplicas sets the number of nodes that should store each chunk of tables made on this node
// from now on.
func (n *Node) SetReplicas(replicas int) { n.replicas = max(replicas, 1) }

// Join makes a newly opened node a member of a cluster. join connects it: see Mesh.Join and package
// peers. The other nodes learn of the tables that the node has already. After an error the node
// must be closed.
func (n *Node) Join(ctx context.Context, join func(context.Context, Local) (Network, error)) error {
	if n.reader != nil {
		return storage.Wrap(Error{Op: "join a cluster", Chunk: -1}, ErrReadOnly)
	}
	net, err := join(ctx, Local{ID: n.id, Cluster: n.backend.ClusterID(), SetCluster: n.backend.SetClusterID,
		Known: n.backend.Peers(), SetKnown: n.backend.SetPeers})
	if err != nil {
		return err
	}
	n.compactor.pause() // a merge that began on a lone node must not end in a cluster
	defer n.compactor.resume(n)
	n.sorter.pause()
	defer n.sorter.resume(n)
	n.backend.Reserve() // a DROP leaves a tombstone from now on
	if err := n.connect(net); err != nil {
		return err
	}
	n.startDiskWatch()
	isNew := n.backend.ClusterID() == ""
	n.joining.Store(true)
	err = net.Serve(ctx, (*handler)(n))
	n.joining.Store(false)
	if err != nil {
		return err
	}
	if isNew { // further nodes may follow, which would move the chunks again
		n.missed.Clear()
	}
	n.startRepair(repairDelay)
	if err := n.startLog(ctx); err != nil {
		return err
	}
	if n.confirmIfPossible(ctx) != nil {
		n.repairer().notifyProvisional()
	}
	return nil
}

// Leave takes the node out of its cluster, and waits for the requests that it is answering. Tables
// on this node stay readable until Close.
func (n *Node) Leave() error {
	n.compactor.close()
	n.closeSorter()
	n.retention.close()
	defer n.liveness.Close()
	if n.net == nil {
		return nil
	}
	defer n.disk.stopWatch() // last, because the other steps may hang
	if r := n.repairer(); r != nil {
		r.close()
	}
	defer n.stopLog() // unless the Network has called Leaving
	return n.net.Close()
}
