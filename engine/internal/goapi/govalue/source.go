package govalue

import (
	"fmt"
	"reflect"
	"strconv"
	"strings"
	"time"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/types/jsontext"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// Source assigns single values of a column to Go values. It is for one goroutine.
type Source struct {
	// Narrow is called before a number of the given storage type loses digits in a float64 or an
	// int64, and may refuse that. If it is nil, only an INT is refused.
	Narrow func(storage column.Type, digits string) error
	// KeepDigits gives an any within a nested value the string of a DECIMAL that no float64 holds.
	KeepDigits bool

	tree    *sqltype.Tree
	last    *goType // the type of the last destination of Scan
	matches matchCache
	texts   block
	part    *vector.Vec // holds one part of a nested value
}

// NewSource returns the Source for a column of type t.
func NewSource(t sqltype.Type) *Source { return &Source{tree: treeOf(t)} }

// ScanPlain is Source.Scan where that is only a copy. It returns false for all other values.
func ScanPlain(dest any, v *vector.Vec, row int) bool {
	if v.IsNull(row) || v.Digits != nil {
		return false
	}
	if v.Times != nil {
		d, _ := dest.(*time.Time)
		return d != nil && setInstant(d, v, row)
	}
	switch d := dest.(type) {
	case *bool:
		return v.Type == column.Bool && store(d, v.Bool[row])
	case *int64:
		return v.Type == column.Int && store(d, v.Int[row])
	case *int:
		return v.Type == column.Int && strconv.IntSize == 64 && store(d, int(v.Int[row]))
	case *float64:
		return v.Type == column.Float && store(d, v.Float[row])
	case *string:
		return v.Type == column.String && store(d, strings.Clone(v.Text(row)))
	}
	return false
}

func store[T any](dest *T, x T) bool {
	if dest != nil {
		*dest = x
	}
	return dest != nil
}

// Scan assigns a row of v, which may have Times, to what dest points to.
func (s *Source) Scan(dest any, v *vector.Vec, row int) error {
	p := reflect.ValueOf(dest)
	if p.Kind() != reflect.Pointer || p.IsNil() {
		return fmt.Errorf("the destination is %T, not a pointer to a value", dest)
	}
	d := p.Elem()
	if s.last == nil || s.last.Type != d.Type() {
		s.last = goTypeOf(d.Type())
	}
	return s.assignRow(s.last, d, v, row)
}

func (s *Source) assignRow(g *goType, d reflect.Value, v *vector.Vec, row int) (err error) {
	if v.IsNull(row) {
		return s.assign(g, d, column.Null(s.tree.Storage), s.tree)
	}
	if g, d, err = allocate(g, d); err != nil {
		return err
	}
	if v.Times == nil {
		x := v.Value(row)
		if x.Type == column.String && g.keepsText() {
			x.Str = view(s.texts.copyRow(v, row, v.Len()))
		}
		return s.assign(g, d, x, s.tree)
	}
	if g.class == timeClass && !g.scanner && setInstant(pointerTo[time.Time](d), v, row) {
		return nil
	}
	return s.assign(g, d, column.StringValue(v.TimeText(row)), s.tree)
}

// keepsText reports whether a value of g may refer to the string that it was assigned from.
func (g *goType) keepsText() bool {
	switch g.class {
	case intClass, uintClass, floatClass, timeClass, durationClass, bytesClass, byteArrayClass, jsonClass:
		return g.scanner
	}
	return true
}

// allocate returns d, or a new value to which it points from now on.
func allocate(g *goType, d reflect.Value) (*goType, reflect.Value, error) {
	for range sqltype.MaxDepth {
		if g.class != pointerClass {
			return g, d, nil
		}
		d.Set(reflect.New(g.Type.Elem()))
		g, d = g.elem(), d.Elem()
	}
	return g, d, errTooDeep
}

// assign sets d, which has the type g, to v, which has the type t.
func (s *Source) assign(g *goType, d reflect.Value, v column.Value, t *sqltype.Tree) (err error) {
	if v.Valid {
		if g, d, err = allocate(g, d); err != nil {
			return err
		}
	}
	switch {
	case g.class == nullableClass:
		return s.assignNullable(g, d, v, t)
	case g.scanner:
		return s.assignScanner(d, v, t.Kind)
	case g.class == valueClass:
		*pointerTo[column.Value](d) = WithNumber(v, t.Kind)
		return nil
	case !v.Valid && g.canBeNil():
		d.SetZero()
		return nil
	case !v.Valid:
		return fmt.Errorf("NULL does not fit %s; use a pointer to it", g)
	case g.unmarshaler:
		return s.assignUnmarshaler(g, d, v, t)
	}
	return s.assignByClass(g, d, v, t)
}

// assignNullable converts as database/sql does, for the types that it knows.
func (s *Source) assignNullable(g *goType, d reflect.Value, v column.Value, t *sqltype.Tree) error {
	d.SetZero()
	if !v.Valid {
		return nil
	}
	within := g.elem()
	isKnown := within.class >= boolClass && within.class <= anyClass && !within.unmarshaler
	losesDigits := hasDigits(v) && within.class == floatClass
	if isKnown && !losesDigits && s.assignScanner(d, v, t.Kind) == nil {
		return nil
	}
	err := s.assign(within, d.Field(0), v, t)
	d.Field(1).SetBool(err == nil)
	return err
}

// assignScanner offers v to a sql.Scanner in one form after the other, until it takes one.
func (s *Source) assignScanner(d reflect.Value, v column.Value, k sqltype.Kind) error {
	takes := func(x any) bool { return callScan(d, x) == nil }
	if hasDigits(v) {
		if takes(v.Str) || takes([]byte(v.Str)) {
			return nil
		}
		if err := s.narrow(v); err != nil {
			return err
		}
	}
	err := callScan(d, v.Any())
	if err == nil || !v.Valid {
		return err
	}
	if v.Type == column.String {
		if t, ok := k.Time(v.Str); ok && takes(t.UTC()) {
			return nil
		}
		isNumber := k.Of.IsNumber() || k.Of == column.Interval
		if isNumber && takes(numberOf(v, k).Any()) || takes([]byte(v.Str)) {
			return nil
		}
	}
	isExact := k.Of == column.Decimal || k.IsHuge()
	if n, _ := exactNumber(v); isExact && (takes(n.String()) || takes(n.Append(nil))) {
		return nil
	}
	return err
}

// assignUnmarshaler is the inverse of Datum.usesText: it calls UnmarshalText for a value that the
// type cannot take otherwise. Bytes could take any text, so there the method comes first.
func (s *Source) assignUnmarshaler(g *goType, d reflect.Value, v column.Value, t *sqltype.Tree) error {
	isBytes := g.class == bytesClass || g.class == byteArrayClass
	if isBytes && t.Sub == sqltype.NoSubtype && callUnmarshalText(d, v.String()) == nil {
		return nil
	}
	err := s.assignByClass(g, d, v, t)
	isNumber := v.Type != column.String && g.Type.Kind() <= reflect.Float64
	if err == nil || isNumber {
		return err
	}
	err = callUnmarshalText(d, v.String())
	if err != nil && t.Of.IsTime() {
		if at, ok := t.Time(v.Str); ok && callUnmarshalText(d, at.UTC().Format(time.RFC3339Nano)) == nil {
			return nil
		}
	}
	return err
}

func (s *Source) assignByClass(g *goType, d reflect.Value, v column.Value, t *sqltype.Tree) error {
	isLength := t.Of == column.Interval || t.Of == column.Time
	switch c := g.class; {
	case c == stringClass:
		d.SetString(v.String())
	case c == anyClass && g.Type.NumMethod() == 0:
		d.Set(reflect.ValueOf(v.Any()))
		return s.narrow(v)
	case c == boolClass && v.Type == column.Bool:
		d.SetBool(v.Int != 0)
	case v.Type != column.String:
		return s.assignNumber(g, d, v, t.Kind)
	case c == bytesClass, c == jsonClass:
		d.SetBytes([]byte(v.Str))
	case g.isNested():
		return s.assignNested(g, d, v.Str, t, 0)
	case t.IsAnyJSON() && !jsontext.BeginsNested(jsontext.Trim(v.Str)) && jsontext.Valid(v.Str):
		return s.assignPart(g, d, jsontext.Trim(v.Str), t, 0)
	case c == byteArrayClass:
		return assignByteArray(d, v.Str, t.Kind)
	case c == timeClass:
		return assignTime(pointerTo[time.Time](d), v.Str, t.Kind)
	case c == durationClass && isLength:
		return assignDuration(pointerTo[time.Duration](d), v.Str, t.Kind)
	default:
		return s.assignNumber(g, d, v, t.Kind)
	}
	return nil
}

func assignByteArray(d reflect.Value, s string, k sqltype.Kind) error {
	if len(s) == d.Len() && k.Sub != sqltype.UUID {
		copy(d.Bytes(), s)
		return nil
	}
	id, ok := sqltype.ParseUUID(s)
	if !ok || d.Len() != len(id) || k.Sub == sqltype.Blob {
		return fmt.Errorf("a %s of %d bytes does not fit %s", k.Type().FullName(), len(s), d.Type())
	}
	copy(d.Bytes(), id[:])
	return nil
}
