package peers

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/semaphore"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/cluster/gossip"
	_ "github.com/eau2db/eau2/cluster/replicate" // nodes replicate their commit log
	"github.com/eau2db/eau2/cluster/wire"
)

// Options say how a node connects to others.
type Options struct {
	// Server answers the requests of other nodes. You may register other handlers before Node.Join,
	// but not after it. Node.Close closes the server.
	Server *wire.Server
	Client wire.ClientOptions // options for calls to other nodes
	// Gossip says how to find the others. Join sets ID, Cluster, Entries, Store, Rejoin, Known,
	// Session and DiskHangs.
	Gossip gossip.Options
	Grace  time.Duration // how long requests of other nodes may continue when the node closes
	// Closing is called before the node leaves its cluster. It must refuse new statements, because
	// the node does not hear of changes afterwards, and wait for those that run until ctx ends. It
	// may be nil.
	Closing func(ctx context.Context)
	// Ended is called if the node can no longer be in its cluster: with gossip.ErrSuperseded,
	// cluster.ErrProtocol, or the error of the server. The node then still has to be closed. Ended
	// may be nil.
	Ended func(error)
	// Memory is the number of bytes for received blocks until they are stored. Further blocks wait.
	// 0 means 1 GiB.
	Memory int64
}

const defaultIncoming = 1 << 30

// peerTimeout is how long another node may be silent. A statement may have to find out about
// several nodes, one after the other.
const peerTimeout = 2 * time.Second

// Join returns the argument for Node.Join.
func Join(o Options) func(context.Context, cluster.Local) (cluster.Network, error) {
	return func(ctx context.Context, l cluster.Local) (cluster.Network, error) {
		if o.Gossip.Log == nil {
			o.Gossip.Log = slog.New(slog.DiscardHandler)
		}
		o.Client.Patience, o.Client.Link = peerTimeout, true
		p := &peers{opt: o, local: l, pool: wire.NewPool(o.Client), log: o.Gossip.Log}
		p.opt.Gossip.ID = l.ID
		p.opt.Gossip.Protocol = cmp.Or(p.opt.Gossip.Protocol, cluster.OwnProtocol())
		p.opt.Memory = cmp.Or(p.opt.Memory, defaultIncoming)
		p.room = semaphore.NewWeighted(p.opt.Memory)
		return p, nil
	}
}

// peers is a cluster.Network that uses gossip and wire.
type peers struct {
	opt    Options
	local  cluster.Local
	pool   *wire.Pool
	log    *slog.Logger
	room   *semaphore.Weighted           // holds opt.Memory bytes
	gossip atomic.Pointer[gossip.Gossip] // nil while starting, when requests may arrive already
	tasks  sync.WaitGroup                // the goroutines that serve, and that watch the members
	ended  chan struct{}
	twin   twin
	node   logHandler    // may be nil
	oldest atomic.Uint32 // see RequireProtocol
	hangs  atomic.Bool   // see Stall

	closing sync.Once
	closed  error // the result of Close
}

var errNotJoined = fmt.Errorf("%w: this node has not joined yet", cluster.ErrUnavailable)

// errWrongNode is returned by a node that has taken over the address of another one. To the caller
// the other one is unavailable.
var errWrongNode = errors.New("another node has this address now")

func init() { cluster.RegisterError("not the node", errWrongNode) }

func (p *peers) Self() cluster.Member {
	m := cluster.Member{ID: p.local.ID, Name: p.opt.Gossip.Name, Addr: p.opt.Gossip.Data}
	if g := p.gossip.Load(); g != nil {
		m = memberOf(g.Self())
	}
	return m
}

func memberOf(m gossip.Member) cluster.Member {
	return cluster.Member{ID: m.ID, Name: m.Name, Addr: m.Data, Gossip: m.Gossip, Departing: m.Departing, Protocol: m.Protocol.Version}
}

func (p *peers) Depart(ctx context.Context) error {
	g := p.gossip.Load()
	if g == nil {
		return errNotJoined
	}
	g.Depart(ctx)
	return nil
}

// takesPart reports whether m is a member for package cluster, to which a stalled node is lost.
func (p *peers) takesPart(m gossip.Member) bool {
	return m.State == gossip.Alive && (!m.Stalled || m.ID == p.local.ID)
}

