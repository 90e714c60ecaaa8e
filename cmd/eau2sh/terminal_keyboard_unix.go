//go:build unix

package main

import (
	"io"
	"os"
	"os/signal"
	"time"

	"github.com/chzyer/readline"
	"golang.org/x/sys/unix"
)

// keyboard waits for what a terminal sends.
type keyboard struct {
	fd       int
	pipe     [2]int // a byte in it ends a wait
	resized  chan os.Signal
	watching chan struct{} // closed when nobody waits for resized any more
}

func newKeyboard(terminal *os.File, resized func()) (*keyboard, error) {
	k := &keyboard{fd: int(terminal.Fd()), resized: make(chan os.Signal, 1), watching: make(chan struct{})}
	if err := unix.Pipe(k.pipe[:]); err != nil {
		return nil, err
	}
	for _, fd := range k.pipe {
		unix.CloseOnExec(fd)
		if err := unix.SetNonblock(fd, true); err != nil {
			return nil, err
		}
	}
	signal.Notify(k.resized, unix.SIGWINCH)
	go func() {
		defer close(k.watching)
		for range k.resized {
			resized()
		}
	}()
	return k, nil
}

// wait returns what the terminal sends, or nothing if it was woken.
func (k *keyboard) wait(b []byte) (int, error) {
	files := []unix.PollFd{{Fd: int32(k.fd), Events: unix.POLLIN}, {Fd: int32(k.pipe[0]), Events: unix.POLLIN}}
	if _, err := unix.Poll(files, -1); err != nil {
		if err == unix.EINTR {
			return 0, nil
		}
		return 0, err
	}
	if files[1].Revents != 0 {
		var drain [64]byte
		unix.Read(k.pipe[0], drain[:])
		return 0, nil
	}
	n, err := unix.Read(k.fd, b)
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

// wake ends the present or the next wait.
func (k *keyboard) wake() { unix.Write(k.pipe[1], []byte{0}) }

func (k *keyboard) close() error {
	signal.Stop(k.resized)
	close(k.resized)
	<-k.watching
	unix.Close(k.pipe[0])
	return unix.Close(k.pipe[1])
}

// makeRaw lets a terminal send each key at once, and not show it.
func makeRaw(terminal int) (restore func() error, _ error) {
	before, err := readline.MakeRaw(terminal)
	if err != nil {
		return nil, err
	}
	return func() error { return readline.Restore(terminal, before) }, nil
}

// screenOf returns the writer for the escape sequences of a view.
func screenOf(terminal *os.File) io.Writer { return terminal }

// suspendTime is how long the system may take to stop the process.
const suspendTime = 200 * time.Millisecond

// suspend stops the process, as Ctrl-Z does, until it is continued.
func (e *readlineEditor) suspend() {
	e.rl.Terminal.ExitRawMode()
	continued := make(chan os.Signal, 1)
	signal.Notify(continued, unix.SIGCONT)
	defer signal.Stop(continued)
	if unix.Kill(0, unix.SIGTSTP) == nil {
		select {
		case <-continued:
		case <-time.After(suspendTime): // nobody could continue it, so the system did not stop it
		}
	}
	e.rl.Terminal.EnterRawMode()
	e.view.restore()
}
