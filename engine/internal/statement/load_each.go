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
		for i := range l.files {
			l.prefetch(indexes[i:])
			one, err := l.appendFile(tx, name, i)
			if err != nil {
				return nil, s.at(st.Path, err)
			}
			all.add(one)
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

// appendFile appends all rows of the file with an index, or none. Its error names the file.
func (l *fileLoad) appendFile(tx *cluster.Tx, name string, index int) (t loadTally, err error) {
	f, before := l.files[index], tx.Savepoint()
	defer tx.Release(before)
	if f.Err != nil {
		return t, f.Err
	}
	err = l.withFile(index, func(f input.Listed) (err error) {
		t, err = l.read(tx, name, f)
		return err
	})
	if err == nil {
		return t, nil
	}
	tx.RollbackTo(before)
	if errors.As(err, new(*syntax.Error)) {
		err = inStoredSQL(f.Name, err)
	} else if fileset.PathOf(err) != f.Name {
		err = fileset.Wrap("load", f.Name, err)
	}
	return loadTally{}, err
}

// withFile calls use with the file that has an index, after the client has sent it if it must. It
// fails if the file has changed since it was listed.
func (l *fileLoad) withFile(index int, use func(input.Listed) error) error {
	f := l.files[index]
	if l.source == nil {
		if err := use(f); err != nil {
			return err
		}
		return f.CheckUnchanged()
	}
	sent, err := l.core.NewSentFiles()
	if err != nil {
		return err
	}
	defer sent.Close()
	if err := l.source.Fetch(index, sent); err != nil {
		return err
	}
	local := f.Name
	if objstore.Is(local) { // the path of a URL would end with a digest, and not with its extension
		_, local, _ = strings.Cut(local, "://")
	}
	sent.EndFile(local, local)
	finding, forget := context.WithCancel(l.ctx)
	defer forget()
	p := sent.paths[local]
	if f.Path, err = objstore.Find(objstore.Confine(finding, p.list), p.address); err != nil {
		return err
	}
	return use(f)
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
