package statement

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"slices"
	"strings"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/files/input"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/files/fileset"
	"github.com/eau2db/eau2/internal/files/objstore"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/sor"
)

// FileSource has the files of a client for a LOAD that reads them one by one.
type FileSource interface {
	// List returns the files. Call it once. Reading from the client fails when ctx ends.
	List(ctx context.Context) ([]input.Listed, error)
	// Prefetch announces the files that the next calls of Fetch ask for.
	Prefetch(indexes []int)
	// Fetch writes the file with an index. It fails if that has changed since it was listed.
	Fetch(index int, to io.Writer) error
}

// fileLoad is a running LOAD with once or by_name, which reads its files one by one.
type fileLoad struct {
	*statement
	st     *syntax.Load
	files  []input.Listed
	source FileSource // nil if this process opens the files

	former map[fingerprint]string // see formerPaths
	first  firstFile

	window     objstore.Window
	prefetched []int // the indexes of the files in the window, or in that of the client
}

// loadEach runs such a LOAD.
func (s *statement) loadEach(st *syntax.Load) (*Result, error) {
	l := &fileLoad{statement: s, st: st}
	if err := l.list(); err != nil {
		return nil, s.at(st.Path, err)
	} else if st.Once {
		l.first = l.findFirst()
		return l.loadNew()
	} else if len(l.files) == 0 {
		return nil, s.at(st.Path, fileset.OpenError(objstore.Name(st.Path.Name), fs.ErrNotExist))
	}
	indexes := make([]int, len(l.files))
	for i := range indexes {
		indexes[i] = i
	}
	return l.inTransaction(func(tx *cluster.Tx, name string) (*Result, error) {
		var all loadTally
		done := func(_ input.Listed, one loadTally, err error) error {
			all.add(one)
			return err
		}
		for rest := indexes; len(rest) > 0; {
			n := l.groupLength(rest, func(int, input.Listed) bool { return true })
			l.prefetch(rest)
			if err := l.appendFiles(tx, name, rest[:n], done); err != nil {
				return nil, s.at(st.Path, err)
			}
			rest = rest[n:]
		}
		return l.result(all), nil
	})
}

func (l *fileLoad) list() (err error) {
	var folders *input.Folders
	switch client := l.session.Client; {
	case client == nil:
	case l.st.FromNode:
		folders = &client.Folders
	case client.Source == nil:
		return errNoUpload
	default:
		l.source = client.Source
		l.files, err = l.source.List(l.ctx)
		return err
	}
	var warnings []string
	l.files, warnings, err = input.List(l.ctx, folders, l.st.Path.Name)
	if slices.ContainsFunc(warnings, fileset.IsAboutSubfolders) && l.hasLoadedFromFolder() {
		warnings = slices.DeleteFunc(warnings, fileset.IsAboutSubfolders) // loaded files are often moved there
	}
	Warn(l.ctx, warnings...)
	return err
}

// prefetch fetches the first of some remote files together with the next, unless that is done.
func (l *fileLoad) prefetch(indexes []int) {
	if !objstore.Is(l.files[indexes[0]].ID) || slices.Contains(l.prefetched, indexes[0]) {
		return
	}
	n, room := 0, int64(objstore.WindowBytes)
	for n < min(len(indexes), objstore.WindowFiles) && l.files[indexes[n]].Version.Size <= room {
		room -= l.files[indexes[n]].Version.Size
		n++
	}
	l.prefetched = indexes[:n]
	if l.source != nil {
		l.source.Prefetch(l.prefetched)
	} else {
		input.Prefetch(&l.window, l.files, l.prefetched)
	}
}

// inTransaction runs f in a transaction that may append to the table.
func (l *fileLoad) inTransaction(f func(tx *cluster.Tx, name string) (*Result, error)) (*Result, error) {
	return l.changeWith((*cluster.Tx).LockLocal, l.st.Table, func(tx *cluster.Tx, name string) (*Result, error) {
		if !l.now().Has(name) {
			return nil, l.at(l.st.Table, cluster.ErrNoTable)
		}
		l.warnOfEarlyExpiry(name, l.now().LoggedSchema(name))
		l.warnOfFewReplicas(l.st.Table.Name)
		return f(tx, name)
	})
}

// result returns the Result for a tally, and gives its warnings to the statement.
func (l *fileLoad) result(t loadTally) *Result {
	Warn(l.ctx, t.lines()...)
	r := done("%s: %s loaded from %s", l.st.Table.Name, plan.Plural(t.rows, "row"), plan.Plural(t.files, "file"))
	r.Affected = t.rows
	return r
}

// outcome gets the result of appending a file. Its error ends the load.
type outcome func(f input.Listed, t loadTally, err error) error

// appendFiles appends the files of a group, each with all of its rows or none.
func (l *fileLoad) appendFiles(tx *cluster.Tx, name string, indexes []int, done outcome) error {
	files, release := l.fetch(indexes)
	defer release()
	tallies := l.appendGroup(tx, name, files)
	for i, f := range files {
		var t loadTally
		var err error
		if tallies != nil {
			t = tallies[i]
		} else {
			t, err = l.appendFile(tx, name, f)
		}
		if err := done(f, t, err); err != nil {
			return err
		}
	}
	return nil
}

