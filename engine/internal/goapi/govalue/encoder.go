package govalue

import (
	"fmt"
	"reflect"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

// Options are those of an Encoder.
type Options struct {
	NilAsNull bool // a nil slice or map is NULL, and not empty
	// TimeNumbers lets dates and timestamps be a vector with Times, in place of their strings.
	TimeNumbers bool
	// Zone is that of the session, in which a time.Time has its day. "" is UTC.
	Zone string
}

// Encoder converts a field of Go values to a column, as a Target does. But a part of a nested value
// that does not fit its type is an error. An Encoder is for one goroutine.
type Encoder struct {
	field  Field
	column string
	target *Target
	loop   encodeLoop // may be nil
}

// NewEncoder returns the Encoder of f for a column with a name and a type. It returns an *Error if
// no value of f can be converted to any type.
func NewEncoder(f Field, name string, to sqltype.Type, o Options) (*Encoder, error) {
	if g := f.goType().pointee(); g.class == otherClass && !g.valuer && !g.marshaler {
		return nil, &Error{Field: f.GoName, Column: name, Err: fmt.Errorf("a %s has no SQL type", f.Type)}
	}
	target := NewTarget(to)
	target.reader = reader{nilAsNull: o.NilAsNull, borrows: true}
	target.writer.strict, target.writer.zone = true, times.SessionZone(o.Zone)
	target.writer.readPartsInZone(to, o.Zone)
	return &Encoder{f, name, target, target.writer.encodeLoopFor(f.goType(), to, o)}, nil
}

// Encode makes out the column for some rows. It may share their strings, but no other memory. Wide
// numbers have Digits. An error is an *Error.
func (e *Encoder) Encode(out *vector.Vec, rows Slice) error {
	storage := e.target.tree.Storage
	if from, ok := rows.field(&e.field); ok && e.loop != nil {
		out.Reset(storage, rows.n)
		if e.loop(out, from) {
			return nil
		}
	}
	out.Reset(storage, rows.n)
	for i := range rows.n {
		v, err := e.value(e.field.get(rows.row(i)))
		if err != nil {
			return &Error{i, e.field.GoName, e.column, err}
		}
		switch {
		case v.Str == "":
			out.Set(i, v)
		case storage == column.String:
			out.SetTail(i, append(out.Tail(), v.Str...))
		default:
			n, _ := exactNumber(v)
			out.SetNumber(i, n)
		}
	}
	return nil
}

// Report is Target.Report.
func (e *Encoder) Report(to *loss.Tally, name string) { e.target.Report(to, name) }

// value converts the field of one row. The result is valid until the next call.
func (e *Encoder) value(field reflect.Value) (column.Value, error) {
	t, g := e.target, e.field.goType()
	if err := t.reader.read(&t.datum, g, field, 0); err != nil {
		return column.Value{}, err
	}
	if g.class == anyClass && t.tree.IsAnyJSON() && !t.datum.isNull() { // a string gets its quotes
		v, _, err := t.writer.document(&t.datum, t.tree)
		return v, err
	}
	return t.converted()
}
