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
	"github.com/eau2db/eau2/internal/system/schedule"
	"github.com/eau2db/eau2/internal/tables/names"
)

// postgresPlan is the result of EXPLAIN (…) in PostgreSQL's shape. Times are milliseconds.
type postgresPlan struct {
	Plan          *postgresNode
	PlanningTime  *float64   `json:"Planning Time,omitempty"`
	Triggers      []struct{} `json:",omitzero"`
	ExecutionTime *float64   `json:"Execution Time,omitempty"`
	MemoryWait    float64    `json:"Memory Wait Time,omitempty"`
	ThreadWait    float64    `json:"Thread Wait Time,omitempty"`
}

// postgresNode is an operator, under the name of PostgreSQL's nearest one.
type postgresNode struct {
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
	Output     []string        `json:",omitempty"`
	GroupKey   []string        `json:"Group Key,omitempty"`
	SortKey    []string        `json:"Sort Key,omitempty"`
	HashCond   string          `json:"Hash Cond,omitempty"`
	JoinFilter string          `json:"Join Filter,omitempty"`
	Filter     string          `json:",omitempty"`
	Operator   string          // the node's line in eau2's own format
	Plans      []*postgresNode `json:",omitempty"`
}

// estimate is what the optimizer expects of an operator. The unit of costs is reading 100 rows.
type estimate struct {
	StartupCost float64 `json:"Startup Cost"`
	TotalCost   float64 `json:"Total Cost"`
	Rows        float64 `json:"Plan Rows"`
	Width       int     `json:"Plan Width"`
}

func (op *operator) estimate() *estimate {
	return &estimate{TotalCost: op.cost(), Rows: op.estimated(), Width: 8 * len(op.node.Fields())}
}

