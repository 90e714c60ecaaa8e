package storage

import (
	"cmp"
	"errors"
	"fmt"
	"unicode/utf8"
)

// Stamp is a logical time: the value of a Lamport counter, and the node that counted. A process
// never makes the same Stamp twice. A node may, after a full disk or from an old copy of its
// directory, so a Stamp does not identify rows: an Origin does.
type Stamp struct {
	Count uint64
	Node  string // id
}

// Compare orders stamps. A stamp is greater than all that its node knew when it made the stamp.
func (s Stamp) Compare(t Stamp) int {
	return cmp.Or(cmp.Compare(s.Count, t.Count), cmp.Compare(s.Node, t.Node))
}

// Entry is what the catalogue knows of a table.
type Entry struct {
	ID      string // the table's id, which is never used again
	Dropped bool   // the entry is a tombstone, and the fields below are zero

	Name  string // the given name; the table may have another, see the package documentation
	Named Stamp  // the version of the name

	// These fields are the same in all versions.
	Made     Stamp  // the time of creation; the oldest table keeps its name
	Home     string // id of the node that stores the manifest
	Maker    string // name of the node that made the table, for NAME@MAKER
	Replicas int

	// Of is set for a segment: rows that were appended to the table with this id. A segment has
	// no name. A provisional change has an Of that no table has.
	Of string
	// From is set for a segment that has the rows of earlier ones, made by the same node. Their
	// Made.Count is between From and its own, and its Origin says which they are.
	From uint64

	Replaces string // id of the table that this one replaced under its name; or ""
	// View is the query of a view, which is a table without rows. Other entries may have a Mark.
	View string
}

// Limits of the fields of an entry. Check compares them.
const (
	MaxID       = 64  // bytes of the id of a table, node or cluster
	MaxMaker    = 128 // bytes of the name of a node
	MaxName     = 4096
	MaxView     = 1 << 17
	maxCount    = 1 << 62 // a stamp must always have a greater one
	maxReplicas = 1 << 20
)

// Merge returns an entry with all that a and b say of one table. The package documentation has the
// rules.
func Merge(a, b Entry) Entry {
	if a.Dropped || b.Dropped {
		return Entry{ID: a.ID, Dropped: true}
	}
	e := a
	if cmp.Or(b.Named.Compare(a.Named), cmp.Compare(b.Name, a.Name)) > 0 {
		e.Name, e.Named = b.Name, b.Named
	}
	if compareImmutable(b, a) > 0 {
		e.Made, e.Home, e.Maker, e.Replicas, e.Of, e.From = b.Made, b.Home, b.Maker, b.Replicas, b.Of, b.From
		e.Replaces, e.View = b.Replaces, b.View
	}
	return e
}

func compareImmutable(a, b Entry) int {
	return cmp.Or(a.Made.Compare(b.Made), cmp.Compare(a.Home, b.Home), cmp.Compare(a.Maker, b.Maker),
		cmp.Compare(a.Replicas, b.Replicas), cmp.Compare(a.Of, b.Of), cmp.Compare(a.From, b.From),
		cmp.Compare(a.Replaces, b.Replaces), cmp.Compare(a.View, b.View))
}

// Check returns what is wrong with an entry that came from another node.
func (e Entry) Check() error {
	switch {
	case e.ID == "" || len(e.ID) > MaxID:
		return fmt.Errorf("an id of %d bytes in place of 1 to %d", len(e.ID), MaxID)
	case e.Dropped:
		return nil
	case e.Of != "" && (e.Name != "" || len(e.Of) > MaxID || e.From > e.Made.Count):
		return errors.New("an invalid segment")
	case e.Of == "" && (e.Name == "" || len(e.Name) > MaxName):
		return fmt.Errorf("a name of %d bytes in place of 1 to %d", len(e.Name), MaxName)
	case len(e.Replaces) > MaxID || e.Replaces == e.ID || len(e.View) > MaxView:
		return errors.New("a table that cannot be one")
	case !utf8.ValidString(e.Name) || !utf8.ValidString(e.View):
		return errors.New("a name or a view that is not UTF-8")
	case e.Named.Count > maxCount || e.Made.Count > maxCount:
		return errors.New("a version that is too large")
	case len(e.Named.Node) > MaxID || len(e.Made.Node) > MaxID || len(e.Home) > MaxID || len(e.Maker) > MaxMaker:
		return errors.New("the id or name of a node is too long")
	case e.Replicas < 0 || e.Replicas > maxReplicas:
		return fmt.Errorf("%d replicas", e.Replicas)
	}
	return nil
}

// covers reports whether the merged segment e replaces f, another segment to the same table. Of two
// with the same rows, one covers the other.
func (e *Entry) covers(f *Entry) bool {
	return e.ID != f.ID && e.contains(f) && (f.From == 0 || e.ID < f.ID || !f.contains(e))
}

// contains reports whether the merged segment e has all rows of f. The counts alone decide only for
// segments that a node made without peers, or beside a release without origins.
func (e *Entry) contains(f *Entry) bool {
	if e.Made.Node != f.Made.Node || !SpanOf(*e).Contains(SpanOf(*f)) {
		return false
	}
	whole, part := ParseMark(e.View).Origin(), ParseMark(f.View).Origin()
	return whole == nil || part == nil || RowRanges{}.With(whole.Rows...).ContainsAll(part.Rows)
}

// HasValues reports whether nodes store values for e.
func HasValues(e Entry) bool { return !e.Dropped && !IsSuperseded(e) && !IsProvisional(e) }

// ViewQuery returns the query of a view, or "".
func ViewQuery(e Entry) string {
	if ParseMark(e.View).Kind != "" {
		return ""
	}
	return e.View
}

// IsSupersedable reports whether other nodes may append to the table of e.
func IsSupersedable(e Entry) bool { return e.Named.Count > 0 && e.View == "" }
