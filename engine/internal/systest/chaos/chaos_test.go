//go:build unix

package chaos

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"log"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/remote"
	"github.com/eau2db/eau2/internal/tools/proctest"
)

var (
	minutes = flag.Float64("minutes", 2, "time with faults")
	within  = flag.Duration("within", 10*time.Second, "the longest time of a statement; more on a busy machine")
	seed    = flag.Uint64("seed", 0, "of the order of faults; 0 takes a new one")
	build   = flag.String("build", "", "flags for building eau2sh, such as -race")
)

// folder is the variable with the folder of this run, for the process in namespaces.
const folder = "EAU2_CHAOS"

const (
	nodeCount = 5
	clients   = 4
	healing   = time.Minute // until all nodes must agree after a fault
)

// quiet is the phase in which no statement may fail.
const quiet = "nothing is wrong"

func TestMain(m *testing.M) {
	flag.Parse()
	proctest.DisableCaching() // also in the child process, which does not build
	if testing.Short() || os.Getenv(folder) != "" {
		os.Exit(m.Run())
	}
	dir, err := os.MkdirTemp("", "eau2-chaos-")
	if err == nil {
		_, err = proctest.Build(dir, "github.com/eau2db/eau2/cmd/eau2sh", strings.Fields(*build)...)
	}
	if err != nil {
		fmt.Println(err)
		os.Exit(1)
	}
	code, err := proctest.EnterWorld(folder + "=" + dir)
	if err != nil {
		fmt.Println("The nodes run on loopback, with whole connections and disks, because this system has no namespaces for them:", err)
		os.Setenv(folder, dir)
		code = m.Run()
	}
	if code == 0 {
		os.RemoveAll(dir)
	} else {
		fmt.Println("the directories and logs of the nodes are in", dir)
	}
	os.Exit(code)
}

// chaos is a run of the test.
type chaos struct {
	t      *testing.T
	rand   *rand.Rand      // for the order of faults
	world  *proctest.World // nil on loopback
	nodes  []*node
	tables *tables
	ledger ledger
	report *report
	begun  time.Time

	journal *log.Logger // has all changes, and what became of those whose outcome was not known

	statements sync.RWMutex // held by each statement of the clients
	parted     atomic.Bool  // some nodes may not know what others have done
	broken     atomic.Bool  // something was wrong, so the run ends, and leaves things as they are
}

func TestChaos(t *testing.T) {
	if testing.Short() {
		t.Skip("takes minutes: make chaos")
	}
	if *seed == 0 {
		*seed = uint64(time.Now().UnixNano()) % 1e6
	}
	t.Logf("make chaos MINUTES=%g SEED=%d", *minutes, *seed)
	dir := os.Getenv(folder)
	c := &chaos{t: t, rand: rand.New(rand.NewPCG(*seed, 0)), tables: &tables{dir: t.TempDir(), batch: 1}, begun: time.Now()}
	c.report = newReport(c)
	journal, err := os.Create(filepath.Join(dir, "changes.log"))
	if err != nil {
		t.Fatal(err)
	}
	defer journal.Close()
	c.journal = log.New(journal, "", log.Ltime|log.Lmicroseconds)
	if proctest.InWorld() {
		c.world = proctest.NewWorld(t)
	}
	c.nodes = newNodes(t, nodeCount, dir, c.world)
	defer c.end()
	c.begin("all nodes start")
	for _, n := range c.nodes {
		n.start(t)
	}
	c.fillNumbers()

	ctx, stop := context.WithCancel(t.Context())
	var working sync.WaitGroup
	for i := range uint64(clients) {
		working.Go(func() { c.work(ctx, rand.New(rand.NewPCG(*seed, i+1))) })
	}
	for end := time.Now().Add(time.Duration(*minutes * float64(time.Minute))); time.Now().Before(end) && !c.broken.Load(); {
		if c.rand.IntN(3) > 0 { // else the next fault comes while the nodes still find each other
			if !c.agree() {
				break
			}
			c.begin(quiet)
			c.hold(2 * time.Second)
		}
		f := faults[c.rand.IntN(len(faults))]
		if c.world != nil || !f.world {
			f.run(c)
			c.hold(4 * time.Second)
		}
	}
	agreed := !c.broken.Load() && c.agree()
	stop()
	working.Wait()
	if agreed {
		c.replicated()
	}
}

