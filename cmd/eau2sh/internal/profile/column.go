package profile

import (
	"fmt"
	"math"
	"strings"
	"unicode/utf8"

	"github.com/eau2db/eau2/engine"
)

// Rows is the part of *engine.Rows that a profile reads.
type Rows interface {
	Columns() []engine.Column
	Kind(i int) engine.Kind
	LogicalType(i int) string
	Next() bool
	Value(i int) engine.Value
}

// Column describes a column of a table or result.
type Column struct {
	Name string `json:"name"`
	Type string `json:"type"` // logical
	Role Role   `json:"role"`
}

// Role says how the values of a column are aligned, drawn and profiled.
type Role string

// The roles. Amounts are numbers, but codes such as 00123 are text.
const (
	RoleNumber Role = "number"
	RoleTime   Role = "time"
	RoleBool   Role = "bool"
	RoleText   Role = "text"
)

// ColumnOf describes column i.
func ColumnOf(rows Rows, i int) Column {
	c := Column{rows.Columns()[i].Name, rows.LogicalType(i), RoleText}
	switch t, k := rows.Columns()[i].Type, rows.Kind(i); {
	case t == engine.Int || t == engine.Float || k == engine.Amount:
		c.Role = RoleNumber
	case k.IsTime():
		c.Role = RoleTime
	case t == engine.Bool:
		c.Role = RoleBool
	}
	return c
}

// Scale returns the digits after the point of a logical type that is a DECIMAL, and otherwise 0.
func Scale(logicalType string) int {
	scale := 0
	if !strings.HasSuffix(logicalType, "]") { // a list of decimals is text
		fmt.Sscanf(logicalType, "DECIMAL(%d,%d)", new(int), &scale)
	}
	return scale
}

// Formatter returns a function that gives the text of a value of a logical type, for people.
// Decimals get trailing zeros, so that their points line up.
func Formatter(logicalType string) func(engine.Value) string {
	scale := Scale(logicalType)
	return func(v engine.Value) string {
		text := v.String()
		if v.Type != engine.Float || strings.Contains(text, "e") {
			return text
		}
		if whole, fraction, found := strings.Cut(text, "."); (found || v.Str != "") && len(fraction) < scale {
			text = whole + "." + fraction + strings.Repeat("0", scale-len(fraction))
		}
		return text
	}
}

// Number returns a value as a number, and NaN for NULL.
func Number(v engine.Value) float64 {
	switch {
	case !v.Valid:
		return math.NaN()
	case v.Float != 0:
		return v.Float
	}
	return float64(v.Int)
}

// Shorten cuts a text after limit bytes, and marks the cut.
func Shorten(text string, limit int) string {
	if len(text) <= limit {
		return text
	}
	for back := 1; back < utf8.UTFMax && !utf8.RuneStart(text[limit]); back++ {
		limit--
	}
	return text[:limit] + "…"
}
