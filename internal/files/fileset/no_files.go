package fileset

import (
	"path"
	"strings"
)

// NoFilesError is the error of a directory or pattern that has no files for another reason than
// that its folder is empty.
type NoFilesError struct {
	Err    error  // gives the message, and wraps fs.ErrNotExist
	Reason string // for statements that succeed without files
}

func (e *NoFilesError) Error() string { return e.Err.Error() }
func (e *NoFilesError) Unwrap() error { return e.Err }

// WhyNoFiles returns the reason why a directory or pattern has no files in any of some trees, or ""
// if its folder is just empty.
func WhyNoFiles(name string, trees ...Tree) string {
	var folder, prefix string
	exists := false
	for _, t := range trees {
		folder, prefix = strings.TrimSuffix(name, "/")+"/", ""
		if i := strings.IndexAny(name, Wildcards+`\`); i >= 0 && !t.IsFolder(folder) {
			folder, prefix = path.Split(name[:i])
		}
		if file := firstFile(t, name, folder, prefix); file != "" {
			return PassedOver(name, file)
		}
		exists = exists || folder == "" || t.IsFolder(folder)
	}
	if exists {
		return ""
	}
	return "there is no folder " + path.Clean(folder)
}

// PassedOver returns the reason for a directory or pattern that leaves out all files, such as one.
func PassedOver(name, file string) string {
	if strings.ContainsAny(name, Wildcards) {
		return "it matches none of the files there, such as " + file
	}
	return "it leaves out all files there, such as " + file + subfolderAdvice
}

const subfolderAdvice = "; a pattern with /** takes all files below a folder"

// IsAboutSubfolders reports whether a warning ends with the reason of PassedOver for a directory.
func IsAboutSubfolders(warning string) bool { return strings.HasSuffix(warning, subfolderAdvice) }

// IsTooDeep reports whether name is a pattern that cannot reach the folder of a file.
func IsTooDeep(name, file string) bool {
	hasFixedDepth := strings.ContainsAny(name, Wildcards) && !strings.Contains(name, "**")
	return hasFixedDepth && strings.Count(file, "/") > strings.Count(name, "/")
}

// firstFile returns a file that MayBeData, among or below the entries with a prefix, or "". It
// leaves out those that are too deep for name.
func firstFile(t Tree, name, folder, prefix string) string {
	if IsTooDeep(name, folder) {
		return ""
	}
	for _, e := range t.Entries(folder) {
		if !strings.HasPrefix(e.Name, prefix) || !MayBeData(e.Name) {
			continue
		}
		if t.IsFile(folder + e.Name) {
			return folder + e.Name
		}
		if !e.Folder {
			continue
		}
		if file := firstFile(t, name, folder+e.Name+"/", ""); file != "" {
			return file
		}
	}
	return ""
}

// MayBeData reports whether no part of a relative path is hidden, a marker such as _SUCCESS, or
// named as an incomplete file.
func MayBeData(name string) bool {
	for part := range strings.SplitSeq(name, "/") {
		if part == "" || part[0] == '.' || part[0] == '_' {
			return false
		}
		switch path.Ext(part) {
		case ".tmp", ".part", ".partial":
			return false
		}
	}
	return true
}
