package storage

import (
	"reflect"
	"testing"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/sqltype"
)

var (
	detailedFields = []column.Field{{Name: "f", Type: column.Float}, {Name: "n", Type: column.Int}, {Name: "at", Type: column.String}}
	detailed       = []sqltype.Declaration{
		{Kind: sqltype.Float32.Type().Kind}, {Name: "smallint"}, {Kind: sqltype.WithZone.Type().Kind, Given: true},
	}
)

func TestManifestKeepsDetailsWithoutALaterFrame(t *testing.T) {
	m, err := NewManifest("id", "home", "t", detailedFields, make([]*column.Dict, 3), nil)
	must(t, err)
	m.Declared = detailed
	got, err := ReadManifest(m.Encode())
	must(t, err)
	if got.Name != "t" || !reflect.DeepEqual(got.Declared, detailed) || got.Typed() {
		t.Errorf("got %+v", got)
	}
}

func TestRecordKeepsDetails(t *testing.T) {
	for chunks := range 2 {
		e := newTable("t", chunks)
		e.New.Schema = &Schema{}
		for col, f := range detailedFields {
			e.New.Schema.Columns = append(e.New.Schema.Columns, Column{ID: col + 1, Field: f, Declared: detailed[col]})
		}
		next, _, err := apply(&State{}, appendRecord(nil, &State{}, []Edit{e}))
		must(t, err)
		if got := next.Tables.Get(e.ID); !reflect.DeepEqual(got.Schema, e.New.Schema) || len(got.Chunks) != chunks {
			t.Errorf("got %+v with %d chunks", got.Schema, len(got.Chunks))
		}
	}
}
