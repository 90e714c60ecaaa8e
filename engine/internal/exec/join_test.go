package exec

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/eval"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// joinCase is a join of two random tables, with a condition of the given form.
type joinCase struct {
	kind                           plan.JoinKind
	keepLeft, keepRight, buildLeft bool
}

func joinCases() (all []joinCase) {
	for _, build := range []bool{false, true} {
		for keep := range 4 {
			all = append(all, joinCase{plan.Inner, keep&1 > 0, keep&2 > 0, build})
		}
		all = append(all, joinCase{plan.Semi, false, false, build}, joinCase{plan.Anti, false, false, build})
	}
	return append(all, joinCase{kind: plan.Mark}, joinCase{kind: plan.Single}, joinCase{kind: plan.Single, keepLeft: true})
}

// someJoinCases returns one of joinCases in stride. Different turns get different ones.
func someJoinCases(turn, stride int) (some []joinCase) {
	for i, c := range joinCases() {
		if (i+turn)%stride == 0 {
			some = append(some, c)
		}
	}
	return some
}

// joinFields are the columns of both sides: each has a column of every type.
var joinFields = []column.Field{{Name: "i", Type: column.Int}, {Name: "s", Type: column.String}, {Name: "f", Type: column.Float}, {Name: "b", Type: column.Bool}}

func joinRows(r *rand.Rand, n, values int) [][]column.Value {
	rows := make([][]column.Value, n)
	for i := range rows {
		k := r.IntN(values)
		rows[i] = []column.Value{column.IntValue(int64(r.IntN(values) - values/2)), column.StringValue(fmt.Sprint("s", k)),
			column.FloatValue(float64(r.IntN(values)) / 2), column.BoolValue(r.IntN(2) == 0)}
		if r.IntN(6) == 0 {
			at := r.IntN(4)
			rows[i][at] = column.Null(joinFields[at].Type)
		}
	}
	return rows
}

// compareColumns returns the comparison of a column of the left side with one of the right.
func compareColumns(name string, l, r int) plan.Expr {
	width := len(joinFields)
	c, err := plan.NewCall(name, &plan.Column{Index: l, Name: "l", T: joinFields[l].Type}, &plan.Column{Index: width + r, Name: "r", T: joinFields[r].Type})
	if err != nil {
		panic(err)
	}
	return c
}

func TestJoinsFindWhatNestedLoopsFind(t *testing.T) {
	conditions := map[string]plan.Expr{
		"none":           nil,
		"int":            compareColumns("=", 0, 0),
		"string":         compareColumns("=", 1, 1),
		"float":          compareColumns("=", 2, 2),
		"bool":           compareColumns("=", 3, 3),
		"null-safe":      compareColumns("<=>", 0, 0),
		"several":        plan.And(compareColumns("=", 0, 0), compareColumns("=", 1, 1), compareColumns("<=>", 3, 3)),
		"all":            plan.And(compareColumns("=", 0, 0), compareColumns("=", 1, 1), compareColumns("=", 2, 2), compareColumns("=", 3, 3)),
		"less":           compareColumns("<", 0, 0),
		"equal and less": plan.And(compareColumns("=", 1, 1), compareColumns("<", 2, 2)),
		"never":          plan.And(compareColumns("=", 0, 0), &plan.Const{Value: column.BoolValue(false)}),
	}
	sizes := [][3]int{{0, 0, 3}, {5, 0, 3}, {0, 5, 3}, {30, 20, 8}, {40, 30, 100}, {100, 5, 2}}
	for name, on := range conditions {
		t.Run(name, func(t *testing.T) {
			for seed, size := range sizes {
				r := rand.New(rand.NewPCG(uint64(seed), 1))
				left, right := joinRows(r, size[0], size[2]), joinRows(r, size[1], size[2])
				for _, c := range someJoinCases(seed+len(name), testsize.Of(15, 3, 1)) {
					n := &plan.Join{Kind: c.kind, KeepLeft: c.keepLeft, KeepRight: c.keepRight, BuildLeft: c.buildLeft, On: on,
						Left: scanAll(newTable(joinFields, left, 7)), Right: scanAll(newTable(joinFields, right, 11))}
					if c.kind == plan.Mark {
						n.Name, n.Test = "m", compareColumns("=", 2, 2)
					}
					want, err := naiveJoin(n, left, right)
					for _, threads := range []int{1, 3} {
						got, gotErr := collectErr(t.Context(), n, Options{Threads: threads})
						if (err == nil) != (gotErr == nil) {
							t.Fatalf("%v of %v rows: error %v, want %v", n, size, gotErr, err)
						}
						if err == nil && !slices.Equal(texts(got), texts(want)) {
							t.Fatalf("%v of %v rows on %d threads:\n%s\nwant\n%s", n, size, threads, strings.Join(texts(got), "\n"), strings.Join(texts(want), "\n"))
						}
						if k := len(got) / 2; err == nil && k > 0 {
							checkRows(t, collect(t, &plan.Limit{Input: n, Limit: int64(k), Offset: 1}, threads), got[1:k+1])
						}
					}
				}
			}
		})
	}
}

