package storage

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/collate"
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
	// RetainBy is older.
	Retain, RetainBy string
}

// Column is a column of a Schema.
type Column struct {
	ID int // from 1, and never used again in the table; 0 in a column that is being added
	column.Field
	Declared collate.Declaration
	NotNull  bool
	Default  string // an expression in SQL, or ""
	Identity Identity
	Fill     column.Value // what rows show that are older than the column

	// IdentityStart is the value with which an identity column begins and restarts. Less than 2
	// means 1.
	IdentityStart int64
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
	Unchecked bool // it is only declared, even if the schema is Enforced
}

// EnforcedKeys returns the keys that rows must obey.
func EnforcedKeys(s *Schema) []UniqueKey {
	return slices.DeleteFunc(slices.Clone(s.Keys), func(k UniqueKey) bool { return k.Unchecked || !s.Enforced })
}

// CloneSchema returns a copy of s that may be changed.
func CloneSchema(s Schema) Schema {
	s.Columns, s.Keys = slices.Clone(s.Columns), slices.Clone(s.Keys)
	for i := range s.Keys {
		s.Keys[i].Columns = slices.Clone(s.Keys[i].Columns)
	}
	return s
}
