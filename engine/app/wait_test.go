package app

import (
	"bufio"
	"context"
	"errors"
	"flag"
	"io"
	"log/slog"
	"net"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/eau2db/eau2/cluster"
	. "github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/remote"
	"github.com/eau2db/eau2/internal/tools/nodetest"
)

var doNothing = ApplicationFunc(func(context.Context, *Node) error { return nil })

// startMain runs Main until the test ends, for a minute at most. It returns the first line on
// standard error, and the exit status.
func startMain(t *testing.T, args ...string) (line func() string, status chan int) {
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	r, w := io.Pipe()
	lines, status, ended := make(chan string, 1), make(chan int, 1), make(chan struct{})
	go func() {
		first, _ := bufio.NewReader(r).ReadString('\n')
		lines <- first
		_, _ = io.Copy(io.Discard, r)
	}()
	go func() {
		defer close(ended)
		defer w.Close()
		status <- runMain(ctx, flag.NewFlagSet("app", flag.ContinueOnError), args, w, doNothing)
	}()
	t.Cleanup(func() { cancel(); <-ended })
	return func() string { return strings.TrimSpace(<-lines) }, status
}

func TestMainSaysThatItWaitsForASeed(t *testing.T) {
	seed := nodetest.FreeAddress(t)
	said, _ := startMain(t, "--nodes", "2", "--join", seed)
	if line := said(); !strings.Contains(line, "waiting to join") || !strings.Contains(line, seed) {
		t.Errorf("it says %q", line)
	}
}

func TestMainSaysWhereTheMissingNodeCanJoin(t *testing.T) {
	said, first := startMain(t, "--nodes", "2", "--bind", "127.0.0.1:0")
	waits, address, _ := strings.Cut(said(), " gossip=")
	if !strings.Contains(waits, "1 more node") || address == "" {
		t.Fatalf("it says %q", waits)
	}
	_, second := startMain(t, "--nodes", "2", "--join", address)
	if a, b := <-first, <-second; a != 0 || b != 0 {
		t.Errorf("exit status %d and %d", a, b)
	}
}

// One node has joined, but never begins. The other one warns, whichever of them would propose.
func TestNodeThatNeverBeginsIsWarnedOf(t *testing.T) {
	for _, proposer := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			mesh, said := cluster.NewMesh(), make(chan slog.Record, 1000)
			o := Options{Logger: slog.New(records{slog.DiscardHandler, said})}
			a, b := openRun(t, o, 2, doNothing, mesh.Join("a")), openRun(t, o, 2, doNothing, mesh.Join("b"))
			defer a.engine.Close()
			defer b.engine.Close()
			r := a
			if (b.self < a.self) == proposer {
				r = b
			}
			ctx, cancel := context.WithTimeout(t.Context(), 2*overdueTime)
			defer cancel()
			_ = r.run(ctx) // ends with ctx
			warnings := 0
			for len(said) > 0 {
				if (<-said).Level == slog.LevelWarn {
					warnings++
				}
			}
			if warnings != 1 {
				t.Errorf("proposer %v: %d warnings", proposer, warnings)
			}
		})
	}
}

func TestNodeThatCannotServeStopsWaiting(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	said, ended := make(chan slog.Record, 1000), make(chan error)
	o := Options{Logger: slog.New(records{slog.DiscardHandler, said})}
	go func() {
		ended <- Run(ctx, RunOptions{Options: o, Nodes: 2, Cluster: &remote.ClusterOptions{Listener: l}}, doNothing)
	}()
	for {
		select {
		case r := <-said:
			if r.Message == "the application waits" {
				l.Close()
			}
		case err := <-ended:
			if err == nil || !strings.Contains(err.Error(), "not in its cluster any more") {
				t.Errorf("error is %v", err)
			}
			return
		}
	}
}

// endsWithin returns the errors of three nodes that recover from deaths. If they have not ended
// within an hour of simulated time, the test fails.
func endsWithin(t *testing.T, mesh *cluster.Mesh, f ApplicationFunc) []error {
	ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
	defer cancel()
	app := recoverer{f, func(context.Context, *Node, []int) error { return nil }}
	errs, err := runMesh(ctx, 3, 2, app, Options{Threads: 1}, mesh)
	if err != nil || ctx.Err() != nil {
		t.Fatalf("the nodes wait for ever: %v, %v", err, errs)
	}
	return errs
}

// Node 0 knows that all have ended, and ignores the death of node 2 that node 1 recovers from.
func TestDeathWhileTheNodesLeave(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		mesh := cluster.NewMesh()
		errs := endsWithin(t, mesh, func(ctx context.Context, node *Node) error {
			r := node.run
			if node.Index() == 1 {
				synctest.Wait() // until the others have ended
				r.mu.Lock()
				defer r.mu.Unlock()
				r.peers[2].ended = false // as if that news had not come
				time.AfterFunc(time.Second, func() {
					mesh.Kill(node.ID(2))
					r.mu.Lock()
					defer r.mu.Unlock()
					r.lose(2, cluster.ErrUnavailable)
				})
			}
			return nil
		})
		if err := errors.Join(errs[:2]...); err != nil {
			t.Error(err)
		}
	})
}

// Node 1 gives up node 0, and dies when only that one has heard of it.
func TestNodeThatWasGivenUpTellsTheOthers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		mesh := cluster.NewMesh()
		errs := endsWithin(t, mesh, func(ctx context.Context, node *Node) error {
			switch r := node.run; node.Index() {
			case 0:
				synctest.Wait() // until node 2 is at the barrier
				r.mu.Lock()
				defer r.mu.Unlock()
				r.emit(event{Kind: eventArrive, Name: []byte("a")})
				r.apply(1, event{Kind: eventLost, Index: 0})
				mesh.Kill(node.ID(1))
				return nil
			case 1:
				time.Sleep(time.Second)
				return nil
			}
			return node.Barrier(ctx, "a")
		})
		if !errors.Is(errs[0], errConsideredDead) || errs[2] != nil {
			t.Errorf("the nodes end with %v", errs)
		}
	})
}

func TestALongWaitNamesItsKey(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var told strings.Builder
		wait := ApplicationFunc(func(ctx context.Context, node *Node) error {
			ctx, cancel := context.WithTimeout(ctx, 2*longWait)
			defer cancel()
			_, err := GetAndWait[int](ctx, node.Store(), node.Key("subtotal"))
			return err
		})
		err := RunLocal(t.Context(), 1, wait, Options{Logger: slog.New(slog.NewTextHandler(&told, nil))})
		if !errors.Is(err, context.DeadlineExceeded) || !strings.Contains(told.String(), "still waits for a key") {
			t.Errorf("got %v, and the log has:\n%s", err, &told)
		}
	})
}
