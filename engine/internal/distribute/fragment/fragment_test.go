package fragment

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"math"
	"reflect"
	"strings"
	"testing"

	"go.uber.org/goleak"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/group"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/optimize"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/engine/internal/vector/set"
	"github.com/eau2db/eau2/internal/tables/contract"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// table is a table of four chunks without data. They are large if its name begins with "big".
type table struct{ name string }

func (t table) Name() string { return t.name }
func (t table) Fields() []column.Field {
	return []column.Field{{Name: "a", Type: column.Int}, {Name: "f", Type: column.Float}, {Name: "s", Type: column.String}, {Name: "flag", Type: column.Bool}}
}
func (t table) Rows() int64             { return 4 * int64(t.ChunkRows(0)) }
func (t table) Chunks() int             { return 4 }
func (t table) Kinds() sqltype.Kinds    { return nil }
func (t table) Traits() contract.Traits { return contract.Traits{} }
func (t table) ChunkRows(int) int {
	if strings.HasPrefix(t.name, "big") {
		return 10_000_000
	}
	return 1000
}
func (t table) ChunkStats(_, _ int) column.Stats { return column.Stats{} }
func (t table) Column(context.Context, int, int) (*column.Array, error) {
	return nil, errors.New("not read in these tests")
}

// stored is a table that other nodes can find.
type stored struct{ table }

func (t stored) Traits() contract.Traits { return contract.Traits{ID: "id of " + t.name} }

func resolve(ref TableRef) (plan.Table, error) {
	if ref.ID != "id of "+ref.Name {
		return nil, fmt.Errorf("no table %v", ref)
	}
	return stored{table{ref.Name}}, nil
}

// catalogue has the stored tables t, u, big and big2, and table m in memory.
type catalogue struct{ sql.EmptyCatalogue }

func (catalogue) Table(_ context.Context, ref sql.TableRef) (plan.Table, error) {
	switch ref.Name {
	case "t", "u", "big", "big2":
		return stored{table{ref.Name}}, nil
	case "m":
		return table{ref.Name}, nil
	}
	return nil, sql.ErrNoTable
}

func (catalogue) Names() []string { return []string{"t", "u", "m"} }

// optimised returns the optimised plan of a query.
func optimised(t testing.TB, query string) plan.Node {
	t.Helper()
	st, err := sql.Parse(query)
	if err != nil {
		t.Fatalf("%s\n%v", query, err)
	}
	b, err := sql.Bind(context.Background(), st.(*syntax.Select).Query, catalogue{}, nil)
	if err != nil {
		t.Fatalf("%s\n%v", query, err)
	}
	return optimize.Optimize(b.Plan)
}

func col(i int, t column.Type) *plan.Column { return &plan.Column{Index: i, Name: "c", T: t} }

func scan(t plan.Table) *plan.Scan { return plan.NewScan(t) }

var storedT = stored{table{"t"}}

func encodeExpr(x plan.Expr) ([]byte, error) {
	e := newEncoder()
	e.expr(x)
	return e.b, e.err
}

// decodeExpr reads an expression over the columns fields.
func decodeExpr(b []byte, fields []column.Field) (plan.Expr, error) {
	d := newDecoder(b)
	e := d.expr(fields)
	return e, d.End()
}

