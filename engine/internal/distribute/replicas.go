package distribute

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/distribute/fragment"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/system/liveness"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/internal/tables/lostrows"
)

// replicas says which nodes have the chunks of a table, as far as a query knows.
type replicas struct {
	node   *cluster.Node
	table  plan.Table // a *cluster.Table or a File
	recent *replicaCache
	slow   slowdowns

	confirming sync.Mutex // lets parts that fail at the same time ask only once

	mu      sync.Mutex
	holders [][]cluster.Member // the nodes of each chunk
	cached  bool               // holders come from the cache, or lack silent nodes
	silent  map[string]bool    // nodes that read only what no other has
	lost    map[string]error   // nodes that have failed, and their errors
	moved   map[string]int     // how often a node no longer had a chunk
}

// replicasOf finds out which nodes have the chunks of the table of a scan.
func (r *Runner) replicasOf(ctx context.Context, s *plan.Scan) (*replicas, error) {
	at := &replicas{node: r.Node, table: s.Table, recent: &r.holders, lost: map[string]error{}, moved: map[string]int{}}
	at.silent, at.slow = r.silentNodes(), r.speeds.slowdowns()
	if f, ok := s.Table.(File); ok {
		at.holders = make([][]cluster.Member, f.Chunks())
		_, err := at.assignFile(f, s.ChunkList())
		return at, err
	}
	t, members := s.Table.(*cluster.Table), r.Node.Members()
	at.holders = r.holders.of(t, without(members, at.silent))
	if at.cached = at.holders != nil; at.cached {
		return at, nil
	}
	holders, err := t.ResponsiveHolders(ctx)
	if err != nil {
		return nil, err
	}
	at.silent = r.silentNodes()
	at.holders, at.cached = holders, len(at.silent) > 0
	r.holders.noteMembers(without(members, at.silent)) // the cache expires when silent nodes answer
	if slices.ContainsFunc(holders, func(nodes []cluster.Member) bool { return len(nodes) == 0 }) {
		return at, at.ask(ctx) // a silent node may have the only replica
	}
	return at, nil
}

