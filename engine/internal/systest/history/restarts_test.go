//go:build unix

package history

import "time"

// flap kills and starts a node several times. Some of its processes die before they serve.
func (in *injector) flap(n *node, hold time.Duration) {
	for range 3 + in.rand.IntN(4) {
		in.killAll(n)
		time.Sleep(upTo(in.rand, hold/4+time.Millisecond))
		in.event("%s starts", n)
		n.start(in.t, in.members())
		time.Sleep(upTo(in.rand, hold/4+2*time.Second))
		if n.HasEnded() { // The next wait for the members reports that.
			return
		}
	}
	in.await = append(in.await, n.awaitStart)
}

// restartAll kills all nodes, and starts one after the other. Each takes appends before the next
// starts, and the first takes enough to merge them. Depending on the kind, the directory of the
// first lacks appends that this node has acknowledged.
func (in *injector) restartAll(kind fault, first *node, hold time.Duration) error {
	l, err := in.newLedger()
	if err != nil {
		return err
	}
	if err := in.appendAndKillAll(kind, first, l); err != nil {
		return err
	}
	rows := 30 + in.rand.IntN(40)
	for _, n := range append([]*node{first}, in.healthy...) { // victims has shuffled them.
		if err := in.startAll(n); err != nil {
			return err
		}
		if err := in.insertMany(l, n, rows); err != nil {
			return err
		}
		time.Sleep(hold / 2)
		rows = in.rand.IntN(10)
	}
	return nil
}

func (in *injector) appendAndKillAll(kind fault, first *node, l *ledger) error {
	switch kind {
	case restartFull:
		in.fill(first)
		defer first.disk.Free(in.t)
	case restartImage:
		if err := in.takeImages(first); err != nil {
			return err
		}
		if err := in.awaitMembers(); err != nil {
			return err
		}
	}
	if err := in.insertMany(l, first, 3+in.rand.IntN(12)); err != nil {
		return err
	}
	if kind != restartImage {
		in.killAll(in.members()...)
		return nil
	}
	return in.whileHealthy(func() error {
		in.killAll(in.members()...)
		return first.resetDirectory(first.image)
	})
}
