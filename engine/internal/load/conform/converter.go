package conform

import (
	"cmp"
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
	"github.com/eau2db/eau2/internal/types/jsontext"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
	"github.com/eau2db/eau2/sor"
)

// BindCast returns the CAST or TRY_CAST of column 0, in a dialect and a time zone.
type BindCast func(dialect, zone string, from, to sqltype.Type, try bool) (plan.Expr, error)

var textType = sqltype.Type{Storage: column.String}

// Converter casts the values of a file to the declared type of their column. It implements
// readoptions.Converter.
type Converter struct {
	readoptions.Casts
	bindCast BindCast
	from, to sqltype.Type
	order    times.Order // the option dates
	shown    times.Order // that option, or else the order that the file has shown
	format   string      // the format with which the query will parse the times, or ""

	widens bool // see readoptions.Declared

	domains   *sqltype.Tree
	passes    func(string) bool // see newScreen
	reader    times.Reader
	collector times.Collector

	cast    *eval.Evaluator // nil until a value needs it
	number  *eval.Evaluator // the FLOAT of an amount; nil for other types
	parser  *Converter      // makes ISO times of those in the format of an append; nil without one
	check   *tableCheck     // nil until a value needs it
	losses  loss.Tally
	results []readoptions.Converted
	text    []byte // the strings of respellAll
}

// WithConverters returns o with the hook that casts fields to their declared types.
func WithConverters(bind BindCast, o sor.Options) sor.Options {
	if bind == nil || len(o.SQL.Casts.Types) == 0 {
		return o
	}
	o.SQL.Hooks.NewConverter = func(name string, storage column.Type) readoptions.Converter {
		if c := NewConverter(bind, &o, name, storage); c != nil && c.castsFields() {
			return c
		}
		return nil
	}
	return o
}

// NewConverter returns the converter of texts for a column, or nil if it has no declared type that
// is stored in this way.
func NewConverter(bind BindCast, o *sor.Options, name string, storage column.Type) *Converter {
	declared, ok := o.SQL.Casts.Types[name]
	to := declared.Type()
	if to.Storage != storage {
		to = to.Stored()
	}
	if !ok || to.Storage != storage || bind == nil {
		return nil
	}
	c := &Converter{Casts: o.SQL.Casts, bindCast: bind, from: textType, to: to, domains: sqltype.NewTree(to)}
	c.widens = declared.Widens
	c.HasPolicy = c.HasPolicy || o.OnMismatch != sor.MismatchNull
	if c.Into == readoptions.NewTable && !c.HasPolicy && c.hasParts() {
		c.to = to.Base() // the table has no widths for the parts
	}
	c.order, _ = times.ParseOrder(o.Dates) // commit reports the error
	c.shown = c.order
	if c.Into == readoptions.Query && to.Of == column.Date {
		c.format = o.SQL.DateFormat
	} else if c.Into == readoptions.Query && to.Of == column.Timestamp {
		c.format = o.SQL.TimestampFormat
	}
	if format := c.FormatOf(to.Of); format != "" {
		c.parser = &Converter{bindCast: bind, from: textType, to: textType, format: format}
	}
	c.passes = c.newScreen()
	return c
}

// castsFields reports whether the cast can add to what the parsers know. Casts to text, codes and
// amounts take any text as it is.
func (c *Converter) castsFields() bool {
	if c.to.Of.IsNumber() {
		return c.to.RoundsDigits()
	}
	return c.passes != nil || !c.to.IsOnly(column.String)
}

// checks reports whether a value that the column could store, but its type has not, is a mismatch.
// Otherwise the table decides, as for an INSERT.
func (c *Converter) checks() bool {
	if c.Into.Exists() || c.Into == readoptions.NewTable && c.isParsed() { // a new table has no widths
		return c.HasPolicy
	}
	return !c.keepsTexts()
}

