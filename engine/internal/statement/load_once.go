package statement

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/files/input"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/tables/loaded"
)

// LOAD … WITH (once) commits its new files in batches. The transaction of a batch appends as any
// other does, and its commit records the files. If another loader has recorded one of them by then,
// the batch starts again without it.

// A batch ends with the file that reaches one of these limits.
const (
	batchFiles = 1000
	batchBytes = 256 << 20
)

// loadNew loads the files that the table has not had.
func (l *fileLoad) loadNew() (*Result, error) {
	if err := l.core.Node.CatchUp(l.ctx); err != nil {
		return nil, l.at(l.st.Table, err)
	}
	pending, err := l.newFiles()
	if err != nil {
		return nil, l.at(l.st.Table, err)
	}
	var all loadTally
	for len(pending) > 0 {
		n := l.batchLength(pending)
		var batch loadTally
		_, err := l.inTransaction(func(tx *cluster.Tx, name string) (_ *Result, err error) {
			if batch, err = l.loadBatch(tx, name, pending[:n]); err != nil {
				return nil, l.at(l.st.Path, err)
			}
			return new(Result), nil
		})
		if err != nil && (all.files == 0 || cluster.TxOf(l.ctx) != nil) {
			return nil, err
		} else if err != nil {
			all.failures = slices.Insert(all.failures, 0, err)
			return nil, l.partialFailure(all, "then the load failed")
		}
		all.add(batch)
		pending = pending[n:]
	}
	switch {
	case all.failures == nil:
		return l.result(all), nil
	case cluster.TxOf(l.ctx) != nil: // the error undoes the statement
		return nil, l.at(l.st.Path, all.failures[0])
	}
	return nil, l.partialFailure(all, plan.Plural(int64(len(all.failures)), "file")+" failed")
}

// newFiles returns the indexes of the files to load, and warns of those that have changed. It sets
// l.former.
func (l *fileLoad) newFiles() (pending []int, _ error) {
	name, err := l.nameOf(l.st.Table.Name)
	if err != nil {
		return nil, err
	}
	had, err := l.loadedFiles(name)
	if err != nil {
		return nil, err
	}
	var changed []string
	for i, f := range l.files {
		switch {
		case had.Has(f.ID):
			if had.Get(f.ID).Version != f.Version {
				changed = append(changed, f.Name)
			}
		case f.Version.Size > 0 || f.Err != nil: // the writer of an empty file may not have begun
			pending = append(pending, i)
		}
	}
	const maxShown = 20
	for _, name := range changed[:min(len(changed), maxShown)] {
		Warn(l.ctx, name+" has changed since it was loaded, and is not loaded again")
	}
	if more := int64(len(changed) - maxShown); more > 0 {
		Warn(l.ctx, plan.Plural(more, "further file")+" changed, too")
	}
	l.former = formerPaths(had, l.files, pending)
	return pending, nil
}

// hasLoadedFromFolder reports whether the table has recorded a file of the statement's directory.
func (l *fileLoad) hasLoadedFromFolder() bool {
	name, err := l.nameOf(l.st.Table.Name)
	if err != nil {
		return false // the load reports it
	}
	had, err := l.loadedFiles(name)
	return err == nil && input.HasFileOf(had, l.st.Path.Name)
}

func (l *fileLoad) batchLength(pending []int) (n int) {
	for bytes := int64(0); n < min(len(pending), batchFiles) && bytes < batchBytes; n++ {
		bytes += l.files[pending[n]].Version.Size
	}
	return n
}

