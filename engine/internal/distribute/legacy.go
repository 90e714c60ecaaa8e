package distribute

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/fragment"
	"github.com/eau2db/eau2/engine/internal/loss"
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

// reduceRequest asks for the rows of a fragment for one partition of the keys.
type reduceRequest struct {
	Session string  // the same for all partitions that run together
	Parts   int     // number of partitions of the keys
	Wanted  []int   // the partitions that run together
	Part    int     // the partition that this request is for
	Ranges  *ranges `json:",omitempty"`
	Plan    []byte  // the encoded fragment
	From    [][]struct {
		Node   string
		Chunks []int
	} // for each shuffle; the build side of a join comes last
	Marks *fragment.Marks `json:",omitempty"`
}

// shareRequest asks for those rows of a fragment, over some chunks, whose keys fall into one
// partition.
type shareRequest struct {
	Session string
	Parts   int
	Wanted  []int
	Part    int
	Keys    []int   // columns of the fragment's rows
	Ranges  *ranges `json:",omitempty"`
	Chunks  []int
	Plan    []byte
	Slow    bool            // some partitions may be requested much later than others
	Marks   *fragment.Marks `json:",omitempty"`
}

// wantsLosses reports whether the response should end with the losses of the fragment. Only one
// partition gets them, so they count once.
func (q shareRequest) wantsLosses() bool { return q.Marks != nil && q.Part == 0 }

// ranges cuts the values of the only key of a shuffle, an INT, into partitions.
type ranges struct {
	From  []int64 // where each range but the first begins, in ascending order
	Parts []int   // the partition of each range; NULL is in the first
}

// errUnshared means that a node could not share its rows with all partitions that wanted them.
var errUnshared = errors.New("not all nodes took part in a shuffle")

func init() { cluster.RegisterError("unshared", errUnshared) }

func (r *Runner) reduceRequested(ctx context.Context, request []byte, out func([]byte) error) error {
	var q reduceRequest
	if err := cluster.Decode(request, &q); err != nil {
		return err
	}
	tables := r.newFragmentTables()
	defer tables.release()
	n, err := fragment.DecodeMarked(q.Plan, q.Marks, tables.resolver(ctx))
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
	return counting(ctx, q.Marks, out, func(ctx context.Context) error {
		o := r.workerOptions(ctx)
		ins, err := r.takeShares(ctx, q, shuffles, &o)
		defer ins.close()
		if err != nil {
			return err
		}
		return answer(ctx, n, o, out)
	})
}

// takeShares gets the rows of a partition from all nodes at the same time, because older ones begin
// only when all have asked. It sets o.Inputs. The result must be closed, also after an error.
func (r *Runner) takeShares(ctx context.Context, q reduceRequest, shuffles []*plan.Exchange, o *exec.Options) (all inputs, _ error) {
	o.Inputs = map[*plan.Exchange]exec.Input{}
	losses := make([]loss.Tally, len(shuffles))
	g, taking := task.WithContext(ctx)
	for i, x := range shuffles {
		in := r.newInput(readerOf(ctx, x.Input), len(q.From[i]), *o)
		all, o.Inputs[x] = append(all, in), in
		text, marks, err := fragment.EncodeMarked(x.Input)
		for k, from := range q.From[i] {
			share := shareRequest{fmt.Sprint(q.Session, i), q.Parts, q.Wanted, q.Part, x.Keys, q.Ranges, from.Chunks, text, i < len(shuffles)-1, nil}
			if q.Marks != nil {
				share.Marks = marks
			}
			g.Go(func() error {
				if err != nil {
					return err
				}
				return blame(taking, from.Node, r.takeShare(taking, from.Node, share, in, k, &losses[i]))
			})
		}
	}
	if err := g.Wait(); err != nil {
		return all, err
	}
	for i, in := range all {
		in.index(false)
		for _, l := range losses[i].Take() {
			l.Repeated = true // they are about the rows of all partitions
			loss.From(ctx).Merge(l)
		}
	}
	return all, nil
}

// takeShare receives source k of an input from a node.
func (r *Runner) takeShare(ctx context.Context, node string, q shareRequest, in *input, k int, losses *loss.Tally) (err error) {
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
	if err == nil {
		err = end.close()
	}
	if err == nil && q.wantsLosses() {
		end.sumLosses(losses)
	}
	return err
}

// All wanted partitions must be requested within shareTimeout, or slowShareTimeout if they are slow.
const shareTimeout, slowShareTimeout = 10 * time.Second, time.Hour

// shares holds the fragments whose rows this node shares, by session.
type shares struct {
	mu   sync.Mutex
	open map[string]*sharing
}

