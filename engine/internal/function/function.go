package function

import (
	"cmp"
	"fmt"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

// Func is a scalar function or operator.
type Func struct {
	Name      string   // upper case, or the operator's sign
	Aliases   []string // one that begins with TRY_ gives NULL without a warning
	Class     string   // operator, numeric, string, date, conditional, json, list, user or closure
	Usage     string   // a call such as SUBSTRING(s, from[, len])
	Doc       string   // one line
	Overloads []Overload
	Varies    Volatility
	// HasSideEffects says that a call matters even if nothing reads its result. Varies is PerRow.
	HasSideEffects bool

	// SentAs is empty, or another name that the function has in the plans that nodes send each
	// other. It lets Name change while nodes of an earlier release are running.
	SentAs string
	// Since is the protocol with which the function came, or 0 if all nodes have it. Beside an older
	// node, the coordinator runs a plan that calls it.
	Since byte
	// takesWords says that its arguments are words of wide numbers, of which it loses no digit.
	takesWords bool

	// Signature is nil unless a user-defined function converts its arguments itself.
	Signature *Signature

	// The other fields are for the rules of the binder and the optimizer. Most functions need none.

	// Returns is the kind of a STRING result. If that depends on the arguments, kindOf computes it
	// as described at KindOf.
	Returns column.TextKind
	kindOf  func(args []Known) (kind column.TextKind, oneForm bool)
	// Shape is the type of a nested result, if it is always the same. It overrides List.Params.
	Shape sqltype.Type
	// Partial says that the result is NULL for some values. Functions of dates, JSON and lists need
	// not say so. A test in package eval tries all functions, and fails for one that lacks this.
	Partial bool
	// Hoisted says that a call which is the same for all elements leaves a lambda even from under a
	// condition, although it might fail. It reads a whole list, so the time would be quadratic.
	Hoisted bool
	// Orders says that the function needs the order of its arguments, and not only their equality.
	Orders bool
	// Alike says that the arguments have one type, except for the first Conditions of them. A
	// conditional function returns this type.
	Alike      bool
	Conditions int
	// WidthOfFirst is not 0 if the result has the common width of that number of first arguments,
	// if these are integers or FLOAT32s.
	WidthOfFirst int
	// RoundsUp says that the result may be beyond that width, as 255 becomes 260.
	RoundsUp bool

	// Slopes is nil unless the function is monotonic. It returns for each argument of a call of o
	// whether the result rises with it (1), falls (-1) or may do either (0). It returns nil for a
	// call that is not monotonic.
	Slopes func(o *Overload, args []Known) []int

	// Flipped names the comparison with its sides exchanged, and Negated its opposite, if any.
	Flipped, Negated string
	// Equality says that a comparison is true just for equal values, so it can be the key of a join.
	Equality bool

	Time TimeTraits
	JSON JSONTraits
	List ListTraits

	// native has the native forms of the overloads, and its onText leads back: see time_native.go.
	native, onText *Func

	// Strict is nil, or the variant that computes as PostgreSQL does. See strict.go. A function with
	// strictError gets a variant that fails where it returns NULL itself.
	Strict      *Func
	strictError *strictError
	// StrictInCasts says that only casts use Strict, and calls do not.
	StrictInCasts bool
	// Lenient is the inverse of Strict for such a function.
	Lenient *Func
}

// TimeTraits describes a function of dates, times or intervals.
type TimeTraits struct {
	// Zone says what the function does with a TIMESTAMPTZ.
	Zone ZoneUse
	// KeepsInfinity says that a STRING result is infinity or -infinity if an argument is.
	KeepsInfinity bool
	// SampleString is a valid unit or zone, if the native forms take these from columns, too.
	SampleString string
	// LongTime says that the result can be a time of up to 838 hours, as in MySQL.
	LongTime bool
	// Direction is 1 for f(time, n, unit) if it moves the time forward, and -1 if back.
	Direction int
	// Truncates says that f(period, time) returns the start of the period that the time is in.
	Truncates Period
	// LengthUnit is not 0 if f of an interval or a time of day is its length, in units of this many
	// microseconds.
	LengthUnit int64
	// Counts is not zero if f(n) is n times this interval.
	Counts times.Interval
	// WeekMode says that an optional second argument chooses how weeks are counted.
	WeekMode   bool
	readsClock bool            // the function needs only the time of day of its argument
	format     *formatLanguage // nil unless the function reads a string in a format
}

// JSONTraits describes a function of JSON.
type JSONTraits struct {
	// Extracts says that f(json, path) returns the part at the path, and in which form.
	Extracts Extraction
	// NoPath says that the second argument of a function of JSON is not a path.
	NoPath bool
}

// ListTraits describes a function of lists or maps.
type ListTraits struct {
	// Params has a letter for each argument of a function of ClassList: a list, a map, a string, or
	// any x. Those after a blank are optional, and + repeats a letter. "" means one list.
	Params string
	// KeepsElements says that the result is a list of elements of the arguments, which are lists.
	KeepsElements bool
	// Aggregate names the aggregate that the function computes of the elements of a list.
	Aggregate string
	// OnlySQL says that the arguments need the binder of SQL, as a lambda does.
	OnlySQL bool
}

// Period says how the first argument of a function gives a period of time.
type Period uint8

// The ways to give a period.
const (
	NoPeriod Period = iota
	ByUnit          // such as 'month'; a third argument is a zone
	ByWidth         // such as '15 minutes'; a third argument is a zone or an origin
)

// Extraction is the form in which a function returns a part of a JSON value.
type Extraction uint8

// The forms of a part.
const (
	NoPart     Extraction = iota
	PartAsJSON            // the part as it is written
	PartAsText            // a string without its quotes
)

// HasShape reports whether the result of f always has the nested type Shape.
func (f *Func) HasShape() bool { return !f.Shape.IsZero() }

// IsComparison reports whether f is one of =, <>, <, <=, >, >= and <=>.
func (f *Func) IsComparison() bool { return f.Flipped != "" }

// Volatility says when a function returns another result for the same arguments.
type Volatility uint8

// The levels of volatility.
const (
	Never        Volatility = iota // may be computed once for equal arguments, or while planning
	PerStatement                   // NOW(): the binder computes the value once a statement
	PerRow                         // RAND(): computed again for every row
)

// Overload is a Func for certain types of arguments.
type Overload struct {
	Args     []column.Type
	Optional int  // number of arguments at the end that may be left out
	Variadic bool // the last argument may repeat
	Mixed    bool // any arguments of any types may follow; only the binder makes such a call
	AsText   bool // STRING arguments also take BOOL, INT and FLOAT, cast to STRING
	Result   column.Type
	// A NullSafe overload sees NULL arguments and sets out.Null itself. For all others, a row with
	// a NULL argument is NULL. The evaluator sets out.Null before it calls Eval. In such rows Eval
	// may return any value, but must not fail because of them.
	NullSafe bool
	// A Nested overload gets nested vectors as they are, and not their texts. It may return one.
	Nested bool
	// WritesNumbers says that the kernel also takes an INT or a FLOAT in place of its text, for all
	// arguments but the first.
	WritesNumbers bool

	// Eval computes one vector. out has the type and length of the result and, unless NullSafe, its
	// NULLs. All args have the same length. A constant argument has Const set, and its value in
	// every row. Eval may add NULLs with out.SetNull. Any number of goroutines may call Eval at the
	// same time.
	Eval Kernel
	// Prepare is set instead of Eval if the function keeps state between vectors, such as a
	// compiled pattern. It returns a kernel for one evaluator and one goroutine.
	Prepare func() Kernel
	// Lambda is set instead of Prepare if a call has a body: see list_lambda.go.
	Lambda func(Body) Kernel

	safety safety    // nil if every call can fail: see failure.go
	native *Overload // nil, or the same for times as numbers: see time_native.go
	// resolution is nil, or returns the Resolution of a native overload.
	resolution func(row []column.Value) times.Unit
}

// Kernel computes a function on vectors, as described at Overload.Eval.
type Kernel func(args []*vector.Vec, out *vector.Vec) error

// Kernel returns Eval, or a new kernel from Prepare.
func (o *Overload) Kernel() Kernel {
	if o.Prepare != nil {
		return o.Prepare()
	}
	return o.Eval
}

// WireName returns the name of f in the plans that nodes send each other. Lookup finds it.
func (f *Func) WireName() string { return cmp.Or(f.SentAs, f.Name) }

// Resolve returns the overload for arguments of these types. isNull[i] says that argument i is the
// literal NULL, which fits any type. BOOL also fits INT and FLOAT, and INT also fits FLOAT. want
// has the type to which the caller must cast each argument. The error names the function and the
// types.
func (f *Func) Resolve(types []column.Type, isNull []bool) (o *Overload, want []column.Type, err error) {
	best := -1
	for i := range f.Overloads {
		cost, ok := f.Overloads[i].cost(types, isNull)
		if ok && (best < 0 || cost < best) {
			o, best = &f.Overloads[i], cost
		}
	}
	if o == nil {
		given := make([]sqltype.Type, len(types))
		for i, t := range types {
			given[i].Storage = t
		}
		return nil, nil, f.Mismatch(given, isNull)
	}
	want = make([]column.Type, len(types))
	for i := range want {
		want[i] = o.arg(i)
	}
	return o, want, nil
}

// arg returns the type of argument i.
func (o *Overload) arg(i int) column.Type { return o.Args[min(i, len(o.Args)-1)] }

func (o *Overload) takes(n int) bool {
	return n >= len(o.Args)-o.Optional && (n <= len(o.Args) || o.Variadic || o.Mixed)
}

// cost returns how far the arguments must be cast, summed over all arguments.
func (o *Overload) cost(types []column.Type, isNull []bool) (cost int, ok bool) {
	if !o.takes(len(types)) {
		return 0, false
	}
	for i, t := range types {
		want := o.arg(i)
		switch {
		case t == want:
		case isNull != nil && isNull[i]:
			if t == column.String { // a column without values, which had best keep its type
				cost++
			}
		case t < want && want <= column.Float:
			cost += int(want - t)
		case o.AsText && want == column.String:
			cost++
		default:
			return 0, false
		}
	}
	return cost, true
}

func plural(n int, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return fmt.Sprintf("%d %ss", n, noun)
}

// Takes reports whether o takes arguments of exactly these types.
func (o *Overload) Takes(types []column.Type) bool {
	if !o.takes(len(types)) {
		return false
	}
	for i, t := range types {
		if t != o.arg(i) && !(o.Mixed && i >= len(o.Args)) {
			return false
		}
	}
	return true
}
