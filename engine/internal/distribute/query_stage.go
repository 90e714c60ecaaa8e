package distribute

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/distribute/fragment"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/internal/system/task"
)

// stageRun is a stage as its coordinator sees it.
type stageRun struct {
	*fragment.Stage
	runner *Runner
	id     string // the id of the stage's output
	dicts  []dictRef
	parts  []part        // the chunks that each node reads
	runs   []*partRun    // those of the first assignment come first
	inline *output       // the parts that have come with the replies
	cancel func()        // ends the requests, and so frees the parts of other nodes
	asked  []atomic.Bool // whether each node takes part
	sent   atomic.Int64  // bytes, for EXPLAIN ANALYZE
}

// partRun is one request for a stage.
type partRun struct {
	node     int
	output   string        // the id of its output, unless that is the stage's
	chunks   []int         // those of the Movable scan that it has not handed over
	yielded  int           // the rows of those that it has
	took     time.Duration // from the start of the stage to the reply
	ended    bool
	yielding bool // a request of kindHandOver is on its way

	// Until the part has ended, only its goroutine uses these.
	reply stageReply
	own   *output // the coordinator's part of the output, unless that is inline
}

// free frees the output on all nodes.
func (s *stageRun) free() {
	s.cancel()
	for _, p := range s.runs {
		if p.own != nil {
			s.runner.outputs.Delete(cmp.Or(p.output, s.id))
			p.own.close()
		}
	}
	s.inline.close()
}

func (q *query) Run(stage *fragment.Stage) error {
	ctx, cancel := context.WithCancel(q.ctx)
	s := &stageRun{
		Stage: stage, runner: q.runner, id: fmt.Sprint(q.id, stage.Number), dicts: dictsOf(stage.Plan, stage.Width),
		inline: q.runner.newOutput(q.opt, len(q.nodes)), cancel: cancel,
		asked: make([]atomic.Bool, len(q.nodes)),
	}
	s.Weights = q.slow.weights(q.nodes)
	q.stages = append(q.stages, s)
	q.merged = q.merged || !s.Local && mergesArrays(s.Plan)
	for _, chunks := range s.Chunks {
		for node, some := range chunks {
			if len(some) > 0 {
				s.parts = append(s.parts, part{q.nodes[node], some})
			}
		}
	}
	if q.dry {
		return nil
	}
	if s.Consume {
		return q.consume(s)
	}
	err := q.watch(func(watched context.Context) error {
		stop := context.AfterFunc(watched, cancel)
		err := q.runParts(ctx, s)
		stop() // the requests go on to hold the output
		return cmp.Or(err, watched.Err())
	})
	if err != nil {
		return err
	}
	s.Rows, s.Parts = 0, make([]int64, len(q.nodes))
	var losses loss.Tally
	exchanges := plan.Leaves[*plan.Exchange](s.Plan)
	for _, p := range s.runs {
		reply := &p.reply
		for part, rows := range reply.Rows {
			s.Rows, s.Parts[part] = s.Rows+rows, s.Parts[part]+rows
		}
		losses.Sum(reply.Losses...)
		if q.opt.Stats != nil {
			addStats(q.opt.Stats, s.Plan, reply.Operators)
			for i, bytes := range reply.Received[:min(len(reply.Received), len(exchanges))] {
				q.stages[exchanges[i].Stage-1].sent.Add(bytes)
			}
		}
	}
	q.losses.Merge(losses.Take()...)
	for _, x := range exchanges {
		if !x.Again {
			q.stages[x.Stage-1].free()
		}
	}
	for scan := range s.Chunks {
		if q.opt.Rows != nil {
			q.opt.Rows.Add(scan.Rows())
		}
	}
	return nil
}

func (s *stageRun) failure(node int, err error) error {
	if err == nil {
		return nil
	}
	return &stageError{s, node, err}
}

// request returns the request for a node's part of a stage, or nil if it has no rows to read.
func (q *query) request(s *stageRun, node int) (*stageRequest, error) {
	holds := func(p *partRun) bool { return p.node == node && p.reply.Held }
	works := slices.ContainsFunc(plan.Leaves[*plan.Exchange](s.Plan), func(x *plan.Exchange) bool {
		from := q.stages[x.Stage-1]
		return !x.All && from.Parts[node] > 0 || x.Own && slices.ContainsFunc(from.runs, holds)
	})
	for _, chunks := range s.Chunks {
		works = works || len(chunks[node]) > 0
	}
	works = works || readsOwnRanges(s.Plan, s.Chunks)
	if s.Local {
		works = node == q.self
	}
	if !works {
		return nil, nil
	}
	return q.newRequest(s, node)
}

