//go:build unix

package schedule

import (
	"os"
	"sync"
	"syscall"
)

// poller is a pipe for the whole process. Its reader is nil if it could not be made.
var poller struct {
	mu     sync.Mutex // held by the goroutine that polls
	once   sync.Once
	writer *os.File
	reader syscall.RawConn
}

// pollNetwork lets Go run all goroutines that are ready, also those whose messages have arrived. It
// reports whether it could. Go polls when a thread has nothing to do, so the caller waits for a
// pipe that is readable already.
func pollNetwork() bool {
	if !poller.mu.TryLock() {
		return false
	}
	defer poller.mu.Unlock()
	poller.once.Do(openPoller)
	if poller.reader == nil {
		return false
	}
	var b [1]byte
	written := false
	err := poller.reader.Read(func(fd uintptr) (done bool) {
		if !written {
			_, err := poller.writer.Write(b[:])
			written = true
			return err != nil
		}
		_, err := syscall.Read(int(fd), b[:])
		return err != syscall.EAGAIN
	})
	if err != nil { // Go cannot poll the pipe
		poller.reader = nil
	}
	return err == nil
}

func openPoller() {
	if r, w, err := os.Pipe(); err == nil {
		poller.writer = w
		poller.reader, _ = r.SyscallConn() // fails only for a nil file
	}
}
