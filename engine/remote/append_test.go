package remote_test

import (
	"errors"
	"fmt"
	"net"
	"strings"
	"testing"

	"github.com/eau2db/eau2/cluster/wire"
	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/engine/remote"
)

func TestANodeWithoutAppendersRefusesThem(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	node, err := wire.New(wire.Options{Listener: l})
	if err != nil {
		t.Fatal(err)
	}
	served := make(chan error)
	go func() { served <- node.Serve() }()
	defer func() {
		node.Close()
		<-served
	}()
	c, err := remote.Connect(t.Context(), l.Addr().String(), remote.ConnectOptions{})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	if _, err := engine.NewAppender[int](t.Context(), c, "t"); !strings.Contains(fmt.Sprint(err), "too old") {
		t.Errorf("got %v", err)
	}
}

func TestAnIdleAppenderDoesNotKeepItsEngineOpen(t *testing.T) {
	e := enginetest.OpenEngine(t, engine.Options{})
	enginetest.RowsOf(t, e, "CREATE TABLE t (n INT)")
	a, err := engine.NewAppender[int](t.Context(), enginetest.ServeTo(t, e, remote.ServeOptions{}), "t")
	if err == nil {
		err = a.Append(make([]int, 100)...)
	}
	if err != nil {
		t.Fatal(err)
	}
	enginetest.WaitFor(t, func() bool { return strings.Contains(enginetest.Text(t, e, "SHOW QUERIES", false), "COPY") })
	e.Close()
	if _, err := a.Commit(t.Context()); !errors.Is(err, engine.ErrClosed) {
		t.Errorf("got %v", err)
	}
}
