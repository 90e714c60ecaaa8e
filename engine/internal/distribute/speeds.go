package distribute

import (
	"cmp"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/internal/sorting"
)

// maxSlowdown is the most that a node's share is divided by.
const maxSlowdown = 8

// slowdowns has the power of two by which the share of each slow node is divided. The keys are ids.
// The steps are coarse, so that noise does not move chunks away from warm caches.
type slowdowns map[string]int

func (s slowdowns) of(node string) int { return max(s[node], 1) }

// weights returns the relative shares of nodes, or nil if none is slow.
func (s slowdowns) weights(nodes []cluster.Member) (weights []int) {
	if len(s) == 0 {
		return nil
	}
	for _, m := range nodes {
		weights = append(weights, maxSlowdown/s.of(m.ID))
	}
	return weights
}

// speeds remembers which nodes have been slow in the scans that this one has coordinated.
type speeds struct {
	mu   sync.Mutex
	lags map[string]float64 // a moving average of the time beyond a typical node's, as its multiple
}

const (
	maxLag   = 11                     // the limit of a sample, so that one pause makes no node slow
	minLate  = 10 * time.Millisecond  // less may be the network or the scheduler
	veryLate = 500 * time.Millisecond // such a sample counts more
)

// factorFor returns how many times as long as a typical node one must take to get a slowdown. Too
// small a share costs the others little, but too large a one holds them all up.
func factorFor(slowdown int) float64 { return max(2.5, 0.75*float64(slowdown)) }

// slowdowns returns those for the next query.
func (s *speeds) slowdowns() slowdowns {
	s.mu.Lock()
	defer s.mu.Unlock()
	all := slowdowns{}
	for node, lag := range s.lags {
		for all.of(node) < maxSlowdown && 1+lag >= factorFor(2*all.of(node)) {
			all[node] = 2 * all.of(node)
		}
	}
	return all
}

// timing is how long a node took for its part of a scan.
type timing struct {
	node           string
	assigned, read int // rows
	took           time.Duration
}

// record compares parts that began together, and were assigned by some slowdowns.
func (s *speeds) record(parts []timing, used slowdowns) {
	parts = slices.DeleteFunc(parts, func(p timing) bool { return p.read < localRows || p.took <= 0 })
	if len(parts) == 0 {
		return
	}
	perRow := func(p timing) float64 { return float64(p.took) / float64(p.read) }
	sorting.Sort(parts, func(a, b timing) int { return cmp.Compare(perRow(a), perRow(b)) })
	typical := parts[(len(parts)-1)/2]
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.lags == nil {
		s.lags = map[string]float64{}
	}
	for node := range s.lags { // a node that gets no work any more must get another chance
		s.lags[node] *= 63.0 / 64
	}
	for _, p := range parts {
		// Some costs are fixed, so a part that is smaller by chance need not be faster.
		due := max(p.assigned, typical.assigned*used.of(typical.node)/used.of(p.node))
		expected := perRow(typical) * float64(due) * float64(p.read) / float64(p.assigned)
		late, lag, weight := p.took-time.Duration(expected), 0.0, 1.0/8
		if late >= minLate {
			lag = min(float64(late)/expected, maxLag)
		}
		if p.read == p.assigned && p.took < typical.took+minLate { // it may manage the next larger share
			lag = min(lag, float64(0.9*factorFor(used.of(p.node)))-1)
		}
		if late >= veryLate {
			weight = 1.0 / 4
		}
		s.lags[p.node] += float64(weight * (lag - s.lags[p.node]))
	}
	maps.DeleteFunc(s.lags, func(_ string, lag float64) bool { return lag < 0.01 })
}

// AssumeSlow is for tests. It lets r remember a node as very slow.
func (r *Runner) AssumeSlow(node string) {
	r.speeds.mu.Lock()
	defer r.speeds.mu.Unlock()
	r.speeds.lags = map[string]float64{node: maxLag}
}
