package engine

import (
	"cmp"
	stdsql "database/sql"
	"errors"
	"fmt"
	"math"
	"math/big"
	"reflect"
	"strconv"
	"strings"
	"time"

	"github.com/eau2db/eau2/engine/internal/format"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/nested"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/collate"
	"github.com/eau2db/eau2/internal/decimal"
	"github.com/eau2db/eau2/internal/jsontext"
	"github.com/eau2db/eau2/internal/times"
)

// Scan copies the current row into dest, one pointer per column: to a bool, integer, float,
// string, []byte, time.Time, any or Value, or a Scanner of database/sql. A NULL needs a pointer to
// a pointer, to any or to Value, or a Scanner such as sql.Null. A number that does not fit is an
// error. A time.Time takes a STRING in any supported time format; without a zone it is UTC. A
// number takes digits and amounts, and a float the days of an interval. A time.Duration takes a
// time of day, and an interval without months. A slice or array takes a list, and a map or struct
// takes a map or struct, whose members find their fields as the columns of Collect do.
//
// A string, big.Int, big.Rat or Scanner gets all digits of a DECIMAL or HUGEINT. A float or any
// gets the nearest float64 of a DECIMAL, with a warning if digits are lost.
func (r *Rows) Scan(dest ...any) error {
	if !r.atRow() {
		return errors.New("scan: no row; call Next first")
	}
	columns := r.Columns()
	if len(dest) != len(columns) {
		return fmt.Errorf("scan: %d destinations for %d columns", len(dest), len(columns))
	}
	for i, d := range dest {
		if r.scanInstant(i, d) {
			continue
		}
		v := r.Value(i)
		if err := r.inside().Err(); err != nil {
			return asError(err)
		}
		if err := r.scanValue(i, d, v); err != nil {
			return fmt.Errorf("scan: column %s: %w", columns[i].Name, err)
		}
	}
	return nil
}

// scanValue copies v, the value of column i, into dest.
func (r *Rows) scanValue(i int, dest any, v Value) error {
	if v.hasDigits() {
		if done, err := r.scanDigits(i, dest, v); done || err != nil {
			return err
		}
	}
	return assign(dest, v, r.inside().Kinds.At(i))
}

// scanInstant copies column i into a destination for a time.Time, if that needs no text.
func (r *Rows) scanInstant(i int, dest any) bool {
	direct, _ := dest.(*time.Time)
	nullable, _ := dest.(**time.Time)
	if direct == nil && nullable == nil || r.inside().Err() != nil {
		return false
	}
	t, form := r.instant(i)
	switch {
	case form == nil, form.T && form.Tail != "" && form.Tail != "Z": // assignTime keeps that offset
		return false
	case direct != nil:
		*direct = t
	default:
		*nullable = new(t)
	}
	return true
}

// ErrNoRows is what a Row's Scan returns when the query gave no row. It is the ErrNoRows of
// database/sql.
var ErrNoRows = stdsql.ErrNoRows

// Row is the first row of a query, as QueryRow returns it.
type Row struct {
	rows *Rows
	err  error
}

// FirstRow returns the first row of a result. Use it around a call of Query.
func FirstRow(rows *Rows, err error) *Row { return &Row{rows, err} }

// Scan copies the row into dest as Rows.Scan does, and closes the result. It returns ErrNoRows when
// there is no row.
func (r *Row) Scan(dest ...any) error {
	if r.err != nil || r.rows == nil {
		return cmp.Or(r.err, ErrNoRows)
	}
	defer r.rows.Close()
	if !r.rows.Next() {
		if err := r.rows.Err(); err != nil {
			return err
		}
		return ErrNoRows
	}
	return r.rows.Scan(dest...)
}

