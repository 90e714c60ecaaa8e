package objstore

import (
	"os"
	"path/filepath"
	"strings"
)

// ExpandHome returns a path with the home directory for a leading ~, unless the working directory
// has an entry of that name. It must not be called for a path that a client has sent.
func ExpandHome(path string) string {
	if path != "~" && !strings.HasPrefix(filepath.ToSlash(path), "~/") {
		return path
	}
	home, err := os.UserHomeDir()
	if _, missing := os.Lstat("~"); missing == nil || err != nil {
		return path
	}
	return home + path[1:]
}
