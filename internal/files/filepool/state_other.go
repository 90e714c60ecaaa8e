//go:build !unix

package filepool

import (
	"io/fs"
	"os"
)

const openFlags = os.O_RDONLY

func stateOf(f *os.File) (state, error)  { return stateIn(f.Stat()) }
func stateAt(path string) (state, error) { return stateIn(os.Stat(path)) }

func stateIn(info fs.FileInfo, err error) (state, error) {
	if err != nil {
		return state{}, err
	}
	return state{size: info.Size(), modified: info.ModTime().UnixNano()}, nil
}
