package statement

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
)

// intoDirectory is newDirectory for a directory that may have files. Those that write puts into
// temp replace the ones with their names when it has returned nil, and the others stay.
func intoDirectory(dir string, write func(temp string) error) error {
	if info, err := os.Stat(dir); err != nil || !info.IsDir() {
		return newDirectory(dir, 0o777, write)
	}
	temp, err := os.MkdirTemp(dir, "_unfinished-") // readers leave out such names
	if err != nil {
		return err
	}
	if err = write(temp); err == nil {
		err = moveFiles(temp, dir)
	}
	return errors.Join(err, os.RemoveAll(temp))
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
