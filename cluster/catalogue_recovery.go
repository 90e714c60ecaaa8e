package cluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/eau2db/eau2/cluster/internal/locks"
	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/sorting"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/internal/tables/names"
)

// Recovered returns the names of the tables with rows that were appended to the table of a name on
// other nodes while it was replaced. These rows are not in the replacement. While they are still
// being copied, the Snapshot may lack their table.
func (m Snapshot) Recovered(name string) []string {
	var all []string
	for recovered := range m.ids.WithPrefix(name + recoveredSuffix) {
		all = append(all, recovered)
	}
	if all == nil && m.recovering[name] {
		return []string{storage.WithSuffix(name, recoveredSuffix)}
	}
	return all
}

// resolveRecovering finds the tables whose late rows are still to be copied.
func (c *catalogue) resolveRecovering() {
	c.recovering = map[string]bool{}
	for id := range c.superseded {
		if c.lateSegments(id) != nil {
			c.recovering[strings.TrimSuffix(c.live()[id].Name, storage.SupersededSuffix)] = true
		}
	}
}

// superseded returns the entries of the superseded tables.
func (n *Node) superseded() (entries []Entry) {
	n.mu.RLock()
	defer n.mu.RUnlock()
	for id := range n.catalogue.superseded {
		entries = append(entries, n.catalogue.live()[id])
	}
	return entries
}

// lateSegments returns the late segments of a table whose rows are in no other table yet.
func (c *catalogue) lateSegments(of string) (late []Entry) {
	superseded := storage.IsSuperseded(c.live()[of])
	for _, id := range slices.Concat(c.segments.Get(of), c.hidden[of]) {
		e := c.live()[id]
		recovered := storage.ParseMark(e.View).IsRecovered()
		if !recovered && (superseded || c.logged.Get(of).StatusOf(e, c.origins.Get(id)) == storage.SegmentLate) {
			late = append(late, e)
		}
	}
	sorting.Sort(late, compareAge)
	return late
}

func (n *Node) lateSegments(of string) []Entry {
	n.mu.RLock()
	defer n.mu.RUnlock()
	return n.catalogue.lateSegments(of)
}

// mayHaveLateSegments returns the superseded tables, and the others with hidden segments.
func (n *Node) mayHaveLateSegments() []Entry {
	tables := n.superseded()
	n.mu.RLock()
	defer n.mu.RUnlock()
	for id := range n.catalogue.hidden {
		if e, live := n.catalogue.live()[id]; live && !storage.IsSuperseded(e) {
			tables = append(tables, e)
		}
	}
	return tables
}

// awaitCommits waits for the commits that have begun. Later ones see the catalogue as it is now.
func (n *Node) awaitCommits(ctx context.Context) error {
	err := n.commits.lock(ctx)
	if err == nil {
		n.commits.unlock()
	}
	return err
}

// recoverOwn recovers the late segments of this node as soon as it hears that their table is
// superseded. If that fails, or the node is gone, the next repair does it.
func (r *repairer) recoverOwn() {
	for r.ctx.Err() == nil {
		if r.node.awaitCommits(r.ctx) == nil {
			_ = task.Run(func() error { return r.node.recoverLate(r.ctx, true) })
		}
		r.wait(nil, r.supersessions, -1)
	}
}

// recoverLate copies the rows of late segments to tables that users see: of those that this node
// has made, and unless own is set, of those that it inherits.
func (n *Node) recoverLate(ctx context.Context, own bool) error {
	_ = n.reconcile(ctx) // a table with missed commits should get the rows; else they go to another
	var errs []error
	for _, table := range n.mayHaveLateSegments() {
		for _, e := range n.lateSegments(table.ID) {
			if e.Made.Node != n.id && (own || !n.inherits(e)) {
				continue
			}
			text := "late rows of " + aboutTable(strings.TrimSuffix(table.Name, storage.SupersededSuffix))
			err := n.runRepair(ctx, text, func(ctx context.Context) error { return n.recoverSegment(ctx, table, e) })
			errs = append(errs, failTable("recover rows of", table.Name, err))
			if errors.Is(err, errKilled) {
				return errors.Join(errs...)
			}
		}
	}
	return errors.Join(errs...)
}

