package function

import (
	"cmp"
	"slices"
	"strings"
	"unsafe"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

// The binder puts these functions around strings that have a kind. Their second argument is a
// constant from sqltype.Kind.Arg.
var (
	// Key returns the collation key by which a string is compared.
	Key = withRowKeys(ofKind("KEY OF", keys), keys, false)
	// Sortable returns the key and then the string, for functions that choose a value by its key.
	Sortable = withRowKeys(ofKind("KEY AND TEXT", sortables), sortables, true)
	// Original returns the original string in a result of Sortable.
	Original = withKind("TEXT OF", fn1(func(s string) string {
		_, text, _ := strings.Cut(s, keyEnd)
		return text
	}))
	// ISO returns a time that needs an order of day and month as one that needs none.
	ISO = ofKind("ISO TIME", func(k sqltype.Kind, texts []string, out *vector.Vec) error {
		return eachString(out, func(dst []byte, i int) ([]byte, error) {
			switch t, ok := k.Time(texts[i]); {
			case !ok:
				return append(dst, texts[i]...), nil
			case t.Nano%1000 != 0:
				return times.Full.Append(dst, t), nil
			default:
				return dateTimeOf(t).append(dst), nil
			}
		})
	})
)

// keyEnd is less than anything that can follow within a key, where a 1 comes after each 0.
const keyEnd = "\x00\x00"

func withKind(name string, os ...Overload) *Func {
	return &Func{Name: name, Class: "kind", Usage: name + "(s, kind)", Overloads: os}
}

// ofKind returns a function of a string and its kind.
func ofKind(name string, f func(k sqltype.Kind, texts []string, out *vector.Vec) error) *Func {
	return withKind(name,
		Overload{Args: []column.Type{column.String, column.Int}, Result: column.String, Eval: func(args []*vector.Vec, out *vector.Vec) error {
			if out.Len() == 0 {
				return nil
			}
			return f(sqltype.OfArg(args[1].Value(0)), args[0].Strings(), out)
		}}.safe(),
		Overload{Args: []column.Type{column.String, column.String}, Result: column.String, Prepare: WithType(1, func(t sqltype.Type) Kernel {
			return func(args []*vector.Vec, out *vector.Vec) error { return f(t.Kind, args[0].Strings(), out) }
		})}.safe())
}

// withRowKeys gives the overload of Key or Sortable for shapes a kernel that takes nested vectors.
// ofTexts computes it for other vectors.
func withRowKeys(f *Func, ofTexts func(sqltype.Kind, []string, *vector.Vec) error, sortable bool) *Func {
	o := &f.Overloads[1]
	o.Nested, o.Prepare = true, WithType(1, func(t sqltype.Type) Kernel {
		tree := sqltype.NewTree(t)
		var plain []byte
		return func(args []*vector.Vec, out *vector.Vec) error {
			v := args[0]
			if t.IsEnum() {
				return enumKeys(tree, v.Strings(), out, sortable)
			}
			if !v.IsNested() || !t.IsNested() {
				return ofTexts(t.Kind, v.Strings(), out)
			}
			k, rows := tree.RowKeyer(v.Nested.Array), v.Nested.Rows
			if !sortable {
				return rowKeys(k, rows, out)
			}
			texts := column.NewFormatter(v.Nested.Array)
			return eachKey(out, func(dst []byte, i int) []byte {
				plain = k.Append(plain[:0], int(rows[i]))
				return texts.Append(AppendSortable(dst, plain, ""), int(rows[i]))
			})
		}
	})
	return f
}

// rowKeys computes Key for some rows of a nested array.
func rowKeys(k *sqltype.RowKeyer, rows []int32, out *vector.Vec) error {
	if width := k.FixedWidth(); width > 0 {
		out.Own()
		if err := out.Take(width * len(rows)); err != nil {
			return err
		}
		if all := out.Allocate(width * len(rows)); k.PutFixed(all, rows) {
			for i := range rows {
				out.Str[i] = stringOf(all[i*width:][:width])
			}
			return nil
		}
	}
	return eachKey(out, func(dst []byte, i int) []byte { return k.Append(dst, int(rows[i])) })
}

// eachKey is eachString for keys, which may be longer than any string.
func eachKey(out *vector.Vec, appendKey func(dst []byte, i int) []byte) error {
	const takenAtOnce = 1 << 12
	out.Own()
	made := 0
	for i := range out.Str {
		if out.IsNull(i) {
			continue
		}
		key := appendKey(out.Tail(), i)
		out.SetTail(i, key)
		made += len(key)
		if made >= takenAtOnce {
			if err := out.Take(made); err != nil {
				return err
			}
			made = 0
		}
	}
	return out.Take(made)
}

// enumKeys computes Key or Sortable for the values of an enum type.
func enumKeys(enum *sqltype.Tree, texts []string, out *vector.Vec, sortable bool) error {
	var key []byte
	return eachString(out, func(dst []byte, i int) ([]byte, error) {
		if !sortable {
			return enum.AppendKey(dst, texts[i]), nil
		}
		key = enum.AppendKey(key[:0], texts[i])
		return AppendSortable(dst, key, texts[i]), nil
	})
}

// WithType returns the Prepare of an overload whose argument at is a constant from plan.TypeArg.
// prepare gets the type once.
func WithType(at int, prepare func(t sqltype.Type) Kernel) func() Kernel {
	return func() Kernel {
		var kernel Kernel
		return func(args []*vector.Vec, out *vector.Vec) error {
			if out.Len() == 0 {
				return nil
			}
			if kernel == nil {
				t, err := sqltype.DecodeType(strings.Clone(args[at].Text(0)))
				if err != nil {
					return err
				}
				kernel = prepare(t)
			}
			return kernel(args, out)
		}
	}
}

func keys(k sqltype.Kind, texts []string, out *vector.Vec) error {
	var r times.Reader
	var w times.Writer
	appendKey := keyer(k)
	out.Own()
	for i, s := range texts {
		if out.IsNull(i) {
			continue
		}
		key := out.Tail()
		if t, ok := r.Read(unsafe.Slice(unsafe.StringData(s), len(s))); ok && k.Of.IsTime() {
			key = w.Append(key, &times.Full, t)
		} else {
			key = appendKey(key, s, k, out, i)
		}
		if err := out.Take(len(key)); err != nil {
			return err
		}
		out.SetTail(i, key)
	}
	return nil
}

func sortables(k sqltype.Kind, texts []string, out *vector.Vec) error {
	key, appendKey := make([]byte, 0, 40), keyer(k)
	return eachString(out, func(dst []byte, i int) ([]byte, error) {
		key = appendKey(key[:0], texts[i], k, out, i)
		return AppendSortable(dst, key, texts[i]), nil
	})
}

// AppendSortable appends the result of Sortable for a string with a key.
func AppendSortable(dst, key []byte, text string) []byte {
	for _, c := range key {
		dst = append(dst, c)
		if c == 0 {
			dst = append(dst, 1)
		}
	}
	return append(append(dst, keyEnd...), text...)
}

// CompareToSortable compares a key with the key in a result of Sortable. It takes "" for an empty
// key.
func CompareToSortable(key []byte, sortable string) int {
	for _, c := range key {
		switch {
		case len(sortable) < len(keyEnd) || sortable[:len(keyEnd)] == keyEnd:
			return 1
		case c != sortable[0]:
			return cmp.Compare(c, sortable[0])
		case c == 0:
			sortable = sortable[2:]
		default:
			sortable = sortable[1:]
		}
	}
	if sortable == "" || strings.HasPrefix(sortable, keyEnd) {
		return 0
	}
	return -1
}

// keyer returns appendKey, or for nested values a function like it that has decoded their shape.
func keyer(k sqltype.Kind) func(dst []byte, s string, k sqltype.Kind, out *vector.Vec, i int) []byte {
	if !k.IsNested() {
		return appendKey
	}
	tree := sqltype.NewTree(k.Type())
	return func(dst []byte, s string, _ sqltype.Kind, _ *vector.Vec, _ int) []byte { return tree.AppendKey(dst, s) }
}

// appendKey appends the key of s, which is for row i of out. It notes the row as lost if s is not a
// valid value of its kind, so that its key is made of its bytes.
func appendKey(dst []byte, s string, k sqltype.Kind, out *vector.Vec, i int) []byte {
	if k.Of.IsTime() {
		if t, ok := k.Time(s); ok {
			return times.Full.Append(dst, t)
		}
	}
	key := k.AppendKey(dst, s)
	if k.Of == column.Time && string(key[len(dst):]) == s && !isInterval(s) || k.Of == column.Interval && key[len(dst)] == 't' ||
		k.Of.IsTime() || k.Of.IsNumber() && key[len(dst)] == 't' || k.Of == column.Amount && k.Point == 0 && IsUnclearAmount(s) {
		out.Lost = append(out.Lost, int32(i))
	}
	return key
}

// TakesTimes reports whether f sees the instants of its arguments, and not their strings.
func (f *Func) TakesTimes() bool {
	return f.Class == classDate && f.Time.format == nil || f.Name == "+" || f.Name == "-"
}

// ReadsClock reports whether f needs only the time of day of its argument.
func (f *Func) ReadsClock() bool { return f.Time.readsClock }

// Known is what the binder knows of an argument. KindOf gets only those that are STRINGs.
type Known struct {
	Kind column.TextKind
	Text string // the value of a constant

	// Only Overload.CanFail gets these.
	IsConst   bool    // a constant, but not NULL
	Number    float64 // its value, if it is an INT or a FLOAT
	IsFromInt bool    // a FLOAT that is cast from an INT
}

// KnownConstant returns what is known of a constant, apart from its kind.
func KnownConstant(v column.Value) Known {
	k := Known{IsConst: v.Valid, Text: v.Str, Number: v.Float}
	if v.Type == column.Int {
		k.Number = float64(v.Int)
	}
	return k
}

// KindOf returns the kind of a STRING that a date function returns. oneForm says that its strings
// have the order and the equality of their instants.
func (f *Func) KindOf(args []Known) (kind column.TextKind, oneForm bool) {
	if f.IsUser() {
		return column.NoKind, false
	}
	if f.Time.format != nil && len(args) == 2 { // the format decides: try it
		_, kind := f.Time.format.sample(args[1].Text)
		return cmp.Or(kind, column.Timestamp), false
	}
	if f.Returns != column.NoKind {
		return f.Returns, f.Returns != column.Interval
	}
	if f.kindOf != nil {
		return f.kindOf(args)
	}
	return column.NoKind, false
}

// kindUnlessFormatted is the kindOf of a function that returns a timestamp unless it has a format.
func kindUnlessFormatted(args []Known) (column.TextKind, bool) {
	if len(args) > 0 {
		return column.NoKind, false
	}
	return column.Timestamp, true
}

// kindByUnit is the kindOf of a function that truncates ByUnit.
func kindByUnit(args []Known) (column.TextKind, bool) {
	u, err := singleUnit(args[0].Text)
	if err == nil && !u.short() {
		return column.Date, true
	}
	return column.Timestamp, err == nil
}

// kindByWidth is the kindOf of a function that truncates ByWidth.
func kindByWidth(args []Known) (column.TextKind, bool) {
	width, err := parseWidth(args[0].Text)
	if err == nil && !width.clock && len(args) == 2 {
		return column.Date, true
	}
	return column.Timestamp, err == nil && width.clock
}

// kindWhenMoved is the kindOf of a function that moves a time.
func kindWhenMoved(args []Known) (column.TextKind, bool) { return KindOfShift(args), false }

// KindOfShift returns the kind of a time that is moved. Its unit may be among args.
func KindOfShift(args []Known) column.TextKind {
	kind := column.NoKind
	for _, a := range args {
		if u, err := findUnit(a.Text); err == nil {
			if iv, _ := u.times(1); iv.clock {
				kind = column.Timestamp
			}
		} else if _, clock := parseTime(a.Text); clock && a == args[0] || a.Kind == column.Time || a.Kind == column.Interval {
			return column.Interval // a time of MySQL
		} else if a.Text == "" && a.Kind != column.Date {
			kind = column.Timestamp
		} else {
			kind = max(kind, a.Kind, kindOfText(a.Text))
		}
	}
	return kind
}

func kindOfText(s string) column.TextKind {
	switch t, ok := times.Parse(s, 0); {
	case !ok:
		return column.NoKind
	case t.Clock:
		return column.Timestamp
	}
	return column.Date
}

// NamesItsErrors reports whether the errors of f should begin with its name. The others have the
// name already, or f is one that no statement writes.
func (f *Func) NamesItsErrors() bool {
	return !slices.Contains([]string{"operator", "kind", ClassStrict, ClassWide}, f.Class) && !f.IsUser()
}
