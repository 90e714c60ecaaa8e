//go:build unix

package chaos

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/eau2db/eau2/internal/tools/proctest"
)

// node is a process that runs eau2sh serve, again and again.
type node struct {
	proctest.Server // its Args may begin with a command that enters a namespace

	name              string
	addr, gossip, web string // HOST:PORT for clients, other nodes and --http
	disk              string // folder of its directory; a file system of its own if there is a world

	host  *proctest.Host // nil without a world
	mount *proctest.Disk // likewise

	mu    sync.Mutex
	since time.Time // when the process was started or resumed; zero while it does not run
}

// newNodes returns nodes that will find each other. Their files are below dir.
func newNodes(t *testing.T, count int, dir string, w *proctest.World) []*node {
	t.Helper()
	var nodes []*node
	var seeds []string
	for i := range count {
		n := &node{name: fmt.Sprintf("n%d", i+1)}
		n.disk, n.Log = filepath.Join(dir, n.name), filepath.Join(dir, n.name+".log")
		n.Limit = time.Duration(*minutes*float64(time.Minute)) + 10*healing // for a run that hangs
		if err := os.Mkdir(n.disk, 0o700); err != nil {
			t.Fatal(err)
		}
		host := "127.0.0.1"
		if w != nil {
			n.host, n.mount = w.AddHost(t), proctest.MountDisk(t, n.disk)
			host, n.Args = n.host.IP, n.host.Enter
		}
		for _, addr := range []*string{&n.addr, &n.gossip, &n.web} {
			l, err := net.Listen("tcp", "127.0.0.1:0")
			if err != nil {
				t.Fatal(err)
			}
			defer l.Close()
			_, port, _ := net.SplitHostPort(l.Addr().String())
			*addr = net.JoinHostPort(host, port)
		}
		nodes, seeds = append(nodes, n), append(seeds, n.gossip)
	}
	for _, n := range nodes {
		n.Args = append(n.Args, filepath.Join(dir, "eau2sh"), "serve", "--name", n.name, "--dir", filepath.Join(n.disk, "tables"),
			"--listen", n.addr, "--bind", n.gossip, "--http", n.web, "--join", strings.Join(seeds, ","), "--insecure", "--memory", "1GB")
	}
	return nodes
}

// start starts the process, and does not wait until it accepts clients.
func (n *node) start(t *testing.T) {
	t.Helper()
	n.Start(t)
	n.runs(true)
}

// signal sends a signal to the process. A node that was killed has ended when signal returns.
func (n *node) signal(s syscall.Signal) {
	n.runs(s == syscall.SIGCONT)
	n.Signal(s)
}

// runs notes whether the process runs from now on.
func (n *node) runs(yes bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.since = time.Time{}
	if yes {
		n.since = time.Now()
	}
}

// ranSince reports whether the process has run all the time since then.
func (n *node) ranSince(then time.Time) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	return !n.since.IsZero() && n.since.Before(then)
}

// replicated returns an error if the node lacks copies of chunks.
func (n *node) replicated(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	r, err := http.NewRequestWithContext(ctx, "GET", "http://"+n.web+"/replicatedz", nil)
	if err != nil {
		return err
	}
	answer, err := http.DefaultClient.Do(r)
	if err != nil {
		return err
	}
	defer answer.Body.Close()
	if answer.StatusCode != http.StatusOK {
		return fmt.Errorf("/replicatedz of %s: %s", n.name, answer.Status)
	}
	return nil
}
