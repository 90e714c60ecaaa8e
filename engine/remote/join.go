package remote

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/tls"
	"encoding/base64"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"strings"
	"sync/atomic"
	"time"

	"golang.org/x/time/rate"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/cluster/gossip"
	"github.com/eau2db/eau2/cluster/peers"
	"github.com/eau2db/eau2/cluster/wire"
	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/files/input"
	"github.com/eau2db/eau2/engine/internal/statement"
	"github.com/eau2db/eau2/internal/optionerr"
	"github.com/eau2db/eau2/internal/system/asynclog"
)

// ClusterOptions says how an Engine joins a cluster, which is a group of nodes that act as one. The
// node finds the others by gossip, and serves them and clients at Listener. All nodes see the
// tables of the cluster.
//
// Anybody who knows GossipKey can be a node, and so do everything. If GossipKey is nil, the tokens
// of Serve that may write are used instead. Addresses other than loopback need GossipKey, TLS
// with an authority, and a token, or else Serve.Insecure.
type ClusterOptions struct {
	Name      string       // the node's name, shown to people; "" means the name of the host
	Listener  net.Listener // accepts nodes and clients; closed with the Engine
	Advertise string       // HOST:PORT at which other nodes reach Listener; "" means its address
	Serve     ServeOptions // applies to clients, and Files to other nodes, too
	// NodeTLS is for calls to other nodes. nil uses the certificate and authority of Serve.TLS, if
	// there is one.
	NodeTLS *tls.Config

	Gossip          string // IP:PORT for gossip; "" means any port of loopback
	GossipAdvertise string // HOST:PORT at which other nodes reach Gossip; "" means Gossip itself
	GossipKey       []byte // secret of the cluster, 16, 24 or 32 bytes; see ReadGossipKey
	// Join lists gossip addresses, HOST:PORT, of other nodes. Without any, the node founds a
	// cluster, unless its directory already belongs to one. It cannot join another one then.
	Join     []string
	Replicas int // number of replicas of each chunk; 0 means 2

	// JoinTimeout is how long a node that never was in a cluster waits for the nodes in Join, which
	// may start at the same time. 0 means a minute. If it is negative, the node waits forever.
	JoinTimeout time.Duration

	keys *wire.Keys // made of the tokens of Serve if GossipKey is nil
}

// defaultJoinTimeout is the time that nodes that start together have to find each other.
const defaultJoinTimeout = time.Minute

// ReadGossipKey returns the key in a file that eau2sh keygen has written.
func ReadGossipKey(path string) ([]byte, error) {
	b, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	key, err := base64.StdEncoding.DecodeString(strings.TrimSpace(string(b)))
	if err == nil && len(key) != 16 && len(key) != 24 && len(key) != 32 {
		err = fmt.Errorf("%d bytes, not 16, 24 or 32", len(key))
	}
	if err != nil {
		return nil, fmt.Errorf("%s is not a gossip key: %w", path, err)
	}
	return key, nil
}

// defaultReplicas is the number of replicas of each chunk.
const defaultReplicas = 2

// Member is an Engine that is a node of a cluster.
type Member struct {
	node *cluster.Node
	in   context.Context // ends when the node had to leave the cluster

	shortages atomic.Int64
}

// Join makes an Engine a node of a cluster. The Engine must be new, and Join takes over o.Listener.
// The node leaves the cluster when the Engine closes. If Join returns an error, close the Engine.
func Join(ctx context.Context, e *engine.Engine, o ClusterOptions) (*Member, error) {
	core := statement.Inside.Core(e)
	c := o
	if core == nil || c.Listener == nil {
		return nil, errors.New("join a cluster: it needs an Engine made by engine.Open, and a Listener")
	}
	log, flush := asynclog.Start(core.Logger)
	core.Logger = log
	core.OnClose(flush)
	in, end := context.WithCancelCause(context.Background())
	m := &Member{node: core.Node, in: in}
	if err := c.join(ctx, core, m, end); err != nil {
		end(err)
		if c.Serve.Postgres != nil {
			c.Serve.Postgres.Close()
		}
		return nil, errors.Join(err, closeListener(c.Listener))
	}
	core.Departed = func() { end(errDeparted) }
	return m, nil
}

// errDeparted is the cause of Member.in after LEAVE CLUSTER.
var errDeparted = errors.New("the node has left the cluster for good")

// closeListener closes a listener, which may be closed already.
func closeListener(l net.Listener) error {
	if err := l.Close(); !errors.Is(err, net.ErrClosed) {
		return err
	}
	return nil
}

