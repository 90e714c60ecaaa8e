package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"regexp"
	"strconv"
	"time"

	"golang.org/x/sys/unix"
)

// A usage is what a statement costs a group of nodes.
type usage struct {
	took, busiest, all time.Duration   // wall time; CPU time of the busiest node, and of all
	sent               int64           // see sentBytes
	each               []time.Duration // CPU time of each node
	client             time.Duration   // CPU time of this process
	answer             *answer
}

// least returns u with the lesser of each figure of two runs.
func (u usage) least(v usage) usage {
	u.took, u.busiest, u.all = min(u.took, v.took), min(u.busiest, v.busiest), min(u.all, v.all)
	u.sent, u.client = min(u.sent, v.sent), min(u.client, v.client)
	for i := range v.each {
		u.each[i] = min(u.each[i], v.each[i])
	}
	return u
}

// use measures f. Files get a new time first, so that no node answers from its cache.
func (n *nodes) use(f func() error) (u usage, err error) {
	for _, d := range n.files {
		if err := os.Chtimes(d.File, time.Time{}, time.Now()); err != nil {
			return u, err
		}
	}
	if len(n.files) > 0 {
		time.Sleep(time.Second / 10) // nodes do not share a file that has just changed
	}
	var before []time.Duration
	for _, p := range n.list {
		before = append(before, p.cpu())
	}
	sent, client, start := sentBytes(), cpuOf(os.Getpid()), time.Now()
	err = f()
	u.took, u.client, u.sent = time.Since(start), cpuOf(os.Getpid())-client, sentBytes()-sent
	for i, p := range n.list {
		used := p.cpu() - before[i]
		u.busiest, u.all, u.each = max(u.busiest, used), u.all+used, append(u.each, used)
	}
	return u, err
}

// useUntilIdle is use with the processor time of the work that f leaves for later, up to the first
// period of idle in which the nodes do little more than send heartbeats.
func (n *nodes) useUntilIdle(ctx context.Context, idle time.Duration, f func() error) (usage, error) {
	u, err := n.use(f)
	for deadline := time.Now().Add(time.Minute); err == nil && idle > 0; {
		var later usage
		later, err = n.use(func() error {
			time.Sleep(idle)
			return ctx.Err()
		})
		if later.busiest <= idle/50 {
			break
		}
		u.all += later.all
		for i, used := range later.each {
			u.each[i] += used
			u.busiest = max(u.busiest, u.each[i])
		}
		if time.Now().After(deadline) {
			err = fmt.Errorf("%s: still busy after a minute", n.name)
		}
	}
	return u, err
}

// cpu returns the processor time that a node has used.
func (p *process) cpu() time.Duration { return cpuOf(p.process.Process.Pid) }

func cpuOf(pid int) time.Duration {
	const exact = 2 // selects the scheduler's CPU clock of a process: see clock_getcpuclockid(3)
	var t unix.Timespec
	_ = unix.ClockGettime(int32(^pid<<3|exact), &t) // the query fails anyway if the process has died
	return time.Duration(t.Nano())
}

// measure returns the answer of a first run of q, and the least of each figure in that and further
// runs. A q with a Check makes the table "made".
func (n *nodes) measure(ctx context.Context, q query, runs int) (usage, error) {
	best, err := measureInTurns(ctx, q, runs, 0, n)
	return best[0], err
}

// measureInTurns is measure for several groups of nodes. They take turns, so that a machine whose
// speed drifts is as fast for each. It stops when the first group takes less than the time above.
func measureInTurns(ctx context.Context, q query, runs int, above time.Duration, groups ...*nodes) ([]usage, error) {
	best := make([]usage, len(groups))
	for run := 0; run <= runs; run++ {
		for i, n := range groups {
			u, err := n.runOnce(ctx, q, run == 0)
			if run > 0 {
				u = best[i].least(u)
			}
			best[i] = u
			if err != nil || best[0].busiest < above {
				return best, err
			}
		}
		if run == 0 && best[0].all < 20*time.Millisecond {
			runs *= 20 // a short query needs many runs for one to be undisturbed
		}
	}
	return best, nil
}

// runOnce measures one run of q. Only the first run reads the answer.
func (n *nodes) runOnce(ctx context.Context, q query, first bool) (u usage, err error) {
	if q.Check != "" {
		const undo = "DROP TABLE IF EXISTS made"
		if err := n.Run(ctx, undo); err != nil { // an interrupt may have left the table
			return u, err
		}
		defer func() { err = errors.Join(err, n.Run(ctx, undo)) }()
	}
	if !first {
		return n.use(func() error { return n.Run(ctx, q.SQL) })
	}
	var a *answer
	u, err = n.use(func() (err error) { a, err = read(ctx, n, q.SQL, false); return err })
	if err == nil && q.Check != "" {
		a, err = read(ctx, n, q.Check, true)
	}
	u.answer = a
	return u, err
}

// An analysis sums up EXPLAIN ANALYZE.
type analysis struct {
	stages  time.Duration // the sum of the times of each stage's busiest node
	spilled float64       // MB
	memory  int64         // the most that any operator took
}

var (
	stageText   = regexp.MustCompile(`stage \d+: [^;]*?([\d.]+) ms on the busiest`)
	spilledText = regexp.MustCompile(`([\d.]+) MB to disk`)
)

func (n *nodes) analyze(ctx context.Context, sql string) (analysis, error) {
	a := &answer{}
	_, err := n.use(func() (err error) { a, err = read(ctx, n, "EXPLAIN ANALYZE "+sql, false); return err })
	return analysisOf(a.Kept), err
}

func analysisOf(rows [][]any) (a analysis) {
	seen := map[string]bool{} // a stage may have several readers
	for _, row := range rows {
		text, _ := row[0].(string)
		for _, m := range stageText.FindAllStringSubmatch(text, -1) {
			d, _ := time.ParseDuration(m[1] + "ms")
			if !seen[m[0]] {
				a.stages, seen[m[0]] = a.stages+d, true
			}
		}
		for _, m := range spilledText.FindAllStringSubmatch(text, -1) {
			megabytes, _ := strconv.ParseFloat(m[1], 64)
			a.spilled += megabytes
		}
		memory, _ := row[len(row)-1].(int64)
		a.memory = max(a.memory, memory)
	}
	return a
}
