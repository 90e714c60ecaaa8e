package main

import (
	"bytes"
	"context"
	"errors"
	"io"
	tracer "runtime/trace"
	"strings"
	"time"

	"golang.org/x/exp/trace"
)

// traced returns the sample of run, with its serial time.
func traced(run func() (sample, error)) (s sample, err error) {
	var events bytes.Buffer
	if err := tracer.Start(&events); err != nil {
		return s, err
	}
	s, err = run()
	tracer.Stop()
	if err == nil {
		s.Serial, err = serialTime(&events)
	}
	return s, err
}

// startRegion marks the timed part of a job in the trace, if there is one.
func startRegion(ctx context.Context) (end func()) { return tracer.StartRegion(ctx, "job").End }

// A transition is the moment at which a goroutine gets work, or runs out of it.
type transition struct {
	at        trace.Time
	goroutine trace.GoID
	busy      bool
}

// An execution is what serialTime needs of a trace.
type execution struct {
	begin, end  trace.Time // the bounds of the traced region
	transitions []transition
	ofRuntime   map[trace.GoID]bool
}

// serialTime returns for how much of the region of a trace at most one goroutine was running,
// runnable or in a system call. Those of the runtime, such as GC workers, do not count.
func serialTime(events io.Reader) (serial time.Duration, err error) {
	x, err := readExecution(events)
	if err != nil {
		return 0, err
	}
	busy, last := map[trace.GoID]bool{}, x.begin
	for _, t := range append(x.transitions, transition{at: x.end}) {
		now := min(max(t.at, last), x.end)
		if len(busy) <= 1 {
			serial += now.Sub(last)
		}
		last = now
		if t.busy && !x.ofRuntime[t.goroutine] {
			busy[t.goroutine] = true
		} else {
			delete(busy, t.goroutine)
		}
	}
	return serial, nil
}

func readExecution(events io.Reader) (*execution, error) {
	r, err := trace.NewReader(events)
	if err != nil {
		return nil, err
	}
	x := &execution{ofRuntime: map[trace.GoID]bool{}}
	for {
		e, err := r.ReadEvent()
		switch {
		case errors.Is(err, io.EOF):
			return x, nil
		case err != nil:
			return nil, err
		case e.Kind() == trace.EventRegionBegin:
			x.begin = e.Time()
		case e.Kind() == trace.EventRegionEnd:
			x.end = e.Time()
		case e.Kind() == trace.EventStateTransition && e.StateTransition().Resource.Kind == trace.ResourceGoroutine:
			x.add(e.Time(), e.StateTransition())
		}
	}
}

func (x *execution) add(at trace.Time, t trace.StateTransition) {
	id, entry := t.Resource.Goroutine(), ""
	_, to := t.Goroutine()
	x.transitions = append(x.transitions, transition{at, id, to == trace.GoRunnable || to.Executing()})
	if _, known := x.ofRuntime[id]; known {
		return
	}
	for frame := range t.Stack.Frames() {
		entry = frame.Func
	}
	if entry != "" {
		x.ofRuntime[id] = strings.HasPrefix(entry, "runtime") && entry != "runtime.main" || entry == "os/signal.loop"
	}
}
