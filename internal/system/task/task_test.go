package task

import (
	"errors"
	"runtime"
	"strings"
	"sync"
	"testing"

	"go.uber.org/goleak"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func TestPanicsAreErrorsInOneLineWithTheirPlace(t *testing.T) {
	var none []int
	for want, f := range map[string]func() error{
		"internal error: two lines (task/task_test.go:": func() error { panic("two\nlines") },
		"index out of range [3] with length 0 (task/":   func() error { none[3]++; return nil },
		"runtime.Goexit, which t.Fatal":                 func() error { runtime.Goexit(); return nil },
	} {
		var g Group
		g.Go(f)
		err := g.Wait()
		var p *Panic
		if !errors.As(err, &p) || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "\n") || len(p.Stack) == 0 {
			t.Errorf("want %q, got %v", want, err)
		}
	}
}

func TestTheFirstErrorEndsTheContextOfAGroup(t *testing.T) {
	first := errors.New("first")
	g, ctx := WithContext(t.Context())
	g.SetLimit(1)
	g.Go(func() error { return first })
	g.Go(func() error { <-ctx.Done(); panic("later") })
	if err := g.Wait(); err != first {
		t.Error(err)
	}
}

func TestGoTellsTheErrorBeforeWaitReturns(t *testing.T) {
	var wg sync.WaitGroup
	var got error
	Go(&wg, func() error { runtime.Goexit(); return nil }, func(err error) { got = err })
	wg.Wait()
	if !errors.Is(got, ErrExit) {
		t.Error(got)
	}
}

func TestReadLeavesThePanicsOfUsers(t *testing.T) {
	defer func() {
		if p := recover(); p != "theirs" {
			t.Errorf("recovered %v", p)
		}
	}()
	_ = Read(func() error { panic("theirs") })
}
