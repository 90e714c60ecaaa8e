package function

import (
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/types/calendar"
	"github.com/eau2db/eau2/internal/types/times"
)

// A date function computes on a dateTime. Its overloads for SQL parse and format text around that.
// Each has a native form that takes and returns times as microseconds since 1970-01-01, and that
// the planner calls wherever a time is a number: see optimize/time_native.go. A native form
//
//   - has an INT wherever its overload has a time, and otherwise the same types,
//   - needs constants for its other strings, such as a unit, a zone or a format, except for one
//     that it parses, and in a function with a SampleString,
//   - returns a time that rises with its first time, or falls by at most NativeSlack.

// NativeSlack is how many days a native function may go back when its argument goes on. Clocks are
// set back, and a month after the last hour of January 30 is later than one after January 31.
const NativeSlack = 4

// The first and the last microsecond of the years 0 to 9999.
const (
	firstMicro = calendar.First * day
	lastMicro  = (calendar.Last+1)*day - 1
)

// dayOf returns the day number of such a microsecond.
func dayOf(micros int64) int { return int(uint64(micros-firstMicro)/day) + calendar.First }

// nativeVariant returns a function with the native forms of the overloads of f, or nil.
func nativeVariant(f *Func) *Func {
	var os []Overload
	for _, o := range f.Overloads {
		if o.native == nil {
			continue
		}
		native := *o.native
		if native.safety == nil {
			native.safety = o.safety
		}
		if f.Time.SampleString != "" {
			native = byStrings(native)
		}
		os = append(os, native)
	}
	if os == nil {
		return nil
	}
	return &Func{Name: "NATIVE " + f.Name, Class: classDate, Usage: f.Usage, Overloads: os, onText: f}
}

// Native returns the native form of an overload of f, or nil.
func (f *Func) Native(o *Overload) (*Func, *Overload) {
	if f.native == nil || o.native == nil {
		return nil, nil
	}
	before := 0
	for i := 0; &f.Overloads[i] != o; i++ {
		if f.Overloads[i].native != nil {
			before++
		}
	}
	return f.native, &f.native.Overloads[before]
}

// OnText is the inverse of Native. It returns nil unless f is native.
func (f *Func) OnText(native *Overload) (*Func, *Overload) {
	if f.onText == nil {
		return nil, nil
	}
	for i := range f.onText.Overloads {
		o := &f.onText.Overloads[i]
		if _, own := f.onText.Native(o); own == native {
			return f.onText, o
		}
	}
	return nil, nil
}

// Probe returns the result of o for one row without NULLs. It is NULL after an error.
func (o *Overload) Probe(row []column.Value) column.Value { return o.Prober()(row) }

// Prober returns Probe for rows that have the same constants.
func (o *Overload) Prober() func(row []column.Value) column.Value {
	kernel, out := o.Kernel(), new(vector.Vec)
	var args []*vector.Vec
	return func(row []column.Value) column.Value {
		for i, v := range row {
			if i == len(args) {
				args = append(args, new(vector.Vec))
			}
			args[i].Fill(v, 1)
		}
		out.Reset(o.Result, 1)
		if err := kernel(args, out); err != nil {
			return column.Null(o.Result)
		}
		return out.Value(0)
	}
}

// Resolution returns a unit within which the result of a native overload does not depend on its
// time. row has the constants among its arguments.
func (o *Overload) Resolution(row []column.Value) times.Unit {
	if o.resolution == nil {
		return times.Micro
	}
	return o.resolution(row)
}

// within returns os, whose native forms give the same for all times within a unit.
func within(u times.Unit, os []Overload) []Overload {
	for _, o := range os {
		o.native.resolution = func([]column.Value) times.Unit { return u }
	}
	return os
}

// withNative returns o with a native form.
func withNative(o, native Overload) Overload {
	o.native = &native
	return o
}

// withConstants returns a native form that has strings among its arguments. prepare gets their
// values once, by the numbers of the arguments.
func withConstants(result column.Type, args []column.Type, prepare func(texts []string) (Kernel, error)) Overload {
	return Overload{Args: args, Result: result, Prepare: func() Kernel {
		var kernel Kernel
		return func(args []*vector.Vec, out *vector.Vec) error {
			if out.Len() == 0 {
				return nil
			}
			if kernel == nil {
				texts := make([]string, len(args))
				for i, v := range args {
					texts[i] = strings.Clone(v.Value(0).Str)
				}
				prepared, err := prepare(texts)
				if err != nil {
					return err
				}
				kernel = prepared
			}
			return kernel(args, out)
		}
	}}
}

// eachInstant sets the rows of out that are not NULL to the times that f returns. A row becomes
// NULL if ok is false, or its year is not from 0 to 9999.
func eachInstant(out *vector.Vec, f func(i int) (micros int64, ok bool)) error {
	for i := range out.Int {
		if out.IsNull(i) {
			continue
		}
		micros, ok := f(i)
		out.Int[i] = micros
		if !ok || micros < firstMicro || micros > lastMicro {
			out.Lose(i)
		}
	}
	return nil
}

