package main

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/eau2db/eau2/engine/remote"
)

// nodes are processes that act as one system, and a client of the first.
type nodes struct {
	name   string
	list   []*process
	client *remote.Client
}

// process is one node.
type process struct {
	process *exec.Cmd
	addr    string // for clients
	log     bytes.Buffer
}

// startNodes starts n nodes that keep their tables in folders below dir.
func startNodes(ctx context.Context, eau2sh, dir string, n, replicas int) (_ *nodes, err error) {
	all := &nodes{name: fmt.Sprintf("%d nodes", n)}
	defer func() {
		if err != nil {
			err = errors.Join(err, all.Close())
		}
	}()
	join := ""
	for i := range n {
		p, gossip, err := startNode(eau2sh, filepath.Join(dir, strconv.Itoa(i)), join, replicas)
		if err != nil {
			return nil, err
		}
		all.list = append(all.list, p)
		if i == 0 {
			join = gossip
		}
	}
	all.client, err = remote.Connect(ctx, all.list[0].addr, remote.ConnectOptions{})
	return all, err
}

func startNode(eau2sh, dir, join string, replicas int) (*process, string, error) {
	args := []string{
		"serve", "--dir", dir, "--listen", "127.0.0.1:0", "--bind", "127.0.0.1:0",
		"--replicas", strconv.Itoa(replicas),
	}
	if join != "" {
		args = append(args, "--join", join)
	}
	p := &process{process: exec.Command(eau2sh, args...)}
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
	return nil, "", errors.Join(fmt.Errorf("%s %s did not start", eau2sh, strings.Join(args, " ")),
		p.process.Wait(), errors.New(p.log.String()))
}

// Close ends the processes. One may have been killed before.
func (n *nodes) Close() error {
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
	return errors.Join(errs...)
}

// cpu returns the processor time that the nodes have used.
func (n *nodes) cpu() (used time.Duration) {
	for _, p := range n.list {
		const exact = 2 // with the inverted id, Linux's clock of a process: see clock_getcpuclockid(3)
		var t unix.Timespec
		if unix.ClockGettime(int32(^p.process.Process.Pid<<3|exact), &t) == nil { // or it was killed
			used += time.Duration(t.Nano())
		}
	}
	return used
}

// resident returns the memory of the node that uses most.
func (n *nodes) resident() (most int64) {
	for _, p := range n.list {
		most = max(most, procBytes(fmt.Sprintf("/proc/%d/status", p.process.Process.Pid), "VmRSS"))
	}
	return most
}

func (n *nodes) Name() string { return n.name }

func (n *nodes) Drop(ctx context.Context, table string) error {
	return n.Run(ctx, "DROP TABLE IF EXISTS "+table)
}

func (n *nodes) Load(ctx context.Context, d dataset) error { return n.Run(ctx, d.load(eau2Dir)) }

func (n *nodes) Run(ctx context.Context, text string) error {
	return runOn(ctx, n.name, n.client, text)
}

func (n *nodes) Rows(ctx context.Context, text string, row func([]any) error) error {
	return rowsOf(ctx, n.name, n.client, text, row)
}