// Collect reads a result to its end, each row as a T, and closes it. It takes what Query returns:
//
//	users, err := engine.Collect[User](eng.Query(ctx, "SELECT name, age FROM users"))
//
// A struct takes each column into the exported field of the same name, whatever its case and
// underscores, or whose tag names the column (`db:"column"`). Every column must have a field. Any
// other T takes the only column, as Scan does, and so does a struct if that is one, too.
func Collect[T any](rows *Rows, err error) ([]T, error) {
	if err != nil {
		return nil, err
	}
	defer rows.Close()
	into, err := destinations(reflect.TypeFor[T](), rows.inside().Schema)
	if err != nil {
		return nil, asError(fmt.Errorf("collect rows: %w", err))
	}
	var all []T
	for rows.Next() {
		var t T
		if err := rows.Scan(into(reflect.ValueOf(&t).Elem())...); err != nil {
			return nil, asError(fmt.Errorf("collect row %d: %w", len(all)+1, err))
		}
		all = append(all, t)
	}
	return all, rows.Close()
}

// destinations returns a function that gives the destinations for columns in a value of type t.
func destinations(t reflect.Type, s collate.Schema) (func(v reflect.Value) []any, error) {
	whole := func(v reflect.Value) []any { return []any{v.Addr().Interface()} }
	if t.Kind() != reflect.Struct || isScanner(t) || isBig(t) || t == reflect.TypeFor[time.Time]() || t == reflect.TypeFor[Value]() {
		return whole, nil
	}
	fields, all := make([][]int, len(s.Columns)), nested.FieldsOf(t)
	for i, c := range s.Columns {
		if fields[i] = fieldFor(all, c.Name); fields[i] == nil && len(fields) == 1 && s.Kinds.At(0).IsStruct() {
			return whole, nil
		} else if fields[i] == nil {
			return nil, fmt.Errorf("%s has no field for column %s", t, c.Name)
		}
	}
	return func(v reflect.Value) []any {
		dest := make([]any, len(fields))
		for i, f := range fields {
			dest[i] = v.FieldByIndex(f).Addr().Interface()
		}
		return dest
	}, nil
}

func assign(dest any, v Value, k collate.Kind) error {
	p := reflect.ValueOf(dest)
	if p.Kind() != reflect.Pointer || p.IsNil() {
		return fmt.Errorf("the destination is %T, not a pointer to a value", dest)
	}
	switch d := dest.(type) {
	case *Value:
		*d = v
		return nil
	case *any:
		*d = v.Any()
		return nil
	case stdsql.Scanner:
		err := d.Scan(v.Any())
		if err != nil && v.Valid && v.Type == String { // it may want what the string stands for, as sql.NullTime does
			if t, wrong := timeOf(v.Str, k); wrong == nil && d.Scan(t) == nil || (k.Of.IsNumber() || k.Of == Interval) && d.Scan(numberOf(v, k).Any()) == nil {
				return nil
			}
		}
		return err
	case *int64:
		if v.Valid && v.Type == Int {
			*d = v.Int
			return nil
		}
	case *float64:
		if v.Valid && v.Type == Float {
			*d = v.Float
			return nil
		}
	case *string:
		if v.Valid {
			*d = v.String()
			return nil
		}
	case *time.Time:
		if v.Valid && v.Type == String {
			return assignTime(d, v.Str, k)
		}
	}
	return assignReflect(p.Elem(), v, k)
}

