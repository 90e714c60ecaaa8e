package cluster

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/internal/tables/names"
)

// A change sees each append that was acknowledged without a warning, because two quorums overlap.
// An append warns unless half of the voters have its entry on disk. A transaction gets the new
// segments of a majority of the voters before its first read, and with each write lock.

const (
	// hedgeDelay is how long a node waits for a voter before it asks a further one.
	hedgeDelay = 50 * time.Millisecond
	// quorumTimeout limits the wait for a majority by those who can do without.
	quorumTimeout = 2 * time.Second
)

func (s LogStatus) votes(node string) bool {
	return s.Roles[node] == RoleVoter || s.Roles[node] == RoleLeader
}

// checkQuorum warns if a majority of the voters may lack a new segment. holders has the members
// that have confirmed it.
func (n *Node) checkQuorum(ctx context.Context, table string, e Entry, holders map[string]chunkBits) {
	isAppend := e.Of != "" && e.From == 0
	if !isAppend || !n.replicatesLog() || !n.hasPeers() || names.IsTemp(names.SchemaOf(table)) {
		return
	}
	status, voters := n.LogStatus(), 0
	for id := range holders {
		if status.votes(id) {
			voters++
		}
	}
	if n.net != nil && 2*voters >= status.Voters {
		return
	}
	if status.HasMajority() { // a node does not confirm a segment that a commit has adopted
		waiting, cancel := context.WithTimeout(ctx, quorumTimeout)
		defer cancel()
		if n.catchUpWithLog(waiting) == nil && n.isInLog(e) {
			return
		}
	}
	n.warn(ctx, "the new rows of "+table+" have not reached a majority of the nodes: "+
		"until they do, UPDATE, DELETE and other changes may miss these rows")
}

// arrivals counts the entries that a node has installed.
type arrivals struct {
	Process uint64 // random; it differs after each Open
	Count   uint64
}

// segmentRequest asks for the segments of all tables that have arrived since an earlier reply. Name
// and ID add the entries of a table, as in an entryRequest.
type segmentRequest struct {
	Since    arrivals
	Name, ID string
}

type segmentReply struct {
	Until   arrivals
	Entries []Entry
	Commit  uint64 // covers the commits that have adopted other segments
}

func (n *Node) serveSegments(request []byte) ([]byte, error) {
	var r segmentRequest
	if err := Decode(request, &r); err != nil {
		return nil, err
	}
	reply := n.segmentsSince(r.Since)
	if r.Name != "" {
		tables := entryRequest{ID: r.ID, More: []string{n.Snapshot().ids.Get(r.Name)}}
		reply.Entries = append(reply.Entries, n.entriesFor(tables)...)
	}
	status := n.LogStatus()
	reply.Commit = status.Applied + uint64(status.Lag)
	return Encode(reply), nil
}

func (n *Node) segmentsSince(since arrivals) segmentReply {
	n.mu.RLock()
	defer n.mu.RUnlock()
	reply := segmentReply{Until: n.arrivals}
	if since == n.arrivals {
		return reply
	}
	for id, s := range n.tables {
		if since.Process == n.arrivals.Process && s.arrival <= since.Count {
			continue
		}
		if e := n.catalogue.live()[id]; e.Of != "" {
			reply.Entries = append(reply.Entries, e)
		}
	}
	return reply
}

// askSegments asks a member for the segments that it has not sent yet. table may be "".
func (n *Node) askSegments(ctx context.Context, m Member, table string) (reply segmentReply, err error) {
	r := segmentRequest{Name: table, ID: n.Snapshot().ids.Get(table)}
	if last, known := n.pulled.Load(m.ID); known {
		r.Since = last.(arrivals)
	}
	b, err := n.exchange(ctx, m.ID, kindSegments, Encode(r))
	if err == nil {
		err = Decode(b, &reply)
	}
	return reply, cmp.Or(err, checkEntries(reply.Entries))
}

