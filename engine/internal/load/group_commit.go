package load

import (
	"context"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/load/conform"
	"github.com/eau2db/eau2/internal/system/activity"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/internal/tables/timetravel"
)

// Group commit: small appends to a table that wait at the same time become one segment, or one
// version of a table with a history. So they share its file, its syncs and its messages, and
// succeed or fail together.

// Limits of the appends in a group commit.
const (
	smallRows    = 2048    // the most rows of one append
	smallText    = 1 << 20 // bytes of each
	maxGroupSize = 256
)

// queues has the commits that wait for each table. A table is listed while one of its commits runs.
type queues struct {
	mu      sync.Mutex
	waiting map[tableKey][]*waitingCommit
}

// tableKey is the same for appends whose rows have the same columns of the same table, and that
// may fail together.
type tableKey struct {
	id            string
	schemaVersion uint64
	lockTimeout   time.Duration // a group waits for locks as long as its leader
}

// waitingCommit is a Writer that waits for its turn, or until another has committed its rows.
type waitingCommit struct {
	*Writer
	ctx    context.Context
	arrays []*column.Array
	woken  chan struct{}
	leads  bool // set before woken is closed, as err is
	err    error
}

// isSmall reports whether t is a segment that may commit with others.
func (t *Writer) isSmall() bool {
	text := 0
	for _, b := range t.builders {
		text += b.TextLen() + int(b.nested.weight)
	}
	return t.w.Plain() && len(t.builders) > 0 && t.chunk == 0 && text <= smallText && t.builders[0].Len() > 0 && t.builders[0].Len() <= smallRows
}

// groupCommit commits the rows of t, and maybe those of others.
func (t *Writer) groupCommit(ctx context.Context) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	arrays, err := t.conform(t.finish())
	if err != nil {
		return err
	}
	me := &waitingCommit{Writer: t, ctx: ctx, arrays: arrays, woken: make(chan struct{})}
	table, q := tableKey{id: t.w.Of(), schemaVersion: t.w.SchemaVersion()}, &t.loader.queues
	if work := activity.Of(ctx); work != nil {
		table.lockTimeout = work.LockTimeout
	}
	valid := t.isValid(ctx, arrays)
	if valid {
		me.ctx = task.Checked(ctx)
	} else { // the commit checks the rows, and fails no others
		me.err = me.lead(nil)
	}
	if valid && q.add(table, me) && !me.awaitTurn(ctx) {
		if q.remove(table, me) {
			return ctx.Err()
		}
		<-me.woken // the rows are on their way
	}
	if me.leads {
		others := q.take(table)
		me.err = task.Run(func() error { return me.lead(others) })
		for _, o := range others {
			o.err = me.err
			close(o.woken)
		}
		q.pass(table)
	}
	_ = t.w.Abort() // a Writer that has not led has stored nothing
	if me.err == nil {
		t.warnings = t.warningsOf(1, func(_, col int) column.Stats { return me.arrays[col].Stats })
	}
	return me.err
}

// slowGroupCommit is the time after which a wait for other commits is listed as one for a lock.
// Before that, they probably just wait for the disk.
const slowGroupCommit = 250 * time.Millisecond

// awaitTurn reports whether c is woken before ctx ends.
func (c *waitingCommit) awaitTurn(ctx context.Context) bool {
	slow := time.NewTimer(slowGroupCommit)
	defer slow.Stop()
	for {
		select {
		case <-c.woken:
			return true
		case <-ctx.Done():
			return false
		case <-slow.C:
			stop := activity.Of(ctx).Await(c.w.AppendLock())
			defer stop()
		}
	}
}

// lead commits the rows of c and of the others. It gives up only when none of them waits any more.
func (c *waitingCommit) lead(others []*waitingCommit) error {
	ctx, arrays := c.ctx, c.arrays
	if len(others) > 0 {
		all := append([]*waitingCommit{c}, others...)
		ctx = timetravel.WithUser(ctx, usersOf(all))
		ctx = context.WithValue(ctx, followersKey{}, others)
		var cancel context.CancelFunc
		ctx, cancel = context.WithCancel(context.WithoutCancel(ctx))
		defer cancel()
		var gone atomic.Int64
		for _, o := range all {
			defer context.AfterFunc(o.ctx, func() {
				if gone.Add(1) == int64(len(all)) {
					cancel()
				}
			})()
			for col, a := range o.arrays {
				conform.AddDict(a, col, o.dicts)
				c.builders[col].AppendArray(a, 0, a.N)
			}
		}
		arrays = c.finish()
	}
	if err := c.w.WriteNested(ctx, 0, arrays, nil, c.dicts); err != nil {
		return err
	}
	var conformers []*conform.Conformer
	for _, o := range others {
		conformers = append(conformers, o.conformer)
	}
	table, err := c.commit(ctx, dictionaries(c.dicts), conformers...)
	if err != nil {
		return err
	}
	return table.Release()
}

type followersKey struct{}

// Followers returns the contexts of the other appends in the group commit that runs with ctx. Its
// warnings are theirs, too.
func Followers(ctx context.Context) (all []context.Context) {
	others, _ := ctx.Value(followersKey{}).([]*waitingCommit)
	for _, o := range others {
		all = append(all, o.ctx)
	}
	return all
}

// usersOf lists the users of a group, for its version.
func usersOf(group []*waitingCommit) string {
	var users []string
	for _, c := range group {
		if user := timetravel.UserOf(c.ctx); user != "" {
			users = append(users, user)
		}
	}
	slices.Sort(users)
	return strings.Join(slices.Compact(users), ", ")
}

// add reports whether c must wait. If not, it leads.
func (q *queues) add(table tableKey, c *waitingCommit) (waits bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.waiting == nil {
		q.waiting = map[tableKey][]*waitingCommit{}
	}
	others, waits := q.waiting[table]
	c.leads = !waits
	if waits {
		others = append(others, c)
	}
	q.waiting[table] = others
	return waits
}

// remove reports whether c was still waiting.
func (q *queues) remove(table tableKey, c *waitingCommit) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	i := slices.Index(q.waiting[table], c)
	if i >= 0 {
		q.waiting[table] = slices.Delete(q.waiting[table], i, i+1)
	}
	return i >= 0
}

// take returns the first commits that wait, for the one that leads.
func (q *queues) take(table tableKey) []*waitingCommit {
	q.mu.Lock()
	defer q.mu.Unlock()
	all, n := q.waiting[table], 0
	for rows := 0; n < min(len(all), maxGroupSize) && rows < column.ChunkRows/2; n++ {
		rows += all[n].arrays[0].N
	}
	q.waiting[table] = all[n:]
	return all[:n:n]
}

// pass lets the next commit lead.
func (q *queues) pass(table tableKey) {
	q.mu.Lock()
	defer q.mu.Unlock()
	all := q.waiting[table]
	if len(all) == 0 {
		delete(q.waiting, table)
		return
	}
	q.waiting[table], all[0].leads = all[1:], true
	close(all[0].woken)
}
