package backup

import (
	"context"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/internal/tables/loaded"
	"github.com/eau2db/eau2/internal/tables/names"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// Table is one version of a table or of another object, as it is stored; see cluster.Table. A
// backup first reads the dictionaries and then the arrays, in their order.
type Table interface {
	View() string
	Schema() cluster.Schema
	Logged() bool
	LoadedFiles() loaded.Files
	Declared() []sqltype.Declaration
	Fields() []column.Field
	Chunks() int
	Dict(ctx context.Context, col int) (*column.Dict, error)
	Column(ctx context.Context, chunk, col int) (*column.Array, error)
	Release() error
}

// Includes reports whether backups have the object with a stored name.
func Includes(name string) bool { return !names.IsTemp(names.SchemaOf(name)) }

// Object is a table, a view or another object of the catalogue in a backup. Each has a Schema.
type Object struct {
	catalog.Object
	Chunks []Chunk
	Loaded loaded.Files
	Damage error // why a table of a BACKUP TO cannot be opened, or nil
}

// Chunk is some rows of a table.
type Chunk struct {
	Rows  int
	files []storedColumn // indexed by column
}

func newObject(name, text string) Object {
	return Object{Object: catalog.Object{Name: name, Text: text, Schema: new(cluster.Schema)}}
}

// definitionOf returns t as an Object without chunks.
func definitionOf(name string, t Table) Object {
	o, fields := newObject(name, t.View()), t.Fields()
	*o.Schema, o.Loaded = t.Schema(), t.LoadedFiles()
	if len(o.Schema.Columns) != len(fields) { // an older node sends no schema
		o.Schema.Columns = make([]cluster.Column, len(fields))
		declared := t.Declared()
		for col := range min(len(declared), len(fields)) {
			o.Schema.Columns[col].Declared = declared[col]
		}
	}
	for col, f := range fields {
		c := &o.Schema.Columns[col]
		c.ID, c.Field, c.Fill = col+1, f, column.Value{} // the chunks have all values
	}
	return o
}

// IsTable reports whether o has rows of its own.
func (o Object) IsTable() bool { return o.Text == "" }

// Fields returns the columns of o.
func (o Object) Fields() []column.Field {
	fields := make([]column.Field, len(o.Schema.Columns))
	for col, c := range o.Schema.Columns {
		fields[col] = c.Field
	}
	return fields
}

// Kind returns a word such as "view" or "sequence".
func (o Object) Kind() string {
	kind, _ := names.KindOf(o.Name)
	if kind == names.Table && !o.IsTable() {
		return "view"
	} else if catalog.IsMaterialized(o.Schema) {
		return "materialized view"
	}
	return kind.String()
}

// String returns the kind and the name of o, for messages.
func (o Object) String() string { return o.Kind() + " " + names.Show(o.Name) }

// Size returns the number of the rows of o, and the size of their files.
func (o Object) Size() (rows, bytes int64) {
	for _, c := range o.Chunks {
		rows += int64(c.Rows)
		for _, s := range c.files {
			bytes += s.size + s.deletions.size
		}
	}
	return rows, bytes
}

func (o Object) isValid() bool {
	if !o.IsTable() {
		return Includes(o.Name) && len(o.Chunks) == 0
	}
	return Includes(o.Name) && names.Table.Has(o.Name) && (len(o.Schema.Columns) > 0 || len(o.Chunks) == 0)
}
