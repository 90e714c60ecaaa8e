package simulate

import (
	"net"
	"net/netip"
	"time"

	"github.com/hashicorp/memberlist"
)

// sent is a packet in flight.
type sent struct {
	packet *memberlist.Packet
	at     time.Time // earliest time of arrival
}

// packet sends a packet, unless it gets lost. It does not wait.
func (n *Network) packet(from, to netip.AddrPort, b []byte) {
	n.mu.Lock()
	defer n.mu.Unlock()
	l := link{from.Addr(), to.Addr()}
	if n.cut[l] || n.chance(l, packetLoss).Float64() < n.options.Loss {
		return
	}
	h := n.hosts[to.Addr()]
	if h == nil || h.down || h.ports[to.Port()] == nil {
		return
	}
	at := time.Now().Add(n.delay(n.chance(l, packetDelay)))
	select {
	case h.ports[to.Port()].sent <- sent{&memberlist.Packet{Buf: b, From: net.UDPAddrFromAddrPort(from)}, at}:
	default: // the queue is full
	}
}

// deliver passes packets to the reader, in the order in which they were sent, until the port is
// closed.
func (p *port) deliver() {
	timer := time.NewTimer(0)
	defer timer.Stop()
	for {
		var s sent
		select {
		case s = <-p.sent:
		case <-p.closed:
			return
		}
		timer.Reset(time.Until(s.at))
		select {
		case <-timer.C:
		case <-p.closed:
			return
		}
		s.packet.Timestamp = time.Now()
		select {
		case p.packets <- s.packet:
		default:
		}
	}
}
