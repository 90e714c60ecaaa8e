package app

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

func recovering(f ApplicationFunc) Application {
	return recoverer{f, func(context.Context, *Node, []int) error { return nil }}
}

// runThree runs f on three nodes with two replicas, in simulated time. They survive deaths.
func runThree(t *testing.T, dir string, f ApplicationFunc) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		if err := RunLocalWithReplicas(t.Context(), 3, 2, recovering(f), engine.Options{Dir: dir, Threads: 1}); err != nil {
			t.Fatal(err)
		}
	})
}

// onNode runs f on one node. The others serve until it has returned.
func onNode(index int, f ApplicationFunc) ApplicationFunc {
	return func(ctx context.Context, node *Node) error {
		if node.Index() != index {
			return nil
		}
		return f(ctx, node)
	}
}

// keysOfAllHomes returns keys with each node as their Home, and without one.
func keysOfAllHomes(node *Node, prefix string) (keys []Key) {
	for i := range node.Size() {
		keys = append(keys, node.KeyAt(i, prefix), Key{Name: fmt.Sprint(prefix, i)}, Key{Name: fmt.Sprint(prefix, -1-i)})
	}
	return keys
}

// is returns an error unless err is want.
func is(err, want error) error {
	if errors.Is(err, want) {
		return nil
	}
	return fmt.Errorf("got %v, want %v", err, want)
}

// has returns an error unless a key has a value, as a number or as the rows of a DataFrame.
func has(ctx context.Context, node *Node, k Key, want int64) error {
	v, err := Get[any](ctx, node.Store(), k)
	if d, ok := v.(*engine.DataFrame); ok {
		rows := int64(0)
		err = d.ForEachBatch(ctx, func(b engine.Batch) error {
			rows += int64(b.Len())
			return nil
		})
		v = rows
	}
	if err == nil && v != want {
		return fmt.Errorf("key %s has %v, want %d", k, v, want)
	}
	return err
}

func lacks(ctx context.Context, node *Node, k Key) error { return is(has(ctx, node, k, 0), ErrNoValue) }

// putAs stores a number, or a DataFrame with that many rows.
func putAs(ctx context.Context, node *Node, k Key, v int64, asFrame bool) error {
	if asFrame {
		return Put(ctx, node.Store(), k, engine.FromStructs(node.Engine(), make([]int, v)))
	}
	return Put(ctx, node.Store(), k, v)
}

// isEmpty returns an error if there are tables or keys.
func isEmpty(ctx context.Context, node *Node) error {
	tables, _ := node.Engine().Tables(ctx)
	keys, err := node.Store().List(ctx, "")
	if len(tables)+len(keys) > 0 {
		return fmt.Errorf("the tables %v and the keys %v are left", tables, keys)
	}
	return err
}

// useStoreAroundALoss stores values, calls kill, and then tries all calls on these and new ones.
func useStoreAroundALoss(ctx context.Context, node *Node, kill func() error) error {
	s, keys := node.Store(), keysOfAllHomes(node, "k")
	for _, k := range keys {
		keys = append(keys, k.ForRun())
	}
	isFrame := func(i int) bool { return i%3 < 2 && i%2 == 0 }
	var errs []error
	for i, k := range keys {
		errs = append(errs, putAs(ctx, node, k, 1, isFrame(i)))
	}
	errs = append(errs, kill())
	for old := int64(1); old <= 2; old++ {
		if listed, err := s.List(ctx, "k"); len(listed) != len(keys) {
			errs = append(errs, fmt.Errorf("the keys are %v: %v", listed, err))
		}
		for i, k := range keys {
			put := func(v int64) error { return putAs(ctx, node, k, v, isFrame(i)) }
			_, waited := GetAndWait[any](ctx, s, k)
			errs = append(errs, waited, has(ctx, node, k, old), put(old), is(put(9), ErrValueExists),
				s.Delete(ctx, k), lacks(ctx, node, k), is(s.Delete(ctx, k), ErrNoValue))
			if old == 1 {
				errs = append(errs, put(2))
			}
		}
	}
	return errors.Join(append(errs, isEmpty(ctx, node))...)
}

func TestAllCallsOfTheStoreWorkAfterALoss(t *testing.T) {
	for victim := range 3 {
		runThree(t, "", onNode((victim+1)%3, func(ctx context.Context, node *Node) error {
			return useStoreAroundALoss(ctx, node, func() error { return node.Kill(victim) })
		}))
	}
}

