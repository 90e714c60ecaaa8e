//go:build unix || windows

package main

import (
	"fmt"
	"io"
	"os"
	"strings"
	"sync"
)

// terminalInput is readline's standard input. It reads the terminal only while a line is being
// edited, so that an editor or a pager gets what the user types while it runs. Unlike readline's
// own input, it can be ended from outside.
type terminalInput struct {
	keyboard *keyboard

	mu      sync.Mutex
	changed sync.Cond // opened or closed
	keys    keys
	opened  bool
	closed  bool // Close was called, or reading the terminal failed
	reading bool // a Read is going on
}

// newTerminalInput calls resized when the size of the terminal has changed.
func newTerminalInput(terminal *os.File, resized func()) (*terminalInput, error) {
	k, err := newKeyboard(terminal, resized)
	if err != nil {
		return nil, fmt.Errorf("cannot prepare to wait for the terminal: %w", err)
	}
	in := &terminalInput{keyboard: k}
	in.changed.L = &in.mu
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
			n, err := in.keyboard.wait(buffer[:])
			in.mu.Lock()
			in.keys.write(buffer[:n])
			if err != nil {
				in.closed = true
			}
		}
	}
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
	in.keyboard.wake()
}

// release waits for the last Read to end and closes the keyboard.
func (in *terminalInput) release() error {
	in.mu.Lock()
	defer in.mu.Unlock()
	for in.reading {
		in.changed.Wait()
	}
	return in.keyboard.close()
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
