package gossip

import (
	"cmp"
	"fmt"
	"log/slog"
	"maps"
	"net"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"
	"unicode"

	"github.com/hashicorp/memberlist"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/internal/codec"
	"github.com/eau2db/eau2/internal/sorting"
)

// State is the state of a member as this node sees it.
type State byte

// States of a member.
const (
	Alive State = iota + 1
	Dead
	Left // the member has said that it leaves, and is not expected back
)

// String returns the state in lower case.
func (s State) String() string {
	return [...]string{"unknown", "alive", "dead", "left"}[min(s, 3)]
}

// Member is a node as this one sees it.
type Member struct {
	ID      string // never changes
	Name    string // a label for display; need not be unique
	Data    string // address of its data plane, host:port
	Gossip  string // address of its gossip, ip:port
	Session uint64 // greater after each start
	State   State
	Since   time.Time // the time when this node noticed the state

	Protocol cluster.Protocol // the versions that the node's program speaks

	Departing bool // the node is being decommissioned; see Depart
	Stalled   bool // the node is alive, but the others go on without it; see ReportStall

	standalone bool // the node admits no members; see Isolate
}

// sessionName returns the name by which memberlist knows a session.
func sessionName(id string, session uint64) string {
	return id + "." + strconv.FormatUint(session, 36)
}

func parseSessionName(name string) (id string, session uint64, err error) {
	id, digits, _ := strings.Cut(name, ".")
	session, err = strconv.ParseUint(digits, 36, 64)
	if err != nil || id == "" || sessionName(id, session) != name {
		return "", 0, fmt.Errorf("%w: %.100q is not the name of a session", cluster.ErrGarbled, name)
	}
	return id, session, nil
}

// encodeMeta returns the metadata that memberlist sends with each member: the Protocol, two bytes,
// and the cluster as a string, which later versions must keep. Name and data follow as strings, and
// then whether the node is departing. A standalone node adds a further flag.
func encodeMeta(cluster string, m Member) []byte {
	b := []byte{m.Protocol.Version, m.Protocol.Oldest}
	for _, s := range []string{cluster, m.Name, m.Data} {
		b = codec.AppendText(b, s)
	}
	b = codec.AppendFlag(b, m.Departing)
	if m.standalone {
		b[1] = m.Protocol.Version // earlier releases do not know the flag, but give up on this
		b = codec.AppendFlag(b, true)
	}
	return b
}

// parseNode returns a node of memberlist as a Member, without State and Since, and the id of its
// cluster. The error is ErrProtocol if a node with the protocol own cannot work with it. The member
// then has no name and no data.
func parseNode(n *memberlist.Node, own cluster.Protocol) (m Member, clusterID string, err error) {
	if m.ID, m.Session, err = parseSessionName(n.Name); err != nil {
		return Member{}, "", err
	}
	r := codec.Reader{B: n.Meta}
	m.Protocol = cluster.Protocol{Version: r.Byte(), Oldest: r.Byte()}
	clusterID = r.Text()
	if len(clusterID) > cluster.MaxID || strings.ContainsFunc(clusterID, unicode.IsControl) {
		return Member{}, "", fmt.Errorf("%w: the cluster of member %s", cluster.ErrGarbled, m.ID)
	}
	m.Gossip = net.JoinHostPort(n.Addr.String(), strconv.Itoa(int(n.Port)))
	if err := cluster.CheckProtocols("this node", own, "the node at "+m.Gossip, m.Protocol); err != nil {
		return m, clusterID, err
	}
	m.Name, m.Data, m.Departing = r.Text(), r.Text(), r.Flag()
	if m.standalone = len(r.B) > 0; m.standalone && !r.Flag() {
		r.Failf("a flag that is not set")
	}
	if m.standalone && m.Protocol.Oldest != m.Protocol.Version {
		r.Failf("a standalone node that works with older versions")
	}
	if r.End() != nil || len(n.Meta) > memberlist.MetaMaxSize {
		return Member{}, "", fmt.Errorf("%w: metadata of member %s", cluster.ErrGarbled, m.ID)
	}
	return m, clusterID, nil
}

func sortMembers(members []Member) {
	sorting.Sort(members, func(a, b Member) int { return cmp.Compare(a.ID, b.ID) })
}

