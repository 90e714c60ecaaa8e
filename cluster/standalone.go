package cluster

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
)

// The log is not replicated. So a node with a Network uses it only while it is standalone: it has
// no other members, admits none, and changes tables as a node without a Network does. It becomes
// standalone when a transaction takes its first lock, and admits members again when no transaction
// holds one and the log is empty.

// ErrStandalone means that two nodes cannot join, because one of them is standalone.
var ErrStandalone = errors.New("has changes that only a single node can store: before it forms a cluster, end its transactions, turn off retention, and run VACUUM")

// isolator is a Network that lets a node be standalone. With others, a node never uses the log.
type isolator interface {
	// Isolate makes the node admit no members, unless there are some, or may be. Before Serve it makes
	// the node start that way.
	Isolate() bool
	// Admit ends that. entries is the whole catalogue.
	Admit(entries []Entry) error
}

// mode says whether a node is standalone.
type mode struct {
	mu      sync.Mutex // held while the mode changes
	writers int        // transactions that rely on it

	publishing sync.RWMutex // held for reading while an entry is published, and for writing to change standalone
	standalone atomic.Bool
}

// lockRepairing is held during a repair, which takes the pieces of the log for dropped tables.
const lockRepairing = "\xffrepairing"

// clustered reports whether the node tells its Network of changes.
func (n *Node) clustered() bool { return n.net != nil && !n.mode.standalone.Load() }

// Clustered reports whether the node is one of several, whose transactions can do less.
func (n *Node) Clustered() bool { return n.hasPeers() }

// holdMode keeps the result of clustered the same until release is called.
func (n *Node) holdMode() (release func()) {
	n.mode.publishing.RLock()
	return func() {
		n.mode.publishing.RUnlock()
		_ = n.admitMembers() // the last table of the log may be gone; else the next change tries again
	}
}

// holdName is holdMode for dropping or renaming a table. In a cluster it waits for a replacement
// that is committing, which would bring the name back.
func (n *Node) holdName(ctx context.Context, name string) (release func(), err error) {
	if !n.clustered() {
		return n.holdMode(), nil
	}
	unlock, err := n.locks.lock(ctx, lockAppending+name)
	if err != nil {
		return nil, err
	}
	done := n.holdMode()
	return func() { done(); unlock() }, nil
}

// hasLog reports whether the log has a table.
func (n *Node) hasLog() bool { return len(n.Snapshot().logged) > 0 }

// hasPeers reports whether other nodes have the tables of this one, or may come back with them.
func (n *Node) hasPeers() bool {
	if n.net != nil {
		return len(n.Members()) > 1 || len(n.absent()) > 0
	}
	if n.backend.ClusterID() == "" || n.hasLog() {
		return false
	}
	members, known := n.storedMembers()
	return !known || members > 1
}

// storedMembers returns the number of nodes in the cluster when the directory was last served, if
// that is known.
func (n *Node) storedMembers() (count int, known bool) {
	var members []json.RawMessage
	err := json.Unmarshal(n.backend.Peers(), &members)
	return len(members), err == nil
}

// beginWriting reports whether a transaction may use the log. If so, the node is standalone until
// endWriting.
func (n *Node) beginWriting(ctx context.Context) (logs bool, err error) {
	if !n.mode.standalone.Load() && n.hasPeers() {
		return false, nil
	}
	n.mode.mu.Lock()
	defer n.mode.mu.Unlock()
	if n.clustered() {
		net, ok := n.net.(isolator)
		if !ok {
			return false, nil
		}
		release, err := n.locks.lock(ctx, lockRepairing)
		if err != nil {
			return false, err
		}
		defer release()
		n.mode.publishing.Lock()
		defer n.mode.publishing.Unlock()
		if !net.Isolate() {
			return false, nil
		}
		n.mode.standalone.Store(true)
	}
	n.mode.writers++
	return true, nil
}

func (n *Node) endWriting() {
	n.mode.mu.Lock()
	n.mode.writers--
	n.mode.mu.Unlock()
	_ = n.admitMembers() // else the next change tries again
}

// admitMembers ends the standalone mode, unless the node needs it.
func (n *Node) admitMembers() error {
	if !n.mode.standalone.Load() || n.hasLog() {
		return nil
	}
	n.mode.mu.Lock()
	defer n.mode.mu.Unlock()
	if !n.mode.standalone.Load() || n.mode.writers > 0 || n.hasLog() {
		return nil
	}
	n.mode.publishing.Lock()
	defer n.mode.publishing.Unlock()
	n.change.Lock()
	defer n.change.Unlock()
	if n.tables == nil {
		return ErrClosed
	}
	if err := n.stampLocalTables(); err != nil {
		return err
	}
	n.mode.standalone.Store(false) // before a member can send entries
	if err := n.net.(isolator).Admit(n.entries()); err != nil {
		n.mode.standalone.Store(true)
		return err
	}
	n.repairer().notify()
	return nil
}

// connect makes net the Network of a node that is about to join.
func (n *Node) connect(net Network) error {
	n.mode.mu.Lock()
	defer n.mode.mu.Unlock()
	n.net, n.remote = net, newRemote(n)
	n.retainOrphans()
	if n.hasLog() || n.mode.writers > 0 {
		if net, ok := net.(isolator); !ok || !net.Isolate() {
			return fmt.Errorf("this node %w", ErrStandalone)
		}
		n.mode.standalone.Store(true)
		return nil
	}
	n.change.Lock()
	defer n.change.Unlock()
	return n.stampLocalTables()
}