// otherVoters returns the other live voters, the leader first, and how many of them this node needs
// for a majority.
func (n *Node) otherVoters() (voters []Member, needed int) {
	status := n.LogStatus()
	needed = min(status.Voters, status.Voters/2+1)
	for _, m := range n.Members() {
		switch {
		case !status.votes(m.ID):
		case m.ID == n.id:
			needed--
		case status.Roles[m.ID] == RoleLeader:
			voters = slices.Insert(voters, 0, m)
		default:
			voters = append(voters, m)
		}
	}
	return voters, needed
}

var errFewVoters = fmt.Errorf("%w: this node reaches too few voters to get their appended rows", ErrUnavailable)

// askMajority is askSegments for a majority of the voters. It returns the replies by node id.
func (n *Node) askMajority(ctx context.Context, table string) (map[string]segmentReply, error) {
	voters, needed := n.otherVoters()
	if len(voters) < needed {
		return nil, errFewVoters
	}
	waiting, stop := context.WithCancel(ctx)
	defer stop()
	replies := map[string]segmentReply{}
	var mu sync.Mutex
	var asking task.Group
	for i, m := range voters {
		if i >= needed && !task.Sleep(waiting, hedgeDelay) {
			break
		}
		asking.Go(func() error {
			reply, err := n.askSegments(waiting, m, table)
			if err != nil {
				return err
			}
			mu.Lock()
			defer mu.Unlock()
			replies[m.ID] = reply
			if len(replies) == needed {
				stop()
			}
			return nil
		})
	}
	err := asking.Wait()
	if len(replies) < needed {
		return nil, cmp.Or(ctx.Err(), fmt.Errorf("%w: %v", errFewVoters, err))
	}
	return replies, nil
}

// pullSegments returns when the node has the rows of all appends that were acknowledged without a
// warning, and the entries that a majority has for the name of a table, which may be "".
func (n *Node) pullSegments(ctx context.Context, table string) error {
	replies, err := n.askMajority(ctx, table)
	if err != nil {
		return err
	}
	for node, reply := range replies {
		if reply.Commit > n.LogStatus().Applied {
			if err := n.catchUpWithLog(ctx); err != nil {
				return err
			}
		}
		if err := n.mergePulled(reply.Entries); err != nil {
			return err
		}
		n.pulled.Store(node, reply.Until)
	}
	return nil
}

// awaitSegments is pullSegments with the patience of a commit. The error may be ErrNoMajority.
func (n *Node) awaitSegments(ctx context.Context, table string) error {
	g, err := n.logGroup()
	if err != nil || !n.replicatesLog() {
		return nil
	}
	return g.AtLeader(ctx, func(ctx context.Context, _ string) error { return n.pullSegments(ctx, table) })
}

// pullState says whether the snapshot of a transaction follows a call of pullSegments.
type pullState int

const (
	notPulled pullState = iota
	pulled
	pullFailed
)

// pullBeforeRead calls pullSegments once for tx, whose first read may fix its snapshot, and reports
// whether that may have moved. The read goes on without a majority; see Tx.checkPulled.
func (tx *Tx) pullBeforeRead(ctx context.Context) (moved bool) {
	n := tx.node
	tx.mu.Lock()
	isFirst := tx.pull == notPulled
	tx.mu.Unlock()
	if !isFirst || n.net == nil || !n.replicatesLog() {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, quorumTimeout)
	defer cancel()
	state := pullFailed
	if !n.disk.isStalled() && n.stalled.Load() == nil && n.pullSegments(ctx, "") == nil {
		state = pulled
		tx.Advance()
	}
	tx.mu.Lock()
	defer tx.mu.Unlock()
	tx.pull = state
	return state == pulled
}

// checkPulled is for a transaction that has just got a write lock from the leader. It returns
// ErrConflict if tx has read a table without a majority, and lacks rows that may be older than tx.
func (tx *Tx) checkPulled() error {
	now := tx.node.Snapshot().nameIndex
	tx.mu.Lock()
	defer tx.mu.Unlock()
	if tx.pull == pullFailed {
		for name, v := range tx.read {
			if v.observed && tx.hasGrown(v, now) {
				return errChanged(name)
			}
		}
	}
	tx.pull = pulled
	return nil
}