// ask asks the nodes which chunks they have.
func (r *replicas) ask(ctx context.Context) error {
	t, stored := r.table.(*cluster.Table)
	if !stored {
		return nil
	}
	holders, err := t.Holders(ctx)
	if err != nil {
		return err
	}
	if kept := t.RecentHolders(time.Time{}); slices.EqualFunc(kept, holders, slices.Equal) {
		holders = kept // assignStored knows this list by its address
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.holders, r.cached = holders, false
	return nil
}

// confirm asks the nodes which chunks they have, unless this query has done so.
func (r *replicas) confirm(ctx context.Context) error {
	r.confirming.Lock()
	defer r.confirming.Unlock()
	r.mu.Lock()
	cached := r.cached
	r.mu.Unlock()
	if !cached {
		return nil
	}
	r.recent.noteStale()
	return r.ask(ctx)
}

// part is a node and the chunks that it should read.
type part struct {
	node   cluster.Member
	chunks []int
}

// usable returns the nodes that have a chunk and have not failed. If there are none, it returns an
// error. The caller must not change the result.
func (r *replicas) usable(chunk int) ([]cluster.Member, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if all := r.holders[chunk]; len(all) > 0 && len(r.lost)+len(r.silent) == 0 {
		return all, nil
	}
	var nodes []cluster.Member
	for _, m := range r.holders[chunk] {
		if r.lost[m.ID] == nil {
			nodes = append(nodes, m)
		}
	}
	if len(nodes) > 0 {
		return r.preferAnswering(nodes), nil
	}
	if len(r.holders[chunk]) == 0 {
		return nil, errNoHolder(r.table, chunk)
	}
	err := errNoReplica(r.table, chunk)
	for _, m := range r.holders[chunk] {
		err = fmt.Errorf("%w; node %s: %w", err, m.String(), forCaller(r.lost[m.ID], r))
	}
	return nil, err
}

// forCaller returns what a query on some tables reports for the error of a node. A node answers
// ErrNoTable for any version that it lacks. To the caller that means that a table was dropped.
func forCaller(err error, tables ...*replicas) error {
	if !errors.Is(err, cluster.ErrNoTable) || slices.ContainsFunc(tables, (*replicas).isDropped) {
		return err
	}
	return fmt.Errorf("%w: it lacks this version of the table", cluster.ErrUnavailable)
}

// isDropped reports whether the table is a stored one whose name this node no longer knows.
func (r *replicas) isDropped() bool {
	t, stored := r.table.(*cluster.Table)
	return stored && !r.node.Snapshot().Has(t.Name())
}

func errNoReplica(t plan.Table, chunk int) error {
	return sqlstate.Errorf(sqlstate.CannotConnectNow, "read table %s: no live node has chunk %d", t.Name(), chunk)
}

// errNoHolder is errNoReplica for a chunk that may be lost.
func errNoHolder(t plan.Table, chunk int) error {
	if _, stored := t.(*cluster.Table); !stored {
		return errNoReplica(t, chunk)
	}
	return fmt.Errorf("%w; %s", errNoReplica(t, chunk), lostrows.Advice(t.Name()))
}

// localRows is the number of rows that cost the coordinator about as much as a request.
const localRows = 1 << 16

// assign assigns each chunk to a replica, so that the busiest node ends as early as possible. The
// coordinator has other work too, so it gets fewer, unless there is only one chunk.
func (r *replicas) assign(chunks []int) ([]part, error) {
	if f, ok := r.table.(File); ok {
		return r.assignFile(f, chunks)
	}
	return r.assignStored(chunks)
}

// assignAmong is assign for the nodes that choose returns for each chunk.
func (r *replicas) assignAmong(chunks []int, choose func(chunk int) ([]cluster.Member, error)) ([]part, error) {
	parts, numbers := []part{{node: r.node.Self()}}, map[string]int{r.node.ID(): 0}
	rows, choices, costs := make([]int, len(chunks)), make([][]int, len(chunks)), []int{r.slow.of(r.node.ID())}
	for i, c := range chunks {
		nodes, err := choose(c)
		if err != nil {
			return nil, err
		}
		if len(chunks) == 1 {
			return []part{{r.nearest(nodes), []int{c}}}, nil
		}
		rows[i] = r.table.ChunkRows(c)
		choices[i] = make([]int, len(nodes))
		for k, m := range nodes {
			number, ok := numbers[m.ID]
			if !ok {
				number, parts, costs = len(parts), append(parts, part{node: m}), append(costs, r.slow.of(m.ID))
				numbers[m.ID] = number
			}
			choices[i][k] = number
		}
	}
	for i, node := range balance(rows, choices, costs, coordinatorRows(rows, len(parts))) {
		parts[node].chunks = append(parts[node].chunks, chunks[i])
	}
	return slices.DeleteFunc(parts, func(p part) bool { return p.chunks == nil }), nil
}

// nearest returns this node if it is among the holders of a chunk, and else the first fast one.
func (r *replicas) nearest(nodes []cluster.Member) cluster.Member {
	if nodes[0].ID == r.node.ID() {
		return nodes[0]
	}
	return slices.MinFunc(nodes, func(a, b cluster.Member) int { return r.slow.of(a.ID) - r.slow.of(b.ID) })
}

// rowsOf returns the number of rows in some chunks.
func (r *replicas) rowsOf(chunks []int) (rows int) {
	for _, c := range chunks {
		rows += r.table.ChunkRows(c)
	}
	return rows
}

// coordinatorRows returns the rows of a scan that take about as long as the requests to the other
// nodes: half a chunk for each. Rows may cost more, so the busiest node never gets much more.
func coordinatorRows(rows []int, nodes int) int {
	total, size := 0, 1
	for _, n := range rows {
		total, size = total+n, max(size, n)
	}
	reserved := size / 2 * (nodes - 1)
	if each := (total + nodes*size - 1) / (nodes * size); each < 16 { // one more chunk would be much
		return min(reserved, each*nodes*size-total, each*size-size/2)
	}
	return min(reserved, total/nodes/4)
}

// balance returns one of its choices of nodes for each chunk. It begins greedily, and then moves
// chunks along chains of nodes while that relieves the first without making another as busy. These
// are the augmenting paths of a semi-matching, so the result is optimal for chunks of one size.
// Node 0 begins with reserved rows, and loses ties. The search has a limit, which matters only if
// each node has many chunks. costs has the time that each node takes for a row.
func balance(rows []int, choices [][]int, costs []int, reserved int) []int {
	nodes := len(costs)
	cost := func(c, node int) int { return rows[c] * costs[node] }
	owner, load, owned := make([]int, len(rows)), make([]int, nodes), make([][]int, nodes)
	size := slices.Max(append([]int{0}, rows...))
	load[0] = 1 + max(size/16, reserved)
	give := func(c, to int) { owner[c], load[to], owned[to] = to, load[to]+cost(c, to), append(owned[to], c) }
	for c := range rows {
		give(c, slices.MinFunc(choices[c], func(a, b int) int { return load[a] + cost(c, a) - load[b] - cost(c, b) }))
	}
	work := 512 * nodes
	relieve := func(first int) bool {
		gets := map[int]int{first: -1} // the chunk that each node would get
		for queue := []int{first}; len(queue) > 0; queue = queue[1:] {
			from, extra := queue[0], 0
			if from != first {
				extra = cost(gets[from], from)
			}
			if from != first && load[from]+extra < load[first] {
				for to := from; to != first; to = from {
					c := gets[to]
					from = owner[c]
					load[from] -= cost(c, from)
					owned[from] = slices.DeleteFunc(owned[from], func(d int) bool { return d == c })
					give(c, to)
				}
				return true
			}
			work -= len(owned[from])
			for _, c := range owned[from] {
				for _, to := range choices[c] {
					if _, seen := gets[to]; !seen && load[from]+extra-cost(c, from) < load[first] {
						gets[to], queue = c, append(queue, to)
					}
				}
			}
		}
		return false
	}
	for moved := true; moved; {
		moved = false
		for node := range nodes {
			for work > 0 && load[node] > slices.Min(load)+size/2 && relieve(node) {
				moved = true
			}
		}
	}
	return owner
}

// withChunk adds a chunk to the part of a node.
func withChunk(parts []part, node cluster.Member, chunk int) []part {
	i := slices.IndexFunc(parts, func(p part) bool { return p.node.ID == node.ID })
	if i < 0 {
		return append(parts, part{node, []int{chunk}})
	}
	parts[i].chunks = append(parts[i].chunks, chunk)
	return parts
}

// maxMoves is how often a node may answer that it no longer has a chunk, or not yet all of the
// table, before it counts as failed.
const maxMoves = 5

// staleRetryDelay is the delay before a retry on a node whose view of the table is stale.
const staleRetryDelay = 500 * time.Millisecond

// lose records that the node of a part has failed with err. If the node only no longer has a chunk,
// lose asks again which nodes have the chunks.
func (r *replicas) lose(ctx context.Context, p part, err error) error {
	if liveness.IsSilence(err) {
		r.mu.Lock()
		defer r.mu.Unlock()
		r.silent[p.node.ID] = true
		return nil
	}
	if err := r.confirm(ctx); err != nil {
		return err
	}
	node := p.node
	if errors.Is(err, cluster.ErrNoTable) && r.soleReplica(p) && r.exists(ctx) {
		// The node was partitioned, and does not know the latest segments yet. It will catch up soon.
		err = fmt.Errorf("%w: it does not know all of the table yet: %w", cluster.ErrUnavailable, cluster.ErrMoved)
		task.Sleep(ctx, staleRetryDelay)
	}
	r.mu.Lock()
	moved := errors.Is(err, cluster.ErrMoved) && r.moved[node.ID] < maxMoves
	if moved {
		r.moved[node.ID]++
	} else {
		r.lost[node.ID] = err
	}
	r.mu.Unlock()
	if !moved {
		return nil
	}
	return r.ask(ctx)
}

// soleReplica reports whether no other node can read some of the chunks of a part.
func (r *replicas) soleReplica(p part) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.ContainsFunc(p.chunks, func(chunk int) bool {
		return !slices.ContainsFunc(r.holders[chunk], func(m cluster.Member) bool { return m.ID != p.node.ID && r.lost[m.ID] == nil })
	})
}

