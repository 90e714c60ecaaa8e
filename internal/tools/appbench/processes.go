package main

import (
	"bytes"
	"context"
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"os/exec"
	"strconv"
	"time"

	"golang.org/x/sync/errgroup"
)

// compare runs each side once in dir, and checks that all print the same.
func (a application) compare(ctx context.Context, program, dir string) (times, error) {
	self, err := os.Executable()
	if err != nil {
		return times{}, err
	}
	child := exec.CommandContext(ctx, self)
	child.Env = append(os.Environ(), plainVariable+"="+a.name)
	plain, err := runIn(dir, child)
	if err != nil {
		return times{}, fmt.Errorf("the plain program: %w", err)
	}
	one, err := runIn(dir, exec.CommandContext(ctx, program, a.args...))
	if err != nil {
		return times{}, fmt.Errorf("one node: %w", err)
	}
	three, err := a.runNodes(ctx, 3, program, dir)
	if err != nil {
		return times{}, fmt.Errorf("three nodes: %w", err)
	}
	if one.printed != plain.printed || three.printed != plain.printed {
		return times{}, fmt.Errorf("the answers differ. The plain program:\n%sOne node:\n%sThree nodes:\n%s",
			plain.printed, one.printed, three.printed)
	}
	return times{plain.cpu, one.cpu, three.cpu}, nil
}

// outcome is what a run has printed on standard output, and the CPU time of its busiest process.
type outcome struct {
	printed string
	cpu     time.Duration
}

func runIn(dir string, c *exec.Cmd) (outcome, error) {
	var stderr bytes.Buffer
	c.Dir, c.Stderr = dir, &stderr
	printed, err := c.Output()
	if err != nil {
		return outcome{}, fmt.Errorf("%w: %s", err, &stderr)
	}
	return outcome{string(printed), c.ProcessState.UserTime() + c.ProcessState.SystemTime()}, nil
}

// runNodes runs an application on n processes.
func (a application) runNodes(ctx context.Context, n int, program, dir string) (all outcome, err error) {
	gossip, err := freeAddress()
	if err != nil {
		return all, err
	}
	outcomes := make([]outcome, n)
	processes, ctx := errgroup.WithContext(ctx)
	for i := range n {
		args := []string{"-join", gossip, "-nodes", strconv.Itoa(n), "-name", fmt.Sprint("node", i)}
		if i == 0 {
			args[0] = "-bind"
		}
		processes.Go(func() (err error) {
			outcomes[i], err = runIn(dir, exec.CommandContext(ctx, program, append(args, a.args...)...))
			return err
		})
	}
	err = processes.Wait()
	for _, o := range outcomes {
		all = outcome{all.printed + o.printed, max(all.cpu, o.cpu)}
	}
	return all, err
}

// freeAddress returns an address of loopback that is free for TCP and UDP, as gossip needs it. Its
// port is below those that the system gives to the other sockets of the nodes.
func freeAddress() (address string, err error) {
	for range 100 {
		address = fmt.Sprint("127.0.0.1:", 10_000+rand.IntN(20_000))
		if err = tryAddress(address); err == nil {
			break
		}
	}
	return address, err
}

func tryAddress(address string) error {
	tcp, err := net.Listen("tcp", address)
	if err != nil {
		return err
	}
	defer tcp.Close()
	udp, err := net.ListenPacket("udp", address)
	if err != nil {
		return err
	}
	return udp.Close()
}
