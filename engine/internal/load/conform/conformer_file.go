package conform

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/sor"
)

// NewForFile returns the Conformer for the chunks of a file that is read with the options o. It is
// never nil. lacks reports whether a column gets its default instead.
func NewForFile(t Table, o *sor.Options, lacks func(col int) bool) *Conformer {
	c := New(t, o.SQL.Casts.Into == readoptions.StrictTable, o.Dates)
	if c == nil {
		c = newConformer(t)
	}
	c.zone, c.lacks = ZoneOf(o.SQL.Casts), lacks
	return c
}

// ZoneOf returns the Zone in which the texts of a file are read for a table. One that is not strict
// keeps digits that a cast only cuts off, as it has kept those of the file that has made it.
func ZoneOf(casts readoptions.Casts) Zone {
	if casts.Zone == "" {
		return Zone{}
	}
	d, _ := syntax.ParseDialect(casts.Dialect)
	zone := Zone{Name: casts.Zone, Style: d.Rules().TimeStyle}
	if casts.Into != readoptions.StrictTable {
		zone.Style &^= function.CutNanos
	}
	return zone
}

// ExpectColumns prepares c for a columnar file. A new table gets the columns to. from has the kinds
// of the file, by their places in the table.
func (c *Conformer) ExpectColumns(to sqltype.Schema, from map[int]sqltype.Kind) {
	if c.Columns == nil {
		c.Schema = to
	}
	for col, k := range from {
		if c.from.At(col).Order == 0 {
			c.from.Set(col, k)
		}
	}
	c.casts = true
}

// FileChunk is Chunk for a chunk of a file, with its spellings and its marks. Unless found is
// nil, it gets the changes of values, with their rows in the chunk, and Warnings leaves them out.
func (c *Conformer) FileChunk(chunk sor.Chunk, found *readoptions.Findings) ([]*column.Array, error) {
	if c != nil {
		c.noteMarks(chunk.Admitted)
	}
	return c.chunk(chunk, found)
}

func (c *Conformer) noteMarks(marks []bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.admitted == nil {
		c.admitted = append([]bool{}, marks...)
	}
	for col := range c.admitted {
		c.admitted[col] = c.admitted[col] && at(marks, col)
	}
}

// IsAdmitted reports whether all values of a column have met its Rule in the reader of the file,
// which has reported them with their lines. Call it after the last chunk.
func (c *Conformer) IsAdmitted(col int) bool { return at(c.admitted, col) }

// Restart forgets the chunks so far, since the file is read again.
func (c *Conformer) Restart() {
	if c == nil {
		return
	}
	c.losses.Take()
	c.admitted = nil
	clear(c.foreign)
	clear(c.guessed)
	clear(c.unclear)
}

// SetConverted says that the values of a column come from a query, but that a Converter has read
// them from a file. hasWarned says that c need not do so again. c may be nil.
func (c *Conformer) SetConverted(col int, hasWarned bool) {
	if c == nil || !TakesCasts(c.Kinds.At(col)) {
		return
	}
	if k := c.Kinds.At(col); k.IsNested() && c.shapes[col] == nil {
		c.From(col, k) // so they need no second cast
	}
	if hasWarned {
		c.converted = append(c.converted, col)
	}
}

// IsConverted reports whether a Converter has warned of the values of a column. c may be nil.
func (c *Conformer) IsConverted(col int) bool { return c != nil && slices.Contains(c.converted, col) }
