package pgwire

import (
	"cmp"
	"fmt"
	"strings"
	"unicode/utf8"
	"unsafe"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/load/conform"
	"github.com/eau2db/eau2/engine/internal/pg/pgtype"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// copyColumn makes the values of one column of a COPY FROM.
type copyColumn struct {
	name               string
	stored             sqltype.Type
	neverNull, mayNull bool        // FORCE_NOT_NULL and FORCE_NULL
	losses             *loss.Tally // may be nil

	decoder *pgtype.Decoder         // that of parameters
	narrow  map[int]*pgtype.Decoder // decoders by size: ADBC sends the types of its CREATE TABLE
	cast    *conform.TextCast       // nil for the binary format
	excess  *conform.Rule           // likewise

	fields vector.Vec // the texts of a batch
	values vector.Vec
	text   []byte // the strings of values that are not those of fields
}

func (r *copyReader) newColumn(name string, t sqltype.Type, losses *loss.Tally) *copyColumn {
	decoder := func(oid pgtype.OID) *pgtype.Decoder { return pgtype.NewDecoder(oid, r.Binary, name, losses) }
	oid, _ := pgtype.Of(t.Seen())
	if oid == pgtype.Float4 { // the column holds all digits of a double
		oid = pgtype.Float8
	} else if oid == pgtype.UUID && !r.Binary { // the column keeps other text, with a warning
		oid = pgtype.Text
	}
	c := &copyColumn{name: name, stored: t, losses: losses, decoder: decoder(oid).InZone(r.zone)}
	switch {
	case !r.Binary:
		zone := conform.Zone{Name: r.zone, Style: r.dialect.Rules().TimeStyle}
		c.cast = conform.NewTextCast(sql.BindCast, r.dialect.String(), conform.Column{Name: name, Type: t, Zone: zone}, losses)
		c.decoder.KeepsExcess, c.excess = true, excessRule(name, t)
	case oid == pgtype.Int8:
		c.narrow = map[int]*pgtype.Decoder{2: decoder(pgtype.Int2), 4: decoder(pgtype.Int4)}
	case oid == pgtype.Float8:
		c.narrow = map[int]*pgtype.Decoder{4: decoder(pgtype.Float4)}
	}
	return c
}

// reset begins a batch of up to n rows.
func (c *copyColumn) reset(n int) {
	c.values.Reset(c.stored.Storage, n)
	c.values.Borrowed = true
	c.text = c.text[:0]
	if c.cast != nil {
		c.fields.Reset(column.String, n)
	}
}

// setBinary decodes a value of the binary format. nil is NULL.
func (c *copyColumn) setBinary(row int, data []byte) error {
	d := c.decoder
	if c.narrow != nil && len(data) < 8 {
		d = cmp.Or(c.narrow[len(data)], d)
	}
	err := d.Store(&c.values, row, data, &c.stored)
	if err == nil && c.values.Type == column.String {
		c.keep(row)
	}
	return err
}

// keep copies the string of a row out of the memory of the decoder.
func (c *copyColumn) keep(row int) {
	at := len(c.text)
	c.text = append(c.text, c.values.Str[row]...)
	c.values.Str[row] = view(c.text[at:])
}

func view(b []byte) string { return unsafe.String(unsafe.SliceData(b), len(b)) }

// convert makes values of the first n fields. It returns the first row that has none, or n.
// PostgreSQL's spellings come before the session's cast, which reads some of them in another way.
func (c *copyColumn) convert(n int) (bad int, _ error) {
	var fields vector.Vec
	fields.Slice(&c.fields, 0, n)
	var rejected []int
	var texts []string
	for _, row := range c.cast.Plain(&fields, &c.values) {
		if s := fields.Str[row]; c.decode(row, s) != nil {
			rejected, texts = append(rejected, row), append(texts, s)
		}
	}
	if amount := c.cast.TakeGuess(); amount != "" {
		c.warn(amount, loss.Loss{
			Column: "amounts in " + c.name, // a Tally keeps one effect for each name
			Effect: "the decimal separator was guessed for", AtLeast: true,
			Advice: "other rows have a decimal comma; write plain numbers, such as 1250.5",
		})
	}
	for i, result := range c.cast.All(texts) {
		row, s := rejected[i], texts[i]
		if result.Misfit || !utf8.ValidString(s) || strings.IndexByte(s, 0) >= 0 {
			return row, c.decode(row, s) // clients know PostgreSQL's errors
		}
		c.values.Set(row, result.Value)
	}
	return n, nil
}

// decode sets a row to a text in PostgreSQL's spelling.
func (c *copyColumn) decode(row int, s string) error {
	data := []byte{}
	if s != "" {
		data = unsafe.Slice(unsafe.StringData(s), len(s))
	}
	err := c.decoder.Store(&c.values, row, data, &c.stored)
	if err == nil && c.decoder.HasExcess {
		v, err := c.excess.AdmitValue(c.values.Value(row), textType, c.losses)
		c.values.Set(row, v)
		return err
	}
	if err == nil && c.values.Type == column.String && unsafe.StringData(c.values.Str[row]) != unsafe.StringData(s) {
		c.keep(row)
	}
	return err
}

// warn counts the loss of a field.
func (c *copyColumn) warn(field string, l loss.Loss) {
	if c.losses != nil {
		l.Example, l.Rows = fmt.Sprintf("'%.40s'", field), 1
		c.losses.Add(c, l)
	}
}
