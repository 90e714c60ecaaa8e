package cluster

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/task"
)

// repairDelay is how long the members must stay the same before chunks are copied. In this time a
// node can restart.
const repairDelay = 30 * time.Second

// repairer makes this node hold the chunks that the placement gives it. After changes of the
// members, and after new tables, it copies the chunks that the node lacks and removes those that
// are surplus.
type repairer struct {
	node  *Node
	delay time.Duration
	ctx   context.Context
	stop  context.CancelFunc
	done  chan struct{}
	news  chan struct{} // has room for one message: there is a new table

	supersessions chan struct{} // the same for a table that is superseded

	// Only one goroutine uses these:
	members []Member        // for which right and valuesRight hold
	right   map[string]bool // ids of tables that need no repair

	valuesRight bool // the values that do not belong to tables need no repair

	damage atomic.Bool // found since right was made

	handedOver sync.Once
	nothing    chan struct{} // closed when this node is leaving, and others have all that it had

	mu       sync.Mutex
	progress Repair
}

// Repair says how far a node is with copying the chunks that it lacks.
type Repair struct {
	Running bool   // chunks are being copied or removed now
	Copied  int    // chunks of this repair that have been copied
	Bytes   int64  // size of these chunks
	ToCopy  int    // all chunks of this repair
	Failed  string // why the last repair is not complete, or ""; there will be another

	// Since the node was started:
	AllCopied int64 // chunks
	AllBytes  int64 // size of these chunks
	Removed   int64 // surplus chunks
	Renewed   int64 // tables whose files here were damaged
}

func (n *Node) startRepair(delay time.Duration) {
	r := &repairer{node: n, delay: delay, done: make(chan struct{}), news: make(chan struct{}, 1), nothing: make(chan struct{})}
	r.supersessions = make(chan struct{}, 1)
	r.ctx, r.stop = context.WithCancel(context.Background())
	n.mu.Lock()
	n.repair = r
	n.mu.Unlock()
	go func() {
		defer close(r.done)
		var background sync.WaitGroup
		background.Go(r.verify)
		background.Go(r.recoverOwn)
		r.run()
		background.Wait()
	}()
}

// repairer returns the repairer of the node. Without a cluster it is nil.
func (n *Node) repairer() *repairer {
	n.mu.RLock()
	defer n.mu.RUnlock()
	return n.repair
}

func (r *repairer) close() {
	r.stop()
	<-r.done
}

// tell wakes the repairer, because there is a new table.
func (r *repairer) tell() {
	if r != nil {
		wake(r.news)
	}
}

// tellSuperseded wakes recoverOwn.
func (r *repairer) tellSuperseded() {
	if r != nil {
		wake(r.supersessions)
	}
}

func wake(waiting chan<- struct{}) {
	select {
	case waiting <- struct{}{}:
	default:
	}
}

// run repairs after each change of the members, as soon as they have stayed the same for a while,
// some time after a new table, and again after an error.
func (r *repairer) run() {
	for r.ctx.Err() == nil {
		changed := r.node.net.Changed()
		delay := r.delay
		if slices.ContainsFunc(r.node.Members(), func(m Member) bool { return m.Departing }) {
			delay = min(delay, leaveDelay)
		}
		if !r.wait(changed, nil, delay) {
			continue
		}
		err := task.Run(r.all)
		if errors.As(err, new(*task.Panic)) {
			r.note(func(p *Repair) { p.Running, p.Failed = false, err.Error() })
		}
		switch {
		case err != nil:
		case len(r.node.superseded()) > 0:
			r.wait(changed, r.news, supersededTime)
		default:
			r.wait(changed, r.news, -1)
		}
	}
}

// wait reports whether d has passed without a change or news. If d is negative it waits for those
// only.
func (r *repairer) wait(changed, news <-chan struct{}, d time.Duration) bool {
	var passed <-chan time.Time
	if d >= 0 {
		t := time.NewTimer(d)
		defer t.Stop()
		passed = t.C
	}
	select {
	case <-passed:
		return true
	case <-changed:
	case <-news:
	case <-r.ctx.Done():
	}
	return false
}

