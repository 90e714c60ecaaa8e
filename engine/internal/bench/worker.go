package main

import (
	"context"
	"encoding/gob"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"runtime/debug"
	"syscall"
	"time"

	"github.com/eau2db/eau2/engine"
)

// A setup says how a side is opened.
type setup struct {
	Side    side
	Path    string // eau2's directory or DuckDB's file, if the side is stored
	Writes  bool
	Once    bool // the engine is for one job, which the shell also tells eau2
	Driver  bool // eau2 runs through database/sql, as DuckDB does, whose connection is a session
	Memory  int
	Temp    string // the folder for rows that spill
	Dialect string // applies only to eau2
}

// A job is statements that are timed together. The first job of a worker also opens its side.
type job struct {
	SQL               []string
	Answer, Ascending bool // see read
	// If Idle is set, the processor time also includes what runs in the background, until the process
	// has been idle for so long.
	Idle    time.Duration
	Collect bool // Go returns its garbage to the system first
	Trace   bool // the sample has Serial
}

// A sample is one run of a job.
type sample struct {
	Took, CPU time.Duration
	Serial    time.Duration // see serialTime
	Peak      int64         // resident bytes of the process
	Answer    *answer
	Error     string // carries the error of a child process
}

// A worker runs the jobs of one side. It does so in a child process, whose memory is that of this
// side alone, unless here is set.
type worker struct {
	setup
	here   bool
	traces bool // sets Trace in its jobs
	system system

	child   *exec.Cmd
	input   io.Closer
	jobs    *gob.Encoder
	samples *gob.Decoder
}

// childVariable is set in the environment of a child process, which then calls serve.
const childVariable = "EAU2_BENCH_WORKER"

// serve reads a setup and then jobs from standard input, and writes a sample for each job.
func serve() error {
	w, jobs, samples := worker{here: true}, gob.NewDecoder(os.Stdin), gob.NewEncoder(os.Stdout)
	err := jobs.Decode(&w.setup)
	for err == nil {
		var j job
		if err = jobs.Decode(&j); err == nil {
			s, failure := w.run(context.Background(), j)
			if failure != nil {
				s.Error = failure.Error()
			}
			err = samples.Encode(s)
		}
	}
	if err == io.EOF {
		err = nil
	}
	return errors.Join(err, w.Close())
}

func (w *worker) start(ctx context.Context) error {
	program, err := os.Executable()
	if err != nil {
		return err
	}
	child := exec.CommandContext(ctx, program)
	child.Env, child.Stderr = append(os.Environ(), childVariable+"=1"), os.Stderr
	if w.Side.Threads > 0 {
		child.Env = append(child.Env, fmt.Sprint("GOMAXPROCS=", w.Side.Threads))
	}
	in, errIn := child.StdinPipe()
	out, errOut := child.StdoutPipe()
	if err := errors.Join(errIn, errOut, child.Start()); err != nil {
		return err
	}
	w.child, w.input, w.jobs, w.samples = child, in, gob.NewEncoder(in), gob.NewDecoder(out)
	return w.jobs.Encode(w.setup)
}

func (w *worker) run(ctx context.Context, j job) (s sample, err error) {
	j.Trace = j.Trace || w.traces
	if w.here && j.Trace {
		return traced(func() (sample, error) { return w.runHere(ctx, j) })
	}
	if w.here {
		return w.runHere(ctx, j)
	}
	if w.child == nil {
		if err := w.start(ctx); err != nil {
			return s, err
		}
	}
	if err := errors.Join(w.jobs.Encode(j), w.samples.Decode(&s)); err != nil {
		return s, fmt.Errorf("the process of %s: %w", w.Side.Name, err)
	}
	if s.Error != "" {
		return s, errors.New(s.Error)
	}
	return s, nil
}

func (w *worker) runHere(ctx context.Context, j job) (s sample, err error) {
	if w.system == nil && w.Side.Duck {
		// DuckDB's own start, which registers its functions, is not timed. Opening its file is.
		d, err := openDuck(ctx, w.setup)
		if err != nil {
			return s, err
		}
		w.system = d
		if w.Side.Stored {
			j.SQL = append([]string{fmt.Sprintf("ATTACH '%s' AS db (READ_ONLY %t); USE db", w.Path, !w.Writes)}, j.SQL...)
		}
	}
	if j.Collect {
		debug.FreeOSMemory()
	}
	_ = os.WriteFile("/proc/self/clear_refs", []byte("5"), 0) // resets VmHWM, on Linux
	endRegion := startRegion(ctx)
	start, before := time.Now(), usedCPU()
	if w.system == nil {
		if w.system, err = openEau2(ctx, w.setup); err != nil {
			return s, err
		}
	}
	if w.Once {
		ctx = engine.Once(ctx)
	}
	for i := 0; i < len(j.SQL) && err == nil; i++ {
		if j.Answer && i == len(j.SQL)-1 {
			s.Answer, err = read(ctx, w.system, j.SQL[i], j.Ascending)
		} else {
			err = w.system.Run(ctx, j.SQL[i])
		}
	}
	s.Took = time.Since(start)
	endRegion()
	for busy := j.Idle > 0; busy; {
		used := usedCPU()
		time.Sleep(j.Idle)
		busy = usedCPU()-used > j.Idle/50
	}
	s.CPU, s.Peak = usedCPU()-before, procBytes("/proc/self/status", "VmHWM")
	return s, err
}

func usedCPU() time.Duration {
	var used syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &used) // fails only for wrong arguments
	return time.Duration(used.Utime.Nano() + used.Stime.Nano())
}

// Close ends the side. The next job opens it again.
func (w *worker) Close() (err error) {
	if w.child != nil {
		err = errors.Join(w.input.Close(), w.child.Wait())
	} else if w.system != nil {
		err = w.system.Close()
	}
	w.child, w.system = nil, nil
	return err
}
