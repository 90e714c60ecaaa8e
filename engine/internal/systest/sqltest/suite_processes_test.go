package sqltest

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net"
	"os"
	"strconv"
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	. "github.com/eau2db/eau2/engine/remote"
	"github.com/eau2db/eau2/internal/tools/proctest"
)

// The suite runs on nodes that are processes of their own: this test's program, started anew with
// these set.
const (
	nodeDir   = "EAU2_TEST_NODE"
	nodeJoin  = "EAU2_TEST_JOIN"
	nodeForce = "EAU2_TEST_FORCE" // unless 0, it seeds random plans, and each chunk has one replica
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
	force, err := strconv.ParseUint(os.Getenv(nodeForce), 10, 64)
	if err != nil {
		return err
	}
	if force != 0 {
		c.Replicas = 1
	}
	e, err := Open(context.Background(), Options{Dir: os.Getenv(nodeDir), Threads: 2})
	if err != nil {
		return err
	}
	Core(e).ChunkRows, Core(e).Force = 2, force
	node, err := Join(context.Background(), e, c)
	if err != nil {
		return err
	}
	_, address, gossip := node.Addresses()
	fmt.Println(address, gossip)
	io.Copy(io.Discard, os.Stdin)
	return e.Close()
}

// ownProgram returns the file of this test.
func ownProgram(t *testing.T) string {
	self, err := os.Executable() // os.Args[0] may be relative to another working directory
	if err != nil {
		t.Fatal(err)
	}
	return self
}

// startNode starts a node and returns a client of it, and where it gossips.
func startNode(t *testing.T, program, join string, force uint64) (c *Client, gossip string) {
	t.Helper()
	p := proctest.Command(t, program)
	p.Env = append(os.Environ(), nodeDir+"="+t.TempDir(), nodeJoin+"="+join, fmt.Sprint(nodeForce, "=", force))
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
	self := ownProgram(t)
	a, seed := startNode(t, self, "", 0)
	b, _ := startNode(t, self, seed, 0)
	c, _ := startNode(t, self, seed, 0)
	return takeTurns(t, 3, a, b, c)
}

// takeTurns waits until some clients see all nodes of their cluster.
func takeTurns(t *testing.T, nodes int, clients ...*Client) Querier {
	for _, n := range clients {
		proctest.Await(t, "the nodes to find each other", func() bool { return len(RowsOf(t, n, "SHOW NODES")) == nodes })
	}
	return &processes{clients: clients, here: OpenEngine(t, Options{Threads: 2})}
}
