package webui

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/eau2db/eau2/internal/files/destination"
	"github.com/eau2db/eau2/internal/files/objstore"
)

// savedQueries is the directory with the queries of the editor's tabs, or "" if there is none. The
// browser cannot keep them, because its storage belongs to a port.
//
// Each revision of a query is a file with a random name, and never changes. To save a query, a
// window writes a new revision, and then removes those that it has seen. So if two windows or
// processes change the same query, both versions stay, and no lock is needed.
type savedQueries string

// savedQuery is a revision of a query.
type savedQuery struct {
	Revision string `json:"revision"`
	Name     string `json:"name"`
	SQL      string `json:"sql"`
	Created  int64  `json:"created"` // Unix milliseconds; orders the tabs
	Changed  int64  `json:"changed"`
}

const revisionSuffix = ".json"

// isRevision reports whether text can name a revision, and so no file but one of the directory.
func isRevision(text string) bool {
	return len(text) == len("01234567-89ab-cdef-0123-456789abcdef") && strings.Trim(text, "0123456789abcdef-") == ""
}

func (d savedQueries) path(revision string) string {
	return filepath.Join(string(d), revision+revisionSuffix)
}

// queryList has the saved queries, and a warning for each file that cannot be read.
type queryList struct {
	Queries  []savedQuery `json:"queries"`
	Warnings []string     `json:"warnings"`
}

// list returns all saved queries.
func (d savedQueries) list(context.Context, nothing) (any, error) {
	list := queryList{Queries: []savedQuery{}, Warnings: []string{}}
	seen := map[string]bool{}
	for again := d != ""; again; {
		again = false
		files, err := os.ReadDir(string(d))
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return nil, fmt.Errorf("cannot read the saved queries: %w", err)
		}
		for _, f := range files {
			revision, found := strings.CutSuffix(f.Name(), revisionSuffix)
			if !found || !isRevision(revision) || seen[revision] {
				continue
			}
			seen[revision] = true
			q, err := d.read(revision)
			switch {
			case errors.Is(err, fs.ErrNotExist): // a newer revision may have replaced it just now
				again = true
			case err != nil:
				list.Warnings = append(list.Warnings, fmt.Sprintf("cannot read the saved query %s: %v", d.path(revision), err))
			default:
				list.Queries = append(list.Queries, q)
			}
		}
	}
	return list, nil
}

func (d savedQueries) read(revision string) (savedQuery, error) {
	var q savedQuery
	text, err := os.ReadFile(d.path(revision))
	if err != nil {
		return q, err
	}
	err = json.Unmarshal(text, &q)
	q.Revision = revision
	return q, err
}

type saveRequest struct {
	Query    *savedQuery // nil only removes
	Replaces []string    // revisions
}

// save writes a revision, and then removes those that it replaces. It may be repeated. Like the
// history, the file does not get the secrets of URLs, and the answer says whether there were any.
func (d savedQueries) save(ctx context.Context, in saveRequest) (any, error) {
	if d == "" {
		return nil, errors.New("there is no directory for queries: set HOME or EAU2_QUERIES")
	}
	invalid := func(revision string) bool { return !isRevision(revision) }
	if slices.ContainsFunc(in.Replaces, invalid) || in.Query != nil && invalid(in.Query.Revision) {
		return nil, statusError{http.StatusBadRequest, "a revision must be a UUID"}
	}
	redacted := false
	if in.Query != nil {
		q := *in.Query
		q.SQL = objstore.Redact(q.SQL)
		redacted = q.SQL != in.Query.SQL
		// The last save of a window is sent while the window closes.
		if err := d.write(context.WithoutCancel(ctx), q); err != nil {
			return nil, fmt.Errorf("cannot save the query: %w", err)
		}
	}
	for _, revision := range in.Replaces {
		if err := os.Remove(d.path(revision)); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return nil, fmt.Errorf("cannot remove a saved query: %w", err)
		}
	}
	return map[string]bool{"redacted": redacted}, nil
}

func (d savedQueries) write(ctx context.Context, q savedQuery) error {
	if err := destination.MkdirAll(string(d), 0o700); err != nil {
		return err
	}
	f, err := destination.Create(ctx, d.path(q.Revision))
	if err != nil {
		return err
	}
	defer f.Abort()
	if err := errors.Join(f.Chmod(0o600), json.NewEncoder(f).Encode(q)); err != nil {
		return err
	}
	return f.Commit()
}
