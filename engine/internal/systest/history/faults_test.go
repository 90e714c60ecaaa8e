//go:build unix

package history

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/eau2db/eau2/internal/tools/proctest"
)

// fault is a kind of fault, under its name in -faults.
type fault string

const (
	kill         fault = "kill"
	killMajority fault = "kill-majority"
	pauseNode    fault = "pause"
	cut          fault = "cut"
	cutLink      fault = "link"
	fullDisk     fault = "disk"
	join         fault = "join"
	leave        fault = "leave"
	hangingDisk  fault = "hang"
	flap         fault = "flap"

	startFull    fault = "start-full"
	wrongClock   fault = "clock"
	restart      fault = "restart"
	restartFull  fault = "restart-full"
	restartImage fault = "restart-image"

	oldImage       fault = "old-image"
	emptyDisk      fault = "empty-disk"
	forget         fault = "forget"
	forgetMajority fault = "forget-majority"
	loseNode       fault = "lose"
	leaveDegraded  fault = "leave-degraded"
	splitDDL       fault = "split-ddl"
)

var (
	// mistakes are the faults of an operator. Each begins in a healthy cluster.
	mistakes = []fault{oldImage, emptyDisk, forget, forgetMajority, loseNode, leaveDegraded, splitDDL}
	// scenarios are the faults that check their own effects, and so have an episode to themselves.
	scenarios = []fault{startFull, wrongClock, restart, restartFull, restartImage}
	// slowFaults take too long for the first pass.
	slowFaults = append([]fault{hangingDisk, flap}, scenarios...)
	allFaults  = slices.Concat([]fault{kill, killMajority, pauseNode, cut, cutLink, fullDisk, join, leave}, mistakes, slowFaults)
)

func (f fault) isMistake() bool { return slices.Contains(mistakes, f) }

func (f fault) isScenario() bool { return slices.Contains(scenarios, f) }

func (f fault) isSlow() bool { return slices.Contains(slowFaults, f) }

func (f fault) fillsDisk() bool { return f == fullDisk || f == startFull || f == restartFull }

// obstacle returns why this process cannot inject f into a program, or nil.
func (f fault) obstacle(program string) error {
	switch {
	case f == hangingDisk:
		return proctest.CanHoldSyncs()
	case f == wrongClock:
		return proctest.CanShiftClock(program)
	case (f == cut || f == cutLink || f.fillsDisk()) && !proctest.InWorld():
		return errors.New("it needs namespaces")
	}
	return nil
}

// chosenFaults returns the kinds of -faults that this process can inject.
func chosenFaults(t *testing.T, program string) (kinds []fault) {
	switch {
	case *faultNames == "none":
	case *faultNames == "all", *faultNames == "" && !testing.Short():
		kinds = slices.Clone(allFaults)
	case *faultNames == "mistakes":
		kinds = slices.Clone(mistakes)
	case *faultNames == "sick":
		kinds = append([]fault{fullDisk}, slowFaults...)
	case *faultNames == "":
		kinds = []fault{kill}
	default:
		for name := range strings.SplitSeq(*faultNames, ",") {
			if !slices.Contains(allFaults, fault(name)) {
				t.Fatalf("-faults: %q is not one of %s", name, allFaults)
			}
			kinds = append(kinds, fault(name))
		}
	}
	return slices.DeleteFunc(kinds, func(f fault) bool {
		err := f.obstacle(program)
		if err != nil {
			t.Logf("the fault %s is left out: %v", f, err)
		}
		return err != nil
	})
}

// episode is a time in which one fault, or several at once, disturb the nodes.
type episode struct {
	faults   []fault
	hold     time.Duration // after the start of each fault
	scenario bool          // its only fault checks its own effects
}

// holds are the limits of episode.hold: too short for the other nodes to notice, enough for an
// election, and enough to declare a node dead.
var holds = []time.Duration{time.Second, 5 * time.Second, 5 * time.Second, 12 * time.Second}

// voterTimeout is enough for the others to replace a dead voter, and to begin the repair.
const voterTimeout = 45 * time.Second

