package cluster

import (
	"context"
	"errors"
	"maps"
	"strconv"
	"strings"
	"sync"
	"weak"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/internal/tables/loaded"
)

// revisions has the states of logged tables that a query may name. The coordinator of a query holds
// its state, so a worker that is ahead or behind can get it from there.
type revisions struct {
	mu     sync.Mutex
	all    map[string]weak.Pointer[storage.TableState] // keyed by revisionID
	recent [16]*storage.TableState                     // stay even if no query holds them
	added  int
}

func revisionID(t *storage.TableState) string {
	return t.ID + revisionSeparator + strconv.FormatUint(t.Revision, 10)
}

func (r *revisions) add(t *storage.TableState) { r.put(revisionID(t), t) }

func (r *revisions) put(id string, t *storage.TableState) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.all == nil {
		r.all = map[string]weak.Pointer[storage.TableState]{}
	}
	r.all[id], r.recent[r.added%len(r.recent)] = weak.Make(t), t
	if r.added++; r.added%1024 == 0 {
		maps.DeleteFunc(r.all, func(_ string, p weak.Pointer[storage.TableState]) bool { return p.Value() == nil })
	}
}

func (r *revisions) get(id string) *storage.TableState {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.all[id].Value()
}

// of returns a revision of a table: the present one, one in r, or that of an earlier version.
// present may be nil.
func (r *revisions) of(present *storage.TableState, revision uint64) (*storage.TableState, error) {
	if present == nil {
		return nil, ErrNoTable
	} else if present.Revision == revision {
		return present, nil
	} else if t := r.get(revisionID(&storage.TableState{ID: present.ID, Revision: revision})); t != nil {
		return t, nil
	}
	t, err := present.Earlier(revision)
	if err == nil {
		r.add(t)
	}
	return t, err
}

// localRevision returns the state with a revisionID, or nil.
func (n *Node) localRevision(id string) *storage.TableState {
	table, number, _ := strings.Cut(id, revisionSeparator)
	present := n.logged(table)
	revision, err := strconv.ParseUint(number, 10, 64)
	if present == nil || err != nil {
		return n.revisions.get(id)
	}
	t, _ := n.revisions.of(present, revision) // another node may have it
	return t
}

// revision is localRevision for all members.
func (n *Node) revision(ctx context.Context, id string) (*storage.TableState, error) {
	if t := n.localRevision(id); t != nil {
		return t, nil
	}
	table, _, _ := strings.Cut(id, revisionSeparator)
	owner := ownerOf(id)
	for _, m := range n.Members() {
		if m.ID == n.id || owner != "" && m.ID != owner {
			continue
		}
		b, err := n.exchange(ctx, m.ID, kindRevision, []byte(id))
		if err != nil {
			continue
		}
		if s, err := storage.DecodeState(b); err == nil && s.Tables.Get(table) != nil {
			if owner != "" { // the next stage names it again
				n.revisions.put(id, s.Tables.Get(table))
			}
			return s.Tables.Get(table), nil
		}
	}
	return nil, ErrNoTable
}

func (n *Node) serveRevision(id string) ([]byte, error) {
	t := n.localRevision(id)
	if t == nil {
		return nil, ErrNoTable
	}
	bare := *t
	bare.History, bare.Loaded = nil, loaded.Files{} // they are large, and scans need neither
	return storage.StateOf(&bare).Encode(), nil
}

// TableOf is like Table, but takes the id of a version of the table.
func (n *Node) TableOf(ctx context.Context, id string) (*Table, error) {
	version, withRowIDs := strings.CutSuffix(id, rowIDSuffix)
	t, err := n.openVersion(ctx, version)
	if err == nil && withRowIDs {
		t = t.WithRowIDs() // the result's Release releases the pieces
	}
	return t, err
}

func (n *Node) openVersion(ctx context.Context, id string) (_ *Table, err error) {
	var state *storage.TableState
	refs, name := strings.Split(id, idSeparator), id
	isUncommitted := ownerOf(refs[0]) != ""
	if strings.Contains(refs[0], revisionSeparator) {
		if state, err = n.revision(ctx, refs[0]); err != nil {
			return nil, failTable("open", id, err)
		}
		refs = append(n.listedIDs(state), refs[1:]...)
	}
	var all []*stored
	for _, ref := range refs {
		s, called, err := n.findID(pieceID(ref))
		if errors.Is(err, ErrNoTable) && isUncommitted && storage.IsTableID(pieceID(ref)) {
			s = newStored(pieceID(ref), n, nil) // its values come from other nodes
		} else if err != nil {
			for _, s := range all {
				err = storage.WithCleanup(err, s.release())
			}
			return nil, failTable("open", id, err)
		}
		all, name = append(all, s), called
	}
	if state != nil {
		name = state.Name
	}
	pieces, err := openAll(ctx, name, all)
	if err != nil {
		return nil, failTable("open", name, err)
	} else if state == nil {
		return newVersion(name, pieces)
	} else if isUncommitted {
		return n.uncommittedVersion(ctx, id, state, refs, pieces)
	}
	return n.loggedVersion(ctx, name, state, refs, pieces)
}

// loggedVersion returns the table with a state and the pieces of some references. It takes over the
// pieces, also after an error.
func (n *Node) loggedVersion(ctx context.Context, name string, state *storage.TableState, refs []string, pieces []*Table) (*Table, error) {
	n.mu.RLock()
	head := n.tables[state.ID]
	n.mu.RUnlock()
	if head == nil {
		head = newHead(state.ID, n)
	}
	t, err := head.version(ctx, name, state, refs, pieces)
	if err == nil && t.Uncommitted() && n.hasSpreadPending(pieces) {
		t.Share()
	}
	return t, err
}

// version is loggedVersion for the head s of the table.
func (s *stored) version(
	ctx context.Context, name string, state *storage.TableState, refs []string, pieces []*Table,
) (*Table, error) {
	l := s.cachedLayout(state, pieces)
	if l == nil {
		segments, err := describeSegments(ctx, state, refs, pieces)
		if err == nil {
			l, err = s.newLayout(state, pieces, segments)
		}
		if err != nil {
			return nil, storage.WithCleanup(failTable("open", name, err), releaseAll(pieces))
		}
	}
	return &Table{stored: s, content: noContent, name: name, version: &tableVersion{layout: l, pieces: pieces}}, nil
}
