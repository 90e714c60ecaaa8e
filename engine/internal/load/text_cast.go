package load

import (
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/eval"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/readoptions"
	"github.com/eau2db/eau2/internal/sqltype"
)

// TextCast casts the fields of one column of a stream, a vector at a time, as those of a file are
// cast. It is for one goroutine, and a result is valid until the next call of its method.
type TextCast struct {
	all        *converter
	plain      *eval.Evaluator // the strict cast of numbers and booleans; nil for other types
	separators separators
	rest       []int
}

// NewTextCast returns the cast to the type of a column in a dialect and a zone. Its instants are in
// UTC.
func NewTextCast(bind BindCast, dialect, zone string, to sqltype.Type) *TextCast {
	casts := readoptions.Casts{Dialect: dialect, Zone: zone, Into: readoptions.NewTable, HasPolicy: true}
	c := &TextCast{all: &converter{Casts: casts, bindCast: bind, from: textType, to: to}}
	if to.Storage != column.String {
		x := plan.NewColumn(0, "x", textType)
		c.plain = eval.New(plan.TypedCall(function.TryFromText, sqltype.Type{Storage: to.Storage}, x))
	}
	return c
}

// Plain sets the rows of values whose fields are NULL, or numbers and booleans as programs write
// them, and returns the other rows. The table rounds and checks the values. Plain rewrites a field
// such as 2.500 if the column has shown only decimal commas.
func (c *TextCast) Plain(fields, values *vector.Vec) (rest []int) {
	c.castPlain(fields, values)
	to := &c.all.to
	mayShowSeparator := len(c.rest) > 0 || to.Storage == column.Float && !c.separators.hasPoint
	isNumber := to.Storage == column.Int || to.Storage == column.Float || to.RoundsDigits()
	if isNumber && mayShowSeparator && c.separators.rewrite(fields.Str) {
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
	isDecimal := c.all.to.Of == column.Decimal
	c.rest = c.rest[:0]
	for row, s := range fields.Str {
		if fields.IsNull(row) {
			values.Set(row, column.Null(values.Type))
		} else if cast == nil || cast.IsNull(row) || isDecimal && len(s) > floatDigits {
			c.rest = append(c.rest, row)
		}
	}
}

// All casts texts as the session does. They are misfits if that would only pass them on.
func (c *TextCast) All(texts []string) []readoptions.Converted {
	if len(texts) == 0 || !c.all.castsFields() {
		return slices.Repeat([]readoptions.Converted{{Misfit: true}}, len(texts))
	}
	return c.all.castAll(&vector.Vec{Type: column.String, Str: texts})
}

// TakeMisread returns a field that was read with another decimal separator than others have shown
// since, and forgets it. It returns "" if there is none.
func (c *TextCast) TakeMisread() (field string) {
	switch s := &c.separators; {
	case s.hasComma && s.readWithPoint != "":
		field, s.readWithPoint = s.readWithPoint, ""
	case s.hasPoint && s.readWithComma != "":
		field, s.readWithComma = s.readWithComma, ""
	}
	return field
}

// separators follows the decimal separator of a column whose rows cannot be read twice.
type separators struct {
	hasPoint, hasComma           bool   // some amount can be read only with it
	readWithPoint, readWithComma string // an amount that can be read with both, or ""
}

// rewrite notes what the next fields show. If that is the comma, it makes plain numbers of those
// that can be read with both separators, and reports whether there are any.
func (s *separators) rewrite(fields []string) (changed bool) {
	var unclear []int
	hasCommas := s.hasComma || slices.ContainsFunc(fields, func(f string) bool { return strings.Contains(f, ",") })
	for row, field := range fields {
		if !hasCommas && !s.mayLearnFrom(field) {
			continue
		}
		a, ok := sqltype.ParseAmount(field, 0)
		s.hasPoint = s.hasPoint || ok && a.Point == '.'
		s.hasComma = s.hasComma || ok && a.Point == ','
		if ok && a.Unclear {
			unclear = append(unclear, row)
		}
	}
	if unclear == nil {
		return false
	}
	if s.hasPoint || !s.hasComma {
		s.readWithPoint = strings.Clone(fields[unclear[0]])
		return false
	}
	s.readWithComma = strings.Clone(fields[unclear[0]])
	for _, row := range unclear {
		a, _ := sqltype.ParseAmount(fields[row], ',')
		fields[row] = string(a.Append(nil))
	}
	return true
}

// mayLearnFrom is a fast test for a field without commas that may change s.
func (s *separators) mayLearnFrom(field string) bool {
	if s.hasPoint {
		return false
	}
	at := strings.IndexByte(field, '.')
	isLikeThousands := 0 < at && at == len(field)-len(".000") && at <= len("-999") && field[0] != '0'
	return at >= 0 && !(isLikeThousands && s.readWithPoint != "")
}
