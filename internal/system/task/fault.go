package task

import (
	"errors"
	"os"
	"runtime/debug"
	"sync"
	"sync/atomic"
	"unsafe"
)

// Mapped is the memory of a mapped file, whose faults it turns into errors.
type Mapped struct {
	memory   []byte
	end      [8]byte // the last bytes, when the watch began
	from, to uintptr
	damaged  func(fault error) error
	err      atomic.Pointer[error]
}

var mapped = struct {
	sync.Mutex
	all map[*Mapped]bool
}{all: map[*Mapped]bool{}}

// Watch makes a fault in b the error that damaged returns. The caller must call Close before b is
// unmapped.
func Watch(b []byte, damaged func(fault error) error) *Mapped {
	from := uintptr(unsafe.Pointer(unsafe.SliceData(b)))
	m := &Mapped{memory: b, from: from, to: from + uintptr(len(b)), damaged: damaged}
	m.end, _ = readEnd(b) // the first reader gets such a fault, too
	mapped.Lock()
	defer mapped.Unlock()
	mapped.all[m] = true
	return m
}

// Close ends the watch.
func (m *Mapped) Close() {
	mapped.Lock()
	defer mapped.Unlock()
	delete(mapped.all, m)
}

// Err returns the error of the first fault, or nil. The memory must no longer be read then.
func (m *Mapped) Err() error {
	if err := m.err.Load(); err != nil {
		return *err
	}
	return nil
}

// IsFault reports whether err comes from a fault.
func IsFault(err error) bool {
	var fault interface{ Addr() uintptr }
	return errors.As(err, &fault)
}

// Read calls f, which reads memory that may be mapped. It returns the error of a fault there. Any
// other panic propagates, because f calls functions of the user's program.
func Read(f func() error) (err error) {
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	defer func() {
		if p := recover(); p != nil {
			if err = faultOf(p); err == nil {
				panic(p)
			}
		}
	}()
	return f()
}

// faultOf returns the error of a fault, if the value of a panic is one in watched memory.
func faultOf(recovered any) error {
	cause, _ := recovered.(error)
	var fault interface{ Addr() uintptr }
	if cause == nil || !errors.As(cause, &fault) {
		return nil
	}
	m := watching(fault.Addr())
	if m == nil {
		return nil
	}
	return m.fail(cause)
}

// fail records a fault, and returns the error of the first one.
func (m *Mapped) fail(fault error) error {
	err := m.damaged(fault)
	m.err.CompareAndSwap(nil, &err)
	return m.Err()
}

// findTruncated returns the error of a watched file that has become shorter, or nil. The rest of
// the page in which such a file now ends reads as zeros, without a fault. Code that takes these for
// offsets fails with a run-time error, whose cause is the damage.
func findTruncated() error {
	m, cause := firstTruncated()
	if m == nil {
		return nil
	}
	return m.fail(cause)
}

func firstTruncated() (*Mapped, error) {
	mapped.Lock()
	defer mapped.Unlock()
	for m := range mapped.all {
		end, fault := readEnd(m.memory)
		if fault != nil {
			return m, fault
		} else if end != m.end {
			return m, errors.New("its last bytes have changed")
		}
	}
	return nil, nil
}

// readEnd returns the last bytes of mapped memory.
func readEnd(b []byte) (end [8]byte, fault error) {
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	defer func() { fault, _ = recover().(error) }()
	copy(end[:], b[max(0, len(b)-len(end)):])
	return end, nil
}

// watching returns the memory that has an address, or nil. The end of a mapped file fills a page.
func watching(at uintptr) *Mapped {
	page := uintptr(os.Getpagesize())
	mapped.Lock()
	defer mapped.Unlock()
	for m := range mapped.all {
		if m.from <= at && at < (m.to+page-1)/page*page {
			return m
		}
	}
	return nil
}
