package timetravel

import (
	"crypto/rand"
	"encoding/json"
	"slices"
	"strings"
)

// Loss has the dependents that a commit dropped with a table, or with some of its columns or keys.
// The version that ended keeps it among its objects, as JSON.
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

// lossPrefix begins no stored name.
const lossPrefix = "\x1floss "

// Object returns l with a name and an id of its own, so that no other Loss hides it.
func (l Loss) Object() Object {
	text, _ := json.Marshal(l) // its types cannot fail
	id := rand.Text()
	return Object{ID: id, Name: lossPrefix + id, Text: string(text)}
}

// Losses returns those among the objects of a version, newest first.
func Losses(objects []Object) (all []Loss, _ error) {
	for _, o := range slices.Backward(objects) {
		var l Loss
		if !strings.HasPrefix(o.Name, lossPrefix) {
			continue
		} else if err := json.Unmarshal([]byte(o.Text), &l); err != nil {
			return nil, err
		}
		for _, d := range l.Dependents {
			for i, needed := range d.Needs {
				d.Needs[i].LatestText = needed.Text
			}
		}
		all = append(all, l)
	}
	return all, nil
}

// MissingColumns returns the columns of from whose ids to lacks.
func MissingColumns(from, to []Column) []Column {
	stays := map[int]bool{}
	for _, c := range to {
		stays[c.ID] = true
	}
	return slices.DeleteFunc(slices.Clone(from), func(c Column) bool { return stays[c.ID] })
}
