//go:build unix

package osfile

import (
	"errors"
	"io/fs"
	"os"

	"golang.org/x/sys/unix"
)

// ReadFlags open a file for reading. They do not wait for the writer of a pipe.
const ReadFlags = os.O_RDONLY | unix.O_NONBLOCK

// StateOf returns the State of an open file.
func StateOf(f *os.File) (State, error) {
	return stateBy(f.Name(), func(st *unix.Stat_t) error { return unix.Fstat(int(f.Fd()), st) })
}

// StateAt returns the State of the file that a path leads to.
func StateAt(path string) (State, error) {
	return stateBy(path, func(st *unix.Stat_t) error { return unix.Stat(path, st) })
}

func stateBy(path string, stat func(*unix.Stat_t) error) (State, error) {
	var st unix.Stat_t
	err := stat(&st)
	for errors.Is(err, unix.EINTR) {
		err = stat(&st)
	}
	if err != nil {
		return State{}, &fs.PathError{Op: "stat", Path: path, Err: err}
	}
	isRegular := st.Mode&unix.S_IFMT == unix.S_IFREG
	return State{isRegular, uint64(st.Dev), uint64(st.Ino), st.Size, st.Mtim.Nano(), st.Ctim.Nano()}, nil
}