// inherits reports whether this node recovers a segment in place of its absent maker. Only one node
// may, because a lock at another is not always granted, and the rows would be copied twice.
func (n *Node) inherits(e Entry) bool {
	heirs := Rank(n.Members(), locks.Recovering.Of(e.Of).Key())
	return !n.isMember(e.Made.Node) && len(heirs) > 0 && heirs[0].ID == n.id
}

// recoverSegment copies the late rows of a segment, and then marks it. If the node ends in between,
// they are copied again.
func (n *Node) recoverSegment(ctx context.Context, table, e Entry) error {
	unlock, err := n.lockHere(ctx, locks.RecoveringSegment.Of(e.ID)) // against this node's other goroutines
	if err != nil {
		return err
	}
	defer unlock()
	release, err := n.lockAtOneMember(ctx, locks.Recovering.Of(table.ID)) // only one node may make the table
	if err != nil {
		return err
	}
	defer release()
	ctx = locks.Holding(ctx, locks.Recovering.Of(table.ID))
	if now, _ := n.entry(e.ID); now != e { // the segment was recovered meanwhile
		return nil
	}
	t, err := n.TableOf(ctx, e.ID)
	if err != nil {
		return err
	}
	defer t.Release()
	skip, err := seenRows(ctx, t, e, storage.ParseMark(table.View).Supersession())
	if err != nil {
		return err
	}
	done := e
	done.View = storage.ParseMark(e.View).Recovered().String()
	if state := n.logged(table.ID); state != nil {
		for _, row := range state.AdoptedRows.Positions(storage.ParseMark(e.View).Origin().Ranges(e.ID, t.Rows())) {
			skip[row] = true
		}
	}
	if !storage.IsSuperseded(table) { // the table lives on, so a marked entry would stay for ever
		done = Entry{ID: e.ID, Dropped: true}
	}
	if int64(len(skip)) < t.Rows() {
		name := storage.WithSuffix(strings.TrimSuffix(table.Name, storage.SupersededSuffix), recoveredSuffix)
		name = strings.TrimPrefix(name, string(names.Dropped))
		ctx := n.withRightsOf(ctx, strings.TrimSuffix(table.Name, storage.SupersededSuffix))
		if err := n.copyLate(ctx, t, skip, name); err != nil {
			return err
		}
	}
	return n.net.Announce(context.WithoutCancel(ctx), []Entry{done})
}

// seenRows returns the positions of the rows of a late segment that the replacement has seen. There
// are some if the segment was merged from earlier ones, so they are not many.
func seenRows(ctx context.Context, t *Table, e Entry, r *storage.Supersession) (map[int]bool, error) {
	if o := storage.ParseMark(e.View).Origin(); o != nil && r.Rows != nil {
		rows := map[int]bool{}
		for _, row := range r.Rows.Positions(o.Rows) {
			rows[row] = true
		}
		return rows, nil
	}
	end, err := seenPrefix(ctx, t, e, r) // the segment or the mark lacks the numbers of rows
	return rowsBefore(end), err
}

func rowsBefore(end int64) map[int]bool {
	rows := map[int]bool{}
	for row := range int(end) {
		rows[row] = true
	}
	return rows
}

// seenPrefix returns how many of the first rows of a late segment have the hashes in r.
func seenPrefix(ctx context.Context, t *Table, e Entry, r *storage.Supersession) (rows int64, err error) {
	for _, s := range r.Seen[e.Made.Node] {
		if !storage.SpanOf(e).Contains(s) {
			continue
		}
		if s.Rows == 0 || s.Rows > t.Rows()-rows {
			break
		}
		if hash, err := hashRows(ctx, t, rows, rows+s.Rows); err != nil || hash != s.Hash {
			return rows, err
		}
		rows += s.Rows
	}
	return rows, nil
}