func TestExpressionsSurviveTheirBytes(t *testing.T) {
	fields := storedT.Fields()
	list := func(vs ...column.Value) *plan.In {
		return &plan.In{X: &plan.Const{Value: vs[0]}, List: vs, HasNull: len(vs) > 2}
	}
	for _, e := range []plan.Expr{
		&plan.Const{Value: column.Null(column.Float)},
		&plan.Const{Value: column.StringValue("")},
		&plan.Const{Value: column.FloatValue(math.Copysign(0, -1))},
		&plan.Const{Value: column.IntValue(math.MinInt64)},
		list(column.IntValue(math.MaxInt64), column.IntValue(math.MinInt64), column.IntValue(3), column.IntValue(3)),
		list(column.FloatValue(1e300), column.FloatValue(-2)),
		list(column.BoolValue(true), column.BoolValue(false)),
		list(column.StringValue("x"), column.StringValue("x"), column.StringValue("\xff\x00")),
		&plan.In{X: col(0, column.Int), HasNull: true},
		&plan.Case{Whens: []plan.When{{Cond: col(3, column.Bool), Then: col(2, column.String)}}, Else: &plan.Const{Value: column.Null(column.String)}, T: column.String},
		&plan.Not{X: &plan.IsNull{X: col(1, column.Float), Negate: true}},
		&plan.Cast{X: col(0, column.Int), To: column.String},
		plan.Or(col(3, column.Bool), &plan.IsNull{X: col(2, column.String)}),
	} {
		b, err := encodeExpr(e)
		if err != nil {
			t.Fatalf("%s: %v", e, err)
		}
		back, err := decodeExpr(b, fields)
		if err != nil || !reflect.DeepEqual(e, back) {
			t.Errorf("%#v came back as %#v, %v", e, back, err)
		}
	}
}

// TestEveryFunctionSurvivesItsBytes encodes a call of every overload with the largest number of
// arguments.
func TestEveryFunctionSurvivesItsBytes(t *testing.T) {
	for _, f := range function.All() {
		for i := range f.Overloads {
			c := &plan.Call{Func: f, Overload: &f.Overloads[i]}
			for _, ty := range c.Overload.Args {
				c.Args = append(c.Args, &plan.Const{Value: column.Null(ty)})
			}
			if c.Overload.Lambda != nil {
				ints := plan.TypeArg(sqltype.Type{Storage: column.Int})
				c.Args[1], c.Args[2], c.Body = ints, ints, col(function.LambdaElement, column.Int)
			}
			b, err := encodeExpr(c)
			if err != nil {
				t.Fatalf("%s: %v", c, err)
			}
			if back, err := decodeExpr(b, nil); err != nil || !plan.Equal(c, back) {
				t.Errorf("%s came back as %v, %v", c, back, err)
			}
		}
	}
}

func TestLongListsTakeFewBytes(t *testing.T) {
	in := &plan.In{X: col(0, column.Int)}
	for i := range int64(200_000) {
		in.List = append(in.List, column.IntValue(1<<40+17*i))
	}
	b, err := encodeExpr(in)
	if err != nil || len(b) > 200_100 {
		t.Fatalf("%d bytes, %v", len(b), err)
	}
	back, err := decodeExpr(b, storedT.Fields())
	if err != nil || !reflect.DeepEqual(in, back) {
		t.Fatalf("the list came back otherwise: %v", err)
	}
}

func TestChunksAreWrittenAsRuns(t *testing.T) {
	for _, chunks := range [][]int{nil, {}, {0}, {3}, {0, 1, 2, 3}, {1, 3}, {0, 2, 3}} {
		s := scan(storedT)
		s.Chunks = chunks
		b, err := Encode(s)
		if err != nil {
			t.Fatal(err)
		}
		back, err := Decode(b, resolve)
		if err != nil || !reflect.DeepEqual(back.(*plan.Scan).Chunks, chunks) {
			t.Errorf("chunks %v came back as %v, %v", chunks, back, err)
		}
	}
	s := scan(storedT)
	s.Chunks = []int{2, 1}
	if _, err := Encode(s); err == nil {
		t.Error("chunks that do not ascend were encoded")
	}
}

func TestRuntimeFiltersSurvive(t *testing.T) {
	s := scan(storedT)
	s.RuntimeFilter = &plan.In{X: col(0, column.Int), Set: set.Of(1, 1<<40)}
	b, err := Encode(s)
	if err != nil {
		t.Fatal(err)
	}
	back, err := Decode(b, resolve)
	if err != nil || !back.(*plan.Scan).RuntimeFilter.(*plan.In).Set.Equal(set.Of(1, 1<<40)) {
		t.Errorf("%v came back as %v, %v", s.RuntimeFilter, back, err)
	}
}

