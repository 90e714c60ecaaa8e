//go:build unix

package chaos

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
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

const (
	crowdClients = 64
	crowdRows    = 600_000
	crowdTimeout = 3 * time.Minute // a statement that takes longer hangs
	stalledQuery = "SELECT id, word FROM facts ORDER BY far DESC, id"
)

// crowdQueries read tables that do not change. The first are small.
var crowdQueries = []string{
	"SELECT COUNT(*), SUM(far) FROM facts WHERE few = 3",
	"SELECT word FROM facts WHERE id = 4711",
	"SELECT few, MAX(far) FROM facts GROUP BY 1 ORDER BY 1",
	"SELECT COUNT(*), SUM(n * n) FROM (SELECT word, COUNT(*) n FROM facts GROUP BY 1)",
	"SELECT COUNT(*), MAX(b.word) FROM facts a JOIN facts b ON a.far = b.far AND a.word < b.word",
	"SELECT SUM(id * r) FROM (SELECT id, RANK() OVER (PARTITION BY far % 5003 ORDER BY word) r FROM facts)",
	"SELECT few, LENGTH(GROUP_CONCAT(word)), COUNT(DISTINCT far) FROM facts GROUP BY 1 ORDER BY 1",
}

// crowd is a run of TestCrowd.
type crowd struct {
	t       *testing.T
	nodes   []*node
	answers []string

	faults             atomic.Int64 // odd while a node is away or has just come back
	acknowledged, sent atomic.Int64 // rows of table arrivals
	statements, failed atomic.Int64
}

func TestCrowd(t *testing.T) {
	if testing.Short() {
		t.Skip("takes minutes: make crowd")
	}
	*seed = cmp.Or(*seed, uint64(time.Now().UnixNano())%1e6)
	t.Logf("make crowd MINUTES=%g SEED=%d", *minutes, *seed)
	c := startCrowd(t)
	length := time.Duration(*minutes * float64(time.Minute))
	ctx, stop := context.WithTimeout(t.Context(), length)
	defer stop()
	var working sync.WaitGroup
	for i := range uint64(crowdClients) {
		working.Go(func() { c.work(ctx, c.nodes[i%3], rand.New(rand.NewPCG(*seed, i))) })
	}
	time.Sleep(length / 3)
	c.faults.Add(1)
	c.nodes[2].signal(syscall.SIGKILL)
	time.Sleep(length / 6)
	c.nodes[2].start(t)
	c.awaitNodes()
	c.faults.Add(1)
	working.Wait()
	t.Logf("%d statements, of which %d failed while a node was away", c.statements.Load(), c.failed.Load())

	got, _ := strconv.ParseInt(c.must(c.nodes[0], "SELECT COUNT(*) FROM arrivals"), 10, 64)
	if got < c.acknowledged.Load() || got > c.sent.Load() {
		t.Errorf("%d rows have arrived, of %d acknowledged and %d sent", got, c.acknowledged.Load(), c.sent.Load())
	}
	c.must(c.nodes[0], "DROP TABLE facts, arrivals") // so that the caches are empty
	for _, n := range c.nodes {
		c.await(func() error { return checkIdle(n) })
	}
}

func startCrowd(t *testing.T) *crowd {
	dir := filepath.Join(os.Getenv(folder), "crowd")
	if err := cmp.Or(os.Mkdir(dir, 0o700), os.Symlink("../eau2sh", filepath.Join(dir, "eau2sh"))); err != nil {
		t.Fatal(err)
	}
	var world *proctest.World
	if proctest.InWorld() {
		world = proctest.NewWorld(t)
	}
	c := &crowd{t: t, nodes: newNodes(t, 3, dir, world)}
	for _, n := range c.nodes {
		n.Args = append(n.Args, "--memory", "150MB", "--temp-dir", dir) // its own disk is small
		n.start(t)
		t.Cleanup(func() {
			if panics := n.Panics(); panics != nil {
				t.Errorf("%s: %v", n.name, panics)
			}
			n.signal(syscall.SIGKILL)
		})
	}
	c.awaitNodes()
	c.must(c.nodes[0], fmt.Sprintf(`CREATE TABLE facts AS SELECT i AS id, i * 48271 %% 300007 * 1000003 AS far, i %% 7 AS few,
		'the word of row ' || i * 7919 %% 400009 AS word FROM RANGE(%d) r(i)`, crowdRows))
	c.must(c.nodes[0], "CREATE TABLE arrivals (id INT)")
	for _, q := range crowdQueries {
		c.answers = append(c.answers, c.must(c.nodes[0], q))
	}
	return c
}

