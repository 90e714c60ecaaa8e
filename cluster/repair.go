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
	"github.com/eau2db/eau2/internal/system/task"
)

// repairDelay is how long the members must stay the same before chunks are copied. In this time a
// node can restart.
const repairDelay = 30 * time.Second

// repairer makes this node hold the chunks that the placement gives it. After changes of the
// members, and after new tables, it copies the chunks that the node lacks and removes those that
// are surplus.
type repairer struct {
	node      *Node
	delay     time.Duration
	ctx       context.Context
	stop      context.CancelFunc
	done      chan struct{}
	newTables chan struct{} // signals a new table; has a buffer of one

	supersessions chan struct{} // the same for a table that is superseded
	provisional   chan struct{} // the same for a provisional change
	postponing    chan struct{} // the same for postponed entries
	newMissed     chan struct{} // the same for Node.missed

	// Only one goroutine uses these:
	attendance attendance
	members    []Member        // the members for which healthy and valuesHealthy hold
	healthy    map[string]bool // ids of tables that need no repair

	valuesHealthy bool // the values that do not belong to tables need no repair

	damage atomic.Bool // found since healthy was filled

	drainOnce sync.Once
	drained   chan struct{} // closed when this node is leaving, and others have all that it had

	mu        sync.Mutex
	progress  Repair
	postponed []Entry // see mergeAfterSuccessors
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
	r := &repairer{node: n, delay: delay, done: make(chan struct{}), newTables: make(chan struct{}, 1), drained: make(chan struct{})}
	r.supersessions, r.provisional = make(chan struct{}, 1), make(chan struct{}, 1)
	r.postponing, r.attendance = make(chan struct{}, 1), attendance{}
	r.newMissed = make(chan struct{}, 1)
	r.ctx, r.stop = context.WithCancel(context.Background())
	n.mu.Lock()
	n.repair = r
	n.mu.Unlock()
	go func() {
		defer close(r.done)
		var background sync.WaitGroup
		background.Go(r.scrub)
		background.Go(r.copyMissed)
		background.Go(r.recoverOwn)
		background.Go(r.confirm)
		background.Go(r.mergePostponed)
		background.Go(func() { n.watchClocks(r.ctx) })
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

// notify wakes the repairer, because there is a new table.
func (r *repairer) notify() {
	if r != nil {
		task.Wake(r.newTables)
	}
}

// notifySuperseded wakes recoverOwn.
func (r *repairer) notifySuperseded() {
	if r != nil {
		task.Wake(r.supersessions)
	}
}

// notifyProvisional wakes confirm.
func (r *repairer) notifyProvisional() {
	if r != nil {
		task.Wake(r.provisional)
	}
}

// run repairs after each change of the members, as soon as they have stayed the same for a while,
// some time after a new table, and again after an error.
func (r *repairer) run() {
	for {
		members, changed := r.awaitMembers()
		if r.ctx.Err() != nil {
			return
		}
		err := task.Run(func() error { return r.repairAmong(members) })
		if errors.As(err, new(*task.Panic)) {
			r.updateProgress(func(p *Repair) { p.Running, p.Failed = false, err.Error() })
		}
		switch {
		case err != nil:
		case len(r.node.superseded()) > 0:
			r.wait(changed, r.newTables, supersededTime)
		default:
			r.wait(changed, r.newTables, -1)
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

func (r *repairer) updateProgress(f func(*Repair)) {
	r.mu.Lock()
	defer r.mu.Unlock()
	f(&r.progress)
}

// repairAmong repairs all tables and values, so that some members have their replicas.
func (r *repairer) repairAmong(members []Member) error {
	if err := r.node.copying.lock(r.ctx); err != nil {
		return err
	}
	defer r.node.copying.unlock()
	if !slices.Equal(members, r.members) {
		r.members, r.healthy, r.valuesHealthy = members, map[string]bool{}, false
	}
	if r.damage.Swap(false) {
		r.healthy = map[string]bool{}
	}
	maps.DeleteFunc(r.healthy, func(id string, _ bool) bool { return !r.node.isLive(id) })
	late := r.node.cleanUpSuperseded(r.ctx)
	_ = r.node.tidyLog(r.ctx) // else the next repair does it
	tables, err := r.tables()
	toCopy := 0
	for _, t := range tables {
		toCopy += len(t.missing)
	}
	r.updateProgress(func(p *Repair) { p.Running, p.Copied, p.Bytes, p.ToCopy = len(tables) > 0, 0, 0, toCopy })
	errs := []error{late, err, r.node.lockAndFlushDirty(), r.values()}
	isKilled := errors.Is(errors.Join(errs...), errKilled) // then the rest is for the next repair
	for _, t := range tables {
		if !isKilled {
			err := r.node.runRepair(r.ctx, aboutTable(t.name), func(ctx context.Context) error { return r.table(ctx, t) })
			if err == nil {
				r.healthy[t.ID()] = true
			}
			isKilled = errors.Is(err, errKilled)
			if !r.gone(t.ID()) || isKilled {
				errs = append(errs, failTable("repair", t.name, err))
			}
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
		r.drainOnce.Do(func() { close(r.drained) })
	}
	r.updateProgress(func(p *Repair) { p.Running, p.Failed = false, failed })
	return err
}

var errMembersChanged = errors.New("nodes have joined or left meanwhile")

// tableRepair is a table that needs repair.
type tableRepair struct {
	*Table
	placed   *placement
	replicas int
	missing  []int // chunks that this node should have and does not have
	surplus  []int // chunks that it has and should not have
	damage   error // what is damaged here, or nil
	empty    bool  // only the manifest and the dictionaries belong here
	leaves   bool  // the same, but they are here, and this node is leaving
}

// tables returns the tables that need repair, and holds them.
func (r *repairer) tables() (tables []*tableRepair, err error) {
	var errs []error
	for _, e := range r.node.livePieces() {
		if r.healthy[e.ID] || r.ctx.Err() != nil {
			continue
		}
		t, err := r.node.TableOf(r.ctx, e.ID)
		if err != nil {
			if !errors.Is(err, ErrNoTable) {
				errs = append(errs, err)
			}
			continue
		}
		p := &tableRepair{Table: t, placed: r.node.placementOf(e, r.members), replicas: max(e.Replicas, 1)}
		p.damage = t.content.damageOf()
		p.missing, p.surplus = r.node.misplaced(t, p.placed)
		_, nothing := t.content.values.(*remoteValues)
		p.empty = nothing && len(t.content.manifest.Chunks) == 0 && p.placed.isHome(r.node.id, 0)
		p.leaves = !nothing && len(t.content.manifest.Chunks) == 0 && r.node.Self().Departing
		if len(p.missing)+len(p.surplus) > 0 || p.empty || p.leaves || p.damage != nil {
			tables = append(tables, p)
			continue
		}
		r.healthy[e.ID] = true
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

func (r *repairer) table(ctx context.Context, t *tableRepair) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	if t.damage != nil {
		return r.restore(ctx, t)
	}
	var lost error // chunks without a live replica; the others are cared for anyway
	if len(t.missing) > 0 || t.empty {
		if lost = r.copy(ctx, t.Table, t.missing); lost != nil && !errors.Is(lost, ErrNoValue) {
			return lost
		}
	}
	if len(t.surplus) > 0 {
		return errors.Join(lost, r.remove(ctx, t))
	}
	if lost != nil {
		return lost
	}
	if t.leaves {
		_, err := r.node.askDurableChunks(ctx, t.ID(), t.placed.homes(0))
		return err
	}
	return nil
}

// gone reports whether a table has been dropped. If so it removes what the repair has written.
func (r *repairer) gone(id string) bool {
	if r.node.isLive(id) {
		return false
	}
	r.node.backend.RemoveValues(id)
	return true
}

// copyConcurrency is the number of chunks that are fetched at the same time.
const copyConcurrency = 2

// copy copies chunks of a table from other nodes.
func (r *repairer) copy(ctx context.Context, t *Table, chunks []int) (err error) {
	n, m := r.node, t.content.manifest
	_, nothing := t.content.values.(*remoteValues)
	var s storage.Sink
	if nothing {
		s = n.backend.NewTable(m.ID, false)
	} else {
		s = n.backend.AddChunks(m.ID, t.content.values)
	}
	copied := false
	defer func() {
		if !copied {
			err = storage.WithCleanup(err, s.Abort())
		}
	}()
	g, copying := task.WithContext(ctx)
	g.SetLimit(copyConcurrency)
	lost := make([]error, len(chunks))
	for k, i := range chunks {
		g.Work(copying, func(ctx context.Context) error {
			err := r.chunk(ctx, m, i, s)
			if errors.Is(err, ErrNoValue) && ctx.Err() == nil {
				lost[k], err = err, nil // the others should get their replicas anyway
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
		if dicts[col], err = t.Dict(ctx, col); err != nil {
			return err
		}
	}
	part := *m
	part.Distributed = true
	v, err := s.Commit(&part, dicts)
	if err != nil {
		return err
	}
	if err := t.stored.replaceValues(v, t.content.damageOf()); err != nil {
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
	if err := ctx.Err(); err != nil { // waits for a turn
		return err
	}
	if err := s.WriteFrames(m.Chunks[i], sizes, all); err != nil {
		return err
	}
	r.updateProgress(func(p *Repair) {
		p.Copied++
		p.Bytes += int64(len(all))
		p.AllCopied++
		p.AllBytes += int64(len(all))
	})
	return nil
}
