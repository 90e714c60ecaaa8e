package storage

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/tables/access"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// Schema is the definition of a table: its columns and constraints.
type Schema struct {
	Columns []Column
	Keys    []UniqueKey
	// Enforced means that rows must obey NotNull and Keys. Otherwise these are only declared.
	Enforced bool
	// NextIdentity is the least value that an identity column may generate.
	NextIdentity int64
	// Retain is an interval such as "30 days", or "". Rows are deleted when the time in the column
	// RetainBy is older. The zone of that may follow, as in "6 hours in zone America/Denver".
	Retain, RetainBy string

	// Strict means that values must fit their declared types, and rows the Checks, ForeignKeys and
	// unique Indexes. Other tables have none of these.
	Strict      bool
	Checks      []Check
	ForeignKeys []ForeignKey
	Indexes     []Index
	Comment     string

	// The rest is stored as schemaFields.

	Materialized Materialized
	// History is an interval such as "7 days" for which earlier versions are kept, or "".
	History string
	Rights  access.Rights `json:",omitzero"` // a view has rights, too
	// ClusterBy has the names of the columns by which runs of rows are sorted.
	ClusterBy []string `json:",omitempty"`
}

// Materialized makes a table a materialized view, unless it is the zero value.
type Materialized struct {
	Query       string // stored as the text of a view
	Unpopulated bool   // the view cannot be read until it is refreshed
}

// Check is a CHECK constraint.
type Check struct {
	Name               string
	Dialect, Condition string // an expression in SQL
}

// ForeignKey is a FOREIGN KEY constraint.
type ForeignKey struct {
	Name                 string
	Columns              []string
	Table                string   // the referenced table
	Referenced           []string // the columns of a key there
	OnDelete, OnUpdate   string   // such as CASCADE, or "" for NO ACTION
	Deferrable, Deferred bool
}

// Index is an index that is no UniqueKey. Only its definition is stored.
type Index struct {
	Name, Dialect string
	Keys          []string // expressions in SQL
	Where         string   // a condition, or ""
	Unique        bool
	Method        string // the word after USING, such as "hash"; "" for btree
}

// Column is a column of a Schema.
type Column struct {
	ID int // ids count from 1 and are never reused; 0 in a column being added
	column.Field
	Declared sqltype.Declaration
	NotNull  bool
	Default  string // an expression in SQL, or ""
	Identity Identity
	Fill     column.Value // what rows show that are older than the column

	// IdentityStart is the value with which an identity column begins and restarts. Less than 2
	// means 1.
	IdentityStart int64
	Comment       string

	firstID int // the ID before the first change of the type, or 0
}

// Identity says whether a column generates its values.
type Identity uint8

// The kinds of identity columns.
const (
	NoIdentity        Identity = iota
	IdentityByDefault          // an INSERT may give a value
	IdentityAlways
)

// UniqueKey is a PRIMARY KEY, a UNIQUE constraint or a unique index.
type UniqueKey struct {
	Name      string // may be ""
	Columns   []string
	Primary   bool
	Unchecked bool // the key is only declared, even if the schema is Enforced
	IsIndex   bool // CREATE UNIQUE INDEX has made it; only a Strict table remembers that
}

// EnforcedKeys returns the keys that rows must obey.
func EnforcedKeys(s *Schema) []UniqueKey {
	return slices.DeleteFunc(slices.Clone(s.Keys), func(k UniqueKey) bool { return k.Unchecked || !s.Enforced })
}

// CloneSchema returns a copy of s that may be changed.
func CloneSchema(s Schema) Schema {
	s.Columns, s.Keys = slices.Clone(s.Columns), slices.Clone(s.Keys)
	s.ClusterBy = slices.Clone(s.ClusterBy)
	for i := range s.Keys {
		s.Keys[i].Columns = slices.Clone(s.Keys[i].Columns)
	}
	s.Checks, s.ForeignKeys, s.Indexes = slices.Clone(s.Checks), slices.Clone(s.ForeignKeys), slices.Clone(s.Indexes)
	for i := range s.ForeignKeys {
		k := &s.ForeignKeys[i]
		k.Columns, k.Referenced = slices.Clone(k.Columns), slices.Clone(k.Referenced)
	}
	for i := range s.Indexes {
		s.Indexes[i].Keys = slices.Clone(s.Indexes[i].Keys)
	}
	return s
}

// IsExtended reports whether s is strict or has comments, which releases without a replicated log
// cannot read.
func IsExtended(s *Schema) bool {
	return s.Strict || s.Comment != "" || slices.ContainsFunc(s.Columns, func(c Column) bool { return c.Comment != "" })
}

// ChecksRows reports whether new rows may violate more than the keys and NOT NULL of s, which may
// be nil.
func ChecksRows(s *Schema) bool {
	if s == nil || !s.Strict {
		return false
	}
	isTyped := func(c Column) bool { return c.Declared.Name != "" || !c.Declared.Kind.IsPlain() }
	return len(s.Checks) > 0 || ChecksOtherRows(s) || slices.ContainsFunc(s.Columns, isTyped)
}

// ChecksOtherRows is ChecksRows for what depends on other rows: foreign keys and unique indexes.
func ChecksOtherRows(s *Schema) bool {
	if s == nil || !s.Strict {
		return false
	}
	return len(s.ForeignKeys) > 0 || slices.ContainsFunc(s.Indexes, func(x Index) bool { return x.Unique })
}
