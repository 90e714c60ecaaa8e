package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/eau2db/eau2/internal/tools/proctest"
)

// linkRate is that of each node, and of the client, in the suites whose names begin with gigabit.
const linkRate = "1gbit"

// A network is the private one in which the nodes run.
type network struct {
	world *proctest.World
	hosts []*proctest.Host
	err   error // the first failure of a command that configures it
}

// newNetwork returns the network of this process, or nil if it has none of its own.
func newNetwork() *network {
	if !proctest.InWorld() {
		return nil
	}
	n := &network{}
	n.world = proctest.NewWorld(n)
	return n
}

func (*network) Helper() {}

func (n *network) Fatalf(format string, args ...any) {
	n.err = cmp.Or(n.err, fmt.Errorf(format, args...))
}

// host returns the host of node i. Its link has linkRate, and so has that of this process.
func (n *network) host(i int) (*proctest.Host, error) {
	for len(n.hosts) <= i && n.err == nil {
		n.hosts = append(n.hosts, n.world.AddHost(n))
		n.world.Limit(n, linkRate)
	}
	if n.err != nil {
		return nil, n.err
	}
	return n.hosts[i], nil
}

// sentBytes returns what all processes have sent over loopback, and into the bridge of a network.
func sentBytes() (sent int64) {
	text, _ := os.ReadFile("/proc/self/net/dev")
	for line := range strings.Lines(string(text)) {
		name, counters, _ := strings.Cut(strings.TrimSpace(line), ":")
		var received, transmitted, other int64
		_, _ = fmt.Sscan(counters, &received, &other, &other, &other, &other, &other, &other, &other, &transmitted) // 0 in the header
		if name == "lo" || name == "world" {
			sent += transmitted
		} else if proctest.InWorld() {
			sent += received
		}
	}
	return sent
}

// overLinks reports the bytes and the wall time of the statements in a cluster with slow links,
// beside those in one of the baseline.
func (r *nodesReport) overLinks(ctx context.Context) (err error) {
	o := r.options
	if o.network == nil {
		r.result("skipped: it needs network namespaces, and the programs unshare, nsenter, ip and tc")
		return nil
	}
	tables, err := r.source.tables(ctx, o)
	if err == nil {
		r.many, err = r.open(ctx, o.nodes, nodeSetup{limited: true})
	}
	groups := []*nodes{r.many}
	if err == nil && o.baseline != "" {
		r.baseline, err = r.open(ctx, o.nodes, nodeSetup{limited: true, baseline: true})
		groups = append(groups, r.baseline)
	}
	if err != nil {
		return err
	}
	var sent [2]int64
	var took [2]time.Duration
	t := newTable(r.out, len("tpch22"), "", "MB sent", "baseline", "clock ms", "baseline", "CPU ms of all", "baseline")
	for _, q := range r.queries {
		var best []usage
		if q.Check == "" {
			best, err = measureInTurns(ctx, q, o.runs, 0, groups...)
		} else {
			q.SQL = strings.ReplaceAll(q.SQL, "$big", tables[0].SoR)
			best, err = o.writeInTurns(ctx, q, groups...)
		}
		if err == nil {
			err = best[len(best)-1].answer.differs(best[0].answer, 0)
		}
		if err != nil {
			return errors.Join(errors.New(q.Name), err)
		}
		cells := make([]string, 6)
		for i, u := range best {
			sent[i], took[i] = sent[i]+u.sent, took[i]+u.took
			cells[i], cells[2+i], cells[4+i] = fmt.Sprintf("%.2f", float64(u.sent)/1e6), milliseconds(u.took), milliseconds(u.all)
		}
		t.row(append([]string{q.Name}, cells...)...)
	}
	fmt.Fprintln(r.out)
	share := ""
	if r.baseline != nil {
		share = fmt.Sprintf(", **%.2f** times the baseline's %.0f MB", float64(sent[0])/float64(sent[1]), float64(sent[1])/1e6)
	}
	r.result("sends %.0f MB%s", float64(sent[0])/1e6, share)
	r.result("takes %s", besideBaseline(took[0], took[1]))
	return nil
}
