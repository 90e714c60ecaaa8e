package memory

import (
	"bytes"
	"flag"
	"fmt"
	"hash/crc32"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/eau2db/eau2/internal/tools/proctest"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

var program = flag.String("program", "", "the eau2sh whose process is measured; the default is to build it")

const (
	megabyte       = 1_000_000
	smallestBudget = 32 * megabyte
	ampleBudget    = 4000 * megabyte // for making the data, and for reading what a statement has written
	usualThreads   = 2
	attempts       = 3
)

// allowedMemory is what a process may have beside mapped files.
func allowedMemory(budget int64) int64 { return budget + budget/4 + 128<<20 }

// allowedCPU is the limit for any number of threads, if usualThreads take so much.
func allowedCPU(usual time.Duration) time.Duration { return 3*usual + 300*time.Millisecond }

// TestAProcessKeepsItsBudgetWithAnyThreads has subtests such as texts/load_parquet/64. Each
// compares its number of threads with usualThreads. With -short, each shape gets one case.
func TestAProcessKeepsItsBudgetWithAnyThreads(t *testing.T) {
	if runtime.GOOS != "linux" || testsize.Race {
		t.Skip("it needs /proc, and its program has no race detector")
	}
	shell := shellProgram(t)
	r := rand.New(rand.NewPCG(*seed, 0))
	for _, shape := range rowShapes(r, testsize.Of(2, 2, 1)) {
		cases := processCases(r)
		if testing.Short() {
			cases = []processCase{oneOf(r, cases...)}
			cases[0].budget = smallestBudget
		}
		t.Run(shape.name, func(t *testing.T) {
			data := &processData{shell: shell, shape: shape, folder: t.TempDir(), made: map[string]bool{}}
			for _, c := range cases {
				t.Run(c.name, func(t *testing.T) {
					t.Parallel() // only the heaps of other processes are measured
					data.compareThreads(t, c.expand(shape, data.input(t, c.input)))
				})
			}
		})
	}
}

func shellProgram(t *testing.T) string {
	path, err := filepath.Abs(*program)
	if *program == "" {
		path, err = proctest.Build(t.TempDir(), "github.com/eau2db/eau2/cmd/eau2sh")
	}
	if err != nil {
		t.Fatal(err)
	}
	return path
}

// processData is a folder with the inputs of one shape. Each is made when a case first needs it.
type processData struct {
	shell  string
	shape  rowShape
	folder string

	mu   sync.Mutex
	made map[string]bool
}

// input makes an input, and returns its name in SQL.
func (d *processData) input(t *testing.T, kind string) string {
	d.makeOnce(t, d.shape.create())
	if kind == tableInput {
		return "t"
	}
	path := "'" + filepath.Join(d.folder, "in."+kind) + "'"
	if kind == backupInput {
		d.makeOnce(t, "BACKUP INTO "+path)
	} else {
		d.makeOnce(t, "COPY t TO "+path)
	}
	return path
}

func (d *processData) makeOnce(t *testing.T, sql string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.made[sql] {
		return
	}
	if m := measureShell(t, d.shell, d.folder, usualThreads, ampleBudget, sql); m.err != nil {
		t.Fatalf("%s: %v", sql, m.err)
	}
	d.made[sql] = true
}

// run runs a case in a new folder, which has a copy of the table if that is its input.
func (d *processData) run(t *testing.T, c processCase, threads int) measurement {
	folder := t.TempDir()
	defer os.RemoveAll(folder)
	if c.input == tableInput {
		d.mu.Lock()
		err := os.CopyFS(filepath.Join(folder, "data"), os.DirFS(filepath.Join(d.folder, "data")))
		d.mu.Unlock()
		if err != nil {
			t.Fatal(err)
		}
	}
	m := measureShell(t, d.shell, folder, threads, c.budget, c.sql)
	if m.err == nil && c.check != "" {
		written := measureShell(t, d.shell, folder, usualThreads, ampleBudget, c.check)
		if written.err != nil {
			m.err = fmt.Errorf("%s: %w", c.check, written.err)
		}
		m.answer = written.answer
	}
	return m
}

func (d *processData) compareThreads(t *testing.T, c processCase) {
	t.Logf("seed %d, --memory %dMB\n%s\n%s", *seed, c.budget/megabyte, d.shape.create(), c.sql)
	usual := d.settle(t, c, usualThreads, nil)
	for _, threads := range testsize.Of(nil, []int{usualThreads, 64}, []int{1, usualThreads, 16, 64}) {
		t.Run(fmt.Sprint(threads), func(t *testing.T) {
			m := usual
			if threads != usualThreads {
				m = d.settle(t, c, threads, &usual)
			}
			t.Logf("%d MB, %.2f s: %s", m.peak/megabyte, m.cpu.Seconds(), m.answer)
			for _, fault := range m.faults(c.budget, usual) {
				t.Error(fault)
			}
		})
	}
}

// settle measures a case, and repeats that while a busy machine may be the reason for a fault. That
// holds for CPU time, and with -short also for memory, since a starved collector lets garbage grow.
// usual is nil for usualThreads.
func (d *processData) settle(t *testing.T, c processCase, threads int, usual *measurement) measurement {
	m := d.run(t, c, threads)
	for range attempts - 1 {
		isLarge := testing.Short() && m.peak > allowedMemory(c.budget)
		isSlow := usual != nil && m.isSlowerThan(*usual)
		if m.err != nil || !isLarge && !isSlow {
			break
		}
		again := d.run(t, c, threads)
		again.cpu = min(again.cpu, m.cpu)
		if !testing.Short() {
			again.peak = max(again.peak, m.peak)
		}
		m = again
	}
	return m
}

// measurement is what a process has answered and used.
type measurement struct {
	answer string
	err    error
	peak   int64 // bytes beside mapped files
	cpu    time.Duration
}

func (m measurement) isSlowerThan(usual measurement) bool {
	return !testing.Short() && usual.err == nil && m.cpu > allowedCPU(usual.cpu)
}

func (m measurement) faults(budget int64, usual measurement) (all []string) {
	if limit := allowedMemory(budget); m.peak > limit {
		all = append(all, fmt.Sprintf("MEMORY: %d MB under a budget of %d, which allows %d",
			m.peak/megabyte, budget/megabyte, limit/megabyte))
	}
	if m.err != nil {
		return append(all, fmt.Sprintf("ERROR: under a budget of %d MB: %v", budget/megabyte, m.err))
	}
	if usual.err == nil && m.answer != usual.answer {
		all = append(all, fmt.Sprintf("ANSWER: %s, but with %d threads %s", m.answer, usualThreads, usual.answer))
	}
	if m.isSlowerThan(usual) {
		all = append(all, fmt.Sprintf("WORK: %.2f s of CPU time, but with %d threads %.2f s",
			m.cpu.Seconds(), usualThreads, usual.cpu.Seconds()))
	}
	return all
}

// measureShell runs statements on the tables in folder/data, as on a machine with a core for each
// thread. It samples the memory, so it can miss a brief peak, but never reports too much.
func measureShell(t *testing.T, shell, folder string, threads int, budget int64, sql string) (m measurement) {
	c := proctest.Command(t, shell, "--no-init", "--dialect", "duckdb", "--mode", "csv", "--no-header", "--dir", "data",
		"--threads", fmt.Sprint(threads), "--memory", fmt.Sprint(budget/megabyte, "MB"), "-e", sql)
	var messages bytes.Buffer
	c.Dir, c.Stderr = folder, &messages
	c.Env = append(os.Environ(), fmt.Sprint("GOMAXPROCS=", threads), "GOGC=", "GOMEMLIMIT=",
		"GODEBUG="+strings.ReplaceAll(os.Getenv("GODEBUG"), exactHeap, ""))
	out, err := c.Cmd.StdoutPipe()
	if err == nil {
		err = c.Start()
	}
	if err != nil {
		t.Fatal(err)
	}
	answer := make(chan string)
	go func() { answer <- summarize(out) }()
	for tick := time.Tick(5 * time.Millisecond); ; {
		select {
		case <-tick:
			m.peak = max(m.peak, anonymousMemory(c.Process.Pid))
		case m.answer = <-answer:
			if err := c.Wait(); err != nil {
				m.err = fmt.Errorf("%w: %.300s", err, strings.Join(strings.Fields(messages.String()), " "))
			}
			m.cpu = c.ProcessState.UserTime() + c.ProcessState.SystemTime()
			return m
		}
	}
}

// summarize returns the beginning of an output, and the size and checksum of the rest.
func summarize(out io.Reader) string {
	head, _ := io.ReadAll(io.LimitReader(out, 60)) // a broken pipe shows as another answer
	sum := crc32.NewIEEE()
	if n, _ := io.Copy(sum, out); n > 0 {
		return fmt.Sprintf("%q and %d bytes with the checksum %x", head, n, sum.Sum32())
	}
	return fmt.Sprintf("%q", head)
}

// anonymousMemory returns the resident bytes of a process that are no files, or 0 after its end.
func anonymousMemory(pid int) int64 {
	status, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
	_, rest, _ := strings.Cut(string(status), "RssAnon:")
	var kilobytes int64
	_, _ = fmt.Sscan(rest, &kilobytes)
	return kilobytes << 10
}
