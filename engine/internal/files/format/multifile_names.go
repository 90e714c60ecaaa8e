package format

import (
	"slices"
	"strings"
	"sync"

	"github.com/eau2db/eau2/internal/files/matching"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// spelledAs returns a file whose columns have the names of those that they fill, so that several
// files unite them. A name that differs only in case stays, as SQL does not tell these apart.
func (n named) spelledAs(columns []string) named {
	if columns == nil {
		return n
	}
	own, durations := sqltype.FieldNames(n.fields), n.annotations.durations
	fields := slices.Clone(n.fields)
	for col, at := range matching.Positions(columns, own) {
		if at >= 0 && !strings.EqualFold(own[at], columns[col]) {
			fields[at].Name = columns[col]
		}
	}
	n.fields = fields
	n.annotations.durations = sync.OnceValue(func() map[string]units {
		renamed := map[string]units{}
		for at, f := range fields {
			if u, ok := durations()[own[at]]; ok {
				renamed[f.Name] = u
			}
		}
		return renamed
	})
	return n
}

// Gaps returns warnings about the files of r that lack one of some columns.
func Gaps(r Reader, cols []int) []string {
	t, ok := r.(*multiFile)
	if !ok {
		return nil
	}
	var columns, files []string
	for _, col := range cols {
		columns = append(columns, t.fields[col].Name)
	}
	var has [][]bool
	for file, r := range t.readers {
		if r.Chunks() == 0 {
			continue
		}
		own := make([]bool, len(cols))
		for i, col := range cols {
			own[i] = t.constants[col] != nil || t.columns[file][col] >= 0
		}
		files, has = append(files, t.names[file]), append(has, own)
	}
	return matching.Gaps(columns, files, has)
}
