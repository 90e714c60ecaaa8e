package proctest

import (
	"fmt"
	"runtime"
	"unsafe"

	"golang.org/x/sys/unix"
)

// notification and response are seccomp_notif and seccomp_notif_resp of linux/seccomp.h.
type (
	notification struct {
		id uint64
		_  [72]byte
	}
	response struct {
		id    uint64
		_     [12]byte
		flags uint32
	}
)

// CanHoldSyncs returns an error if Syncs does not work on this system. It needs seccomp and
// Linux 5.7.
func CanHoldSyncs() error {
	listener, err := withSyncFilter(func() error { return nil })
	if err != nil {
		return err
	}
	return unix.Close(listener)
}

// start starts a process whose syncs each wait for an answer of s.
func (s *Syncs) start(c *Cmd) error {
	listener, err := withSyncFilter(c.Start)
	if err == nil {
		go s.answer(listener, c.waited)
	}
	return err
}

// withSyncFilter calls start on a thread whose child processes report their syncs to the listener.
func withSyncFilter(start func() error) (listener int, err error) {
	done := make(chan struct{})
	go func() {
		defer close(done)
		runtime.LockOSThread() // A filter cannot be removed, so the thread ends with this goroutine.
		if listener, err = installSyncFilter(); err != nil {
			return
		}
		if err = start(); err != nil {
			unix.Close(listener)
		}
	}()
	<-done
	return listener, err
}

func installSyncFilter() (listener int, err error) {
	if err := unix.Prctl(unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0); err != nil {
		return 0, fmt.Errorf("prepare a seccomp filter: %w", err)
	}
	filter := []unix.SockFilter{
		{Code: unix.BPF_LD | unix.BPF_W | unix.BPF_ABS}, // This loads the number of the call.
		{Code: unix.BPF_JMP | unix.BPF_JEQ, K: unix.SYS_FSYNC, Jt: 2},
		{Code: unix.BPF_JMP | unix.BPF_JEQ, K: unix.SYS_FDATASYNC, Jt: 1},
		{Code: unix.BPF_RET, K: unix.SECCOMP_RET_ALLOW},
		{Code: unix.BPF_RET, K: unix.SECCOMP_RET_USER_NOTIF},
	}
	program := unix.SockFprog{Len: uint16(len(filter)), Filter: &filter[0]}
	// TSYNC_ESRCH has no effect here, but the kernels that cannot continue a call refuse it.
	const flags = unix.SECCOMP_FILTER_FLAG_NEW_LISTENER | unix.SECCOMP_FILTER_FLAG_TSYNC_ESRCH
	fd, _, errno := unix.Syscall(unix.SYS_SECCOMP, unix.SECCOMP_SET_MODE_FILTER, flags, uintptr(unsafe.Pointer(&program)))
	if errno != 0 {
		return 0, fmt.Errorf("install a seccomp filter: %w", errno)
	}
	return int(fd), nil
}

// answer lets the syncs of a process run unless they are held, until it has ended.
func (s *Syncs) answer(listener int, ended <-chan struct{}) {
	defer unix.Close(listener)
	var waiting []uint64
	for {
		select {
		case <-ended:
			return
		default:
		}
		if id, ok := nextSync(listener); ok {
			waiting = append(waiting, id)
		}
		if s.held.Load() {
			continue
		}
		for _, id := range waiting {
			// This fails if a signal has interrupted the sync, which then comes again.
			ioctl(listener, unix.SECCOMP_IOCTL_NOTIF_SEND, &response{id: id, flags: unix.SECCOMP_USER_NOTIF_FLAG_CONTINUE})
		}
		waiting = waiting[:0]
	}
}

// nextSync waits a moment for a sync, and returns its id.
func nextSync(listener int) (id uint64, ok bool) {
	const milliseconds = 50
	polled := []unix.PollFd{{Fd: int32(listener), Events: unix.POLLIN}}
	if _, err := unix.Poll(polled, milliseconds); err != nil || polled[0].Revents&unix.POLLIN == 0 {
		return 0, false
	}
	var n notification
	ok = ioctl(listener, unix.SECCOMP_IOCTL_NOTIF_RECV, &n)
	return n.id, ok
}

// ioctl reports whether a request has succeeded.
func ioctl[T any](fd int, request uintptr, argument *T) bool {
	for {
		_, _, errno := unix.Syscall(unix.SYS_IOCTL, uintptr(fd), request, uintptr(unsafe.Pointer(argument)))
		if errno != unix.EINTR {
			return errno == 0
		}
	}
}