// await waits until check succeeds.
func (c *crowd) await(check func() error) {
	c.t.Helper()
	for begun := time.Now(); ; time.Sleep(200 * time.Millisecond) {
		err := check()
		if err == nil {
			return
		} else if time.Since(begun) > 2*healing {
			c.t.Error(err)
			return
		}
	}
}

func (c *crowd) awaitNodes() { c.await((&chaos{nodes: c.nodes}).strangers) }

func (c *crowd) must(n *node, text string) string {
	c.t.Helper()
	answer, err := query(c.t.Context(), n, text, nil)
	if err != nil {
		c.t.Fatalf("%s: %v", text, err)
	}
	return answer
}

// query returns the rows of a statement as text. If read is not nil, that gets them instead.
func query(ctx context.Context, n *node, text string, read func(*engine.Rows)) (string, error) {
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
	if read != nil {
		read(rows)
	} else {
		_, err = rows.Write(&answer, engine.WriteOptions{Format: "tsv", NoHeader: true})
	}
	return strings.TrimSpace(answer.String()), cmp.Or(err, rows.Close())
}

// work runs random statements at a node until ctx ends.
func (c *crowd) work(ctx context.Context, n *node, r *rand.Rand) {
	for ctx.Err() == nil && !c.t.Failed() {
		limited, cancel := context.WithTimeout(context.Background(), crowdTimeout)
		faults := c.faults.Load()
		what, err := c.step(limited, n, r)
		disturbed := faults%2 == 1 || c.faults.Load() != faults
		c.statements.Add(1)
		switch {
		case err == nil:
		case disturbed && limited.Err() == nil:
			c.failed.Add(1)
			time.Sleep(time.Second)
		default:
			c.t.Errorf("%s at %s: %v", what, n.name, err)
		}
		cancel()
	}
}

func (c *crowd) step(ctx context.Context, n *node, r *rand.Rand) (what string, err error) {
	i := r.IntN(len(crowdQueries))
	switch k := r.IntN(20); {
	case k < 4:
		c.sent.Add(100)
		if _, err = query(ctx, n, "INSERT INTO arrivals SELECT id FROM facts WHERE id < 100", nil); err == nil {
			c.acknowledged.Add(100)
		}
		return "an insert", err
	case k < 5:
		pause := time.Duration(r.IntN(8000)) * time.Millisecond
		_, err = query(ctx, n, stalledQuery, func(rows *engine.Rows) {
			rows.Next()
			time.Sleep(pause)
		})
		return "a stalled reader", err
	case k < 8:
		short, cancel := context.WithTimeout(ctx, time.Duration(r.IntN(2000))*time.Millisecond)
		defer cancel()
		deadline, _ := short.Deadline()
		err = c.check(short, n, i)
		if time.Until(deadline) < 100*time.Millisecond {
			err = nil
		}
		return crowdQueries[i], err
	}
	return crowdQueries[i], c.check(ctx, n, i)
}

func (c *crowd) check(ctx context.Context, n *node, i int) error {
	got, err := query(ctx, n, crowdQueries[i], nil)
	if err == nil && got != c.answers[i] {
		c.t.Errorf("%s at %s gives\n%s\nwant\n%s", crowdQueries[i], n.name, got, c.answers[i])
	}
	return err
}

// checkIdle returns an error if a node has statements, or memory.
func checkIdle(n *node) error {
	answer, err := http.Get("http://" + n.web + "/metrics")
	if err != nil {
		return err
	}
	defer answer.Body.Close()
	text, err := io.ReadAll(answer.Body)
	for _, name := range []string{"statements_running", `statements_waiting{reason="memory"}`, "memory_used_bytes"} {
		_, rest, _ := strings.Cut(string(text), "\neau2_"+name+" ")
		if value, _, _ := strings.Cut(rest, "\n"); value != "0" {
			return fmt.Errorf("%s has %s %s", n.name, name, value)
		}
	}
	return err
}
