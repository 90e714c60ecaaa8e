package storage

import (
	"fmt"
	"maps"
	"testing"

	"github.com/eau2db/eau2/internal/tables/loaded"
	"github.com/eau2db/eau2/internal/tables/timetravel"
)

func TestRecordsAndVersionsHaveOnlyTheChangesOfLoadedFiles(t *testing.T) {
	table := newTable("t", 1).New
	s, want := StateOf(table), map[uint64]map[string]loaded.File{}
	for i := range 200 {
		next := *table
		next.Revision++
		next.Loaded.Set(fmt.Sprint("/inbox/", i), loaded.File{Version: loaded.Version{Size: 9, Modified: -1}, Rows: 3})
		if i%7 == 6 {
			next.Loaded.Delete(fmt.Sprint("/inbox/", i/2))
		}
		e := Edit{ID: table.ID, Old: table, New: &next}
		want[next.Revision] = maps.Collect(next.Loaded.All())
		err := e.AddVersion(timetravel.Version{Name: "t", Number: uint64(i + 1)}, nil)
		record := EncodeEdits([]Edit{e})
		if err != nil || len(record) > 300 {
			t.Fatalf("commit %d has %d bytes: %v", i, len(record), err)
		}
		if s, _, err = apply(s, record); err != nil {
			t.Fatal(err)
		}
		table = s.Tables.Get(table.ID)
	}
	s, err := DecodeState(s.Encode())
	if err != nil {
		t.Fatal(err)
	}
	table = s.Tables.Get(table.ID)
	for revision, files := range want {
		state := table
		if revision != table.Revision {
			state, err = table.Earlier(revision)
		}
		if err != nil || !maps.Equal(maps.Collect(state.Loaded.All()), files) {
			t.Fatalf("revision %d has other files: %v", revision, err)
		}
	}
	drop := EncodeEdits([]Edit{{ID: table.ID, Old: table, New: table.Ended(nil)}})
	if s, _, err = apply(s, drop); err != nil || len(drop) > 300 || s.Tables.Get(table.ID).Loaded.Len() > 0 {
		t.Errorf("a drop of %d bytes: %v", len(drop), err)
	}
}