// cost counts the rows that op and the stages below it read.
func (op *operator) cost() (total float64) {
	if op.inputs == nil {
		return float64(scanRows(op.node)) / 100
	}
	for _, input := range op.inputs {
		total += input.cost()
	}
	return math.Round(100*total) / 100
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

// newPostgresPlan returns the plan of the last step, with the earlier ones as its InitPlans.
func newPostgresPlan(
	st *syntax.Explain, steps []*operator, planning, execution time.Duration, waits schedule.Waits,
) postgresPlan {
	p := postgresPlan{Plan: newPostgresNode(st, steps[len(steps)-1])}
	for _, op := range steps[:len(steps)-1] {
		first := newPostgresNode(st, op)
		first.Relationship, first.Subplan = "InitPlan", op.step.name
		p.Plan.Plans = append(p.Plan.Plans, first)
	}
	if st.Summary {
		p.PlanningTime = new(milliseconds(planning))
	}
	if st.Summary && st.Analyze {
		p.Triggers, p.ExecutionTime = []struct{}{}, new(milliseconds(execution))
		p.MemoryWait, p.ThreadWait = milliseconds(waits.Memory), milliseconds(waits.Thread)
	}
	return p
}

// result returns p in the format of st.
func (p postgresPlan) result(st *syntax.Explain) (*Result, error) {
	columns := explainColumns(st)
	if st.Format == syntax.PostgresText {
		var rows [][]any
		p.print(func(line string) { rows = append(rows, []any{line}) })
		return table(columns.Columns, rows...), nil
	}
	var text strings.Builder
	encoder := json.NewEncoder(&text)
	encoder.SetEscapeHTML(false)
	encoder.SetIndent("", "  ")
	if err := encoder.Encode([]postgresPlan{p}); err != nil {
		return nil, err
	}
	r := table(columns.Columns, []any{strings.TrimSpace(text.String())})
	r.Schema = columns
	return r, nil
}

// print calls add for each line of the text format.
func (p postgresPlan) print(add func(line string)) {
	p.Plan.print("", add)
	if p.PlanningTime != nil {
		add(fmt.Sprintf("Planning Time: %.3f ms", *p.PlanningTime))
	}
	if p.MemoryWait > 0 {
		add(fmt.Sprintf("Memory Wait Time: %.3f ms", p.MemoryWait))
	}
	if p.ThreadWait > 0 {
		add(fmt.Sprintf("Thread Wait Time: %.3f ms", p.ThreadWait))
	}
	if p.ExecutionTime != nil {
		add(fmt.Sprintf("Execution Time: %.3f ms", *p.ExecutionTime))
	}
}

// print adds the lines of p and its inputs. The first begins with prefix.
func (p *postgresNode) print(prefix string, add func(line string)) {
	line, indent := prefix+p.Operator, strings.Repeat(" ", len(prefix)+2)
	if p.estimate != nil {
		line += "  " + p.estimate.String()
	}
	if p.actualTime != nil {
		line += fmt.Sprintf(" (actual time=%.3f..%.3f rows=%d loops=1)", p.StartupTime, p.TotalTime, p.ActualRows)
	} else if p.actualRows != nil {
		line += fmt.Sprintf(" (actual rows=%d loops=1)", p.ActualRows)
	}
	add(line)
	if len(p.Output) > 0 {
		add(indent + "Output: " + strings.Join(p.Output, ", "))
	}
	for _, input := range p.Plans {
		arrow := "->  "
		if input.Subplan != "" {
			add(indent + "InitPlan " + input.Subplan)
			arrow = "  " + arrow
		}
		input.print(indent+arrow, add)
	}
}

func newPostgresNode(st *syntax.Explain, op *operator) *postgresNode {
	p := &postgresNode{Operator: op.text}
	p.describe(op.node)
	if st.Costs {
		p.estimate = op.estimate()
	}
	if st.Verbose {
		for _, name := range plan.NamesOf(op.node) {
			p.Output = append(p.Output, withRowID(name))
		}
	}
	if st.Analyze {
		p.actualRows = &actualRows{ActualRows: op.rows, Loops: 1}
	}
	if st.Analyze && st.Timing {
		p.actualTime = &actualTime{TotalTime: milliseconds(op.totalBusy())}
	}
	for i, input := range op.inputs {
		child := newPostgresNode(st, input)
		child.Relationship = []string{"Outer", "Inner"}[min(i, 1)]
		if p.Type == "Append" {
			child.Relationship = "Member"
		}
		p.Plans = append(p.Plans, child)
	}
	return p
}

// describe sets the type of p, and the keys that go with it.
func (p *postgresNode) describe(n plan.Node) {
	switch n := n.(type) {
	case *plan.Scan:
		name := n.Table.Name()
		p.Type, p.Filter = "Seq Scan", exprText(n.Filter)
		p.Schema, p.Relation, p.Alias = names.SchemaOf(name), names.Own(name), names.Own(name)
	case *plan.Filter:
		p.Type, p.Filter = "Result", exprText(n.Cond)
	case *plan.Join:
		p.describeJoin(n)
	case *plan.Aggregate:
		p.Type, p.Strategy = "Aggregate", "Plain"
		for _, key := range n.Keys {
			p.Strategy, p.GroupKey = "Hashed", append(p.GroupKey, exprText(key))
		}
	case *plan.Sort:
		p.Type = "Sort"
		for _, key := range n.Keys {
			p.SortKey = append(p.SortKey, exprText(key.Expr)+map[bool]string{true: " DESC"}[key.Desc])
		}
	default:
		p.Type = nodeType(n)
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

func (p *postgresNode) describeJoin(n *plan.Join) {
	if keys, _ := n.Keys(); len(keys) > 0 {
		p.Type, p.HashCond = "Hash Join", exprText(n.On)
	} else {
		p.Type, p.JoinFilter = "Nested Loop", exprText(n.On)
	}
	switch {
	case n.KeepLeft && n.KeepRight:
		p.JoinType = "Full"
	case n.KeepLeft || n.Kind == plan.Mark:
		p.JoinType = "Left"
	case n.KeepRight:
		p.JoinType = "Right"
	default:
		p.JoinType = cmp.Or(map[plan.JoinKind]string{plan.Semi: "Semi", plan.Anti: "Anti"}[n.Kind], "Inner")
	}
}

// exprText returns "" for nil.
func exprText(x plan.Expr) string {
	if x == nil {
		return ""
	}
	return withRowID(x.String())
}