// planFaults returns the episodes of a round. If brief, the round takes only seconds longer.
func (r *run) planFaults(random *rand.Rand, m *mix, brief bool) (plan []episode) {
	oneOf := func(kinds []fault) fault { return kinds[random.IntN(len(kinds))] }
	prefersKill := m.large && slices.Contains(r.kinds, kill)
	switch {
	case r.size == 1 && slices.Contains(r.kinds, kill):
		return slices.Repeat([]episode{{faults: []fault{kill}}}, m.kills)
	case r.size == 1, len(r.kinds) == 0, m.undisturbed, m.kills == 0 && (brief || random.IntN(3) == 0):
		return nil
	case brief && prefersKill:
		return []episode{{faults: []fault{kill}}}
	case brief:
		f := oneOf(slices.DeleteFunc(slices.Clone(r.kinds), fault.isSlow))
		if f == oldImage || f == loseNode { // these may wait for a repair
			f = emptyDisk
		}
		return []episode{{faults: []fault{f}, hold: upTo(random, holds[0])}}
	}
	further := slices.DeleteFunc(slices.Clone(r.kinds), func(f fault) bool { return f.isMistake() || f.isScenario() })
	for range 2 + random.IntN(3) {
		first := oneOf(r.kinds)
		if prefersKill && random.IntN(2) == 0 {
			first = kill
		}
		e := episode{faults: []fault{first}, hold: upTo(random, holds[random.IntN(len(holds))])}
		if random.IntN(3) == 0 && len(further) > 0 && !first.isScenario() {
			e.faults = append(e.faults, oneOf(further))
		} else if *minutes >= 10 && random.IntN(25) == 0 {
			e.hold = voterTimeout
		}
		e.scenario = first.isScenario() || len(e.faults) == 1 && (first == fullDisk || first == hangingDisk)
		plan = append(plan, e)
	}
	return plan
}

// plans reports whether the round has a kind of fault.
func (r *round) plans(kind fault) bool {
	return slices.ContainsFunc(r.plan, func(e episode) bool { return slices.Contains(e.faults, kind) })
}

func upTo(random *rand.Rand, most time.Duration) time.Duration {
	return time.Duration(random.Int64N(int64(most)))
}

// injectFaults plays the episodes while the sessions run, and returns when their time is over.
func (r *round) injectFaults() error {
	random := rand.New(rand.NewPCG(r.seed, 1<<32))
	between := r.duration / time.Duration(len(r.plan)+1)
	for _, e := range r.plan {
		time.Sleep(between/2 + upTo(random, between))
		in := &injector{round: r, rand: rand.New(rand.NewPCG(random.Uint64(), 0)), healthy: r.members()}
		if err := in.play(e); err != nil {
			return err
		}
	}
	for end := r.now() + between; r.now() < end && !r.over.Load(); {
		time.Sleep(20 * time.Millisecond)
	}
	return nil
}

// injector plays an episode. A node has at most one of its faults.
type injector struct {
	*round
	rand    *rand.Rand
	healthy []*node        // the members without a fault
	leader  *node          // nil if it is not known
	resized bool           // a node joins or leaves
	undo    []func()       // end the faults
	await   []func() error // then wait for nodes to start or to leave
}

func (in *injector) play(e episode) error {
	in.noteMissedNodes()
	for _, kind := range e.faults {
		if i := slices.IndexFunc(in.healthy, (*node).HasEnded); i >= 0 {
			return fmt.Errorf("%s has ended by itself", in.healthy[i])
		}
		var err error
		switch {
		case e.scenario:
			err = in.playScenario(kind, e.hold)
		case kind.isMistake():
			err = in.makeMistake(kind, e.hold)
		case len(in.healthy) > 0 && in.inject(kind, e.hold):
			time.Sleep(e.hold)
		}
		if err != nil {
			return fmt.Errorf("%s: %w", kind, err)
		}
	}
	for _, undo := range in.undo {
		undo()
	}
	for _, await := range in.await {
		if err := await(); err != nil {
			return err
		}
	}
	in.event("the faults are over")
	return nil
}

// inject begins a fault, and reports whether that was possible. The cluster stays within one node
// of its first size.
func (in *injector) inject(kind fault, hold time.Duration) bool {
	if in.cluster {
		in.leader = in.askForLeader(in.healthy[0])
	}
	size := len(in.members())
	switch {
	case kind == kill && in.mix.large:
		in.killAmidLargeWrite()
	case kind == kill:
		in.kill(in.victims(kind, 1))
	case kind == killMajority:
		in.kill(in.victims(kind, size/2+1+in.rand.IntN(2)))
	case kind == pauseNode:
		n := in.victims(kind, 1)[0]
		n.Signal(syscall.SIGSTOP)
		in.undo = append(in.undo, func() { n.Signal(syscall.SIGCONT) })
	case kind == cut:
		in.cut(in.victims(kind, 1+in.rand.IntN(size/2)))
	case kind == cutLink && len(in.healthy) >= 2:
		ends := in.victims(kind, 2)
		in.dropPackets(ends[:1], ends[1:])
		in.dropPackets(ends[1:], ends[:1])
	case kind == fullDisk:
		in.fill(in.victims(kind, 1)[0])
	case kind == hangingDisk:
		in.hang(in.victims(kind, 1)[0])
	case kind == flap:
		in.flap(in.victims(kind, 1)[0], hold)
	case kind == join && !in.resized && size <= in.size && len(in.nodes) < len(in.addresses):
		in.join()
	case kind == leave && in.mayShrink():
		in.leave(in.victims(kind, 1)[0])
	default:
		return false
	}
	return true
}

