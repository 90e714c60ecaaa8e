package statement

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"unicode/utf8"

	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/files/destination"
)

// partitionFolders makes the folders of partitions on a disk. Their names are values, which the
// file system must neither change nor merge, as it would lyon and LYON if it ignores case. So a
// value gets more escapes where it needs them, as in town=%6Cyon, which readers also decode.
type partitionFolders struct {
	temp   string            // the directory that is being written
	target string            // the directory that it will be merged with, or ""
	made   map[string]string // the folder of each partition so far

	// listed has the folders of target in the directories that were read, as folderKey returns them.
	listed map[string]map[string]bool
}

func newPartitionFolders(st *syntax.Copy, temp string) *partitionFolders {
	f := &partitionFolders{temp: temp, made: map[string]string{"": ""}, listed: map[string]map[string]bool{}}
	if st.Existing == syntax.KeepExisting {
		f.target = st.Path.Name
	}
	return f
}

// create makes the folder of a partition such as /year=2024/town=lyon, unless it has done so
// before. It returns its path in the same form.
func (f *partitionFolders) create(partition string) (string, error) {
	if folder, ok := f.made[partition]; ok {
		return folder, nil
	}
	slash := strings.LastIndexByte(partition, '/')
	parent, err := f.create(partition[:slash])
	if err != nil {
		return "", err
	}
	plain := partition[slash+1:]
	if runtime.GOOS == "windows" {
		plain = escapeForWindows(plain)
	}
	names := []string{plain, escapeCase(plain)}
	if f.targetHas(parent, names[1]) {
		names = names[1:]
	}
	for _, name := range names {
		if f.isTakenInTarget(parent, name) {
			continue
		}
		folder := parent + "/" + name
		err := os.Mkdir(filepath.Join(f.temp, folder), 0o777)
		if err == nil {
			f.made[partition] = folder
			return folder, nil
		}
		if !errors.Is(err, fs.ErrExist) {
			return "", fmt.Errorf("cannot make the folder %q: %w", name, withoutPath(err))
		}
	}
	return "", fmt.Errorf("the file system cannot tell the folder %q from that of another partition", plain)
}

// targetHas reports whether a directory of the target has a folder for the same column and with the
// very same value as name.
func (f *partitionFolders) targetHas(parent, name string) bool {
	if f.target == "" {
		return false
	}
	if f.listed[parent] == nil {
		f.listed[parent] = map[string]bool{}
		entries, _ := os.ReadDir(f.target + parent) // it may not exist yet
		for _, e := range entries {
			f.listed[parent][folderKey(e.Name())] = true
		}
	}
	return f.listed[parent][folderKey(name)]
}

// isTakenInTarget reports whether a name leads to the folder of another value in the target.
func (f *partitionFolders) isTakenInTarget(parent, name string) bool {
	if f.target == "" || f.targetHas(parent, name) {
		return false
	}
	if _, err := os.Lstat(f.target + parent + "/" + name); err != nil {
		return false
	}
	delete(f.listed, parent)                                       // another export may have made the folder meanwhile
	return !f.targetHas(parent, name) && len(f.listed[parent]) > 0 // else it may not be read
}

// folderKey returns the name of a folder with its column in lower case.
func folderKey(name string) string {
	column, value, _ := strings.Cut(name, "=")
	return strings.ToLower(column) + "=" + value
}

// escapeForWindows escapes what Windows would refuse or change in the name of a folder.
func escapeForWindows(name string) string {
	var b strings.Builder
	equals := strings.IndexByte(name, '=')
	for i, r := range name {
		isInvalid := r == utf8.RuneError && !strings.HasPrefix(name[i:], string(r))
		isDropped := i == len(name)-1 && (r == '.' || r == ' ')
		mayEndDevice := r == '.' && i < equals && !filepath.IsLocal(name[:i]) // as in aux.id=1
		switch {
		case isInvalid, isDropped, mayEndDevice, strings.ContainsRune("<>|", r):
			fmt.Fprintf(&b, "%%%02X", name[i])
		default:
			b.WriteRune(r)
		}
	}
	return b.String()
}

// escapeCase returns a name for the same value that differs from those of all other values by more
// than case or the form of accents. Its first letter is escaped, and so are capitals and all that
// is not ASCII.
func escapeCase(name string) string {
	column, value, _ := strings.Cut(name, "=")
	b, hasLetter := []byte(column+"="), false
	for i := 0; i < len(value); i++ {
		c := value[i]
		isLower, isUpper := 'a' <= c && c <= 'z', 'A' <= c && c <= 'Z'
		switch {
		case c == '%':
			b = append(b, value[i:i+3]...)
			i += 2
		case isLower && !hasLetter, isUpper, c >= utf8.RuneSelf:
			b, hasLetter = fmt.Appendf(b, "%%%02X", c), true
		default:
			b = append(b, c)
		}
	}
	return string(b)
}

// checkNames returns an error unless a directory has these files, by the very same names.
func checkNames(dir string, files []string) error {
	tree, err := destination.ReadTree(dir)
	if err != nil {
		return err
	}
	for _, name := range files {
		if _, ok := tree[filepath.FromSlash(name[1:])]; !ok {
			return fmt.Errorf("the file system does not keep the name %q", name[1:])
		}
	}
	return nil
}
