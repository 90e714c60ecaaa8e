//go:build unix

package main

import (
	"fmt"
	"io"
	"os"
	"strings"
	"sync"

	"golang.org/x/sys/unix"
)

// terminalInput is readline's standard input. It reads the terminal only while a line is being
// edited, so that an editor or a pager gets what the user types while it runs. Unlike readline's
// own input, it can be ended from outside.
type terminalInput struct {
	fd   int
	wake [2]int // a pipe: a byte in it ends a wait for the terminal

	mu      sync.Mutex
	changed sync.Cond // opened or closed
	keys    keys
	opened  bool
	closed  bool // Close was called, or reading the terminal failed
	reading bool // a Read is going on
}

func newTerminalInput(terminal *os.File) (*terminalInput, error) {
	in := &terminalInput{fd: int(terminal.Fd())}
	in.changed.L = &in.mu
	if err := unix.Pipe(in.wake[:]); err != nil {
		return nil, fmt.Errorf("cannot make a pipe to wait for the terminal: %w", err)
	}
	for _, fd := range in.wake {
		unix.CloseOnExec(fd)
		if err := unix.SetNonblock(fd, true); err != nil {
			return nil, fmt.Errorf("cannot prepare the pipe to wait for the terminal: %w", err)
		}
	}
	return in, nil
}

// Read returns keys for readline, at most one line at a time.
func (in *terminalInput) Read(b []byte) (int, error) {
	in.mu.Lock()
	defer in.mu.Unlock()
	in.reading = true
	defer func() { in.reading = false; in.changed.Broadcast() }()
	for {
		switch {
		case in.closed:
			return 0, io.EOF
		case !in.opened, in.keys.held:
			in.changed.Wait()
		case len(in.keys.out) > 0:
			return in.keys.read(b), nil
		default:
			in.mu.Unlock()
			var buffer [4096]byte
			n, err := in.wait(buffer[:])
			in.mu.Lock()
			in.keys.write(buffer[:n])
			if err != nil {
				in.closed = true
			}
		}
	}
}

// wait returns what the terminal sends, or nothing if it was woken.
func (in *terminalInput) wait(b []byte) (int, error) {
	files := []unix.PollFd{{Fd: int32(in.fd), Events: unix.POLLIN}, {Fd: int32(in.wake[0]), Events: unix.POLLIN}}
	if _, err := unix.Poll(files, -1); err != nil {
		if err == unix.EINTR {
			return 0, nil
		}
		return 0, err
	}
	if files[1].Revents != 0 {
		var drain [64]byte
		unix.Read(in.wake[0], drain[:])
		return 0, nil
	}
	n, err := unix.Read(in.fd, b)
	switch {
	case err == unix.EINTR || err == unix.EAGAIN:
		return 0, nil
	case err != nil:
		return 0, err
	case n == 0:
		return 0, io.EOF
	}
	return n, nil
}

// open lets Read return keys, and shut stops it.
func (in *terminalInput) open() { in.set(&in.opened, true) }
func (in *terminalInput) shut() { in.set(&in.opened, false) }

// resume lets Read go on after a key that may end a line.
func (in *terminalInput) resume() { in.set(&in.keys.held, false) }

// Close makes Read return io.EOF from now on.
func (in *terminalInput) Close() error {
	in.set(&in.closed, true)
	return nil
}

func (in *terminalInput) set(state *bool, value bool) {
	in.mu.Lock()
	defer in.mu.Unlock()
	*state = value
	in.notify()
}

// notify makes a Read that waits look again. The caller must hold in.mu.
func (in *terminalInput) notify() {
	in.changed.Broadcast()
	unix.Write(in.wake[1], []byte{0})
}

// release waits for the last Read to end and closes the pipe.
func (in *terminalInput) release() error {
	in.mu.Lock()
	defer in.mu.Unlock()
	for in.reading {
		in.changed.Wait()
	}
	unix.Close(in.wake[0])
	return unix.Close(in.wake[1])
}

// ended reports whether Read has nothing more to return.
func (in *terminalInput) ended() bool {
	in.mu.Lock()
	defer in.mu.Unlock()
	return in.closed
}

// drop forgets keys that have not been read.
func (in *terminalInput) drop() {
	in.mu.Lock()
	defer in.mu.Unlock()
	in.keys.drop()
	in.notify()
}

// takePaste returns the first part of the text of a runePaste that was read. cut divides the text.
// If it says that Enter should follow the first part, Enter and the rest become the next keys.
func (in *terminalInput) takePaste(cut func(text string) (first, rest string, enter bool)) string {
	in.mu.Lock()
	defer in.mu.Unlock()
	first, rest, enter := cut(in.keys.nextPaste())
	if enter {
		in.keys.unread(rest)
	}
	in.notify()
	return first
}

// pasteAsKeys turns the first line of a pasted text into keys.
func (in *terminalInput) pasteAsKeys() {
	in.mu.Lock()
	defer in.mu.Unlock()
	text, _, _ := strings.Cut(in.keys.nextPaste(), "\n")
	in.keys.out = append([]byte(string(toLine(text))), in.keys.out...)
	in.notify()
}
