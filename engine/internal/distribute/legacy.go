package distribute

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/fragment"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/task"
)

// Coordinators of protocol 4 and before have no stages, but shuffle rows. This file answers their
// requests, and can go when they no longer work with this release.
//
// Such a coordinator asks one node for each partition of the keys to run the operators above the
// shuffle (kindReduce). That node asks all nodes with chunks for the rows of its partition
// (kindShare). Each of them runs the operators below the shuffle once.
const (
	kindReduce = "reduce" // a reduceRequest; the response consists of batches
	kindShare  = "share"  // a shareRequest; the response consists of batches
)

// partitionRequest is what both requests have.
type partitionRequest struct {
	Session string // the same for all partitions that run together
	Parts   int    // number of partitions of the keys
	Wanted  []int  // the partitions that run together
	Part    int    // the partition that this request is for
	Plan    []byte // the encoded fragment

	// Ranges cuts the values of the only key, an INT, into partitions. Without it, their hashes do.
	Ranges *struct {
		From  []int64 // where each range but the first begins, in ascending order
		Parts []int   // the partition of each range; NULL is in the first
	} `json:",omitempty"`
}

// reduceRequest asks for the rows of a fragment for one partition of the keys.
type reduceRequest struct {
	partitionRequest
	From [][]struct {
		Node   string
		Chunks []int
	} // for each shuffle; the build side of a join comes last
}

// shareRequest asks for those rows of a fragment, over some chunks, whose keys fall into one
// partition.
type shareRequest struct {
	partitionRequest
	Keys   []int // columns of the fragment's rows
	Chunks []int
	Slow   bool // tells older nodes that some partitions may be requested much later than others
}

// errUnshared means that a node could not share its rows with all partitions that wanted them. The
// coordinator tries again, and blames no node.
var errUnshared = errors.New("not all nodes took part in a shuffle")

func init() { cluster.RegisterError("unshared", errUnshared) }

func (r *Runner) reduceRequested(ctx context.Context, request []byte, out func([]byte) error) error {
	var q reduceRequest
	if err := cluster.Decode(request, &q); err != nil {
		return err
	}
	tables := r.newFragmentTables()
	defer tables.release()
	n, err := fragment.Decode(q.Plan, tables.resolver(ctx))
	if err != nil {
		return err
	}
	shuffles := slices.DeleteFunc(plan.Leaves[*plan.Exchange](n), func(x *plan.Exchange) bool { return x.Input == nil })
	if len(shuffles) == 0 || len(shuffles) != len(q.From) {
		return cluster.ErrGarbled
	}
	if leaf(shuffles[0].Input) != firstScan(n) {
		slices.Reverse(shuffles)
	}
	o := r.workerOptions(ctx)
	ins, err := r.takeShares(ctx, q, shuffles, &o)
	defer ins.close()
	if err != nil {
		return err
	}
	return answer(ctx, n, o, out)
}

// takeShares gets the rows of a partition from all nodes at the same time, because each of them
// waits for all partitions. It sets o.Inputs. The result must be closed, also after an error.
func (r *Runner) takeShares(ctx context.Context, q reduceRequest, shuffles []*plan.Exchange, o *exec.Options) (all inputs, _ error) {
	o.Inputs = map[*plan.Exchange]exec.Input{}
	g, taking := task.WithContext(ctx)
	for i, x := range shuffles {
		in := r.newInput(readerOf(ctx, x.Input), len(q.From[i]), *o)
		all, o.Inputs[x] = append(all, in), in
		for k, from := range q.From[i] {
			g.Go(func() (err error) {
				share := shareRequest{q.partitionRequest, x.Keys, from.Chunks, i < len(shuffles)-1}
				share.Session = fmt.Sprint(q.Session, i)
				if share.Plan, err = fragment.Encode(x.Input); err != nil {
					return err
				}
				return blame(taking, from.Node, r.takeShare(taking, from.Node, share, in, k))
			})
		}
	}
	if err := g.Wait(); err != nil {
		return all, err
	}
	for _, in := range all {
		in.index(false)
	}
	return all, nil
}

