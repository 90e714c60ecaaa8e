//go:build !race

package wire

import (
	"io"
	"net"
	"os"
	"sync/atomic"
	"syscall"
	"time"
	"unsafe"
)

// The first system call after an idle moment wakes Go's monitor thread, which then polls every 20
// µs for a while, and hands the processor to another thread during each long write (sysmon in
// runtime/proc.go). Between the stages of a query that happens again and again. Sockets never
// block, so while there is traffic, their calls bypass the scheduler.
//
// The monitor also preempts goroutines, and sleeps until the next timer. So meanwhile a timer
// keeps it at its usual pace. The race detector needs the ordinary calls.

const (
	monitorPeriod = 10 * time.Millisecond
	quietPeriods  = 20        // the timer ends after this many periods without traffic
	burstCalls    = 8         // within a monitorPeriod, from which it starts; pings are fewer
	maxRawBytes   = 512 << 10 // the limit of one call, which cannot be preempted
)

// traffic is the state of all sockets of the process.
var traffic struct {
	calls   atomic.Int64 // the calls in the current period
	ticking atomic.Bool
	raw     atomic.Bool
}

// isBusy counts a call, and reports whether it may bypass the scheduler.
func isBusy() bool {
	traffic.calls.Add(1)
	if !traffic.ticking.Load() && traffic.ticking.CompareAndSwap(false, true) {
		tick(0)
	}
	return traffic.raw.Load()
}

// noteRequest is called at the end of a request. One that took some work counts as a burst: it has
// few calls, but the monitor would poll all through the next one.
func noteRequest(began time.Time) {
	if time.Since(began) >= time.Millisecond {
		traffic.calls.Add(burstCalls)
	}
}

// tick runs the timer for one period, and then for some more. A burst of calls prolongs that.
func tick(more int) {
	time.AfterFunc(monitorPeriod, func() {
		if traffic.calls.Swap(0) >= burstCalls {
			more = quietPeriods
		}
		traffic.raw.Store(more > 0)
		if more > 0 {
			tick(more - 1)
		} else {
			traffic.ticking.Store(false)
		}
	})
}

// socket is a TCP connection with cheaper system calls.
type socket struct {
	*net.TCPConn
	fd syscall.RawConn
}

// newSocket returns conn as a socket, or as it is unless it is TCP.
func newSocket(conn net.Conn) net.Conn {
	if tcp, ok := conn.(*net.TCPConn); ok {
		if fd, err := tcp.SyscallConn(); err == nil {
			return socket{tcp, fd}
		}
	}
	return conn
}

// transfer reads or writes a part of b, which is not empty.
func transfer(call, fd uintptr, b []byte) (int, syscall.Errno) {
	n, size, errno := uintptr(0), uintptr(min(len(b), maxRawBytes)), syscall.EINTR
	for errno == syscall.EINTR {
		if isBusy() {
			n, _, errno = syscall.RawSyscall(call, fd, uintptr(unsafe.Pointer(&b[0])), size)
		} else {
			n, _, errno = syscall.Syscall(call, fd, uintptr(unsafe.Pointer(&b[0])), size)
		}
	}
	return max(int(n), 0), errno
}

func (s socket) Read(b []byte) (n int, err error) {
	if len(b) == 0 {
		return 0, nil
	}
	var errno syscall.Errno
	err = s.fd.Read(func(fd uintptr) bool {
		n, errno = transfer(syscall.SYS_READ, fd, b)
		return errno != syscall.EAGAIN
	})
	if err == nil && errno == 0 && n == 0 {
		return 0, io.EOF
	}
	return n, s.failure("read", err, errno)
}

func (s socket) Write(b []byte) (n int, err error) {
	var errno syscall.Errno
	err = s.fd.Write(func(fd uintptr) bool {
		errno = 0
		for some := 0; n < len(b) && errno == 0; n += some {
			some, errno = transfer(syscall.SYS_WRITE, fd, b[n:])
		}
		return errno != syscall.EAGAIN
	})
	return n, s.failure("write", err, errno)
}

// failure returns the error that package net would, given that of the wait and that of the call.
func (s socket) failure(op string, err error, errno syscall.Errno) error {
	if wait, ok := err.(*net.OpError); ok {
		wait.Op = op
	}
	if err != nil || errno == 0 {
		return err
	}
	return &net.OpError{Op: op, Net: "tcp", Source: s.LocalAddr(), Addr: s.RemoteAddr(), Err: os.NewSyscallError(op, errno)}
}
