package task

import (
	"errors"
	"fmt"
	"path"
	"runtime"
	"runtime/debug"
	"strings"
	"sync"

	"github.com/eau2db/eau2/internal/sqlstate"
)

// Run calls f in this goroutine. It returns its error, or that of a panic or fault in it.
func Run(f func() error) (err error) {
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	defer func() {
		if p := recover(); p != nil {
			err = Error(p)
		}
	}()
	growStack(-1)
	return f()
}

// growStack has a large frame, which it does not touch if i is negative. So the stack of a new
// goroutine grows once, while it has few frames to copy, and not three times during a query.
//
//go:noinline
func growStack(i int) byte {
	if i < 0 {
		return 0
	}
	var frame [10 << 10]byte
	return frame[i]
}

// Go calls f as Run does, but in a new goroutine of wg. It passes the error to end, also if f has
// ended the goroutine.
func Go(wg *sync.WaitGroup, f func() error, end func(error)) {
	wg.Go(func() {
		var err error
		returned := false
		defer func() {
			if !returned {
				err = newPanic(ErrExit, "runtime.Goexit")
			}
			end(err)
		}()
		err = Run(f)
		returned = true
	})
}

// ErrExit is the cause of the error of a function that has ended its goroutine.
var ErrExit = sqlstate.New(sqlstate.FeatureNotSupported,
	"a Go function ended its goroutine: runtime.Goexit, which t.Fatal and t.Skip call, is not possible here")

// Panic is the error for a panic, or for a function that has ended its goroutine.
type Panic struct {
	Value any    // the argument of panic, or ErrExit
	Place string // the file and line
	Stack []byte // the stack of the goroutine
}

// Error returns the value and the place in one line.
func (p *Panic) Error() string {
	if p.Value == ErrExit {
		return p.Cause()
	}
	return "internal error: " + p.Cause()
}

// Cause is Error without a word about whose error it is.
func (p *Panic) Cause() string {
	const most = 500
	text := strings.Join(strings.Fields(fmt.Sprint(p.Value)), " ")
	if len(text) > most {
		text = strings.ToValidUTF8(text[:most], "") + "…"
	}
	return text + " (" + p.Place + ")"
}

// Unwrap returns the value if it is an error.
func (p *Panic) Unwrap() error {
	err, _ := p.Value.(error)
	return err
}

// Error returns the error for the value of recover, which must not be nil. Only a deferred function
// may call it, because it looks at the stack.
func Error(recovered any) error {
	if err, ok := recovered.(error); ok && errors.As(err, new(*Panic)) {
		return err // re-panicked by code that could not return it
	}
	if err := faultOf(recovered); err != nil {
		return err
	}
	if _, ok := recovered.(runtime.Error); ok {
		if err := findTruncated(); err != nil {
			return err
		}
	}
	return newPanic(recovered, "runtime.gopanic")
}

// newPanic returns a Panic for the place that has called function by, of package runtime.
func newPanic(value any, by string) *Panic {
	p := &Panic{Value: value, Place: "unknown place", Stack: debug.Stack()}
	callers := make([]uintptr, 200)
	frames := runtime.CallersFrames(callers[:runtime.Callers(2, callers)])
	begun := false
	for {
		f, more := frames.Next()
		if begun && !strings.HasPrefix(f.Function, "runtime.") && !strings.HasPrefix(f.Function, "testing.(*common)") {
			dir, file := path.Split(f.File)
			p.Place = fmt.Sprintf("%s:%d", path.Join(path.Base(dir), file), f.Line)
			return p
		}
		begun = begun || f.Function == by
		if !more {
			return p
		}
	}
}