func assignReflect(d reflect.Value, v Value, k collate.Kind) error {
	if d.Kind() == reflect.Pointer {
		if !v.Valid {
			d.SetZero()
			return nil
		}
		d.Set(reflect.New(d.Type().Elem()))
		return assignReflect(d.Elem(), v, k)
	}
	if !v.Valid && (d.Kind() == reflect.Slice || d.Kind() == reflect.Map) && nested.IsGo(d.Type()) {
		d.SetZero()
		return nil
	}
	if !v.Valid {
		return fmt.Errorf("NULL does not fit %s; use a pointer to it", d.Type())
	}
	if t, ok := d.Addr().Interface().(*time.Time); ok && v.Type == String {
		return assignTime(t, v.Str, k)
	}
	if t, ok := d.Addr().Interface().(*time.Duration); ok && (k.Of == Interval || k.Of == TimeOfDay) {
		return assignDuration(t, v.Str, k)
	}
	if isBig(d.Type()) {
		return assignBig(d.Addr().Interface(), v, k)
	}
	if v.Type == String && nested.IsGo(d.Type()) {
		return assignNested(d, v.Str, k, 0)
	}
	if k.Of == Interval && d.CanFloat() {
		v = numberOf(v, k)
	}
	if k.Of.IsNumber() && (d.CanInt() || d.CanUint() || d.CanFloat()) {
		if n, err := strconv.ParseUint(v.Str, 10, 64); err == nil && d.CanUint() && !d.OverflowUint(n) {
			d.SetUint(n)
			return nil
		}
		v = numberOf(v, k)
	}
	switch {
	case d.Kind() == reflect.Bool && v.Type == Bool:
		d.SetBool(v.Int != 0)
	case d.CanInt() && v.Type != Float && v.Type != String && !d.OverflowInt(v.Int):
		d.SetInt(v.Int)
	case d.CanUint() && v.Type != Float && v.Type != String && v.Int >= 0 && !d.OverflowUint(uint64(v.Int)):
		d.SetUint(uint64(v.Int))
	case d.CanFloat() && v.Type == Float && !d.OverflowFloat(v.Float):
		d.SetFloat(v.Float)
	case d.CanFloat() && v.Type != String && v.Type != Float:
		d.SetFloat(float64(v.Int))
	case d.Kind() == reflect.String:
		d.SetString(v.String())
	case d.Kind() == reflect.Slice && d.Type().Elem().Kind() == reflect.Uint8 && v.Type == String:
		d.SetBytes([]byte(v.Str))
	default:
		return fmt.Errorf("%s %s does not fit %s", v.Type, v, d.Type())
	}
	return nil
}

// fieldFor returns the index of the field for a column or member, or nil. The tag json counts last.
func fieldFor(fields []nested.Field, name string) (index []int) {
	plain := func(name string) string { return strings.ToLower(strings.ReplaceAll(name, "_", "")) }
	for _, f := range fields {
		switch tag := f.Tag.Get("db"); {
		case tag == name || tag == "" && plain(f.Name) == plain(name):
			return f.Index
		case index == nil && f.Member == name:
			index = f.Index
		}
	}
	return index
}

func isScanner(t reflect.Type) bool {
	return reflect.PointerTo(t).Implements(reflect.TypeFor[stdsql.Scanner]())
}

// assignDuration reads a time of day or an interval.
func assignDuration(d *time.Duration, s string, k collate.Kind) error {
	iv, ok := times.ParseInterval(s)
	if k.Of == TimeOfDay {
		iv = times.Interval{}
		iv.Micros, ok = times.ParseTimeOfDay(s)
	}
	if !ok || iv.Months != 0 || math.Abs(iv.InDays()) > 106751 {
		return fmt.Errorf("%s %s does not fit time.Duration, which has no months, and up to 292 years", k.Type(), s)
	}
	*d = time.Duration(iv.Days)*24*time.Hour + time.Duration(iv.Micros)*time.Microsecond
	return nil
}

// assignTime reads a time. One that is written as in RFC 3339 keeps its offset.
func assignTime(t *time.Time, s string, k collate.Kind) (err error) {
	if len(s) > 10 && s[10] == 'T' {
		if *t, err = time.Parse(time.RFC3339, s); err == nil {
			return nil
		}
	}
	*t, err = timeOf(s, k)
	return err
}

func timeOf(s string, k collate.Kind) (time.Time, error) {
	if t, ok := k.Time(s); ok {
		return t.UTC(), nil
	}
	return time.Time{}, fmt.Errorf("%q is not a date such as 2024-05-01 or 2024-05-01 12:30:00", s)
}

