package parquet

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
)

// Options say how a Writer lays out its file. The zero value has the defaults.
type Options struct {
	GroupRows  int         // see RowsOfGroup
	GroupBytes int         // a row group also ends when its values take about so much memory
	Level      int         // the level of zstd, from 1 to 22
	Metadata   [][2]string // keys and values for the footer
	FieldIDs   *FieldIDs   // may be nil
}

// OwnKeys is the prefix of the keys in the metadata that describe the types of the columns.
const OwnKeys = creator + "."

// RowsOfGroup returns the number of rows of a full row group. By default it is that of a chunk.
func (o Options) RowsOfGroup() int { return cmp.Or(o.GroupRows, column.ChunkRows) }

// Configure sets the options, before the first Write. It fails if an id is for no field.
func (w *Writer) Configure(o Options) error {
	w.options, w.groupRows = o, o.RowsOfGroup()
	return o.FieldIDs.checkUsed(writeSchema(w.columns, nil, o.FieldIDs).used)
}

// FieldIDs has the id of a field, and those of its parts. The parts of a file are its columns, that
// of a list is "element", and those of a map are "key" and "value".
type FieldIDs struct {
	Auto  bool // all parts are numbered from 0, in the order of the schema
	ID    int
	HasID bool
	parts map[string]*FieldIDs
}

// Add returns the ids of a new part. Upper and lower case are the same in its name.
func (f *FieldIDs) Add(name string) *FieldIDs {
	if f.parts == nil {
		f.parts = map[string]*FieldIDs{}
	}
	f.parts[strings.ToLower(name)] = &FieldIDs{}
	return f.part(name)
}

// part returns the ids of a part, or nil. f may be nil.
func (f *FieldIDs) part(name string) *FieldIDs {
	if f == nil || f.Auto {
		return f
	}
	return f.parts[strings.ToLower(name)]
}

func (f *FieldIDs) checkUsed(used map[*FieldIDs]bool) error {
	if f == nil {
		return nil
	}
	for _, name := range slices.Sorted(maps.Keys(f.parts)) {
		if !used[f.parts[name]] {
			return fmt.Errorf("FIELD_IDS names %s, but the file has no such field", name)
		}
		if err := f.parts[name].checkUsed(used); err != nil {
			return err
		}
	}
	return nil
}

// fieldID writes the id of the current element, if it has one.
func (s *schemaWriter) fieldID(ids *FieldIDs) {
	s.used[ids] = true
	switch {
	case ids == nil:
	case ids.Auto:
		s.int32(9, s.nextID)
		s.nextID++
	case ids.HasID:
		s.int32(9, ids.ID)
	}
}
