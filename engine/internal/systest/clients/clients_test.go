package clients

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/remote"
)

const (
	token = "correct-horse-battery"
	rows  = 10000
)

// serve serves an engine with a table t of long rows, and returns its address.
func serve(t *testing.T) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "t.sor")
	var text strings.Builder
	for i := range rows {
		fmt.Fprintf(&text, "<%d> <%d.5> <\"%s\">\n", i, i, strings.Repeat("x", 3000))
	}
	if err := os.WriteFile(path, []byte(text.String()), 0o600); err != nil {
		t.Fatal(err)
	}
	e, err := engine.Open(t.Context(), engine.Options{})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := e.Query(t.Context(), "LOAD '"+path+"' INTO t (n, f, s)"); err != nil {
		t.Fatal(err)
	}
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	served := make(chan error, 1)
	go func() { served <- remote.Serve(ctx, e, l, remote.ServeOptions{Token: token}) }()
	t.Cleanup(func() {
		cancel()
		if err := errors.Join(<-served, e.Close()); err != nil {
			t.Error(err)
		}
	})
	return l.Addr().String()
}
