package webui

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"unicode"

	"github.com/eau2db/eau2/internal/system/osfile"
)

// maxUploads bounds the bytes of all dropped files together.
const maxUploads = 16 << 30

// uploads has the copies of dropped files: a browser does not tell the path of the original. They
// stay until the server ends, so that statements can read them again with other options.
type uploads struct {
	parent string

	mu   sync.Mutex
	dir  string // "" until the first file
	room int64
}

// upload copies the body to a file, and returns the script that makes a table of it.
func (s *Server) upload(w http.ResponseWriter, r *http.Request) {
	if r.Header.Get("Content-Type") != "application/octet-stream" || r.ContentLength < 0 {
		refuse(w, http.StatusUnsupportedMediaType, "a file must be application/octet-stream, with its length")
		return
	}
	path, err := s.uploads.save(safeName(r.URL.Query().Get("name")), r.Body, r.ContentLength)
	if err != nil {
		e := statusError{http.StatusInternalServerError, "cannot copy the file: " + err.Error()}
		errors.As(err, &e)
		refuse(w, e.status, e.message)
		return
	}
	script, table := s.o.Shell.Open(r.Context(), path)
	reply(w, http.StatusOK, map[string]string{"sql": script, "table": table})
}

// save writes a file into a directory of its own, and returns its path.
func (u *uploads) save(name string, body io.Reader, size int64) (path string, err error) {
	parent, err := u.reserve(size)
	if err != nil {
		return "", err
	}
	dir, err := os.MkdirTemp(parent, "")
	defer func() {
		if err != nil {
			osfile.RemoveAll(dir)
			u.mu.Lock()
			u.room += size
			u.mu.Unlock()
		}
	}()
	if err != nil {
		return "", err
	}
	path = filepath.Join(dir, name)
	f, err := os.OpenFile(path, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o600)
	if err != nil {
		return "", err
	}
	_, err = io.CopyN(f, body, size)
	return path, errors.Join(err, f.Close())
}

// reserve takes room for a file, and returns the directory of all files.
func (u *uploads) reserve(size int64) (dir string, err error) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if size > u.room {
		return "", statusError{http.StatusRequestEntityTooLarge,
			fmt.Sprintf("dropped files may have %d GiB together: name the file in a query instead, as in FROM '/data/sales.csv'", maxUploads>>30)}
	}
	if u.dir == "" {
		if u.dir, err = os.MkdirTemp(u.parent, "eau2-web-"); err != nil {
			return "", err
		}
	}
	u.room -= size
	return u.dir, nil
}

func (u *uploads) remove() error {
	u.mu.Lock()
	defer u.mu.Unlock()
	return osfile.RemoveAll(u.dir)
}

// safeName returns a name for a file that is no path and no pattern. It keeps the end of a long
// name, where the extensions are.
func safeName(name string) string {
	runes := []rune(strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) || unicode.IsMark(r) || strings.ContainsRune(".- ", r) {
			return r
		}
		return '_'
	}, name))
	return cmp.Or(strings.Trim(string(runes[max(0, len(runes)-60):]), ". "), "data")
}