// A join makes no more rows than are wanted.
func TestLimitEndsAJoinAtOnce(t *testing.T) {
	rows := joinRows(rand.New(rand.NewPCG(1, 1)), 20_000, 9)
	n := &plan.Join{Left: scanAll(newTable(joinFields, rows, 20_000)), Right: scanAll(newTable(joinFields, rows, 20_000))}
	var st Stats
	got, err := collectErr(t.Context(), &plan.Limit{Input: n, Limit: 5}, Options{Threads: 1, Stats: &st})
	if err != nil || len(got) != 5 {
		t.Fatalf("%d rows, %v", len(got), err)
	}
	if made := st.Node(n).Rows.Load(); made > vector.Size {
		t.Errorf("the join has made %d rows", made)
	}
}

// texts returns rows as sorted strings.
func texts(rows [][]column.Value) []string {
	all := make([]string, len(rows))
	for i, r := range rows {
		all[i] = fmt.Sprint(r)
	}
	slices.Sort(all)
	return all
}

// naiveJoin looks at each pair of rows.
func naiveJoin(n *plan.Join, left, right [][]column.Value) (rows [][]column.Value, err error) {
	evaluators := map[plan.Expr]*eval.Evaluator{}
	holds := func(e plan.Expr, row []column.Value) column.Value {
		if e == nil {
			return column.BoolValue(true)
		}
		if evaluators[e] == nil {
			evaluators[e] = eval.New(e)
		}
		cols := make([]*vector.Vec, len(row))
		for i, v := range row {
			cols[i] = vector.Make(v.Type, 1)
			cols[i].Set(0, v)
		}
		v, err := evaluators[e].Eval(vector.NewBatch(1, cols))
		if err != nil {
			panic(err)
		}
		return v.Value(0)
	}
	nulls := make([]column.Value, len(joinFields))
	for i, f := range joinFields {
		nulls[i] = column.Null(f.Type)
	}
	rightFound := make([]bool, len(right))
	for _, l := range left {
		found := 0
		mark := column.BoolValue(false)
		for i, r := range right {
			pair := slices.Concat(l, r)
			if !holds(n.On, pair).Bool() {
				continue
			}
			found++
			rightFound[i] = true
			if v := holds(n.Test, pair); !v.Valid && !mark.Bool() || v.Bool() {
				mark = v
			}
			if n.Kind == plan.Inner || n.Kind == plan.Single {
				rows = append(rows, pair)
			}
		}
		switch {
		case n.Kind == plan.Single && found > 1:
			return nil, fmt.Errorf("%d matches", found)
		case n.Kind == plan.Semi && found > 0, n.Kind == plan.Anti && found == 0:
			rows = append(rows, l)
		case n.Kind == plan.Mark:
			rows = append(rows, append(slices.Clone(l), mark))
		case n.KeepLeft && found == 0:
			rows = append(rows, slices.Concat(l, nulls))
		}
	}
	for i, r := range right {
		if n.KeepRight && !rightFound[i] {
			rows = append(rows, slices.Concat(nulls, r))
		}
	}
	return rows, nil
}

// A large join does not keep the strings that only its index reads.
func TestALargeJoinKeepsTheKeysThatAreRead(t *testing.T) {
	fields, rows := joinFields[:2], make([][]column.Value, 1<<18+1)
	for i := range rows {
		rows[i] = []column.Value{column.IntValue(int64(i)), column.StringValue(fmt.Sprint("s", i))}
	}
	some := [][]column.Value{rows[7], rows[len(rows)-1]}
	many, few := newTable(fields, rows, 1<<16), newTable(fields, some, 2)
	col := func(i int) plan.Expr { return &plan.Column{Index: i, Name: "c", T: fields[i%2].Type} }
	for _, buildLeft := range []bool{false, true} {
		n := &plan.Join{Left: scanAll(few), Right: scanAll(many), On: plan.Operator("=", col(1), col(3))}
		first := 2 // of the build side
		if buildLeft {
			n.BuildLeft, n.Left, n.Right, first = true, n.Right, n.Left, 0
		}
		for read := range 2 {
			got := collect(t, &plan.Project{Input: n, Exprs: []plan.Expr{col(first + read)}, Names: []string{"c"}}, 2)
			checkRows(t, got, [][]column.Value{some[0][read:][:1], some[1][read:][:1]})
		}
	}
}
