package cluster

import (
	"context"
	"errors"
	"slices"
	"sync"

	"github.com/eau2db/eau2/internal/feature"
	"github.com/eau2db/eau2/internal/system/task"
)

// protocolGate is a Network that can keep out older nodes.
type protocolGate interface {
	// RequireProtocol sets the oldest protocol of new members. It may be called before Serve.
	RequireProtocol(oldest byte)
}

// requirements are the features that a node asks of new members.
type requirements struct {
	mu       sync.Mutex // orders the calls of RequireProtocol
	log      bool       // a member without feature.Log would show deleted rows
	protocol byte       // that of the newest feature in use
}

// requireLog sets whether new members must be able to replicate the log.
func (n *Node) requireLog(required bool) {
	n.required.mu.Lock()
	defer n.required.mu.Unlock()
	n.required.log = required
	n.updateGate()
}

// requireFeature keeps out the nodes that lack a feature, until this node stops. Call it after
// allConfirm, and when the node reads or receives data that needs the feature.
func (n *Node) requireFeature(f feature.Feature) {
	n.required.mu.Lock()
	defer n.required.mu.Unlock()
	n.required.protocol = max(n.required.protocol, firstProtocol[f])
	n.updateGate()
}

// updateGate passes the requirements to the Network. n.required.mu must be held.
func (n *Node) updateGate() {
	var oldest byte
	if n.required.log {
		oldest = firstProtocol[feature.Log]
	}
	if _, oneProgram := n.net.(*meshNode); !oneProgram {
		oldest = max(oldest, n.required.protocol)
	}
	if gate, gated := n.net.(protocolGate); gated {
		gate.RequireProtocol(oldest)
	}
}

// allConfirm reports whether no member knows a node that may lack a feature. This node alone cannot
// tell: it may have joined while an older one was away.
func (n *Node) allConfirm(ctx context.Context, f feature.Feature) bool {
	if n.net == nil {
		return !n.hasPeers()
	}
	request := []byte{firstProtocol[f]}
	if n.confirmProtocol(request) != nil {
		return false
	}
	var g task.Group
	for _, m := range n.Members() {
		g.Go(func() error {
			_, err := n.call(ctx, m, kindProtocol, request)
			return err
		})
	}
	return g.Wait() == nil
}

var errMayBeOlder = errors.New("a node may run an older release")

// confirmProtocol returns nil if all nodes that this one knows speak the protocol in a request, and
// it can keep others out. Any absent node may come back with an older release.
func (n *Node) confirmProtocol(request []byte) error {
	if len(request) != 1 {
		return ErrGarbled
	}
	isOlder := func(m Member) bool { return m.isBefore(request[0]) }
	if request[0] > protocolVersion || slices.ContainsFunc(n.Members(), isOlder) {
		return errMayBeOlder
	}
	if _, gated := n.net.(protocolGate); !gated || len(n.absent()) > 0 {
		return errMayBeOlder
	}
	return nil
}
