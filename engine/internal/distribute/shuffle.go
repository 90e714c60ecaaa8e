package distribute

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"sync"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/fragment"
	"github.com/eau2db/eau2/engine/internal/loss"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/task"
)

// A fragment with a plan.Shuffle runs in two steps. The coordinator cuts the keys into partitions,
// by their hashes or by ranges, and asks one node to run each partition (kindReduce). That node
// runs the operators above the Shuffle. It gets the rows of its partition from all nodes that have
// chunks, also from itself (kindShare). Each of them runs the operators below the Shuffle once, and
// sends each row to the node of its partition. If one node reads slowly, backpressure makes the
// others wait, so nobody buffers more than a few blocks.
//
// Both sides of a join may be shuffled. Then a node gets the rows of its partition from both, and
// those of the build side first.
//
// If a node fails, the unfinished partitions are retried together on the other nodes. A node can
// share its rows only if all partitions that want them are requested before the first row.
const (
	kindReduce = "reduce" // a reduceRequest; the response consists of batches
	kindShare  = "share"  // a shareRequest; the response consists of batches
)

// reduceRequest asks for the rows of a fragment for one partition of the keys.
type reduceRequest struct {
	Session string          // the same for all partitions that run together
	Parts   int             // number of partitions of the keys
	Wanted  []int           // the partitions that run together
	Part    int             // the partition that this request is for
	Ranges  *ranges         `json:",omitempty"`
	Plan    []byte          // the encoded fragment
	From    [][]source      // for each Shuffle
	Marks   *fragment.Marks `json:",omitempty"`
}

// source is a node and the chunks whose rows it shares.
type source struct {
	Node   string
	Chunks []int
}

// errUnshared means that a node could not share its rows with all partitions that wanted them.
var errUnshared = errors.New("not all nodes took part in a shuffle")

// sourceError is the error of a node that should have shared rows.
type sourceError struct{ Node, Text string }

func (e *sourceError) Error() string { return fmt.Sprintf("node %s: %s", e.Node, e.Text) }

func init() {
	cluster.RegisterError("unshared", errUnshared)
	cluster.RegisterErrorType("source",
		func(e *sourceError) []byte { b, _ := json.Marshal(e); return b },
		func(b []byte) (*sourceError, error) { e := &sourceError{}; return e, json.Unmarshal(b, e) })
}

// shuffleRun is a running fragment with a shuffle. The first call for any partition runs all
// partitions together.
type shuffleRun struct {
	*fragmentRun
	owners []cluster.Member // planned nodes of the partitions
	ranges *ranges          // may be nil
	inputs []shuffleInput
	begun  sync.Once
	parts  []chan partResult
}

// shuffleInput has the chunks of the rows of a Shuffle.
type shuffleInput struct {
	*replicas
	chunks []int
}

type partResult struct {
	runs []exec.Run
	err  error
}

// shuffled returns a unit for each partition of the keys. There is one partition for each node that
// has chunks.
func (r *fragmentRun) shuffled(ctx context.Context, shuffles []*plan.Shuffle) ([]exec.Unit, error) {
	s := &shuffleRun{fragmentRun: r}
	for i, sh := range shuffles {
		scan, at := leaf(sh), r.replicas
		if i > 0 {
			var err error
			if at, err = r.runner.replicasOf(ctx, scan.Table.(*cluster.Table)); err != nil {
				return nil, err
			}
		}
		s.inputs = append(s.inputs, shuffleInput{at, scan.WithRuntimeFilter().ChunkList()})
	}
	planned, err := r.assign(s.inputs[0].chunks)
	if err != nil {
		return nil, err
	}
	r.planned, s.ranges = planned, r.runner.rangesOf(shuffles[0], planned)
	units := make([]exec.Unit, len(planned))
	for i, p := range planned {
		s.owners = append(s.owners, p.node)
		s.parts = append(s.parts, make(chan partResult, 1))
		units[i] = func(ctx context.Context) ([]exec.Run, error) {
			s.begun.Do(func() { s.run(ctx) })
			select {
			case res := <-s.parts[i]:
				return res.runs, res.err
			case <-ctx.Done():
				return nil, ctx.Err()
			}
		}
	}
	return units, nil
}

// run runs all partitions and sends their results to s.partitions.
func (s *shuffleRun) run(ctx context.Context) {
	wanted := make([]int, len(s.parts))
	for i := range wanted {
		wanted[i] = i
	}
	var err error
	for round := 0; len(wanted) > 0 && err == nil; round++ {
		if wanted, err = s.round(ctx, wanted); errors.Is(err, errUnshared) && round < 2 {
			err = nil // no node has failed: one may have restarted
		}
		for _, in := range s.inputs {
			if len(wanted) > 0 && err == nil {
				err = in.confirm(ctx)
			}
		}
	}
	for _, p := range wanted {
		s.parts[p] <- partResult{err: err}
	}
}