// isMember reports whether m takes part, and was not forgotten.
func (p *peers) isMember(m gossip.Member) bool {
	return p.takesPart(m) && (p.node == nil || !p.node.Bans(m.ID))
}

func (p *peers) Members() []cluster.Member {
	g := p.gossip.Load()
	if g == nil {
		return []cluster.Member{p.Self()}
	}
	known := g.Members()
	all := make([]cluster.Member, 0, len(known))
	for _, m := range known {
		if p.isMember(m) {
			all = append(all, memberOf(m))
		}
	}
	return all
}

func (p *peers) Lost() (all []cluster.Lost) {
	g := p.gossip.Load()
	if g == nil {
		return nil
	}
	for _, m := range g.Members() {
		if m.State == gossip.Dead || m.Stalled && m.ID != p.local.ID {
			all = append(all, cluster.Lost{Member: memberOf(m), Since: m.Since})
		}
	}
	return all
}

// Stopped returns the nodes that have shut down gracefully, but were not decommissioned.
func (p *peers) Stopped() (all []cluster.Member) {
	if g := p.gossip.Load(); g != nil {
		for _, m := range g.Members() {
			if m.State == gossip.Left && !m.Departing {
				all = append(all, memberOf(m))
			}
		}
	}
	return all
}

// Stall makes the others go on without this node.
func (p *peers) Stall() {
	p.hangs.Store(true)
	if g := p.gossip.Load(); g != nil {
		g.ReportStall()
	}
}

// Resume ends that, and waits for the entries that the node has missed.
func (p *peers) Resume(ctx context.Context) {
	p.hangs.Store(false)
	if g := p.gossip.Load(); g != nil {
		_ = g.Resume(ctx) // Resume fails only if the node ends
	}
}

// Stalled returns the nodes without which the others go on, maybe this one.
func (p *peers) Stalled() (all []cluster.Member) {
	if g := p.gossip.Load(); g != nil {
		for _, m := range g.Members() {
			if m.Stalled {
				all = append(all, memberOf(m))
			}
		}
	}
	return all
}

// JoinTimes returns since when each member is one, by its id. The node must have joined.
func (p *peers) JoinTimes() map[string]time.Time {
	all := map[string]time.Time{}
	for _, m := range p.gossip.Load().Members() {
		if p.takesPart(m) {
			all[m.ID] = m.Since
		}
	}
	return all
}

// RequireProtocol sets the oldest protocol of new members. It may be called before Serve.
func (p *peers) RequireProtocol(oldest byte) {
	if p.oldest.Swap(uint32(oldest)) == uint32(oldest) {
		return
	}
	if g := p.gossip.Load(); g != nil {
		g.RequireProtocol(oldest)
	}
}

// Stop takes the node out of its cluster; see Options.Ended.
func (p *peers) Stop(err error) { p.gossip.Load().Stop(err) }

// Logger returns the log of the node.
func (p *peers) Logger() *slog.Logger { return p.log }

// OtherCluster returns the nodes of another cluster that has just met this one.
func (p *peers) OtherCluster() (all []cluster.Member) {
	if g := p.gossip.Load(); g != nil {
		for _, m := range g.OtherCluster() {
			all = append(all, memberOf(m))
		}
	}
	return all
}

// logHandler is the cluster.Handler of a node with a commit log.
type logHandler interface {
	Keeps(id string) bool
	Bans(node string) bool
	Leaving()
}

func (p *peers) Changed() <-chan struct{} {
	if p.gossip.Load() == nil {
		return nil // nothing changes before the node has joined
	}
	_, changed := p.gossip.Load().WatchMembers()
	return changed
}

