package conform

import (
	"cmp"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
	"github.com/eau2db/eau2/sor"
)

// NewForFile returns the Conformer for the chunks of a file that is read with the options o. It is
// never nil. lacks reports whether a column gets its default instead.
func NewForFile(t Table, o *sor.Options, zone Zone, lacks func(col int) bool) *Conformer {
	c := cmp.Or(New(t, o.Dates), &Conformer{w: t})
	c.readsFile, c.lacks, c.zone = true, lacks, zone
	c.screened = map[int]bool{}
	if o.SQL.Casts.Into != readoptions.StrictTable { // the file that has made the table has kept them, too
		c.zone.Style &^= function.CutNanos
	}
	return c
}

// SetScreened says that a Converter has checked the texts of a column, and has warned. c may be nil.
func (c *Conformer) SetScreened(col int) {
	if c == nil || !TakesCasts(c.Kinds.At(col)) {
		return
	}
	if c.screened == nil {
		c.screened = map[int]bool{}
	}
	c.screened[col] = true
}

// IsScreened reports whether a converter has checked the texts of a column.
func (c *Conformer) IsScreened(col int) bool { return c != nil && c.screened[col] }

// ExpectColumns prepares c for a columnar file. A new table gets the columns to. from has the kinds
// of the file, and screened the columns whose texts get a converter, both by their places in the
// table.
func (c *Conformer) ExpectColumns(to sqltype.Schema, from map[int]sqltype.Kind, screened map[int]bool) {
	if c.Columns == nil {
		c.Schema = to
	}
	for col, k := range from {
		if c.from.At(col).Order == 0 {
			c.from.Set(col, k)
		}
	}
	c.casts, c.screened = true, screened
}

// isFromFile reports whether the values of a column come from a file.
func (c *Conformer) isFromFile(col int) bool { return c.readsFile && !c.lacks(col) }

// ExpectText notes which columns get a converter, if a text is read with the options so. c may be
// nil.
func (c *Conformer) ExpectText(so *sor.Options) {
	if c == nil || !so.SQL.Casts.Into.Exists() {
		return
	}
	for col, f := range c.Columns {
		c.screened[col] = c.isFromFile(col) && !IsFromPath(so, f.Name) && TakesCasts(c.Kinds.At(col))
	}
}

// isConverted reports whether the converter of a column has left nothing to do.
func (c *Conformer) isConverted(col int, a *column.Array) bool {
	t := c.Type(col)
	if isShortDecimal(t) && a.Type == column.Float && !c.casts { // it rounds within the range
		isKnown := a.Stats.Min.Valid && a.Stats.Max.Valid
		return c.screened[col] && isKnown && max(-a.Stats.Min.Float, a.Stats.Max.Float) <= greatestOf(t)
	}
	isComplete := t.IsAnyJSON() || t.Of == column.Interval || t.Of == column.Time
	return isComplete && c.shapes[col] == nil && c.screened[col]
}

// withOrder returns the notes on a chunk of dates with the order that the rest of its file shows.
func withOrder(n *times.Notes, order times.Order) *times.Notes {
	if n == nil || order == 0 || n.Orders&^times.ShortYears != 0 {
		return n
	}
	own := *n
	own.Orders |= order
	return &own
}

// Restart forgets the chunks so far, since the file is read again.
func (c *Conformer) Restart() {
	if c == nil {
		return
	}
	c.losses.Take()
	clear(c.foreign)
	clear(c.guessed)
}
