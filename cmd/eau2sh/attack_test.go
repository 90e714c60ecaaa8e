//go:build linux && !race

package main

// The race detector needs several times the memory that these tests watch, so they run without it.

import (
	"compress/gzip"
	"context"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/eau2db/eau2/engine/remote"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// victim is a node with little memory. Clients try to make it take more.
type victim struct {
	*program
	*server
}

const (
	victimBudget = "512MB"
	victimPeak   = 1000 // MB that the node may take
	victimEnd    = 4000 // MB at which it is killed, to protect the machine
)

// newVictim starts a node that has a table, and makes files for clients.
func newVictim(t testing.TB, args ...string) *victim {
	p := newProgram(t)
	write(t, filepath.Join(p.dir, "t.sor"), numbers(300_000))
	write(t, filepath.Join(p.dir, "wide.sor"), strings.Repeat(strings.Repeat("<12345>", 2000)+"\n", 1000))
	for name, content := range bombs() {
		write(t, filepath.Join(p.dir, name), content)
	}
	v := &victim{p, p.serve(append([]string{"--memory", victimBudget}, args...)...)}
	if _, stderr, code := p.run("--connect", v.addr, "--load", "t=t.sor:i,d,w"); code != exitOK {
		t.Fatal(stderr)
	}
	t.Chdir(p.dir)
	return v
}

// bombs returns small files that hold much, by their names.
var bombs = sync.OnceValue(func() map[string]string {
	share := testsize.Of(4, 4, 1)
	return map[string]string{
		"bomb.sor.gz":  compress("<a><1>\n", 20_000_000/share),
		"long.sor.gz":  compress(strings.Repeat("x", 1<<20), 200/share),
		"texts.sor.gz": compress("<"+strings.Repeat("x", 3<<20)+">\n", 100/share),
	}
})

// compress returns a file that contains text many times. It repeats one member of about a megabyte.
func compress(text string, times int) string {
	perMember := max(1, min(times, (1<<20)/len(text)))
	var member strings.Builder // it never fails
	w := gzip.NewWriter(&member)
	io.WriteString(w, strings.Repeat(text, perMember))
	w.Close()
	return strings.Repeat(member.String(), (times+perMember-1)/perMember)
}

// memory returns a line of the process's status, in MB.
func (v *victim) memory(line string) (mb int) {
	b, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", v.Process.Pid))
	if err != nil {
		return 0
	}
	if _, rest, ok := strings.Cut(string(b), line+":"); ok {
		fmt.Sscan(rest, &mb)
	}
	return mb >> 10
}

// attack runs a statement from many clients at once for some time. If pause is not 0, they read
// slowly.
func (v *victim) attack(t testing.TB, clients int, d, pause time.Duration, statement func(i int) string) {
	ctx, cancel := context.WithTimeout(t.Context(), d)
	defer cancel()
	var all sync.WaitGroup
	for i := range clients {
		all.Go(func() { v.ask(ctx, pause, statement(i)) })
	}
	for ctx.Err() == nil {
		if mb := v.memory("VmRSS"); mb > victimEnd {
			t.Errorf("the node has %d MB and is killed", mb)
			v.Process.Kill()
		}
		time.Sleep(5 * time.Millisecond)
	}
	all.Wait()
}

// ask runs a statement and reads its rows. The result does not matter.
func (v *victim) ask(ctx context.Context, pause time.Duration, statement string) {
	c, err := remote.Connect(ctx, v.addr, remote.ConnectOptions{})
	if err != nil {
		return
	}
	defer c.Close()
	for ctx.Err() == nil {
		var args []any
		if strings.Contains(statement, "?") {
			args = append(args, longArgument())
		}
		rows, err := c.Query(ctx, statement, args...)
		if err != nil {
			continue
		}
		for rows.Next() {
			select {
			case <-time.After(pause):
			case <-ctx.Done():
			}
		}
		rows.Close()
	}
}

// longArgument returns a text that fits into a request.
var longArgument = sync.OnceValue(func() string { return strings.Repeat("x", 40<<20) })

// answers checks that the node still works.
func (v *victim) answers() {
	v.t.Helper()
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(100 * time.Millisecond) {
		stdout, stderr, code := v.run("--connect", v.addr, "-e", "SELECT COUNT(*) n FROM t")
		if code == exitOK && stdout == "n\n300000\n" {
			return
		}
		if time.Now().After(deadline) {
			v.t.Fatalf("after the attack the node gives %q, %q", stdout, stderr)
		}
	}
}

// attacks are statements; %d is the number of the client.
var attacks = []string{
	"SELECT * FROM t",
	"SELECT * FROM t ORDER BY w, i DESC",
	"SELECT i, GROUP_CONCAT(w), MEDIAN(i), COUNT(DISTINCT w) FROM t GROUP BY i",
	"SELECT DISTINCT CONCAT(w, i) FROM t",
	"SELECT GROUP_CONCAT(REPEAT(w, 10)) FROM t",
	"SELECT REPEAT(w, 1000) FROM t",
	"SELECT REPEAT(w, 1000000 + i % 2) FROM t",
	"SELECT REPEAT('a', 16000000), REPEAT('b', 16000000), w FROM t",
	"CREATE TABLE c%d AS SELECT i, CONCAT(w, i) x, REPEAT(w, 20) FROM t",
	"LOAD 't.sor' INTO t%d",
	"LOAD 'wide.sor' INTO wide%d",
	"LOAD 'bomb.sor.gz' INTO bomb%d",
	"LOAD 'long.sor.gz' INTO long%d",
	"LOAD 'texts.sor.gz' INTO texts%d",
}

// numbered returns an attack for the client i.
func numbered(attack string, i int) string { return strings.Replace(attack, "%d", fmt.Sprint(i), 1) }

func TestANodeUnderAttackStaysSmall(t *testing.T) { attackNode(t, 0) }

func TestANodeWithADirectoryUnderAttackStaysSmall(t *testing.T) { attackNode(t, 1, "--dir", "data") }

// attackNode checks that a node takes little more memory than its budget, whatever clients ask.
// With -short, each attack takes a fifth of the time, and meets only the node with number 0 or 1.
func attackNode(t *testing.T, node int, args ...string) {
	long := testsize.Of[time.Duration](100, 100, 500) * time.Millisecond
	stride := testsize.Of(2, 2, 1)
	v := newVictim(t, args...)
	for i, a := range attacks {
		if (i/2+node)%stride != 0 { // in pairs, so that each node has slow readers and fast ones
			continue
		}
		v.attack(t, 24, long, time.Duration(i%2)*time.Second, func(k int) string { return numbered(a, k) })
		if mb := v.memory("VmHWM"); mb > victimPeak {
			t.Fatalf("the node has taken %d MB for %s", mb, a)
		}
	}
	v.attack(t, 4, 4*long, 0, func(int) string { return "SELECT LENGTH(CONCAT(w, ?)) FROM t" })
	if mb := v.memory("VmHWM"); mb > victimPeak {
		t.Errorf("the node has taken %d MB for long requests", mb)
	}
	t.Logf("the node has taken up to %d MB", v.memory("VmHWM"))
	v.answers()
	v.stop(t)
}

// FuzzAttacks lets many clients ask for different things at once.
func FuzzAttacks(f *testing.F) {
	f.Add(uint64(1))
	v := newVictim(f)
	f.Fuzz(func(t *testing.T, seed uint64) {
		r := rand.New(rand.NewPCG(seed, 0))
		statements := make([]string, 1+r.IntN(64))
		for i := range statements {
			statements[i] = numbered(attacks[r.IntN(len(attacks))], i)
		}
		v.attack(t, len(statements), time.Duration(20+r.IntN(80))*time.Millisecond, time.Duration(r.IntN(2))*time.Second,
			func(i int) string { return statements[i] })
		if mb := v.memory("VmHWM"); mb > victimPeak || mb == 0 {
			t.Errorf("the node has taken %d MB for %q", mb, statements)
		}
	})
}