// exists reports whether the table still exists.
func (r *replicas) exists(ctx context.Context) bool {
	t, err := r.node.TableOf(ctx, r.table.Traits().ID)
	if err == nil {
		_ = t.Release() // the query still holds it
	}
	return err == nil
}

// retriable reports whether another node may succeed where one has failed: the node did not answer,
// sent something invalid, or has lost or damaged its chunk.
func retriable(err error) bool {
	for _, what := range []error{cluster.ErrUnavailable, cluster.ErrNoTable, cluster.ErrNoValue,
		cluster.ErrMoved, cluster.ErrCorrupt, cluster.ErrGarbled, cluster.ErrClosed, ErrClosed} {
		if errors.Is(err, what) {
			return true
		}
	}
	return false
}

// AtData runs a plan for which Streams is true, or something over its rows, on the nodes that have
// the chunks. It calls here for the part of this node, and there for the parts of other nodes,
// which must read the fragment with Open. It returns all results. If a node fails, its part is
// retried on other replicas.
func AtData[R any](ctx context.Context, r *Runner, n plan.Node, here func(context.Context, exec.Options) (R, error),
	there func(_ context.Context, node cluster.Member, fragment []byte) (R, error)) ([]R, error) {
	return atData(ctx, r, n, nil, here, there)
}

