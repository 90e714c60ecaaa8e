package distribute

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/distribute/fragment"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/internal/codec"
	"github.com/eau2db/eau2/internal/system/task"
)

// Consumer writes a large result to a table, on the nodes that compute it.
type Consumer interface {
	// ChunkRows returns the number of rows that fill a chunk.
	ChunkRows() int
	// Members returns the nodes that can write.
	Members() []cluster.Member
	// Consume lets the node of each share read it with ReadShare. dicts are those of the tables from
	// which its strings may come.
	Consume(_ context.Context, _ []Share, dicts []SourceDict) error
	// Restart undoes a Consume that has failed. It leaves dead nodes out of Members.
	Restart(context.Context) error
}

// ChunkConsumer is a Consumer whose rows end with the id of a stored row.
type ChunkConsumer interface {
	Consumer
	// ByChunk reports whether the rows for each chunk must be in one share.
	ByChunk() bool
}

// SourceDict is the dictionary of a column that a query reads.
type SourceDict struct {
	*column.Dict
	Table  *cluster.Table
	Column int
}

// Share is a node's part of a result.
type Share struct {
	Node    cluster.Member
	Request []byte
	Rows    int64 // an estimate
}

// OptionsFor is Options for a plan whose result may go to c. The plan then returns no rows.
func (r *Runner) OptionsFor(ctx context.Context, c Consumer) exec.Options {
	o := r.workerOptions(ctx)
	o.Remote = &distributor{runner: r, consumer: c}
	return o
}

// nonMembers returns the nodes of the query that the consumer cannot use.
func (q *query) nonMembers() []cluster.Member {
	members := q.consumer.Members()
	return slices.DeleteFunc(slices.Clone(q.nodes), func(n cluster.Member) bool {
		return slices.ContainsFunc(members, func(m cluster.Member) bool { return m.ID == n.ID })
	})
}

// errRestart starts a query again on the same nodes.
var errRestart = errors.New("the query must start again")

// consume runs the last stage into the consumer. If a node has died, the query starts again without
// it. If a node lacks data, memory or disk space, it starts again without the consumer.
func (q *query) consume(s *stageRun) error {
	text, marks, err := s.Encode()
	if err != nil {
		return err
	}
	var shares []Share
	for node, m := range q.nodes {
		r, err := q.request(s, node)
		if err != nil {
			return err
		}
		if r != nil {
			r.Marks = marks
			shares = append(shares, Share{m, r.bytes(text), s.Rows / int64(len(q.nodes))})
		}
	}
	numbers, _ := numberDicts(q.ctx, s.dicts) // after an error, the nodes send their own
	var dicts []SourceDict
	for d, i := range numbers {
		dicts = append(dicts, SourceDict{d, s.dicts[i].table, s.dicts[i].Column})
	}
	err = q.consumer.Consume(loss.With(q.ctx, q.losses), shares, dicts)
	died := errors.Is(err, cluster.ErrUnavailable) && !cluster.IsDiskError(err)
	again := retriable(err) || task.IsFault(err) || cluster.IsDiskError(err) || errors.Is(err, exec.ErrOutOfMemory)
	q.consumed = err == nil
	if q.ctx.Err() != nil || !again {
		return err
	}
	if err := q.consumer.Restart(q.ctx); err != nil {
		return err
	}
	if dead := q.nonMembers(); died && len(dead) > 0 {
		return &sourceError{dead[0].ID, err.Error()}
	}
	q.consumer = nil
	return errRestart
}

// JoinShare is JoinJob for the statement of a share.
func (r *Runner) JoinShare(ctx context.Context, request []byte) (_ context.Context, end func()) {
	q, in := new(stageRequest), codec.Reader{B: request}
	_ = cluster.Decode(in.Bytes(), q) // ReadShare reports the error
	return r.JoinJob(ctx, q.Quota)
}

// ReadShare calls push for the rows of a share in order. They must have the types of fields. The
// result has the rows of all shares in the order of their positions, and then of the shares.
func (r *Runner) ReadShare(ctx context.Context, request []byte, fields []column.Field, push func(position uint64, b *vector.Batch) error) error {
	return r.ReadShareThen(ctx, request, fields, push, func() error { return nil })
}

// ReadShareThen is ReadShare, and calls end after the last batch. All are valid until that returns.
func (r *Runner) ReadShareThen(
	ctx context.Context, request []byte, fields []column.Field,
	push func(position uint64, b *vector.Batch) error, end func() error,
) error {
	tables := r.newFragmentTables()
	defer tables.release()
	q, s, err := tables.openStage(ctx, request)
	if err != nil {
		return err
	}
	if !slices.EqualFunc(s.Plan.Fields(), fields, func(a, b column.Field) bool { return a.Type == b.Type }) {
		return cluster.ErrGarbled
	}
	cuts, _ := s.Routing.(fragment.ByPosition)
	q.consume = func(ctx context.Context, o exec.Options) error {
		o.GlobalSeq = s.Ordered
		err := exec.InOrder(ctx, s.Plan, o, func(b *vector.Batch) error { return push(uint64(cuts.Of(b.Seq)), b) })
		if err != nil {
			return err
		}
		return end()
	}
	rows, reply, err := r.produce(ctx, q, s, r.workerOptions(r.within(ctx, q.Quota)))
	rows.close()
	loss.From(ctx).Merge(reply.Losses...)
	if errors.As(err, new(*sourceError)) {
		return fmt.Errorf("%w: %v", cluster.ErrUnavailable, err)
	}
	return err
}
