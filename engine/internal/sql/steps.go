package sql

import (
	"context"
	"math"
	"slices"

	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/share"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
)

// Steps has what SQL cannot say about the query of a DataFrame, which has a CTE for each step.
type Steps struct {
	Materialized []bool // marks the CTEs that run while the query is bound

	// If Renames is set, the result has columns with exactly these Names, which may be none.
	Renames bool
	Names   []string

	IsArgument bool // the rows go to another statement, and are no result
}

// Runner is a Catalogue that knows how plans run.
type Runner interface {
	Catalogue
	// BindFrame binds the Value of the syntax.GoCode that a DataFrame is as an argument.
	BindFrame(ctx context.Context, frame any) (*Bound, error)
	// Materialize runs a bound plan, and returns a scan of its rows.
	Materialize(ctx context.Context, n plan.Node) (plan.Node, error)
	// Local restricts a bound plan to the chunks of this node.
	Local(ctx context.Context, n plan.Node) (plan.Node, error)
	// Share restricts a bound plan to a share of its rows. readsClock is that of share.Sources.
	Share(ctx context.Context, n plan.Node, s share.Share, readsClock bool) (plan.Node, error)
}

// StepParser returns the parser for the query of a DataFrame. Package frame limits its size.
func StepParser(d syntax.Dialect) syntax.Parser {
	const all = math.MaxInt32
	p := ParserOf(d)
	p.Limits = syntax.Limits{Depth: all, Unary: all, Operators: all, Operands: all, Selects: all, Joins: all}
	return p
}

// BindSteps is Bind for the query of a DataFrame. The limit on the size of a plan holds for each
// step, and not for all together.
func BindSteps(ctx context.Context, q *syntax.Query, cat Runner, steps Steps) (*Bound, error) {
	return purpose{steps: &steps}.bindQuery(ctx, q, cat, nil)
}

// maxStepDepth takes the place of maxDepth in a DataFrame, where a loop may build an expression.
const maxStepDepth = 50_000

// bindSteps binds the CTEs of the query in their order, and then its body, which reads the last.
func (b *binder) bindSteps() (*rel, error) {
	b.depth = maxDepth - maxStepDepth
	for i, w := range b.Body.With {
		b.readsClock = false
		step, err := b.bindWith(w)
		if err == nil && b.steps.Materialized[i] {
			step.rel, err = b.materialized(step.rel)
		}
		if err != nil {
			return nil, err
		}
		b.ctes[w], b.budget = boundCTE{rel: step.rel, readsClock: b.readsClock}, maxSize
	}
	last := b.ctes[b.Body.With[len(b.Body.With)-1]].rel
	if b.steps.Renames && slices.Equal(plan.NamesOf(last.node), b.steps.Names) {
		return last, nil
	}
	r, err := b.query(b.Body, nil)
	if err != nil || !b.steps.Renames {
		return r, err
	}
	return relOf(renamed(r.node, b.steps.Names)), nil
}

func (b *binder) materialized(r *rel) (*rel, error) {
	n, err := b.cat.(Runner).Materialize(b.ctx, r.node)
	if err != nil {
		return nil, err
	}
	rows := relOf(n)
	for i, c := range r.cols {
		rows.cols[i].name, rows.cols[i].null = c.name, c.null
	}
	return rows, nil
}

// renamed returns the first columns of n, one for each name.
func renamed(n plan.Node, names []string) plan.Node {
	return &plan.Project{Input: n, Exprs: plan.ColumnsOf(n)[:len(names)], Names: names}
}
