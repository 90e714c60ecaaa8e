package statement

import (
	"context"
	"errors"
	"fmt"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/internal/tables/names"
)

// Join is cluster.Node.Join. If the node brings an object whose name the cluster has too, one of
// the two becomes NAME@NODE, and all that referred to that one follows it.
func (c *Core) Join(ctx context.Context, join func(context.Context, cluster.Local) (cluster.Network, error)) error {
	brought := map[string]string{}
	err := c.Node.Join(ctx, func(ctx context.Context, self cluster.Local) (cluster.Network, error) {
		if self.Cluster == "" {
			for _, l := range c.Node.Snapshot().List() {
				brought[l.BaseID] = l.Name
			}
		}
		return join(ctx, self)
	})
	if err != nil || len(brought) == 0 {
		return err
	}
	for _, side := range c.sidesOfJoin(brought) {
		if err := c.followRenames(ctx, side); err != nil {
			c.Logger.Error("objects still refer to names that others have taken: define them again",
				"error", names.Show(err.Error()))
		}
	}
	return nil
}

// joinSide is what either a joining node or its cluster had before they met.
type joinSide struct {
	objects []string          // the present names of the objects
	had     map[string]bool   // the earlier names of the objects
	renamed map[string]string // the present names that differ, by the earlier ones
}

// sidesOfJoin returns both sides. brought has the earlier names of this node's objects, by id.
func (c *Core) sidesOfJoin(brought map[string]string) [2]joinSide {
	own := joinSide{had: map[string]bool{}, renamed: map[string]string{}}
	other := joinSide{had: map[string]bool{}, renamed: map[string]string{}}
	now := c.Node.Snapshot()
	for _, l := range now.List() {
		earlier, isOwn := brought[l.BaseID]
		if !isOwn {
			other.objects, other.had[l.Name] = append(other.objects, l.Name), true
			continue
		}
		own.objects, own.had[earlier] = append(own.objects, l.Name), true
		if earlier != l.Name {
			own.renamed[earlier] = l.Name
		} else if loser := c.Node.Displaced(earlier); loser != "" && brought[now.Lookup(loser).BaseID] == "" {
			other.renamed[earlier], other.had[earlier] = loser, true
		}
	}
	return [2]joinSide{own, other}
}

// followRenames rewrites the objects of a side that refer to its renamed ones.
func (c *Core) followRenames(ctx context.Context, side joinSide) (err error) {
	if len(side.renamed) == 0 {
		return nil
	}
	for from, to := range side.renamed {
		c.Logger.Warn("two objects had the same name", "name", names.Show(from), "renamed", names.Show(to))
	}
	for _, name := range side.objects {
		failed := c.followIn(ctx, side, name)
		for errors.Is(failed, cluster.ErrConflict) && ctx.Err() == nil {
			failed = c.followIn(ctx, side, name)
		}
		if failed != nil {
			err = errors.Join(err, fmt.Errorf("%s: %w", name, failed))
		}
	}
	return err
}

// followIn is followRenames for one object.
func (c *Core) followIn(ctx context.Context, side joinSide, name string) error {
	follow := func(t *cluster.Table) (catalog.Object, bool) {
		o := catalog.Object{Name: name, Text: t.View(), Schema: new(t.Schema())}
		return o.Renamed(sql.RewriteNames, side.renamed, func(name string) bool { return side.had[name] })
	}
	t, err := c.Node.Table(ctx, name)
	if err != nil {
		return err
	}
	defer t.Release()
	if _, changed := follow(t); !changed { // most objects need no lock
		return nil
	}
	tx := c.Node.Begin()
	defer tx.Rollback()
	ctx = tx.Context(ctx)
	if err := tx.LockSchema(ctx, name); err != nil {
		return err
	}
	locked, err := c.Node.Table(ctx, name)
	if err != nil {
		return err
	}
	defer locked.Release()
	if o, _ := follow(locked); o.Text != "" {
		err = c.Node.CreateView(ctx, name, o.Text, locked.Fields(), true)
	} else {
		err = tx.Alter(ctx, name, *o.Schema)
	}
	if err != nil {
		return err
	}
	return tx.Commit(ctx)
}
