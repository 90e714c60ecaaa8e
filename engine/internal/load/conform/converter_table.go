package conform

import (
	"slices"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/eval"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/lower"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/internal/types/decimal"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/sor"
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

// failing returns those of some results whose values the type has not. An error is left to the
// commit.
func (t *tableCheck) failing(results []readoptions.Converted, among []int) []int {
	if t.misfit == nil {
		return nil
	}
	in := vector.Make(results[among[0]].Value.Type, len(among))
	for row, i := range among {
		in.Set(row, results[i].Value)
	}
	out, err := t.misfit.Eval(vector.NewBatch(len(among), []*vector.Vec{in}))
	failing := among[:0]
	for row := 0; err == nil && row < len(among); row++ {
		if out.Value(row).Bool() {
			failing = append(failing, among[row])
		}
	}
	return failing
}

// outsideOfType returns the results that a strict table refuses, and those that are no JSON for a
// column that widens.
func (c *Converter) outsideOfType(results []readoptions.Converted) []int {
	var open []int
	for i := range results {
		if c.mayBeOutside(results[i].Value) {
			open = append(open, i)
		}
	}
	if open == nil || c.widens && !c.HasPolicy {
		return open
	}
	if c.check == nil {
		c.check = newTableCheck(c.to)
	}
	return c.check.failing(results, open)
}

func (c *Converter) mayBeOutside(v column.Value) bool {
	switch {
	case !v.Valid || v.Type == column.Bool:
		return false
	case c.isParsed():
		return c.to.Overflows(v)
	}
	return c.passes != nil && !c.passes(v.Str)
}

// dropRefused makes misfits of the results that the session's cast has let pass, but that a strict
// table refuses. An option says what becomes of these.
func (c *Converter) dropRefused(results []readoptions.Converted) {
	if c.Into != readoptions.StrictTable || !c.HasPolicy {
		return
	}
	for _, i := range c.outsideOfType(results) {
		results[i] = c.misfit()
	}
}

// askTable marks the results that the table refuses, or keeps as text.
func (c *Converter) askTable(texts []string, results []readoptions.Converted) {
	isStrict := c.Into == readoptions.StrictTable
	isLeftToConformer := c.hasParts() && !c.widens
	if isLeftToConformer || c.isParsed() && !isStrict {
		return
	}
	for i, text := range texts {
		if r := &results[i]; r.Misfit {
			r.Value = storedNumber(text, c.to.Storage)
			r.Misfit = !r.Value.Valid
		}
	}
	for _, i := range c.outsideOfType(results) {
		if isStrict && !c.widens {
			results[i].Refusal = c.check.code
		} else {
			results[i].Effect = c.unreadable()
		}
	}
}

// ChecksAllTexts reports whether a strict table is sure to take what c lets pass. Dates and digits
// may still change in the conformer.
func (c *Converter) ChecksAllTexts() bool {
	isNested, mayChange := c.widens || c.hasParts(), c.to.Of.IsTime() || c.isParsed()
	isScreened := c.Into == readoptions.StrictTable && c.passes != nil
	return isScreened && !isNested && !mayChange
}

// IsFromPath reports whether the path of a file gives the values of a column.
func IsFromPath(so *sor.Options, name string) bool {
	isIt := func(f column.Field) bool { return strings.EqualFold(f.Name, name) }
	return strings.EqualFold(name, so.FileColumn) || slices.ContainsFunc(so.FileFields, isIt)
}

// unreadable returns the effect for a text that is kept.
func (c *Converter) unreadable() string {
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
