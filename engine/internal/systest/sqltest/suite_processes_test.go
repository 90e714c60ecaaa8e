package sqltest

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net"
	"os"
	"strings"
	"testing"
	"time"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	. "github.com/eau2db/eau2/engine/remote"
	"github.com/eau2db/eau2/internal/tools/proctest"
)

// The suite runs on nodes that are processes of their own: this test's program, started anew with
// these set.
const (
	nodeDir  = "EAU2_TEST_NODE"
	nodeJoin = "EAU2_TEST_JOIN"
)

// beNode is the main function of such a process. It ends when its standard input does.
func beNode() error {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return err
	}
	c := ClusterOptions{Name: "node", Listener: l, Replicas: 2}
	if seed := os.Getenv(nodeJoin); seed != "" {
		c.Join = []string{seed}
	}
	e, err := Open(context.Background(), Options{Dir: os.Getenv(nodeDir), Threads: 2})
	if err != nil {
		return err
	}
	Core(e).ChunkRows = 2
	node, err := Join(context.Background(), e, c)
	if err != nil {
		return err
	}
	_, address, gossip := node.Addresses()
	fmt.Println(address, gossip)
	io.Copy(io.Discard, os.Stdin)
	return e.Close()
}

// startNode starts a node and returns a client of it, and where it gossips.
func startNode(t *testing.T, join string) (c *Client, gossip string) {
	t.Helper()
	self, err := os.Executable() // os.Args[0] may be relative to another working directory
	if err != nil {
		t.Fatal(err)
	}
	p := proctest.Command(t, self)
	p.Env = append(os.Environ(), nodeDir+"="+t.TempDir(), nodeJoin+"="+join)
	p.Stderr = os.Stderr
	in, err := p.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	out, err := p.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := p.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		in.Close()
		if err := p.Wait(); err != nil {
			t.Error(err)
		}
	})
	line, err := bufio.NewReader(out).ReadString('\n')
	if err != nil {
		t.Fatal(err)
	}
	address, gossip, _ := strings.Cut(strings.TrimSpace(line), " ")
	if c, err = Connect(t.Context(), address, ConnectOptions{}); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { c.Close() })
	return c, gossip
}

// processes gives each statement to another node, and those about files where they stand to an
// engine of this process.
type processes struct {
	clients []*Client
	here    *Engine
	next    int
}

func (p *processes) Query(ctx context.Context, text string, args ...any) (*Rows, error) {
	p.next++
	return QueryBeside(ctx, p.clients[p.next%len(p.clients)], p.here, text, args...)
}

func TestSuiteOnProcesses(t *testing.T) { runScripts(t, suiteShare(t, onProcesses), startProcesses) }

// startProcesses starts a cluster for one script, since scripts leave settings, schemas and macros.
func startProcesses(t *testing.T) Querier {
	a, seed := startNode(t, "")
	b, _ := startNode(t, seed)
	c, _ := startNode(t, seed)
	clients := []*Client{a, b, c}
	for _, n := range clients {
		for deadline := time.Now().Add(20 * time.Second); len(RowsOf(t, n, "SHOW NODES")) < len(clients); {
			if time.Now().After(deadline) {
				t.Fatal("the nodes have not found each other")
			}
		}
	}
	return &processes{clients: clients, here: OpenEngine(t, Options{Threads: 2})}
}
