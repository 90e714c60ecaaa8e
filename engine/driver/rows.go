package driver

import (
	"cmp"
	"database/sql"
	"database/sql/driver"
	"fmt"
	"io"
	"reflect"
	"strconv"
	"strings"
	"time"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/files/format"
	"github.com/eau2db/eau2/engine/internal/statement"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// rows are the result of a statement.
type rows struct {
	conn      *conn
	from      *engine.Rows
	converted sqltype.Kinds     // the kinds of the columns that the option typed or times converts
	pq        map[int]*pqColumn // the columns that the option pq converts instead
}

func newRows(c *conn, from *engine.Rows) *rows {
	r := &rows{conn: c, from: from}
	if c.from.source.pq {
		r.pq = pqColumns(from)
	}
	for i, k := range statement.Inside.Result(from).Kinds {
		if k.Of != engine.LongDigits && format.TypingOf(c.from.source.times, c.from.source.typed).Converts(k) {
			r.converted.Set(i, k)
		}
	}
	return r
}

var (
	_ driver.RowsColumnTypeDatabaseTypeName = (*rows)(nil)
	_ driver.RowsColumnTypeNullable         = (*rows)(nil)
	_ driver.RowsColumnTypePrecisionScale   = (*rows)(nil)
	_ driver.RowsColumnTypeScanType         = (*rows)(nil)
)

// Columns returns the column names.
func (r *rows) Columns() []string {
	return sqltype.FieldNames(r.from.Columns())
}

// Next puts the next row into dest. It returns io.EOF after the last.
func (r *rows) Next(dest []driver.Value) error {
	if !r.from.Next() {
		return cmp.Or(r.conn.note(r.from.Err()), io.EOF)
	}
	for i := range dest {
		var err error
		if dest[i], err = r.value(i); err != nil {
			return fmt.Errorf("column %s: %w", r.from.Columns()[i].Name, err)
		}
	}
	return nil
}

// value returns column i of the current row.
func (r *rows) value(i int) (_ driver.Value, err error) {
	if r.pq != nil && r.pq[i] != nil {
		return r.pq[i].convert(r.from.Value(i))
	}
	k := r.converted.At(i)
	if k.Of.IsTime() {
		if t, ok := statement.Inside.Instant(r.from, i); ok {
			return t, nil
		}
	}
	v := r.from.Value(i)
	switch {
	case v.Type == engine.Float && v.Str != "" && r.conn.from.source.typed && k.Of == engine.NoKind:
		// A decimal without a fixed scale.
		return v.Str, nil
	case !v.Valid || k.Of == engine.NoKind:
	case k.Of.IsTime():
		return r.from.Time(i)
	case k.Of == engine.Decimal: // a string loses no digit, and other drivers return one, too
		digits := v.Str
		if digits == "" {
			digits = strconv.FormatFloat(v.Float, 'f', -1, 64)
		}
		whole, fraction, _ := strings.Cut(digits, ".")
		return strings.TrimSuffix(whole+"."+fraction+strings.Repeat("0", max(0, int(k.Scale)-len(fraction))), "."), nil
	default:
		dest := reflect.New(scanType(k))
		err = statement.Inside.Scan(r.from, i, dest.Interface())
		if err == nil || k.Of != engine.Interval { // months stay text
			return dest.Elem().Interface(), err
		}
	}
	return v.Any(), nil
}

// scanType returns the type for the values of a time of day, interval, list, struct or map.
func scanType(k sqltype.Kind) reflect.Type {
	switch {
	case k.Of == engine.TimeOfDay:
		return reflect.TypeFor[time.Time]()
	case k.IsList():
		return reflect.TypeFor[[]any]()
	case k.IsNested():
		return reflect.TypeFor[map[string]any]()
	}
	return reflect.TypeFor[time.Duration]()
}

// Close ends the statement if it still runs.
func (r *rows) Close() error { return r.from.Close() }

// ColumnTypeDatabaseTypeName returns BOOL, INT, FLOAT or STRING, or with the option typed the
// logical type.
func (r *rows) ColumnTypeDatabaseTypeName(i int) string {
	if r.conn.from.source.typed {
		return r.logicalType(i)
	}
	return r.from.Columns()[i].Type.String()
}

// logicalType is Rows.LogicalType with the names UUID, BLOB and TIMESTAMPTZ.
func (r *rows) logicalType(i int) string {
	hasOwnName := func(t sqltype.Type) bool { return t.Sub == sqltype.UUID || t.Sub == sqltype.Blob || t.IsInstant() }
	if t := sqltype.TypeOfColumn(r.from, i); t.HasScalar(hasOwnName) {
		return t.FullName()
	}
	return r.from.LogicalType(i)
}

// ColumnTypePrecisionScale returns p and s of a DECIMAL(p, s).
func (r *rows) ColumnTypePrecisionScale(i int) (precision, scale int64, ok bool) {
	t := sqltype.TypeOfColumn(r.from, i)
	isDecimal := t.Of == engine.Decimal || t.Of == engine.LongDigits
	if !isDecimal || t.DeclaredPrecision() == 0 {
		return 0, 0, false
	}
	return int64(t.DeclaredPrecision()), int64(t.Scale), true
}

// ColumnTypeNullable reports that every column may have NULLs.
func (r *rows) ColumnTypeNullable(int) (nullable, ok bool) { return true, true }

// ColumnTypeScanType returns a type that takes every value of the column, NULL too.
func (r *rows) ColumnTypeScanType(i int) reflect.Type {
	switch k := r.converted.At(i); {
	case r.pq[i] != nil:
		return reflect.TypeFor[[]byte]()
	case k.Of.IsTime() || k.Of == engine.TimeOfDay:
		return reflect.TypeFor[sql.NullTime]()
	case k.Of == engine.Decimal:
		return reflect.TypeFor[sql.NullString]()
	case k.Of != engine.NoKind:
		return reflect.TypeFor[any]()
	}
	switch r.from.Columns()[i].Type {
	case engine.Bool:
		return reflect.TypeFor[sql.NullBool]()
	case engine.Int:
		return reflect.TypeFor[sql.NullInt64]()
	case engine.Float:
		return reflect.TypeFor[sql.NullFloat64]()
	default:
		return reflect.TypeFor[sql.NullString]()
	}
}
