package function

import (
	"encoding"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// Aggregate is an aggregate function. It ignores the rows in which an argument is NULL.
type Aggregate struct {
	Name    string // upper case
	Aliases []string
	Usage   string
	Doc     string // one line

	// Types has the type of the result for each type of argument. An argument of another type is
	// cast: BOOL to INT, INT to FLOAT, and any type to STRING if no other type fits.
	Types Types
	Args  int   // number of arguments, or Several
	Param Param // a constant after the arguments

	Is *Aggregate // if not nil, this function is another name for Is with the parameter At
	At float64

	Counts     bool // the result is 0 if there are no values, not NULL
	Idempotent bool // equal arguments count only once in any case, so DISTINCT changes nothing
	Ordered    bool // the result depends on the order of the rows
	Grows      bool // the state of a group grows with its rows
	User       bool // it is user-defined

	// The next fields are for the rules of the binder and the optimizer. Most functions need none.

	Composes     bool       // applied to its results for some parts of a group, it gives that of the group
	Total        bool       // the result is NULL only if there are no values
	Adds         bool       // it adds up its values, so they must have one unit
	TakesLengths bool       // it calculates with intervals and times of day
	Extreme      int        // -1 if the result is the smallest value, 1 if it is the largest
	Best         *Aggregate // what computes the list of the best n rows, if n is a further argument
	ByPosition   bool       // the result is the value of the first or the last row in some order
	Joins        bool       // the result has all values, one after another
	KeepsNulls   bool       // it does not ignore NULLs
	Rewritten    bool       // the binder writes it with other functions, so no plan has it

	// These are for the functions of Windows.

	Offset      bool // f(x[, n[, otherwise]]) returns x of the row that is n rows away
	EndsWithInt bool // the last argument is an INT
	SplitsPeers bool // it numbers the rows, and peers may get different numbers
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

// GrowingState is a State whose memory grows with its rows. An Aggregate with Grows set must have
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
	ArgMax = &Aggregate{Name: "ARG_MAX", Aliases: []string{"MAX_BY", "ARGMAX"}, Usage: "ARG_MAX(x, y[, n])", Doc: "x in the row with the largest y, the first if there are several; or a list for n rows",
		Args: 2, Types: likeArgument, Idempotent: true, Ordered: true, Best: MaxN, New: newArgExtreme(true)}
	ArgMin = &Aggregate{Name: "ARG_MIN", Aliases: []string{"MIN_BY", "ARGMIN"}, Usage: "ARG_MIN(x, y[, n])", Doc: "x in the row with the smallest y, the first if there are several; or a list for n rows",
		Args: 2, Types: likeArgument, Idempotent: true, Ordered: true, Best: MinN, New: newArgExtreme(false)}
	ArrayAgg = &Aggregate{Name: "ARRAY_AGG", Aliases: []string{"LIST", "JSON_ARRAYAGG", "JSON_GROUP_ARRAY", "JSON_AGG"}, Usage: "ARRAY_AGG([DISTINCT] x [ORDER BY y [DESC], …])", Doc: "the values, with NULLs, as a list",
		Args: 1, Types: textual, Ordered: true, Joins: true, KeepsNulls: true, Rewritten: true}
	CountIf = &Aggregate{Name: "COUNT_IF", Aliases: []string{"COUNTIF"}, Usage: "COUNT_IF(condition)", Doc: "the number of rows for which the condition is true",
		Args: 1, Types: Types{column.Bool: column.Int}, Counts: true, Rewritten: true}
	First = &Aggregate{Name: "FIRST", Usage: "FIRST(x [ORDER BY y [DESC], …])", Doc: "the first value in the order of the rows, or of y",
		Args: 1, Types: likeArgument, Idempotent: true, Ordered: true, Is: AnyValue, ByPosition: true}
	GroupObject = &Aggregate{Name: "JSON_GROUP_OBJECT", Usage: "JSON_GROUP_OBJECT(name, x [ORDER BY y [DESC], …])", Doc: "an object in JSON with a member for each row",
		Args: 2, Types: textual, Ordered: true}
	Histogram = &Aggregate{Name: "HISTOGRAM", Usage: "HISTOGRAM(x)", Doc: "how often each value comes, as a map",
		Args: 1, Types: asText, Grows: true, New: newFrequencies((*frequencies).histogram)}
	QuantileDisc = &Aggregate{Name: "QUANTILE_DISC", Aliases: []string{"PERCENTILE_DISC"}, Usage: "QUANTILE_DISC(x, p)", Doc: "the smallest value up to which the part p of the values lies; a list of p gives a list",
		Args: 1, Types: likeArgument, Param: Fraction, Grows: true, New: func() PortableState { return &discrete{} }}
	Last = &Aggregate{Name: "LAST", Usage: "LAST(x [ORDER BY y [DESC], …])", Doc: "the last value in the order of the rows, or of y",
		Args: 1, Types: likeArgument, Idempotent: true, Ordered: true, ByPosition: true, New: newArgExtreme(true)}
	Product = &Aggregate{Name: "PRODUCT", Usage: "PRODUCT([DISTINCT] x)", Doc: "the values multiplied, as FLOAT",
		Args: 1, Types: Types{column.Float: column.Float}, New: newProduct}
	Mode = &Aggregate{Name: "MODE", Usage: "MODE(x) or MODE() WITHIN GROUP (ORDER BY x)", Doc: "the value that comes most often, the smallest if there are several",
		Args: 1, Types: likeArgument, Grows: true, New: newFrequencies((*frequencies).mode)}
)

// These functions are computed by package exec/group itself.
var (
	AnyValue = &Aggregate{Name: "ANY_VALUE", Usage: "ANY_VALUE(x)", Doc: "some value of the group",
		Args: 1, Types: likeArgument, Idempotent: true, Ordered: true, ByPosition: true}
	ApproxCountDistinct = &Aggregate{Name: "APPROX_COUNT_DISTINCT", Usage: "APPROX_COUNT_DISTINCT(x)", Doc: "about how many distinct values, in little memory",
		Args: 1, Types: counts, Counts: true, Idempotent: true}
	Avg = &Aggregate{Name: "AVG", Aliases: []string{"MEAN"}, Usage: "AVG([DISTINCT] x)", Doc: "mean of the values, as FLOAT; of dates, a timestamp",
		Args: 1, Types: floatResult, Total: true, Adds: true, TakesLengths: true}
	BoolAnd = &Aggregate{Name: "BOOL_AND", Aliases: []string{"EVERY"}, Usage: "BOOL_AND(x)", Doc: "whether x is true in all rows",
		Args: 1, Types: logical, Idempotent: true, Composes: true}
	BoolOr = &Aggregate{Name: "BOOL_OR", Usage: "BOOL_OR(x)", Doc: "whether x is true in some row",
		Args: 1, Types: logical, Idempotent: true, Composes: true}
	Corr = &Aggregate{Name: "CORR", Usage: "CORR(x, y)", Doc: "Pearson's correlation of two numbers",
		Args: 2, Types: floatResult}
	CovarPop = &Aggregate{Name: "COVAR_POP", Usage: "COVAR_POP(x, y)", Doc: "covariance of two numbers over a whole population (n)",
		Args: 2, Types: floatResult}
	CovarSamp = &Aggregate{Name: "COVAR_SAMP", Usage: "COVAR_SAMP(x, y)", Doc: "covariance of two numbers over a sample (n - 1)",
		Args: 2, Types: floatResult}
	Count = &Aggregate{Name: "COUNT", Usage: "COUNT(*), COUNT(x) or COUNT(DISTINCT x, …)", Doc: "the number of rows, of values, or of distinct values",
		Args: Several, Types: counts, Counts: true}
	GroupConcat = &Aggregate{Name: "GROUP_CONCAT", Aliases: []string{"STRING_AGG", "LISTAGG"}, Usage: "GROUP_CONCAT([DISTINCT] x[, 's'] [ORDER BY y [DESC], …] [SEPARATOR 's'])", Doc: "the values as one string, with a comma or s between them",
		Args: 1, Types: textual, Ordered: true, Joins: true}
	Largest = &Aggregate{Name: "LARGEST", Usage: "LARGEST(x, k)", Doc: "the k largest values of each group, a row each",
		Args: 1, Types: likeArgument, Param: RowLimit}
	Max = &Aggregate{Name: "MAX", Usage: "MAX(x[, n])", Doc: "the largest value, or a list of the n largest",
		Args: 1, Types: likeArgument, Idempotent: true, Composes: true, Total: true, Extreme: 1, Best: MaxN}
	Min = &Aggregate{Name: "MIN", Usage: "MIN(x[, n])", Doc: "the smallest value, or a list of the n smallest",
		Args: 1, Types: likeArgument, Idempotent: true, Composes: true, Total: true, Extreme: -1, Best: MinN}
	Quantile = &Aggregate{Name: "QUANTILE", Aliases: []string{"QUANTILE_CONT", "PERCENTILE_CONT", "APPROX_QUANTILE"}, Usage: "QUANTILE(x, p)", Doc: "the value below which the part p (0 to 1) of the values lies, interpolated; a list of p gives a list; also PERCENTILE_CONT(p) WITHIN GROUP (ORDER BY x)",
		Args: 1, Types: floatResult, Param: Fraction, Grows: true, TakesLengths: true}
	Smallest = &Aggregate{Name: "SMALLEST", Usage: "SMALLEST(x, k)", Doc: "the k smallest values of each group, a row each",
		Args: 1, Types: likeArgument, Param: RowLimit}
	StddevSamp = &Aggregate{Name: "STDDEV", Aliases: []string{"STD", "STDDEV_SAMP"}, Usage: "STDDEV(x)", Doc: "standard deviation of a sample (n - 1), as in DuckDB and PostgreSQL",
		Args: 1, Types: floatResult}
	StddevPop = &Aggregate{Name: "STDDEV_POP", Usage: "STDDEV_POP(x)", Doc: "standard deviation of a whole population (n)",
		Args: 1, Types: floatResult}
	Sum = &Aggregate{Name: "SUM", Usage: "SUM([DISTINCT] x)", Doc: "sum; an INT for INTs, or an error beyond 64 bits",
		Args: 1, Types: numbers, Composes: true, Total: true, Adds: true, TakesLengths: true}
	VarSamp = &Aggregate{Name: "VARIANCE", Aliases: []string{"VAR_SAMP"}, Usage: "VARIANCE(x)", Doc: "variance of a sample (n - 1), as in DuckDB and PostgreSQL",
		Args: 1, Types: floatResult}
	VarPop = &Aggregate{Name: "VAR_POP", Usage: "VAR_POP(x)", Doc: "variance of a whole population (n)",
		Args: 1, Types: floatResult}
)

// aggregates lists all aggregates in the order of SHOW FUNCTIONS. To add one, add an entry with
// New, and put its state type beside it.
var aggregates = withStatistical([]*Aggregate{
	AnyValue, ApproxCountDistinct, ArgMax, ArgMin, ArrayAgg, Avg, BoolAnd, BoolOr, Corr, Count, CountIf, CovarPop, CovarSamp, First, GroupConcat,
	Histogram, GroupObject, Largest, Last, Max,
	{Name: "MEDIAN", Usage: "MEDIAN(x)", Doc: "the value in the middle, or the mean of the two in the middle",
		Args: 1, Types: floatResult, Is: Quantile, At: 0.5, TakesLengths: true},
	Min, Mode,
	Product, Quantile, QuantileDisc, Smallest, StddevSamp, StddevPop, Sum, VarSamp, VarPop,
})

// internalAggregates lists the aggregates that only plans name.
var internalAggregates = slices.AppendSeq([]*Aggregate{
	Collect, CollectJSON, MaxN, MinN, MostFrequent, SumLow, SumHigh, SumClamped, MinLow, MaxLow,
	WideSum, WideQuantile, WideMad, WideHistogram, HugeHistogram,
}, maps.Values(WideBitwise))

var aggregateByName = func() map[string]*Aggregate {
	names := map[string]*Aggregate{}
	for _, a := range slices.Concat(aggregates, internalAggregates) {
		names[a.Name] = a
		for _, n := range a.Aliases {
			names[n] = a
		}
	}
	return names
}()

var userAggregates Registry[*Aggregate] // by name in upper case

// RegisterAggregate adds a user-defined aggregate. It fails if another function has the name.
func RegisterAggregate(a *Aggregate) error {
	if err := checkName(a.Name); err != nil {
		return err
	}
	if !userAggregates.Add(strings.ToUpper(a.Name), a) {
		return fmt.Errorf("an aggregate called %s is registered already", a.Name)
	}
	return nil
}

// Aggregates returns all aggregate functions: the built-in ones, sorted by name, and then the
// user-defined ones.
func Aggregates() []*Aggregate { return append(slices.Clone(aggregates), userAggregates.Sorted()...) }

// LookupAggregate returns the aggregate function with a name or alias, in upper or lower case.
func LookupAggregate(name string) (*Aggregate, bool) {
	name = strings.ToUpper(name)
	if own, ok := userAggregates.Lookup(name); ok {
		return own, true
	}
	if _, own := registered.Lookup(name); own {
		return nil, false
	}
	a, ok := aggregateByName[name]
	return a, ok
}

// BuiltInAggregate is like BuiltIn, for a name in upper or lower case. It returns nil if there is
// none.
func BuiltInAggregate(name string) *Aggregate { return aggregateByName[strings.ToUpper(name)] }

// Takes returns the type to which an argument of type t is cast. ok is false if the function takes
// no such argument.
func (a *Aggregate) Takes(t column.Type) (want column.Type, ok bool) {
	for want = t; want < column.String; want++ {
		if _, ok := a.Types[want]; ok {
			return want, true
		}
	}
	_, ok = a.Types[column.String]
	return column.String, ok
}

// Picks reports whether the result of f is one of the values of its first argument.
func (f *Aggregate) Picks() bool {
	return !f.User && f.Types[column.Int] == column.Int && f.Types[column.String] == column.String
}
