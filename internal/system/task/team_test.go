package task

import (
	"errors"
	"runtime"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/eau2db/eau2/internal/system/schedule"
)

func TestNestedLoopsStayWithinTheirTeam(t *testing.T) {
	for _, threads := range []int{1, 3} {
		team := NewTeam(t.Context(), threads)
		var busy, sum atomic.Int64
		inner := func(i int) error {
			defer busy.Add(-1)
			if busy.Add(1) > int64(threads) {
				return errors.New("too many work")
			}
			runtime.Gosched()
			sum.Add(int64(i))
			return nil
		}
		outer := func(w *schedule.Worker) error {
			return team.Each(w, 5, func(int) error { return team.Nested(10, inner) })
		}
		var g Group
		for range 4 {
			g.Go(func() error { return team.Do(outer) })
		}
		if err := g.Wait(); err != nil || sum.Load() != 4*5*45 {
			t.Errorf("%d threads: sum %d, %v", threads, sum.Load(), err)
		}
	}
}

func TestIdleThreadsJoinALoopAndSurviveItsPanic(t *testing.T) {
	team := NewTeam(t.Context(), 3)
	for range 2 {
		var all sync.WaitGroup
		all.Add(3)
		err := team.Do(func(w *schedule.Worker) error {
			return team.Each(w, 3, func(int) error {
				all.Done()
				all.Wait()
				panic("in each")
			})
		})
		if p := new(Panic); !errors.As(err, &p) {
			t.Fatal(err)
		}
	}
}
