package cluster

import (
	"slices"
	"testing"

	"github.com/eau2db/eau2/cluster/internal/locks"
	"github.com/eau2db/eau2/cluster/internal/storage"
)

func TestWhichCommitsConflictWithAReader(t *testing.T) {
	var change storage.Effect
	appended := storage.Effect{KeepsOrder: true, Appended: 1}
	expired := storage.Effect{KeepsOrder: true, Expired: storage.RowRanges{{Hi: 1}}}
	reading := func(e storage.Effect, id string) storage.Effect {
		e.Reads = []string{id}
		return e
	}
	after := func(v readVersion, effects ...storage.Effect) readVersion {
		for _, effect := range effects {
			e := storage.Edit{New: &storage.TableState{Version: v.version + 1}, Effect: effect}
			e.ApplyEffect(v.state)
			v.state, v.version = e.New, e.New.Version
		}
		return v
	}
	for name, c := range map[string]struct {
		later           []storage.Effect
		changed, skewed bool
	}{
		"nothing":                      {},
		"appends and retention":        {later: []storage.Effect{appended, expired, appended}},
		"a change between appends":     {later: []storage.Effect{appended, change, appended}, changed: true},
		"an append from another table": {later: []storage.Effect{reading(appended, "other")}},
		"an append from the target":    {later: []storage.Effect{reading(appended, "target"), appended}, skewed: true},
		"an append from many tables":   {later: []storage.Effect{reading(appended, storage.AnyTable)}, skewed: true},
		"a change from the target":     {later: []storage.Effect{reading(change, "target"), change}, changed: true, skewed: true},
	} {
		outsideLog := readVersion{id: "t"}
		for _, read := range []readVersion{outsideLog, after(outsideLog, change, reading(appended, "target"))} {
			now := after(read, c.later...)
			changed, skewed := read.isChangedIn(now), read.isSkewedIn(now, map[string]bool{"target": true})
			if changed != c.changed || skewed != c.skewed {
				t.Errorf("%s after version %d: changed %v, skewed %v", name, read.version, changed, skewed)
			}
		}
	}
}

func TestWhichDefinitionsLoseATail(t *testing.T) {
	a, b := Column{ID: 1}, Column{ID: 2}
	for name, c := range map[string]struct {
		next  []Column
		loses bool
	}{
		"NOT NULL":           {next: []Column{a, {ID: 2, NotNull: true}}},
		"a new column":       {next: []Column{a, b, {ID: 3}}},
		"a dropped column":   {[]Column{a}, true},
		"another type":       {[]Column{a, {ID: 3}}, true},
		"a volatile default": {[]Column{a, b, {ID: 3, Default: "UUID()"}}, true},
	} {
		if losesTail(&Schema{Columns: []Column{a, b}}, &Schema{Columns: c.next}) != c.loses {
			t.Errorf("%s: want %v", name, c.loses)
		}
	}
}

func TestWhichWaitsHaveATimeLimit(t *testing.T) {
	for _, c := range []struct {
		locked   []string
		deferred string
		kind     locks.Kind
		limited  bool
	}{
		{kind: locks.Replacing},
		{locked: []string{"u"}, kind: locks.Replacing, limited: true},
		{locked: []string{"t"}, deferred: "t", kind: locks.Replacing},
		{locked: []string{"t"}, kind: locks.Schema},
		{locked: []string{"t", "u"}, kind: locks.Schema, limited: true},
		{locked: []string{"t", "u"}, kind: locks.Committing},
	} {
		tx := &Tx{locked: c.locked, deferred: c.deferred}
		for _, name := range c.locked {
			tx.locks.Add(locks.Changing.Of(name), func() {})
		}
		if tx.mayDeadlock(c.kind.Of("t")) != c.limited {
			t.Errorf("%+v does not hold", c)
		}
	}
}

func TestExpiredRowsCountLiveRowsFromTheEnd(t *testing.T) {
	piece, first := &storage.Piece{ID: "p"}, new(storage.Deletions).With([]int32{2})
	before := []storage.Chunk{{Piece: piece}, {Piece: piece, Index: 1, Deleted: first}, {Piece: piece, Index: 2}}
	left := []storage.Chunk{{Piece: piece, Index: 1, Deleted: first.With([]int32{0, 3})}, before[2]}
	three := func(int) int { return 3 }
	got, ok := expiredRows(before, three, left)
	if want := (storage.RowRanges{{Lo: 3, Hi: 4}, {Lo: 5, Hi: 9}}); !ok || !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
	slices.Reverse(left)
	if _, ok := expiredRows(before, three, left); ok {
		t.Error("another order counts as a deletion")
	}
}
