package enginetest

import (
	"os"
	"runtime"
	"strings"
	"syscall"
	"testing"
)

// Symlink makes a symbolic link. Where Windows does not permit that, it skips the test.
func Symlink(t testing.TB, to, link string) {
	t.Helper()
	err := os.Symlink(to, link)
	if err == nil {
		_, err = os.Readlink(link) // Wine makes no link, and returns no error
	}
	if err != nil && runtime.GOOS == "windows" {
		t.Skip("there are no symbolic links:", err)
	} else if err != nil {
		t.Fatal(err)
	}
}

// AsOnUnix returns a text with the paths and the errors of the system as Unix writes them. Windows
// has backslashes, and two of them in quotes.
func AsOnUnix(text string) string {
	if runtime.GOOS != "windows" {
		return text
	}
	return strings.NewReplacer(`\\`, "/", `\`, "/").Replace(withErrorsOfUnix(text))
}

func withErrorsOfUnix(text string) string {
	if runtime.GOOS != "windows" {
		return text
	}
	const fileNotFound, pathNotFound, dirNotEmpty syscall.Errno = 2, 3, 145
	return strings.NewReplacer(fileNotFound.Error(), "no such file or directory",
		pathNotFound.Error(), "no such file or directory", dirNotEmpty.Error(), "directory not empty").Replace(text)
}
