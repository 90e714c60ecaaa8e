//go:build unix

package chaos

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"sync"
	"text/tabwriter"
	"time"
)

// report says how statements fared in each kind of phase.
type report struct {
	c *chaos

	mu     sync.Mutex
	phases []*phase
	count  int            // statements
	slow   []string       // the slowest ones first
	errs   map[string]int // messages, without numbers
}

// phase is the time between two events, such as the death of a node and its return.
type phase struct {
	name  string
	at    time.Time
	nodes []*node // those it happens to

	// Times from the beginning of the phase until queries and changes worked again, until the last
	// answer from the time before, and until all nodes agreed; the last is negative if nobody asked.
	queries, changes, old, agreed time.Duration
}

func newReport(c *chaos) *report { return &report{c: c, errs: map[string]int{}} }

func (r *report) begin(name string, nodes []*node) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.phases = append(r.phases, &phase{name: name, at: time.Now(), nodes: nodes, agreed: -1})
}

// phase returns the current phase.
func (r *report) phase() *phase {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.phases[len(r.phases)-1]
}

// slowTime is how long a statement may take before it counts as disturbed.
const slowTime = time.Second

// ended notes a statement.
func (r *report) ended(n *node, text string, changes bool, begun time.Time, took time.Duration, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.count++
	p := r.phases[len(r.phases)-1]
	if took > slowTime {
		r.slow = append(r.slow, fmt.Sprintf("%6.2f s  %s at %s while %s: %v", took.Seconds(), text, n.name, p.name, err))
		slices.SortFunc(r.slow, func(a, b string) int { return strings.Compare(b, a) })
		r.slow = r.slow[:min(len(r.slow), 10)]
	}
	if err != nil {
		r.errs[p.name+": "+withoutNumbers(err.Error())]++
		if p.name == quiet && begun.After(p.at) {
			r.c.wrong("%s fails at %s although nothing is wrong: %v", text, n.name, err)
		}
	}
	if (err != nil || took > slowTime) && !slices.Contains(p.nodes, n) {
		if changes {
			p.changes = time.Since(p.at)
		} else {
			p.queries = time.Since(p.at)
		}
	}
}

// withoutNumbers returns a message in which all numbers are 0, so that equal ones can be counted.
func withoutNumbers(s string) string {
	return regexp.MustCompile(`[0-9]+`).ReplaceAllString(s, "0")
}

// old notes an answer from the time before an acknowledged change.
func (r *report) old(begun time.Time) {
	p := r.phase()
	r.mu.Lock()
	defer r.mu.Unlock()
	p.old = max(p.old, begun.Sub(p.at))
}

// agreed notes that all nodes agree.
func (r *report) agreed() {
	p := r.phase()
	p.agreed = time.Since(p.at)
}

// print prints the report.
func (r *report) print() {
	r.mu.Lock()
	defer r.mu.Unlock()
	kinds := map[string][]*phase{}
	for _, p := range r.phases {
		kinds[p.name] = append(kinds[p.name], p)
	}
	var b strings.Builder
	w := tabwriter.NewWriter(&b, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, "seconds after the event (median, worst)\ttimes\tqueries work\tchanges work\tno old answers\tall agree")
	for _, name := range slices.Sorted(maps.Keys(kinds)) {
		ps := kinds[name]
		fmt.Fprintf(w, "%s\t%d", name, len(ps))
		for _, of := range []func(*phase) time.Duration{
			func(p *phase) time.Duration { return p.queries }, func(p *phase) time.Duration { return p.changes },
			func(p *phase) time.Duration { return p.old }, func(p *phase) time.Duration { return p.agreed },
		} {
			var times []float64
			for _, p := range ps {
				if d := of(p); d >= 0 {
					times = append(times, d.Seconds())
				}
			}
			if len(times) == 0 {
				fmt.Fprint(w, "\t-")
				continue
			}
			slices.Sort(times)
			fmt.Fprintf(w, "\t%.1f  %.1f", times[(len(times)-1)/2], times[len(times)-1])
		}
		fmt.Fprintln(w)
	}
	w.Flush()
	r.c.t.Logf("%d statements\n%s\nslowest:\n%s\n", r.count, b.String(), strings.Join(r.slow, "\n"))
	messages := slices.SortedFunc(maps.Keys(r.errs), func(a, b string) int { return r.errs[b] - r.errs[a] })
	b.Reset()
	for _, m := range messages[:min(len(messages), 20)] {
		fmt.Fprintf(&b, "%5d  %.300s\n", r.errs[m], m)
	}
	r.c.t.Logf("errors:\n%s", b.String())
}
