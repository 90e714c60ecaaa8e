package proctest

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"
)

const (
	margin   = 15 * time.Second // between the deadline and the timeout of go test
	dumpTime = 5 * time.Second  // a process has this long to print its goroutines
	keptTail = 16 << 10         // bytes of output before the deadline that are reported
	maxDump  = 4 << 20          // bytes after it
)

// Cmd is an exec.Cmd with a deadline. If the test has not ended by then, and Wait has not seen the
// process succeed, the test fails with a report, and the process and its descendants are ended.
type Cmd struct {
	*exec.Cmd
	// Limit is the time from the start to the deadline. The deadline is never later than shortly
	// before the timeout of go test, and 0 means that time.
	Limit time.Duration

	t       testing.TB
	reports io.Writer // the log of t would be lost if the test never ends
	output  tail
	waited  chan struct{} // closed when Wait has returned
	once    sync.Once     // closes waited
	stop    func() bool   // cancels the deadline; nil if there is none
	expired sync.WaitGroup
}

// Command is exec.Command for a test. The process does not outlive the test.
func Command(t testing.TB, name string, args ...string) *Cmd {
	c := &Cmd{Cmd: exec.Command(name, args...), t: t, reports: os.Stderr, waited: make(chan struct{})}
	t.Cleanup(func() { // runs after those that the caller registers, which may wait for the process
		c.cancel()
		c.expired.Wait()
		if c.Process != nil {
			_ = c.Process.Kill() // the process has usually ended
		}
	})
	return c
}

// Start starts the process.
func (c *Cmd) Start() error {
	same := c.Stdout == c.Stderr
	c.Stdout = c.tee(c.Stdout)
	if same { // one pipe keeps the order
		c.Stderr = c.Stdout
	} else {
		c.Stderr = c.tee(c.Stderr)
	}
	if err := c.Cmd.Start(); err != nil {
		return err
	}
	c.Watch()
	return nil
}

// tee records what is written to w. Files stay as they are, because the process gets them itself.
func (c *Cmd) tee(w io.Writer) io.Writer {
	switch w.(type) {
	case nil:
		return &c.output
	case *os.File:
		return w
	}
	return io.MultiWriter(&c.output, w)
}

// Watch sets the deadline of a process that was started otherwise than by Start.
func (c *Cmd) Watch() {
	limit, limited := c.Limit, c.Limit > 0
	if t, ok := c.t.(interface{ Deadline() (time.Time, bool) }); ok {
		if end, ok := t.Deadline(); ok {
			left := time.Until(end)
			if left = max(left-margin, left*3/4); !limited || left < limit {
				limit, limited = left, true
			}
		}
	}
	if limited {
		c.expired.Add(1)
		c.stop = time.AfterFunc(limit, c.expire).Stop
	}
}

func (c *Cmd) cancel() {
	if c.stop != nil && c.stop() {
		c.expired.Done()
	}
}

// Wait waits for the end of the process.
func (c *Cmd) Wait() error {
	err := c.Cmd.Wait()
	c.once.Do(func() { close(c.waited) })
	if err == nil {
		c.cancel()
	}
	return err
}

// Run starts the process and waits for its end.
func (c *Cmd) Run() error {
	if err := c.Start(); err != nil {
		return err
	}
	return c.Wait()
}

// Output runs the process and returns its standard output.
func (c *Cmd) Output() ([]byte, error) {
	var b bytes.Buffer
	c.Stdout = &b
	err := c.Run()
	return b.Bytes(), err
}

// CombinedOutput runs the process and returns its standard output and standard error.
func (c *Cmd) CombinedOutput() ([]byte, error) {
	var b bytes.Buffer
	c.Stdout, c.Stderr = &b, &b
	err := c.Run()
	return b.Bytes(), err
}

// StdoutPipe returns the standard output. What is read of it is part of a report.
func (c *Cmd) StdoutPipe() (io.Reader, error) {
	r, err := c.Cmd.StdoutPipe()
	return c.Record(r), err
}

// StderrPipe returns the standard error. What is read of it is part of a report.
func (c *Cmd) StderrPipe() (io.Reader, error) {
	r, err := c.Cmd.StderrPipe()
	return c.Record(r), err
}

// Record returns a reader of r that makes what it reads part of a report.
func (c *Cmd) Record(r io.Reader) io.Reader { return io.TeeReader(r, &c.output) }

// expire reports the process and ends it. SIGQUIT makes a Go program print its goroutines.
func (c *Cmd) expire() {
	defer c.expired.Done()
	state := "had ended"
	c.output.keepAll()
	select {
	case <-c.waited:
		state += " with " + c.ProcessState.String()
	default:
		state = "had not been seen to end"
		// Parents come first, or a script would go on with its next command.
		all := append([]*os.Process{c.Process}, descendants(c.Process.Pid)...)
		for _, p := range all {
			_ = p.Signal(syscall.SIGQUIT) // the process may have ended
		}
		select {
		case <-c.waited:
		case <-time.After(dumpTime):
		}
		for _, p := range all {
			_ = p.Kill()
		}
	}
	what := fmt.Sprintf("at its deadline, process %d %s: %s", c.Process.Pid, state, c)
	fmt.Fprintf(c.reports, "=== %s: %s\n%s%s\n", c.t.Name(), what, &c.output, logged(c.Stderr))
	c.t.Errorf("%s; its output is above", what)
}

// logged returns the end of a regular file that a process has written to.
func logged(w io.Writer) []byte {
	f, ok := w.(*os.File)
	if !ok || f == os.Stderr {
		return nil
	}
	if info, err := os.Stat(f.Name()); err != nil || !info.Mode().IsRegular() {
		return nil
	}
	b, _ := os.ReadFile(f.Name()) // the rest of the report is still of use
	return b[max(0, len(b)-maxDump):]
}

// descendants returns the processes that one has started, such as those of a shell script. It needs
// the /proc of Linux, and finds none elsewhere.
func descendants(pid int) (all []*os.Process) {
	children := map[int][]int{}
	paths, _ := filepath.Glob("/proc/[0-9]*/stat") // the pattern is valid
	for _, path := range paths {
		b, _ := os.ReadFile(path) // empty if the process has ended
		if fields := strings.Fields(string(b[bytes.LastIndexByte(b, ')')+1:])); len(fields) > 1 {
			child, _ := strconv.Atoi(filepath.Base(filepath.Dir(path)))
			parent, _ := strconv.Atoi(fields[1])
			children[parent] = append(children[parent], child)
		}
	}
	for next := children[pid]; len(next) > 0; next = append(next[1:], children[next[0]]...) {
		if p, err := os.FindProcess(next[0]); err == nil {
			all = append(all, p)
		}
	}
	return all
}

// tail keeps the end of what is written to it.
type tail struct {
	mu  sync.Mutex
	b   []byte
	all bool // nothing is dropped any more, up to maxDump
}

func (t *tail) Write(p []byte) (int, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if len(t.b) < maxDump {
		t.b = append(t.b, p...)
	}
	if !t.all && len(t.b) > 2*keptTail {
		t.b = append(t.b[:0], t.b[len(t.b)-keptTail:]...)
	}
	return len(p), nil
}

func (t *tail) keepAll() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.all = true
}

func (t *tail) String() string {
	t.mu.Lock()
	defer t.mu.Unlock()
	return string(t.b)
}
