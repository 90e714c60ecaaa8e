package main

import (
	"bytes"
	"net"
	"strings"
	"sync"
	"time"
)

// A node can advertise another host, but no other port. So its link has another loopback address.
const linkHost, linkedHost = "127.0.0.2", "127.0.0.3"

// A link is a TCP proxy in front of a node. It delays both directions, and needs no privileges.
type link struct {
	listener net.Listener
	target   string // where the node must listen
	delay    time.Duration
	running  sync.WaitGroup
}

func openLink(delay time.Duration) (*link, error) {
	listener, err := net.Listen("tcp", linkHost+":0")
	if err != nil {
		return nil, err
	}
	target := strings.Replace(listener.Addr().String(), linkHost, linkedHost, 1)
	l := &link{listener: listener, target: target, delay: delay}
	l.running.Go(l.accept)
	return l, nil
}

func (l *link) accept() {
	for {
		caller, err := l.listener.Accept()
		if err != nil {
			return
		}
		node, err := net.Dial("tcp", l.target)
		if err != nil {
			caller.Close()
			continue
		}
		l.running.Go(func() { l.forward(caller, node) })
		l.running.Go(func() { l.forward(node, caller) })
	}
}

// forward reads on while earlier bytes wait, so that their delays do not add up.
func (l *link) forward(from, to net.Conn) {
	type packet struct {
		data []byte
		due  time.Time
	}
	queue := make(chan packet, 256)
	defer close(queue)
	l.running.Go(func() {
		defer to.Close()
		for p := range queue {
			time.Sleep(time.Until(p.due))
			_, _ = to.Write(p.data) // the other direction notices a broken connection
		}
	})
	for buffer := make([]byte, 64<<10); ; {
		n, err := from.Read(buffer)
		if err != nil {
			return
		}
		queue <- packet{bytes.Clone(buffer[:n]), time.Now().Add(l.delay)}
	}
}

// close must follow the end of the node.
func (l *link) close() error {
	defer l.running.Wait()
	return l.listener.Close()
}
