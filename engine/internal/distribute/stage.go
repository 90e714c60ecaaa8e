package distribute

import (
	"bytes"
	"context"
	"encoding/binary"
	"slices"
	"time"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/distribute/fragment"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/internal/codec"
	"github.com/eau2db/eau2/internal/system/machine"
	"github.com/eau2db/eau2/internal/system/schedule"
)

// kindStage is the request to run a node's part of a stage. It holds a stageRequest, the encoded
// stage, and the inline blocks of its inputs, each after its length. The response begins with a
// stageReply. If the output is small, or only for the coordinator, its blocks follow. Otherwise the
// node holds it until the coordinator cancels the request, or dies.
const kindStage = "stage"

// inlineBytes returns the size up to which the output of a node travels in its reply, and then in
// the next requests. That costs less than a request from each node.
func inlineBytes(nodes int) int64 { return min(8<<10, 64<<10/int64(nodes)) }

// pushedBytes is inlineBytes for the output of the coordinator, which takes no detour that way.
const pushedBytes = 64 << 10

// maxNodes limits the partitions of an output.
const maxNodes = 1 << 16

type stageRequest struct {
	Output      string          // the id of the output
	Node, Nodes int             // the number of this node, and of all
	Chunks      [][]int         // the chunks of each Scan; nil for all
	Inputs      []inputSpec     `json:",omitempty"` // one for each Exchange
	Dicts       []dictRef       `json:",omitempty"`
	Marks       *fragment.Marks `json:",omitempty"`
	Deliver     bool            `json:",omitempty"`
	Analyze     bool            `json:",omitempty"`
	Quota       exec.Quota      `json:",omitzero"`

	Weights []int `json:",omitempty"` // see fragment.Stage
	Movable bool  `json:",omitempty"` // a request of kindHandOver may follow
	Packed  bool  `json:",omitempty"` // the blocks of the response may be of kind blockPacked

	consume func(context.Context, exec.Options) error // runs the plan if it has no output
}

type stageReply struct {
	Rows   []int64       // the count of each partition
	Held   bool          `json:",omitempty"` // no blocks follow
	Losses []loss.Loss   `json:",omitempty"`
	Waited time.Duration `json:",omitempty"` // for the inputs, which may be the fault of other nodes

	Queued schedule.Waits `json:",omitzero"` // how long it waited for other statements

	// For EXPLAIN ANALYZE.
	CPU       time.Duration   `json:",omitempty"` // the time of the whole process
	Spilled   int64           `json:",omitempty"` // bytes of the output and the inputs
	Received  []int64         `json:",omitempty"` // bytes of each input
	Operators []operatorStats `json:",omitempty"`
}

// bytes returns the request for a stage whose encoding is text.
func (q *stageRequest) bytes(text []byte) []byte {
	parts, size := [][]byte{cluster.Encode(q), text}, 0
	for _, in := range q.Inputs {
		parts = append(parts, in.inline...)
	}
	for _, p := range parts {
		size += binary.MaxVarintLen32 + len(p)
	}
	b := make([]byte, 0, size)
	for _, p := range parts {
		b = codec.AppendText(b, p)
	}
	return b
}

// openStage reads a request of kindStage.
func (f *fragmentTables) openStage(ctx context.Context, request []byte) (*stageRequest, *fragment.Stage, error) {
	q, in := new(stageRequest), codec.Reader{B: request}
	if err := cluster.Decode(in.Bytes(), q); err != nil {
		return nil, nil, err
	}
	text, err := in.Bytes(), f.findDicts(ctx, q.Dicts)
	for i := 0; i < len(q.Inputs) && err == nil; i++ {
		spec := &q.Inputs[i]
		for k := 0; k < spec.Inline && in.Err == nil; k++ {
			spec.inline = append(spec.inline, bytes.Clone(in.Bytes())) // arrays must be aligned
		}
		err = f.findDicts(ctx, spec.Dicts)
	}
	if err != nil {
		return nil, nil, err
	}
	if in.End() != nil || q.Node < 0 || q.Node >= q.Nodes || q.Nodes > maxNodes {
		return nil, nil, cluster.ErrGarbled
	}
	isInvalid := func(weight int) bool { return weight < 1 || weight > maxSlowdown }
	if q.Weights != nil && (len(q.Weights) != q.Nodes || slices.ContainsFunc(q.Weights, isInvalid)) {
		return nil, nil, cluster.ErrGarbled
	}
	s, err := fragment.DecodeStage(text, q.Marks, q.Nodes, f.resolver(ctx))
	if err != nil {
		return nil, nil, err
	}
	s.Weights = q.Weights
	return q, s, nil
}

