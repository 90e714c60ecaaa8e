//go:build unix

package history

import (
	"fmt"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/eau2db/eau2/internal/nodetest"
	"github.com/eau2db/eau2/internal/proctest"
)

// addresses are the ports of a node. All rounds of a run use the same.
type addresses struct{ listen, gossip, postgres string }

func newAddresses(t *testing.T) addresses {
	return addresses{nodetest.FreeAddress(t), nodetest.FreeAddress(t), nodetest.FreeAddress(t)}
}

// node is a process that runs eau2sh serve, again and again.
type node struct {
	proctest.Server
	addresses
	index int
}

// newNode returns a node with a directory, and with its log beside that.
func newNode(program, dir string, at addresses, flags ...string) *node {
	n := &node{addresses: at}
	n.Log = dir + ".log"
	n.Args = append([]string{program, "serve", "--name", filepath.Base(dir), "--dir", dir, "--memory", "1GB",
		"--listen", at.listen, "--bind", at.gossip, "--postgres=" + at.postgres}, flags...)
	return n
}

// start starts the process, and waits until it accepts the clients of PostgreSQL.
func (n *node) start(t *testing.T) error {
	const ready = "PostgreSQL's protocol on"
	before := len(n.Logged(ready))
	n.Start(t)
	return eventually(func() (retry bool, err error) {
		if len(n.Logged(ready)) > before {
			return false, nil
		}
		return !n.HasEnded(), fmt.Errorf("the node does not start: see %s", n.Log)
	})
}

// stop ends the process. With dump, it first makes it write its goroutines to the log.
func (n *node) stop(dump bool) {
	if !n.Started() {
		return
	}
	if dump {
		n.Signal(syscall.SIGQUIT)
		select {
		case <-n.Ended():
		case <-time.After(10 * time.Second):
		}
	}
	n.Signal(syscall.SIGKILL)
}

// missesOthers reports whether the node has ever given up waiting for another. On a busy machine
// that happens without a kill, and the cluster then promises as little as after one.
func (n *node) missesOthers() bool {
	return len(n.Logged("member is dead", "member is suspect", "not answer", "fewer copies")) > 0
}

// eventually calls try until it succeeds or gives up, or the time of -within is over.
func eventually(try func() (retry bool, err error)) error {
	begun := time.Now()
	for {
		retry, err := try()
		if err == nil || !retry || time.Since(begun) > *within {
			return err
		}
		time.Sleep(min(5*time.Millisecond+time.Since(begun)/10, time.Second))
	}
}
