package storage

import (
	"slices"
	"testing"
	"time"

	"github.com/eau2db/eau2/internal/tables/timetravel"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// addingVersion returns the edit that adds a version with the next number.
func addingVersion(t *testing.T, old *TableState, v timetravel.Version, objects ...timetravel.Object) Edit {
	e := Edit{ID: old.ID, Old: old, New: new(*old)}
	e.New.Revision++
	v.Name, v.Number = old.Name, HistoryOf(old).Present.Number+1
	must(t, e.AddVersion(v, objects))
	return e
}

func TestThinningKeepsMinutesAndLargeChanges(t *testing.T) {
	type change struct{ added, deleted int64 }
	start, hours := time.Date(2024, 1, 1, 0, 0, 0, 0, time.UTC), testsize.Of(1, 2, 24)
	mistakes := map[int]change{70: {added: 5000}, 72: {added: 3000}, 75: {deleted: 40}, 2000: {20, 20}}
	for second := 3000; second < 3000+routineChanges+10; second++ {
		mistakes[second] = change{added: alwaysLarge}
	}
	for _, routine := range []change{{added: 1}, {added: 1000}, {1, 1}} {
		table, rows := newTable("t", 1).New, int64(0)
		for second := range 3600 * hours {
			c, isMistake := mistakes[second]
			if !isMistake {
				c = routine
			}
			rows += c.added - c.deleted
			at := start.Add(time.Duration(second) * time.Second)
			table = addingVersion(t, table, timetravel.Version{Time: at, Rows: rows, Deleted: c.deleted}).New
			if second%300 == 299 {
				thinned, err := table.Thinned(table.History.Surplus(100, 100))
				must(t, err)
				table.History = thinned
			}
		}
		for second := range 3600 * hours {
			_, beforeMistake := mistakes[second+1]
			if (beforeMistake || second%60 == 0) && table.RevisionOf(uint64(second+1)) == 0 {
				t.Errorf("%+v: the version of second %d is gone", routine, second)
			}
		}
		if kept := table.History.Len(); kept > (60+routineChanges)*hours+2*len(mistakes) {
			t.Errorf("%+v: %d versions in %d hours", routine, kept, hours)
		}
	}
}

func TestUsersOutliveSnapshotsAndTheRecordsOfANodeWithoutThem(t *testing.T) {
	blind := newTable("t", 1).New // as a release has it that skips tagUsers
	s := StateOf(blind)
	for i, user := range []string{"ann", "bo", "", "cy"} {
		v := timetravel.Version{Time: time.Unix(int64(i), 0)}
		e := addingVersion(t, blind, v)
		blind = e.New
		if user != "" {
			v.User = user
			e = addingVersion(t, s.Tables.Get(blind.ID), v)
		}
		next, _, err := apply(s, EncodeEdits([]Edit{e}))
		must(t, err)
		s, err = DecodeState(next.Encode())
		must(t, err)
	}
	var got []string
	for v := range s.Tables.Get(blind.ID).History.Versions {
		got = append(got, v.User)
	}
	if !slices.Equal(got, []string{"cy", "", "bo", "ann"}) {
		t.Errorf("the users are %q", got)
	}
}

func TestThinningKeepsTheFirstAndTheLastTextOfAnObject(t *testing.T) {
	table := newTable("t", 1).New
	for i, text := range []string{"", "", "first", "second", "last", "", ""} {
		var objects []timetravel.Object
		if text != "" {
			objects = append(objects, timetravel.Object{ID: "1", Name: "s", Text: text})
		}
		table = addingVersion(t, table, timetravel.Version{Time: time.Unix(int64(i), 0)}, objects...).New
	}
	h, err := table.Thinned(table.History.Surplus(0, 0))
	must(t, err)
	if o := h.ObjectsOf(1, nil)[0]; h.Len() != 2 || o.Text != "first" || o.LatestText != "last" {
		t.Errorf("%d versions are left, and the oldest has %+v", h.Len(), o)
	}
}

func TestRoutineUpdatesHideNoDelete(t *testing.T) {
	const mistake = 30 // the second, and the number of the version before it
	table, rows := newTable("t", 1).New, int64(50_000)
	for second := range 600 {
		v := timetravel.Version{Time: time.Unix(int64(second), 0), Deleted: 25_000}
		if second == mistake {
			rows -= v.Deleted
		}
		v.Rows = rows
		table = addingVersion(t, table, v).New
		if second%200 == 199 {
			thinned, err := table.Thinned(table.History.Surplus(0, 0))
			must(t, err)
			table.History = thinned
		}
	}
	if kept := table.History.Len(); table.RevisionOf(mistake) == 0 || kept != 10+2 {
		t.Errorf("%d versions are left, want one a minute, and two around the DELETE", kept)
	}
}