// keepsTexts reports whether a query or a new table keeps a text that its type has not, as the
// tables of the standard dialect do.
func (c *Converter) keepsTexts() bool {
	isLenient := c.Dialect != "duckdb" && c.Dialect != "postgres"
	return isLenient && !c.HasPolicy && !c.Into.Exists()
}

// hasParts reports whether the type is a list, a struct or a map.
func (c *Converter) hasParts() bool { return c.to.IsNested() && !c.to.IsAnyJSON() }

// isParsed reports whether the parsers read the values, and do not only pass their texts on.
func (c *Converter) isParsed() bool { return c.to.Storage != column.String || c.to.Of.IsNumber() }

func (c *Converter) SetOrder(o times.Order) { c.shown = cmp.Or(c.order, o) }

func (c *Converter) IsJSON() bool { return c.to.IsAnyJSON() }

func (c *Converter) TypeName() string {
	switch t := c.to; {
	case t.HasDomains():
		return t.DeclaredText(func(name string) string { return name })
	case t.IsInstant():
		return "TIMESTAMPTZ"
	case t.IsPlain():
		return ""
	}
	return typeName(c.to)
}

// bind prepares the cast. That of nested values is no TRY_CAST, which would not tell of lost parts.
func (c *Converter) bind() (err error) {
	var x plan.Expr
	if c.format != "" {
		x, err = plan.ApplyNamed("STRPTIME", plan.NewColumn(0, "x", textType), plan.TextConst(c.format))
	} else {
		to := c.to
		if to.Domain == sqltype.Varchar || to.Domain == sqltype.Char { // a load cuts no text
			to = to.Base()
		}
		x, err = c.bindCast(c.Dialect, c.Zone, c.from, to, !c.hasParts())
	}
	if err == nil && (x.Type() != c.to.Storage || c.to.Of == column.Amount) {
		x, err = plan.Assign(x, c.to)
	}
	isReadAgain := c.Zone != "" && c.HasTexts() && c.Into != readoptions.NewTable
	if err == nil && isReadAgain && c.to.HasInstants() { // offsets keep the zone from applying twice
		x = plan.WriteTimes(x, c.Zone, 0)
	}
	if err == nil {
		c.cast = eval.New(lower.Expr(x))
	}
	if c.from.Of == column.Amount {
		c.number = eval.New(lower.Expr(plan.Convert(plan.NewColumn(0, "x", c.from), column.Float)))
	}
	return err
}

func (c *Converter) Convert(texts []string) []readoptions.Converted {
	if c.parser != nil {
		return c.convertFormatted(texts)
	}
	return c.convert(texts)
}

func (c *Converter) convert(texts []string) []readoptions.Converted {
	if c.respellAll(texts) {
		return c.results
	}
	appendsInOrder := c.Into.Exists() && c.to.Of.IsTime() && c.knownOrder() != 0
	if c.shiftsInstants() || appendsInOrder {
		texts = c.withYearsFirst(texts)
	}
	results := c.castAll(&vector.Vec{Type: column.String, Str: texts})
	if !c.isParsed() {
		for i, text := range texts {
			results[i] = c.settle(text, results[i])
		}
	}
	if c.Into.Exists() && !c.HasPolicy {
		c.askTable(texts, results)
	}
	return results
}

// castAll casts values that are not NULL.
func (c *Converter) castAll(v *vector.Vec) []readoptions.Converted {
	c.results = slices.Grow(c.results[:0], v.Len())[:v.Len()]
	for i := range c.results {
		c.results[i] = c.misfit()
	}
	if c.cast != nil || c.bind() == nil {
		c.castRows(v, 0, v.Len())
	}
	c.dropRefused(c.results)
	return c.results
}

func (c *Converter) misfit() readoptions.Converted {
	return readoptions.Converted{Value: column.Null(c.to.Storage), Misfit: true}
}

