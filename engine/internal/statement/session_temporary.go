package statement

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/tables/names"
)

// The temporary objects of a strict or private session are in a schema of its own, whose name
// begins with tempPrefix. They are stored as all others are, and dropped when the session ends.
// What a crash has left is dropped when the node opens, or in a cluster once it has a majority.

// tempPrefix returns the beginning of the temporary schemas of this node's sessions.
func (c *Core) tempPrefix() string { return names.Temp + "_" + c.Node.ID() + "_" }

func (c *Core) newTemporarySchema() string { return c.tempPrefix() + strings.ToLower(rand.Text()[:12]) }

// temporaryName is newName in the temporary schema, which it makes if the session has none.
func (s *statement) temporaryName(kind names.Kind, ref syntax.Ref) (string, syntax.Ref, error) {
	schema := s.core.newTemporarySchema()
	if s.session.set.temp.CompareAndSwap(nil, &schema) {
		s.core.temporary.Store(schema, nil)
	}
	ref.Name = kind.Of(names.Qualified(*s.session.set.temp.Load(), names.Own(ref.Name)))
	return ref.Name, ref, s.session.AllowCreate(s.ctx, kind, ref.Name)
}

// warnNotTemporary warns that an object will not be dropped, although the statement says TEMPORARY.
func (s *statement) warnNotTemporary(what, stored string, temporary bool) {
	if temporary && !names.IsTemp(names.SchemaOf(stored)) {
		Warn(s.ctx, fmt.Sprintf("there are no temporary %ss: %s stays until you drop it; after SET strict = true it would end with the session", what, stored))
	}
}

// DropTemporary drops the temporary objects of s, which must have no open transaction.
func (s *Session) DropTemporary() {
	if schema := s.set.temp.Swap(nil); schema != nil {
		s.set.emptied.Clear()
		s.core.dropTemporary(*schema)
	}
}

// dropTemporary drops the objects of a temporary schema, unless Close has done so.
func (c *Core) dropTemporary(schema string) {
	if _, live := c.temporary.LoadAndDelete(schema); live {
		c.dropAbandoned()
	}
}

// cleanupTime limits what the end of a session or of the engine does to tables.
const cleanupTime = 5 * time.Second

// abandoned returns the temporary objects of this node whose sessions have ended.
func (c *Core) abandoned() (all []string) {
	isOwn := func(name string) bool { return strings.HasPrefix(names.SchemaOf(name), c.tempPrefix()) }
	for _, l := range c.Node.Snapshot().ListOnly(isOwn) {
		if _, live := c.temporary.Load(names.SchemaOf(l.Name)); !live {
			all = append(all, l.Name)
		}
	}
	return all
}

// dropAbandoned drops them, now or later.
func (c *Core) dropAbandoned() {
	ctx, cancel := context.WithTimeout(context.Background(), cleanupTime)
	defer cancel()
	for _, name := range c.abandoned() {
		if err := c.Node.Drop(ctx, name); err != nil && !errors.Is(err, cluster.ErrNoTable) {
			c.Logger.Warn("a temporary table is not dropped yet",
				"table", names.Own(name), "error", names.Show(err.Error()))
			c.scheduleCleanup()
			return
		}
	}
}

// cleanupDelay is the time between two attempts to drop abandoned objects.
const cleanupDelay = 30 * time.Second

// scheduleCleanup calls dropAbandoned later, once the node has all commits: one of these may have
// made a table permanent.
func (c *Core) scheduleCleanup() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.stopped != nil {
		return
	} else if c.cleanup != nil {
		c.cleanup.Reset(cleanupDelay)
		return
	}
	c.cleanup = time.AfterFunc(cleanupDelay, func() {
		ctx, end, err := c.Begin(context.Background())
		if err != nil {
			return // the engine is closed
		}
		defer end()
		if c.Node.CanCommit(ctx) {
			c.dropAbandoned()
		} else {
			c.scheduleCleanup()
		}
	})
}
