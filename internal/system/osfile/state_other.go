//go:build !unix

package osfile

import (
	"io/fs"
	"os"
)

// ReadFlags open a file for reading.
const ReadFlags = os.O_RDONLY

// identify adds what fs.FileInfo lacks to the State of a regular file. It is nil if the system has
// no more to tell.
var identify func(*os.File, *State)

// StateOf returns the State of an open file.
func StateOf(f *os.File) (State, error) {
	s, err := stateIn(f.Stat())
	if s.Regular && identify != nil {
		identify(f, &s)
	}
	return s, err
}

// StateAt returns the State of the file that a path leads to.
func StateAt(path string) (State, error) {
	s, err := stateIn(os.Stat(path))
	if !s.Regular || identify == nil {
		return s, err
	}
	f, err := Open(path, os.O_RDONLY, 0)
	if err != nil {
		return s, nil // reading the file gives the error
	}
	defer f.Close()
	return StateOf(f)
}

func stateIn(info fs.FileInfo, err error) (State, error) {
	if err != nil {
		return State{}, err
	}
	at := info.ModTime().UnixNano()
	return State{Regular: info.Mode().IsRegular(), Size: info.Size(), Modified: at, Changed: at}, nil
}
