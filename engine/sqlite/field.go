package sqlite

import (
	"math"
	"strings"

	"github.com/ncruces/go-sqlite3"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/foreign"
	"github.com/eau2db/eau2/engine/internal/pg/pgtype"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/internal/types/times"
)

// field converts the values of one column in a scan.
type field struct {
	attribute
	out     *column.Builder
	losses  *loss.Tally
	allText bool // the user has asked for numbers as text
}

const keepAsText = "ATTACH … (ALL_VARCHAR) reads all values as text"

// add converts column i of a row, and returns the length of its text.
func (f *field) add(row *sqlite3.Stmt, i int) (bytes int) {
	switch class := row.ColumnType(i); {
	case class == sqlite3.NULL:
		f.out.AppendNull()
	case f.typ.Storage == column.String:
		text := textOf(row, i, class)
		if class < sqlite3.TEXT && !f.allText {
			f.lose("text was taken for the number in", text, "the column has values of several types")
		}
		f.out.AppendString(text)
		return len(text)
	case class == sqlite3.INTEGER && f.addInt(row.ColumnInt64(i)):
	case class == sqlite3.FLOAT && f.addFloat(row.ColumnFloat(i)):
	case class == sqlite3.TEXT && f.addWord(textOf(row, i, class)):
	default:
		f.lose("NULL was taken for", textOf(row, i, class), "the column is "+f.typ.Storage.String()+", and "+keepAsText)
		f.out.AppendNull()
	}
	return 0
}

// textOf returns a value as a string, which is valid until the next use of the row.
func textOf(row *sqlite3.Stmt, i int, class sqlite3.Datatype) string {
	if class == sqlite3.BLOB {
		return foreign.View(row.ColumnRawBlob(i))
	}
	if class == sqlite3.FLOAT && !math.IsInf(row.ColumnFloat(i), 0) {
		return column.FormatFloat(row.ColumnFloat(i)) // keeps all digits
	}
	return foreign.View(row.ColumnRawText(i))
}

// addInt, addFloat and addWord report whether the value fits the column.
func (f *field) addInt(n int64) bool {
	switch {
	case f.typ.Storage == column.Int:
		f.out.AppendInt(n)
	case f.typ.Storage == column.Float:
		if x := float64(n); x == 1<<63 || int64(x) != n {
			f.lose("the nearest double was taken for", column.IntValue(n).String(), keepAsText)
		}
		f.out.AppendFloat(float64(n))
	case n == 0, n == 1:
		f.out.AppendBool(n == 1)
	default:
		return false
	}
	return true
}

func (f *field) addFloat(x float64) bool {
	if f.typ.Storage == column.Float && !math.IsInf(x, 0) {
		f.out.AppendFloat(x)
		return true
	}
	return isInt(x) && f.addInt(int64(x))
}

func isInt(x float64) bool { return x == math.Trunc(x) && math.Abs(x) < 1<<63 }

func (f *field) addWord(text string) bool {
	value, ok := pgtype.ParseBool(text)
	if ok = ok && f.typ.Storage == column.Bool; ok {
		f.out.AppendBool(value)
	}
	return ok
}

func (f *field) lose(effect, example, advice string) {
	foreign.Lose(f.losses, f.name, effect, strings.ToValidUTF8(times.Quote(example), "?"), advice)
}
