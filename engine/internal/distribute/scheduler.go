package distribute

import (
	"cmp"
	"context"
	"fmt"
	"runtime"
	"slices"
	"time"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/distribute/fragment"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/system/schedule"
	"github.com/eau2db/eau2/internal/system/task"
)

// scheduler runs the parts of one stage. If some are late, it lets idle replicas take over their
// chunks. Only the goroutine of the query uses its state.
type scheduler struct {
	*query
	stage   *stageRun
	text    []byte
	marks   *fragment.Marks
	movable *replicas // nil unless chunks may be handed over
	started time.Time
	events  chan func() error // each request ends with one
	pending int               // requests
	ended   int               // parts
}

// minMovableRows is the size of a scan from which further requests may pay.
const minMovableRows = 4 * localRows

// graceTime returns how long late parts may go on after a stage has run for some time. Another
// replica has cold caches, and must build the hash tables again.
func graceTime(elapsed time.Duration) time.Duration {
	return 25*time.Millisecond + min(elapsed, 200*time.Millisecond+elapsed/8)
}

// runParts runs a stage on the nodes that have some of its rows, and waits for their replies.
func (q *query) runParts(ctx context.Context, s *stageRun) (err error) {
	c := &scheduler{query: q, stage: s, marks: new(fragment.Marks), events: make(chan func() error, len(q.nodes))}
	if !s.Local {
		if c.text, c.marks, err = s.Encode(); err != nil {
			return err
		}
	}
	if s.Movable != nil && s.Movable.Rows() >= minMovableRows {
		c.movable = q.tables[idOf(s.Movable)]
	}
	requests := make([]*stageRequest, len(q.nodes))
	for node := range requests {
		if requests[node], err = q.request(s, node); err != nil {
			return err
		}
	}
	q.planPushes(s, requests)
	c.started = time.Now()
	for node, r := range requests {
		if r == nil {
			continue
		}
		p := &partRun{node: node}
		if c.movable != nil {
			p.chunks = s.Chunks[s.Movable][node]
		}
		c.start(ctx, p, r)
	}
	if err := c.wait(ctx); err != nil {
		return err
	}
	q.runner.speeds.record(c.timings(), q.slow)
	schedule.JobOf(ctx).AddWaits(c.remoteWaits())
	return nil
}

// remoteWaits returns how much longer than the coordinator another node has waited.
func (c *scheduler) remoteWaits() schedule.Waits {
	var longest, own schedule.Waits
	for _, p := range c.stage.runs {
		waits := p.reply.Queued
		longest = schedule.Waits{Thread: max(longest.Thread, waits.Thread), Memory: max(longest.Memory, waits.Memory)}
		if p.node == c.self {
			own = waits
		}
	}
	return longest.Since(own)
}

// start starts a part, on this node or another.
func (c *scheduler) start(ctx context.Context, p *partRun, r *stageRequest) {
	s := c.stage
	r.Marks, r.Movable = c.marks, len(p.chunks) > 1
	s.runs = append(s.runs, p)
	s.asked[p.node].Store(true)
	c.pending++
	done := func(err error) {
		took := time.Since(c.started)
		c.events <- func() error {
			p.took, p.ended = took, true
			c.ended++
			return s.failure(p.node, err)
		}
	}
	if p.node != c.self {
		c.ask(ctx, s, p, r, c.text, done)
		return
	}
	task.Go(&c.holding, func() error {
		runtime.Gosched() // on a node with one thread, the other requests must leave first
		return c.runOwn(ctx, s, p, r)
	}, func(err error) { done(c.runner.Named(err)) })
}

// wait handles the events of all requests, and returns the first error.
func (c *scheduler) wait(ctx context.Context) (err error) {
	var late <-chan time.Time
	for half := (c.pending + 1) / 2; c.pending > 0; {
		if late == nil && c.movable != nil && c.ended >= half {
			late = time.After(graceTime(time.Since(c.started)))
		}
		select {
		case event := <-c.events:
			c.pending--
			if failed := task.Run(event); failed != nil && err == nil {
				err = failed
				c.stage.cancel()
			}
		case <-late:
			late = nil
			for _, p := range c.stage.runs {
				if !p.ended && !p.yielding && err == nil {
					c.relieve(ctx, p)
				}
			}
		}
	}
	return err
}

