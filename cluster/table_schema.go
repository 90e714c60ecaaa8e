package cluster

import (
	"context"
	"math"
	"slices"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/tables/summary"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// Schema is the definition of a table: its Columns and Keys, whether their constraints are Enforced
// or only declared, the NextIdentity, and for how long rows are retained (Retain, RetainBy).
// A Strict table also enforces its declared types, Checks, ForeignKeys and unique Indexes.
// ClusterBy names the columns of its sort key.
type Schema = storage.Schema

// Column is a column of a Schema. Its ID is never used again in the table. Default is an expression
// in SQL, and Fill is what rows show that are older than the column.
type Column = storage.Column

// UniqueKey is a PRIMARY KEY, a UNIQUE constraint or a unique index, by the names of its Columns.
type UniqueKey = storage.UniqueKey

// Check is a CHECK constraint, whose Condition is an expression in a Dialect of SQL.
type Check = storage.Check

// ForeignKey says that the values of its Columns are among the Referenced ones of a Table.
type ForeignKey = storage.ForeignKey

// Index is the definition of an index that is no UniqueKey. Its Keys are expressions in SQL.
type Index = storage.Index

// Identity says whether a column generates its values.
type Identity = storage.Identity

// The kinds of identity columns.
const (
	NoIdentity        = storage.NoIdentity
	IdentityByDefault = storage.IdentityByDefault // an INSERT may give a value
	IdentityAlways    = storage.IdentityAlways
)

// Schema returns the definition of t. The caller may change it.
func (t *Table) Schema() Schema {
	var s Schema
	if defined := t.definition(); defined != nil {
		s = storage.CloneSchema(*defined)
	}
	if state := t.state(); state != nil {
		s.NextIdentity = state.NextIdentity
	} else {
		s.Columns = columnsOf(s.Columns, t.content.manifest.Columns())
	}
	kinds := t.Kinds()
	for col := range s.Columns {
		c := &s.Columns[col]
		c.Declared = t.decided(col, kinds.At(col))
		if c.Identity != NoIdentity {
			s.NextIdentity = max(s.NextIdentity, t.nextIdentity(col))
		}
	}
	return s
}

// nextIdentity returns the first positive number above the values of a column.
func (t *Table) nextIdentity(col int) int64 {
	key := summary.Key{Name: "next identity", Col: col}
	return summary.Fold(t.summaries(), key, summary.Chunks(t.Chunks()), func(chunks []int) int64 {
		next := int64(1)
		for _, chunk := range chunks {
			if most := t.ChunkStats(chunk, col).Max; most.Valid {
				next = max(next, min(most.Int, math.MaxInt64-1)+1)
			}
		}
		return next
	}, func(a, b int64) int64 { return max(a, b) })
}

// columnsOf returns the columns of a table that is not in the log: fields with the constraints of
// defined, which may be shorter.
func columnsOf(defined []Column, fields []column.Field) []Column {
	all := make([]Column, len(fields))
	copy(all, defined)
	for col, f := range fields {
		c := &all[col]
		c.ID, c.Field, c.Declared, c.Fill = col+1, f, sqltype.Declaration{}, column.Value{}
		storage.SetPredecessor(c, Column{})
	}
	return all
}

// decided returns a declaration that keeps the kind of a column when the rows that have decided it
// are deleted.
func (t *Table) decided(col int, k sqltype.Kind) sqltype.Declaration {
	d := t.Declaration(col)
	switch {
	case t.Fields()[col].Type != column.String:
	case k.IsNested():
		d.Kind = k
	case hasValues(t.statsOf(len(t.pieces()), col)):
		d = sqltype.Declaration{Kind: k, Given: true, Name: d.Name}
	case !d.Given && t.state() == nil:
		d.Kind = sqltype.Kind{Order: d.Order}
	}
	return d
}

// definition returns the schema as it is stored, or nil. The caller must not change it.
func (t *Table) definition() *Schema {
	if state := t.state(); state != nil {
		return state.Schema
	}
	return t.content.manifest.Schema
}

// state returns what the log or a Tx says of t, or nil.
func (t *Table) state() *storage.TableState {
	if t.version == nil {
		return nil
	}
	return t.version.state
}

// schemaVersion counts the ALTERs of a table. state may be nil.
func schemaVersion(state *storage.TableState) uint64 {
	if state == nil {
		return 0
	}
	return state.SchemaVersion
}

// newState returns a state with all rows of t, which the caller may change until a Tx has it.
func (t *Table) newState() *storage.TableState {
	state := &storage.TableState{ID: t.stored.id, View: t.View(), LastColumn: len(t.Fields())}
	if old := t.state(); old != nil {
		*state = *old
	}
	s := t.Schema()
	state.Name, state.Revision, state.NextIdentity, s.NextIdentity = t.name, 0, s.NextIdentity, 0
	if state.Schema == nil || !slices.Equal(s.Columns, state.Schema.Columns) {
		state.Schema = &s
	}
	listed := len(piecesOf(state))
	state.Chunks = slices.Clone(state.Chunks)
	for i, p := range t.pieces()[listed:] {
		if t.version != nil && t.version.irregular[listed+i].piece != nil {
			state.Chunks = append(state.Chunks, t.version.irregular[listed+i].chunks...)
		} else {
			state.Chunks = append(state.Chunks, chunksOf(p, state.Schema)...)
		}
	}
	return state
}

// chunksOf returns the chunks of a piece that has the columns of s.
func chunksOf(p *Table, s *Schema) []storage.Chunk {
	piece := &storage.Piece{ID: p.ID()}
	for _, c := range s.Columns {
		piece.Columns = append(piece.Columns, c.ID)
	}
	return chunksOfPiece(p, piece)
}

func chunksOfPiece(p *Table, piece *storage.Piece) []storage.Chunk {
	chunks := make([]storage.Chunk, p.Chunks())
	for i := range chunks {
		chunks[i] = storage.Chunk{Piece: piece, Index: i}
	}
	return chunks
}

// isConstrained reports whether s says more than the names and types of columns. s may be nil.
func isConstrained(s *Schema) bool {
	return s != nil && (s.Enforced || len(s.Keys) > 0 || staysInLog(s) || storage.NeedsFields(s) ||
		slices.ContainsFunc(s.Columns, func(c Column) bool { return c.NotNull || c.Default != "" || c.Identity != NoIdentity }))
}

// staysInLog reports whether a table must be in the log from the start. There it is found without
// being opened.
func staysInLog(s *Schema) bool {
	return s.Retain != "" || storage.IsExtended(s) || storage.NeedsLog(s)
}

// needsTx reports whether rows can be appended only in a transaction. s may be nil.
func needsTx(s *Schema) bool { return !TakesAppends(s) || s != nil && s.History != "" }

// TakesAppends reports whether new rows are valid whatever other rows there are, so that inserts
// need no write lock. s may be nil. TakesAppends is for package engine.
func TakesAppends(s *Schema) bool {
	if s == nil {
		return true
	}
	isChecked := len(storage.EnforcedKeys(s)) > 0 || storage.ChecksOtherRows(s)
	isIdentity := func(c Column) bool { return c.Identity != NoIdentity }
	return !isChecked && !slices.ContainsFunc(s.Columns, isIdentity)
}

// AppendsNeedTx reports whether each append to the table commits in a transaction, which
// Writer.Commit begins if there is none. That takes the table's write lock for an enforced key, a
// foreign key, a unique index or an identity column, but not for a history.
func (t *Table) AppendsNeedTx() bool { return needsTx(t.definition()) }

// Define gives a new table the constraints, defaults and retention of s, whose columns count by
// their positions. Call it before Commit.
func (w *Writer) Define(s Schema) {
	if w.rights != nil {
		s.Rights = *w.rights
	}
	if s = storage.CloneSchema(s); w.fields == nil && isConstrained(&s) {
		w.schema = &s
	}
}

// Schema returns that of the table to which w appends, or what was defined. It is nil if the table
// has neither constraints nor defaults. The caller must not change it.
func (w *Writer) Schema() *Schema { return w.schema }

// Plain reports whether w appends outside a transaction, and holds no lock while it writes.
func (w *Writer) Plain() bool {
	return w.entry.Of != "" && (w.publisher == entryPublisher{} || w.isBlind)
}

// CheckKeys makes Commit check only these keys, because the new rows cannot violate the others.
func (w *Writer) CheckKeys(keys []UniqueKey) {
	if len(w.keys) > 0 { // else they are only declared
		w.keys = storage.EnforcedKeys(&Schema{Enforced: true, Keys: keys})
	}
}

// KeyCheck returns an error that wraps ErrConstraint if a row of t from the chunk firstChunk on has
// one of the keys of another row.
type KeyCheck func(ctx context.Context, t *Table, firstChunk int, keys []UniqueKey) error

// SetKeyCheck sets the function that checks each append to a table with enforced keys. Without one,
// these are refused. Call it before the first.
func (n *Node) SetKeyCheck(f KeyCheck) { n.checkKeys = f }

// RowCheck returns an error that wraps ErrConstraint if a row of the strict table t, from the chunk
// firstChunk on, violates its schema. ctx has the transaction that has appended the rows. For a
// plain append there is none, and t has only the new rows.
type RowCheck func(ctx context.Context, t *Table, firstChunk int) error

// SetRowCheck is SetKeyCheck for what else a strict table enforces.
func (n *Node) SetRowCheck(f RowCheck) { n.checkRows = f }

// checkNotNull returns an error if the rows of a manifest have a NULL where w allows none.
func (w *Writer) checkNotNull(m *storage.Manifest) error {
	for col := 0; w.schema != nil && w.schema.Enforced && col < min(len(w.schema.Columns), len(m.Fields)); col++ {
		if w.schema.Columns[col].NotNull && slices.ContainsFunc(m.Stats[col], func(s column.Stats) bool { return s.Nulls > 0 }) {
			return sqlstate.Errorf(sqlstate.NotNullViolation,
				"%w: column %s of %s is NOT NULL, and a row has no value for it", ErrConstraint, m.Fields[col].Name, w.name)
		}
	}
	return nil
}