// sharing is a fragment whose rows this node shares.
type sharing struct {
	ctx    context.Context
	cancel context.CancelCauseFunc
	late   *time.Timer // ends the sharing if a partition is not requested in time
	asked  int         // requests that have come; guarded by the mutex of shares
	served int         // and that have ended

	ran    chan struct{} // closed when the following are set
	rows   *output
	losses loss.Tally
	err    error
}

func (r *Runner) shareRequested(ctx context.Context, request []byte, out func([]byte) error) error {
	var q shareRequest
	if err := cluster.Decode(request, &q); err != nil {
		return err
	}
	return r.share(ctx, q, out)
}

// share sends the rows of a partition to out.
func (r *Runner) share(ctx context.Context, q shareRequest, out func([]byte) error) (err error) {
	if q.Parts > maxNodes || q.Part < 0 || q.Part >= q.Parts {
		return cluster.ErrGarbled
	}
	sh, err := r.joinSharing(ctx, q)
	if err != nil {
		return err
	}
	defer func() {
		r.shares.mu.Lock()
		defer r.shares.mu.Unlock()
		if sh.served++; sh.served == len(q.Wanted) || err != nil && sh.err == nil {
			sh.cancel(errUnshared) // the other nodes should not blame this one
		}
	}()
	select {
	case <-sh.ran:
	case <-ctx.Done():
		sh.cancel(errUnshared)
		<-sh.ran
	}
	if err = sh.err; err == nil {
		err = sh.rows.send(q.Part, true, out)
	}
	if err != nil && sh.ctx.Err() != nil {
		return context.Cause(sh.ctx)
	}
	if err == nil {
		err = out(endBlock(uint64(len(sh.rows.blocks(q.Part)))))
	}
	if err == nil && q.wantsLosses() {
		err = out(lossBlock(sh.losses.Take()))
	}
	return err
}

// joinSharing adds a request for a partition. The first one starts the fragment.
func (r *Runner) joinSharing(ctx context.Context, q shareRequest) (*sharing, error) {
	all := &r.shares
	all.mu.Lock()
	defer all.mu.Unlock()
	sh := all.open[q.Session]
	if sh == nil {
		runs, end, err := r.Begin(context.WithoutCancel(ctx)) // it must not end with the first request
		if err != nil {
			return nil, err
		}
		sh = &sharing{ran: make(chan struct{})}
		sh.ctx, sh.cancel = context.WithCancelCause(loss.With(runs, &sh.losses))
		within := shareTimeout
		if q.Slow {
			within = slowShareTimeout
		}
		sh.late = time.AfterFunc(within, func() { sh.cancel(fmt.Errorf("%w: not all parts were asked for in time", errUnshared)) })
		if all.open == nil {
			all.open = map[string]*sharing{}
		}
		all.open[q.Session] = sh
		go func() {
			defer end()
			sh.err = task.Run(func() error { return sh.run(r, q) })
			close(sh.ran)
			<-sh.ctx.Done()
			sh.late.Stop()
			sh.rows.close()
			all.mu.Lock()
			defer all.mu.Unlock()
			delete(all.open, q.Session)
		}()
	}
	if sh.asked++; sh.asked == len(q.Wanted) {
		sh.late.Stop()
	}
	return sh, nil
}

// run runs the fragment, and partitions its rows.
func (sh *sharing) run(r *Runner, q shareRequest) error {
	tables := r.newFragmentTables()
	defer tables.release()
	n, o, err := tables.open(sh.ctx, append(appendChunks(q.Chunks), q.Plan...), q.Marks)
	if err != nil {
		return err
	}
	fields := n.Fields()
	s := &fragment.Stage{Plan: n, Width: len(fields), Keys: q.Keys}
	if len(q.Keys) == 0 || slices.Min(q.Keys) < 0 || slices.Max(q.Keys) >= len(fields) {
		return cluster.ErrGarbled
	}
	if by := q.Ranges; by != nil {
		if fields[q.Keys[0]].Type != column.Int || len(by.Parts) != len(by.From)+1 || !slices.IsSorted(by.From) || slices.Min(by.Parts) < 0 || slices.Max(by.Parts) >= q.Parts {
			return cluster.ErrGarbled
		}
		s.Placement = &plan.Placement{From: by.From, Nodes: slices.Collect(slices.Chunk(by.Parts, 1))}
	}
	dicts, err := tableDicts(sh.ctx, leaf(n))
	if err != nil {
		return err
	}
	sh.rows = r.newOutput(o, q.Parts)
	return scatter(sh.ctx, s, o, dicts, sh.rows)
}
