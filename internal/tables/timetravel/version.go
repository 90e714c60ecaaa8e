package timetravel

import (
	"time"

	"github.com/eau2db/eau2/internal/tables/names"
)

// Version is a table between two commits that changed it.
type Version struct {
	Number      uint64    // ascends in a table, and among the tables that have a name in turn
	Name        string    // the stored name that the table had
	User        string    // who made it, as SHOW HISTORY says; "" if that is not known
	Time, Until time.Time // the times of the two commits, in UTC; Until is zero for the present version
	Rows        int64
	Deleted     int64 // rows of the version before that lost values; a patch counts whole chunks

	// These are not stored:
	TableID string
	Table   string // the stored name that the table has now
	Thinned bool   // the next versions were discarded, so this one stands for them
}

// IsDropped reports whether the table of v is dropped by now.
func (v Version) IsDropped() bool { return names.Dropped.Has(v.Table) }

// EndedBy reports whether v was no longer current at a time.
func (v Version) EndedBy(t time.Time) bool { return !v.Until.IsZero() && !v.Until.After(t) }

// FormatTime returns t as a TIMESTAMP.
func FormatTime(t time.Time) string { return t.UTC().Format(time.DateTime + ".999999") }
