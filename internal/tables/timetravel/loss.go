package timetravel

import "slices"

// Loss has the dependents that a commit dropped with a table, or with some of its columns or keys.
// The version that ended keeps it among its objects.
type Loss struct {
	Columns    []Column // the columns that the table lost
	Dependents []Dependent
}

// Dependent is a dropped view or materialized view, or a table that lost a foreign key.
type Dependent struct {
	Object
	Schema     []byte   // see package schemacodec
	ForeignKey bool     // Schema has only the lost key
	Needs      []Object // what its names meant; for a foreign key, the parent
}

// Losses returns the readable ones among the objects of a version, newest first, and an error if
// there are others. Package storage sets it.
var Losses func(objects []Object) ([]Loss, error)

// MissingColumns returns the columns of from whose ids to lacks.
func MissingColumns(from, to []Column) []Column {
	stays := map[int]bool{}
	for _, c := range to {
		stays[c.ID] = true
	}
	return slices.DeleteFunc(slices.Clone(from), func(c Column) bool { return stays[c.ID] })
}
