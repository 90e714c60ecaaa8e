package distribute

import (
	"context"
	"crypto/sha256"
	"slices"
	"strings"
	"sync"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/distribute/fragment"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/optimize"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
)

// kindSample is the request to count the sample of a scan, in a fragment of AtData. The response is
// a sampleCount.
const kindSample = "sample"

// sampleCount has the rows of a sample, and those that pass its filter.
type sampleCount [2]int

// maxCachedResults limits the size of a resultCache.
const maxCachedResults = 1 << 12

// resultCache has results by the hash of their encoded plan, which names the versions of its
// tables.
type resultCache[T any] struct {
	mu  sync.Mutex
	all map[[sha256.Size]byte]T
}

// get returns the result of n. It calls run if it has none, and each time for a plan that cannot be
// encoded.
func (c *resultCache[T]) get(n plan.Node, run func() (T, error)) (T, error) {
	text, err := fragment.Encode(n)
	if err != nil {
		return run()
	}
	key := sha256.Sum256(text)
	c.mu.Lock()
	result, ok := c.all[key]
	c.mu.Unlock()
	if ok {
		return result, nil
	}
	if result, err = run(); err != nil {
		return result, err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.all)%maxCachedResults == 0 {
		c.all = map[[sha256.Size]byte]T{}
	}
	c.all[key] = result
	return result, nil
}

// OptimizerOptions returns the options with which the optimizer reads the data of a statement.
func (r *Runner) OptimizerOptions(ctx context.Context) optimize.Options {
	return optimize.Options{
		Sample: func(s *plan.Scan) (float64, bool) { return r.Sample(ctx, s) },
		Together: func(scans []*plan.Scan, sample func(int)) {
			exec.SampleTogether(ctx, r.workerOptions(ctx), scans, sample)
		},
		Read: func(n plan.Node) ([][]column.Value, bool) {
			rows, err := r.measured.get(n, func() ([][]column.Value, error) {
				return readRows(ctx, n, r.Options(ctx))
			})
			return rows, err == nil // the query itself will report the error
		},
	}
}

// readRows runs n, without warnings.
func readRows(ctx context.Context, n plan.Node, o exec.Options) (rows [][]column.Value, err error) {
	err = exec.InOrder(loss.With(ctx, nil), n, o, func(b *vector.Batch) error {
		for i := range b.Len() {
			row := make([]column.Value, b.Width())
			for c := range row {
				row[c] = b.Col(c).Value(i)
				row[c].Str = strings.Clone(row[c].Str) // it must not keep a chunk alive
			}
			rows = append(rows, row)
		}
		return nil
	})
	return rows, err
}

// Sample is an optimize.Sampler. The nodes that have the rows count them, so that a plan does not
// depend on its coordinator. If they cannot run the scan, it uses the chunks of this one.
func (r *Runner) Sample(ctx context.Context, s *plan.Scan) (part float64, ok bool) {
	return exec.Sample(s, func(s *plan.Scan) (rows, passed int) { // the query will report errors
		if shared(s) && r.Streams(s) {
			count, _ := r.samples.get(s, func() (sampleCount, error) { return r.sampleAtData(ctx, s) })
			return count[0], count[1]
		}
		t, stored := s.Table.(*cluster.Table)
		own := slices.DeleteFunc(slices.Clone(s.Chunks), func(c int) bool { return stored && !t.Has(c) })
		rows, passed, _ = exec.CountSample(ctx, s, own)
		return rows, passed
	})
}

func (r *Runner) sampleAtData(ctx context.Context, s *plan.Scan) (sum sampleCount, err error) {
	counts, err := atData(ctx, r, s, s, func(ctx context.Context, o exec.Options) (sampleCount, error) {
		rows, passed, err := exec.CountSample(ctx, s, o.Chunks[s])
		return sampleCount{rows, passed}, err
	}, func(ctx context.Context, node cluster.Member, request []byte) (count sampleCount, err error) {
		err = r.Node.Fetch(ctx, node, kindSample, request, func(b []byte) error { return cluster.Decode(b, &count) })
		return count, err
	})
	if err != nil {
		return sum, err
	}
	for _, c := range counts {
		sum = sampleCount{sum[0] + c[0], sum[1] + min(c[0], c[1])}
	}
	return sum, nil
}

func (r *Runner) sampleRequested(ctx context.Context, request []byte, out func([]byte) error) error {
	n, o, release, err := r.Open(ctx, request)
	if err != nil {
		return err
	}
	defer release()
	s, ok := n.(*plan.Scan)
	if !ok || s.Filter == nil || s.Rows() == 0 {
		return cluster.ErrGarbled
	}
	rows, passed, err := exec.CountSample(ctx, s, o.Chunks[s])
	if err != nil {
		return err
	}
	return out(cluster.Encode(sampleCount{rows, passed}))
}