// Serve starts the server and joins the cluster.
func (p *peers) Serve(ctx context.Context, h cluster.Handler) error {
	s := p.opt.Server
	s.HandleCall(nodeCalls, func(ctx context.Context, request []byte) ([]byte, error) {
		kind, body, err := p.unpack(request)
		if err != nil {
			return nil, err
		}
		if kind == kindTwin {
			return p.secret(), nil
		}
		return h.Call(ctx, kind, body)
	})
	s.HandleStream(nodeFetch, func(ctx context.Context, request []byte, out *wire.Sender) error {
		kind, body, err := p.unpack(request)
		if err != nil {
			return err
		}
		return h.Fetch(ctx, kind, body, func(b []byte) error { return sendBlock(out, b) })
	})
	s.HandlePost(nodePost, func(ctx context.Context, request, body []byte) {
		if kind, _, err := p.unpack(request); err == nil {
			_ = h.Fetch(ctx, kind, body, func([]byte) error { return cluster.ErrGarbled }) // nobody waits for it
		}
	})
	s.HandlePut(nodeSend, func(ctx context.Context, request []byte, in *wire.Receiver, _ func([]byte) error) ([]byte, error) {
		kind, body, err := p.unpack(request)
		if err != nil {
			return nil, err
		}
		blocks := received{ctx: ctx, in: in, peers: p}
		defer blocks.release()
		return h.Receive(ctx, kind, body, blocks.next)
	})
	p.ended = make(chan struct{})
	p.tasks.Go(func() {
		if err := s.Serve(); err != nil {
			p.log.Error("the data plane has ended", "error", err)
			if g := p.gossip.Load(); g != nil { // others must not take it for a node that answers
				g.Stop(err)
			}
		}
	})
	o := p.opt.Gossip
	o.Cluster, o.Rejoin = p.local.Cluster, p.local.Cluster != ""
	o.Entries, o.Store = h.Entries(), h.Merge
	o.DiskHangs = p.hangs.Load
	o.RequireProtocol = byte(p.oldest.Load())
	if p.node, _ = h.(logHandler); p.node != nil {
		o.Keeps, o.Bans = p.node.Keeps, p.node.Bans
	}
	o.Known = parseKnown(p.local.Known)
	var last gossip.Member // this node, when it ran last
	if i := slices.IndexFunc(o.Known, func(m gossip.Member) bool { return m.ID == p.local.ID }); i >= 0 {
		last = o.Known[i]
		o.Session = last.Session // the clock may have been set back since
		o.Known = slices.Delete(o.Known, i, i+1)
	}
	var err error
	if last.Data != "" && last.Data != o.Data {
		err = p.checkTwin(ctx, last.Data)
	}
	var g *gossip.Gossip
	if err == nil {
		g, err = gossip.Start(ctx, o)
	}
	if err != nil {
		s.Close()
		p.tasks.Wait()
		return err
	}
	p.gossip.Store(g)
	p.tasks.Go(p.watch)
	ctx, p.twin.stop = context.WithCancel(context.Background())
	p.tasks.Go(func() { p.watchTwin(ctx) })
	if p.opt.Client.Keys != nil {
		p.tasks.Go(func() { p.watchKeys(ctx) })
	}
	if g.Cluster() != p.local.Cluster {
		if err := p.local.SetCluster(g.Cluster()); err != nil {
			return errors.Join(err, p.Close())
		}
	}
	return nil
}

// keyRefreshInterval is how often a node looks for new keys.
const keyRefreshInterval = 5 * time.Second

// watchKeys makes the node use the keys of its cluster as they are now.
func (p *peers) watchKeys(ctx context.Context) {
	tick := time.NewTicker(keyRefreshInterval)
	defer tick.Stop()
	failed := ""
	for {
		select {
		case <-tick.C:
		case <-ctx.Done():
			return
		}
		changed, err := p.opt.Client.Keys.Renew()
		if changed {
			err = p.gossip.Load().UseKeys(p.opt.Client.Keys.All())
			p.log.Info("keys of the cluster made again from the tokens that may write")
		}
		if err != nil && err.Error() != failed {
			p.log.Error("the keys of the cluster stay as they were", "error", err)
		}
		failed = fmt.Sprint(err)
	}
}

// watch closes the connections to nodes that are gone, so that their calls fail at once. It also
// stores the known members for the next start.
func (p *peers) watch() {
	g := p.gossip.Load()
	alive := map[string]gossip.Member{}
	kept, failed := p.local.Known, false
	for {
		ended := g.Err()
		members, changed := g.WatchMembers()
		if known := encodeKnown(members); failed || !bytes.Equal(known, kept) {
			err := p.local.SetKnown(known)
			if err != nil && !failed {
				p.log.Warn("the list of known nodes could not be stored for the next start", "error", err)
			}
			kept, failed = known, err != nil
		}
		for _, m := range members {
			old, known := alive[m.ID]
			if known && (!p.takesPart(m) || m.Session != old.Session || m.Data != old.Data) {
				if !slices.ContainsFunc(members, func(o gossip.Member) bool { return o.ID != m.ID && o.State == gossip.Alive && o.Data == old.Data }) {
					p.pool.Gone(old.Data) // unless another node runs there now
				}
				delete(alive, m.ID)
			}
			if p.takesPart(m) {
				alive[m.ID] = m
			} else if m.Stalled && !known { // the node's connections would never time out
				p.pool.Gone(m.Data)
			}
		}
		if ended != nil {
			if !errors.Is(ended, gossip.ErrClosed) && p.opt.Ended != nil {
				p.opt.Ended(ended)
			}
			if p.node != nil { // the node hears of no changes any more, so it must commit none
				p.node.Leaving()
			}
			return
		}
		var retry <-chan time.Time
		if failed { // the disk may get room again
			retry = time.After(time.Second)
		}
		select {
		case <-retry:
		case <-changed:
		case <-p.ended:
			return
		case <-g.Done():
		}
	}
}

