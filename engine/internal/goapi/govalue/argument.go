package govalue

import (
	"reflect"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

// Argument is a Go value for a parameter of a statement. Value or List is what it means where no
// type is asked for.
type Argument struct {
	Value column.Value
	List  []column.Value // the elements of a slice, which IN takes as several values; nil for all else
	Kind  sqltype.Kind   // the kind of Value or of List's values; Interval for a duration's nanoseconds
	Datum *Datum         // nil if the other fields say all; it does not repeat the bytes in Value
}

// ArgumentOf copies x.
func ArgumentOf(x any) (Argument, error) {
	switch x := x.(type) { // the most common types need no reflection
	case int:
		return Argument{Value: column.IntValue(int64(x))}, nil
	case int64:
		return Argument{Value: column.IntValue(x)}, nil
	case []int:
		return intsArgument(x), nil
	case []int64:
		return intsArgument(x), nil
	case string:
		return Argument{Value: column.StringValue(x)}, column.CheckString(len(x))
	}
	if g, v := dynamic(reflect.ValueOf(x)); v.Kind() == reflect.Slice && g.class == listClass && !g.valuer {
		return listArgument(g.elem(), v)
	}
	d := new(Datum)
	err := reader{}.readAny(d, x, 0)
	if err != nil {
		return Argument{}, err
	}
	var a Argument
	a.Value, a.Kind, err = d.natural()
	if d.isBytes() {
		a.Datum, d.value.Str = d, ""
	} else if !d.isSimple() {
		a.Datum = d
	}
	return a, err
}

func intsArgument[T int | int64](ints []T) Argument {
	list := make([]column.Value, len(ints))
	for i, n := range ints {
		list[i] = column.IntValue(int64(n))
	}
	return Argument{List: list}
}

// listArgument keeps no Datums for a slice of simple values, which may be long.
func listArgument(elem *goType, slice reflect.Value) (Argument, error) {
	a := Argument{List: make([]column.Value, slice.Len())}
	var d Datum
	for i := range a.List {
		d = Datum{}
		var k sqltype.Kind
		err := reader{}.read(&d, elem, slice.Index(i), 1)
		if err == nil {
			a.List[i], k, err = d.natural()
		}
		if err != nil {
			return a, inPart(i+1, err)
		}
		if a.Datum == nil && !d.isSimple() {
			a.Datum = a.datum()
		}
		if a.Datum != nil {
			a.Datum.parts[i] = d
		}
		if k != a.Kind {
			a.Kind = a.Kind.With(k)
		}
	}
	return a, nil
}

func (d *Datum) isBytes() bool { return d.form == bytesForm || d.form == jsonForm }

// isSimple reports whether simpleDatum makes d again from its natural value, as far as any type
// can tell.
func (d *Datum) isSimple() bool {
	return !d.hasText && slices.Contains([]form{plainForm, bytesForm, durationForm}, d.form)
}

func simpleDatum(v column.Value, k sqltype.Kind) Datum {
	if k.Of == column.Interval && v.Type == column.Int && v.Valid {
		return Datum{form: durationForm, value: v}
	}
	return Datum{value: v}
}

// natural returns d without a target.
func (d *Datum) natural() (column.Value, sqltype.Kind, error) {
	switch d.form {
	case plainForm:
		return d.value, sqltype.Kind{}, nil
	case durationForm:
		return d.value, sqltype.Interval, nil
	}
	w := writer{typed: true}
	return w.value(d, noTarget)
}

func (a Argument) datum() *Datum {
	if a.Datum != nil && a.Datum.isBytes() {
		d := *a.Datum
		d.value.Str = a.Value.Str
		return &d
	}
	if a.Datum != nil {
		return a.Datum
	}
	if a.List == nil {
		return new(simpleDatum(a.Value, a.Kind))
	}
	d := new(Datum)
	d.setNested(listForm, len(a.List))
	for i, v := range a.List {
		d.parts[i] = simpleDatum(v, a.Kind)
	}
	return d
}

// Element returns element i of a List, and any other a itself.
func (a Argument) Element(i int) Argument {
	if a.List == nil {
		return a
	}
	e := Argument{Value: a.List[i], Kind: a.Kind}
	if a.Datum != nil && i < len(a.Datum.parts) {
		e.Datum = &a.Datum.parts[i]
	}
	return e
}

// IsBytes reports whether a is a slice or array of bytes.
func (a Argument) IsBytes() bool {
	return a.Datum != nil && (a.Datum.isBytes() || a.Datum.form == uuidForm)
}

// IsDuration reports whether a is a time.Duration.
func (a Argument) IsDuration() bool {
	return a.Kind.Of == column.Interval && a.Value.Type == column.Int
}

// As returns a in the form that suits a place of type t, and the kind of that form. SQL's own rules
// then compare, cast or store it. ok is false if Value or List is that form, or if there is none.
// zone is Options.Zone. warn is called if the form loses something.
func (a Argument) As(t sqltype.Type, zone string, warn func(string)) (_ column.Value, _ sqltype.Kind, ok bool) {
	return a.as(t, zone, false, warn)
}

// AsStored is As for a value that enters a column without a cast. So it reads the strings within a
// nested value as times in the zone.
func (a Argument) AsStored(t sqltype.Type, zone string, warn func(string)) (column.Value, sqltype.Kind, bool) {
	return a.as(t, zone, true, warn)
}

func (a Argument) as(t sqltype.Type, zone string, stored bool, warn func(string)) (column.Value, sqltype.Kind, bool) {
	adapts := a.Datum != nil || a.IsDuration()
	if a.List != nil {
		isSimple := a.Kind.IsPlain() || a.Kind.Of == column.Interval // else an older client sent no Datum
		adapts = t.IsNested() && (adapts || isSimple)
	}
	if !adapts {
		return column.Value{}, sqltype.Kind{}, false
	}
	to, w := treeOf(t), writer{typed: true, zone: times.SessionZone(zone)}
	if stored {
		w.readPartsInZone(t, zone)
	}
	v, k, err := w.value(a.datum(), to)
	var losses loss.Tally
	w.report(&losses, "an argument")
	for _, text := range losses.Warnings() {
		warn(text)
	}
	if hasShape(to) && t.HasTimes() && sqltype.Merge(t, k.Type()).Is(t) { // a cast would cut nanoseconds
		k = t.Kind.Base()
	}
	differs := v != a.Value || k.IsNested() && k != a.Kind
	return v, k, err == nil && differs
}

// Form is the same for Datums without parts that the same types take in another form. d may be nil.
func (d *Datum) Form() int {
	switch {
	case d == nil:
		return 0
	case d.hasText:
		return int(forms + d.form)
	}
	return int(d.form)
}