// losing returns an application in which the process with an index dies, while the next node uses
// the store.
func losing(victim string) Application {
	return recovering(func(ctx context.Context, node *Node) error {
		s, last := node.Store(), (node.Index()+node.Size()-1)%node.Size()
		if victim == fmt.Sprint(node.Index()) {
			_, _ = GetAndWait[bool](ctx, s, node.Key("die").ForRun())
			os.Exit(9)
		} else if victim != fmt.Sprint(last) {
			return nil
		}
		return useStoreAroundALoss(ctx, node, func() error {
			die := node.KeyAt(last, "die").ForRun()
			err := Put(ctx, s, die, true)
			_, gone := GetAndWait[bool](ctx, s, node.KeyAt(last, "never"))
			if deleted := s.Delete(ctx, die); !errors.Is(deleted, ErrNoValue) { // it may have had no replica yet
				err = errors.Join(err, deleted)
			}
			return errors.Join(err, is(gone, ErrNodeGone))
		})
	})
}

// Unlike a mesh, gossip takes a dead process for a member for some seconds. Node 0 is the founder,
// and leads the commit log. In the next run, the lost node is back.
func TestAllCallsOfTheStoreWorkAfterTheLossOfAProcess(t *testing.T) {
	flags, dirs := threeNodes(t), []string{t.TempDir(), t.TempDir(), t.TempDir()}
	for victim := range testsize.Of(1, 1, 3) {
		var all []*process
		for i, args := range flags {
			all = append(all, startApplication(t, fmt.Sprint("lose ", victim), append(args, "--dir", dirs[i])...))
		}
		for i, p := range all {
			if _, status := p.end(); status != 0 && i != victim {
				t.Errorf("without node %d, node %d ends with status %d: %s", victim, i, status, &p.stderr)
			}
		}
	}
}

func TestALossWhileAFrameIsPut(t *testing.T) {
	for victim := range 3 {
		runThree(t, "", onNode((victim+1)%3, func(ctx context.Context, node *Node) error {
			Core(node.Engine()).ChunkRows = 100
			const rows = 20_000
			kill := engine.Func1(func(i int64) int64 {
				if i == rows/2 {
					_ = node.Kill(victim)
				}
				return i
			}, engine.Col("i"))
			numbers := engine.FromSQL(node.Engine(), fmt.Sprintf("SELECT i FROM RANGE(%d) r(i)", rows))
			k := node.KeyAt(victim, "rows")
			return errors.Join(Put(ctx, node.Store(), k, numbers.Select(kill.As("i"))), has(ctx, node, k, rows))
		}))
	}
}

func TestSurvivorsTakeOverTheShareOfALostNode(t *testing.T) { synctest.Test(t, testTakeOver) }

func testTakeOver(t *testing.T) {
	for victim := range 3 {
		for _, replicas := range []int{1, 2} {
			err := RunLocalWithReplicas(t.Context(), 3, replicas, recovering(func(ctx context.Context, node *Node) error {
				for round := range 4 {
					if round == 2 && node.Index() == victim {
						return errors.Join(node.Kill(victim), errors.New("this error is ignored"))
					}
					name, total := fmt.Sprint("sums/", round), 0
					if err := Put(ctx, node.Store(), node.Key(name).ForRun(), 1<<node.Index()); err != nil {
						return err
					}
					for i := range node.Size() {
						part, err := GetAndWait[int](ctx, node.Store(), node.KeyAt(i, name).ForRun())
						want := fmt.Sprintf("get key %s@node%d: no such value, and node node%[2]d (index %[2]d) is gone", name, victim)
						if errors.Is(err, ErrNodeGone) && err.Error() == want {
							part = 1 << i
						} else if err != nil {
							return err
						}
						total += part
					}
					if total != 7 {
						t.Errorf("round %d has %d", round, total)
					}
				}
				return node.Barrier(ctx, "end")
			}), engine.Options{})
			if err != nil {
				t.Error(err)
			}
		}
	}
}

// valueFiles returns the files of values in the directories of RunLocal.
func valueFiles(dir string) []string {
	files, _ := filepath.Glob(filepath.Join(dir, "*", "*.value"))
	return files
}

