package locks

import "strings"

// Kind is a kind of lock. Its value is its rank: a goroutine takes lower ones first.
type Kind uint8

// The kinds.
const (
	RecoveringSegment Kind = iota
	Recovering
	Rewriting
	Superseding
	Deferring
	Changing
	Replacing
	Compacting
	Schema
	Appending
	Committing
	Name
	Guarding
	Naming
	Storing
)

// Subject says what the locks of a kind are on.
type Subject string

// The subjects.
const (
	OfName    Subject = "name"    // the stored name of a table
	OfTable   Subject = "table"   // the id of a table
	OfPiece   Subject = "piece"   // the id of a piece
	OfCluster Subject = "cluster" // ""
)

// Manager says which nodes have the locks of a kind in their Table.
type Manager string

// The managers.
const (
	EachNode  Manager = "each node"
	Leader    Manager = "leader"
	OneMember Manager = "one member" // which one depends on the lock
)

// Traits describes a Kind.
type Traits struct {
	Name    string // that of the constant
	Word    string // what users see
	Subject Subject
	Manager Manager
	// TimesOut says whether lock_timeout ends a wait. The other locks are held only for a moment, or
	// only by background work.
	TimesOut bool

	prefix string // nodes send it before the subject, so it must not change
}

// kinds is the table of all kinds. No prefix can clash with a name, which is UTF-8. The locks of
// RecoveringSegment are never sent.
var kinds = [...]Traits{
	RecoveringSegment: {"RecoveringSegment", "segment recovery", OfPiece, EachNode, false, "\xffrecovering "},
	Recovering:        {"Recovering", "recovery", OfTable, OneMember, false, "\xffrecovering "},
	Rewriting:         {"Rewriting", "rewrite", OfTable, Leader, true, "\xffrewriting "},
	Superseding:       {"Superseding", "replace", OfName, EachNode, true, "\xffsuperseding "},
	Deferring:         {"Deferring", "insert", OfName, EachNode, true, "\xffdeferring "},
	Changing:          {"Changing", "change", OfName, EachNode, true, "\xffchanging "},
	Replacing:         {"Replacing", "write", OfName, Leader, true, "\xffreplacing "},
	Compacting:        {"Compacting", "merge", OfName, EachNode, true, "\xffmerging "},
	Schema:            {"Schema", "schema", OfName, EachNode, true, "\xffschema "},
	Appending:         {"Appending", "append", OfName, EachNode, true, "\xffappending "},
	Committing:        {"Committing", "commit", OfName, Leader, true, "\xffcommitting "},
	Name:              {"Name", "name", OfName, OneMember, false, ""},
	Guarding:          {"Guarding", "catalogue", OfCluster, Leader, false, "\xffguarding "},
	Naming:            {"Naming", "catch-up", OfName, Leader, false, "\xffnaming "},
	Storing:           {"Storing", "store", OfPiece, EachNode, false, "\xffstoring "},
}

// Traits returns the row of k in the table of kinds. The caller must not change it.
func (k Kind) Traits() *Traits { return &kinds[k] }

// Of returns the exclusive lock of the kind k on a subject.
func (k Kind) Of(subject string) Lock { return Lock{Kind: k, Subject: subject} }

// Shared is Of for a lock that any number of callers may hold at a time.
func (k Kind) Shared(subject string) Lock { return Lock{Kind: k, Subject: subject, Shared: true} }

// Lock names a lock, and says how it is held.
type Lock struct {
	Subject string
	Kind    Kind
	Shared  bool
}

// Key returns the text by which nodes name l to each other. Only exclusive locks are sent.
func (l Lock) Key() string { return kinds[l.Kind].prefix + l.Subject }

// Parse returns the lock with a Key. That of an unknown kind counts as a Name, and so still works.
func Parse(key string) Lock {
	for k := Recovering; int(k) < len(kinds); k++ {
		if subject, ok := strings.CutPrefix(key, kinds[k].prefix); ok && k != Name {
			return k.Of(subject)
		}
	}
	return Name.Of(key)
}
