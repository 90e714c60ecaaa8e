package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/eau2db/eau2/cluster/internal/locks"
	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/internal/tables/lostrows"
)

// A chunk is lost for good if no node is expected back, and each member says that it lacks the
// chunk. Reading it stays an error until an operator gives up its rows.

// lostPieces has what is left of the pieces that have lost something for good, by id.
type lostPieces map[string]remains

type remains struct {
	manifest *storage.Manifest // nil if it is lost, too
	chunks   chunkBits
}

// touches reports whether the piece of a chunk, or of one of its patches, has lost something.
func (l lostPieces) touches(c storage.Chunk) bool {
	_, damaged := l[c.Piece.ID]
	return damaged || slices.ContainsFunc(c.Patches, l.touches)
}

// has reports whether a chunk or one of its patches is lost.
func (l lostPieces) has(c storage.Chunk) bool {
	left, damaged := l[c.Piece.ID]
	return damaged && !left.chunks.has(c.Index) || slices.ContainsFunc(c.Patches, l.has)
}

// findLosses returns the losses among some pieces, or an error if a node cannot be asked.
func (n *Node) findLosses(ctx context.Context, ids []string) (lostPieces, error) {
	if n.net == nil {
		return nil, nil
	}
	lost, have, members := lostPieces{}, map[string]chunkBits{}, n.Members()
	if err := n.checkNoneMissing(); err != nil {
		return nil, err
	}
	for range 2 { // a chunk may be moving between nodes; see remote.value
		for _, m := range members {
			if err := n.askPieces(ctx, m, ids, have); err != nil {
				return nil, err
			}
		}
		clear(lost)
		var again []string
		for _, id := range ids {
			m, err := n.manifestOf(ctx, id)
			if errors.Is(err, ErrNoTable) {
				continue
			} else if err != nil && (!errors.Is(err, ErrNoValue) || len(have[id]) > 0) {
				return nil, err
			}
			if m == nil || !have[id].hasAll(len(m.Chunks)) {
				lost[id], again = remains{m, have[id]}, append(again, id)
			}
		}
		ids = again
	}
	if !slices.Equal(members, n.Members()) {
		return nil, fmt.Errorf("%w: %w", ErrUnavailable, errMembersChanged)
	}
	return lost, nil
}

func (n *Node) checkNoneMissing() error {
	var missing []string
	for _, m := range n.missing() {
		missing = append(missing, m.String())
	}
	advice := "ALTER CLUSTER FORGET"
	isAway := func(id string) bool { return !n.isMember(id) && !n.isGone(Member{ID: id}) }
	if missing != nil {
		advice += " '" + strings.Join(missing, "', '") + "'"
	} else if !slices.ContainsFunc(slices.Collect(maps.Keys(n.LogStatus().Roles)), isAway) {
		return nil // the log remembers a node for longer than gossip
	}
	return sqlstate.Errorf(sqlstate.CannotConnectNow, "missing nodes may still have the rows: "+
		"start them, or if they are lost for good, run %s", advice)
}

func (n *Node) manifestOf(ctx context.Context, piece string) (*storage.Manifest, error) {
	t, err := n.TableOf(ctx, piece)
	if err != nil {
		return nil, err
	}
	return t.content.manifest, t.Release()
}

// lossesOf is findLosses for pieces of one table. The error is ErrStaleSnapshot if nodes lack one
// because its rows have moved to another.
func (n *Node) lossesOf(ctx context.Context, table string, ids []string) (lostPieces, error) {
	lost, err := n.findLosses(ctx, ids)
	if len(lost) == 0 {
		return nil, err
	}
	for _, m := range n.Members() {
		if m.ID != n.id {
			err = cmp.Or(err, n.pullEntries(ctx, m.ID, table))
		}
	}
	err = cmp.Or(err, n.CatchUp(ctx))
	for id := range lost {
		if !n.isLive(id) {
			return nil, ErrStaleSnapshot
		}
	}
	return lost, err
}

// TablesWithLosses returns the sorted names of the tables that may have lost rows for good. It
// returns none while a node is missing or does not answer. It is for package engine.
func (n *Node) TablesWithLosses(ctx context.Context) (tables []string) {
	var ids []string
	for _, p := range n.livePieces() {
		ids = append(ids, p.ID)
	}
	lost, _ := n.findLosses(ctx, ids)
	now := n.Snapshot()
	for id := range lost {
		if name := n.nameOf(id); now.lists(name) {
			tables = append(tables, name)
		}
	}
	slices.Sort(tables)
	return slices.Compact(tables)
}

// Salvage is Table without the rows that are lost for good, which it counts. It returns an error
// while a node is missing or does not answer. It is for package engine.
func (m Snapshot) Salvage(ctx context.Context, name string) (*Table, lostrows.Count, error) {
	s, err := m.salvage(ctx, name)
	if err != nil {
		return nil, s.count, failTable("open", name, err)
	} else if s.state == nil {
		t, err := m.Table(ctx, name)
		return t, s.count, err
	}
	t, err := m.openPieces(ctx, name, s.state, pieceIDs(s.state))
	return t, s.count, failTable("open", name, err)
}

// salvaged is what is left of a table.
type salvaged struct {
	state *storage.TableState // has the chunks of the segments, too; nil if nothing is lost
	lost  lostPieces
	count lostrows.Count
}