// end ends the nodes and prints the report.
func (c *chaos) end() {
	for _, n := range c.nodes {
		if !n.Started() {
			continue
		}
		for _, line := range n.Panics() {
			c.wrong("%s: %s", n.name, line)
		}
		n.signal(syscall.SIGKILL)
	}
	if c.t.Failed() && c.world != nil {
		for _, n := range c.nodes {
			n.mount.Keep(c.t)
		}
	}
	c.report.print()
}

func (c *chaos) log(format string, args ...any) {
	c.t.Helper()
	c.t.Logf("%s %6.1f s  %s", time.Now().Format("15:04:05"), time.Since(c.begun).Seconds(), fmt.Sprintf(format, args...))
}

// wrong reports a promise that was not kept.
func (c *chaos) wrong(format string, args ...any) {
	c.t.Helper()
	c.log("WRONG: "+format, args...)
	c.broken.Store(true)
	c.t.Fail()
}

// begin begins a phase: a fault, or the time after it. Statements at the nodes it happens to do not
// count in the report.
func (c *chaos) begin(name string, to ...*node) {
	c.t.Helper()
	var names []string
	for _, n := range to {
		names = append(names, n.name)
	}
	c.log("%s %s", name, strings.Join(names, " "))
	c.report.begin(name, to)
}

// apart says that from now on some nodes may not know what others have done, until all agree.
func (c *chaos) apart(yes bool) { c.parted.Store(yes) }

// hold goes on with the fault for a random time.
func (c *chaos) hold(most time.Duration) { time.Sleep(time.Duration(c.rand.Int64N(int64(most)))) }

// longest is how long faults last at most. Long tests have some of more than a minute, after which
// nodes do other things.
func (c *chaos) longest() time.Duration {
	return max(15*time.Second, time.Duration(*minutes*3*float64(time.Second)))
}

// pick returns random nodes.
func (c *chaos) pick(count int) (picked []*node) {
	for _, i := range c.rand.Perm(len(c.nodes))[:count] {
		picked = append(picked, c.nodes[i])
	}
	return picked
}

// fillNumbers waits until the nodes are a cluster, and makes the ledger and the table from which
// others are made.
func (c *chaos) fillNumbers() {
	var text strings.Builder
	for i := range allRows {
		fmt.Fprintf(&text, "<%d>\n", i)
	}
	path := filepath.Join(c.tables.dir, "numbers.sor")
	if err := os.WriteFile(path, []byte(text.String()), 0o600); err != nil {
		c.t.Fatal(err)
	}
	var err error
	for begun := time.Now(); time.Since(begun) < healing; time.Sleep(100 * time.Millisecond) {
		if err = c.strangers(); err == nil {
			break
		}
	}
	if err == nil {
		_, err = c.ask(c.nodes[0], "LOAD '"+path+"' INTO numbers (i)")
	}
	if err == nil {
		_, err = c.ask(c.nodes[0], "CREATE TABLE ledger (id INT, v INT)")
	}
	if err != nil {
		c.t.Fatal(err)
	}
}

// ask runs a statement as a program does that connects to a node, and returns the rows as text.
func (c *chaos) ask(n *node, text string) (string, error) {
	ctx, cancel := context.WithTimeout(context.Background(), *within+2*time.Second)
	defer cancel()
	client, err := remote.Connect(ctx, n.addr, remote.ConnectOptions{})
	if err != nil {
		return "", err
	}
	defer client.Close()
	rows, err := client.Query(ctx, text)
	if err != nil {
		return "", err
	}
	var answer bytes.Buffer
	_, err = rows.Write(&answer, engine.WriteOptions{Format: "tsv", NoHeader: true})
	return answer.String(), cmp.Or(err, rows.Close())
}

