package storage

import (
	"cmp"
	"errors"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/cluster/vfs"
	"github.com/eau2db/eau2/column"
)

// Errors of directories and values. Package cluster exports them.
var (
	ErrLocked      = vfs.ErrLocked
	ErrForeign     = errors.New("not a directory of eau2")
	ErrNoValue     = errors.New("no such value")
	ErrValueExists = errors.New("key has another value already")
	ErrReadOnly    = errors.New("the directory was opened with ReadOnly, which allows no changes")
	ErrCorrupt     = column.ErrCorrupt
	ErrVersion     = column.ErrVersion
)

// Errors of commits. Package cluster exports them.
var (
	ErrConflict       = errors.New("conflict with another change")
	ErrUnknownOutcome = errors.New("the outcome is unknown")
)

// Error says what failed, on what, and why. Fields that do not apply are empty.
type Error struct {
	Op     string // open, load, read, drop, rename, put, get, delete, …
	Table  string // the table's name, or its id if the name is not known
	Chunk  int    // -1 if there is none
	Column string
	Key    Key
	File   string // file or directory
	Err    error
}

// Error returns all fields in one line.
func (e *Error) Error() string {
	var b strings.Builder
	add := func(what, which string) {
		if b.Len() > len(e.Op) {
			b.WriteByte(',')
		}
		if b.Len() > 0 {
			b.WriteByte(' ')
		}
		b.WriteString(what + which)
	}
	b.WriteString(e.Op)
	if e.Table != "" {
		add("table ", e.Table)
	}
	if e.Chunk >= 0 {
		add("chunk ", strconv.Itoa(e.Chunk))
	}
	if e.Column != "" {
		add("column ", e.Column)
	}
	if e.Key != (Key{}) {
		add("key ", e.Key.String())
	}
	if e.File != "" {
		add("", e.File)
	}
	b.WriteString(": " + e.Err.Error())
	return b.String()
}

// Unwrap returns the cause.
func (e *Error) Unwrap() error { return e.Err }

// InFile returns err with the name of the file, unless err has one already.
func InFile(file string, err error) error {
	return Wrap(Error{Chunk: -1, File: file}, err)
}

// Wrap returns place with the given cause. If the cause is an Error, it takes over the fields that
// only the cause has.
func Wrap(place Error, cause error) error {
	if cause == nil {
		return nil
	}
	e := place // only this copy escapes to the heap
	e.Err = cause
	if inner, ok := cause.(*Error); ok {
		e.Err = inner.Err
		e.Table = cmp.Or(e.Table, inner.Table)
		e.Column = cmp.Or(e.Column, inner.Column)
		e.File = cmp.Or(inner.File, e.File)
		if e.Chunk < 0 {
			e.Chunk = inner.Chunk
		}
	}
	return &e
}

// WithCleanup joins err with the errors of the clean-up that followed it.
func WithCleanup(err error, more ...error) error {
	if extra := errors.Join(more...); extra != nil {
		return errors.Join(err, extra)
	}
	return err
}