func (m Snapshot) salvage(ctx context.Context, name string) (s salvaged, err error) {
	if !m.Has(name) {
		return s, ErrNoTable
	}
	state, refs := m.changedVersion(name)
	ids := pieceIDs(state)
	for _, ref := range refs {
		ids = append(ids, pieceID(ref))
	}
	if s.lost, err = m.node.lossesOf(ctx, name, ids); err != nil || s.lost == nil {
		return s, err
	}
	if state != nil {
		state = new(*state)
		state.Revision, state.Chunks = 0, s.keepChunks(ctx, m.node, state.Chunks)
	}
	refs = s.keepSegments(m.nameIndex, state, refs)
	if state == nil && len(refs) == 0 {
		return s, lostrows.ErrAll
	}
	t, err := m.openPieces(ctx, name, state, append(pieceIDs(state), refs...))
	if err != nil {
		return s, err
	}
	defer t.Release()
	s.state = t.newState()
	s.state.Chunks = s.keepChunks(ctx, m.node, s.state.Chunks)
	if id := m.ids.Get(name); state == nil && s.state.ID != id {
		s.state.ID = id
		m.node.warn(ctx, "the definition of "+name+" is lost, so it has the columns of its later rows: "+
			"check its types, defaults, constraints and privileges")
	}
	return s, nil
}

// keepChunks returns the chunks that are not lost, and counts the rows of the others.
func (s *salvaged) keepChunks(ctx context.Context, n *Node, chunks []storage.Chunk) (kept []storage.Chunk) {
	for _, c := range chunks {
		if !s.lost.has(c) {
			kept = append(kept, c)
			continue
		}
		left, damaged := s.lost[c.Piece.ID]
		if !damaged { // only a patch is lost
			left.manifest, _ = n.manifestOf(ctx, c.Piece.ID)
		}
		if left.manifest == nil {
			s.count.More = true
		} else {
			s.count.Rows += int64(left.manifest.Rows[c.Index] - c.Deleted.Len())
		}
	}
	return kept
}

// keepSegments returns the references to the pieces that have a manifest, and counts the rows of
// the others. state may be nil.
func (s *salvaged) keepSegments(in nameIndex, state *storage.TableState, refs []string) (kept []string) {
	for _, ref := range refs {
		left, damaged := s.lost[pieceID(ref)]
		switch o := in.origins.Get(pieceID(ref)); {
		case !damaged || left.manifest != nil:
			kept = append(kept, ref)
		case o == nil:
			s.count.More = true
		case state == nil:
			s.count.Rows += o.Len()
		default:
			s.count.Rows += o.Len() - int64(len(state.AdoptedRows.Positions(o.Rows)))
		}
	}
	return kept
}

// ForgetLostRows removes the rows that Snapshot.Salvage leaves out of a table, in a transaction of
// its own, and then the earlier versions whose pieces have lost chunks. It is for package engine.
func (n *Node) ForgetLostRows(ctx context.Context, name string) (lostrows.Count, error) {
	var limit task.RestartLimit
	for {
		count, err := n.commitSalvaged(ctx, name)
		if err == nil {
			err = n.forgetLostVersions(ctx, name)
		} else if errors.Is(err, ErrConflict) || errors.Is(err, ErrStaleSnapshot) {
			if err = limit.Check(err); err == nil {
				continue
			}
		}
		return count, failTable("forget lost rows of", name, err)
	}
}

func (n *Node) commitSalvaged(ctx context.Context, name string) (none lostrows.Count, _ error) {
	tx := n.Begin()
	defer tx.Rollback()
	if err := tx.lock(ctx, name, true, locks.Committing); err != nil { // a tail could not be opened
		return none, err
	}
	now := tx.snapshot()
	s, err := now.salvage(ctx, name)
	if err != nil || s.state == nil {
		return none, err
	}
	next := &change{TableState: s.state, segments: now.segments.Get(s.state.ID), rewrites: true}
	next.base = now.logged.Get(next.ID)
	now.adopt(s.state, next.segments)
	if err := tx.set(name, next); err != nil {
		return none, err
	}
	// Repair and Health go by whole pieces, so the other chunks of a damaged one must leave it.
	err = tx.rewrite(ctx, name, false, func(g *tableVersion) (runs []chunkRange) {
		for i, c := range g.state.Chunks {
			if s.lost.touches(c) {
				runs = addChunk(runs, i)
			}
		}
		return runs
	})
	if err != nil {
		return none, err
	}
	if s.count.Any() && now.isReferenced(name, nil) {
		n.warn(ctx, "foreign keys may still refer to the lost rows of "+name)
	}
	return s.count, tx.Commit(ctx)
}

func (n *Node) forgetLostVersions(ctx context.Context, name string) error {
	state := n.logged(n.Snapshot().ids.Get(name))
	lost, err := n.lossesOf(ctx, name, idsOfPieces(slices.Collect(storage.HistoryOf(state).Pieces())))
	if err != nil || lost == nil {
		return err
	}
	var versions map[uint64]bool
	var failed error
	err = n.trimHistory(ctx, state.ID, func(h *storage.History) *storage.History {
		now := n.logged(state.ID)
		var thinned *storage.History
		if versions, failed = now.VersionsWith(lost.touches); failed == nil {
			thinned, failed = now.Thinned(versions)
		}
		return cmp.Or(thinned, h)
	})
	if err = cmp.Or(err, failed); err == nil {
		n.warn(ctx, fmt.Sprintf("%s has also lost %d of its earlier versions", name, len(versions)))
	}
	return err
}
