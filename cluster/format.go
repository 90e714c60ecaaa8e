package cluster

import (
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/internal/feature"
	"github.com/eau2db/eau2/internal/task"
)

// A node writes tagged fields (storage.TaggedFormat) only when all nodes read them, also the absent
// ones. Once it has written or received some, it keeps older nodes out.

// protocolGate is a Network that can keep out older nodes.
type protocolGate interface {
	// RequireProtocol sets the oldest protocol of new members. It may be called before Serve.
	RequireProtocol(oldest byte)
}

// requirements are the features that a node asks of new members.
type requirements struct {
	mu     sync.Mutex  // orders the calls of RequireProtocol
	log    bool        // a member without feature.Log would show deleted rows
	fields atomic.Bool // feature.TaggedFields; it is never reset
}

// requireLog sets whether new members must be able to replicate the log.
func (n *Node) requireLog(required bool) {
	n.required.mu.Lock()
	defer n.required.mu.Unlock()
	n.required.log = required
	n.updateGate()
}

// requireFields keeps out the nodes that cannot read tagged fields, from now on.
func (n *Node) requireFields() {
	n.required.mu.Lock()
	defer n.required.mu.Unlock()
	n.required.fields.Store(true)
	n.updateGate()
}

// updateGate passes the requirements to the Network. n.required.mu must be held.
func (n *Node) updateGate() {
	gate, gated := n.net.(protocolGate)
	_, oneProgram := n.net.(*meshNode)
	switch {
	case !gated:
	case n.usesFields() && !oneProgram:
		gate.RequireProtocol(firstProtocol[feature.TaggedFields])
	case n.required.log:
		gate.RequireProtocol(firstProtocol[feature.Log])
	default:
		gate.RequireProtocol(0)
	}
}

func (n *Node) usesFields() bool { return n.required.fields.Load() || n.backend.Tagged() }

// readManifest reads a manifest that another node has sent.
func (n *Node) readManifest(frame []byte) (*storage.Manifest, error) {
	m, err := storage.ReadManifest(frame)
	if err == nil && m.Tagged {
		n.requireFields()
	}
	return m, err
}

// enableFields reports whether the node may write tagged fields, and if so keeps older nodes out.
func (n *Node) enableFields(ctx context.Context) bool {
	if !n.usesFields() && !n.allConfirm(ctx, feature.TaggedFields) {
		return false
	}
	n.requireFields() // before looking at the members again
	return !AnyLacks(n.Members(), feature.TaggedFields)
}

// tagEdits decides how the edits of a record are written.
func (n *Node) tagEdits(ctx context.Context, edits []storage.Edit) {
	hasPatches := slices.ContainsFunc(edits, storage.Edit.HasPatches) // Tx.Patch has enabled fields
	if hasPatches || slices.ContainsFunc(edits, storage.Edit.HasFields) && n.enableFields(ctx) {
		for i := range edits {
			edits[i].Tagged = true
		}
	}
}

// confirmTimeout is short, because a write waits for it, and can do without the answers.
const confirmTimeout = time.Second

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
	ctx, cancel := context.WithTimeout(ctx, confirmTimeout)
	defer cancel()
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
