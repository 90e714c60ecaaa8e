package main

import (
	"os"

	"golang.org/x/sys/unix"
)

// muteTerminal stops a terminal from showing typed text in the middle of a statement's output,
// until unmute is called. The next prompt then shows the text.
func muteTerminal(fd int) (unmute func()) {
	state, err := unix.IoctlGetTermios(fd, unix.TCGETS)
	if err != nil {
		return func() {}
	}
	muted := *state
	muted.Lflag &^= unix.ECHO
	if unix.IoctlSetTermios(fd, unix.TCSETS, &muted) != nil {
		return func() {}
	}
	return func() { unix.IoctlSetTermios(fd, unix.TCSETS, state) }
}

// wakeWriters wakes writers that wait for space in a terminal. At Ctrl-C the terminal drops what it
// has not shown yet, and Linux may leave its writers asleep: there is space, but it tells them only
// when somebody reads, and there is nothing to read.
func wakeWriters(stream any) {
	f, ok := stream.(*os.File)
	if !ok {
		return
	}
	fd := int(f.Fd())
	if _, err := unix.IoctlGetTermios(fd, unix.TCGETS); err != nil { // waits until all is dropped
		return
	}
	if group, err := unix.IoctlGetInt(fd, unix.TIOCGPGRP); err != nil || group != unix.Getpgrp() {
		return // the next calls would stop a background process
	}
	if unix.IoctlSetInt(fd, unix.TCXONC, unix.TCOOFF) == nil {
		unix.IoctlSetInt(fd, unix.TCXONC, unix.TCOON)
	}
}
