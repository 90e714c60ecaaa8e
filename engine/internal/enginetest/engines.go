package enginetest

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/statement"
	"github.com/eau2db/eau2/engine/remote"
)

// SuiteEngines are what the suite runs on, each in its turn and with the same answers. A further
// one needs a name and how to open it.
var SuiteEngines = []struct {
	Name string
	Open func(t *testing.T) Querier
}{
	{"memory, 1 thread", func(t *testing.T) Querier { return OpenEngine(t, engine.Options{Threads: 1}) }},
	{"3 nodes", func(t *testing.T) Querier { return &turns{nodes: OpenNodes(t, 3, 2, engine.Options{Threads: 2})} }},
	{"memory, 3 threads", func(t *testing.T) Querier { return OpenEngine(t, engine.Options{Threads: 3}) }},
	{"directory, 2 threads", func(t *testing.T) Querier { return OpenEngine(t, engine.Options{Threads: 2, Dir: t.TempDir()}) }},
	{"3 nodes that shuffle", func(t *testing.T) Querier {
		nodes := OpenNodes(t, 3, 2, engine.Options{Threads: 2})
		ForcePlans(nodes)
		return &turns{nodes: nodes}
	}},
	{"over a connection", func(t *testing.T) Querier {
		e := OpenEngine(t, engine.Options{Threads: 2})
		return besideEngine{ServeTo(t, e, remote.ServeOptions{}), e}
	}},
}

// besideEngine is a client with its engine, which it asks itself what goes only there: files as
// tables.
type besideEngine struct {
	*remote.Client
	local *engine.Engine
}

func (b besideEngine) Query(ctx context.Context, text string, args ...any) (*engine.Rows, error) {
	rows, err := b.Client.Query(ctx, text, args...)
	if err == nil && strings.HasPrefix(strings.TrimSpace(text), "SET dialect") { // also for the files
		if _, err := b.local.Exec(ctx, text); err != nil {
			return nil, err
		}
	}
	if errors.Is(err, statement.ErrClientFile) {
		return b.local.Query(ctx, text, args...)
	}
	return rows, err
}

// turns gives each statement to another node.
type turns struct {
	nodes []*engine.Engine
	next  int
}

func (n *turns) Query(ctx context.Context, text string, args ...any) (*engine.Rows, error) {
	n.next++
	return n.nodes[n.next%len(n.nodes)].Query(ctx, text, args...)
}

// ForcePlans makes nodes choose among all valid plans at random, since small tables would be
// gathered.
func ForcePlans(nodes []*engine.Engine) {
	for i, e := range nodes {
		Core(e).Force = uint64(1 + i)
	}
}
