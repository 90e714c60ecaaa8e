package replicate

import (
	"testing"

	"github.com/eau2db/eau2/cluster/internal/storage"
)

func TestImportedForeignKeysKeepTheirParents(t *testing.T) {
	table := func(id, name, parent string) *storage.TableState {
		schema := &storage.Schema{ForeignKeys: []storage.ForeignKey{{Table: parent}}}
		return &storage.TableState{ID: id, Name: name, Schema: schema}
	}
	own := storage.StateOf(table("1", "orders", "buyers"))
	own.Tables.Set("2", table("2", "buyers", "buyers"))
	own.Tables.Set("3", table("3", "items", "orders"))
	var got string
	for _, e := range importing(own, storage.StateOf(table("4", "buyers", "buyers")), "b") {
		got += e.New.Name + ">" + e.New.Schema.ForeignKeys[0].Table + " "
	}
	if want := "orders>buyers@b buyers@b>buyers@b items>orders "; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	if parent := own.Tables.Get("1").Schema.ForeignKeys[0].Table; parent != "buyers" {
		t.Errorf("the node's own state now refers to %s", parent)
	}
}