// numberOf returns the number for a string of digits, or v if it is none.
func numberOf(v Value, k collate.Kind) Value {
	if k.Of == Interval {
		if iv, ok := times.ParseInterval(v.Str); ok {
			return FloatValue(iv.InDays())
		}
		return v
	}
	if k.Of == Amount {
		a, valid := collate.ParseAmount(v.Str, k.Point)
		if n, ok := function.ParseInt(string(a.Append(nil))); valid && ok && k.Whole && !a.HasFraction() {
			return IntValue(n)
		}
		if x, ok := a.Float(); valid && ok {
			return FloatValue(x)
		}
	}
	if n, ok := function.ParseInt(v.Str); ok && k.Of == Digits {
		return IntValue(n)
	}
	if f, ok := function.ParseFloat(v.Str); ok {
		return FloatValue(f)
	}
	return v
}

// assignNested fills a slice, array, map or struct from the JSON text of a value of kind k.
func assignNested(d reflect.Value, text string, k collate.Kind, depth int) error {
	isList := d.Kind() == reflect.Slice || d.Kind() == reflect.Array
	if first := jsontext.First(text); isList && first != '[' || !isList && first != '{' || !jsontext.IsValue(text) {
		return fmt.Errorf("%s %.100s does not fit %s", k.Type(), text, d.Type())
	}
	if depth > collate.MaxDepth {
		return fmt.Errorf("a value is nested more than %d deep", collate.MaxDepth)
	}
	var fields []nested.Field
	switch n := int(jsontext.Len(text)); d.Kind() {
	case reflect.Slice:
		d.Set(reflect.MakeSlice(d.Type(), n, n))
	case reflect.Map:
		d.Set(reflect.MakeMapWithSize(d.Type(), n))
	case reflect.Struct:
		fields = nested.FieldsOf(d.Type())
		d.SetZero()
	case reflect.Array:
		if n != d.Len() {
			return fmt.Errorf("a list of %d elements does not fit %s", n, d.Type())
		}
	}
	i, elem, members := 0, k.Elem(), k.Members()
	for key, part := range jsontext.Members(text) {
		name, t := jsontext.Text(key), elem
		for _, m := range members {
			if m.Name == name {
				t = m.Type
			}
		}
		var err error
		i++
		switch d.Kind() {
		case reflect.Map:
			err = assignEntry(d, name, part, k.KeyType(), t, depth)
		case reflect.Struct:
			if index := fieldFor(fields, name); index != nil {
				err = assignPart(d.FieldByIndex(index), part, t, depth)
			}
		default:
			name, err = strconv.Itoa(i), assignPart(d.Index(i-1), part, t, depth)
		}
		if err != nil {
			return fmt.Errorf("[%s]: %w", name, err)
		}
	}
	return nil
}

// assignEntry adds an entry to the map d.
func assignEntry(d reflect.Value, name, part string, keyType, t collate.Type, depth int) (err error) {
	key, value := reflect.New(d.Type().Key()).Elem(), reflect.New(d.Type().Elem()).Elem()
	if key.CanInt() || key.CanUint() || key.CanFloat() || key.Kind() == reflect.Bool {
		err = assignPart(key, name, collate.AnyJSON, depth)
	} else {
		err = assign(key.Addr().Interface(), StringValue(name), keyType.Kind)
	}
	if err == nil {
		err = assignPart(value, part, t, depth)
	}
	if err == nil {
		d.SetMapIndex(key, value)
	}
	return err
}

