package frame

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"math/big"
	"slices"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/goapi/govalue"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/decimal"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// Places returns the types that a query asks of its n parameters.
type Places func(ctx context.Context, text string, n int) ([]sqltype.Type, error)

// Inline returns the text of q with its values in place of its parameters. A time.Time is written
// for its place, in a session with a zone. If places is nil, it is always a TIMESTAMP.
func (q *Query) Inline(ctx context.Context, places Places, zone string) (string, error) {
	n := 0
	text, err := q.spell(ctx, func(govalue.Argument) string {
		n++
		return fmt.Sprint("$", n)
	})
	if n == 0 || err != nil {
		return text, err
	}
	types := slices.Repeat([]sqltype.Type{sqltype.Unknown}, n)
	if places != nil {
		if types, err = places(ctx, text, n); err != nil {
			return "", err
		}
	}
	return q.spell(ctx, func(a govalue.Argument) string {
		place := types[0]
		types = types[1:]
		return timeLiteral(a, place, zone)
	})
}

// timeLiteral returns the literal that means what a time.Time means in a place of some type.
func timeLiteral(a govalue.Argument, place sqltype.Type, zone string) string {
	if place.IsInstant() {
		return "TIMESTAMPTZ " + stringLiteral(a.Value.Str+"+00")
	}
	if place.Of == column.Date || place.Of == column.Time {
		if v, k, ok := a.As(place, zone, func(string) {}); ok {
			return typeName(k.Type()) + " " + stringLiteral(v.Str)
		}
	}
	return "TIMESTAMP " + stringLiteral(a.Value.Str)
}

func (q *Query) spell(ctx context.Context, goTime func(govalue.Argument) string) (string, error) {
	s := speller{q.Dialect, goTime}
	return q.Dialect.Inline(q.Text, q.Args, func(a syntax.Arg, at syntax.Place) (string, error) {
		if a.Code == nil {
			return s.argument(a, at), nil
		} else if rows, ok := a.Code.Value.(*sql.GoRows); ok {
			return s.rows(ctx, rows)
		}
		return "", sqlstate.Errorf(sqlstate.FeatureNotSupported, "SQL: %s has no text in SQL", a.Code.What)
	})
}

// speller writes values as the literals of a dialect.
type speller struct {
	dialect syntax.Dialect
	goTime  func(govalue.Argument) string // writes a time.Time
}

func (s speller) argument(a syntax.Arg, at syntax.Place) string {
	isSeveral := a.List != nil || a.Set != nil
	if !isSeveral {
		text := s.scalar(a.Argument())
		if at == syntax.AsKey && a.Value.Type != column.String {
			return "COALESCE(" + text + ", NULL)"
		} else if at == syntax.AfterIn {
			return "(" + text + ")"
		}
		return text
	}
	var values []string
	for i := range a.List {
		values = append(values, s.scalar(a.Argument().Element(i)))
	}
	if a.Set != nil {
		for n := range a.Set.All() {
			values = append(values, number(n))
		}
	}
	const none = "SELECT NULL WHERE FALSE"
	text := strings.Join(values, ", ")
	switch at {
	case syntax.AfterIn:
		return "(" + cmp.Or(text, none) + ")"
	case syntax.AloneInIn:
		return cmp.Or(text, none)
	case syntax.WithinIn:
		return text
	}
	return "[" + text + "]"
}

// scalar returns the literal of a value with its type.
func (s speller) scalar(a govalue.Argument) string {
	v, t := a.Value, sqltype.NewType(a.Value.Type, a.Kind)
	switch {
	case !v.Valid:
		return "NULL"
	case a.IsDuration():
		return "INTERVAL '" + big.NewRat(v.Int, int64(time.Second)).FloatString(6) + " seconds'"
	case v.Type == column.Float && (t.Of == column.Decimal || v.Str != ""):
		n, _, _ := decimal.Parse(v.String())
		scale := max(n.Scale(), decimal.DisplayScale(v.Str))
		return fmt.Sprintf("CAST('%s' AS DECIMAL(%d, %d))", v.String(), max(1, max(0, n.Magnitude())+scale), scale)
	case v.Type != column.String:
	case a.IsBytes() && needsEscapes(v.Str) && !json.Valid([]byte(v.Str)):
		t = sqltype.Blob.Type()
	case t.Of == column.Timestamp && !t.IsInstant():
		return s.goTime(a)
	case t.Of.IsTime():
		return typeName(t) + " " + stringLiteral(v.Str)
	case !t.IsPlain():
		return "CAST(" + s.stored(v, t) + " AS " + typeName(t) + ")"
	}
	return s.stored(v, t)
}

