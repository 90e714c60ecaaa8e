package aggregate

import (
	"encoding"
	"maps"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// Func is an aggregate function. It ignores the rows in which an argument is NULL.
type Func struct {
	Name    string // upper case
	Aliases []string
	Usage   string
	Doc     string // one line

	// Types has the type of the result for each type of argument. An argument of another type is
	// cast: BOOL to INT, INT to FLOAT, and any type to STRING if no other type fits.
	Types Types
	Args  int   // number of arguments, or Several
	Param Param // a constant after the arguments

	Is *Func // nil, or the function that this one stands for, with the parameter At
	At float64

	Counts     bool // the result is 0 if there are no values, not NULL
	Idempotent bool // equal arguments count only once in any case, so DISTINCT changes nothing
	Ordered    bool // the result depends on the order of the rows
	Grows      bool // the state of a group grows with its rows
	User       bool // the function is user-defined

	// The next fields are for the rules of the binder and the optimizer. Most functions need none.

	Composes     bool  // applied to its results for some parts of a group, it gives that of the group
	Total        bool  // the result is NULL only if there are no values
	Adds         bool  // the values are added up, so they must have one unit
	TakesLengths bool  // the function calculates with intervals and times of day
	Extreme      int   // -1 if the result is the smallest value, 1 if it is the largest
	Best         *Func // what computes the list of the best n rows, if n is a further argument
	ByPosition   bool  // the result is the value of the first or the last row in some order
	Joins        bool  // the result has all values, one after another
	KeepsNulls   bool  // NULLs are not ignored
	Rewritten    bool  // the binder writes it with other functions, so no plan has it

	// These are for the functions of Windows.

	Offset      bool // f(x[, n[, otherwise]]) returns x of the row that is n rows away
	EndsWithInt bool // the last argument is an INT
	SplitsPeers bool // the rows are numbered, and peers may get different numbers
	Position    bool // the result is the position of the row, or of its first peer

	// New returns the state of a group without rows. It is nil for the functions that package
	// exec/group computes itself, several at a time and with a few machine words of state: see
	// NewState.
	New func() PortableState

	KeepsWidth bool // the result is an integer of the width of the argument
}

// State is what an aggregate knows about a group, or about a frame of a window. Several workers,
// perhaps on several nodes, have a state of the same group. These states are merged in any order.
type State interface {
	// Add adds row i of the arguments. None of them is NULL. If the function is Ordered, the last
	// of args is an INT with the position of the row in the input.
	Add(args []*vector.Vec, i int) error
	// Merge adds the rows of other, which has the same type. Only the state of a user-defined
	// aggregate may change other or share its memory.
	Merge(other State)
	// Result sets value i of out, a vector of the result's type.
	Result(out *vector.Vec, i int) error
}

// PortableState is a State that can be serialized and sent between nodes. UnmarshalBinary is called
// on a state without rows.
type PortableState interface {
	State
	encoding.BinaryAppender
	encoding.BinaryUnmarshaler
}

// GrowingState is a State whose memory grows with its rows. A Func with Grows set must have
// one.
type GrowingState interface {
	State
	// Grown returns the number of bytes that the state has taken since the last call. It is
	// negative if the state needs fewer than before.
	Grown() int64
}

// BatchState is a GrowingState that takes many rows faster at once.
type BatchState interface {
	// AddToEach adds row i of args, which have no NULLs, to states[i]. These have its own type. It
	// returns the sum of what Grown returns for them.
	AddToEach(states []PortableState, args []*vector.Vec) (grown int64)
}

// Types maps the type of the first argument to the type of the result.
type Types map[column.Type]column.Type

// Several is the number of arguments of a function that takes any number.
const Several = -1

// Param is the constant that some aggregates take after their arguments.
type Param uint8

// The parameters.
const (
	NoParam  Param = iota
	Fraction       // p, a number from 0 to 1
	RowLimit       // k, a whole number from 1 to MaxRows: the function returns up to k rows a group
)

// MaxRows is the largest k of LARGEST(x, k) and SMALLEST(x, k).
const MaxRows = 1_000_000

var (
	likeArgument = Types{column.Bool: column.Bool, column.Int: column.Int, column.Float: column.Float, column.String: column.String}
	counts       = Types{column.Bool: column.Int, column.Int: column.Int, column.Float: column.Int, column.String: column.Int}
	numbers      = Types{column.Int: column.Int, column.Float: column.Float}
	floatResult  = Types{column.Int: column.Float, column.Float: column.Float}
	logical      = Types{column.Bool: column.Bool}
	textual      = Types{column.String: column.String}
	asText       = Types{column.Bool: column.String, column.Int: column.String, column.Float: column.String, column.String: column.String}
)

// These functions have their own state types, or stand for expressions with others.
var (
	ArgMax = &Func{Name: "ARG_MAX", Aliases: []string{"MAX_BY", "ARGMAX"}, Usage: "ARG_MAX(x, y[, n])",
		Doc:  "x in the row with the largest y, the first if there are several; or a list for n rows",
		Args: 2, Types: likeArgument, Idempotent: true, Ordered: true, Best: MaxN, New: newArgExtreme(true)}
	ArgMin = &Func{Name: "ARG_MIN", Aliases: []string{"MIN_BY", "ARGMIN"}, Usage: "ARG_MIN(x, y[, n])",
		Doc:  "x in the row with the smallest y, the first if there are several; or a list for n rows",
		Args: 2, Types: likeArgument, Idempotent: true, Ordered: true, Best: MinN, New: newArgExtreme(false)}
	ArrayAgg = &Func{Name: "ARRAY_AGG", Aliases: []string{"LIST", "JSON_ARRAYAGG", "JSON_GROUP_ARRAY", "JSON_AGG"},
		Usage: "ARRAY_AGG([DISTINCT] x [ORDER BY y [DESC], …])", Doc: "the values, with NULLs, as a list",
		Args: 1, Types: textual, Ordered: true, Joins: true, KeepsNulls: true, Rewritten: true}
	CountIf = &Func{Name: "COUNT_IF", Aliases: []string{"COUNTIF"}, Usage: "COUNT_IF(condition)", Doc: "the number of rows for which the condition is true",
		Args: 1, Types: Types{column.Bool: column.Int}, Counts: true, Rewritten: true}
	First = &Func{Name: "FIRST", Usage: "FIRST(x [ORDER BY y [DESC], …])", Doc: "the first value in the order of the rows, or of y",
		Args: 1, Types: likeArgument, Idempotent: true, Ordered: true, Is: AnyValue, ByPosition: true}
	GroupObject = &Func{Name: "JSON_GROUP_OBJECT", Usage: "JSON_GROUP_OBJECT(name, x [ORDER BY y [DESC], …])",
		Doc:  "an object in JSON with a member for each row",
		Args: 2, Types: textual, Ordered: true}
	Histogram = &Func{Name: "HISTOGRAM", Usage: "HISTOGRAM(x)", Doc: "how often each value comes, as a map",
		Args: 1, Types: asText, Grows: true, New: newFrequencies((*frequencies).histogram)}
	QuantileDisc = &Func{Name: "QUANTILE_DISC", Aliases: []string{"PERCENTILE_DISC"}, Usage: "QUANTILE_DISC(x, p)",
		Doc:  "the smallest value up to which the part p of the values lies; a list of p gives a list",
		Args: 1, Types: likeArgument, Param: Fraction, Grows: true, New: func() PortableState { return &discrete{} }}
	Last = &Func{Name: "LAST", Usage: "LAST(x [ORDER BY y [DESC], …])", Doc: "the last value in the order of the rows, or of y",
		Args: 1, Types: likeArgument, Idempotent: true, Ordered: true, ByPosition: true, New: newArgExtreme(true)}
	Product = &Func{Name: "PRODUCT", Usage: "PRODUCT([DISTINCT] x)", Doc: "the values multiplied, as FLOAT",
		Args: 1, Types: Types{column.Float: column.Float}, New: newProduct}
	Mode = &Func{Name: "MODE", Usage: "MODE(x) or MODE() WITHIN GROUP (ORDER BY x)", Doc: "the value that comes most often, the smallest if there are several",
		Args: 1, Types: likeArgument, Grows: true, New: newFrequencies((*frequencies).mode)}
)

// These functions are computed by package exec/group itself.
var (
	AnyValue = &Func{Name: "ANY_VALUE", Usage: "ANY_VALUE(x)", Doc: "some value of the group",
		Args: 1, Types: likeArgument, Idempotent: true, Ordered: true, ByPosition: true}
	ApproxCountDistinct = &Func{Name: "APPROX_COUNT_DISTINCT", Usage: "APPROX_COUNT_DISTINCT(x)", Doc: "about how many distinct values, in little memory",
		Args: 1, Types: counts, Counts: true, Idempotent: true}
	Avg = &Func{Name: "AVG", Aliases: []string{"MEAN"}, Usage: "AVG([DISTINCT] x)", Doc: "mean of the values, as FLOAT; of dates, a timestamp",
		Args: 1, Types: floatResult, Total: true, Adds: true, TakesLengths: true}
	BoolAnd = &Func{Name: "BOOL_AND", Aliases: []string{"EVERY"}, Usage: "BOOL_AND(x)", Doc: "whether x is true in all rows",
		Args: 1, Types: logical, Idempotent: true, Composes: true}
	BoolOr = &Func{Name: "BOOL_OR", Usage: "BOOL_OR(x)", Doc: "whether x is true in some row",
		Args: 1, Types: logical, Idempotent: true, Composes: true}
	Corr = &Func{Name: "CORR", Usage: "CORR(x, y)", Doc: "Pearson's correlation of two numbers",
		Args: 2, Types: floatResult}
	CovarPop = &Func{Name: "COVAR_POP", Usage: "COVAR_POP(x, y)", Doc: "covariance of two numbers over a whole population (n)",
		Args: 2, Types: floatResult}
	CovarSamp = &Func{Name: "COVAR_SAMP", Usage: "COVAR_SAMP(x, y)", Doc: "covariance of two numbers over a sample (n - 1)",
		Args: 2, Types: floatResult}
	Count = &Func{Name: "COUNT", Usage: "COUNT(*), COUNT(x) or COUNT(DISTINCT x, …)", Doc: "the number of rows, of values, or of distinct values",
		Args: Several, Types: counts, Counts: true}
	GroupConcat = &Func{Name: "GROUP_CONCAT", Aliases: []string{"STRING_AGG", "LISTAGG"},
		Usage: "GROUP_CONCAT([DISTINCT] x[, 's'] [ORDER BY y [DESC], …] [SEPARATOR 's'])",
		Doc:   "the values as one string, with a comma or s between them",
		Args:  1, Types: textual, Ordered: true, Joins: true}
	Largest = &Func{Name: "LARGEST", Usage: "LARGEST(x, k)", Doc: "the k largest values of each group, a row each",
		Args: 1, Types: likeArgument, Param: RowLimit}
	Max = &Func{Name: "MAX", Usage: "MAX(x[, n])", Doc: "the largest value, or a list of the n largest",
		Args: 1, Types: likeArgument, Idempotent: true, Composes: true, Total: true, Extreme: 1, Best: MaxN}
	Min = &Func{Name: "MIN", Usage: "MIN(x[, n])", Doc: "the smallest value, or a list of the n smallest",
		Args: 1, Types: likeArgument, Idempotent: true, Composes: true, Total: true, Extreme: -1, Best: MinN}
	Quantile = &Func{Name: "QUANTILE", Aliases: []string{"QUANTILE_CONT", "PERCENTILE_CONT", "APPROX_QUANTILE"},
		Usage: "QUANTILE(x, p)",
		Doc: "the value below which the part p (0 to 1) of the values lies, interpolated; a list of p gives a list; also " +
			"PERCENTILE_CONT(p) WITHIN GROUP (ORDER BY x)",
		Args: 1, Types: floatResult, Param: Fraction, Grows: true, TakesLengths: true}
	Smallest = &Func{Name: "SMALLEST", Usage: "SMALLEST(x, k)", Doc: "the k smallest values of each group, a row each",
		Args: 1, Types: likeArgument, Param: RowLimit}
	StddevSamp = &Func{Name: "STDDEV", Aliases: []string{"STD", "STDDEV_SAMP"}, Usage: "STDDEV(x)",
		Doc:  "standard deviation of a sample (n - 1), as in DuckDB and PostgreSQL",
		Args: 1, Types: floatResult}
	StddevPop = &Func{Name: "STDDEV_POP", Usage: "STDDEV_POP(x)", Doc: "standard deviation of a whole population (n)",
		Args: 1, Types: floatResult}
	Sum = &Func{Name: "SUM", Usage: "SUM([DISTINCT] x)", Doc: "sum; an INT for INTs, or an error beyond 64 bits",
		Args: 1, Types: numbers, Composes: true, Total: true, Adds: true, TakesLengths: true}
	VarSamp = &Func{Name: "VARIANCE", Aliases: []string{"VAR_SAMP"}, Usage: "VARIANCE(x)", Doc: "variance of a sample (n - 1), as in DuckDB and PostgreSQL",
		Args: 1, Types: floatResult}
	VarPop = &Func{Name: "VAR_POP", Usage: "VAR_POP(x)", Doc: "variance of a whole population (n)",
		Args: 1, Types: floatResult}
)

// Collect is LIST(x) for a group. Its arguments are a BOOL, which is NULL in the rows to leave out,
// and x. Its separator is what its text has between elements. For CollectJSON, x is a JSON text.
var Collect, CollectJSON = collecting("COLLECT LIST"), collecting("COLLECT JSON")

func collecting(name string) *Func {
	return &Func{Name: name, Usage: "LIST(x)", Args: 2, Types: asText, Ordered: true, Joins: true}
}

// All lists the aggregates of SQL in the order of SHOW FUNCTIONS. It must not be changed.
var All = withStatistical([]*Func{
	AnyValue, ApproxCountDistinct, ArgMax, ArgMin, ArrayAgg, Avg, BoolAnd, BoolOr, Corr, Count, CountIf, CovarPop, CovarSamp, First, GroupConcat,
	Histogram, GroupObject, Largest, Last, Max,
	{Name: "MEDIAN", Usage: "MEDIAN(x)", Doc: "the value in the middle, or the mean of the two in the middle",
		Args: 1, Types: floatResult, Is: Quantile, At: 0.5, TakesLengths: true},
	Min, Mode,
	Product, Quantile, QuantileDisc, Smallest, StddevSamp, StddevPop, Sum, VarSamp, VarPop,
})

// Internal lists the aggregates that only plans name. It must not be changed.
var Internal = slices.AppendSeq([]*Func{
	Collect, CollectJSON, MaxN, MinN, MostFrequent, SumLow, SumHigh, SumClamped, MinLow, MaxLow,
	WideSum, WideQuantile, WideMad, WideHistogram, HugeHistogram,
}, maps.Values(WideBitwise))

var byName = func() map[string]*Func {
	names := map[string]*Func{}
	for _, a := range slices.Concat(All, Internal) {
		names[a.Name] = a
		for _, n := range a.Aliases {
			names[n] = a
		}
	}
	return names
}()

// BuiltIn returns the function with a name or alias in upper or lower case, or nil. It does not
// see the program's own aggregates, as function.LookupAggregate does.
func BuiltIn(name string) *Func { return byName[strings.ToUpper(name)] }

// Takes returns the type to which an argument of type t is cast. ok is false if the function takes
// no such argument.
func (a *Func) Takes(t column.Type) (want column.Type, ok bool) {
	for want = t; want < column.String; want++ {
		if _, ok := a.Types[want]; ok {
			return want, true
		}
	}
	_, ok = a.Types[column.String]
	return column.String, ok
}

// Picks reports whether the result of f is one of the values of its first argument.
func (f *Func) Picks() bool {
	return !f.User && f.Types[column.Int] == column.Int && f.Types[column.String] == column.String
}

// OfElements reports whether LIST_AGGREGATE can compute f with a State.
func (f *Func) OfElements() bool {
	return !f.User && f.Args <= 1 && f.Param != RowLimit && f.Is == nil && !f.Rewritten && !f.Joins
}
