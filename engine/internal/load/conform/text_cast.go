package conform

import (
	"fmt"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/eval"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/internal/types/jsontext"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// TextCast reads the texts of a program or a stream for one column, a vector at a time, by the
// session's cast. It is for one goroutine, and a result is valid until the next call of its method.
type TextCast struct {
	caster
	rule       *Rule
	tally      *loss.Tally
	plain      *eval.Evaluator // the strict cast of numbers and booleans; nil for other types
	separators separators
	rest       []int
}

// NewTextCast returns the cast to the type of a column, in a dialect. Its instants are in UTC. It
// counts what it loses in a Tally.
func NewTextCast(bind BindCast, dialect string, to Column, losses *loss.Tally) *TextCast {
	c := &TextCast{rule: NewRule(to), tally: losses}
	c.bindCast, c.dialect, c.zone, c.from, c.to = bind, dialect, to.Zone.Name, textType, to.Type
	c.needsAllParts = true
	if to.Type.Sub == sqltype.Float32 { // the table rounds, and warns
		c.to = sqltype.Type{Storage: column.Float}
	}
	if storage := to.Type.Storage; storage != column.String {
		x := plan.NewColumn(0, "x", textType)
		c.plain = eval.New(plan.TypedCall(function.TryFromText, sqltype.Type{Storage: storage}, x))
	}
	return c
}

// Plain sets the rows of values whose fields are NULL, or numbers and booleans as programs write
// them, and returns the other rows. The table rounds and checks the values. Plain rewrites a field
// such as 2.500 if the column has shown that points separate thousands.
func (c *TextCast) Plain(fields, values *vector.Vec) (rest []int) {
	c.castPlain(fields, values)
	to := &c.to
	mayShowSeparator := len(c.rest) > 0 || to.Storage == column.Float && !c.separators.HasPoint
	isNumber := to.Storage == column.Int || to.Storage == column.Float || to.RoundsDigits()
	if isNumber && mayShowSeparator && c.rewrite(fields.Str) {
		c.castPlain(fields, values)
	}
	return c.rest
}

func (c *TextCast) castPlain(fields, values *vector.Vec) {
	var cast *vector.Vec
	if c.plain != nil {
		cast, _ = c.plain.Eval(vector.NewBatch(fields.Len(), []*vector.Vec{fields})) // it gives NULLs instead
		copy(values.Int, cast.Int)
		copy(values.Float, cast.Float)
		copy(values.Bool, cast.Bool)
	}
	isDecimal := c.to.Of == column.Decimal
	c.rest = c.rest[:0]
	for row, s := range fields.Str {
		isTooLong := isDecimal && len(s) > floatDigits
		if fields.IsNull(row) {
			values.Set(row, column.Null(values.Type))
		} else if cast == nil || cast.IsNull(row) || isTooLong {
			c.rest = append(c.rest, row)
		} else if values.Type == column.Float && cast.Float[row] == 0 && function.Underflows(s) {
			c.rest = append(c.rest, row)
		}
	}
}

// All casts texts as the session does. They are misfits if that would only pass them on.
func (c *TextCast) All(texts []string) []readoptions.Converted {
	if len(texts) == 0 || !hasOwnTexts(c.to) {
		return slices.Repeat([]readoptions.Converted{{Misfit: true}}, len(texts))
	}
	results := c.castTexts(texts)
	for i, text := range texts {
		r, given := &results[i], column.StringValue(text)
		switch isJSON := c.hasParts() && jsontext.Valid(text); {
		case r.Misfit:
		case isJSON, c.to.Of == column.Time && !c.to.Has(text) && c.to.Has(r.Value.Str):
			r.Value, _ = c.rule.AdmitValue(given, textType, c.tally) // the cast does not say what it drops
		case r.Effect == readoptions.RoundedPart:
			c.rule.count(c.tally, []Verdict{{Reason: RoundedPart, Value: given}})
		case r.Effect == readoptions.Rounded:
			c.tally.Add(c, loss.Loss{
				Column: c.rule.Name, Effect: "its type has rounded", Example: fmt.Sprintf("'%.40s'", text),
				Advice: "a CAST to that type does so without a warning", Rows: 1,
			})
		}
	}
	return results
}

// TakeGuess returns a field that can be read with both decimal separators, if others have shown the
// comma, and forgets it. It returns "" if there is none.
func (c *TextCast) TakeGuess() (field string) {
	if s := &c.separators; s.HasComma {
		field, s.unclear = s.unclear, ""
	}
	return field
}

// rewrite makes plain numbers of the fields that can be read with both separators, if points
// separate thousands. It leaves those that fail, so that an error is about what was written.
func (c *TextCast) rewrite(fields []string) (changed bool) {
	unclear := c.separators.learn(fields)
	if c.separators.HasPoint || !c.separators.hasThousands {
		return false
	}
	var pairs []string
	for _, row := range unclear {
		a, _ := sqltype.ParseAmount(fields[row], ',')
		pairs = append(pairs, fields[row], string(a.Append(nil)))
	}
	results := c.castTexts(pairs)
	for i, row := range unclear {
		if !results[2*i].Misfit && !results[2*i+1].Misfit {
			fields[row], changed = pairs[2*i+1], true
		}
	}
	return changed
}

// separators follows the decimal separator of a column whose rows cannot be read twice.
type separators struct {
	sqltype.Separators
	hasThousands bool   // in some amount, a point can only separate thousands
	unclear      string // an amount that can be read with both, or ""
}

// learn notes what the next fields show, and returns those that can be read with both separators.
func (s *separators) learn(fields []string) (unclear []int) {
	hasCommas := s.HasComma || slices.ContainsFunc(fields, func(f string) bool { return strings.Contains(f, ",") })
	for row, field := range fields {
		if !hasCommas && !s.mayLearnFrom(field) {
			continue
		}
		a, ok := sqltype.ParseAmount(field, 0)
		if !ok {
			continue
		}
		s.Add(&a)
		if a.Point == ',' && s.HasComma {
			digits := strings.TrimFunc(field, func(r rune) bool { return r < '0' || r > '9' })
			s.hasThousands = s.hasThousands || strings.Contains(digits, ".")
		}
		if a.Unclear {
			unclear = append(unclear, row)
		}
	}
	if unclear != nil {
		s.unclear = strings.Clone(fields[unclear[0]])
	}
	return unclear
}

// mayLearnFrom is a fast test for a field without commas that may change s.
func (s *separators) mayLearnFrom(field string) bool {
	if s.HasPoint {
		return false
	}
	at := strings.IndexByte(field, '.')
	beginsWithGroup := 0 < at && at <= len("-999") && field[0] != '0'
	isLikeThousands := beginsWithGroup && at == len(field)-len(".000")
	return at >= 0 && !(isLikeThousands && s.unclear != "")
}