// copyLate adds the rows of t but those in skip to the table with a name, and makes that if
// there is none. If it has other columns, the name gets a number.
func (n *Node) copyLate(ctx context.Context, t *Table, skip map[int]bool, name string) error {
	w, err := n.Append(ctx, name)
	for number := 2; err == nil && !slices.Equal(w.Fields(), t.Fields()); number++ {
		if err = w.Abort(); err == nil {
			name = fmt.Sprint(strings.TrimRight(name, "0123456789"), number)
			w, err = n.Append(ctx, name)
		}
	}
	if errors.Is(err, ErrNoTable) {
		w, err = n.Create(ctx, name)
	}
	if err != nil {
		return err
	}
	defer w.Abort()
	dicts := make([]*column.Dict, len(t.Fields()))
	for col := range dicts {
		if len(skip) == 0 { // else the dictionary has strings of the rows that are left out
			if dicts[col], err = t.Dict(ctx, col); err != nil {
				return err
			}
		}
	}
	kinds, whole, first := t.Kinds(), len(skip) == 0, 0
	for chunk := range t.Chunks() {
		arrays := make([]*column.Array, len(dicts))
		for col := range arrays {
			if arrays[col], err = t.Column(ctx, chunk, col); err != nil {
				return err
			}
			a := arrays[col]
			if !whole {
				b := column.NewBuilder(a.Type, nil).FindTimes(kinds.At(col).Of)
				for row := range a.N {
					if !skip[first+row] {
						b.Append(a.Value(row))
					}
				}
				arrays[col] = b.Finish()
			}
		}
		if err := w.Write(ctx, chunk, arrays); err != nil {
			return err
		}
		first += t.ChunkRows(chunk)
	}
	copied, err := w.Commit(ctx, t.Fields(), dicts)
	if err != nil {
		return err
	}
	return copied.Release()
}

// lateReport is a node's answer to kindLate.
type lateReport struct {
	Done  bool     // the node has no late segments of the table, and will make none
	Nodes []string // ids of all nodes that it knows, live or absent
}

func (n *Node) reportLate(ctx context.Context, id string) ([]byte, error) {
	n.mu.RLock()
	e, _ := n.catalogue.entries.Get(id)
	state := n.catalogue.logged.Get(id) // a table that has not ended may have commits that must be kept
	done := !storage.HasValues(e) && !n.dirty[id] && (state == nil || state.HasEnded())
	n.mu.RUnlock()
	if err := n.awaitCommits(ctx); err != nil {
		return nil, err
	}
	r := lateReport{Done: done && (e.Dropped || len(n.lateSegments(id)) == 0), Nodes: n.absent()}
	for _, m := range n.Members() {
		r.Nodes = append(r.Nodes, m.ID)
	}
	return Encode(r), nil
}

// dropSuperseded drops a superseded table if no node has late segments of it, or can have some.
// expected reports whether an absent node may have some. If it is not dropped, the next repair
// tries again.
func (n *Node) dropSuperseded(ctx context.Context, id string, expected func(node string) bool) {
	if slices.ContainsFunc(n.absent(), expected) {
		return
	}
	asking, cancel := context.WithTimeout(ctx, lockTimeout)
	defer cancel()
	members := n.Members()
	unasked := func(node string) bool {
		return expected(node) && !slices.ContainsFunc(members, func(m Member) bool { return m.ID == node })
	}
	done := make([]bool, len(members))
	var all task.Group
	for i, m := range members {
		all.Go(func() error {
			var r lateReport
			b, err := n.call(asking, m, kindLate, []byte(id))
			answered := err == nil && Decode(b, &r) == nil
			done[i] = answered && r.Done && !slices.ContainsFunc(r.Nodes, unasked)
			return nil
		})
	}
	if all.Wait() == nil && len(done) > 0 && !slices.Contains(done, false) && len(n.lateSegments(id)) == 0 {
		_ = n.net.Announce(ctx, []Entry{{ID: id, Dropped: true}})
	}
}

// supersededTime is how often a node looks whether superseded tables can be dropped, if nothing
// happens.
const supersededTime = 10 * time.Minute

// cleanUpSuperseded recovers all late segments, and drops the superseded tables that are done with.
//
// A superseded table waits for absent nodes without end. But a lost machine must not make the
// catalogue grow for ever: after lostTime a table no longer waits for a node that was absent before
// the table was made.
func (n *Node) cleanUpSuperseded(ctx context.Context) error {
	err := n.recoverLate(ctx, false)
	tables := n.superseded()
	absentSince := map[string]uint64{} // the counter of the first supersession without the node
	for _, e := range tables {
		for _, node := range storage.ParseMark(e.View).Supersession().Absent {
			if since, known := absentSince[node]; !known || e.Named.Count < since {
				absentSince[node] = e.Named.Count
			}
		}
	}
	for _, e := range tables {
		old := n.hasPassed(ctx, storage.ParseMark(e.View).Supersession().At.Add(lostTime))
		n.dropSuperseded(ctx, e.ID, func(node string) bool {
			since, known := absentSince[node]
			return !old || !known || e.Made.Count < since
		})
	}
	return err
}
