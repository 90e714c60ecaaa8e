//go:build unix

package sqltest

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	. "github.com/eau2db/eau2/engine/remote"
)

func makePipe(t *testing.T) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "p.sor")
	if err := unix.Mkfifo(path, 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestWaitingForTheWriterOfAPipeCanBeCancelled(t *testing.T) {
	path := makePipe(t)
	e := OpenEngine(t, Options{})
	c := ServeTo(t, e, ServeOptions{Files: []string{filepath.Dir(path)}})
	running := Core(e).Running
	for name, q := range map[string]struct {
		to   Querier
		text string
	}{
		"load":         {e, "LOAD '" + path + "' INTO t"},
		"in place":     {e, "SELECT * FROM '" + path + "'"},
		"of a client":  {c, "LOAD '" + path + "' INTO t"},
		"of the node":  {c, "LOAD '" + path + "' INTO t WITH (from_node=true)"},
		"of all nodes": {c, "LOAD '" + path + "' INTO t WITH (from_all=true)"},
	} {
		t.Run(name, func(t *testing.T) {
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			done := make(chan error)
			go func() {
				_, err := q.to.Query(ctx, q.text)
				done <- err
			}()
			WaitFor(t, func() bool { return running() == 1 })
			cancel()
			if err := <-done; !errors.Is(err, context.Canceled) {
				t.Errorf("error is %v", err)
			}
			WaitFor(t, func() bool { return running() == 0 }) // the node knows that its client has gone
		})
	}
	if _, err := e.LoadLines(t.Context(), "l", path); err == nil || !strings.Contains(err.Error(), "not a regular file") {
		t.Errorf("error is %v", err)
	}
}

func TestEveryWriterOfAPipeIsHeard(t *testing.T) {
	path := makePipe(t)
	e := OpenEngine(t, Options{})
	for _, want := range []string{"7", "8"} {
		written := make(chan error)
		go func() { written <- os.WriteFile(path, []byte("<"+want+">\n"), 0) }()
		if got := answer(t, e, "SELECT * FROM '"+path+"'"); got != want {
			t.Errorf("the answer is %s, want %s", got, want)
		}
		if err := <-written; err != nil {
			t.Fatal(err)
		}
	}
}
