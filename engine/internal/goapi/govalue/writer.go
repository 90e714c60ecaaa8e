package govalue

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"
	"unsafe"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/internal/types/jsontext"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

// writer makes SQL values of Datums. Nested values become JSON text: see package nested.
type writer struct {
	typed  bool // the writer finds the types of nested values, which allocates
	strict bool // a part that does not fit its type is an error, and not left to a later cast

	zone  *times.Zone // see Options.Zone; nil for UTC
	texts *timeTexts  // nil if strings stay as they are

	text, scratch []byte
	matches       matchCache
	cut           time.Duration // the first that has lost nanoseconds, or 0
}

// report adds what w has lost since the last call to a Tally, under a name.
func (w *writer) report(to *loss.Tally, name string) {
	w.texts.report(to, name)
	if w.cut != 0 {
		to.Merge(loss.Loss{
			Column: name, Effect: "only microseconds were kept of", Example: w.cut.String(), Rows: 1, AtLeast: true,
			Advice: "call Round(time.Microsecond) first, or keep the nanoseconds in a BIGINT",
		})
		w.cut = 0
	}
}

// noTarget stands for the type of a place that says nothing about its value.
var noTarget = &sqltype.Tree{}

// treeOf is sqltype.NewTree, and cheaper for a type without parts.
func treeOf(t sqltype.Type) *sqltype.Tree {
	if !t.IsNested() {
		return &sqltype.Tree{Type: t, Inner: sqltype.AnyTree, Key: sqltype.AnyTree.Key}
	}
	return sqltype.NewTree(t)
}

// value is scalar for any Datum.
func (w *writer) value(d *Datum, to *sqltype.Tree) (column.Value, sqltype.Kind, error) {
	if !d.isNested() || d.usesText(&to.Type) {
		return w.scalar(d, &to.Type)
	}
	return w.document(d, to)
}

// document returns the JSON text of d, which is valid until the next call.
func (w *writer) document(d *Datum, to *sqltype.Tree) (column.Value, sqltype.Kind, error) {
	w.text = w.text[:0]
	t, err := w.part(d, to)
	return column.StringValue(view(w.text)), t.Kind, cmp.Or(err, column.CheckString(len(w.text)))
}

// owned returns v with a string that outlasts the next call.
func (w *writer) owned(v column.Value) column.Value {
	if data := unsafe.StringData(v.Str); data == unsafe.SliceData(w.text) || data == unsafe.SliceData(w.scratch) {
		v.Str = strings.Clone(v.Str)
	}
	return v
}

// part appends d, and returns its type.
func (w *writer) part(d *Datum, to *sqltype.Tree) (sqltype.Type, error) {
	if !d.isNested() || d.usesText(&to.Type) {
		return w.leaf(d, to)
	}
	if hasShape(to) && to.IsList() == (d.form == listForm) || to.IsAnyJSON() {
		return w.parts(d, to)
	}
	if w.checks(to) && !to.IsOnly(column.String) {
		name := map[form]string{listForm: "list", mapForm: "map", structForm: "struct"}[d.form]
		return sqltype.Type{}, fmt.Errorf("a %s is not %s", name, to.FullName())
	}
	return w.parts(d, noTarget)
}

func hasShape(t *sqltype.Tree) bool { return t.IsNested() && !t.IsAnyJSON() && !t.IsUnknown() }

// checks reports whether a part must fit the type to.
func (w *writer) checks(to *sqltype.Tree) bool {
	takesAll := to == noTarget || isJSON(&to.Type) && !hasShape(to)
	return w.strict && !takesAll
}

func (w *writer) parts(d *Datum, to *sqltype.Tree) (sqltype.Type, error) {
	switch {
	case d.form == listForm:
		return w.list(d, cmp.Or(to.Inner, noTarget))
	case d.form == structForm || to.IsStruct():
		return w.members(d, to)
	case to.IsMap():
		return w.entries(d, to.Key, to.Inner)
	}
	return w.entries(d, noTarget, cmp.Or(to.Inner, noTarget))
}

func (w *writer) comma(i int) {
	if i > 0 {
		w.text = append(w.text, ',')
	}
}

// key appends the start of member i of an object.
func (w *writer) key(i int, name string) {
	w.comma(i)
	w.text = append(jsontext.AppendBytes(w.text, name), ':')
}

func (w *writer) merge(all *sqltype.Type, t sqltype.Type) {
	if w.typed {
		*all = sqltype.Merge(*all, t)
	}
}

func (w *writer) list(d *Datum, elem *sqltype.Tree) (sqltype.Type, error) {
	all := sqltype.Unknown
	w.text = append(w.text, '[')
	for i := range d.parts {
		w.comma(i)
		t, err := w.part(&d.parts[i], elem)
		if err != nil {
			return t, inPart(i+1, err)
		}
		w.merge(&all, t)
	}
	w.text = append(w.text, ']')
	if !w.typed {
		return sqltype.Unknown, nil
	}
	return sqltype.ListOf(all), nil
}

