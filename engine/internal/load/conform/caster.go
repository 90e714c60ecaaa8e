package conform

import (
	"slices"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/eval"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/lower"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

// BindCast returns the CAST or TRY_CAST of column 0, in a dialect and a time zone.
type BindCast func(dialect, zone string, from, to sqltype.Type, try bool) (plan.Expr, error)

var textType = sqltype.Type{Storage: column.String}

// textIn returns the type of texts whose dates have an order of day and month.
func textIn(order times.Order) sqltype.Type {
	return sqltype.Type{Storage: column.String, Kind: sqltype.Kind{Order: order}}
}

// caster computes the cast of a session, a vector at a time, and says in which rows that fails or
// loses something. It is for one goroutine.
type caster struct {
	bindCast      BindCast
	dialect, zone string
	from, to      sqltype.Type
	format        string // a format of STRPTIME that takes the place of the cast, or ""
	// writesOffsets gives instants their offsets, so that the zone does not apply to them twice.
	writesOffsets bool
	// needsAllParts makes a misfit of a nested value in which a part would be NULL.
	needsAllParts bool

	cast   *eval.Evaluator // nil until a value needs it
	number *eval.Evaluator // the FLOAT of an amount; nil for other types
	losses loss.Tally
	casts  []readoptions.Converted
}

// hasParts reports whether the type is a list, a struct or a map.
func (c *caster) hasParts() bool { return c.to.IsNested() && !c.to.IsAnyJSON() }

// isParsed reports whether the parsers read the values, and do not only pass their texts on.
func (c *caster) isParsed() bool { return c.to.Storage != column.String || c.to.Of.IsNumber() }

// hasTexts reports whether the values are converted like the fields of a text file.
func (c *caster) hasTexts() bool { return c.from.IsOnly(column.String) }

// bind prepares the cast. That of nested values is no TRY_CAST, which would not tell of lost parts.
func (c *caster) bind() (err error) {
	var x plan.Expr
	if c.format != "" {
		x, err = plan.ApplyNamed("STRPTIME", plan.NewColumn(0, "x", textType), plan.TextConst(c.format))
	} else {
		to := c.to
		if to.Domain == sqltype.Varchar || to.Domain == sqltype.Char { // a load cuts no text
			to = to.Base()
		}
		x, err = c.bindCast(c.dialect, c.zone, c.from, to, !c.hasParts())
	}
	if err == nil && (x.Type() != c.to.Storage || c.to.Of == column.Amount) {
		x, err = plan.Assign(x, c.to)
	}
	if err != nil {
		return err
	}
	if c.writesOffsets && c.hasTexts() && c.to.HasInstants() {
		x = plan.WriteTimes(x, c.zone, 0)
	}
	c.cast = eval.New(lower.Expr(x))
	if c.from.Of == column.Amount {
		c.number = eval.New(lower.Expr(plan.Convert(plan.NewColumn(0, "x", c.from), column.Float)))
	}
	return nil
}

// castTexts is castAll for strings.
func (c *caster) castTexts(texts []string) []readoptions.Converted {
	return c.castAll(&vector.Vec{Type: column.String, Str: texts})
}

// castAll casts values that are not NULL. The results are valid until the next call.
func (c *caster) castAll(v *vector.Vec) []readoptions.Converted {
	c.casts = slices.Grow(c.casts[:0], v.Len())[:v.Len()]
	for i := range c.casts {
		c.casts[i] = c.misfit()
	}
	if v.Len() > 0 && (c.cast != nil || c.bind() == nil) {
		c.castRows(v, 0, v.Len())
	}
	return c.casts
}

func (c *caster) misfit() readoptions.Converted {
	return readoptions.Converted{Value: column.Null(c.to.Storage), Misfit: true}
}

// castRows sets the results of the rows lo to hi that fit. A cast that fails, or loses parts, does
// not say where, so the rows are then halved.
func (c *caster) castRows(v *vector.Vec, lo, hi int) {
	var in vector.Vec
	in.Slice(v, lo, hi)
	b := vector.NewBatch(hi-lo, []*vector.Vec{&in})
	b.Losses = &c.losses
	out, err := c.cast.Eval(b)
	given := &in
	if c.number != nil && err == nil {
		given, err = c.number.Eval(b)
	}
	effect := c.takeEffect()
	if (err != nil || effect != "") && hi-lo > 1 {
		c.castRows(v, lo, (lo+hi)/2)
		c.castRows(v, (lo+hi)/2, hi)
		return
	}
	if err != nil || effect == readoptions.Shortened && c.needsAllParts {
		return
	}
	for i := range hi - lo {
		y := out.Value(i)
		if !y.Valid {
			continue
		}
		if y.Type == column.Bool && c.hasTexts() && areOtherFloats(in.Value(i), y) { // in SoR, 2 is no BOOL
			continue
		}
		y.Str = strings.Clone(c.withoutPadding(y.Str))
		c.casts[lo+i] = readoptions.Converted{Value: y, Effect: effect}
		if effect == "" && c.isRounded(given.Value(i), y) {
			c.casts[lo+i].Effect = readoptions.Rounded
		}
	}
}

// takeEffect returns what the last cast has done to the parts of nested values, or "".
func (c *caster) takeEffect() string {
	lost := c.losses.Take()
	switch {
	case lost == nil || !c.hasParts():
		return ""
	case len(lost) == 1 && lost[0].Effect == loss.PartRounded:
		return readoptions.RoundedPart
	}
	return readoptions.Shortened
}

// withoutPadding cuts off blanks beyond the length of a text, as an INSERT does.
func (c *caster) withoutPadding(s string) string {
	if c.to.Length == 0 {
		return s
	}
	return function.WithoutPadding(s, int64(c.to.Length))
}

// isRounded reports whether the cast has made another number of one, beyond what any FLOAT does.
func (c *caster) isRounded(from, to column.Value) bool {
	switch isText := from.Type == column.String; {
	case isText && c.to.RoundsDigits() && function.AreOtherNumbers(from.Str, to.Str):
		return true
	case c.to.Storage == column.Int, c.to.Of == column.Decimal, c.to.RoundsDigits():
		return areOtherFloats(from, to)
	default:
		return isText && to.Type == column.Float && function.Underflows(from.Str)
	}
}

func areOtherFloats(from, to column.Value) bool {
	x, ok := floatOf(from)
	y, _ := floatOf(to)
	return ok && x != y
}

func floatOf(v column.Value) (x float64, ok bool) {
	switch v.Type {
	case column.Float:
		return v.Float, true
	case column.String:
		x, err := strconv.ParseFloat(v.Str, 64)
		if err != nil {
			a, _ := sqltype.ParseAmount(v.Str, 0)
			x, err = strconv.ParseFloat(a.Plain(), 64)
		}
		return x, err == nil
	}
	return float64(v.Int), true
}

// settleBlob is settle for a BLOB. A text of \x and the digits of all bytes is read as eau2 and
// PostgreSQL write it. DuckDB's \x0012 has three bytes, but it escapes only some, in upper case.
func settleBlob(text string, cast readoptions.Converted) readoptions.Converted {
	bytes := sqltype.BlobOfText(text)
	hex := readoptions.Converted{Value: column.StringValue(bytes)}
	switch {
	case cast.Misfit, bytes == "", cast.Value.Str == text, cast.Value.Str == bytes:
		return hex
	case bytes == text:
		return cast
	}
	isEscaped := bytes[0] < ' ' || bytes[0] > '~' || strings.ContainsAny(bytes[:1], `\'"`)
	if isEscaped && !strings.ContainsAny(text[2:4], "abcdef") {
		hex.Effect = readoptions.Hexadecimal
	}
	return hex
}