// Progress returns how far the repair of this node is.
func (n *Node) Progress() Repair {
	r := n.repairer()
	if r == nil {
		return Repair{}
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.progress
}

func (r *repairer) note(f func(*Repair)) {
	r.mu.Lock()
	defer r.mu.Unlock()
	f(&r.progress)
}

// all repairs all tables and values.
func (r *repairer) all() error {
	members := r.node.Members()
	if !slices.Equal(members, r.members) {
		r.members, r.right, r.valuesRight = members, map[string]bool{}, false
	}
	if r.damage.Swap(false) {
		r.right = map[string]bool{}
	}
	maps.DeleteFunc(r.right, func(id string, _ bool) bool { return !r.node.isLive(id) })
	late := r.node.settleSuperseded(r.ctx)
	tables, err := r.tables()
	toCopy := 0
	for _, t := range tables {
		toCopy += len(t.lacks)
	}
	r.note(func(p *Repair) { p.Running, p.Copied, p.Bytes, p.ToCopy = len(tables) > 0, 0, 0, toCopy })
	errs := []error{late, err, r.node.writeAllOwed(), r.values()}
	for _, t := range tables {
		err := r.table(t)
		if err == nil {
			r.right[t.ID()] = true
		}
		if !r.gone(t.ID()) {
			errs = append(errs, failTable("repair", t.name, err))
		}
		errs = append(errs, t.Release())
	}
	err = errors.Join(errs...)
	if err == nil && !slices.Equal(members, r.node.Members()) {
		err = errMembersChanged
	}
	failed := ""
	if err != nil {
		failed = err.Error()
	} else if r.node.Self().Departing {
		r.handedOver.Do(func() { close(r.nothing) })
	}
	r.note(func(p *Repair) { p.Running, p.Failed = false, failed })
	return err
}

var errMembersChanged = errors.New("nodes have joined or left meanwhile")

// repairing is a table that needs repair.
type repairing struct {
	*Table
	placed  *placement
	lacks   []int // chunks that this node should have and does not have
	surplus []int // chunks that it has and should not have
	damage  error // what is damaged here, or nil
	empty   bool  // there are no chunks, but manifest and dictionaries to store here
	leaves  bool  // the same, but they are here, and this node is leaving
}

// tables returns the tables that need repair, and holds them.
func (r *repairer) tables() (tables []*repairing, err error) {
	var errs []error
	for _, e := range r.node.entries() {
		if !storage.HasValues(e) || r.right[e.ID] || r.ctx.Err() != nil {
			continue
		}
		t, err := r.node.TableOf(r.ctx, e.ID)
		if err != nil {
			if !errors.Is(err, ErrNoTable) {
				errs = append(errs, err)
			}
			continue
		}
		p := &repairing{Table: t, placed: r.node.placements.of(e.ID, r.members, e.Replicas)}
		p.damage = t.content.damageOf()
		p.lacks, p.surplus = r.node.misplaced(t, p.placed)
		_, nothing := t.content.values.(*remoteValues)
		p.empty = nothing && len(t.content.manifest.Chunks) == 0 && p.placed.isHome(r.node.id, 0)
		p.leaves = !nothing && len(t.content.manifest.Chunks) == 0 && r.node.Self().Departing
		if len(p.lacks)+len(p.surplus) > 0 || p.empty || p.leaves || p.damage != nil {
			tables = append(tables, p)
			continue
		}
		r.right[e.ID] = true
		errs = append(errs, t.Release())
	}
	if r.ctx.Err() != nil {
		errs = append(errs, r.ctx.Err())
	}
	return tables, errors.Join(errs...)
}

// misplaced returns the chunks that this node lacks, and those that it has but should not have.
func (n *Node) misplaced(t *Table, p *placement) (lacks, surplus []int) {
	m := t.content.manifest
	if len(m.Fields) == 0 {
		return nil, nil
	}
	for i, chunk := range m.Chunks {
		switch home, here := p.isHome(n.id, chunk), t.content.values.Has(i); {
		case home && !here:
			lacks = append(lacks, i)
		case here && !home:
			surplus = append(surplus, i)
		}
	}
	return lacks, surplus
}

func (r *repairer) table(t *repairing) error {
	if err := r.ctx.Err(); err != nil {
		return err
	}
	if t.damage != nil {
		return r.renew(t)
	}
	var lost error // chunks without a live copy; the others are cared for all the same
	if len(t.lacks) > 0 || t.empty {
		if lost = r.copy(t.Table, t.lacks); lost != nil && !errors.Is(lost, ErrNoValue) {
			return lost
		}
	}
	if len(t.surplus) > 0 {
		return errors.Join(lost, r.remove(t))
	}
	if lost != nil {
		return lost
	}
	if t.leaves {
		_, err := r.node.kept(r.ctx, t.ID(), t.placed.homes(0))
		return err
	}
	return nil
}

// gone reports whether a table has been dropped. If so it removes what the repair has written.
func (r *repairer) gone(id string) bool {
	if r.node.isLive(id) {
		return false
	}
	r.node.place.RemoveValues(id)
	return true
}

// copyAtATime is the number of chunks that are fetched at the same time.
const copyAtATime = 2

// copy copies chunks of a table from other nodes.
func (r *repairer) copy(t *Table, chunks []int) (err error) {
	n, m := r.node, t.content.manifest
	_, nothing := t.content.values.(*remoteValues)
	var s storage.Sink
	if nothing {
		s = n.place.NewTable(m.ID, false)
	} else {
		s = n.place.AddChunks(m.ID, t.content.values)
	}
	copied := false
	defer func() {
		if !copied {
			err = storage.WithCleanup(err, s.Abort())
		}
	}()
	g, ctx := task.WithContext(r.ctx)
	g.SetLimit(copyAtATime)
	lost := make([]error, len(chunks))
	for k, i := range chunks {
		g.Go(func() error {
			err := r.chunk(ctx, m, i, s)
			if errors.Is(err, ErrNoValue) && ctx.Err() == nil {
				lost[k], err = err, nil // the others should get their copies all the same
			}
			return err
		})
	}
	if err := g.Wait(); err != nil {
		return err
	}
	if len(chunks) > 0 && !slices.Contains(lost, nil) {
		return errors.Join(lost...)
	}
	dicts := make([]*column.Dict, len(m.Fields))
	for col := range dicts {
		if dicts[col], err = t.Dict(r.ctx, col); err != nil {
			return err
		}
	}
	part := *m
	part.Distributed = true
	v, err := s.Commit(&part, dicts)
	if err != nil {
		return err
	}
	if err := t.stored.settle(v, t.content.damageOf()); err != nil {
		return err
	}
	copied = true
	return errors.Join(lost...)
}

// chunk fetches a chunk.
func (r *repairer) chunk(ctx context.Context, m *storage.Manifest, i int, s storage.Sink) error {
	var sizes []int64
	var all []byte
	for col := range m.Fields {
		err := r.node.remote.value(ctx, m.ID, storage.ValueID{Chunk: m.Chunks[i], Col: col}, func(b []byte) error {
			if _, err := column.ReadFrame(b, column.KindArray); err != nil {
				return err
			}
			sizes = append(sizes, int64(len(b)))
			all = storage.Pad(append(all, b...))
			return nil
		})
		if err != nil {
			return err
		}
	}
	if err := s.WriteFrames(m.Chunks[i], sizes, all); err != nil {
		return err
	}
	r.note(func(p *Repair) {
		p.Copied++
		p.Bytes += int64(len(all))
		p.AllCopied++
		p.AllBytes += int64(len(all))
	})
	return nil
}
