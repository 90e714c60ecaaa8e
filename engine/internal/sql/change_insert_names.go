package sql

import (
	"fmt"

	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/internal/files/matching"
	"github.com/eau2db/eau2/internal/files/objstore"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/internal/tables/names"
)

// listedFile is a file of a list.
type listedFile struct {
	name    string
	columns map[string]bool // their folded names
}

// noteListed notes the columns r of a file, if an INSERT takes all of a list that it belongs to.
func (s *insertedFiles) noteListed(e *ast.Source, name string, r *rel) {
	f := s.find(e)
	isListed := f != nil && f.list != nil && f.isWhole
	if !isListed || e.Options.SQL.UnionByName == readoptions.Yes {
		return
	}
	file := listedFile{objstore.Name(name), map[string]bool{}}
	for _, c := range r.cols {
		file.columns[names.Fold(c.name)] = true
	}
	s.listed = append(s.listed, file)
}

// gaps returns warnings about the listed files that lack one of the columns of their list.
func (s *insertedFiles) gaps(columns []string) []string {
	var files []string
	var has [][]bool
	for _, f := range s.listed {
		own := make([]bool, len(columns))
		for i, name := range columns {
			own[i] = f.columns[names.Fold(name)]
		}
		files, has = append(files, f.name), append(has, own)
	}
	return matching.Gaps(columns, files, has)
}

// warnOfFileNames warns if an INSERT takes the columns of a file as they are, and these have the
// names of the table's columns in other places, or are too few, also in one file of a list.
func (b *binder) warnOfFileNames(r *rel) {
	var given []string
	for _, c := range r.cols {
		given = append(given, c.name)
	}
	for _, gap := range b.inserted.gaps(given) {
		b.warn(gap)
	}
	if !b.inserted.hasWholeFile || b.inserted.inOrder == nil {
		return
	}
	var columns []string
	for _, col := range b.inserted.inOrder {
		columns = append(columns, b.Target.Columns[col].Name)
	}
	if c := matching.FindConflict(columns, given); c != nil {
		b.warn(b.inserted.file + ": " + c.Warning())
	} else if len(given) < len(columns) {
		b.warn(fmt.Sprintf("%s: too few columns: it has %d of %d, so the others get their defaults; "+
			"a list of columns allows that", b.inserted.file, len(given), len(columns)))
	}
}
