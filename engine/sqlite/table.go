package sqlite

import (
	"context"
	"slices"
	"strings"

	"github.com/ncruces/go-sqlite3"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/foreign"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/internal/sqltext"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

// table is a table or view. It is a foreign.Scanner.
type table struct {
	catalog *catalog
	name    string
	stored  bool // the table is neither a view nor virtual
	columns []attribute
	rows    int64 // an estimate; 0 until it is open
}

// describe sets the columns as they are declared.
func (t *table) describe() error {
	if t.columns != nil {
		return nil
	}
	s, _, err := t.catalog.conn.Prepare("SELECT * FROM " + sqltext.DoubleQuote(t.name))
	if err != nil {
		return err
	}
	for i := range s.ColumnCount() {
		a := newAttribute(s.ColumnName(i), s.ColumnDeclType(i))
		a.noNumbers = a.noNumbers && t.stored
		if t.catalog.allText {
			a.typ, a.inferred = textType, false
		}
		t.columns = append(t.columns, a)
	}
	return s.Close()
}

// open makes t ready for a plan.
func (t *table) open() error {
	if err := t.describe(); err != nil || t.rows > 0 {
		return err
	}
	if err := t.inferTypes(); err != nil {
		return err
	}
	if err := t.widenTypes(); err != nil {
		return err
	}
	t.rows = 100_000
	if t.stored { // the query fails for one WITHOUT ROWID
		_ = t.catalog.each("SELECT max(_rowid_) FROM "+sqltext.DoubleQuote(t.name), func(row *sqlite3.Stmt) bool {
			t.rows = min(max(row.ColumnInt64(0), 1), 1e9)
			return false
		})
	}
	return nil
}

// inferTypes reads the columns whose values decide their types, until all have shown a string.
func (t *table) inferTypes() error {
	var cols []int
	for i, a := range t.columns {
		if a.inferred {
			cols = append(cols, i)
		}
	}
	if cols == nil {
		return nil
	}
	seen := make([]sqlite3.Datatype, len(cols))
	err := t.catalog.each(t.query(foreign.Request{Cols: cols, Limit: -1}), func(row *sqlite3.Stmt) bool {
		for i := range seen {
			if class := row.ColumnType(i); class != sqlite3.NULL && seen[i] < sqlite3.TEXT {
				seen[i] = max(seen[i], class)
			}
		}
		return slices.Min(seen) < sqlite3.TEXT
	})
	for i, col := range cols {
		t.columns[col].infer(seen[i])
	}
	return err
}

func (t *table) Schema() (s sqltype.Schema, rows int64) {
	for _, a := range t.columns {
		s.Add(a.name, a.typ)
	}
	return s, t.rows
}

func (t *table) IsUntyped(col int) bool { return t.columns[col].untyped }

func (t *table) TimeUnit(int) times.Unit { return 0 }

func (t *table) Condition(c foreign.Cond) (sql string, exact bool) {
	return t.columns[c.Col].condition(c, t.catalog.utf8), false // a LIMIT ends the scan anyway
}

func (t *table) query(r foreign.Request) string {
	list := make([]string, len(r.Cols))
	for i, col := range r.Cols {
		list[i] = "t." + sqltext.DoubleQuote(t.columns[col].name) // SQLite never takes a qualified name for a string
	}
	return "SELECT " + strings.Join(list, ", ") + " FROM " + sqltext.DoubleQuote(t.name) + " t" + r.Clauses()
}

func (t *table) Count(ctx context.Context, limit int64) (rows int64, err error) {
	source := sqltext.DoubleQuote(t.name) + foreign.Request{Limit: limit}.Clauses()
	query := "SELECT count(*) FROM (SELECT 1 FROM " + source + ")"
	err = t.catalog.do(ctx, func() error {
		return t.catalog.each(query, func(row *sqlite3.Stmt) bool {
			rows = row.ColumnInt64(0)
			return false
		})
	})
	return rows, err
}

func (t *table) Scan(ctx context.Context, r foreign.Request, emit foreign.Emit) error {
	var s *sqlite3.Stmt
	err := t.catalog.do(ctx, func() (err error) {
		s, _, err = t.catalog.conn.Prepare(t.query(r))
		return err
	})
	if err != nil {
		return err
	}
	defer t.catalog.do(ctx, s.Close)
	fields := make([]field, len(r.Cols))
	for i, col := range r.Cols {
		a := t.columns[col]
		fields[i] = field{a, column.NewBuilder(a.typ.Storage, nil), loss.From(ctx), t.catalog.allText}
		fields[i].out.Brief()
	}
	for number, more := 0, true; more && err == nil; number++ {
		err = t.catalog.do(ctx, func() error {
			more = readChunk(s, fields, number)
			return s.Err()
		})
		if rows := fields[0].out.Len(); err == nil && rows > 0 {
			arrays := make([]*column.Array, len(fields))
			for i := range fields {
				arrays[i] = fields[i].out.Lend()
			}
			err = emit(number, rows, arrays)
		}
	}
	return err
}

// readChunk reads the rows of the chunk with a number, and reports whether more may follow.
func readChunk(s *sqlite3.Stmt, fields []field, number int) bool {
	for rows, bytes := 0, 0; !foreign.ChunkIsFull(number, rows, bytes); rows++ {
		if s.Err() != nil || !s.Step() {
			return false
		}
		for i := range fields {
			bytes += 8 + fields[i].add(s, i)
		}
	}
	return true
}
