//go:build unix

package enginetest

import (
	"syscall"
	"testing"
)

// LimitOpenFiles lets the whole process have only 128 files open, until a test ends. The test must
// not be parallel.
func LimitOpenFiles(t *testing.T) {
	var old syscall.Rlimit
	err := syscall.Getrlimit(syscall.RLIMIT_NOFILE, &old)
	if err == nil {
		err = syscall.Setrlimit(syscall.RLIMIT_NOFILE, &syscall.Rlimit{Cur: 128, Max: old.Max})
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := syscall.Setrlimit(syscall.RLIMIT_NOFILE, &old); err != nil {
			t.Error(err)
		}
	})
}