// mayShrink reports whether a node may leave. The others must suffice for all replicas.
func (in *injector) mayShrink() bool {
	return !in.resized && len(in.members()) >= max(in.size, 3, in.nodes[0].replicas+1)
}

// victims chooses up to count healthy nodes for a fault, and records it. It prefers the leader,
// and for an old image a node that has one.
func (in *injector) victims(kind fault, count int) []*node {
	nodes := in.healthy
	in.rand.Shuffle(len(nodes), func(i, j int) { nodes[i], nodes[j] = nodes[j], nodes[i] })
	if i := slices.Index(nodes, in.leader); in.rand.IntN(2) == 0 && i >= 0 {
		nodes[0], nodes[i] = nodes[i], nodes[0]
	}
	if i := slices.IndexFunc(nodes, (*node).hasImage); i >= 0 && kind == oldImage {
		nodes[0], nodes[i] = nodes[i], nodes[0]
	}
	count = min(count, len(nodes))
	in.healthy = nodes[count:]
	in.recordFault(kind, nodes[:count]...)
	return nodes[:count]
}

func (in *injector) recordFault(kind fault, nodes ...*node) {
	in.disturb(in.now())
	in.event("%s %v; the leader is %v", kind, nodes, in.leader)
	in.injected[kind]++
	if slices.Contains(nodes, in.leader) {
		in.atLeader[kind]++
	}
}

func (in *injector) kill(nodes []*node) {
	for _, n := range nodes {
		n.Signal(syscall.SIGKILL)
		in.undo = append(in.undo, func() { n.start(in.t, in.members()) })
		in.await = append(in.await, n.awaitStart)
	}
}

// cut drops what a few nodes send to the others, or what they receive, or both. Sometimes it spares
// one of the others, which then reaches both sides.
func (in *injector) cut(few []*node) {
	others := in.membersExcept(few...)
	if len(others) > 1 && in.rand.IntN(4) == 0 {
		others = others[1:]
	}
	direction := in.rand.IntN(3)
	if direction != 0 {
		in.dropPackets(few, others)
	}
	if direction != 1 {
		in.dropPackets(others, few)
	}
}

func (in *injector) dropPackets(senders, receivers []*node) {
	in.event("packets from %v to %v are dropped", senders, receivers)
	for _, from := range senders {
		for _, to := range receivers {
			from.host.Cut(in.t, to.host)
			in.undo = append(in.undo, func() { from.host.Reconnect(in.t, to.host) })
		}
	}
}

func (in *injector) fill(n *node) {
	in.history.fullDisks = append(in.history.fullDisks, in.now())
	n.disk.Fill(in.t)
	in.undo = append(in.undo, func() { n.disk.Free(in.t) })
}

func (in *injector) hang(n *node) {
	n.Syncs.Hold()
	in.undo = append(in.undo, n.Syncs.Release)
}

// join starts a new node. Sessions use it as soon as it accepts them.
func (in *injector) join() {
	in.resized = true
	n := in.addNode()
	in.recordFault(join, n)
	n.start(in.t, in.members())
	in.await = append(in.await, n.awaitStart)
}

// leave runs LEAVE CLUSTER beside the sessions of a node. Other faults may make it fail, but it
// must succeed after them.
func (in *injector) leave(n *node) {
	in.resized = true
	in.history.leaves[n.index] = in.now()
	left := make(chan error, 1)
	go func() { left <- in.decommission(n) }()
	in.await = append(in.await, func() error { return <-left })
}

// logFaults shows what the run has injected.
func (r *run) logFaults(t *testing.T) {
	text := fmt.Sprintf("%d of %d rounds were undisturbed\n%-32s %8s %17s", r.undisturbed, r.rounds, "faults", "all", "at the leader")
	for _, kind := range r.kinds {
		if r.size > 1 || kind == kill {
			text += fmt.Sprintf("\n%-32s %8d %17d", kind, r.injected[kind], r.atLeader[kind])
		}
	}
	t.Log(text)
	t.Logf("kills have hit the coordinators of %d large writes, and other nodes of %d", r.killedCoordinators, r.killedHolders)
}