func (c *ClusterOptions) join(ctx context.Context, core *statement.Core, m *Member, ended func(error)) error {
	if c.Name == "" {
		c.Name, _ = os.Hostname()
	}
	if c.Advertise == "" {
		c.Advertise = c.Listener.Addr().String()
	}
	if c.Gossip == "" {
		c.Gossip = "127.0.0.1:0"
	}
	c.JoinTimeout = max(cmp.Or(c.JoinTimeout, defaultJoinTimeout), 0)
	if c.NodeTLS == nil && c.Serve.TLS != nil {
		c.NodeTLS = wire.NodeTLS(c.Serve.TLS)
	}
	files, s, err := c.newServer(core.Logger)
	if err != nil {
		return err
	}
	core.ShareFolders(files)
	joined := make(chan struct{})
	clients := register(core, s, c.Serve, files, joined)
	core.OnClose(clients.feeding.Wait)
	if err := clients.servePostgres(c.Serve); err != nil {
		s.Close()
		return err
	}
	core.OnClose(clients.postgres.Close)
	core.Node.SetReplicas(cmp.Or(c.Replicas, defaultReplicas))
	core.Node.OnUnderReplication(m.short(core.Logger))
	key, further := c.GossipKey, [][]byte(nil)
	if c.keys != nil {
		all := c.keys.All()
		key, further = all[0], all[1:]
	}
	join := peers.Join(peers.Options{
		Server: s,
		Client: wire.ClientOptions{TLS: c.NodeTLS, Key: c.GossipKey, Keys: c.keys},
		Gossip: gossip.Options{
			Name: c.Name, Data: c.Advertise, Bind: c.Gossip, Advertise: c.GossipAdvertise,
			Key: key, Keys: further, Seeds: c.Join, Log: core.Logger,
			Wait: true, WaitTime: c.JoinTimeout,
		},
		Grace:   c.Serve.Grace,
		Memory:  core.Memory.Limit(),
		Closing: clients.close,
		Ended: func(err error) {
			err = fmt.Errorf("this node is not in its cluster any more: %w", err)
			core.Stop(err)
			ended(err)
		},
	})
	err = core.Join(ctx, func(ctx context.Context, self cluster.Local) (cluster.Network, error) {
		if self.Cluster == "" && len(c.Join) > 0 {
			if err := core.PrepareToJoin(ctx); err != nil {
				return nil, err
			}
		}
		return join(ctx, self)
	})
	if err != nil {
		s.Close()
		return err
	}
	close(joined)
	return nil
}

// Addresses returns the name of the node, the address at which it serves others, and that of its
// gossip.
func (m *Member) Addresses() (name, serve, gossip string) {
	self := m.node.Self()
	return self.Name, self.Addr, self.Gossip
}

// Done returns a channel that is closed when the node must end: after LEAVE CLUSTER, or if another
// process has a copy of its directory, or the versions of the nodes do not fit. Close the Engine
// then.
func (m *Member) Done() <-chan struct{} { return m.in.Done() }

// Err returns what was wrong after Done. Before that, and after LEAVE CLUSTER, it returns nil.
func (m *Member) Err() error {
	if err := context.Cause(m.in); err != errDeparted {
		return err
	}
	return nil
}

// Leave takes the node out of its cluster. Running requests of clients and nodes may continue for
// ServeOptions.Grace. The tables stay readable here until the Engine closes.
func (m *Member) Leave() error { return m.node.Leave() }

// LostNodes returns the number of nodes that have died and have not come back.
func (m *Member) LostNodes() int { return len(m.node.Lost()) }

// LogStatus is what a node knows of the replicated commit log: the leader, the roles and its lag.
type LogStatus = cluster.LogStatus

// LogStatus returns the node's view of the commit log. It asks no other node.
func (m *Member) LogStatus() LogStatus { return m.node.LogStatus() }

// Vitals returns the state of the node's disk, clock and compaction, within two seconds.
func (m *Member) Vitals(ctx context.Context) cluster.Vitals { return m.node.Vitals(ctx) }

// CheckReady returns an error if clients should ask another node, because the disk of this one
// hangs. It does not block.
func (m *Member) CheckReady() error { return m.node.CheckReady() }

// MissingChunks returns the number of chunks that the node should hold but does not hold yet.
func (m *Member) MissingChunks(ctx context.Context) (int, error) { return m.node.Lacks(ctx) }

// shortageEvery is the shortest time between two lines in the log about missing replicas.
const shortageEvery = 10 * time.Second

