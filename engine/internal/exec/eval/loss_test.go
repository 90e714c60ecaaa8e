package eval

import (
	"slices"
	"testing"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
)

// nullIsAnAnswer has the functions whose NULL says something, and is no failed conversion. Those of
// JSON return it for a missing member, too.
var nullIsAnAnswer = []string{"/", "DIV", "%", "NULLIF", "ELT", "REGEXP_SUBSTR", "REGEXP_EXTRACT"}

var awkward = map[column.Type][]column.Value{
	column.Bool:  {column.BoolValue(true), column.Null(column.Bool)},
	column.Int:   {column.IntValue(2), column.IntValue(0), column.IntValue(-3), column.IntValue(4_000_000_000_000), column.Null(column.Int)},
	column.Float: {column.FloatValue(0.5), column.FloatValue(0), column.FloatValue(-2.5), column.Null(column.Float)},
	column.String: {
		column.StringValue("2024-02-29"), column.StringValue("day"), column.StringValue("$9.50"), column.StringValue(`{"a": [1`),
		column.StringValue("UTC"), column.StringValue("."), column.StringValue(" "), column.Null(column.String),
	},
}

// Every function and cast reports a row if and only if it makes NULL of values that are not empty,
// and its TRY form reports none.
func TestEveryNullOfAValueIsReported(t *testing.T) {
	reported := 0
	check := func(e plan.Expr, answers bool) {
		args := plan.Children(e)
		cols := make([]*vector.Vec, len(args))
		ev, try := New(e), New(plan.Try(e, args[0]))
		var each func(at int, row []column.Value)
		each = func(at int, row []column.Value) {
			if at < len(args) {
				for _, v := range awkward[args[at].Type()] {
					cols[at] = vector.Make(v.Type, 1)
					cols[at].Set(0, v)
					each(at+1, append(row, v))
				}
				return
			}
			b := vector.NewBatch(1, cols)
			b.Within(vector.ShortRoom(1 << 10))
			b.Losses = new(loss.Tally)
			v, err := ev.Eval(b)
			if err != nil {
				return
			}
			empty := slices.ContainsFunc(row, func(v column.Value) bool { return !v.Valid || v.Str == " " })
			want, losses := v.IsNull(0) && !empty && !answers, b.Losses.Take()
			if (losses != nil) != want || want && (len(losses) != 1 || losses[0].Rows != 1 || losses[0].Advice == "") {
				t.Errorf("%s of %v is %v, with the losses %v", e, row, v.Value(0), losses)
			}
			reported += len(losses)
			_, _ = try.Eval(b)
			if !b.Losses.Empty() {
				t.Errorf("the TRY form of %s reports %v", e, row)
			}
		}
		each(0, nil)
	}
	for _, f := range function.All() {
		for i := range f.Overloads {
			c := &plan.Call{Func: f, Overload: &f.Overloads[i]}
			for at, typ := range c.Overload.Args {
				c.Args = append(c.Args, &plan.Column{Index: at, Name: string(rune('a' + at)), T: typ})
			}
			if len(c.Args) > 0 && len(c.Args) < 5 && f.Class != function.ClassList { // these need the planner
				check(c, slices.Contains(nullIsAnAnswer, f.Name))
			}
		}
	}
	for _, to := range []column.Type{column.Bool, column.Int, column.Float} {
		check(&plan.Cast{X: &plan.Column{Name: "a", T: column.String}, To: to}, false)
	}
	if reported < 1000 {
		t.Errorf("only %d rows were reported", reported)
	}
}

func TestMissingJSONIsNoLoss(t *testing.T) {
	for doc, broken := range map[string]bool{
		`{"b": 1}`: false, `{}`: false, `{ }`: false, `[1, 2]`: false, `5`: false, `"a"`: false, `null`: false, `{"a": null}`: false, `{"a": {"c": 1}}`: false,
		`{"b": 1`: true, `{'a': 1}`: true, `hello`: true, `{"b": 1,}`: true, `{"b": {"c": 1}`: true, `{"a": {b: 1}}`: true, `{"b": 1} {"a": 2}`: true,
	} {
		e, err := plan.NewCall("JSON_EXTRACT_STRING", &plan.Const{Value: column.StringValue(doc)}, &plan.Const{Value: column.StringValue("$.a.b")})
		if err != nil {
			t.Fatal(err)
		}
		var losses loss.Tally
		if v, err := Cell(e, "x", &losses); err != nil || v.Valid || losses.Empty() == broken {
			t.Errorf("%s: %v, %v, %v", doc, v, err, losses.Take())
		}
	}
}
