package distribute

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/distribute/fragment"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/optimize"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/internal/system/task"
)

// fragmentRun is a running fragment.
type fragmentRun struct {
	*replicas
	runner  *Runner
	node    plan.Node
	text    []byte               // the encoded plan
	marks   *fragment.Marks      // may be nil: see fragment.EncodeMarked
	buffer  *exec.ResponseBuffer // nil if the fragment does not run
	planned []part
	done    []doneUnit // guarded by mu
}

// doneUnit is the outcome of a part.
type doneUnit struct {
	part
	rows, bytes int64
	failed      bool
}

func (d *distributor) Units(
	ctx context.Context, n *plan.Remote, what plan.Node, room int, buffer *exec.ResponseBuffer,
) ([]exec.Unit, error) {
	text, marks, err := fragment.EncodeMarked(what)
	if err != nil {
		return nil, err
	}
	return d.units(ctx, n, &fragmentRun{node: what, text: text, marks: marks, buffer: buffer}, room)
}

// units is Units for the fragment of r, which it completes.
func (d *distributor) units(ctx context.Context, n *plan.Remote, r *fragmentRun, room int) (_ []exec.Unit, err error) {
	scan := optimize.WithRuntimeFilter(leaf(r.node))
	r.runner = d.runner
	if r.replicas, err = d.runner.replicasOf(ctx, scan); err != nil {
		return nil, err
	}
	d.trace.addRun(n, r)
	switch what := r.node.(type) {
	case *plan.Top, *plan.Partial:
		return r.byNode(scan.ChunkList())
	case *plan.Limit: // the first chunks may be enough
		return r.inRounds(chunksForLimit(what, scan), 1)
	}
	return r.inRounds(scan.ChunkList(), min(room, r.chunksPerRequest(scan)*len(d.runner.Node.Members())))
}

// byNode returns a unit for each node that should read some of the chunks.
func (r *fragmentRun) byNode(chunks []int) (units []exec.Unit, err error) {
	if r.planned, err = r.assign(chunks); err != nil {
		return nil, err
	}
	for _, p := range r.planned {
		units = append(units, func(ctx context.Context) ([]exec.Run, error) { return r.run(ctx, p) })
	}
	return units, nil
}

const (
	// responseValues is the number of values that the response to a request should have. The whole
	// response is buffered, and its first rows wait for its last.
	responseValues = 1 << 20
	// requestBytes is the length of a fragment for which it is worth reading one more chunk in a
	// request.
	requestBytes = 4 << 10
	// maxChunksPerRequest limits the chunks of a request, since estimates can be wrong.
	maxChunksPerRequest = 32
)

// chunksPerRequest returns the number of chunks that a request for the rows of a scan should have.
func (r *fragmentRun) chunksPerRequest(scan *plan.Scan) int {
	values := optimize.Rows(scan) / float64(max(len(scan.ChunkList()), 1)) * float64(1+len(r.node.Fields()))
	return min(max(2, int(min(responseValues/values, maxChunksPerRequest)), len(r.text)/requestBytes), maxChunksPerRequest)
}

// readers returns the node that should read each chunk. If few rows may be enough, that is this
// node for as long as it is cheaper than a request.
func (r *fragmentRun) readers(chunks []int) (map[int]*cluster.Member, error) {
	readers, rest := make(map[int]*cluster.Member, len(chunks)), chunks
	_, limited := r.node.(*plan.Limit)
	_, stored := r.table.(*cluster.Table)
	if stored && (limited || r.rowsOf(chunks) <= 4*localRows) {
		own := 0
		rest = nil
		for _, c := range chunks {
			nodes, _ := r.usable(c) // assign reports the error
			if own < localRows && len(nodes) > 0 && nodes[0].ID == r.runner.Node.ID() {
				readers[c], own = &nodes[0], own+r.table.ChunkRows(c)
			} else {
				rest = append(rest, c)
			}
		}
	}
	parts, err := r.assign(rest)
	for i, p := range parts {
		for _, c := range p.chunks {
			readers[c] = &parts[i].node
		}
	}
	return readers, err
}

