package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/remote"
)

// voters are three nodes that each have all chunks of a table t, which the commit log has changed.
type voters struct {
	*program
	t     *testing.T
	nodes map[string]*server // by name
}

const (
	increment = "UPDATE t SET n = n + 1 WHERE id = 1"
	sumOfT    = "SELECT SUM(n) FROM t"
)

func voterFlags(name string, more ...string) []string {
	return append([]string{"--dir", name, "--name", name, "--replicas", "3", "--http", "127.0.0.1:0"}, more...)
}

// startVoters returns when all have applied the log. sumOfT is 1 then.
func startVoters(t *testing.T) (v *voters, leader string, others []string) {
	v = &voters{newProgram(t), t, map[string]*server{}}
	v.nodes["a"] = v.serve(voterFlags("a")...)
	for _, name := range []string{"b", "c"} {
		v.nodes[name] = v.serve(voterFlags(name, "--join", v.nodes["a"].join)...)
	}
	const healthy = "up leader 0, up voter 0, up voter 0"
	v.awaitNodes("a", healthy)
	v.expect("a", "", "CREATE TABLE t (id INT, n INT)", "INSERT INTO t VALUES (1, 0), (2, 0)", increment)
	for name := range v.nodes {
		leader = v.awaitNodes(name, healthy)
	}
	return v, leader, slices.DeleteFunc([]string{"a", "b", "c"}, func(name string) bool { return name == leader })
}

func (v *voters) ask(at string, statements ...string) (stdout, stderr string, code int) {
	v.t.Helper()
	args := []string{"--connect", v.nodes[at].addr, "--no-header", "--timeout", "30s"}
	for _, text := range statements {
		args = append(args, "-e", text)
	}
	return v.run(args...)
}

// expect runs statements that must succeed with the output want.
func (v *voters) expect(at, want string, statements ...string) (stderr string) {
	v.t.Helper()
	stdout, stderr, code := v.ask(at, statements...)
	if code != exitOK || strings.TrimSpace(stdout) != want {
		v.t.Fatalf("%q at %s: %q, %q, exit code %d, want %q", statements, at, stdout, stderr, code, want)
	}
	return stderr
}

// await polls a node until done reports true.
func (v *voters) await(at, what string, done func() (got string, ok bool)) {
	v.t.Helper()
	poll := time.Tick(100 * time.Millisecond)
	for deadline := time.Now().Add(time.Minute); ; <-poll {
		got, ok := done()
		if ok {
			return
		}
		if time.Now().After(deadline) {
			v.t.Fatalf("%s gives\n%s\nwant %s. Its log:\n%s", at, got, what, v.nodes[at].log(v.t))
		}
	}
}

// awaitNodes waits until SHOW NODES has these states, roles and lags, sorted and without NULLs.
func (v *voters) awaitNodes(at, want string) (leader string) {
	v.t.Helper()
	v.await(at, want, func() (string, bool) {
		stdout, stderr, _ := v.ask(at, "SHOW NODES")
		var got []string
		for line := range strings.Lines(stdout) {
			fields := strings.Split(line, "\t")
			got = append(got, strings.TrimSpace(strings.Join(fields[6:], " ")))
			if fields[7] == "leader" {
				leader = fields[0]
			}
		}
		slices.Sort(got)
		return stdout + stderr, strings.Join(got, ", ") == want
	})
	return leader
}

func (v *voters) awaitMetrics(at string, want ...string) {
	v.t.Helper()
	v.await(at, fmt.Sprintf("%q", want), func() (string, bool) {
		text := get(v.t, v.nodes[at].web+"/metrics")
		return text, hasLogMetrics(text, want...)
	})
}

func (v *voters) status(at string) (stdout, stderr string) {
	v.t.Helper()
	stdout, stderr, code := v.run("status", "--connect", v.nodes[at].addr, "--mode", "tsv")
	if code != exitOK {
		v.t.Fatalf("status at %s: %q, exit code %d", at, stderr, code)
	}
	return stdout, stderr
}

func (v *voters) kill(names ...string) {
	for _, name := range names {
		v.nodes[name].Process.Kill()
		v.nodes[name].Wait()
	}
}

// expectNoMajority checks that a change of a Go client fails by itself, and not by its deadline.
func (v *voters) expectNoMajority(at string) {
	v.t.Helper()
	ctx, cancel := context.WithTimeout(v.t.Context(), 15*time.Second)
	defer cancel()
	client, err := remote.Connect(ctx, v.nodes[at].addr, remote.ConnectOptions{})
	if err != nil {
		v.t.Fatal(err)
	}
	defer client.Close()
	_, err = client.Exec(ctx, increment)
	var e *engine.Error
	if !errors.Is(err, engine.ErrNoMajority) || errors.Is(err, remote.ErrUnavailable) ||
		!errors.As(err, &e) || e.SQLState() != "57P03" || !strings.Contains(e.Msg, "majority") {
		v.t.Errorf("a change without a majority: %v", err)
	}
}

