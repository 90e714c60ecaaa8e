package distribute

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/fragment"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/task"
)

// replicas says which nodes have the chunks of a table, as far as a query knows.
type replicas struct {
	node   *cluster.Node
	table  *cluster.Table
	recent *replicaCache

	confirming sync.Mutex // lets parts that fail at the same time ask only once

	mu      sync.Mutex
	holders [][]cluster.Member // by chunk
	cached  bool               // holders come from the cache
	lost    map[string]error   // nodes that have failed, and their errors
	moved   map[string]int     // how often a node no longer had a chunk
}

// replicasOf finds out which nodes have the chunks of a table.
func (r *Runner) replicasOf(ctx context.Context, t *cluster.Table) (*replicas, error) {
	at := &replicas{node: r.Node, table: t, recent: &r.holders, lost: map[string]error{}}
	at.holders = r.holders.of(t, r.Node.Members())
	if at.cached = at.holders != nil; at.cached {
		return at, nil
	}
	return at, at.ask(ctx)
}

// ask asks the nodes which chunks they have.
func (r *replicas) ask(ctx context.Context) error {
	holders, err := r.recent.ask(ctx, r.table)
	if err != nil {
		return err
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
	return r.ask(ctx)
}

// part is a node and the chunks that it should read.
type part struct {
	node   cluster.Member
	chunks []int
}

// usable returns the nodes that have a chunk and have not failed. If there are none, it returns an
// error.
func (r *replicas) usable(chunk int) ([]cluster.Member, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	var nodes []cluster.Member
	for _, m := range r.holders[chunk] {
		if r.lost[m.ID] == nil {
			nodes = append(nodes, m)
		}
	}
	if len(nodes) > 0 {
		return nodes, nil
	}
	err := fmt.Errorf("read table %s: no live node has chunk %d", r.table.Name(), chunk)
	for _, m := range r.holders[chunk] {
		err = fmt.Errorf("%w; node %s: %w", err, m.String(), r.lost[m.ID])
	}
	return nil, err
}

// holder returns a node that has a chunk: this node if it is one, else the one whose turn it is.
func (r *replicas) holder(chunk, turn int) (cluster.Member, error) {
	nodes, err := r.usable(chunk)
	switch {
	case err != nil:
		return cluster.Member{}, err
	case nodes[0].ID == r.node.ID():
		return nodes[0], nil
	}
	return nodes[turn%len(nodes)], nil
}

// assign assigns each chunk to the replica that has the fewest rows to read so far.
func (r *replicas) assign(chunks []int) ([]part, error) {
	var parts []part
	rows := map[string]int{}
	for _, c := range chunks {
		nodes, err := r.usable(c)
		if err != nil {
			return nil, err
		}
		best := nodes[0]
		for _, m := range nodes[1:] {
			if rows[m.ID] < rows[best.ID] {
				best = m
			}
		}
		rows[best.ID] += r.table.ChunkRows(c)
		parts = withChunk(parts, best, c)
	}
	return parts, nil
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
	if err := r.confirm(ctx); err != nil {
		return err
	}
	node := p.node
	if errors.Is(err, cluster.ErrNoTable) && r.soleReplica(p) && r.exists(ctx) {
		// The node was partitioned, and does not know the latest segments yet. It will catch up soon.
		err = fmt.Errorf("%w: it does not know all of the table yet: %w", cluster.ErrUnavailable, cluster.ErrMoved)
		select {
		case <-time.After(staleRetryDelay):
		case <-ctx.Done():
		}
	}
	r.mu.Lock()
	moved := errors.Is(err, cluster.ErrMoved) && r.moved[node.ID] < maxMoves
	if moved {
		if r.moved == nil {
			r.moved = map[string]int{}
		}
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
	t, err := r.node.TableOf(ctx, r.table.ID())
	if err == nil {
		_ = t.Release() // the query still holds it
	}
	return err == nil
}

// retriable reports whether another node may succeed where one has failed: the node did not answer,
// sent something invalid, or has lost or damaged its chunk.
func retriable(err error) bool {
	for _, what := range []error{cluster.ErrUnavailable, cluster.ErrNoTable, cluster.ErrNoValue, cluster.ErrMoved, cluster.ErrCorrupt, cluster.ErrGarbled, cluster.ErrClosed, ErrClosed} {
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
func AtData[R any](ctx context.Context, r *Runner, n plan.Node, here func(context.Context, exec.Options) (R, error), there func(_ context.Context, node cluster.Member, fragment []byte) (R, error)) ([]R, error) {
	scan := leaf(n)
	at, err := r.replicasOf(ctx, scan.Table.(*cluster.Table))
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
			results[i], err = runPart(gctx, at, p, func(ctx context.Context, p part) (R, error) {
				if p.node.ID != r.Node.ID() {
					return there(ctx, p.node, append(appendChunks(p.chunks), text...))
				}
				o := r.Options(ctx)
				o.Chunks = p.chunks
				return here(ctx, o)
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
// types, and the plan may only select rows and compute columns.
func (r *Runner) Streams(n plan.Node) bool {
	return len(r.Node.Members()) > 1 && !r.places().Basic && fragment.Streams(n, shared)
}

// runPart runs a part with try. If the node fails, it splits the part among other replicas and
// retries. It returns the results of all.
func runPart[R any](ctx context.Context, r *replicas, p part, try func(context.Context, part) (R, error)) ([]R, error) {
	res, err := try(ctx, p)
	if err == nil {
		return []R{res}, nil
	}
	if ctx.Err() != nil || !retriable(err) {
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
		some, err := runPart(ctx, r, p, try)
		if err != nil {
			return nil, err
		}
		all = append(all, some...)
	}
	return all, nil
}
