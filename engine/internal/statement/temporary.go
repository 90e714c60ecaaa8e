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
	"github.com/eau2db/eau2/internal/names"
)

// The temporary objects of a strict or private session are in a schema of its own, whose name
// begins with tempPrefix. They are stored as all others are, and dropped when the session ends.
// What a crash has left is dropped when the node opens, or in a cluster when its next such session
// ends.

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
		s.warnings = append(s.warnings, fmt.Sprintf("there are no temporary %ss: %s stays until you drop it; after SET strict = true it would end with the session", what, stored))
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

// dropAbandoned drops the temporary objects of this node whose sessions have ended.
func (c *Core) dropAbandoned() {
	ctx, cancel := context.WithTimeout(context.Background(), cleanupTime)
	defer cancel()
	for _, l := range c.Node.Snapshot().ListOnly(func(name string) bool { return strings.HasPrefix(names.SchemaOf(name), c.tempPrefix()) }) {
		if _, live := c.temporary.Load(names.SchemaOf(l.Name)); live {
			continue
		}
		if err := c.Node.Drop(ctx, l.Name); err != nil && !errors.Is(err, cluster.ErrNoTable) {
			c.Logger.Warn("a temporary table is not dropped yet", "table", names.Own(l.Name), "error", names.Show(err.Error()))
			return
		}
	}
}
