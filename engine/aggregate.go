package engine

import (
	"errors"
	"fmt"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// Agg is an aggregate for Grouped.Agg and DataFrame.Over. Name its column with As.
type Agg struct {
	name        string
	ignoreNulls bool
	bind        func(fields []plan.Column) (plan.Agg, error)
}

// to returns a as an aggregate over columns.
func (a Agg) to(fields []plan.Column) (plan.Agg, error) {
	if a.bind == nil {
		return plan.Agg{}, errors.New("an empty Agg: make one with Count, Sum and their like")
	}
	return a.bind(fields)
}

// As names the aggregate's column.
func (a Agg) As(name string) Agg { a.name = name; return a }

// aggregate is the aggregate kind over es, finished off by set.
func aggregate(kind *function.Aggregate, name string, set func(*plan.Agg), es ...Expr) Agg {
	return Agg{name: name, bind: func(fields []plan.Column) (plan.Agg, error) {
		bound, err := bindAll(es, fields)
		if err != nil {
			return plan.Agg{}, err
		}
		a := plan.Agg{Func: kind, Args: bound}
		if set != nil {
			set(&a)
		}
		return plan.NewAgg(a)
	}}
}

// Count is COUNT(*): the number of rows.
func Count() Agg { return aggregate(function.Count, "count", nil) }

// CountOf is COUNT(e): the number of rows where e is not NULL.
func CountOf(e Expr) Agg { return aggregate(function.Count, "count", nil, e) }

// CountDistinct is COUNT(DISTINCT e), exact.
func CountDistinct(e Expr) Agg {
	return aggregate(function.Count, "count", func(a *plan.Agg) { a.Distinct = true }, e)
}

// Sum is SUM(e): INT for BOOL and INT, FLOAT for FLOAT.
func Sum(e Expr) Agg { return aggregate(function.Sum, "sum", nil, e) }

// Avg is AVG(e), a FLOAT.
func Avg(e Expr) Agg { return aggregate(function.Avg, "avg", nil, e) }

// Min is MIN(e), of any type.
func Min(e Expr) Agg { return aggregate(function.Min, "min", nil, e) }

// Max is MAX(e), of any type.
func Max(e Expr) Agg { return aggregate(function.Max, "max", nil, e) }

// Stddev is the sample standard deviation of e.
func Stddev(e Expr) Agg { return aggregate(function.StddevSamp, "stddev", nil, e) }

// Quantile is the p-quantile of e, 0 <= p <= 1, interpolated linearly.
func Quantile(e Expr, p float64) Agg {
	return aggregate(function.Quantile, "quantile", func(a *plan.Agg) { a.Param = p }, e)
}

// Median is Quantile(e, 0.5).
func Median(e Expr) Agg { return Quantile(e, 0.5).As("median") }

// Corr is Pearson's correlation of x and y.
func Corr(x, y Expr) Agg { return aggregate(function.Corr, "corr", nil, x, y) }

// AnyValue is some value of e.
func AnyValue(e Expr) Agg { return aggregate(function.AnyValue, "any_value", nil, e) }

// Largest gives the k largest values of e, a row each, largest first.
func Largest(e Expr, k int) Agg {
	return aggregate(function.Largest, "largest", func(a *plan.Agg) { a.K = k }, e)
}

// Smallest gives the k smallest values of e, a row each, smallest first.
func Smallest(e Expr, k int) Agg {
	return aggregate(function.Smallest, "smallest", func(a *plan.Agg) { a.K = k }, e)
}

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
// In a cluster it runs on the nodes that have the rows, as a function of RegisterFunc1 does, and S
// is serialized like the result of a Fold. Call RegisterAggregate when the program starts. It
// panics if the name is taken or is not an identifier, and if an S cannot be serialized.
func RegisterAggregate[A Native, S any, R Native](name string, a Aggregate[A, S, R]) func(x Expr) Agg {
	f := &function.Aggregate{
		Name: strings.ToUpper(name), Usage: name + "(" + nativeType[A]().String() + ")", Doc: "an aggregate of the program, " + nativeType[R]().String(),
		Types: function.Types{nativeType[A](): nativeType[R]()}, Args: 1, User: true,
	}
	f.New = func() function.PortableState { return &userState[A, S, R]{of: &a, in: "aggregate " + name} }
	err := sql.FreeName(name)
	if err == nil {
		err = checkSerializable[S]()
	}
	if err == nil {
		err = function.RegisterAggregate(f)
	}
	if err != nil {
		panic("engine: register an aggregate: " + err.Error())
	}
	return func(x Expr) Agg { return aggregate(f, strings.ToLower(name), nil, x) }
}

// userState is the state of an Aggregate for one group. It implements function.State.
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

func (u *userState[A, S, R]) Merge(other function.State) {
	o := other.(*userState[A, S, R])
	switch {
	case !o.begun:
	case !u.begun:
		u.s, u.begun = o.s, true
	default:
		if err := u.merge(o.s); err != nil {
			panic(err) // it is the error of the statement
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
