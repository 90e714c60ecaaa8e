//go:build unix

package history

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/eau2db/eau2/internal/tools/proctest"
)

var (
	minutes    = flag.Float64("minutes", 1, "after this time no new round begins; it is shared if -nodes is 0")
	seed       = flag.Uint64("seed", 0, "of the workload and the faults; 0 takes a new one")
	nodeCount  = flag.Int("nodes", 0, "the number of nodes; 0 means one, and then three")
	program    = flag.String("program", "", "the eau2sh to test; the default is to build it")
	only       = flag.String("mixes", "", "the mixes to run, with commas between them; the default is all")
	faultNames = flag.String("faults", "", fmt.Sprint("all, none, mistakes, sick, or a list with commas of ", allFaults))
	keepGoing  = flag.Bool("keep-going", false, "go on after a round with a finding")
	within     = flag.Duration("within", 2*time.Minute, "the longest time of a statement, or for the nodes to agree")
	resume     = flag.Duration("resume", 20*time.Second, "the longest time that a sick node may delay the others: ten seconds, and slack for a busy machine")
)

// run is a series of rounds with one number of nodes.
type run struct {
	program   string
	size      int // the number of nodes at the start of a round
	kinds     []fault
	addresses []addresses // of the nodes, and of those that may join
	restoring addresses   // of a node that serves a backup
	started   time.Time
	counts    map[string]map[outcome]int // by action

	injected, atLeader  map[fault]int
	rounds, undisturbed int

	killedCoordinators, killedHolders int // of running large writes
}

// builtProgram is the variable with the path of eau2sh, for the process in namespaces.
const builtProgram = "EAU2_HISTORY_PROGRAM"

func TestMain(m *testing.M) {
	flag.Parse()
	proctest.DisableCaching() // also in the child process, which does not build
	if proctest.InWorld() || testing.Short() && *faultNames == "" {
		os.Exit(m.Run())
	}
	code, err := runInWorld()
	if err != nil {
		fmt.Println("The nodes run on loopback, without cuts and full disks:", err)
		code = m.Run()
	}
	os.Exit(code)
}

// runInWorld runs the tests in namespaces. It builds eau2sh before, since that may need the
// network.
func runInWorld() (code int, err error) {
	dir, err := os.MkdirTemp("", "eau2-history-")
	if err != nil {
		return 0, err
	}
	defer os.RemoveAll(dir)
	shell, err := findOrBuild(dir)
	if err != nil {
		return 0, err
	}
	return proctest.EnterWorld(builtProgram + "=" + shell)
}

// findOrBuild returns the path of the eau2sh to test.
func findOrBuild(dir string) (string, error) {
	if path := cmp.Or(*program, os.Getenv(builtProgram)); path != "" {
		return filepath.Abs(path)
	}
	return proctest.Build(dir, "github.com/eau2db/eau2/cmd/eau2sh")
}

// world is nil on loopback. It outlives a test, because -count repeats that in one process.
var world *proctest.World

