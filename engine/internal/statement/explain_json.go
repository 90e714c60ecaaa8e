package statement

import (
	"cmp"
	"encoding/json"
	"fmt"
	"math"
	"strings"
	"time"

	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/names"
)

// jsonPlan is the result of EXPLAIN (FORMAT JSON), with PostgreSQL's keys. Times are milliseconds.
type jsonPlan struct {
	Plan          *jsonNode
	PlanningTime  *float64   `json:"Planning Time,omitempty"`
	Triggers      []struct{} `json:",omitzero"`
	ExecutionTime *float64   `json:"Execution Time,omitempty"`
}

// jsonNode is an operator, under the name of PostgreSQL's nearest one.
type jsonNode struct {
	Type         string `json:"Node Type"`
	Strategy     string `json:",omitempty"`
	Relationship string `json:"Parent Relationship,omitempty"`
	Subplan      string `json:"Subplan Name,omitempty"`
	Parallel     bool   `json:"Parallel Aware"`
	JoinType     string `json:"Join Type,omitempty"`
	Relation     string `json:"Relation Name,omitempty"`
	Schema       string `json:",omitempty"`
	Alias        string `json:",omitempty"`
	*estimate
	*actualTime
	*actualRows
	Output     []string    `json:",omitempty"`
	GroupKey   []string    `json:"Group Key,omitempty"`
	SortKey    []string    `json:"Sort Key,omitempty"`
	HashCond   string      `json:"Hash Cond,omitempty"`
	JoinFilter string      `json:"Join Filter,omitempty"`
	Filter     string      `json:",omitempty"`
	Operator   string      // its line in the text format
	Plans      []*jsonNode `json:",omitempty"`
}

// estimate is what the optimizer expects of an operator. The unit of costs is reading 100 rows.
type estimate struct {
	StartupCost float64 `json:"Startup Cost"`
	TotalCost   float64 `json:"Total Cost"`
	Rows        float64 `json:"Plan Rows"`
	Width       int     `json:"Plan Width"`
}

func estimateOf(n plan.Node) *estimate {
	const mostRows = 1e100 // JSON has no infinity
	rows := math.Round(min(plan.Rows(n), mostRows))
	return &estimate{TotalCost: float64(scanRows(n)) / 100, Rows: rows, Width: 8 * len(n.Fields())}
}

// String returns e as in PostgreSQL's text format, where postgres_fdw and some tools read it.
func (e *estimate) String() string {
	return fmt.Sprintf("(cost=%.2f..%.2f rows=%.0f width=%d)", e.StartupCost, e.TotalCost, e.Rows, e.Width)
}

// actualTime is the time of all threads in an operator and its inputs.
type actualTime struct {
	StartupTime float64 `json:"Actual Startup Time"`
	TotalTime   float64 `json:"Actual Total Time"`
}

type actualRows struct {
	ActualRows int64 `json:"Actual Rows"`
	Loops      int   `json:"Actual Loops"`
}

// explainJSON returns the plans of the steps as one value. The earlier steps are InitPlans of the
// last.
func explainJSON(st *syntax.Explain, steps []*operator, planning, execution time.Duration) (*Result, error) {
	p := jsonPlan{Plan: newJSONNode(st, steps[len(steps)-1])}
	for _, op := range steps[:len(steps)-1] {
		first := newJSONNode(st, op)
		first.Relationship, first.Subplan = "InitPlan", op.step.name
		p.Plan.Plans = append(p.Plan.Plans, first)
	}
	if st.Summary {
		p.PlanningTime = new(milliseconds(planning))
	}
	if st.Summary && st.Analyze {
		p.Triggers, p.ExecutionTime = []struct{}{}, new(milliseconds(execution))
	}
	var text strings.Builder
	encoder := json.NewEncoder(&text)
	encoder.SetEscapeHTML(false)
	encoder.SetIndent("", "  ")
	if err := encoder.Encode([]jsonPlan{p}); err != nil {
		return nil, err
	}
	columns := explainColumns(st)
	r := table(columns.Columns, []any{strings.TrimSpace(text.String())})
	r.Schema = columns
	return r, nil
}

func newJSONNode(st *syntax.Explain, op *operator) *jsonNode {
	j := &jsonNode{Operator: op.text}
	j.describe(op.node)
	if st.Costs {
		j.estimate = estimateOf(op.node)
	}
	if st.Verbose {
		j.Output = plan.NamesOf(op.node)
	}
	if st.Analyze {
		j.actualRows = &actualRows{ActualRows: op.rows, Loops: 1}
	}
	if st.Analyze && st.Timing {
		j.actualTime = &actualTime{TotalTime: milliseconds(op.totalBusy())}
	}
	for i, input := range op.inputs {
		child := newJSONNode(st, input)
		child.Relationship = []string{"Outer", "Inner"}[min(i, 1)]
		if j.Type == "Append" {
			child.Relationship = "Member"
		}
		j.Plans = append(j.Plans, child)
	}
	return j
}

// describe sets the type of j, and the keys that go with it.
func (j *jsonNode) describe(n plan.Node) {
	switch n := n.(type) {
	case *plan.Scan:
		name := n.Table.Name()
		j.Type, j.Filter = "Seq Scan", exprText(n.Filter)
		j.Schema, j.Relation, j.Alias = names.SchemaOf(name), names.Own(name), names.Own(name)
	case *plan.Filter:
		j.Type, j.Filter = "Result", exprText(n.Cond)
	case *plan.Join:
		j.describeJoin(n)
	case *plan.Aggregate:
		j.Type, j.Strategy = "Aggregate", "Plain"
		for _, key := range n.Keys {
			j.Strategy, j.GroupKey = "Hashed", append(j.GroupKey, exprText(key))
		}
	case *plan.Sort:
		j.Type = "Sort"
		for _, key := range n.Keys {
			j.SortKey = append(j.SortKey, exprText(key.Expr)+map[bool]string{true: " DESC"}[key.Desc])
		}
	default:
		j.Type = nodeType(n)
	}
}

func nodeType(n plan.Node) string {
	switch n.(type) {
	case *plan.Limit, *plan.Top:
		return "Limit"
	case *plan.Union:
		return "Append"
	case *plan.Window:
		return "WindowAgg"
	case *plan.Values:
		return "Values Scan"
	case *plan.FlatMap:
		return "ProjectSet"
	case *plan.Recursion:
		return "Recursive Union"
	case *plan.Working:
		return "WorkTable Scan"
	case *plan.Read:
		return "Foreign Scan"
	case *plan.Exchange, *plan.Remote, *plan.Merge:
		return "Gather"
	}
	return "Result"
}

func (j *jsonNode) describeJoin(n *plan.Join) {
	if keys, _ := n.Keys(); len(keys) > 0 {
		j.Type, j.HashCond = "Hash Join", exprText(n.On)
	} else {
		j.Type, j.JoinFilter = "Nested Loop", exprText(n.On)
	}
	switch {
	case n.KeepLeft && n.KeepRight:
		j.JoinType = "Full"
	case n.KeepLeft || n.Kind == plan.Mark:
		j.JoinType = "Left"
	case n.KeepRight:
		j.JoinType = "Right"
	default:
		j.JoinType = cmp.Or(map[plan.JoinKind]string{plan.Semi: "Semi", plan.Anti: "Anti"}[n.Kind], "Inner")
	}
}

// exprText returns "" for nil.
func exprText(x plan.Expr) string {
	if x == nil {
		return ""
	}
	return withRowID(x.String())
}
