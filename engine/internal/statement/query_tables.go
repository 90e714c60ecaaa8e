package statement

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/files/source"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/internal/system/task"
)

// Tables opens the tables and files of one statement. All tables of the engine are those of one
// snapshot. They stay readable until release, even if they are dropped meanwhile.
type Tables struct {
	core   *Core
	tx     *cluster.Tx // the transaction whose changes the statement sees; may be nil
	peeks  bool        // tx does not come to depend on the tables
	locks  bool        // tx locks each table before it is read
	target string      // "", or the table of an INSERT in tx; see write_kind.go
	locked []string    // the tables whose locks tx has asked for

	notesSources bool // the tables at which tx peeks are its sources; see queryAppend
	copies       bool // the statement writes what it reads

	mu    sync.Mutex
	taken *cluster.Snapshot // nil until the first table is looked up
	stale bool              // a table was dropped after the snapshot was taken; see planner.lookUp
	named map[string]source.Table
	held  []source.Table

	advisory *lockScope // the locks of a statement outside a transaction, or nil; mu guards it

	attachedMu sync.Mutex
	attached   []openCatalog

	files source.Files
	texts textFiles

	goFiles goFiles
}

// snapshot returns the snapshot of the statement, which is taken at its first table lookup.
func (s *Tables) snapshot() cluster.Snapshot {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.taken == nil {
		ctx := context.Background()
		if s.tx != nil {
			ctx = s.tx.Context(ctx)
		}
		now := s.core.Node.SnapshotOf(ctx)
		s.taken = &now
	}
	return *s.taken
}

// open returns the table of the snapshot with a stored name.
func (s *Tables) open(ctx context.Context, name string) (plan.Table, error) {
	now := s.snapshot()
	s.mu.Lock()
	defer s.mu.Unlock()
	if t, ok := s.named[name]; ok {
		return t, nil
	}
	open := now.Table
	if s.peeks {
		open = now.Peek
	}
	t, err := open(ctx, name)
	switch isStale := errors.Is(err, cluster.ErrStaleSnapshot); {
	case errors.Is(err, cluster.ErrNoTable):
		s.stale = s.stale || isStale
		return nil, fmt.Errorf("%w: %w", sql.ErrNoTable, err)
	case isStale && s.peeks && s.tx != nil: // a transaction keeps its snapshot
		return nil, fmt.Errorf("%w: %v", cluster.ErrConflict, err)
	case err != nil:
		s.stale = s.stale || isStale
		return nil, err
	}
	s.named[name], s.held = t, append(s.held, t)
	return t, nil
}

// dropSnapshot releases the tables of a stale snapshot. The next lookup takes a new one.
func (s *Tables) dropSnapshot() {
	defer s.closeAttached()
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, t := range s.named {
		s.held = slices.DeleteFunc(s.held, func(h source.Table) bool { return h == t })
		t.Release()
	}
	clear(s.named)
	s.taken, s.stale = nil, false
}

// reads returns the table with a name if the statement has asked for it, and otherwise nil.
func (s *Tables) reads(name string) *cluster.Table {
	s.mu.Lock()
	defer s.mu.Unlock()
	t, _ := s.named[name].(*cluster.Table)
	return t
}

// hold retains t until release.
func (s *Tables) hold(t source.Table) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.held = append(s.held, t)
}

func (s *Tables) release() {
	defer s.closeAttached()
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, t := range s.held {
		t.Release()
	}
	s.files.Release()
	s.goFiles.release(s.core)
	s.texts.release()
	s.advisory.end()
	s.held, s.named, s.advisory = nil, nil, nil
}

// peek opens a table to look at its definition. A transaction does not come to depend on its rows.
func (s *statement) peek(name string) (*cluster.Table, error) {
	var limit task.RestartLimit
	for {
		t, err := s.core.Node.SnapshotOf(s.ctx).Peek(s.ctx, name)
		if !errors.Is(err, cluster.ErrStaleSnapshot) || cluster.TxOf(s.ctx) != nil {
			return t, err
		}
		if err := limit.Check(err); err != nil {
			return nil, err
		}
	}
}