// relieve asks a late part for the chunks that idle nodes could read. A part keeps its first chunk,
// so that none is handed on for ever.
func (c *scheduler) relieve(ctx context.Context, p *partRun) {
	from, idle := c.nodes[p.node], map[string]bool{}
	for _, m := range without(c.nodes, c.runner.silentNodes()) {
		idle[m.ID] = c.slow.of(m.ID) <= c.slow.of(from.ID)
	}
	for _, other := range c.stage.runs {
		if !other.ended {
			delete(idle, c.nodes[other.node].ID)
		}
	}
	request, takers := handOverRequest{Output: cmp.Or(p.output, c.stage.id)}, map[int][]cluster.Member{}
	for _, chunk := range p.chunks[min(1, len(p.chunks)):] {
		nodes, _ := c.movable.usable(chunk) // after an error, nobody can take it
		if _, all := c.movable.table.(File); all {
			nodes = c.nodes
		}
		nodes = slices.DeleteFunc(slices.Clone(nodes), func(m cluster.Member) bool { return !idle[m.ID] })
		if len(nodes) > 0 {
			request.Chunks, takers[chunk] = append(request.Chunks, chunk), nodes
		}
	}
	if len(takers) == 0 {
		return
	}
	p.yielding = true
	c.pending++
	var chunks []int
	task.Go(&c.holding, func() (err error) {
		chunks, err = c.runner.askHandOver(ctx, from, request)
		return err
	}, func(err error) {
		c.events <- func() error {
			p.yielding = false
			if err != nil { // the node may have dropped some chunks, so its output is worthless
				return c.stage.failure(p.node, err)
			}
			return c.takeOver(ctx, p, chunks, takers)
		}
	})
}

// takeOver starts further parts for the chunks that a part has handed over.
func (c *scheduler) takeOver(ctx context.Context, from *partRun, chunks []int, takers map[int][]cluster.Member) error {
	s, taken := c.stage, map[int]bool{}
	slices.Sort(chunks)
	parts, err := c.movable.assignAmong(chunks, func(chunk int) ([]cluster.Member, error) {
		if takers[chunk] == nil || taken[chunk] {
			return nil, cluster.ErrGarbled
		}
		taken[chunk] = true
		return takers[chunk], nil
	})
	if err != nil {
		return s.failure(from.node, err)
	}
	from.chunks = slices.DeleteFunc(slices.Clone(from.chunks), func(chunk int) bool { return taken[chunk] })
	from.yielded += c.movable.rowsOf(chunks)
	for _, to := range parts {
		p := &partRun{node: c.number(to.node.ID), output: fmt.Sprint(s.id, "/", len(s.runs)), chunks: to.chunks}
		r, err := c.newRequest(s, p.node)
		if err != nil {
			return err
		}
		r.Output, r.Chunks[slices.Index(plan.Leaves[*plan.Scan](s.Plan), s.Movable)] = p.output, p.chunks
		c.start(ctx, p, r)
	}
	return nil
}

// timings returns those of the parts of the first assignment.
func (c *scheduler) timings() (all []timing) {
	for _, p := range c.stage.runs {
		if p.output != "" {
			break
		}
		rows := 0
		for scan, chunks := range c.stage.Chunks {
			rows += c.tables[idOf(scan)].rowsOf(chunks[p.node])
		}
		idle := max(p.reply.Waited, 0) + max(p.reply.Queued.Thread+p.reply.Queued.Memory, 0)
		all = append(all, timing{c.nodes[p.node].ID, rows, rows - p.yielded, max(p.took-idle, 0)})
	}
	return all
}

// kindHandOver is a handOverRequest. The response is one block with the chunks that the part will
// not read: none if it has ended, or not yet begun.
const kindHandOver = "hand over"

// handOverRequest asks a running part of a stage to leave out some chunks.
type handOverRequest struct {
	Output string
	Chunks []int
}

// askHandOver sends a request of kindHandOver to a node, which may be this one.
func (r *Runner) askHandOver(ctx context.Context, node cluster.Member, q handOverRequest) (chunks []int, err error) {
	if node.ID == r.Node.ID() {
		return r.handOver(q), nil
	}
	var reply []byte
	err = r.Node.Fetch(ctx, node, kindHandOver, cluster.Encode(q), func(block []byte) error {
		reply = block
		return nil
	})
	if err == nil {
		err = cluster.Decode(reply, &chunks)
	}
	return chunks, err
}

func (r *Runner) handOverRequested(_ context.Context, request []byte, out func([]byte) error) error {
	var q handOverRequest
	if err := cluster.Decode(request, &q); err != nil {
		return err
	}
	return out(cluster.Encode(r.handOver(q)))
}

func (r *Runner) handOver(q handOverRequest) []int {
	if claims, ok := r.running.Load(q.Output); ok {
		return claims.(*exec.Claims).Revoke(q.Chunks)
	}
	return nil
}