// askShell runs a query as a person does, who names two nodes.
func (c *chaos) askShell(n, other *node, text string) (string, error) {
	var stderr strings.Builder
	shell := exec.Command(filepath.Join(os.Getenv(folder), "eau2sh"), "--no-init", "--no-header", "--mode", "tsv", "--timeout", within.String(),
		"--connect", n.addr+","+other.addr, "-e", text)
	shell.Stderr = &stderr
	out, err := shell.Output()
	switch {
	case strings.Contains(stderr.String(), "unknown table"):
		err = engine.ErrNoTable
	case err != nil:
		err = fmt.Errorf("%w: %s", err, stderr.String())
	}
	return string(out), err
}

// work runs statements at random nodes until ctx ends.
func (c *chaos) work(ctx context.Context, r *rand.Rand) {
	var own []*ledgerRow
	for ctx.Err() == nil {
		n := c.nodes[r.IntN(len(c.nodes))]
		c.statements.RLock()
		switch r.IntN(4) {
		case 0:
			c.change(n, r)
		case 1:
			own = c.changeLedger(n, r, own)
		default:
			c.read(n, r)
		}
		c.statements.RUnlock()
		time.Sleep(time.Duration(r.IntN(40)) * time.Millisecond)
	}
}

func (c *chaos) change(n *node, r *rand.Rand) {
	do, err := c.tables.change(r)
	if err != nil {
		c.t.Error(err)
		return
	}
	if do.text == "" {
		return
	}
	apart, begun := c.parted.Load(), time.Now()
	_, err = c.ask(n, do.text)
	do.done(err, apart || c.parted.Load())
	if do.file != "" {
		os.Remove(do.file)
	}
	c.ended(n, do.text, true, begun, err)
}

func (c *chaos) read(n *node, r *rand.Rand) {
	known := c.tables.all()
	if len(known) == 0 {
		return
	}
	t := known[r.IntN(len(known))]
	if !t.use.TryRLock() {
		return
	}
	defer t.use.RUnlock()
	may, sure := t.contents()
	q := questions[r.IntN(len(questions))]
	text := fmt.Sprintf(q.query, t.name)
	apart, begun := c.parted.Load(), time.Now()
	var answer string
	var err error
	if r.IntN(30) == 0 {
		answer, err = c.askShell(n, c.nodes[r.IntN(len(c.nodes))], text)
	} else {
		answer, err = c.ask(n, text)
	}
	said := err
	if errors.Is(err, engine.ErrNoTable) {
		answer, err = noTable, nil
	}
	c.ended(n, text, false, begun, err)
	if err != nil {
		return
	}
	found := slices.IndexFunc(may, func(m content) bool { return q.of(m) == answer })
	switch {
	case found < 0:
		c.wrong("%s answers %s with %q (error: %v), but %s has %v", n.name, text, answer, said, t.name, may)
	case sure && q.of(may[len(may)-1]) != answer:
		c.report.old(begun)
	case found > 0 && sure && !apart && !c.parted.Load():
		t.settle(true, may[found]) // from now on nobody may answer from the time before
	}
	// A change that was not acknowledged may be seen at its node, which then dies before it has told
	// the others. So only their agreement settles it.
}

// ended notes how a statement has ended.
func (c *chaos) ended(n *node, text string, changes bool, begun time.Time, err error) {
	took := time.Since(begun)
	if took > *within && n.ranSince(begun) {
		c.log("TOO SLOW: %s took %.1f s for %s: %v", n.name, took.Seconds(), text, err)
		c.t.Fail()
	}
	c.report.ended(n, text, changes, begun, took, err)
	if changes {
		c.journal.Printf("%s after %.3f s: %s: %v", n.name, took.Seconds(), text, err)
	}
}

