package source

import (
	"errors"
	"fmt"
	"io/fs"
	"slices"

	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/files/objstore"
	"github.com/eau2db/eau2/internal/tables/access"
	"github.com/eau2db/eau2/sor"
)

const detailsHidden = "only a superuser sees the details"

// Redact keeps the content of the file that Table has just opened out of Warnings and TakeRejects.
// It is for a user who may see only a part of that file. It returns the error of Table, redacted.
func (s *Files) Redact(address objstore.Address, err error) error {
	name := address.String()
	for _, f := range s.files {
		if f.written == address.Path() {
			f.redactedName = name
		}
	}
	if s.rejects != nil {
		s.rejects.Redact()
	}
	if row, ok := errors.AsType[*sor.RowError](err); ok { // clients get its fields, too
		p := sor.Problem{Line: row.Problem.Line, Offset: row.Problem.Offset, Reason: "bad row; " + detailsHidden}
		return fmt.Errorf("%s: %w", name, &sor.RowError{Problem: p})
	}
	harmless := []error{nil, fs.ErrNotExist, fs.ErrPermission, access.ErrDenied, exec.ErrOutOfMemory}
	if slices.ContainsFunc(harmless, func(target error) bool { return errors.Is(err, target) }) {
		return err
	}
	return &redactedError{name, err}
}

// redactedError has the code of its cause, but not its message.
type redactedError struct {
	file  string
	cause error
}

func (e *redactedError) Error() string { return e.file + " cannot be read; " + detailsHidden }
func (e *redactedError) Unwrap() error { return e.cause }

// redacted returns the warnings of f to show. After Redact, these tell only how many rows are
// missing.
func (f *file) redacted(all []string) []string {
	if f.redactedName == "" || len(all) == 0 {
		return all
	}
	summary := "reading it gave warnings"
	l := f.lost
	hasFullReport := l != nil && l.report != nil && !l.isSample
	if hasFullReport && l.report.Dropped > 0 {
		summary = plan.Plural(l.report.Dropped, "row") + " dropped"
	}
	return []string{f.redactedName + ": " + summary + "; " + detailsHidden}
}