// short returns what the node does about a cluster.UnderReplication.
func (m *Member) short(log *slog.Logger) func(context.Context, cluster.UnderReplication) {
	lines := rate.Sometimes{First: 1, Interval: shortageEvery}
	return func(ctx context.Context, s cluster.UnderReplication) {
		all := m.shortages.Add(1)
		statement.Warn(ctx, s.String())
		lines.Do(func() {
			log.Warn("new rows have fewer copies than they should have", "table", s.Table, "copies", s.Copies, "wanted", s.Wanted, "err", s.Err, "times", all)
		})
	}
}

// Shortages returns how often this node has stored new rows with fewer replicas than the live nodes
// could store.
func (m *Member) Shortages() int64 { return m.shortages.Load() }

// ShortTables returns the number of tables, and of appended segments, that this node has written
// with fewer replicas than the live nodes could store, and that still have too few. err says why,
// as far as it is known.
func (m *Member) ShortTables(ctx context.Context) (tables int, err error) { return m.node.Short(ctx) }

// Repair is the progress of a node that copies the chunks it should hold but does not hold yet.
type Repair = cluster.Repair

// Repair returns the progress of the node's repair.
func (m *Member) Repair() Repair { return m.node.Progress() }

// newServer returns the server for nodes and clients, and the directories from which the node reads
// files for them. It sets the key of the cluster.
func (c *ClusterOptions) newServer(log *slog.Logger) (input.Folders, *wire.Server, error) {
	files, err := input.NewFolders(c.Serve.Files)
	if err != nil {
		return files, nil, err
	}
	if err := errors.Join(checkAdvertised(c.Advertise), c.checkPublic()); err != nil {
		return files, nil, err
	}
	c.checkCertificate(log)
	o := wire.Options{
		Listener: c.Listener, TLS: c.Serve.TLS, Token: c.Serve.Token, TokenFile: c.Serve.TokenFile, Insecure: c.Serve.Insecure,
		Nodes: []string{peers.NodeNames}, Address: c.Advertise, Logger: log,
	}
	if c.GossipKey == nil {
		if c.keys, err = wire.ClusterKeys(o); err != nil {
			return files, nil, err
		}
	}
	// Strangers must stay out, and without a key nothing distinguishes them from nodes.
	if c.GossipKey == nil && c.keys == nil && (o.TLS != nil || o.TokenFile != "") {
		if len(c.Join) > 0 {
			return files, nil, optionerr.With(errors.New("a node with TLS or tokens needs the key of the cluster to join other nodes"), "GossipKey")
		}
		log.Info("no other node can join this one, because it has no key of a cluster")
		c.GossipKey = make([]byte, 32)
		rand.Read(c.GossipKey) // cannot fail
	}
	o.Key, o.Keys = c.GossipKey, c.keys
	s, err := wire.New(o)
	return files, s, err
}

// checkCertificate logs if other nodes will not accept the certificate of this one.
func (c *ClusterOptions) checkCertificate(log *slog.Logger) {
	host, _, _ := net.SplitHostPort(c.Advertise)
	if c.Serve.TLS == nil || len(c.Serve.TLS.Certificates) == 0 || c.Serve.TLS.Certificates[0].Leaf == nil {
		return
	}
	if err := c.Serve.TLS.Certificates[0].Leaf.VerifyHostname(host); err != nil {
		log.Warn("other nodes cannot call this one: its certificate does not contain the address that it advertises", "address", host, "err", err)
	}
}

// checkPublic returns an error if other machines can reach the node and something is missing that
// keeps strangers out, unless Serve.Insecure allows it.
func (c *ClusterOptions) checkPublic() error {
	var missing []string
	if c.Serve.TLS == nil || c.Serve.TLS.ClientCAs == nil {
		missing = append(missing, "TLS with the authority of all nodes")
	}
	if c.Serve.Token == "" && c.Serve.TokenFile == "" {
		missing = append(missing, "a token")
	}
	if c.GossipKey == nil {
		missing = append(missing, "the key of the cluster")
	}
	if len(missing) == 0 || c.Serve.Insecure {
		return nil
	}
	for _, addr := range []string{c.Listener.Addr().String(), c.Gossip} {
		host, _, err := net.SplitHostPort(addr)
		if ip := net.ParseIP(host); err == nil && ip != nil && !ip.IsLoopback() {
			return optionerr.With(fmt.Errorf("serve %s: %w: it needs %s", addr, wire.ErrNotLocal, strings.Join(missing, ", ")), "Insecure")
		}
	}
	return nil
}

// checkAdvertised returns an error for an address that means another machine on every node.
func checkAdvertised(addr string) error {
	host, _, err := net.SplitHostPort(addr)
	if err != nil {
		return err
	}
	if ip := net.ParseIP(host); host == "" || ip != nil && ip.IsUnspecified() {
		return fmt.Errorf("the other nodes cannot reach this one at %s: give an address to advertise", addr)
	}
	return nil
}