// castRows sets the results of the rows lo to hi that fit. A cast that fails, or loses parts, does
// not say where, so the rows are then halved.
func (c *Converter) castRows(v *vector.Vec, lo, hi int) {
	var in vector.Vec
	in.Slice(v, lo, hi)
	b := vector.NewBatch(hi-lo, []*vector.Vec{&in})
	b.Losses = &c.losses
	out, err := c.cast.Eval(b)
	given := &in
	if c.number != nil && err == nil {
		given, err = c.number.Eval(b)
	}
	lostParts := c.losses.Take() != nil && c.hasParts()
	if (err != nil || lostParts) && hi-lo > 1 {
		c.castRows(v, lo, (lo+hi)/2)
		c.castRows(v, (lo+hi)/2, hi)
		return
	}
	if err != nil || lostParts && c.HasPolicy {
		return
	}
	isExact := c.to.Storage == column.Int || c.to.Of == column.Decimal || c.to.RoundsDigits()
	for i := range hi - lo {
		y := out.Value(i)
		if !y.Valid {
			continue
		}
		if y.Type == column.Bool && c.HasTexts() && isRounded(in.Value(i), y) { // in SoR, 2 is no BOOL
			continue
		}
		y.Str = strings.Clone(c.withoutPadding(y.Str))
		c.results[lo+i] = readoptions.Converted{Value: y}
		if lostParts {
			c.results[lo+i].Effect = readoptions.Shortened
		} else if isExact && isRounded(given.Value(i), y) {
			c.results[lo+i].Effect = readoptions.Rounded
		}
	}
}

// withoutPadding cuts off blanks beyond the length of a text, as an INSERT does.
func (c *Converter) withoutPadding(s string) string {
	if c.to.Length == 0 {
		return s
	}
	return function.WithoutPadding(s, int64(c.to.Length))
}

// isRounded reports whether a cast has made another number of one.
func isRounded(from, to column.Value) bool {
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

// settle returns what a column of strings gets for a text, given the result of its cast.
func (c *Converter) settle(text string, cast readoptions.Converted) readoptions.Converted {
	kept := readoptions.Converted{Value: column.StringValue(text)}
	// A query or the conformer converts these later, and warns of what they lose.
	convertedLater := c.format != "" || c.hasParts() && c.Into != readoptions.NewTable
	switch {
	case c.to.Sub == sqltype.Blob:
		return settleBlob(text, cast)
	case c.widens && cast.Effect != "", c.to.IsAnyJSON() && !c.checks():
		return kept
	case c.keepsTexts() && cast.Misfit:
		if c.Into == readoptions.NewTable && c.to.Of.IsTime() {
			kept.Effect = c.unreadable()
		}
		return kept
	case c.keepsTexts() && cast.Effect != "", c.to.Of.IsTime() && c.staysAsItIs(text):
		return kept
	case cast.Misfit && c.isPlaceholder(text):
		if function.IsBlank(text) {
			return readoptions.Converted{Value: cast.Value}
		}
		return readoptions.Converted{Value: cast.Value, Effect: readoptions.Placeholder}
	case cast.Misfit:
		if !c.checks() || convertedLater && !c.HasPolicy {
			return kept
		}
	case convertedLater:
		if c.format != "" || cast.Effect != "" || jsontext.Valid(text) {
			return kept
		}
	case c.to.Of.IsTime() || c.to.Of == column.Time:
		return c.settleTime(text, cast)
	}
	return cast
}

// isPlaceholder reports whether a text such as n/a stands for NULL, as it does among numbers.
func (c *Converter) isPlaceholder(text string) bool {
	if c.to.IsPlain() || c.Into == readoptions.LenientTable && !c.HasPolicy {
		return false
	}
	return function.IsBlank(text) || times.IsMissing(text)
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

// TakesCasts reports whether a column gets a converter. JSON without a shape takes any text.
func TakesCasts(k sqltype.Kind) bool { return k.Of != column.JSON }

// Storage returns the storage type of the results.
func (c *Converter) Storage() column.Type { return c.to.Storage }
