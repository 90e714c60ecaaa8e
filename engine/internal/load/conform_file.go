package load

import (
	"cmp"
	"context"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/internal/types/times"
	"github.com/eau2db/eau2/sor"
)

// newFileConformer returns the conformer for the chunks of a file. It is never nil.
func newFileConformer(w *cluster.Writer, o *Options) *conformer {
	c := cmp.Or(newConformer(w, o.Dates), &conformer{w: w})
	c.readsFile, c.subset, c.zone = true, o.subset, o.Zone
	c.screened = map[int]bool{}
	if o.SQL.Casts.Into != readoptions.StrictTable { // the file that has made the table has kept them, too
		c.zone.Style &^= function.CutNanos
	}
	return c
}

// isFromFile reports whether the values of a column come from a file.
func (c *conformer) isFromFile(col int) bool { return c.readsFile && !c.subset.lacks(col) }

// expectText notes which columns get a converter, if a text is read with the options so. c may be
// nil.
func (c *conformer) expectText(so *sor.Options) {
	if c == nil || !so.SQL.Casts.Into.Exists() {
		return
	}
	for col, f := range c.Columns {
		c.screened[col] = c.isFromFile(col) && !isFromPath(so, f.Name) && takesCasts(c.Kinds.At(col))
	}
}

// isConverted reports whether the converter of a column has left nothing to do.
func (c *conformer) isConverted(col int, a *column.Array) bool {
	t := c.Type(col)
	if isShortDecimal(t) && a.Type == column.Float && !c.casts { // it rounds within the range
		isKnown := a.Stats.Min.Valid && a.Stats.Max.Valid
		return c.screened[col] && isKnown && max(-a.Stats.Min.Float, a.Stats.Max.Float) <= greatestOf(t)
	}
	isComplete := t.IsAnyJSON() || t.Of == column.Interval || t.Of == column.Time
	return isComplete && c.shapes[col] == nil && c.screened[col]
}

// writeChunk converts a chunk of a file for its table, and writes it.
func (c *conformer) writeChunk(ctx context.Context, w *cluster.Writer, chunk sor.Chunk) error {
	if c != nil {
		chunk = c.subset.widen(chunk)
	}
	arrays, err := c.chunk(chunk.Arrays, chunk.Dicts, chunk.Spellings...)
	if err != nil {
		return err
	}
	return w.WriteNested(ctx, chunk.Seq, arrays, chunk.Shapes, chunk.Dicts)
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

// restart forgets the chunks so far, since the file is read again.
func (c *conformer) restart() {
	if c == nil {
		return
	}
	c.losses.Take()
	clear(c.foreign)
	clear(c.guessed)
	if c.subset != nil && c.subset.Restart != nil {
		c.subset.Restart()
	}
}
