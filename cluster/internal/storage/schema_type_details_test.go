package storage

import (
	"fmt"
	"reflect"
	"testing"

	"github.com/eau2db/eau2/cluster/vfs/vfstest"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/types/sqltype"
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

// oldDetails is the text that earlier formats have for the first two of detailed.
var oldDetails = fmt.Sprintf("%s0\t%s\t\n1\t\tsmallint\n", detailsMark, detailed[0].Details())

func TestDetailsAreReadFromTheNameOfAnOldManifest(t *testing.T) {
	m, err := NewManifest("id", "home", "t"+oldDetails, detailedFields[:2], make([]*column.Dict, 2), nil)
	must(t, err)
	got, err := ReadManifest(m.Encode())
	must(t, err)
	if got.Name != "t" || !reflect.DeepEqual(got.Declared, detailed[:2]) {
		t.Errorf("got %+v", got)
	}
}

func TestDetailsOfAnOldLogRaiseTheFormatWhenTheyBecomeFields(t *testing.T) {
	e := newTable("t", 0)
	e.New.Schema = &Schema{Columns: []Column{{ID: 1, Field: detailedFields[0]}, {ID: 2, Field: detailedFields[1]}}}
	record, steps := EncodeEdits([]Edit{e}), appendSteps(nil, nil, nil, false)
	record = appendPiece(appendCount(record[:len(record)-len(steps)], stepPiece), &Piece{ID: oldDetails})
	disk := vfstest.NewDisk()
	must(t, openDirectory(t, disk).appendToLog(append(record, steps...), 0))

	disk = disk.Clone().Crash(vfstest.Forget, nil)
	d := openDirectory(t, disk)
	d.log.closeFile() // the next commit writes a snapshot
	_, err := d.Commit([]Edit{newTable("u", 0)})
	must(t, err)

	d = openDirectory(t, disk.Clone().Crash(vfstest.Forget, nil))
	if got := declarationsOf(d.State().Tables.Get(e.ID).Schema); !reflect.DeepEqual(got, detailed[:2]) || !d.Tagged() {
		t.Errorf("got %+v in format %d", got, d.format.Load())
	}
}
