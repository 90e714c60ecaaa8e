package main

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/eau2db/eau2/engine/remote"
)

// nodes are processes that act as one system, and a client of the first.
type nodes struct {
	name   string
	list   []*process
	client *remote.Client
	files  []dataset // files that queries read in place
	links  []*link   // those that delay what the nodes send each other
}

// process is one node.
type process struct {
	process *exec.Cmd
	addr    string // clients connect here
	log     bytes.Buffer
}

// A nodeSetup says how nodes run. By default each has one thread, and any core.
type nodeSetup struct {
	allThreads bool
	pinned     bool          // each to the core of its number
	memory     int64         // the limit in bytes, or 0 for the default
	baseline   bool          // the program is that of -baseline
	delay      time.Duration // of each message between nodes
	limited    bool          // each is on a host of the network
	postgres   string        // the port at which the first node accepts clients of PostgreSQL, or ""
}

// startNodes starts n nodes that keep their tables in folders below dir, and waits until the first
// knows all.
func (o options) startNodes(ctx context.Context, dir string, n int, how nodeSetup) (_ *nodes, err error) {
	all := &nodes{name: fmt.Sprintf("%d nodes", n)}
	if n == 1 {
		all.name = "one node"
	}
	if how.baseline {
		all.name, o.eau2sh = all.name+" of the baseline", o.baseline
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, all.Close())
		}
	}()
	flags := []string{"--replicas", strconv.Itoa(min(n, 2)), "--files", o.data}
	if how.memory > 0 {
		flags = append(flags, "--memory", fmt.Sprint(how.memory))
	}
	for i := range n {
		args := append([]string{o.eau2sh, "serve", "--dir", filepath.Join(dir, strconv.Itoa(i))}, flags...)
		if how.limited {
			host, err := o.network.host(i)
			if err != nil {
				return nil, err
			}
			args = slices.Concat(host.Enter, args, []string{"--insecure", "--listen", host.IP + ":0", "--bind", host.IP + ":0"})
		} else if addresses, err := all.addressFlags(how.delay); err != nil {
			return nil, err
		} else {
			args = append(args, addresses...)
		}
		if i == 0 && how.postgres != "" {
			args = append(args, "--postgres=127.0.0.1:"+how.postgres)
		}
		if how.pinned {
			args = append([]string{"taskset", "-c", strconv.Itoa(i)}, args...)
		}
		p, gossip, err := startNode(args, how)
		if err != nil {
			return nil, err
		}
		if how.delay > 0 {
			p.addr = all.links[i].target // clients are not delayed
		}
		all.list = append(all.list, p)
		if i == 0 {
			flags = append(flags, "--join", gossip)
		}
	}
	if all.client, err = remote.Connect(ctx, all.list[0].addr, remote.ConnectOptions{}); err != nil {
		return nil, err
	}
	for range 300 {
		known, err := read(ctx, all, "SHOW NODES", false)
		if err != nil {
			return nil, err
		} else if known.Rows == n {
			return all, nil
		}
		time.Sleep(time.Second / 10)
	}
	return nil, fmt.Errorf("the nodes in %s have not found each other", dir)
}

// addressFlags returns the addresses of a new node. With a delay, others reach it through a link.
func (n *nodes) addressFlags(delay time.Duration) ([]string, error) {
	if delay == 0 {
		return []string{"--listen", "127.0.0.1:0", "--bind", "127.0.0.1:0"}, nil
	}
	l, err := openLink(delay)
	if err != nil {
		return nil, err
	}
	n.links = append(n.links, l)
	return []string{"--listen", l.target, "--bind", linkHost + ":0", "--advertise", linkHost}, nil
}

// startNode returns the process, and the address at which it gossips.
func startNode(args []string, how nodeSetup) (*process, string, error) {
	p := &process{process: exec.Command(args[0], args[1:]...)}
	if !how.allThreads {
		p.process.Env = append(os.Environ(), "GOMAXPROCS=1")
	}
	p.process.Stderr = &p.log
	out, err := p.process.StdoutPipe()
	if err != nil {
		return nil, "", err
	}
	if err := p.process.Start(); err != nil {
		return nil, "", err
	}
	lines := bufio.NewScanner(out)
	for lines.Scan() {
		if addr, ok := strings.CutPrefix(lines.Text(), "listening on "); ok {
			p.addr = addr
		}
		if gossip, ok := strings.CutPrefix(lines.Text(), "to join: --join "); ok {
			return p, gossip, nil
		}
	}
	return nil, "", errors.Join(fmt.Errorf("%s did not start", strings.Join(args, " ")),
		p.process.Wait(), errors.New(p.log.String()))
}

// Close ends the processes. One may have been killed before. n may be nil, or closed.
func (n *nodes) Close() error {
	if n == nil {
		return nil
	}
	defer func() { n.client, n.list, n.links = nil, nil, nil }()
	var errs []error
	if n.client != nil {
		errs = append(errs, n.client.Close())
	}
	for _, p := range n.list {
		_ = p.process.Process.Signal(syscall.SIGTERM)
	}
	for _, p := range n.list {
		err := p.process.Wait()
		var exit *exec.ExitError
		if errors.As(err, &exit) && exit.Sys().(syscall.WaitStatus).Signal() == syscall.SIGKILL {
			err = nil
		}
		if err != nil {
			errs = append(errs, fmt.Errorf("node %s: %w\n%s", p.addr, err, &p.log))
		}
	}
	for _, l := range n.links {
		errs = append(errs, l.close())
	}
	return errors.Join(errs...)
}

func (n *nodes) Name() string { return n.name }

func (n *nodes) Run(ctx context.Context, text string) error {
	return runOn(ctx, n.name, n.client, text)
}

func (n *nodes) Rows(ctx context.Context, text string, row func([]any) error) error {
	return rowsOf(ctx, n.name, n.client, text, row)
}
