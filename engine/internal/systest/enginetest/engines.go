package enginetest

import (
	"context"
	"errors"
	"testing"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/engine/internal/statement"
	"github.com/eau2db/eau2/engine/remote"
)

// SuiteEngines are what the suite runs on, each in its turn and with the same answers. A further
// one needs a name and how to open it.
var SuiteEngines = []struct {
	Name string
	Open func(t *testing.T) engine.Querier
}{
	{"memory, 1 thread", func(t *testing.T) engine.Querier { return OpenEngine(t, engine.Options{Threads: 1}) }},
	{"3 nodes", func(t *testing.T) engine.Querier {
		return &turns{nodes: OpenNodes(t, 3, 2, engine.Options{Threads: 2})}
	}},
	{"memory, 3 threads", func(t *testing.T) engine.Querier { return OpenEngine(t, engine.Options{Threads: 3}) }},
	{"directory, 2 threads", func(t *testing.T) engine.Querier { return OpenEngine(t, engine.Options{Threads: 2, Dir: t.TempDir()}) }},
	{"3 nodes that shuffle", func(t *testing.T) engine.Querier {
		nodes := OpenNodes(t, 3, 2, engine.Options{Threads: 2})
		ForcePlans(nodes)
		return &turns{nodes: nodes}
	}},
	{"over a connection", func(t *testing.T) engine.Querier {
		e := OpenEngine(t, engine.Options{Threads: 2})
		return besideEngine{ServeTo(t, e, remote.ServeOptions{}), e}
	}},
}

// besideEngine is a client with its engine, which it asks itself what goes only there: the files
// that a client does not send.
type besideEngine struct {
	*remote.Client
	local *engine.Engine
}

func (b besideEngine) Query(ctx context.Context, text string, args ...any) (*engine.Rows, error) {
	return QueryBeside(ctx, b.Client, b.local, text, args...)
}

// QueryBeside asks a client. If the statement needs an unsent file, it asks a local engine
// instead, with the settings that the client has now.
func QueryBeside(
	ctx context.Context, c *remote.Client, local *engine.Engine, text string, args ...any,
) (*engine.Rows, error) {
	rows, err := c.Query(ctx, text, args...)
	if !errors.Is(err, statement.ErrClientFile) {
		return rows, err
	}
	session := Core(local).Session()
	for _, name := range []string{"dialect", "strict", "constraints", "search_path", "TimeZone", "typed", "times"} {
		a := syntax.Assignment{Name: name}
		if err := c.QueryRow(ctx, "SHOW "+name).Scan(&a.Value); err != nil {
			return nil, err
		}
		if now, _ := session.Setting(name); now == a.Value { // SET times would turn typed off
			continue
		}
		if _, err := session.Set(&syntax.Set{Kind: "SET", Assignments: []syntax.Assignment{a}}); err != nil {
			return nil, err
		}
	}
	return local.Query(ctx, text, args...)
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