// takeShare receives source k of an input from a node.
func (r *Runner) takeShare(ctx context.Context, node string, q shareRequest, in *input, k int) (err error) {
	end := in.reader
	take := func(block []byte) (err error) {
		if rowsIn(block) == 0 || end.ended {
			_, err = end.read(block)
			return err
		}
		end.blocks++
		return in.receive(k, block)
	}
	if node == r.Node.ID() {
		err = r.share(ctx, q, take)
	} else {
		err = r.Node.Fetch(ctx, cluster.Member{ID: node}, kindShare, cluster.Encode(q), take)
	}
	if err != nil {
		return err
	}
	return end.close()
}

// shares has a *sharing for each session.
type shares = sync.Map

// sharing is a fragment whose rows this node shares.
type sharing struct {
	left   atomic.Int64  // the wanted partitions that have not been sent
	served chan struct{} // closed when there are none

	ran  chan struct{} // closed when the following are set
	rows *output
	err  error
}

func (r *Runner) shareRequested(ctx context.Context, request []byte, out func([]byte) error) error {
	var q shareRequest
	if err := cluster.Decode(request, &q); err != nil {
		return err
	}
	return r.share(ctx, q, out)
}

// share sends the rows of a partition to out. The first request of a session runs the fragment, and
// stays open until all partitions have their rows. So these are freed if the query ends before.
func (r *Runner) share(ctx context.Context, q shareRequest, out func([]byte) error) error {
	if q.Parts > maxNodes || q.Part < 0 || q.Part >= q.Parts || !slices.Contains(q.Wanted, q.Part) {
		return cluster.ErrGarbled
	}
	sh := &sharing{served: make(chan struct{}), ran: make(chan struct{})}
	sh.left.Store(int64(len(q.Wanted)))
	if first, ok := r.shares.LoadOrStore(q.Session, sh); ok {
		return first.(*sharing).send(ctx, q.Part, out)
	}
	defer r.shares.Delete(q.Session)
	sh.rows = r.newOutput(r.workerOptions(ctx), q.Parts)
	defer sh.rows.close()
	sh.err = task.Run(func() error { return r.partition(ctx, q, sh.rows) })
	if ctx.Err() != nil {
		sh.err = errUnshared
	}
	close(sh.ran)
	if err := sh.send(ctx, q.Part, out); err != nil {
		return err
	}
	select {
	case <-sh.served:
		return nil
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

// send waits for the fragment, and sends the rows of a partition to out.
func (sh *sharing) send(ctx context.Context, part int, out func([]byte) error) error {
	defer func() {
		if sh.left.Add(-1) == 0 {
			close(sh.served)
		}
	}()
	select {
	case <-sh.ran:
	case <-ctx.Done():
	}
	if err := context.Cause(ctx); err != nil {
		return err
	}
	if sh.err != nil {
		return sh.err
	}
	switch err := sh.rows.send(part, true, out); {
	case errors.Is(err, errGone):
		return errUnshared
	case err != nil:
		return err
	}
	return out(endBlock(uint64(len(sh.rows.blocks(part)))))
}

// partition runs the fragment of a request, and adds its rows to their partitions.
func (r *Runner) partition(ctx context.Context, q shareRequest, to *output) error {
	tables := r.newFragmentTables()
	defer tables.release()
	n, o, err := tables.open(ctx, append(appendChunks(q.Chunks), q.Plan...), nil)
	if err != nil {
		return err
	}
	fields := n.Fields()
	s := &fragment.Stage{Plan: n, Width: len(fields), Routing: fragment.ByHash{Keys: q.Keys}}
	if len(q.Keys) == 0 || slices.Min(q.Keys) < 0 || slices.Max(q.Keys) >= len(fields) {
		return cluster.ErrGarbled
	}
	if by := q.Ranges; by != nil {
		if fields[q.Keys[0]].Type != column.Int || len(by.Parts) != len(by.From)+1 || !slices.IsSorted(by.From) || slices.Min(by.Parts) < 0 || slices.Max(by.Parts) >= q.Parts {
			return cluster.ErrGarbled
		}
		s.Routing = fragment.ByRanges{Keys: q.Keys, Placement: &plan.Placement{From: by.From, Nodes: slices.Collect(slices.Chunk(by.Parts, 1))}}
	}
	dicts, err := tableDicts(ctx, leaf(n))
	if err != nil {
		return err
	}
	return scatter(ctx, s, o, dicts, false, to)
}
