package statement

import (
	"errors"
	"path/filepath"
	"slices"
	"strings"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/files/input"
	"github.com/eau2db/eau2/internal/files/fileformat"
	"github.com/eau2db/eau2/internal/files/objstore"
	"github.com/eau2db/eau2/internal/files/readoptions"
)

// Beginning and ending the load of a file takes as long as reading some hundred kilobytes. So a
// group of small files is first read as one input, as COPY would. That counts only if there is
// nothing to say about any of them. Otherwise it is undone, and they are read one by one.

const (
	groupFiles     = 64 // a larger group would hardly be faster, and is more likely to be undone
	smallFileBytes = 256 << 10
)

// groupLength returns how many of some files, from the first on, should be read together. That
// is at least one. isWanted reports whether the file at a place in the group may be loaded.
func (l *fileLoad) groupLength(indexes []int, isWanted func(at int, f input.Listed) bool) int {
	o, first := &l.st.Options, l.files[indexes[0]]
	if o.SQL.Rejects.Store || l.planner.hasSequence {
		return 1
	} else if l.st.ByName != nil && o.FileColumn != "" {
		return 1
	}
	ids := map[string]bool{} // several links may lead to one file
	for at, i := range indexes[:min(len(indexes), groupFiles)] {
		f := l.files[i]
		if ids[f.ID] || !mayJoin(first, f) || !isWanted(at, f) {
			break
		}
		ids[f.ID] = true
	}
	return max(len(ids), 1)
}

// mayJoin reports whether f may be in the group that begins with first.
func mayJoin(first, f input.Listed) bool {
	format := fileformat.OfName(f.Name)
	switch {
	case f.Err != nil, f.Version.Size == 0, f.Version.Size > smallFileBytes, objstore.Is(f.ID):
		return false
	case format != fileformat.OfName(first.Name), format == fileformat.Excel, format.Is(fileformat.Archive):
		return false
	}
	dir, firstDir := filepath.Dir(f.Name), filepath.Dir(first.Name)
	return dir == firstDir || !strings.Contains(dir+firstDir, "=") // partitions decide on their types together
}

// appendGroup appends all rows of some files, and returns the tally of each. It returns nil, and
// appends nothing, if they must be read one by one.
func (l *fileLoad) appendGroup(tx *cluster.Tx, name string, files []input.Listed) []loadTally {
	if len(files) < 2 {
		return nil
	}
	before := tx.Savepoint()
	defer tx.Release(before)
	tallies, err := l.readGroup(tx, name, files)
	if err != nil { // the error recurs for its file
		tx.RollbackTo(before)
		return nil
	}
	return tallies
}

func (l *fileLoad) readGroup(tx *cluster.Tx, name string, files []input.Listed) (_ []loadTally, err error) {
	tallies := make([]loadTally, len(files))
	for i, f := range files {
		if f.Err != nil {
			return nil, f.Err
		} else if tallies[i].checksum, err = f.Checksum(l.ctx); err != nil {
			return nil, err
		} else if l.former[fingerprintOf(f.ID, f.Version, tallies[i].checksum)] != "" {
			return nil, readoptions.ErrNotAlike
		}
	}
	st, in := *l.st, files[0].Files()
	st.Path.Name, st.FromAll = in.Name, false
	subset, err := l.bindColumns(tx, name, &st, &in)
	if err != nil {
		return nil, err
	} else if l.planner.hasSequence { // a rollback would not give back the values of a default
		return nil, readoptions.ErrNotAlike
	}
	var order fileOrder
	var rows []int64
	st.Options.SQL.Hooks.Header = l.compareWithFirst(files[0], &order)
	st.Options.SQL.Hooks.FileRows = func(of []int64) { rows = of }
	in.Open = input.OpenAll(files)
	report, warnings, err := l.runLoader(&st, name, in, subset)
	if err != nil {
		return nil, err
	}
	warnings = slices.Concat(order.warnings, warnings, l.loadWarnings(&st, name, in.Name, report))
	if len(warnings) > 0 || report.Dropped > 0 || len(rows) != len(files) {
		return nil, readoptions.ErrNotAlike
	}
	for i, f := range files {
		tallies[i].files, tallies[i].rows = 1, rows[i]
		err = errors.Join(err, l.checkUnchanged(f))
	}
	return tallies, err
}