// appendFile appends all rows of a file that fetch has returned, or none. Its error names the file.
func (l *fileLoad) appendFile(tx *cluster.Tx, name string, f input.Listed) (t loadTally, err error) {
	if f.Err != nil {
		return t, f.Err
	}
	before := tx.Savepoint()
	defer tx.Release(before)
	if t, err = l.read(tx, name, f); err == nil {
		err = l.checkUnchanged(f)
	}
	if err == nil {
		return t, nil
	}
	tx.RollbackTo(before)
	return loadTally{}, errorOfFile(f, err)
}

// errorOfFile returns err with the name of a file.
func errorOfFile(f input.Listed, err error) error {
	if errors.As(err, new(*syntax.Error)) {
		return inStoredSQL(f.Name, err)
	} else if fileset.PathOf(err) != f.Name {
		return fileset.Wrap("load", f.Name, err)
	}
	return err
}

// checkUnchanged fails if a file that was read has changed since it was listed.
func (l *fileLoad) checkUnchanged(f input.Listed) error {
	if l.source != nil { // Fetch has checked it
		return nil
	}
	return f.CheckUnchanged()
}

// fetch returns the files with some indexes, after the client has sent them if it must. Each has a
// Path that is valid until release, or an Err.
func (l *fileLoad) fetch(indexes []int) (files []input.Listed, release func()) {
	for _, i := range indexes {
		files = append(files, l.files[i])
	}
	if l.source == nil {
		return files, func() {}
	}
	finding, forget := context.WithCancel(l.ctx)
	sent, failure := l.core.NewSentFiles()
	for at, f := range files {
		err := failure
		if f.Err == nil && err == nil {
			files[at].Path, err = l.receive(finding, sent, indexes[at])
		}
		if f.Err == nil && err != nil {
			files[at].Err = errorOfFile(f, err)
		}
	}
	return files, func() {
		forget()
		if failure == nil {
			_ = sent.Close() // nothing in it is needed any more
		}
	}
}

// receive adds the file with an index to sent, and returns its path until ctx ends.
func (l *fileLoad) receive(ctx context.Context, sent *SentFiles, index int) (path string, _ error) {
	err := l.source.Fetch(index, sent)
	local := l.files[index].Name
	if objstore.Is(local) { // the path of a URL would end with a digest, and not with its extension
		_, local, _ = strings.Cut(local, "://")
	}
	written := ParamPath(index, local)
	sent.EndFile(written, local)
	if err != nil {
		return "", err
	}
	p := sent.paths[written]
	return objstore.Find(objstore.Confine(ctx, p.list), p.address)
}

// read appends the rows at f.Path, unless the table has had the file under another path.
func (l *fileLoad) read(tx *cluster.Tx, name string, f input.Listed) (t loadTally, err error) {
	if t.checksum, err = f.Checksum(l.ctx); err != nil {
		return t, err
	} else if path := l.former[fingerprintOf(f.ID, f.Version, t.checksum)]; path != "" {
		t.warn(f.Name, f.Name+" was loaded as "+path+", and is not loaded again")
		return t, nil
	}
	var order fileOrder
	st := *l.st
	st.Options.SQL.Hooks.Header = l.compareWithFirst(f, &order)
	report, warnings, err := l.readAs(tx, name, f, &st)
	if errors.Is(err, errOtherOrder) {
		st = *l.st
		st.Options.SQL.Order = order.names
		report, warnings, err = l.readAs(tx, name, f, &st)
	}
	if err != nil {
		return t, err
	} else if st.Once && report.Rows == 0 && report.Dropped > 0 {
		return t, errAllDropped(report)
	}
	t.files, t.rows, t.dropped = 1, report.Rows, report.Dropped
	for _, n := range report.Mismatches {
		t.mismatches += n
	}
	t.warn(f.Name, slices.Concat(order.warnings, warnings, l.loadWarnings(&st, name, f.Name, report))...)
	return t, nil
}

// readAs appends the rows at f.Path with a copy of the statement, which it fits to the file.
func (l *fileLoad) readAs(tx *cluster.Tx, name string, f input.Listed, st *syntax.Load) (*sor.Report, []string, error) {
	in := f.Files()
	st.Path.Name, st.FromAll = f.Name, false // only this node knows that the file stays the same
	subset, err := l.bindColumns(tx, name, st, &in)
	if err != nil {
		return nil, nil, err
	}
	return l.runLoader(st, name, in, subset)
}

// errAllDropped keeps a file without any good row out of the record, so that it can be corrected.
func errAllDropped(r *sor.Report) error {
	text := "it has no good row"
	if len(r.Problems) > 0 {
		text += fmt.Sprintf("; line %d: %s", r.Problems[0].Line, r.Problems[0].Reason)
	}
	return sqlstate.New(sqlstate.BadCopyFileFormat, text)
}