// agree waits until all nodes have the same tables, with a content that they may have, and reports
// whether that has happened in time.
func (c *chaos) agree() bool {
	healed := c.report.phase().at
	c.statements.Lock()
	defer c.statements.Unlock()
	var last error
	for {
		err := c.disagreement()
		took := time.Since(healed)
		if err == nil {
			if took > healing/4 {
				c.log("all agree after %.1f s; before: %v", took.Seconds(), last)
			}
			c.report.agreed()
			c.apart(false)
			return true
		}
		if took > healing {
			c.wrong("the nodes do not agree after a minute: %v", err)
			return false
		}
		last = err
		time.Sleep(100 * time.Millisecond)
	}
}

// disagreement returns an error if not all nodes have the same tables as the model.
func (c *chaos) disagreement() error {
	if err := c.strangers(); err != nil {
		return err
	}
	if err := c.checkLedger(); err != nil {
		return err
	}
	settled := []string{"ledger", "numbers"}
	for _, t := range c.tables.all() {
		may, sure := t.contents()
		if sure {
			may = may[len(may)-1:]
		}
		text := fmt.Sprintf(questions[0].query, t.name)
		answer, err := c.askAll(text)
		if err != nil {
			return err
		}
		found := slices.IndexFunc(may, func(m content) bool { return questions[0].of(m) == answer })
		if found < 0 {
			return fmt.Errorf("all nodes answer %s with %q, but it has %v", text, answer, may)
		}
		t.settle(true, may[found])
		if len(may) > 1 {
			c.journal.Printf("%s has %v", t.name, may[found])
		}
		if may[found] != nil {
			settled = append(settled, t.name)
		}
	}
	slices.Sort(settled)
	listed, err := c.askAll("SELECT table_name FROM information_schema.tables ORDER BY table_name")
	if err == nil && listed != strings.Join(settled, "\n")+"\n" {
		err = fmt.Errorf("all nodes have the tables %q, but there should be %q", strings.Fields(listed), settled)
	}
	return err
}

// strangers returns an error if not all nodes see each other.
func (c *chaos) strangers() error {
	for _, n := range c.nodes {
		list, err := c.ask(n, "SHOW NODES")
		if err != nil {
			return fmt.Errorf("%s: SHOW NODES: %w", n.name, err)
		}
		missed := slices.ContainsFunc(c.nodes, func(other *node) bool { return !strings.Contains(list, other.addr) })
		if missed || strings.Contains(list, "dead since") {
			return fmt.Errorf("%s does not see all nodes: %q", n.name, list)
		}
	}
	return nil
}

// askAll asks all nodes the same, and returns an error if they answer differently.
func (c *chaos) askAll(text string) (string, error) {
	answers, errs := make([]string, len(c.nodes)), make([]error, len(c.nodes))
	var asking sync.WaitGroup
	for i, n := range c.nodes {
		asking.Go(func() {
			if answers[i], errs[i] = c.ask(n, text); errors.Is(errs[i], engine.ErrNoTable) {
				answers[i], errs[i] = noTable, nil
			}
		})
	}
	asking.Wait()
	for i, n := range c.nodes {
		if n.HasEnded() {
			return "", fmt.Errorf("%s has ended", n.name)
		}
		if errs[i] != nil {
			return "", fmt.Errorf("%s: %s: %w", n.name, text, errs[i])
		}
		if answers[i] != answers[0] {
			return "", fmt.Errorf("%s: %s answers %q, and %s answers %q", text, c.nodes[0].name, answers[0], n.name, answers[i])
		}
	}
	return answers[0], nil
}

// replicated waits until all nodes have the copies that they should have, and reports whether they
// do.
func (c *chaos) replicated() bool {
	var err error
	for begun := time.Now(); time.Since(begun) < healing; time.Sleep(200 * time.Millisecond) {
		err = nil
		for _, n := range c.nodes {
			err = cmp.Or(err, n.replicated(c.t.Context()))
		}
		if err == nil {
			return true
		}
	}
	c.wrong("copies are missing after a minute: %v", err)
	return false
}