// newRequest is request for a node that takes part.
func (q *query) newRequest(s *stageRun, node int) (_ *stageRequest, err error) {
	r := &stageRequest{Output: s.id, Node: node, Nodes: len(q.nodes), Dicts: s.dicts, Deliver: s.Deliver, Analyze: q.opt.Stats != nil}
	r.Quota, r.Weights, r.Packed = q.opt.Memory.Quota(), s.Weights, s.Deliver
	for _, scan := range plan.Leaves[*plan.Scan](s.Plan) {
		var chunks []int
		if all := s.Chunks[scan]; all != nil {
			chunks = append([]int{}, all[node]...)
		}
		r.Chunks = append(r.Chunks, chunks)
	}
	if r.Inputs, err = q.inputsOf(s.Plan, node, node == q.self && !s.Consume); err != nil {
		return nil, err
	}
	return r, nil
}

func mergesArrays(n plan.Node) bool {
	m, ok := n.(*plan.Merge)
	return ok && m.Domains != nil || slices.ContainsFunc(n.Inputs(), mergesArrays)
}

// readsOwnRanges reports whether each node gets rows of its own from a table that all of them read.
func readsOwnRanges(n plan.Node, assigned map[*plan.Scan][][]int) bool {
	if c, ok := n.(*plan.Colocated); ok && c.Scan() != nil && assigned[c.Scan()] == nil {
		return true
	}
	return slices.ContainsFunc(n.Inputs(), func(in plan.Node) bool { return readsOwnRanges(in, assigned) })
}

// inputsOf says where a node finds the rows for the Exchanges of n. local means that they
// will not be encoded.
func (q *query) inputsOf(n plan.Node, node int, local bool) (specs []inputSpec, err error) {
	for _, x := range plan.Leaves[*plan.Exchange](n) {
		s, part := q.stages[x.Stage-1], node
		spec := inputSpec{Output: s.id, Dicts: s.dicts, Own: x.Own && !x.All}
		if x.All {
			part = allParts
		}
		for _, p := range s.runs {
			i, reply := p.node, &p.reply
			from := source{Node: q.nodes[i].ID, Output: p.output}
			for k, rows := range reply.Rows {
				if part == allParts || spec.Own && i == node || !spec.Own && part == k {
					from.Rows += rows
				}
			}
			if reply.Held && from.Rows > 0 {
				spec.Sources = append(spec.Sources, from)
			}
		}
		if local {
			spec.local = s.inline
		} else {
			err = s.inline.send(part, false, func(block []byte) error {
				spec.inline, spec.Inline = append(spec.inline, block), spec.Inline+1
				return nil
			})
		}
		specs = append(specs, spec)
		if err != nil {
			return nil, err
		}
	}
	return specs, nil
}

// ask sends a request to another node, and its result to done. If the node holds its output, the
// request stays open after that.
func (q *query) ask(ctx context.Context, s *stageRun, p *partRun, r *stageRequest, text []byte, done func(error)) {
	reply, part, left := &p.reply, -1, int64(0)
	first, answered := true, false
	reader := readerWith(ctx, s.Plan.Fields()[:s.Width], s.dicts)
	next := func() { // finds the partition of the next block
		for ; left == 0 && part+1 < len(reply.Rows); left = reply.Rows[part] {
			part++
		}
	}
	receive := func(block []byte) error {
		if first {
			first = false
			if cluster.Decode(block, reply) != nil || len(reply.Rows) != r.Nodes || slices.Min(reply.Rows) < 0 {
				return cluster.ErrGarbled
			}
			if answered = reply.Held; answered {
				done(nil)
			}
			return nil
		}
		rows := rowsIn(block)
		next()
		if answered || rows == 0 || rows > left {
			return cluster.ErrGarbled
		}
		left -= rows
		s.sent.Add(int64(len(block)))
		if _, err := reader.read(block); err != nil { // later, it would be the fault of another node
			return err
		}
		_, err := s.inline.add(part, block)
		return err
	}
	task.Go(&q.holding, func() error {
		return q.runner.Node.Fetch(ctx, q.nodes[r.Node], kindStage, r.bytes(text), unpacking(receive))
	}, func(err error) {
		if answered { // the nodes that pull the output notice if it is gone
			return
		}
		next()
		if err == nil && (first || left > 0) {
			err = fmt.Errorf("%w: it is cut short", cluster.ErrGarbled)
		}
		done(err)
	})
}

// runOwn runs the coordinator's part of a stage.
func (q *query) runOwn(ctx context.Context, s *stageRun, p *partRun, r *stageRequest) (err error) {
	o := q.runner.workerOptions(ctx)
	if s.Local {
		o.Remote, o.Rows = q.distributor, q.opt.Rows
	}
	reply := &p.reply
	if p.own, *reply, err = q.runner.produce(ctx, r, s.Stage, o); err != nil {
		return err
	}
	if reply.Held = p.own.bytes > pushedBytes; reply.Held {
		q.runner.outputs.Store(r.Output, p.own)
		return nil
	}
	for part := 0; part < r.Nodes && err == nil; part++ {
		err = p.own.send(part, true, func(block []byte) error {
			_, err := s.inline.add(part, block)
			return err
		})
	}
	return err
}