func (w *writer) entries(d *Datum, keys, values *sqltype.Tree) (sqltype.Type, error) {
	allKeys, allValues := sqltype.Unknown, sqltype.Unknown
	w.text = append(w.text, '{')
	entries := d.entries()
	for i := range entries {
		key, t, err := w.leafValue(&entries[i].key, keys)
		if err != nil {
			return t, err
		}
		w.merge(&allKeys, t)
		w.key(i, key.String())
		if t, err = w.part(&entries[i].value, values); err != nil {
			return t, inPart(entries[i].key.value, err)
		}
		w.merge(&allValues, t)
	}
	w.text = append(w.text, '}')
	switch {
	case !w.typed:
		return sqltype.Unknown, nil
	case len(entries) == 0 && keys == noTarget:
		allKeys = textType
	case len(entries) == 0:
		allKeys = keys.Type
	}
	return sqltype.MapOf(allKeys, allValues), nil
}

// members appends a struct, or a map for a STRUCT, with the names that the type to has.
func (w *writer) members(d *Datum, to *sqltype.Tree) (sqltype.Type, error) {
	fields, parts := d.fields, d.parts
	var found []int
	if d.form == mapForm {
		fields, parts = d.asStruct()
		found = Match(fields, to.Names)
	} else if to.IsStruct() {
		found = w.matches.match(fields, to)
	}
	var members []sqltype.Member
	w.text = append(w.text, '{')
	for i := range fields {
		name, target := fields[i].Name, cmp.Or(to.Inner, noTarget)
		if at := slices.Index(found, i); at >= 0 {
			name, target = to.Names[at], to.Parts[at]
		} else if w.strict && to.IsStruct() {
			return sqltype.Type{}, fmt.Errorf("%s has no member for %s", to.FullName(), fields[i].GoName)
		}
		w.key(i, name)
		t, err := w.part(&parts[i], target)
		if err != nil {
			return t, inPart(fields[i].GoName, err)
		}
		if w.typed {
			members = append(members, sqltype.Member{Name: name, Type: t})
		}
	}
	w.text = append(w.text, '}')
	if !w.typed {
		return sqltype.Unknown, nil
	}
	return sqltype.StructOf(members...), nil
}

// asStruct returns a field for each key of a map, and the values.
func (d *Datum) asStruct() (fields []Field, values []Datum) {
	for _, e := range d.entries() {
		name := e.key.value.String()
		fields, values = append(fields, Field{Name: name, GoName: name}), append(values, e.value)
	}
	return fields, values
}

func (w *writer) leaf(d *Datum, to *sqltype.Tree) (sqltype.Type, error) {
	v, t, err := w.leafValue(d, to)
	switch {
	case err != nil:
	case !v.Valid:
		w.text, t = append(w.text, "null"...), sqltype.Unknown
	case d.form == jsonForm && to.IsNested():
		if !jsontext.Valid(v.Str) {
			return t, fmt.Errorf("%.100q is not JSON", v.Str)
		}
		w.text, t = append(w.text, jsontext.Trim(v.Str)...), sqltype.AnyJSON
	case hasShape(to) && w.strict:
		err = fmt.Errorf("%s %.100s is not %s", v.Type, v, to.FullName())
	case v.Type == column.String:
		w.text = jsontext.AppendBytes(w.text, v.Str)
	default:
		w.text = v.Append(w.text)
	}
	return t, err
}

// leafValue is scalar for a part of a nested value. No cast follows that would read a string as a
// number, so it converts to the type to what it can.
func (w *writer) leafValue(d *Datum, to *sqltype.Tree) (column.Value, sqltype.Type, error) {
	v, k, err := w.scalar(d, &to.Type)
	own := sqltype.Type{Storage: v.Type, Kind: k}
	hasType := to != noTarget && !to.IsNested()
	if err != nil || !v.Valid || !hasType {
		return v, own, err
	}
	converted, err := convert(v, &to.Type)
	switch {
	case err != nil && w.strict:
		return v, own, err
	case err != nil:
		return v, own, nil
	case to.Sub == sqltype.Blob:
		return column.StringValue(sqltype.BlobText(v.Str)), to.Type, nil
	case to.Of == column.Decimal && w.typed: // the value is not rounded yet
		if n, _ := exactNumber(converted); n.Scale() > int(to.Scale) {
			return converted, sqltype.Numeric, nil
		}
		return converted, to.Type, nil
	case to.Of == column.Decimal, to.Of.IsNumber(), to.IsHuge(), to.Sub == sqltype.UUID,
		d.form == float32Form && to.Sub == sqltype.Float32, d.form == timeForm && to.IsInstant():
		return converted, to.Type, nil
	}
	return v, own, nil
}
