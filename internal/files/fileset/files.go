package fileset

import (
	"path"
	"slices"
	"strings"

	"github.com/eau2db/eau2/internal/files/fileformat"
)

// Wildcards are the characters that make a path a pattern.
const Wildcards = "*?["

// Files returns the files that a path with slashes stands for, in order.
//
//   - A file that exists is itself, whatever characters its name has.
//   - A directory has its files with the extension of a data format that are not hidden, and those
//     of its subdirectories that are Hive partitions, such as year=2024.
//   - A pattern is that of [path.Match], in which ** stands for any number of directories. A
//     pattern with ** matches no hidden file, and only the hidden directories that it names.
//     Those with the unfinished output of Hadoop, Spark or COPY count as hidden.
func Files(t Tree, name string) []string {
	folder := name
	if name != "" && !strings.HasSuffix(name, "/") {
		folder += "/"
	}
	switch {
	case t.IsFile(name):
		return []string{name}
	case t.IsFolder(folder):
		return inDirectory(t, folder, nil)
	case !strings.ContainsAny(name, Wildcards):
		return nil
	}
	parts := strings.Split(name, "/")
	files := glob(t, "", parts, nil)
	if slices.Contains(parts, "**") {
		slices.Sort(files)
		files = slices.DeleteFunc(slices.Compact(files), isHidden)
	}
	return files
}

func isHidden(name string) bool { return strings.HasPrefix(path.Base(name), ".") }

func isUnfinished(folder string) bool {
	return folder == "_temporary" || strings.HasPrefix(folder, "_unfinished-")
}

// inDirectory appends the files that a directory stands for.
func inDirectory(t Tree, folder string, files []string) []string {
	for _, e := range t.Entries(folder) {
		name := folder + e.Name
		if fileformat.IsMember(name) && !isHidden(name) && t.IsFile(name) {
			files = append(files, name)
		}
		if strings.Index(e.Name, "=") > 0 {
			files = inDirectory(t, name+"/", files)
		}
	}
	return files
}

// glob appends the files below a directory that match the parts of a pattern.
func glob(t Tree, folder string, parts, files []string) []string {
	part, rest := parts[0], parts[1:]
	if part == "**" {
		if strings.Join(rest, "") == "" {
			rest = []string{"*"}
		}
		files = glob(t, folder, rest, files)
		for _, e := range t.Entries(folder) {
			if e.Folder && !isHidden(e.Name) && !isUnfinished(e.Name) {
				files = glob(t, folder+e.Name+"/", parts, files)
			}
		}
		return files
	}
	entries := []Entry{{Name: part}} // the directory may not be readable
	if strings.ContainsAny(part, Wildcards+`\`) {
		entries = slices.DeleteFunc(t.Entries(folder), func(e Entry) bool {
			ok, _ := path.Match(part, e.Name) // a malformed pattern matches nothing
			return !ok
		})
	}
	for _, e := range entries {
		name := folder + e.Name
		if len(rest) > 0 {
			files = glob(t, name+"/", rest, files)
		} else if t.IsFile(name) {
			files = append(files, name)
		}
	}
	return files
}
