package sql

import (
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// This file has functions that come from PostgreSQL, and that all dialects have.

// The forms of ENCODE and DECODE with a format.
var (
	encodeBytes = typedFunction{kernel: "ENCODE", params: takes(blobType, stringType), result: stringType}
	decodeBytes = typedFunction{kernel: "DECODE", params: takes(stringType, stringType), result: blobType}
)

func (d *definer) addEncodings() {
	d.class = "string"
	d.add("ENCODE(s) or ENCODE(blob, format)",
		"the bytes of a string, as a BLOB; bytes as text in the format base64, hex or escape",
		binding{bind: (*binder).encodeCall, formulas: []sqlFormula{{"ENCODE(s)", "s::BLOB", nil}}})
	d.typed("CONVERT_FROM(blob, encoding)", "the text that bytes have in UTF8 or LATIN1",
		typedFunction{params: takes(blobType, stringType), result: stringType})
	d.typed("CONVERT_TO(s, encoding)", "the bytes that a text has in UTF8 or LATIN1",
		typedFunction{params: takes(stringType, stringType), result: blobType})
}

func (b *binder) encodeCall(e *ast.Call, sc *scope) (plan.Expr, error) {
	if len(e.Args) == 1 {
		return b.formulaCall(e, sc)
	}
	return encodeBytes.bind(b, e, sc)
}

func (b *binder) decodeCall(e *ast.Call, sc *scope) (plan.Expr, error) {
	if len(e.Args) == 2 {
		return decodeBytes.bind(b, e, sc)
	}
	return decodeForm(b, e.Lo, e.Args, sc)
}

func (d *definer) addHashes() {
	d.class = "system"
	add := func(t sqltype.Type, names ...string) {
		for _, name := range names {
			d.typed("HASH"+name+"EXTENDED(x, seed)", "PostgreSQL's hash of 64 bits",
				typedFunction{kernel: "HASH", params: takes(t, intType), result: intType})
		}
	}
	add(intType, "INT2", "INT4", "INT8")
	add(float32Type, "FLOAT4")
	add(floatType, "FLOAT8")
	add(stringType, "TEXT")
	d.sql("HASHTEXT(s)", "PostgreSQL's hash of 32 bits, as for the key of an advisory lock",
		"XOR(HASHTEXTEXTENDED(s, 0) & 4294967295, 2147483648) - 2147483648")
}

func (d *definer) addIntervals() {
	d.class = "date"
	interval := sqltype.Interval.Type()
	var parts []parameter
	for _, name := range []string{"years", "months", "weeks", "days", "hours", "mins"} {
		parts = append(parts, parameter{intType, name, column.IntValue(0)})
	}
	d.typed("MAKE_INTERVAL(years, months, weeks, days, hours, mins, secs)",
		"an interval of these parts, which are 0 by default and may be named: days => 3",
		typedFunction{params: append(parts, parameter{floatType, "secs", column.FloatValue(0)}), result: interval})
	justify := typedFunction{params: takes(interval), result: interval}
	d.typed("JUSTIFY_HOURS(interval)", "the interval with a day for each 24 hours", justify)
	d.typed("JUSTIFY_DAYS(interval)", "the interval with a month for each 30 days", justify)
	d.typed("JUSTIFY_INTERVAL(interval)", "JUSTIFY_HOURS and JUSTIFY_DAYS, with one sign for all parts", justify)
}

// countingNulls defines NUM_NULLS, or with negate NUM_NONNULLS.
func countingNulls(negate bool) binding {
	const mostArguments = 100 // PostgreSQL has the same limit
	as := withArgs(1, mostArguments, func(b *binder, e *ast.Call, sc *scope) (plan.Expr, error) {
		args, err := b.exprs(e.Args, sc)
		var sum plan.Expr = plan.IntConst(0)
		for i := 0; i < len(args) && err == nil; i++ {
			sum, err = plan.NewCall("+", sum, plan.Convert(&plan.IsNull{X: args[i], Negate: negate}, column.Int))
		}
		return sum, err
	})
	as.domain = sqltype.Integer
	return as
}
