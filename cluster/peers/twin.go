package peers

import (
	"context"
	"crypto/rand"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/eau2db/eau2/cluster/gossip"
)

// If a directory is copied, or a virtual machine is cloned, two processes are the same node. Only
// one of them can be in the cluster:
//
//   - A node that starts asks at the address where it ran last. If a twin answers, it does not
//     start.
//   - If both run, each learns from gossip who has started later, and the other one ends. It keeps
//     the address of its twin as its own last one, so that it does not come back while that runs.
//   - If they were cloned while they ran, gossip cannot tell them apart. But each asks at its own
//     address from time to time, and the one that others do not reach there gets an answer of its
//     twin, and ends.

// twin is what a node needs to tell itself from its twin.
type twin struct {
	secret atomic.Pointer[string] // the last one sent
	stop   context.CancelFunc     // ends watchTwin
}

const (
	kindTwin     = "twin"           // a call of the process itself, and not of its handler: returns its secret
	twinTime     = 4 * time.Second  // the time to wait for the answer
	twinInterval = 10 * time.Second // between two probes, at least
)

func (p *peers) secret() []byte {
	if s := p.twin.secret.Load(); s != nil {
		return []byte(*s)
	}
	return nil
}

// checkTwin returns ErrSuperseded if another process with the id of this node answers at addr.
func (p *peers) checkTwin(ctx context.Context, addr string) error {
	ctx, cancel := context.WithTimeout(ctx, twinTime)
	defer cancel()
	defer p.pool.Gone(addr)
	c, err := p.pool.Get(addr)
	if err != nil {
		return err
	}
	secret := rand.Text()
	p.twin.secret.Store(&secret)
	answer, err := c.Call(ctx, nodeCalls, p.address(p.local.ID, kindTwin, nil))
	if err != nil || string(answer) == secret { // nobody, another node, or this process
		return nil
	}
	return fmt.Errorf("%w, at %s: stop it first, or start this node with an empty directory", gossip.ErrSuperseded, addr)
}

// watchTwin ends the node when another process has its address. Each probe needs a new connection,
// so there are fewer of them if gossip is slower than usual.
func (p *peers) watchTwin(ctx context.Context) {
	tick := time.NewTicker(max(twinInterval, 10*p.opt.Gossip.Timing.Probe))
	defer tick.Stop()
	for {
		select {
		case <-tick.C:
		case <-ctx.Done():
			return
		}
		if err := p.checkTwin(ctx, p.opt.Gossip.Data); err != nil && ctx.Err() == nil {
			p.gossip.Load().Stop(err)
			return
		}
	}
}