func TestHistory(t *testing.T) {
	if *seed == 0 {
		*seed = uint64(time.Now().UnixNano()) % 1e6
	}
	if proctest.InWorld() && world == nil {
		world = proctest.NewWorld(t)
	}
	shell, err := findOrBuild(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	kinds := chosenFaults(t, shell)
	sizes := []int{1, 3}
	if *nodeCount > 0 {
		sizes = []int{*nodeCount}
	}
	duration := time.Duration(*minutes*float64(time.Minute)) / time.Duration(len(sizes))
	if testing.Short() {
		duration, *only = 0, cmp.Or(*only, "random") // one round for each size
	}
	t.Logf("make history MINUTES=%g SEED=%d NODES=%d FAULTS=%s", *minutes, *seed, *nodeCount, *faultNames)
	for _, size := range sizes {
		t.Run(fmt.Sprint("nodes=", size), func(t *testing.T) {
			r := newRun(t, shell, size, kinds)
			if testing.Short() {
				t.Parallel()
			}
			r.playRounds(t, duration)
			r.logCounts(t)
			r.logFaults(t)
		})
	}
}

func newRun(t *testing.T, program string, size int, kinds []fault) *run {
	r := &run{
		program: program, size: size, kinds: kinds, restoring: newAddresses(t, nil), started: time.Now(),
		counts: map[string]map[outcome]int{}, injected: map[fault]int{}, atLeader: map[fault]int{},
	}
	for range size + maxJoins {
		r.addresses = append(r.addresses, newAddresses(t, world))
	}
	return r
}

// playRounds plays one mix after the other, and at least one.
func (r *run) playRounds(t *testing.T, duration time.Duration) {
	random := rand.New(rand.NewPCG(*seed, uint64(r.size)))
	for pass, number := 0, 1; ; pass++ {
		chosen := slices.DeleteFunc(mixes(random), func(m *mix) bool {
			return *only != "" && !slices.Contains(strings.Split(*only, ","), m.name)
		})
		if len(chosen) == 0 {
			t.Skipf("there is no mix %q", *only)
		}
		brief := pass == 0 && *faultNames == ""
		if !brief { // the time may not suffice for all
			random.Shuffle(len(chosen), func(i, j int) { chosen[i], chosen[j] = chosen[j], chosen[i] })
		}
		for _, m := range chosen {
			next := r.newRound(m, random.Uint64(), m.duration(random, pass))
			next.plan, next.brief = r.planFaults(random, m, brief), brief
			if next.paced() { // changes need time to resume between the faults
				next.duration = max(next.duration, longRound)
			}
			passed := t.Run(fmt.Sprint(number, "-", m.name), next.test)
			if !passed && !*keepGoing || time.Since(r.started) >= duration {
				return
			}
			number++
		}
	}
}

func (r *run) newRound(m *mix, seed uint64, duration time.Duration) *round {
	cluster := r.size > 1
	return &round{
		run: r, mix: m, seed: seed, duration: duration, cluster: cluster,
		history: history{cluster: cluster, disturbed: never, leaves: map[int]time.Duration{}}, backups: map[string]*step{},
	}
}

// test plays and checks the round. It keeps its folder if something was found.
func (r *round) test(t *testing.T) {
	dir, err := os.MkdirTemp("", "eau2-history-")
	if err != nil {
		t.Fatal(err)
	}
	r.t, r.dir, r.begun = t, dir, time.Now()
	err = r.play()
	found := r.findings
	for _, f := range check(&r.history) {
		found = append(found, f.String())
	}
	explained := errors.Is(err, errUnsettled) && len(found) > 0
	if err != nil && !explained {
		found = append(found, "node failure: "+err.Error())
	}
	hangs := slices.ContainsFunc(r.history.ops, func(o *op) bool { return o.failure != nil && o.failure.code == noAnswer })
	for _, n := range r.nodes {
		if lines := n.Panics(); len(lines) > 0 {
			found = append(found, fmt.Sprintf("node failure: n%d: %.300s", n.index+1, lines[0]))
		}
		n.stop(hangs || err != nil)
	}
	r.count(&r.history)
	r.unmountDisks(len(found) > 0)
	if len(found) == 0 {
		os.RemoveAll(dir)
		return
	}
	for _, text := range found {
		t.Errorf("FINDING after %.0f s with -seed %d -nodes %d, in the mix %s: %s",
			time.Since(r.started).Seconds(), *seed, r.size, r.mix.name, text)
	}
	if err := r.save(found); err != nil {
		t.Error(err)
	}
	t.Logf("the history, and the directories and logs of the nodes, are in %s", dir)
}

func (r *round) unmountDisks(keep bool) {
	for _, n := range r.nodes {
		if n.disk == nil {
			continue
		}
		if keep {
			n.disk.Keep(r.t)
		}
		n.disk.Unmount(r.t)
	}
}

// save writes the findings and the history to the folder of the round.
func (r *round) save(found []string) error {
	lines := append([]string{"Times are seconds since " + r.begun.UTC().Format(time.RFC3339Nano)}, r.events...)
	for _, o := range r.history.ops {
		lines = append(lines, o.format(true))
	}
	return cmp.Or(
		os.WriteFile(filepath.Join(r.dir, "findings.txt"), []byte(strings.Join(found, "\n\n")+"\n"), 0o600),
		os.WriteFile(filepath.Join(r.dir, "history.txt"), []byte(strings.Join(lines, "\n")+"\n"), 0o600),
	)
}

func (r *run) count(h *history) {
	r.rounds++
	if h.disturbed == never {
		r.undisturbed++
	}
	for _, o := range h.ops {
		name := o.action
		if o.level != autocommit {
			name += ", " + string(o.level)
		}
		if r.counts[name] == nil {
			r.counts[name] = map[outcome]int{}
		}
		r.counts[name][o.outcome]++
	}
}

// logCounts shows what the run has tested: an action that always fails tests little.
func (r *run) logCounts(t *testing.T) {
	text := fmt.Sprintf("\n%-32s %8s %8s %8s", "operations", committed, aborted, unknown)
	for _, name := range slices.Sorted(maps.Keys(r.counts)) {
		c := r.counts[name]
		text += fmt.Sprintf("\n%-32s %8d %8d %8d", name, c[committed], c[aborted], c[unknown])
	}
	t.Log(text)
}
