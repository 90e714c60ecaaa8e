package load

import (
	"strconv"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/eval"
	"github.com/eau2db/eau2/engine/internal/lower"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/decimal"
	"github.com/eau2db/eau2/internal/readoptions"
	"github.com/eau2db/eau2/internal/sqltype"
)

// Without an option, an existing table decides on a value that its column could store, but its type
// has not: a strict one refuses it, and another keeps it. The converter asks for the table's own
// condition while the line of the value is known.

// tableCheck computes plan.Misfit for a column.
type tableCheck struct {
	misfit *eval.Evaluator // nil if the table takes all values
	code   string
}

func newTableCheck(t sqltype.Type) *tableCheck {
	misfit, code := plan.Misfit(plan.NewColumn(0, "x", t), t)
	if misfit == nil {
		return &tableCheck{}
	}
	return &tableCheck{eval.New(lower.Expr(misfit)), code}
}

// fails reports whether the type has no such value. An error is left to the commit.
func (t *tableCheck) fails(v column.Value) bool {
	if t.misfit == nil {
		return false
	}
	in := vector.Make(v.Type, 1)
	in.Set(0, v)
	out, err := t.misfit.Eval(vector.NewBatch(1, []*vector.Vec{in}))
	return err == nil && out.Value(0).Bool()
}

// askTable marks the results that the table refuses, or keeps as text.
func (c *converter) askTable(texts []string, results []readoptions.Converted) {
	isStrict := c.Into == readoptions.StrictTable
	isLeftToConformer := c.hasParts() && !c.widens
	if isLeftToConformer || c.isParsed() && !isStrict {
		return
	}
	if c.check == nil {
		c.check = newTableCheck(c.to)
	}
	for i, text := range texts {
		r := &results[i]
		if r.Misfit {
			r.Value = storedNumber(text, c.to.Storage)
			r.Misfit = !r.Value.Valid
		}
		switch {
		case !r.Value.Valid, c.isParsed() && !c.to.Overflows(r.Value):
		case !c.isParsed() && c.passes(r.Value.Str):
		case c.widens || !isStrict && c.check.fails(r.Value):
			r.Effect = c.unreadable()
		case isStrict && c.check.fails(r.Value):
			r.Refusal = c.check.code
		}
	}
}

// unreadable returns the effect for a text that is kept.
func (c *converter) unreadable() string {
	return "cannot be read as " + c.TypeName() + ", so the text stays as it is"
}

// storedNumber returns a plain number as a column stores it, whatever its range, or else NULL.
func storedNumber(text string, storage column.Type) column.Value {
	switch _, _, isNumber := decimal.Parse(text); {
	case !isNumber:
	case storage == column.Int:
		if n, err := strconv.ParseInt(text, 10, 64); err == nil {
			return column.IntValue(n)
		}
	case storage == column.Float:
		if x, err := strconv.ParseFloat(text, 64); err == nil {
			return column.FloatValue(x)
		}
	case storage == column.String:
		return column.StringValue(text)
	}
	return column.Null(storage)
}