// inRounds returns a unit for each chunk. Those of size consecutive chunks share a round.
func (r *fragmentRun) inRounds(chunks []int, size int) (units []exec.Unit, err error) {
	readers, err := r.readers(chunks)
	if err != nil {
		return nil, err
	}
	for some := range slices.Chunk(chunks, size) {
		o := &round{of: r, pieces: make([][]exec.Run, len(some))}
		for i, c := range some {
			o.parts = withChunk(o.parts, *readers[c], c)
			units = append(units, func(ctx context.Context) ([]exec.Run, error) { return o.piece(ctx, i) })
		}
		r.planned = append(r.planned, o.parts...)
	}
	return units, nil
}

// round gets the rows of consecutive chunks, with one request to each node. It cuts them into
// pieces, so that several workers can read them.
type round struct {
	of     *fragmentRun
	parts  []part
	once   sync.Once
	pieces [][]exec.Run
	err    error

	hasFailed bool // see loss.Failure
}

// piece returns piece i, only once. The first call for any piece runs the round.
func (o *round) piece(ctx context.Context, i int) ([]exec.Run, error) {
	o.once.Do(func() {
		o.err = o.run(ctx)
		o.hasFailed = loss.From(ctx).HasFailure()
	})
	if o.hasFailed {
		loss.From(ctx).Merge(loss.Failure)
	}
	runs := o.pieces[i]
	o.pieces[i] = nil
	return runs, o.err
}

func (o *round) run(ctx context.Context) error {
	answers := make([][]exec.Run, len(o.parts))
	timings, began := make([]timing, len(o.parts)), time.Now()
	g, ctx := task.WithContext(ctx)
	for i, p := range o.parts {
		g.Go(func() (err error) {
			answers[i], err = o.of.run(ctx, p)
			rows := o.of.rowsOf(p.chunks)
			timings[i] = timing{p.node.ID, rows, rows, time.Since(began)}
			return err
		})
	}
	if err := g.Wait(); err != nil {
		return err
	}
	runs := slices.Concat(answers...)
	if len(o.parts) > 2 || len(o.parts) == 2 && rowsOf(runs) < localRows { // else the network decides
		o.of.runner.speeds.record(timings, o.of.slow)
	}
	exec.SortRuns(runs)
	all, before := max(rowsOf(runs), 1), int64(0)
	for _, run := range runs {
		i := min(before*int64(len(o.pieces))/all, int64(len(o.pieces)-1))
		o.pieces[i], before = append(o.pieces[i], run), before+int64(run.Rows)
	}
	return nil
}

func rowsOf(runs []exec.Run) (rows int64) {
	for _, run := range runs {
		rows += int64(run.Rows)
	}
	return rows
}

// run runs a part. If its node fails, it is retried on other replicas.
func (r *fragmentRun) run(ctx context.Context, p part) ([]exec.Run, error) {
	parts, err := runPart(ctx, r.replicas, r.node, p, func(ctx context.Context, p part) ([]exec.Run, error) {
		return r.ask(ctx, p, func(ctx context.Context, out func([]byte) error) error {
			if p.node.ID != r.runner.Node.ID() {
				return r.runner.fetchFragment(ctx, p.node, append(appendChunks(p.chunks), r.text...), r.marks, out)
			}
			// As on other nodes, a failure goes with the rows, which the query may never read.
			n := plan.MapJoinChecks(r.node, func(plan.Node) plan.Node { return nil })
			o := r.runner.partOptions(ctx, n, p.chunks)
			return counting(ctx, r.marks, out, func(ctx context.Context) error { return answer(ctx, n, o, out) })
		})
	})
	return slices.Concat(parts...), err
}

// ask returns the rows in the blocks that fetch gets for a part, and records the result.
func (r *fragmentRun) ask(ctx context.Context, p part, fetch func(ctx context.Context, out func([]byte) error) error) (runs []exec.Run, err error) {
	d, in := doneUnit{part: p}, readerOf(ctx, r.node)
	response := r.buffer.NewResponse(func(block []byte) ([]exec.Run, error) {
		return readerOf(context.WithoutCancel(ctx), r.node).read(block) // the request has ended by then
	})
	err = fetch(ctx, func(block []byte) error {
		if p.node.ID != r.runner.Node.ID() {
			d.bytes += int64(len(block))
		}
		more, err := in.read(block)
		response.Keep(block, more)
		runs = append(runs, more...)
		return err
	})
	if err == nil {
		err = in.close()
	}
	if err == nil && r.marks != nil {
		loss.From(ctx).Sum(in.losses...)
	}
	d.rows, d.failed = rowsOf(runs), err != nil
	r.mu.Lock()
	defer r.mu.Unlock()
	r.done = append(r.done, d)
	return runs, err
}