func TestLostNodesGetTheChangesThatTheyMissed(t *testing.T) {
	for _, victims := range [][]int{{2, 0}, {0}, {2}}[:testsize.Of(1, 1, 3)] {
		dir := t.TempDir()
		runThree(t, dir, onNode(1, func(ctx context.Context, node *Node) (err error) {
			s := node.Store()
			for _, k := range slices.Concat(keysOfAllHomes(node, "deleted"), keysOfAllHomes(node, "changed")) {
				err = errors.Join(err, putAs(ctx, node, k, 1, false))
			}
			err = errors.Join(err, node.Kill(victims[0]))
			for _, k := range keysOfAllHomes(node, "deleted") {
				err = errors.Join(err, s.Delete(ctx, k))
			}
			for _, victim := range victims {
				err = errors.Join(err, node.Kill(victim))
				for _, k := range keysOfAllHomes(node, "changed") {
					err = errors.Join(err, s.Delete(ctx, k), putAs(ctx, node, k, int64(10+victim), false))
				}
			}
			for i, k := range keysOfAllHomes(node, "new") {
				err = errors.Join(err, putAs(ctx, node, k, 3, i == 0))
			}
			return err
		}))
		runThree(t, dir, onNode(2, func(ctx context.Context, node *Node) (err error) {
			for _, k := range keysOfAllHomes(node, "deleted") {
				err = errors.Join(err, lacks(ctx, node, k))
			}
			for prefix, want := range map[string]int{"changed": 10 + victims[len(victims)-1], "new": 3} {
				for _, k := range keysOfAllHomes(node, prefix) {
					err = errors.Join(err, has(ctx, node, k, int64(want)), node.Store().Delete(ctx, k))
				}
			}
			return errors.Join(err, isEmpty(ctx, node))
		}))
		if left := valueFiles(dir); len(left) > 0 {
			t.Errorf("after the loss of %v, these are left: %v", victims, left)
		}
	}
}

func TestKeysForARunEndWithIt(t *testing.T) {
	dir, failure := t.TempDir(), errors.New("failure")
	for round, end := range []struct {
		by      func(node *Node) error
		want    error
		isClean bool
	}{
		{func(*Node) error { return nil }, nil, true},
		{func(n *Node) error { return errors.Join(n.Kill(0), n.Kill(2), n.Kill(1)) }, ErrNodeGone, false},
		{func(n *Node) error { return n.Kill(0) }, nil, false},
		{func(*Node) error { return failure }, failure, true},
	} {
		app := recovering(func(ctx context.Context, node *Node) (err error) {
			if err := node.Barrier(ctx, "begun"); err != nil || node.Index() != 1 {
				return err
			}
			if left := valueFiles(dir); len(left) > 0 {
				t.Errorf("run %d begins with %v", round, left)
			}
			err = isEmpty(ctx, node)
			for i, k := range keysOfAllHomes(node, "k") {
				err = errors.Join(err, putAs(ctx, node, k.ForRun(), int64(round+1), i < 2), lacks(ctx, node, k),
					has(ctx, node, k.ForRun().ForRun(), int64(round+1)))
			}
			if keys, _ := node.Store().List(ctx, "k"); !slices.Contains(keys, node.Key("k").ForRun()) {
				t.Errorf("the keys are %v", keys)
			}
			if err != nil {
				t.Errorf("run %d: %v", round, err)
			}
			return end.by(node)
		})
		synctest.Test(t, func(t *testing.T) {
			if err := is(RunLocalWithReplicas(t.Context(), 3, 2, app, engine.Options{Dir: dir}), end.want); err != nil {
				t.Errorf("run %d: %v", round, err)
			}
		})
		e, err := engine.Open(t.Context(), engine.Options{Dir: filepath.Join(dir, "node1"), ReadOnly: true})
		if err != nil {
			t.Fatal(err)
		}
		tables, _ := e.Tables(t.Context())
		if left := valueFiles(dir); end.isClean && len(left)+len(tables) > 0 {
			t.Errorf("run %d has left %v and %v", round, left, tables)
		}
		e.Close()
	}
}

func TestTheValueOfAnEarlierRunIsToldApart(t *testing.T) {
	dir := t.TempDir()
	for round, want := range []string{"already", "already, from an earlier run: delete it, or use Key.ForRun"} {
		runThree(t, dir, onNode(0, func(ctx context.Context, node *Node) error {
			k := node.KeyAt(1, "k")
			if round == 0 {
				_ = Put(ctx, node.Store(), k, 1)
			}
			if err := Put(ctx, node.Store(), k, 2); !strings.HasSuffix(fmt.Sprint(err), want) {
				t.Errorf("run %d: %v", round, err)
			} else if !strings.HasPrefix(err.Error(), "put key k@node1: node node1: key has another value") {
				t.Errorf("the error has an id: %v", err)
			}
			return nil
		}))
	}
}

func TestKillWithoutRecover(t *testing.T) {
	kill := ApplicationFunc(func(ctx context.Context, node *Node) error {
		if node.Kill(node.Size()) == nil {
			t.Error("a node that is not there was killed")
		}
		return node.Kill(node.Size() - 1)
	})
	if err := RunLocal(t.Context(), 3, kill, engine.Options{}); fmt.Sprint(err) != "node node2 (index 2) is gone" {
		t.Errorf("got %v", err)
	}
	if err := Run(t.Context(), RunOptions{}, kill); !strings.Contains(fmt.Sprint(err), "RunLocal") {
		t.Errorf("got %v", err)
	}
}