// loadBatch appends and records those of some files that are still new, except the bad ones.
func (l *fileLoad) loadBatch(tx *cluster.Tx, name string, indexes []int) (t loadTally, _ error) {
	had, err := l.loadedFiles(name)
	if err != nil {
		return t, err
	}
	var added loaded.Files
	indexes = slices.DeleteFunc(slices.Clone(indexes), func(i int) bool { return had.Has(l.files[i].ID) })
	done := func(f input.Listed, one loadTally, err error) error {
		switch {
		case err == nil:
			t.add(one)
			now := time.Now().UnixMicro()
			added.Set(f.ID, loaded.File{Version: f.Version, Rows: one.rows, Time: now, Checksum: one.checksum})
		case l.ctx.Err() != nil || endsLoad(err):
			return err
		default:
			t.failures = append(t.failures, err)
		}
		return nil
	}
	for len(indexes) > 0 && err == nil {
		f, recorded := l.files[indexes[0]], had.Len()+added.Len()
		if added.Has(f.ID) { // several links may lead to one file
			indexes = indexes[1:]
		} else if full := checkRoom(f, recorded); full != nil {
			indexes, err = indexes[1:], done(f, loadTally{}, full)
		} else {
			n := l.groupLength(indexes, func(at int, f input.Listed) bool {
				return !added.Has(f.ID) && checkRoom(f, recorded+at) == nil
			})
			l.prefetch(indexes)
			indexes, err = indexes[n:], l.appendFiles(tx, name, indexes[:n], done)
		}
	}
	if err != nil {
		return t, err
	}
	return t, addLoadedFiles(l.ctx, tx, name, added)
}

// checkRoom returns an error unless a record with some files can take f.
func checkRoom(f input.Listed, files int) error {
	switch {
	case files >= loaded.MaxFiles:
		return sqlstate.Errorf(sqlstate.ProgramLimitExceeded, "load %s: a table records at most %d files: "+
			"move old ones away, and run ALTER TABLE … FORGET FILES LIKE 'their paths'", f.Name, loaded.MaxFiles)
	case len(f.ID)+len(f.Version.ETag) > loaded.MaxNameBytes:
		return sqlstate.Errorf(sqlstate.ProgramLimitExceeded, "load %.200s: its path has more than %d bytes",
			f.Name, loaded.MaxNameBytes)
	}
	return nil
}

// endsLoad reports whether an error concerns the table or the cluster, and not one file.
func endsLoad(err error) bool {
	all := []error{
		cluster.ErrConflict, cluster.ErrReplaced, cluster.ErrUnavailable, cluster.ErrNoMajority, cluster.ErrClosed,
	}
	return slices.ContainsFunc(all, func(target error) bool { return errors.Is(err, target) })
}

// maxReportBytes is the length at which the hint of a partialFailure ends.
const maxReportBytes = 4 << 10

// partialFailure returns the error of a load whose good files are committed. A statement that fails
// has no warnings, so the hint has them, and the further failures.
func (l *fileLoad) partialFailure(t loadTally, what string) error {
	first := t.failures[0]
	message := fmt.Sprintf("%s, and %s: %v", l.result(t).Message, what, first)
	var failures, warnings []string
	for _, err := range t.failures[1:] {
		failures = append(failures, err.Error())
	}
	for _, w := range warningsOf(l.ctx).all() {
		warnings = append(warnings, "warning: "+w)
	}
	shown := firstLines(warnings, "further warning")
	if !slices.Equal(shown, warnings) {
		shown = append(shown, t.totals()...)
	}
	hint := strings.Join(slices.Concat(firstLines(failures, "further error"), shown), "\n")
	cause := &partialError{first, warningsOf(l.ctx).all()}
	return syntax.NewCodedError(sqlstate.Of(first), l.text, l.st.Path.Pos, message, hint, cause)
}

// partialError carries the warnings about committed files to the Watcher and the Logger.
type partialError struct {
	error
	warnings []string
}

func (e *partialError) Unwrap() error { return e.error }

// firstLines returns the lines that fit in half of a report, and one that counts the others.
func firstLines(lines []string, noun string) []string {
	bytes := 0
	for i, line := range lines {
		if bytes += len(line); bytes > maxReportBytes/2 {
			return append(lines[:i:i], "and "+plan.Plural(int64(len(lines)-i), noun))
		}
	}
	return lines
}
