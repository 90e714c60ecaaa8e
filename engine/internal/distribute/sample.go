package distribute

import (
	"context"
	"crypto/sha256"
	"slices"
	"sync"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/fragment"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// kindSample is the request to count the sample of a scan, in a fragment of AtData. The response is
// a sampleCount.
const kindSample = "sample"

// sampleCount has the rows of a sample, and those that pass its filter.
type sampleCount [2]int

// maxCachedSamples limits the size of a sampleCache.
const maxCachedSamples = 1 << 12

// sampleCache has counts by the hash of the encoded scan, which names the version of its table.
type sampleCache struct {
	mu     sync.Mutex
	counts map[[sha256.Size]byte]sampleCount
}

// Sample is an optimize.Sampler. The nodes that have the rows count them, so that a plan does not depend
// on its coordinator. If they cannot run the scan, it uses the chunks of this one.
func (r *Runner) Sample(ctx context.Context, s *plan.Scan) (part float64, ok bool) {
	return exec.Sample(s, func(s *plan.Scan) (rows, passed int) { // the query will report errors
		if shared(s) && r.Streams(s) {
			count, _ := r.sampleAtData(ctx, s)
			return count[0], count[1]
		}
		t, stored := s.Table.(*cluster.Table)
		own := slices.DeleteFunc(slices.Clone(s.Chunks), func(c int) bool { return stored && !t.Has(c) })
		rows, passed, _ = exec.CountSample(ctx, s, own)
		return rows, passed
	})
}

func (r *Runner) sampleAtData(ctx context.Context, s *plan.Scan) (sum sampleCount, err error) {
	text, err := fragment.Encode(s)
	key, cache := sha256.Sum256(text), &r.samples
	cache.mu.Lock()
	sum, ok := cache.counts[key]
	cache.mu.Unlock()
	if ok || err != nil {
		return sum, err
	}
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
	cache.mu.Lock()
	defer cache.mu.Unlock()
	if len(cache.counts)%maxCachedSamples == 0 {
		cache.counts = map[[sha256.Size]byte]sampleCount{}
	}
	cache.counts[key] = sum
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