func (p *peers) Announce(ctx context.Context, entries []cluster.Entry) error {
	g := p.gossip.Load()
	if g == nil {
		return errNotJoined
	}
	_, err := g.Announce(ctx, entries)
	if err != nil && g.Err() != nil && !errors.Is(err, cluster.ErrClosed) {
		return fmt.Errorf("this node is %w: %w", cluster.ErrClosed, err)
	}
	return err
}

// leaveTime limits how long a node tries to tell the others that it leaves. After Options.Grace
// only a second is left for it.
const leaveTime = 3 * time.Second

func (p *peers) Close() error {
	p.closing.Do(func() { p.closed = p.close() })
	return p.closed
}

func (p *peers) close() error {
	if p.gossip.Load() == nil {
		return p.pool.Close()
	}
	p.twin.stop()
	end := time.Now().Add(max(p.opt.Grace+time.Second, leaveTime))
	grace, cancel := context.WithTimeout(context.Background(), p.opt.Grace)
	defer cancel()
	if p.opt.Closing != nil {
		p.opt.Closing(grace)
	}
	if p.node != nil {
		p.node.Leaving()
	}
	end = slices.MinFunc([]time.Time{end, time.Now().Add(leaveTime)}, time.Time.Compare)
	ctx, cancel := context.WithDeadline(context.Background(), end)
	defer cancel()
	var err error
	if p.gossip.Load().Err() == nil {
		err = p.gossip.Load().Leave(ctx)
	}
	if errors.Is(err, context.DeadlineExceeded) { // a member hangs or has just died
		p.log.Warn("some nodes do not know that this one leaves; they will notice", "error", err)
		err = nil
	}
	p.opt.Server.Shutdown(grace)
	close(p.ended)
	err = errors.Join(err, p.gossip.Load().Close(), p.pool.Close())
	p.tasks.Wait()
	return err
}

// knownJSON is a known member as JSON.
type knownJSON struct {
	ID      string `json:"id"`
	Name    string `json:"name"`
	Data    string `json:"data"`
	Gossip  string `json:"gossip"`
	Session uint64 `json:"session"`
	Left    bool   `json:"left,omitzero"` // the member has said that it leaves

	Protocol byte `json:"protocol,omitzero"` // stored since protocol 9
}

// encodeKnown encodes the members, without those that have been decommissioned. One of them is
// this node.
func encodeKnown(members []gossip.Member) []byte {
	all := []knownJSON{}
	for _, m := range members {
		if m.State == gossip.Left && m.Departing {
			continue
		}
		all = append(all, knownJSON{m.ID, m.Name, m.Data, m.Gossip, m.Session, m.State == gossip.Left, m.Protocol.Version})
	}
	b, _ := json.Marshal(all) // cannot fail for these types
	return b
}

// parseKnown is the inverse of encodeKnown. For other bytes it returns nil.
func parseKnown(b []byte) []gossip.Member {
	var all []knownJSON
	if json.Unmarshal(b, &all) != nil {
		return nil
	}
	all = slices.DeleteFunc(all, func(k knownJSON) bool { return k.ID == "" || len(k.ID) > cluster.MaxID })
	members := make([]gossip.Member, len(all))
	for i, k := range all {
		members[i] = gossip.Member{ID: k.ID, Name: k.Name, Data: k.Data, Gossip: k.Gossip, Session: k.Session, State: gossip.Dead}
		// No node can come back with less than the oldest protocol.
		members[i].Protocol.Version = max(k.Protocol, cluster.OwnProtocol().Oldest)
		if k.Left {
			members[i].State = gossip.Left
		}
	}
	return members
}