// atData is AtData. pure is as for runPart.
func atData[R any](
	ctx context.Context, r *Runner, n, pure plan.Node,
	here func(context.Context, exec.Options) (R, error), there func(context.Context, cluster.Member, []byte) (R, error),
) ([]R, error) {
	scan := leaf(n)
	at, err := r.replicasOf(ctx, scan)
	if err != nil {
		return nil, err
	}
	parts, err := at.assign(scan.ChunkList())
	if err != nil {
		return nil, err
	}
	text, err := fragment.Encode(n)
	if err != nil {
		return nil, err
	}
	results := make([][]R, len(parts))
	g, gctx := task.WithContext(ctx)
	for i, p := range parts {
		g.Go(func() (err error) {
			results[i], err = runPart(gctx, at, pure, p, func(ctx context.Context, p part) (R, error) {
				if p.node.ID != r.Node.ID() {
					return there(ctx, p.node, append(appendChunks(p.chunks), text...))
				}
				return here(ctx, r.partOptions(ctx, n, p.chunks))
			})
			return err
		})
	}
	if err := g.Wait(); err != nil {
		return nil, err
	}
	return slices.Concat(results...), nil
}

// Streams reports whether AtData can run a plan: there must be several nodes, none of which lacks
// a function of the plan, and the plan may only select rows and compute columns.
func (r *Runner) Streams(n plan.Node) bool {
	if plan.JoinChecks(n) != nil { // they remain of a join with an empty table, and need a query
		return false
	}
	o := r.places()
	return len(r.Node.Members()) > 1 && !o.IsTooNew(n) && fragment.Streams(n, shared)
}

// runPart runs a part with try. If the node fails, it splits the part among other replicas and
// retries. It returns the results of all. pure is the plan that try runs, or nil if try has other
// effects, for which it must wait even if the node is silent.
func runPart[R any](
	ctx context.Context, r *replicas, pure plan.Node, p part, try func(context.Context, part) (R, error),
) ([]R, error) {
	var res R
	err := r.watch(ctx, pure, p, func(ctx context.Context) (err error) {
		res, err = try(ctx, p)
		return err
	})
	if err == nil {
		return []R{res}, nil
	}
	if ctx.Err() != nil || !retriable(err) && !liveness.IsSilence(err) {
		return nil, err
	}
	if err := r.lose(ctx, p, err); err != nil {
		return nil, err
	}
	parts, err := r.assign(p.chunks)
	if err != nil {
		return nil, err
	}
	var all []R
	for _, p := range parts {
		some, err := runPart(ctx, r, pure, p, try)
		if err != nil {
			return nil, err
		}
		all = append(all, some...)
	}
	return all, nil
}
