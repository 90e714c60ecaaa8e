package conform

import (
	"cmp"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
	"github.com/eau2db/eau2/sor"
)

// Converter gives the values of a file the declared type of their column. It implements
// readoptions.Converter. For an existing table it has the Rule of the column (converter_table.go).
// For a query or a new table it only casts (converter_cast.go).
type Converter struct {
	readoptions.Casts
	caster
	rule  *Rule       // nil unless the table exists
	order times.Order // the option dates
	shown times.Order // that option, or else the order that the file has shown

	domains   *sqltype.Tree
	passes    func(string) bool // the screen of texts; nil if all pass
	reader    times.Reader
	collector times.Collector

	parser  *caster // makes ISO times of those in the format of an append; nil without one
	results []readoptions.Converted
	values  vector.Vec // those of the results, for the rule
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

// NewConverter returns the Converter of texts for a column, or nil if it has no declared type that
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
	c := &Converter{Casts: o.SQL.Casts, domains: sqltype.NewTree(to)}
	c.HasPolicy = c.HasPolicy || o.OnMismatch != sor.MismatchNull
	c.bindCast, c.dialect, c.zone, c.from, c.to = bind, c.Dialect, c.Zone, textType, to
	c.writesOffsets, c.needsAllParts = c.Zone != "" && c.Into != readoptions.NewTable, c.HasPolicy
	c.order, _ = times.ParseOrder(o.Dates) // commit reports the error
	c.shown = c.order
	if format := c.FormatOf(to.Of); format != "" {
		c.parser = &caster{from: textType, to: textType, format: format}
	}
	switch {
	case c.Into.Exists():
		c.rule = NewRule(Column{
			Name: name, Type: to, Widens: declared.Widens, IsStrict: c.Into == readoptions.StrictTable,
			HasPolicy: c.HasPolicy, Zone: ZoneOf(c.Casts), Dates: c.order,
		})
		c.rule.isForFile = true
	case c.Into == readoptions.NewTable:
		if !c.HasPolicy && c.hasParts() {
			c.to = to.Base() // the table has no widths for the parts
		}
	case to.Of == column.Date:
		c.format = o.SQL.DateFormat
	case to.Of == column.Timestamp:
		c.format = o.SQL.TimestampFormat
	}
	c.passes = c.newScreen()
	return c
}

// TakesCasts reports whether a column gets a converter. JSON without a shape takes any text.
func TakesCasts(k sqltype.Kind) bool { return k.Of != column.JSON }

// castsFields reports whether c can add to what the parsers know. Casts to text, codes and amounts
// take any text as it is.
func (c *Converter) castsFields() bool {
	return c.passes != nil && !c.to.Of.IsNumber() || hasOwnTexts(c.to)
}

// hasOwnTexts reports whether some texts are no values of a type, or other values than they look.
func hasOwnTexts(t sqltype.Type) bool {
	if t.Of.IsNumber() {
		return t.RoundsDigits()
	}
	return !t.IsOnly(column.String)
}

// SetOrder implements readoptions.Converter.
func (c *Converter) SetOrder(o times.Order) { c.shown = cmp.Or(c.order, o) }

// knownOrder returns the order of day and month of the file, or else that of the table, or 0.
func (c *Converter) knownOrder() times.Order {
	if c.Into.Exists() && c.to.Order.Known() {
		return cmp.Or(c.shown, c.to.Order)
	}
	return c.shown
}

// Admits implements readoptions.Converter.
func (c *Converter) Admits() bool { return c.rule != nil }

// IsJSON implements readoptions.Converter.
func (c *Converter) IsJSON() bool { return c.to.IsAnyJSON() }

// TypeName implements readoptions.Converter.
func (c *Converter) TypeName() string { return fullTypeName(c.to) }

// Storage returns the storage type of the results.
func (c *Converter) Storage() column.Type { return c.to.Storage }

// Convert implements readoptions.Converter.
func (c *Converter) Convert(texts []string) []readoptions.Converted {
	if c.parser != nil {
		return c.convertFormatted(texts)
	}
	return c.convert(texts)
}

func (c *Converter) convert(texts []string) []readoptions.Converted {
	if c.rule == nil {
		return c.castFields(texts)
	}
	return c.admit(c.read(texts), textIn(c.knownOrder()))
}

// convertFormatted is Convert for times in the format of an append. As in a query, a text in
// another form is a mismatch.
func (c *Converter) convertFormatted(texts []string) []readoptions.Converted {
	parsed := c.parser.castTexts(texts)
	utc := ""
	if format := c.parser.format; strings.Contains(format, "%z") || strings.Contains(format, "%Z") {
		utc = "Z"
	}
	iso := make([]string, len(texts))
	for i, p := range parsed {
		iso[i] = texts[i]
		if !p.Misfit {
			iso[i] = p.Value.Str + utc
		}
	}
	results := c.convert(iso)
	for i, p := range parsed {
		if p.Misfit && results[i].Value.Valid {
			results[i] = c.misfit()
		}
	}
	return results
}

// placeholder returns the result for a text such as n/a that stands for NULL, as it does among
// numbers. ok is false for other texts.
func (c *Converter) placeholder(text string) (null readoptions.Converted, ok bool) {
	null.Value = column.Null(c.to.Storage)
	switch {
	case c.to.IsPlain(), c.Into == readoptions.LenientTable && !c.HasPolicy:
		return null, false
	case function.IsBlank(text):
		return null, true
	}
	null.Effect = readoptions.Placeholder
	return null, times.IsMissing(text)
}
