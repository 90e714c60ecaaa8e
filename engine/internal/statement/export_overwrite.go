package statement

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/eau2db/eau2/engine/internal/sql/syntax"
)

// intoDirectory is newDirectory for a directory that may have files. These stay as they are until
// write has put all new ones into temp.
func intoDirectory(dir string, existing syntax.ExistingFiles, write func(temp string) error) error {
	info, err := os.Stat(dir)
	if err != nil || !info.IsDir() || existing == syntax.RefuseExisting {
		return newDirectory(dir, 0o777, write)
	}
	var old []os.DirEntry
	if existing == syntax.RemoveExisting {
		if holdsWorkingDirectory(info) {
			return errors.New("OVERWRITE would remove all files of the working directory")
		}
		if old, err = os.ReadDir(dir); err != nil {
			return err
		}
	}
	temp, err := os.MkdirTemp(dir, "_unfinished-") // readers leave out such names
	if err != nil {
		return err
	}
	err = write(temp)
	for i := 0; i < len(old) && err == nil; i++ {
		err = os.RemoveAll(dir + string(filepath.Separator) + old[i].Name()) // Join would misread link/..
	}
	if err == nil {
		err = moveFiles(temp, dir)
	}
	return errors.Join(err, os.RemoveAll(temp))
}

// holdsWorkingDirectory reports whether dir is the working directory, or one above it.
func holdsWorkingDirectory(dir fs.FileInfo) bool {
	var below fs.FileInfo
	for path := "."; ; path = filepath.Join(path, "..") {
		info, err := os.Stat(path)
		if err != nil || os.SameFile(info, below) {
			return false
		}
		if os.SameFile(info, dir) {
			return true
		}
		below = info
	}
}

// moveFiles moves each file below one directory to the same place below another.
func moveFiles(from, to string) error {
	return fs.WalkDir(os.DirFS(from), ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir():
			return os.MkdirAll(filepath.Join(to, name), 0o777)
		}
		return os.Rename(filepath.Join(from, name), filepath.Join(to, name))
	})
}