// mapInstants returns the kernel of a function of the time in argument at.
func mapInstants(at int, f func(micros int64) int64) Kernel {
	return func(args []*vector.Vec, out *vector.Vec) error {
		in := args[at].Int
		return eachInstant(out, func(i int) (int64, bool) { return f(in[i]), true })
	}
}

// ofDate is ofInstant for a function that does not look at the time of day.
func ofDate(f func(m dateTime) int64) []Overload { return within(times.Day, ofInstant(f)) }

// ofInstant returns the overloads of a function that takes a date and returns an INT.
func ofInstant(f func(m dateTime) int64) []Overload {
	text := try1(func(s string) (int64, error) {
		m, ok := parseDateTime(s)
		if !ok {
			return 0, errNull
		}
		return f(m), nil
	})
	return allSafe(withNative(text, loop1(func(r, micros []int64) {
		for i, x := range micros {
			r[i] = f(ofEpoch(x))
		}
	})))
}

// ofDateInMode returns the overloads of a function of weeks, whose mode is that of ISO 8601 unless
// an argument gives it.
func ofDateInMode(f func(m dateTime, mode int64) int64) []Overload {
	text := try2(func(s string, mode int64) (int64, error) {
		m, ok := parseDateTime(s)
		if !ok {
			return 0, errNull
		}
		return f(m, mode), nil
	})
	native := fn2(func(micros, mode int64) int64 { return f(ofEpoch(micros), mode) })
	return within(times.Day, append(ofDate(func(m dateTime) int64 { return f(m, isoWeeks) }),
		withNative(text, native).safe()))
}

// ofClock returns the overloads of a function that takes a time, with or without a date, and
// returns an INT. The time is negative only without a date.
func ofClock(f func(micros int64) int64) []Overload {
	text := try1(func(s string) (int64, error) {
		t, ok := parseClock(s)
		if !ok {
			return 0, errNull
		}
		return f(t), nil
	})
	return allSafe(withNative(text, fn1(func(micros int64) int64 { return f(ofEpoch(micros).micros) })))
}

// partOfClock is ofClock for a part of a time, which has no sign.
func partOfClock(f func(micros int64) int64) []Overload {
	return ofClock(func(t int64) int64 { return f(max(t, -t)) })
}

// nameOfDate returns the overloads of a function that takes a date and returns a name.
func nameOfDate(f func(m dateTime) string) []Overload {
	text := try1(func(s string) (string, error) {
		m, ok := parseDateTime(s)
		if !ok {
			return "", errNull
		}
		return f(m), nil
	})
	native := try1(func(micros int64) (string, error) { return f(ofEpoch(micros)), nil })
	return within(times.Day, allSafe(withNative(text, native)))
}

// dateOfDate returns the overloads of a function that takes a date and returns one.
func dateOfDate(f func(m dateTime) dateTime) []Overload {
	text := text1(func(dst []byte, s string) ([]byte, error) {
		m, ok := parseDateTime(s)
		if !ok {
			return nil, errNull
		}
		return f(m).append(dst), nil
	})
	native := mapInstants(0, func(micros int64) int64 { return f(ofEpoch(micros)).sinceEpoch() })
	return allSafe(withNative(text, Overload{Args: []column.Type{column.Int}, Result: column.Int, Eval: native}))
}

// dateOfNumbers returns the overload of a function that makes a date of numbers. ok is false if
// there is no such date.
func dateOfNumbers(types []column.Type, f func(args []*vector.Vec, i int) (m dateTime, ok bool)) Overload {
	text := func(args []*vector.Vec, out *vector.Vec) error {
		return eachString(out, func(dst []byte, i int) ([]byte, error) {
			if m, ok := f(args, i); ok && m.inRange() {
				return m.append(dst), nil
			}
			return nil, errNull
		})
	}
	native := func(args []*vector.Vec, out *vector.Vec) error {
		return eachInstant(out, func(i int) (int64, bool) {
			m, ok := f(args, i)
			return m.sinceEpoch(), ok && m.inRange()
		})
	}
	return withNative(Overload{Args: types, Result: column.String, Eval: text}, Overload{Args: types, Result: column.Int, Eval: native}).safe()
}

// withLoop returns one overload with another native form, which computes a whole vector.
func withLoop(loop func(r, micros []int64), os []Overload) []Overload {
	return overloads(withNative(os[0], loop1(loop)))
}

func hoursOf(r, a []int64) {
	for i, x := range a {
		r[i] = int64(uint64(x-firstMicro) / hour % 24)
	}
}

func minutesOf(r, a []int64) {
	for i, x := range a {
		r[i] = int64(uint64(x-firstMicro) / minute % 60)
	}
}

func secondsOf(r, a []int64) {
	for i, x := range a {
		r[i] = int64(uint64(x-firstMicro) / second % 60)
	}
}

func epochsOf(r, a []int64) {
	for i, x := range a {
		r[i] = int64(uint64(x-firstMicro)/second) + firstMicro/second
	}
}
