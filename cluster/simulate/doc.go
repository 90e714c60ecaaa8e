// Package simulate simulates a network in memory, for tests of programs that run on many nodes. It
// has hosts with addresses. The packets and streams between them take time, get lost, and are cut
// off. Use it with testing/synctest, where hours pass in seconds: the package waits only on
// channels and timers.
//
//	synctest.Test(t, func(t *testing.T) {
//		n := simulate.New(1, simulate.Options{Latency: time.Millisecond})
//		a, b := n.Host("10.0.0.1"), n.Host("10.0.0.2")
//		transport, err := a.Transport(7946) // for memberlist
//		g, err := gossip.Start(ctx, gossip.Options{ID: "a", Transport: transport, Resolve: n.Resolve})
//		l, err := b.Listen(7947)        // a net.Listener, for a data plane
//		c, err := a.DialContext(ctx, "tcp", "10.0.0.2:7947")
//		n.Partition([]string{"10.0.0.1"}, []string{"10.0.0.2"})
//		n.Heal()
//		b.Kill()                        // as kill -9 does
//	})
//
// If a link is cut, packets are lost, and the data of streams arrives when the link is restored.
// Dialling continues until it times out. A link can be cut in one direction only. A host that is
// killed resets its streams and closes its ports, so new connections to it are refused. A host
// that is down answers nothing.
//
// The seed decides for each link, whatever happens on the others, which of its packets are lost and
// how long its messages take. It does not decide in which order goroutines run at the same instant,
// or what memberlist chooses at random, so a run cannot be repeated exactly.
//
// This package is low-level. Programs that use package engine do not need it.
package simulate