// assignPart assigns a part of a nested value, which has the type t. In an any, a list is a []any,
// and a struct or map is a map[string]any.
func assignPart(d reflect.Value, part string, t collate.Type, depth int) error {
	if first := jsontext.First(part); first == '[' || first == '{' {
		for d.Kind() == reflect.Pointer {
			d.Set(reflect.New(d.Type().Elem()))
			d = d.Elem()
		}
		switch {
		case d.Kind() == reflect.Interface && d.NumMethod() == 0:
			all := reflect.New(map[byte]reflect.Type{'[': reflect.TypeFor[[]any](), '{': reflect.TypeFor[map[string]any]()}[first]).Elem()
			err := assignNested(all, part, t.Kind, depth+1)
			d.Set(all)
			return err
		case nested.IsGo(d.Type()) && !isScanner(d.Type()):
			return assignNested(d, part, t.Kind, depth+1)
		}
		return assign(d.Addr().Interface(), StringValue(part), t.Kind)
	}
	if t.IsNested() || t.Storage == String { // the text decides
		t.Storage, t.Kind = storageOf(part), collate.NewType(storageOf(part), t.Kind).Kind
		if t.IsNested() {
			t.Kind = collate.Kind{}
		}
	}
	v := vector.Make(t.Storage, 1)
	if !nested.SetExact(v, 0, part, &t) {
		return fmt.Errorf("%.100s is no %s", part, t)
	}
	return assign(d.Addr().Interface(), Value(v.Value(0)), t.Kind)
}

// storageOf returns the type for a JSON value that is not nested. A whole number that is too large
// for an INT keeps its digits.
func storageOf(part string) Type {
	switch _, err := strconv.ParseInt(part, 10, 64); {
	case part == "true" || part == "false":
		return Bool
	case err == nil:
		return Int
	case !strings.HasPrefix(part, `"`) && strings.ContainsAny(part, ".eE"):
		return Float
	}
	return String
}

// hasDigits reports whether v is a number with more digits than its Float or Int holds.
func (v Value) hasDigits() bool { return v.Type != String && v.Str != "" }

// narrow reports that the program takes a value of column i as a float64 or an int64, which does
// not hold its digits. That is a warning for a FLOAT, and an error for an INT.
func (r *Rows) narrow(i int, digits string) error {
	if r.narrower == nil {
		r.narrower = new(r.inside().Converter(format.Untyped))
	}
	c := r.Columns()[i]
	return r.narrower.Narrow(c.Name, c.Type, digits)
}

// scanDigits copies v, the value of column i, into dest, if that takes all its digits. If not, it
// calls narrow, and returns false.
func (r *Rows) scanDigits(i int, dest any, v Value) (done bool, _ error) {
	switch d := dest.(type) {
	case *Value:
		return true, assign(dest, v, collate.Kind{})
	case *stdsql.NullFloat64, *stdsql.Null[float64], *stdsql.Null[float32]:
	case stdsql.Scanner:
		if !reflect.ValueOf(d).IsZero() && d.Scan(v.Str) == nil {
			return true, nil
		}
	default:
		if takesDigits(reflect.TypeOf(dest), v) {
			return true, assign(dest, StringValue(v.Str), collate.Kind{Of: LongDigits})
		}
	}
	return false, r.narrow(i, v.Str)
}

// takesDigits reports whether a value of type t, or the one that it points to, can have all digits
// of v.
func takesDigits(t reflect.Type, v Value) bool {
	for t != nil && t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	if t != nil && t.Kind() == reflect.Uint64 && v.Type == Int {
		_, err := strconv.ParseUint(v.Str, 10, 64)
		return err == nil
	}
	return t != nil && (t.Kind() == reflect.String || isBig(t))
}

func isBig(t reflect.Type) bool {
	return t == reflect.TypeFor[big.Int]() || t == reflect.TypeFor[big.Rat]()
}

// assignBig sets dest, a *big.Int or *big.Rat, to a number or a string of digits. A FLOAT has the
// digits that it prints.
func assignBig(dest any, v Value, k collate.Kind) error {
	if k.Of == Amount {
		v = numberOf(v, k)
	}
	text, x := v.String(), new(big.Rat)
	_, _, ok := decimal.Parse(text) // it refuses exponents that would take much memory
	if ok && (v.Type != String || k.Of.IsNumber()) {
		x, ok = x.SetString(text)
		if d, isRat := dest.(*big.Rat); ok && isRat {
			d.Set(x)
			return nil
		}
		if ok && x.IsInt() {
			dest.(*big.Int).Set(x.Num())
			return nil
		}
	}
	return fmt.Errorf("%s %s does not fit %s", v.Type, v, reflect.TypeOf(dest).Elem())
}
