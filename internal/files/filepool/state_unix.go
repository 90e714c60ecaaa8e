//go:build unix

package filepool

import (
	"errors"
	"io/fs"
	"os"

	"golang.org/x/sys/unix"
)

// openFlags do not wait for the writer of a pipe that has replaced a file.
const openFlags = os.O_RDONLY | unix.O_NONBLOCK

func stateOf(f *os.File) (state, error) {
	return stateBy(f.Name(), func(st *unix.Stat_t) error { return unix.Fstat(int(f.Fd()), st) })
}

func stateAt(path string) (state, error) {
	return stateBy(path, func(st *unix.Stat_t) error { return unix.Stat(path, st) })
}

func stateBy(path string, stat func(*unix.Stat_t) error) (state, error) {
	var st unix.Stat_t
	err := stat(&st)
	for errors.Is(err, unix.EINTR) {
		err = stat(&st)
	}
	if err != nil {
		return state{}, &fs.PathError{Op: "stat", Path: path, Err: err}
	}
	return state{uint64(st.Dev), uint64(st.Ino), st.Size, st.Mtim.Nano(), st.Ctim.Nano()}, nil
}
