package storage

import "encoding/json"

// Provisional is a DROP, RENAME or replacement of a table that was made without a majority. It is
// an entry of its own and leaves that of the table alone, so its tombstone undoes it.
type Provisional struct {
	Next  Entry  // what the entry of the table becomes
	Name  string // the name that the table had
	Named Stamp  // the version of that name

	Successor string   // the id of the table that replaces it, if there is one
	Views     []string // ids of the views that used the table
}

// provisionalParent is the Of of a provisional change. No table has that id, so older releases
// pass the entry on like a segment whose table is still to come.
const provisionalParent = "provisional"

// IsProvisional reports whether e is the entry of a provisional change.
func IsProvisional(e Entry) bool { return e.Of == provisionalParent }

// ProvisionalIDs returns the ids of the provisional changes. The caller must not change the map.
func ProvisionalIDs(s *Entries) map[string]struct{} { return SegmentIDs(s, provisionalParent) }

// Entry returns p as an entry with a new id and stamp.
func (p Provisional) Entry(id string, made Stamp) Entry {
	b, _ := json.Marshal(p) // cannot fail for these types
	return Entry{ID: id, Of: provisionalParent, Named: made, Made: made, View: string(b)}
}

// ProvisionalOf reads what Provisional.Entry wrote. A garbled change concerns no table.
func ProvisionalOf(e Entry) (p Provisional) {
	if json.Unmarshal([]byte(e.View), &p) != nil || p.Next.Check() != nil {
		return Provisional{}
	}
	return p
}