// The test follows "Nodes that are lost for good" of docs/operations.md.
func TestForgetRestoresALostMajority(t *testing.T) {
	t.Parallel()
	v, leader, others := startVoters(t)
	survivor, lost := others[0], others[1]
	forget := fmt.Sprintf("ALTER CLUSTER FORGET %s, '%s'", leader, lost)
	if _, stderr, code := v.ask(survivor, forget); code != exitFailed {
		t.Fatalf("FORGET of live nodes: %q, exit code %d", stderr, code)
	}

	if _, stderr := v.status(survivor); !strings.Contains(stderr, "survives the loss of 1 node") {
		t.Errorf("status says %q", stderr)
	}
	v.expect(survivor, "", "CREATE SCHEMA s", "CREATE TABLE s.kept (x INT)")

	v.kill(leader, lost)
	v.expectNoMajority(survivor) // also before it knows that they are dead
	v.awaitNodes(survivor, "dead voter, dead voter, up voter 0")
	v.expectNoMajority(survivor)
	v.expect(survivor, "11\n3", "INSERT INTO t VALUES (3, 10)", sumOfT, "LOAD 'sales.sor' INTO sales", "SELECT COUNT(*) FROM sales")
	for text, want := range map[string]string{
		sumOfT:                  "warning: this node may show older rows",
		"BACKUP TO 'stale'":     "warning: the backup may lack the last commits",
		"DROP SCHEMA s CASCADE": "the commit log has no majority",
	} {
		if _, stderr, _ := v.ask(survivor, text); !strings.Contains(stderr, want) || strings.Contains(stderr, "FORGET") {
			t.Errorf("%s without a majority: %q", text, stderr)
		}
	}
	if stderr := v.expect(survivor, "", "DROP TABLE s.kept"); !strings.Contains(stderr, "s.kept is provisional") {
		t.Errorf("DROP without a majority: %q", stderr)
	}
	if _, stderr, _ := v.run("--dir", lost, "-e", "BACKUP TO 'member'"); !strings.Contains(stderr, "may lack") {
		t.Errorf("BACKUP of the directory of a member: %q", stderr)
	}
	v.awaitMetrics(survivor, "has_majority 0", "has_leader 0", "voters 3", "voters_live 1")
	if _, stderr := v.status(survivor); !strings.Contains(stderr, "no majority: 1 of 3 voters up") {
		t.Errorf("status warns %q", stderr)
	}
	if text := get(t, v.nodes[survivor].web+"/readyz"); text != "ready\n" {
		t.Errorf("/readyz: %q", text)
	}

	if _, stderr, code := v.ask(survivor, "ALTER CLUSTER FORGET "+lost); code != exitFailed {
		t.Fatalf("FORGET while another voter is down: %q, exit code %d", stderr, code)
	}
	if stderr := v.expect(survivor, "", forget); !strings.Contains(stderr, "commits may be lost") {
		t.Errorf("FORGET warns %q", stderr)
	}
	v.expect(survivor, "12", increment, sumOfT)
	v.awaitNodes(survivor, "up leader 0")

	seed := v.nodes[survivor].join
	banned := v.start(voterFlags(lost, "--join", seed)...)
	if err := banned.Wait(); err == nil || !strings.Contains(banned.log(t), "forgotten") {
		t.Errorf("a forgotten node ends with %v: %s", err, banned.log(t))
	}
	v.nodes["d"] = v.serve(voterFlags("d", "--join", seed)...)
	v.awaitNodes("d", "up leader 0, up voter 0")
	v.expect("d", "13\n3", increment, sumOfT, "SELECT COUNT(*) FROM sales")
	stopAll(t, v.nodes[survivor], v.nodes["d"])
	for _, event := range []string{"leader elected", "voters changed", "banned", "new generation", "is confirmed"} {
		if log := v.nodes[survivor].log(t); !strings.Contains(log, event) {
			t.Errorf("the log lacks %q:\n%s", event, log)
		}
	}
}

func TestChangesResumeAfterTheLeaderIsKilled(t *testing.T) {
	t.Parallel()
	v, old, others := startVoters(t)
	v.awaitMetrics(old, `role{role="leader"} 1`, "voters_live 3")
	at := others[0]

	v.kill(old)
	killed := time.Now()
	v.await(at, "a commit", func() (string, bool) {
		_, stderr, code := v.ask(at, "UPDATE t SET n = 10 WHERE id = 2") // idempotent, as an outcome may be unknown
		if code != exitOK && !strings.Contains(stderr, "majority") && !strings.Contains(stderr, "unknown") {
			t.Fatalf("a change during the election: %q, exit code %d", stderr, code)
		}
		return stderr, code == exitOK
	})
	t.Logf("changes resumed after %v", time.Since(killed))
	v.expect(others[1], "12", increment, sumOfT)

	leader := v.awaitNodes(at, "dead voter, up leader 0, up voter 0")
	if stdout, stderr := v.status(at); !strings.Contains(stdout, "\trole\tlag\n") || !strings.Contains(stdout, "\tup\tleader\t") || strings.Contains(stderr, "majority") {
		t.Errorf("status: %q, %q", stdout, stderr)
	}
	for _, name := range others {
		role := `role{role="voter"} 1`
		if name == leader {
			role = `role{role="leader"} 1`
		}
		v.awaitMetrics(name, role, "has_majority 1", "has_leader 1", "voters 3", "voters_live 2", "lag_commits 0")
	}

	v.nodes[old] = v.serve(voterFlags(old, "--join", v.nodes[at].join)...)
	v.awaitNodes(old, "up leader 0, up voter 0, up voter 0")
	v.expect(old, "13", increment, sumOfT)
	stopAll(t, v.nodes["a"], v.nodes["b"], v.nodes["c"])
}
