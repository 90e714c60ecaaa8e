package gossip

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"net"
	"time"

	"github.com/hashicorp/memberlist"

	"github.com/eau2db/eau2/cluster"
)

// Options describe a node, where it listens, and how it finds others. ID is required, and Bind or
// Transport.
type Options struct {
	ID      string // the node's id, which never changes
	Name    string // a label for display; "" means ID
	Data    string // address of the data plane, which the others get
	Session uint64 // the last session of this node, or a greater number
	Cluster string // id of the cluster; "" if the node does not belong to one yet

	Bind      string   // ip:port to listen on; port 0 means any free port
	Advertise string   // host:port by which others reach the node; "" means the listening address
	Key       []byte   // secret of the cluster: 16, 24 or 32 bytes; nil for none
	Keys      [][]byte // further ones that are accepted; see UseKeys
	Label     string   // nodes ignore clusters with another label; "" means "eau2"

	Seeds    []string      // host:port of nodes to ask, perhaps also of this one
	Wait     bool          // the node asks again if no seed answers
	WaitTime time.Duration // how long Start waits for others; 0 means until its context ends
	Rejoin   bool          // a node that finds nobody starts alone, and keeps trying
	Known    []Member      // members of earlier sessions, which are asked too

	// Standalone makes the node start as after Gossip.Isolate.
	//
	// Deprecated: see there.
	Standalone bool

	RequireProtocol byte // the node starts as after Gossip.RequireProtocol

	// Entries is the catalogue as the node has it. Store must make changed entries durable. If it
	// fails they are not used. Only one goroutine at a time calls Store. Store must not call the
	// Gossip.
	Entries []cluster.Entry
	Store   func(changed []cluster.Entry) error
	// Keeps reports whether the node still has the live entry with an id. Others are not passed on
	// any more. It may be nil, and must not call the Gossip.
	Keeps func(id string) bool
	// Bans reports whether no entries may be exchanged with a node. That node can still join, so that
	// it learns of its ban. Bans may be nil, and must not call the Gossip.
	Bans func(node string) bool

	// DiskHangs reports whether Store would hang now; see Gossip.ReportStall. It may be nil.
	DiskHangs func() bool

	// Protocol replaces cluster.OwnProtocol, for tests.
	Protocol cluster.Protocol
	// Transport replaces the sockets at Bind.
	Transport memberlist.Transport
	// Resolve replaces net.DefaultResolver.
	Resolve func(ctx context.Context, host string) (ips []string, err error)
	// Interfaces replaces net.InterfaceAddrs, which tells the addresses of this machine.
	Interfaces func() ([]net.Addr, error)
	Timing     Timing
	Log        *slog.Logger // nil means slog.Default()
}

// Timing has the intervals and timeouts. The defaults, which the comments name, suit a local
// network.
type Timing struct {
	Probe        time.Duration // 1s: between two probes of other nodes
	ProbeTimeout time.Duration // 500ms: until a node asks others to probe for it
	PushPull     time.Duration // 30s: between two comparisons of states with another node
	Gossip       time.Duration // 200ms: between two gossip messages
	Stream       time.Duration // 5s: for an exchange over a stream
	Resend       time.Duration // 1s: until a message without acknowledgement is sent again
	Rejoin       time.Duration // 2s: until a lost member is asked again, at first
	RejoinMax    time.Duration // 5s: the same, at most
}

func (t Timing) withDefaults() Timing {
	for _, d := range []struct {
		of       *time.Duration
		duration time.Duration
	}{
		{&t.Probe, time.Second}, {&t.ProbeTimeout, 500 * time.Millisecond}, {&t.PushPull, 30 * time.Second},
		{&t.Gossip, 200 * time.Millisecond}, {&t.Stream, 5 * time.Second}, {&t.Resend, time.Second},
		{&t.Rejoin, 2 * time.Second}, {&t.RejoinMax, 5 * time.Second},
	} {
		if *d.of <= 0 {
			*d.of = d.duration
		}
	}
	return t
}

func (o Options) withDefaults() (Options, error) {
	switch {
	case o.ID == "" || len(o.ID) > cluster.MaxID:
		return o, fmt.Errorf("id of the node: %d bytes in place of 1 to %d", len(o.ID), cluster.MaxID)
	case len(o.Cluster) > cluster.MaxID:
		return o, fmt.Errorf("id of the cluster: %d bytes, more than %d", len(o.Cluster), cluster.MaxID)
	case len(o.Label) > memberlist.LabelMaxSize:
		return o, fmt.Errorf("label: %d bytes, more than %d", len(o.Label), memberlist.LabelMaxSize)
	}
	o.Name = cmp.Or(o.Name, o.ID)
	if len(o.Name) > cluster.MaxMaker {
		return o, fmt.Errorf("name of the node: %d bytes, more than %d", len(o.Name), cluster.MaxMaker)
	}
	if _, _, err := parseSessionName(sessionName(o.ID, 1)); err != nil {
		return o, fmt.Errorf("id of the node: %w", err)
	}
	// The id of a cluster that the node does not know yet must fit too.
	if n := len(encodeMeta(string(make([]byte, cluster.MaxID)), Member{Name: o.Name, Data: o.Data, standalone: true})); n > memberlist.MetaMaxSize {
		return o, fmt.Errorf("name and address of the node are too long together: %d bytes, more than %d", n, memberlist.MetaMaxSize)
	}
	if k := o.Key; k != nil {
		if err := memberlist.ValidateKey(k); err != nil {
			return o, fmt.Errorf("gossip key: %d bytes in place of 16, 24 or 32", len(k))
		}
	}
	if o.Session == math.MaxUint64 {
		return o, errors.New("session: it is the greatest possible number")
	}
	o.Session = max(o.Session+1, uint64(time.Now().UnixNano()))
	o.Protocol = cmp.Or(o.Protocol, cluster.OwnProtocol())
	o.Label = cmp.Or(o.Label, "eau2")
	if o.Bans == nil {
		o.Bans = func(string) bool { return false }
	}
	if o.Resolve == nil {
		o.Resolve = net.DefaultResolver.LookupHost
	}
	if o.Interfaces == nil {
		o.Interfaces = net.InterfaceAddrs
	}
	if o.Log == nil {
		o.Log = slog.Default()
	}
	o.Timing = o.Timing.withDefaults()
	return o, nil
}