func (r *Runner) stageRequested(ctx context.Context, request []byte, out func([]byte) error) error {
	tables := r.newFragmentTables()
	defer tables.release()
	q, s, err := tables.openStage(ctx, request)
	if err != nil {
		return err
	}
	ctx, end := r.JoinJob(ctx, q.Quota)
	defer end()
	rows, reply, err := r.produce(ctx, q, s, r.workerOptions(r.within(ctx, q.Quota)))
	defer rows.close()
	if err != nil {
		return err
	}
	if reply.Held = !q.Deliver && rows.bytes > inlineBytes(q.Nodes); reply.Held {
		r.outputs.Store(q.Output, rows)
		defer r.outputs.Delete(q.Output)
	}
	if err := out(cluster.Encode(reply)); err != nil {
		return err
	}
	if reply.Held {
		<-ctx.Done()
		return nil
	}
	return rows.send(allParts, true, packing(ctx, q.Packed, out))
}

// produce runs this node's part of a stage. The output must be closed, also after an error.
func (r *Runner) produce(ctx context.Context, q *stageRequest, s *fragment.Stage, o exec.Options) (rows *output, reply stageReply, err error) {
	var began time.Duration
	job := schedule.JobOf(ctx)
	_, queued := job.Waits()
	o.Node, o.Chunks, o.Stats = q.Node, map[*plan.Scan][]int{}, nil
	if q.Analyze {
		o.Stats, began = &exec.Stats{}, machine.CPUTime()
	}
	waitForPushes := r.pushAll(ctx, q, plan.Leaves[*plan.Exchange](s.Plan))
	defer waitForPushes()
	scans := plan.Leaves[*plan.Scan](s.Plan)
	if len(scans) != len(q.Chunks) {
		return nil, reply, cluster.ErrGarbled
	}
	for i, scan := range scans {
		o.Chunks[scan] = q.Chunks[i]
		if err == nil {
			err = checkChunks(scan, q.Chunks[i])
		}
	}
	if err != nil {
		return nil, reply, err
	}
	if q.Movable {
		o.Claims = exec.NewClaims()
		r.running.Store(q.Output, o.Claims)
		defer r.running.Delete(q.Output)
	}
	dicts, err := numberDicts(ctx, q.Dicts)
	if err != nil {
		return nil, reply, err
	}
	pulling := time.Now()
	ins, err := r.pull(ctx, ctx, q.Output, s.Plan, q.Inputs, &o)
	defer ins.close()
	if err != nil {
		return nil, reply, err
	}
	if len(ins) > 0 {
		reply.Waited = time.Since(pulling)
	}
	var losses *loss.Tally
	if _, strays := s.Plan.(*plan.Colocated); q.Marks != nil && !strays { // the next stage reads the strays, too
		losses = new(loss.Tally)
	}
	rows = r.newOutput(o, q.Nodes)
	counting := loss.With(ctx, losses)
	if q.consume != nil {
		err = q.consume(counting, o)
	} else {
		o.KeepsResult, o.ReaderKeepsLittle = true, true
		err = scatter(counting, s, o, dicts, rows)
	}
	if err != nil {
		return rows, reply, err
	}
	_, all := job.Waits()
	reply.Rows, reply.Queued = rows.rows, all.Since(queued)
	if losses != nil {
		reply.Losses = losses.Take()
	}
	if q.Analyze {
		reply.CPU, reply.Spilled, reply.Operators = machine.CPUTime()-began, rows.spilled(), statsOf(o.Stats, s.Plan)
		for _, in := range ins {
			reply.Spilled, reply.Received = reply.Spilled+in.pulled.spilled(), append(reply.Received, in.received)
		}
	}
	return rows, reply, nil
}
