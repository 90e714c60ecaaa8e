package source

import (
	"fmt"
	"path/filepath"
	"strings"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/files/format"
	"github.com/eau2db/eau2/engine/internal/files/input"
	"github.com/eau2db/eau2/engine/internal/load"
	"github.com/eau2db/eau2/internal/files/objstore"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/internal/tables/contract"
	"github.com/eau2db/eau2/sor"
)

// fileSet has the text files that a path stands for, or those of them that a query needs.
type fileSet struct {
	path       string
	partitions *format.Partitions
	some       []string     // nil for all files
	among      []string     // all files, if those beyond some count for the types; see openSampled
	all        int          // the number of files, if it is known
	how        *sor.Options // the options for reading the files; may be nil
	sheet      *sheetText   // nil unless a statement has unpacked the file
	pipe       *sor.Input   // see Cache.readPipe; may be nil
	selection  uint64       // the digest of the files of a snapshot, in the cache
}

// fileSetTable is the table that was made from a fileSet.
type fileSetTable struct {
	*cluster.Table
	fileSet
}

// counted returns t, which was made from f, with the number of files if there may be several.
func (f fileSet) counted(t *cluster.Table) Table {
	if f.all == 0 {
		return t
	}
	return &fileSetTable{t, f} // plans compare their tables
}

// Traits adds the number of files to those of the table.
func (t *fileSetTable) Traits() contract.Traits {
	traits := t.Table.Traits()
	traits.Files = t.countFiles
	return traits
}

// countFiles returns how many of the files were read, for EXPLAIN.
func (f fileSet) countFiles([]int) (some, all int) {
	if f.some == nil {
		return f.all, f.all
	}
	return len(f.some), f.all
}

// key returns what tells the files, and how they are read, from all others. For a single file it is
// its absolute path.
func (f fileSet) key() (string, error) {
	if f.path == "-" {
		return f.path + f.options(), nil
	}
	path, err := filepath.Abs(f.path)
	if objstore.Is(f.path) {
		path = f.path
	}
	if f.among != nil {
		path += "\n" // a name that no file has
	}
	return strings.Join(append([]string{path}, f.some...), "\n") + f.options(), err
}

// options returns a string that differs for different options. It is empty for none.
func (f fileSet) options() string {
	if f.how == nil {
		return ""
	}
	return fmt.Sprintf("%+v", *f.how)
}

// writtenOptions is options without what an INSERT adds about its table.
func (f fileSet) writtenOptions() string {
	o := f.loadOptions().Options
	o.SQL.Destination, o.SQL.Insert = nil, readoptions.Insert{}
	if o.SQL.Casts.Types == nil {
		o.SQL.Casts.Dialect, o.SQL.Casts.Zone = "", ""
	}
	return fmt.Sprintf("%+v", o)
}

// name returns the path for messages.
func (f fileSet) name() string { return objstore.Name(f.path) }

func (f fileSet) open() (*sor.Input, error) {
	if f.pipe != nil {
		return f.pipe.Borrow(), nil
	}
	if in := f.sheet.borrow(f.path); in != nil {
		return in, nil
	}
	if f.some == nil {
		return sor.Open(f.path)
	}
	if f.among != nil {
		return f.openSampled()
	}
	return sor.OpenFiles(f.path, f.some)
}

func (f fileSet) loadOptions() (o load.Options) {
	if f.how != nil {
		o.Options = *f.how
	}
	return o
}

func (f fileSet) input() input.Files {
	return input.Files{Name: f.name(), Partitions: f.partitions, Open: f.open}
}