// members has all known nodes, this one included.
type members struct {
	log *slog.Logger

	mu      sync.Mutex
	byID    map[string]Member
	sorted  []Member             // the values of byID, or nil after a change
	changed chan struct{}        // closed at the next change
	doubted map[string]*Member   // reports of deaths that are being checked, by id
	stalls  map[string]time.Time // the expiry of each notice of a hanging disk, by id

	joining    map[string]time.Time // the admission times of nodes not yet in byID, by id
	standalone atomic.Bool          // set with mu held
}

func newMembers(known []Member, log *slog.Logger) *members {
	t := &members{
		log: log, byID: map[string]Member{}, changed: make(chan struct{}),
		doubted: map[string]*Member{}, joining: map[string]time.Time{}, stalls: map[string]time.Time{},
	}
	for _, m := range known {
		if m.State != Left {
			m.State = Dead
		}
		m.Since = time.Now()
		t.byID[m.ID] = m
	}
	return t
}

// set updates a member, unless a later session is known. It returns true if the session is newly
// alive. memberlist holds locks when it calls set, so it must not block.
func (t *members) set(m Member) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.setLocked(m)
}

func (t *members) setLocked(m Member) bool {
	old, known := t.byID[m.ID]
	switch {
	case known && old.supersedes(m.Session):
		return false
	case known && m.Session == old.Session && m.State == Dead && old.State == Left:
		return false // the node has left, so nothing has changed
	}
	delete(t.doubted, m.ID)
	m.Since, m.Stalled = time.Now(), false
	if m.State == old.State && m.Session == old.Session {
		m.Since, m.Stalled = old.Since, old.Stalled
		if m == old {
			return false
		}
	} else {
		delete(t.stalls, m.ID)
	}
	t.byID[m.ID] = m
	delete(t.joining, m.ID)
	t.notify()
	event := "member is " + m.State.String()
	if m.State == Left {
		event = "member has left"
	}
	t.log.Info(event, "id", m.ID, "name", m.Name, "address", m.Gossip)
	return m.State == Alive && (old.State != Alive || old.Session != m.Session)
}

// left notes that a session has said that it leaves.
func (t *members) left(id string, session uint64) {
	t.mu.Lock()
	m, ok := t.byID[id]
	t.mu.Unlock()
	if ok && m.Session == session {
		m.State = Left
		t.set(m)
	}
}

func (t *members) notify() {
	close(t.changed)
	t.changed, t.sorted = make(chan struct{}), nil
}

// view returns the members in order of ids, and a channel that is closed at the next change.
func (t *members) view() ([]Member, <-chan struct{}) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.sorted == nil {
		t.sorted = slices.Collect(maps.Values(t.byID))
		sortMembers(t.sorted)
	}
	return slices.Clone(t.sorted), t.changed
}

// session returns a member if this is its last known session.
func (t *members) session(id string, session uint64) (Member, bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	m, ok := t.byID[id]
	return m, ok && m.Session == session
}

// later reports whether a later session of a node is known.
func (t *members) later(id string, session uint64) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.byID[id].supersedes(session)
}

// supersedes reports whether the session of m is later than another of its node. Sessions are
// numbered by the clock, so one from the future counts only while it lives: its node may have
// forgotten it, and have a right clock now.
func (m Member) supersedes(session uint64) bool {
	isFuture := m.Session > uint64(time.Now().Add(time.Minute).UnixNano())
	return m.Session > session && (m.State == Alive || !isFuture)
}

// checkProtocols returns an error if a live member on this side and one on the other side cannot
// work together. Both sides come to the same result.
func (t *members) checkProtocols(self Member, others []Member) error {
	all := map[string]Member{self.ID: self}
	list, _ := t.view()
	for _, m := range slices.Concat(list, others) {
		if (m.State == Alive || m.State == 0) && m.Session > all[m.ID].Session {
			all[m.ID] = m
		}
	}
	oldest, newest := self, self
	for _, m := range all {
		if m.Protocol.Version < oldest.Protocol.Version {
			oldest = m
		}
		if m.Protocol.Oldest > newest.Protocol.Oldest {
			newest = m
		}
	}
	where := func(m Member) string {
		if m.ID == self.ID {
			return "this node"
		}
		return "the node at " + m.Gossip
	}
	return cluster.CheckProtocols(where(oldest), oldest.Protocol, where(newest), newest.Protocol)
}
