package proctest

import (
	"os"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"
)

// Server is a command that a test starts, kills and starts again. Only one goroutine at a time may
// use it while it is started.
type Server struct {
	Args  []string      // the program and its arguments
	Env   []string      // variables beside those of the test, as NAME=VALUE
	Log   string        // the file with the output of all its processes
	Limit time.Duration // the time limit of each process; see Cmd
	Syncs *Syncs        // nil unless the test holds back syncs

	process *Cmd
	ended   chan struct{}
}

// Start starts a process, and does not wait until it accepts clients.
func (s *Server) Start(t testing.TB) {
	t.Helper()
	log, err := os.OpenFile(s.Log, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		t.Fatal(err)
	}
	defer log.Close()
	process, ended := Command(t, s.Args[0], s.Args[1:]...), make(chan struct{})
	process.Limit, process.Env = s.Limit, append(process.Environ(), s.Env...)
	process.Stdout, process.Stderr = log, log
	if s.Syncs != nil {
		err = s.Syncs.start(process)
	} else {
		err = process.Start()
	}
	if err != nil {
		t.Fatal(err)
	}
	s.process, s.ended = process, ended
	go func() {
		_ = process.Wait() // the process usually ends by a signal
		close(ended)
	}()
}

// Started reports whether a process was ever started.
func (s *Server) Started() bool { return s.process != nil }

// Signal sends a signal to the process. After SIGKILL, the process has ended when Signal returns.
func (s *Server) Signal(signal syscall.Signal) {
	_ = s.process.Process.Signal(signal) // the process may have ended
	if signal == syscall.SIGKILL {
		<-s.ended
	}
}

// Ended returns a channel that is closed when the latest process has ended.
func (s *Server) Ended() <-chan struct{} { return s.ended }

// HasEnded reports whether the latest process has ended.
func (s *Server) HasEnded() bool {
	select {
	case <-s.ended:
		return true
	default:
		return false
	}
}

// Logged returns the lines of the log that contain one of the texts.
func (s *Server) Logged(texts ...string) (lines []string) {
	log, _ := os.ReadFile(s.Log) // no log exists before the first start
	for line := range strings.Lines(string(log)) {
		if slices.ContainsFunc(texts, func(text string) bool { return strings.Contains(line, text) }) {
			lines = append(lines, strings.TrimSpace(line))
		}
	}
	return lines
}

// Panics returns the lines of the log that a healthy Go program never writes.
func (s *Server) Panics() []string { return s.Logged("panic", "fatal error", "DATA RACE") }
