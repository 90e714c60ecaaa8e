package engine

import (
	"fmt"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/goapi/frame"
	"github.com/eau2db/eau2/engine/internal/goapi/gocodec"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// Agg is an aggregate for Grouped.Agg and DataFrame.Over. Name its column with As.
type Agg struct{ call frame.Agg }

func unwrapAggs(aggs []Agg) []frame.Agg {
	calls := make([]frame.Agg, len(aggs))
	for i, a := range aggs {
		calls[i] = a.call
	}
	return calls
}

// As names the aggregate's column.
func (a Agg) As(name string) Agg {
	a.call.Name, a.call.IsAlias = name, true
	return a
}

// called gives a its default name.
func (a Agg) called(name string) Agg {
	a.call.Name = name
	return a
}

// Expr returns a as an expression. In Grouped.Agg it aggregates each group, within Over the window,
// and elsewhere all rows. A Select of only aggregates and constants has one row.
//
//	sales.GroupBy("region").Agg(engine.Sum(income).Expr().Div(engine.Sum(units)).Agg())
//	sales.Filter(price.Gt(engine.Avg(price)))
func (a Agg) Expr() Expr { return Expr{a.call.Expr()} }

// CallAgg applies an aggregate or window function of SQL by its name, which its column has in lower
// case: CallAgg("ARG_MAX", Col("name"), Col("age")).
func CallAgg(name string, args ...Expr) Agg {
	return Agg{frame.Agg{Name: strings.ToLower(name), Func: name, Args: unwrap(args)}}
}

// Count is COUNT(*): the number of rows.
func Count() Agg { return CallAgg("COUNT") }

// CountOf is COUNT(e): the number of rows where e is not NULL.
func CountOf(e Expr) Agg { return CallAgg("COUNT", e) }

// CountDistinct is COUNT(DISTINCT e), exact.
func CountDistinct(e Expr) Agg {
	a := CountOf(e)
	a.call.Distinct = true
	return a
}

// Sum is SUM(e): INT for BOOL and INT, FLOAT for FLOAT.
func Sum(e Expr) Agg { return CallAgg("SUM", e) }

// Avg is AVG(e), a FLOAT.
func Avg(e Expr) Agg { return CallAgg("AVG", e) }

// Min is MIN(e), of any type.
func Min(e Expr) Agg { return CallAgg("MIN", e) }

// Max is MAX(e), of any type.
func Max(e Expr) Agg { return CallAgg("MAX", e) }

// Stddev is the sample standard deviation of e.
func Stddev(e Expr) Agg { return CallAgg("STDDEV", e) }

// Quantile is the p-quantile of e, 0 <= p <= 1, interpolated linearly.
func Quantile(e Expr, p float64) Agg {
	at := operand(p)
	if !(p >= 0 && p <= 1) {
		at.x = frame.Invalid(fmt.Errorf("the p of QUANTILE must be a number from 0 to 1, not %v", p))
	}
	return CallAgg("QUANTILE_CONT", e, at).called("quantile")
}

// Median is Quantile(e, 0.5).
func Median(e Expr) Agg { return Quantile(e, 0.5).called("median") }

// Corr is Pearson's correlation of x and y.
func Corr(x, y Expr) Agg { return CallAgg("CORR", x, y) }

// AnyValue is some value of e.
func AnyValue(e Expr) Agg { return CallAgg("ANY_VALUE", e) }

// Largest gives the k largest values of e, a row each, largest first.
func Largest(e Expr, k int) Agg { return CallAgg("LARGEST", e, Lit(k)) }

// Smallest gives the k smallest values of e, a row each, smallest first.
func Smallest(e Expr, k int) Agg { return CallAgg("SMALLEST", e, Lit(k)) }

// Aggregate computes a value of type R from the values of a group, which have type A, with Go
// functions. S is its intermediate state. Several goroutines call the functions, each with an S of
// its own.
type Aggregate[A Native, S any, R Native] struct {
	Start  func() S       // returns the initial state
	Add    func(S, A) S   // adds a value, which is never NULL; it may change and return its S
	Merge  func(a, b S) S // merges the states of two workers, which may be on two nodes
	Result func(S) R      // is not called for a group without values, whose result is NULL
}

// RegisterAggregate registers an aggregate under name, for SQL, and for Grouped.Agg through the
// function it returns:
//
//	var xor = engine.RegisterAggregate("XOR_ALL", engine.Aggregate[int64, int64, int64]{
//		Start:  func() int64 { return 0 },
//		Add:    func(all, x int64) int64 { return all ^ x },
//		Merge:  func(a, b int64) int64 { return a ^ b },
//		Result: func(all int64) int64 { return all },
//	})
//
//	files.GroupBy("folder").Agg(xor(engine.Col("hash"))) // or SELECT XOR_ALL(hash) FROM files
//
// In a cluster it runs on the nodes that have the rows, as a function of RegisterFunc does, and S
// is serialized like the result of a Fold. Call RegisterAggregate when the program starts. It
// panics if the name is taken or is not an identifier, and if an S cannot be serialized.
func RegisterAggregate[A Native, S any, R Native](name string, a Aggregate[A, S, R]) func(x Expr) Agg {
	f := &aggregate.Func{
		Name: strings.ToUpper(name), Usage: name + "(" + nativeType[A]().String() + ")", Doc: "an aggregate of the program, " + nativeType[R]().String(),
		Types: aggregate.Types{nativeType[A](): nativeType[R]()}, Args: 1, User: true,
	}
	f.New = func() aggregate.PortableState { return &userState[A, S, R]{of: &a, in: "aggregate " + name} }
	err := sql.FreeName(name)
	if err == nil {
		err = gocodec.Check[S]()
	}
	if err == nil {
		err = function.RegisterAggregate(f)
	}
	if err != nil {
		panic("engine: register an aggregate: " + err.Error())
	}
	return func(x Expr) Agg { return CallAgg(name, x) }
}

// userState is the state of an Aggregate for one group. It implements aggregate.State.
type userState[A Native, S any, R Native] struct {
	of    *Aggregate[A, S, R]
	in    string // names the aggregate in errors
	begun bool
	s     S
}

func (u *userState[A, S, R]) begin() {
	if !u.begun {
		u.s, u.begun = u.of.Start(), true
	}
}

func (u *userState[A, S, R]) Add(args []*vector.Vec, i int) (err error) {
	defer function.Recover(&err, u.in, vector.Place{})
	u.begin()
	var x any
	switch v := args[0]; v.Type {
	case column.Bool:
		x = v.Bool[i]
	case column.Int:
		x = v.Int[i]
	case column.Float:
		x = v.Float[i]
	default:
		x = strings.Clone(v.Text(i))
	}
	u.s = u.of.Add(u.s, x.(A))
	return nil
}

func (u *userState[A, S, R]) Merge(other aggregate.State) {
	o := other.(*userState[A, S, R])
	switch {
	case !o.begun:
	case !u.begun:
		u.s, u.begun = o.s, true
	default:
		if err := u.merge(o.s); err != nil {
			panic(err) // the statement recovers this as its error
		}
	}
}

func (u *userState[A, S, R]) merge(s S) (err error) {
	defer function.Recover(&err, u.in, vector.Place{})
	u.s = u.of.Merge(u.s, s)
	return nil
}

func (u *userState[A, S, R]) Result(out *vector.Vec, i int) (err error) {
	defer function.Recover(&err, u.in, vector.Place{})
	u.begin()
	v, err := column.ValueOf(u.of.Result(u.s))
	if err != nil {
		return fmt.Errorf("%s returned a wrong value: %w", u.in, err)
	}
	out.Set(i, v)
	return nil
}

func (u *userState[A, S, R]) AppendBinary(b []byte) ([]byte, error) {
	u.begin()
	s, err := encodeValue(u.s)
	return append(b, s...), err
}

func (u *userState[A, S, R]) UnmarshalBinary(b []byte) (err error) {
	u.s, err = decodeValue[S](b)
	u.begun = true
	return err
}