// round runs parts together. It returns the parts that have no result yet. If they should not be
// retried, it also returns the reason.
func (s *shuffleRun) round(ctx context.Context, wanted []int) ([]int, error) {
	q := reduceRequest{Session: rand.Text(), Parts: len(s.parts), Wanted: wanted, Ranges: s.ranges, Plan: s.text, Marks: s.marks}
	var from []part
	for _, in := range s.inputs {
		parts, err := in.assign(in.chunks)
		if err != nil {
			return wanted, err
		}
		var sources []source
		for _, p := range parts {
			sources = append(sources, source{p.node.ID, p.chunks})
		}
		from, q.From = append(from, parts...), append(q.From, sources)
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var mu sync.Mutex
	var failed []int
	var fatal, unshared error
	blamed := false
	var all sync.WaitGroup
	for i, n := range wanted {
		owner := s.owners[n]
		if !slices.ContainsFunc(from, func(p part) bool { return p.node.ID == owner.ID }) {
			owner = from[i%len(from)].node
		}
		var runs []exec.Run
		task.Go(&all, func() (err error) {
			q := q
			q.Part = n
			runs, err = s.part(ctx, owner, q)
			return err
		}, func(err error) {
			if err == nil {
				s.parts[n] <- partResult{runs: runs}
				return
			}
			mu.Lock()
			defer mu.Unlock()
			failed = append(failed, n)
			lost, why := s.blame(owner.ID, err)
			switch {
			case lost != "":
				for _, in := range s.inputs {
					in.mu.Lock()
					in.lost[lost] = why
					in.mu.Unlock()
				}
				blamed = true
				cancel()
			case errors.Is(err, errUnshared):
				unshared = err
			case fatal == nil && !blamed:
				fatal = err
				cancel()
			}
		})
	}
	all.Wait()
	switch {
	case blamed:
		return failed, nil
	case fatal != nil:
		return failed, fatal
	}
	return failed, unshared
}

// blame returns the node that has failed, and its error. If no node has, it returns "".
func (s *shuffleRun) blame(owner string, err error) (node string, why error) {
	var e *sourceError
	switch {
	case errors.As(err, &e):
		return e.Node, errors.New(e.Text)
	case retriable(err):
		return owner, err
	}
	return "", nil
}

// partition runs one partition on its owner.
func (s *shuffleRun) part(ctx context.Context, owner cluster.Member, q reduceRequest) ([]exec.Run, error) {
	p := part{node: owner}
	for _, f := range slices.Concat(q.From...) {
		if f.Node == owner.ID {
			p.chunks = append(p.chunks, f.Chunks...)
		}
	}
	return s.ask(ctx, p, func(ctx context.Context, out func([]byte) error) error {
		if owner.ID == s.runner.Node.ID() {
			return s.runner.reduce(ctx, q, out)
		}
		return s.runner.Node.Fetch(ctx, owner, kindReduce, cluster.Encode(q), out)
	})
}

// reduceRequested answers a reduceRequest of another node.
func (r *Runner) reduceRequested(ctx context.Context, request []byte, out func([]byte) error) error {
	var q reduceRequest
	if err := cluster.Decode(request, &q); err != nil {
		return err
	}
	return r.reduce(ctx, q, out)
}

// reduce runs the fragment of a partition, while it gets the partition's rows from all nodes. It
// writes the result to out.
func (r *Runner) reduce(ctx context.Context, q reduceRequest, out func([]byte) error) error {
	return counting(ctx, q.Marks, out, func(ctx context.Context) error { return r.reduceRows(ctx, q, out) })
}

// reduceRows is reduce without the block of losses.
func (r *Runner) reduceRows(ctx context.Context, q reduceRequest, out func([]byte) error) error {
	tables := r.newFragmentTables()
	defer tables.release()
	n, err := tables.decode(ctx, q.Plan, q.Marks)
	if err != nil {
		return err
	}
	shuffles := (&plan.Remote{Fragment: n}).Shuffles()
	if len(shuffles) == 0 || len(shuffles) != len(q.From) || q.Parts < 1 || q.Part < 0 || q.Part >= q.Parts {
		return cluster.ErrGarbled
	}
	rows := map[*plan.Shuffle]exec.Shuffled{}
	var ins []*gatherer
	for i, sh := range shuffles {
		text, marks, err := fragment.EncodeMarked(sh.Input)
		if err != nil || leaf(sh) == nil {
			return cmp.Or(err, cluster.ErrGarbled)
		}
		share := shareRequest{
			Session: fmt.Sprint(q.Session, i), Parts: q.Parts, Wanted: q.Wanted, Part: q.Part,
			Keys: sh.Keys, Ranges: q.Ranges, Plan: text, Slow: i < len(shuffles)-1,
		}
		if q.Marks != nil {
			share.Marks = marks
		}
		in := r.gather(ctx, q.From[i], share, sh)
		defer in.close()
		ctx, rows[sh], ins = in.ctx, in, append(ins, in)
	}
	o := r.Options(ctx)
	o.Shuffled = rows
	err = answer(ctx, n, o, out)
	for _, in := range ins { // a join with an empty build side has not requested its probe rows
		for err == nil {
			_, err = in.Next(ctx)
		}
		if errors.Is(err, io.EOF) {
			err = nil
		}
		for _, l := range in.losses.Take() {
			l.Repeated = true // they are about the rows of all partitions
			loss.From(ctx).Merge(l)
		}
	}
	if err != nil && ctx.Err() != nil {
		return context.Cause(ctx) // and not an error that followed from it
	}
	return err
}
