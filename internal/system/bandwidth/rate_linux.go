package bandwidth

import (
	"net"
	"syscall"

	"golang.org/x/sys/unix"
)

// deliveryRate returns the bytes a second that conn has lately delivered, or 0. If the sender had
// too little data, a sample counts only if it is higher than the last (tcp_rate.c in Linux).
func deliveryRate(conn net.Conn) (rate float64) {
	socket, ok := conn.(syscall.Conn)
	if !ok {
		return 0
	}
	raw, err := socket.SyscallConn()
	if err != nil {
		return 0
	}
	_ = raw.Control(func(fd uintptr) { // it fails once conn is closed
		if info, err := unix.GetsockoptTCPInfo(int(fd), unix.IPPROTO_TCP, unix.TCP_INFO); err == nil {
			rate = float64(info.Delivery_rate)
		}
	})
	return rate
}
