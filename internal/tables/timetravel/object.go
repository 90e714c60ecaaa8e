package timetravel

import (
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/tables/access"
	"github.com/eau2db/eau2/internal/tables/names"
)

// Object is what a name meant in the definition of a version: a type, sequence, macro, parent table
// or schema.
type Object struct {
	ID         string // see ObjectID; "" if release 0.10 has kept the object
	Name, Text string // both are as they were stored
	Rights     access.Rights
	Columns    []Column // only for a table
	Changed    bool     // the commit that ended the version also dropped or changed the object

	LatestText string // the last Text that the history has for the ID; it is not stored
}

const idPrefix = "id "

// IDColumns returns the columns for a type, sequence or macro that continues the object with an id.
// These are stored as views, and a new definition is a new view. All releases keep its only column,
// and none shows it.
func IDColumns(id string) []column.Field { return []column.Field{{Name: idPrefix + id}} }

// ObjectID returns the id of the object that is stored as a view with a base id and columns. It
// outlasts RENAME, ALTER and UNDROP, and differs after DROP and CREATE. A table has its base id.
func ObjectID(baseID string, columns []column.Field) string {
	if len(columns) == 1 && strings.HasPrefix(columns[0].Name, idPrefix) {
		return columns[0].Name[len(idPrefix):]
	}
	return baseID
}

// Column is a column with an id that outlasts changes of its name and its type.
type Column struct {
	ID   int
	Name string
}

// RenamedColumns compares two definitions of a table, and returns the names in to by the differing
// ones in from. A column that to lacks gets "" if another column of from has its name there.
func RenamedColumns(from, to []Column) map[string]string {
	byID := map[int]string{}
	for _, c := range to {
		byID[c.ID] = c.Name
	}
	renamed, taken := map[string]string{}, map[string]bool{}
	for _, c := range from {
		if name, stays := byID[c.ID]; stays && name != c.Name {
			renamed[c.Name], taken[names.Fold(name)] = name, true
		}
	}
	for _, c := range from {
		if _, stays := byID[c.ID]; !stays && taken[names.Fold(c.Name)] {
			renamed[c.Name] = ""
		}
	}
	return renamed
}

// ColumnsOf returns the columns of a *cluster.Schema, which may be nil. Package storage sets it,
// because these ids are no part of the public API.
var ColumnsOf func(schema any) []Column