// stored returns a literal that a cast to t makes v of.
func (s speller) stored(v column.Value, t sqltype.Type) string {
	switch {
	case !v.Valid:
		return "NULL"
	case t.Sub == sqltype.Blob:
		return fmt.Sprintf("FROM_HEX('%x')", v.Str)
	case v.Type == column.String:
		return stringLiteral(v.Str)
	}
	text := v.String()
	looksDecimal := v.Type == column.Float && v.Str == "" && !strings.ContainsAny(text, "eE")
	if looksDecimal && s.dialect.Rules().DecimalLiterals {
		text += "e0"
	}
	if text[0] == '-' { // after another minus it would begin a comment
		return "(" + text + ")"
	}
	return text
}

// rows returns a subquery with the rows of a program.
func (s speller) rows(ctx context.Context, rows *sql.GoRows) (string, error) {
	width := len(rows.Schema.Columns)
	values, hasValues := slices.Repeat([]string{"NULL"}, width), make([]bool, width)
	var ids, casts, tuples []string
	err := rows.ScanAll(ctx, func(b *vector.Batch) error {
		for row := range b.Len() {
			for i := range values {
				v := b.Col(i).Value(row)
				values[i], hasValues[i] = s.stored(v, rows.Schema.Type(i)), hasValues[i] || v.Valid
			}
			tuples = append(tuples, idList(values))
		}
		return nil
	})
	for i := range width {
		ids = append(ids, fmt.Sprint("c", i+1))
		operand := "NULL" // a column of NULLs is a BOOL, which few types take
		if hasValues[i] {
			operand = ids[i]
		}
		casts = append(casts, "CAST("+operand+" AS "+typeName(rows.Schema.Type(i))+") AS "+ids[i])
	}
	limit := ""
	if tuples == nil {
		tuples, limit = []string{idList(values)}, " LIMIT 0"
	}
	from := "(VALUES " + strings.Join(tuples, ", ") + ") v" + idList(ids)
	return "(SELECT " + strings.Join(casts, ", ") + " FROM " + from + limit + ")", err
}

// typeName returns a name that means t in all dialects, as INT and FLOAT do not.
func typeName(t sqltype.Type) string {
	switch {
	case t.IsList():
		return typeName(t.Elem()) + "[]"
	case t.IsMap():
		return "MAP(" + typeName(t.KeyType()) + ", " + typeName(t.Elem()) + ")"
	case t.IsStruct():
		var members []string
		for _, m := range t.Members() {
			members = append(members, quote(m.Name)+" "+typeName(m.Type))
		}
		return "STRUCT" + idList(members)
	case t.Sub == sqltype.Float32:
		return "REAL"
	case t.IsUnknown():
		return "STRING"
	}
	name := t.DeclaredText(syntax.Name)
	switch name {
	case "INT":
		return "BIGINT"
	case "FLOAT":
		return "DOUBLE"
	}
	return name
}

// isEscaped reports whether a dialect or a terminal might change a character of a string.
func isEscaped(r rune) bool { return r == '\\' || r == utf8.RuneError || unicode.IsControl(r) }

func needsEscapes(s string) bool { return strings.ContainsFunc(s, isEscaped) }

// stringLiteral is syntax.QuoteString with only printable characters.
func stringLiteral(s string) string {
	if !needsEscapes(s) {
		return syntax.QuoteString(s)
	}
	text := []byte("E'")
	for _, c := range []byte(s) {
		if c == '\\' || c == '\'' {
			text = append(text, c, c)
		} else if c < ' ' || c > '~' {
			text = fmt.Appendf(text, `\x%02x`, c)
		} else {
			text = append(text, c)
		}
	}
	return string(text) + "'"
}