// The name of a column of state lists all that it holds, and a Merge compares it.
func TestAMergeOfManyDistinctAggregatesSurvives(t *testing.T) {
	query := "SELECT COUNT(*)"
	for i := range 150 {
		query += fmt.Sprintf(", COUNT(DISTINCT a %% %d)", i+2)
	}
	n := optimised(t, query+" FROM t GROUP BY s")
	for _, isProject := n.(*plan.Project); isProject; _, isProject = n.(*plan.Project) {
		n = n.Inputs()[0]
	}
	partial, err := group.PartialOf(n.(*plan.Aggregate))
	if err != nil {
		t.Fatal(err)
	}
	states := plan.NewValues(partial.Schema) // its columns are written like those of an Exchange
	b, err := Encode(&plan.Merge{Aggregate: partial.Aggregate, Input: states})
	if err == nil {
		_, err = Decode(b, resolve)
	}
	if err != nil {
		t.Error(err)
	}
}

func TestWhatMeansNothingElsewhereIsRefused(t *testing.T) {
	own := &function.Func{Name: "func", Overloads: []function.Overload{{Result: column.Bool}}}
	same := *must(function.Lookup("ABS"))
	deep := plan.Expr(col(3, column.Bool))
	for range maxDepth {
		deep = &plan.Not{X: deep}
	}
	for name, e := range map[string]plan.Expr{
		"a function of the user's":          &plan.Call{Func: own, Overload: &own.Overloads[0]},
		"one of the name of another":        &plan.Call{Func: &same, Overload: &same.Overloads[0], Args: []plan.Expr{col(0, column.Int)}},
		"a subquery":                        &plan.Subquery{Kind: plan.Exists, Plan: scan(storedT)},
		"an expression of thousands of NOT": deep,
	} {
		if _, err := encodeExpr(e); !errors.Is(err, ErrNotPortable) {
			t.Errorf("%s: %v", name, err)
		}
	}
	if _, err := Encode(scan(table{"m"})); !errors.Is(err, ErrNotPortable) {
		t.Errorf("a table in memory: %v", err)
	}
}

func must[T any](x T, ok bool) T {
	if !ok {
		panic("not there")
	}
	return x
}

