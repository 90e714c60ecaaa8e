package cluster

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/internal/feature"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/task"
)

// A node writes tagged fields (storage.TaggedFormat) only when all nodes read them, also the absent
// ones. Once it has written or received some, it keeps older nodes out. The same holds for the
// later fields of feature.IngestFields.

// protocolGate is a Network that can keep out older nodes.
type protocolGate interface {
	// RequireProtocol sets the oldest protocol of new members. It may be called before Serve.
	RequireProtocol(oldest byte)
}

// requirements are the features that a node asks of new members.
type requirements struct {
	mu     sync.Mutex                 // orders the calls of RequireProtocol
	log    bool                       // a member without feature.Log would show deleted rows
	fields [feature.Count]atomic.Bool // see requireFields
}

// requireLog sets whether new members must be able to replicate the log.
func (n *Node) requireLog(required bool) {
	n.required.mu.Lock()
	defer n.required.mu.Unlock()
	n.required.log = required
	n.updateGate()
}

// requireFields keeps out the nodes that cannot read the fields of a feature, from now on.
func (n *Node) requireFields(f feature.Feature) {
	n.required.mu.Lock()
	defer n.required.mu.Unlock()
	n.required.fields[f].Store(true)
	n.updateGate()
}

// updateGate passes the requirements to the Network. n.required.mu must be held.
func (n *Node) updateGate() {
	gate, gated := n.net.(protocolGate)
	_, oneProgram := n.net.(*meshNode)
	switch {
	case !gated:
	case n.usesFields(feature.IngestFields) && !oneProgram:
		gate.RequireProtocol(firstProtocol[feature.IngestFields])
	case n.usesFields(feature.TaggedFields) && !oneProgram:
		gate.RequireProtocol(firstProtocol[feature.TaggedFields])
	case n.required.log:
		gate.RequireProtocol(firstProtocol[feature.Log])
	default:
		gate.RequireProtocol(0)
	}
}

// usesFields reports whether the node has required or stored the fields of feature.TaggedFields or
// feature.IngestFields. The latter imply the former.
func (n *Node) usesFields(f feature.Feature) bool {
	if n.required.fields[feature.IngestFields].Load() || n.backend.State().HasIngestFields() {
		return true
	}
	return f == feature.TaggedFields && (n.required.fields[f].Load() || n.backend.Tagged())
}

// readManifest reads a manifest that another node has sent.
func (n *Node) readManifest(frame []byte) (*storage.Manifest, error) {
	m, err := storage.ReadManifest(frame)
	if err == nil && m.Tagged {
		n.requireFields(feature.TaggedFields)
	}
	return m, err
}

// How long a write waits for allConfirm.
const (
	confirmTimeout         = time.Second // the write can do without the answers
	requiredConfirmTimeout = 10 * time.Second
)

// enableFields reports whether the node may write tagged fields, and if so keeps older nodes out.
func (n *Node) enableFields(ctx context.Context) bool {
	return n.enableFieldsOf(ctx, feature.TaggedFields, confirmTimeout)
}

func (n *Node) enableFieldsOf(ctx context.Context, f feature.Feature, timeout time.Duration) bool {
	if !n.usesFields(f) && !n.allConfirm(ctx, f, timeout) {
		return false
	}
	n.requireFields(f) // no older node must join after the next check
	return !AnyLacks(n.Members(), f)
}

var errNeedsFields = sqlstate.New(sqlstate.CannotConnectNow,
	"older releases cannot read this change, so all nodes must be upgraded, and be up when it is first made")

// needFields is enableFields for a change that has no older form.
func (n *Node) needFields(ctx context.Context, f feature.Feature) error {
	if n.enableFieldsOf(ctx, f, requiredConfirmTimeout) {
		return nil
	}
	return cmp.Or(ctx.Err(), errNeedsFields)
}

// allowSortKey is needFields for the sort key of s, if it has one. s may be nil.
func (n *Node) allowSortKey(ctx context.Context, s *Schema) error {
	if !storage.HasSortKey(s) {
		return nil
	}
	return n.needFields(ctx, feature.IngestFields)
}

// tagEdits decides how the edits of a record are written, or refuses them.
func (n *Node) tagEdits(ctx context.Context, edits []storage.Edit) error {
	switch {
	case slices.ContainsFunc(edits, storage.Edit.HasPatches): // Tx.Patch has enabled fields
	case slices.ContainsFunc(edits, storage.Edit.NeedsFields):
		if err := n.needFields(ctx, feature.TaggedFields); err != nil {
			return err
		}
	case !slices.ContainsFunc(edits, storage.Edit.HasFields) || !n.enableFields(ctx):
		return nil
	}
	for i := range edits {
		edits[i].Tagged = true
	}
	return nil
}

// tagManifest is tagEdits for a manifest.
func (n *Node) tagManifest(ctx context.Context, m *storage.Manifest) error {
	if err := n.allowSortKey(ctx, m.Schema); err != nil {
		return err
	}
	if m.HasBinary || m.SortedBy != nil || storage.NeedsFields(m.Schema) {
		m.Tagged = true
		return n.needFields(ctx, feature.TaggedFields)
	}
	m.Tagged = m.HasFields() && n.enableFields(ctx)
	return nil
}

// allConfirm reports whether no member knows a node that may lack a feature. This node alone cannot
// tell: it may have joined while an older one was away.
func (n *Node) allConfirm(ctx context.Context, f feature.Feature, timeout time.Duration) bool {
	if n.net == nil {
		return !n.hasPeers()
	}
	request := []byte{firstProtocol[f]}
	if n.confirmProtocol(request) != nil {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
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
