package statement

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/files/destination"
	"github.com/eau2db/eau2/internal/files/fileformat"
	"github.com/eau2db/eau2/internal/match"
	"github.com/eau2db/eau2/internal/system/osfile"
)

// intoDirectory is newDirectory for a directory that may have files. These stay as they are until
// write has put all new ones into temp, and synced them.
func intoDirectory(st *syntax.Copy, write func(temp string) error) error {
	dir, existing := st.Path.Name, st.Existing
	info, err := os.Stat(dir)
	if err != nil || !info.IsDir() || existing == syntax.RefuseExisting {
		return newDirectory(dir, 0o777, write)
	}
	if dir, err = filepath.EvalSymlinks(dir); err != nil { // filepath.Join would misread link/..
		return err
	}
	var old destination.Tree
	if existing == syntax.RemoveExisting {
		if holdsDirectory(info, ".") {
			return errors.New("OVERWRITE would remove all files of the working directory")
		}
		if home, err := os.UserHomeDir(); err == nil && holdsDirectory(info, home) {
			return errors.New("OVERWRITE would remove all files of the home directory")
		}
		if err := checkOnlyExports(dir, st.Pattern); err != nil {
			return err
		}
		if old, err = destination.ReadTree(dir); err != nil {
			return err
		}
	}
	temp, err := os.MkdirTemp(dir, "_unfinished-") // readers leave out such names
	if err != nil {
		return err
	}
	err = write(temp)
	if err == nil {
		err = destination.Merge(temp, dir, old)
	}
	return errors.Join(err, osfile.RemoveAll(temp))
}

// markerFile matches the files that writers and file managers leave beside data.
var markerFile = match.Regexp(`^(_SUCCESS|(_common)?_metadata|_(started|committed)_\d+|.*\.crc|\.DS_Store)$`)

// checkOnlyExports returns an error if dir has anything that an export could not have written.
// Files with all the extensions of the pattern count as data.
func checkOnlyExports(dir, pattern string) error {
	_, extensions, _ := strings.Cut(pattern, ".")
	// fs.WalkDir would refuse names that are not UTF-8.
	return filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || path == dir {
			return err
		}
		name := entry.Name()
		isExported := fileformat.IsMember(name) || strings.HasSuffix(name, "."+extensions) || markerFile().MatchString(name)
		if entry.IsDir() {
			isExported = strings.Index(name, "=") > 0 || strings.HasPrefix(name, "_unfinished-")
		}
		if !isExported {
			below, _ := filepath.Rel(dir, path) // it is below dir
			return fmt.Errorf("OVERWRITE would remove %q, which is not part of an export", filepath.ToSlash(below))
		}
		return nil
	})
}

// holdsDirectory reports whether dir is the directory at a path, or one above it.
func holdsDirectory(dir fs.FileInfo, path string) bool {
	var below fs.FileInfo
	for ; ; path = filepath.Join(path, "..") {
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