// TestBadPlansAreRefused encodes plans that no binder would make.
func TestBadPlansAreRefused(t *testing.T) {
	call := func(name string, overload int, args ...plan.Expr) plan.Expr {
		f := must(function.Lookup(name))
		return &plan.Call{Func: f, Overload: &f.Overloads[overload], Args: args}
	}
	filter := func(e plan.Expr) plan.Node { return &plan.Filter{Input: scan(storedT), Cond: e} }
	agg := func(a plan.Agg) plan.Node {
		return &plan.Aggregate{Input: scan(storedT), Aggs: []plan.Agg{a}, Names: []string{"x"}}
	}
	yes := col(3, column.Bool)
	unknownTable := stored{table{"v"}}
	for _, c := range []struct {
		want string
		n    plan.Node
	}{
		{"column 4 of 4", filter(col(4, column.Bool))},
		{"is of type INT, not BOOL", filter(col(0, column.Bool))},
		{"a condition of type INT", filter(col(0, column.Int))},
		{"a condition of type STRING", &plan.Scan{Table: storedT, Cols: []int{2}, Filter: col(0, column.String)}},
		{"c is of type INT, not BOOL", filter(&plan.Not{X: col(0, column.Int)})},
		{"c is of type FLOAT, not BOOL", filter(&plan.Logic{Args: []plan.Expr{yes, col(1, column.Float)}})},
		{"AND or OR of nothing", filter(&plan.Logic{})},
		{"a cast from BOOL to BOOL", filter(&plan.Cast{X: yes, To: column.Bool})},
		{"CASE gives INT and BOOL", filter(&plan.Case{Whens: []plan.When{{Cond: yes, Then: col(0, column.Int)}}, Else: yes, T: column.Bool})},
		{"= does not take [STRING INT]", filter(call("=", 0, col(2, column.String), col(0, column.Int)))},
		{"ABS does not take []", filter(call("ABS", 0))},
		{"a condition of type STRING", &plan.Scan{Table: storedT, Cols: []int{2}, RuntimeFilter: col(0, column.String)}},
		{"column 7 of 4", &plan.Scan{Table: storedT, Cols: []int{7}}},
		{"chunk 5 of 4", &plan.Scan{Table: storedT, Chunks: []int{5}}},
		{"length of a run of chunks", &plan.Scan{Table: storedT, Chunks: []int{3, 4}}},
		{"SUM takes numbers, but c is STRING", agg(plan.Agg{Func: aggregate.Sum, Args: []plan.Expr{col(2, column.String)}})},
		{"argument 0 of SUM(c) is of type BOOL", agg(plan.Agg{Func: aggregate.Sum, Args: []plan.Expr{yes}})},
		{"CORR takes 2 arguments, not 0", agg(plan.Agg{Func: aggregate.Corr})},
		{`aggregate "UNHEARD_OF": its program has not registered it`, agg(plan.Agg{Func: &aggregate.Func{Name: "UNHEARD_OF"}})},
		{"a number from 0 to 1", agg(plan.Agg{Func: aggregate.Quantile, Param: 2, Args: []plan.Expr{col(0, column.Int)}})},
		{"from 1 to", agg(plan.Agg{Func: aggregate.Largest, Args: []plan.Expr{col(0, column.Int)}})},
		{"a union of nothing", &plan.Union{}},
		{"other types than the first", &plan.Union{Ins: []plan.Node{scan(storedT), &plan.Values{}}}},
		{"a sort without keys", &plan.Sort{Input: scan(storedT), Limit: -1}},
		{"an offset of -1", &plan.Limit{Input: scan(storedT), Offset: -1}},
		{"the first 0 rows", &plan.Top{Input: scan(storedT), Keys: []plan.SortKey{{Expr: yes}}}},
		{"a remote without a scan", &plan.Remote{Fragment: &plan.Values{}}},
		{"a remote without a scan", &plan.Remote{Fragment: &plan.Union{Ins: []plan.Node{scan(storedT), scan(storedT)}}}},
		{"a merge of other columns", &plan.Merge{Aggregate: &plan.Aggregate{Input: scan(storedT)}, Input: scan(storedT)}},
		{"no table", scan(renamed{unknownTable})},
	} {
		b, err := Encode(c.n)
		if err != nil {
			t.Errorf("%s: %v", c.want, err)
			continue
		}
		if n, err := Decode(b, resolve); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("want %q, got %v, %v", c.want, n, err)
		}
	}
}

// renamed is a table whose id resolve does not know.
type renamed struct{ stored }

func (renamed) Traits() contract.Traits { return contract.Traits{ID: "another"} }

// A function that only newer versions know is refused.
func TestUnknownFunctionsAreRefused(t *testing.T) {
	b, err := Encode(optimised(t, "SELECT UPPER(s) FROM t"))
	if err != nil {
		t.Fatal(err)
	}
	b = bytes.Replace(b, []byte("UPPER"), []byte("NEWER"), 1)
	if _, err := Decode(b, resolve); err == nil || !strings.Contains(err.Error(), `no function is called "NEWER"; the coordinator may run a newer version`) {
		t.Error(err)
	}
}

func TestCutBytesAreRefused(t *testing.T) {
	b, err := Encode(optimised(t, "SELECT s, COUNT(*) FROM t WHERE a IN (1, 2, 3) AND s LIKE 'x%' GROUP BY s"))
	if err != nil {
		t.Fatal(err)
	}
	for i := range b {
		if n, err := Decode(b[:i], resolve); err == nil {
			t.Errorf("%d of %d bytes gave %v", i, len(b), n)
		}
	}
	if _, err := Decode(append(b, 0), resolve); err == nil {
		t.Error("a byte too many was not noticed")
	}
}
