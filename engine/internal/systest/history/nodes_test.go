//go:build unix

package history

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/eau2db/eau2/internal/tools/nodetest"
	"github.com/eau2db/eau2/internal/tools/proctest"
)

// addresses are the ports of a node. All rounds of a run use the same.
type addresses struct {
	listen, gossip, postgres, http string
	host                           *proctest.Host // nil on loopback
}

// newAddresses returns ports on a new host of a world, or on loopback if that is nil.
func newAddresses(t *testing.T, world *proctest.World) addresses {
	if world == nil {
		return addresses{nodetest.FreeAddress(t), nodetest.FreeAddress(t), nodetest.FreeAddress(t), nodetest.FreeAddress(t), nil}
	}
	host := world.AddHost(t)
	return addresses{host.IP + ":3282", host.IP + ":3283", host.IP + ":5432", host.IP + ":8080", host}
}

// node is a process that runs eau2sh serve, again and again.
type node struct {
	proctest.Server
	addresses
	program, name, dir string

	index    int
	files    string         // the folder that clients may load from, or ""
	disk     *proctest.Disk // nil unless the round fills disks
	replicas int            // 0 for the default
	image    string         // an earlier copy of dir, or ""
	emptied  bool           // it has had an earlier identity, which the others may list as dead
	starts   int            // that had succeeded before the latest one
	left     atomic.Bool    // by LEAVE CLUSTER or FORGET
}

// newNode returns a node with a directory, and with its log beside that.
func newNode(program, dir string, at addresses) *node {
	n := &node{addresses: at, program: program, name: filepath.Base(dir), dir: dir}
	n.Log = dir + ".log"
	return n
}

func (n *node) String() string {
	if n == nil {
		return "unknown"
	}
	return n.name
}

// connect opens a connection. onNotice may be nil.
func (n *node) connect(ctx context.Context, onNotice pgconn.NoticeHandler) (*pgconn.PgConn, error) {
	config, err := pgconn.ParseConfig("postgres://history@" + n.postgres + "/?sslmode=disable")
	if err != nil {
		return nil, err
	}
	config.OnNotice = onNotice
	return pgconn.ConnectConfig(ctx, config)
}

// start starts the process, which joins the other members.
func (n *node) start(t *testing.T, members []*node) {
	n.Args = []string{n.program, "serve", "--name", n.name, "--dir", n.dir, "--memory", "1GB",
		"--listen", n.listen, "--bind", n.gossip, "--postgres=" + n.postgres, "--http", n.http}
	if n.host != nil {
		n.Args = slices.Concat(n.host.Enter, n.Args, []string{"--insecure"})
	}
	for _, other := range members {
		if other != n {
			n.Args = append(n.Args, "--join", other.gossip)
		}
	}
	if n.files != "" {
		n.Args = append(n.Args, "--files", n.files)
	}
	if n.replicas > 0 {
		n.Args = append(n.Args, "--replicas", fmt.Sprint(n.replicas))
	}
	n.Env = []string{nodetest.CheckLockOrder + "=1"}
	n.starts = n.loggedStarts()
	n.Start(t)
}

func (n *node) loggedStarts() int { return len(n.Logged("PostgreSQL's protocol on")) }

// awaitStart waits until the process accepts the clients of PostgreSQL.
func (n *node) awaitStart() error {
	return eventually(func() (retry bool, err error) {
		if n.loggedStarts() > n.starts {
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

// awaitEnd waits until the process ends by itself, as it must after a statement.
func (n *node) awaitEnd(after string) error {
	select {
	case <-n.Ended():
		return nil
	case <-time.After(*within):
		return fmt.Errorf("%s does not end after %s", n, after)
	}
}

// missesOthers reports whether the node has ever given up waiting for another. On a busy machine
// that happens without a fault, and the cluster then promises as little as after one.
func (n *node) missesOthers() bool {
	return len(n.Logged("member is dead", "member is suspect", "not answer", "fewer copies")) > 0
}

// eventually calls try until it succeeds or gives up, or the time of -within is over.
func eventually(try func() (retry bool, err error)) error { return retryFor(*within, try) }

// retryFor calls try until it succeeds or gives up, or a time is over.
func retryFor(limit time.Duration, try func() (retry bool, err error)) error {
	begun := time.Now()
	for {
		retry, err := try()
		if err == nil || !retry || time.Since(begun) > limit {
			return err
		}
		time.Sleep(min(5*time.Millisecond+time.Since(begun)/10, time.Second))
	}
}
