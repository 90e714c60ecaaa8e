package source

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/eau2db/eau2/engine/internal/files/columnfile"
	"github.com/eau2db/eau2/engine/internal/files/format"
	"github.com/eau2db/eau2/engine/internal/files/input"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/sor"
)

// columnOptions returns those options of f that change the table of Parquet or Arrow files, or nil
// if none does. Only then is it the table that other nodes would open.
func (f fileSet) columnOptions() *sor.Options {
	given := f.loadOptions()
	o := &sor.Options{FileColumn: given.FileColumn}
	if given.SQL.UnionByName == readoptions.No {
		o.SQL.UnionByName = readoptions.No
	}
	if f.changesPartitions() {
		o.SQL.Partitions = given.SQL.Partitions
		o.SQL.PartitionTypes, o.SQL.PartitionsAsText = given.SQL.PartitionTypes, given.SQL.PartitionsAsText
	}
	o.SQL.Parquet = given.SQL.Parquet
	if reflect.ValueOf(*o).IsZero() {
		return nil
	}
	return o
}

// gaps returns warnings if an INSERT takes all columns of Parquet or Arrow files, and some of these
// lack one.
func (f *file) gaps() (warnings []string) {
	if o := f.loadOptions().SQL; !o.InsertsAllColumns() || o.UnionByName == readoptions.Yes {
		return nil
	}
	r := columnsOf(f.table).Reader
	for _, w := range format.Gaps(r, plan.Identity(len(r.Fields()))) {
		warnings = append(warnings, f.name()+": "+w)
	}
	return warnings
}

// changesPartitions reports whether the options give f other partition columns than it has by
// default.
func (f fileSet) changesPartitions() bool {
	o := f.loadOptions().SQL
	adds := o.Partitions == readoptions.Yes && input.PartitionsOf(f.path) == nil
	return adds || o.Partitions == readoptions.No || o.TypesPartitions()
}

// needsOneReader reports whether text files have options that a node which reads a range of them
// does not follow.
func (f fileSet) needsOneReader() bool {
	o := f.loadOptions().SQL
	return o.NeedsOneReader() || f.changesPartitions() || f.isSlice()
}

// isSlice reports whether a query asks for a range of bytes. Its offsets count in the whole text,
// so neither a sample nor some of the files can stand for it.
func (f fileSet) isSlice() bool { return f.how != nil && (f.how.From != 0 || f.how.Len != 0) }

// unitesColumns reports whether a query asks for the columns of all of several text files. The
// first file is then no sample of the others.
func (f fileSet) unitesColumns() bool {
	return f.loadOptions().SQL.UnionByName == readoptions.Yes && len(sor.Files(f.path)) > 1
}

// HasPartitionColumn reports whether directories give one of the files a column with this name.
func (s *Files) HasPartitionColumn(name string) bool {
	return slices.ContainsFunc(s.files, func(f *file) bool {
		if f.partitions == nil { // only text files have them at hand
			return f.findPartitions().Has(name)
		}
		return f.partitions.Has(name)
	})
}

func (f fileSet) findPartitions() *format.Partitions {
	return input.Found(f.path, nil).With(f.how).Partitions
}

// columnsOf returns the Parquet or Arrow files that t stands for, or nil.
func columnsOf(t Table) *columnfile.File {
	if shared, ok := t.(*sharedColumns); ok {
		return shared.File
	}
	columns, _ := t.(*columnfile.File)
	return columns
}

// unitWarnings returns a warning for each name of a column of durations whose unit differs among
// the tables of a statement, such as those of read_parquet(['a', 'b']).
func (s *Files) unitWarnings() (warnings []string) {
	type origin struct{ unit, file string }
	first, warned := map[string]origin{}, map[string]bool{} // the keys are names in lower case
	for _, f := range s.files {
		columns := columnsOf(f.table)
		if columns == nil || len(s.files) < 2 {
			continue
		}
		own := format.DurationUnits(columns.Reader)
		for _, name := range slices.Sorted(maps.Keys(own)) {
			key := strings.ToLower(name)
			if other, ok := first[key]; !ok {
				first[key] = origin{own[name], f.name()}
			} else if other.unit != own[name] && !warned[key] {
				warned[key] = true
				warnings = append(warnings, fmt.Sprintf("column %s counts %s in %s, and %s in %s; a pattern for the files reads them in one unit",
					name, other.unit, other.file, own[name], f.name()))
			}
		}
	}
	return warnings
}
