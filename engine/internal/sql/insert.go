package sql

import (
	"context"
	"fmt"
	"strings"

	"github.com/eau2db/eau2/engine/internal/sql/ast"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/eval"
	"github.com/eau2db/eau2/engine/internal/loss"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/collate"
)

const insertUsage = "INSERT INTO t [(column, …)] VALUES (…), …, or INSERT INTO t [(column, …)] SELECT …"

func (p *parser) insert() (Statement, error) {
	st := &Insert{}
	if p.is(p.i, "or", "ignore") {
		return nil, p.errorf(p.i, "there are no keys: INSERT INTO adds all rows", "INSERT %s is not supported", strings.ToUpper(p.raw(p.i)))
	}
	if !p.accept("into") {
		return nil, p.expected("INTO", insertUsage)
	}
	p.accept("table")
	var err error
	if st.Table, err = p.table(insertUsage); err != nil {
		return nil, err
	}
	if p.i < p.end && p.kind(p.i) == open && !p.startsQuery(p.i+1) && p.kind(p.i+1) != open {
		for p.i++; ; {
			c, err := p.table(insertUsage)
			if err != nil {
				return nil, err
			}
			if st.Columns = append(st.Columns, c); p.acceptKind(closed) {
				break
			}
			if !p.acceptKind(comma) {
				return nil, p.expected(", or ) in the list of columns", insertUsage)
			}
		}
	}
	if !p.accept("values", "value") {
		st.Query, err = p.query(insertUsage)
		return st, err
	}
	q := &Query{source: p.source, lo: p.i, hi: p.end}
	st.Values = &Values{query: q}
	for {
		if p.i >= p.end || p.kind(p.i) != open {
			return nil, p.expected("( before the values of a row", insertUsage)
		}
		if err := st.Values.add(p.i); err != nil {
			return nil, err
		}
		if p.i = p.mate(p.i) + 1; !p.acceptKind(comma) {
			break
		}
	}
	if p.is(p.i, "on") {
		return nil, p.errorf(p.i, "there are no keys: INSERT INTO adds all rows", "ON CONFLICT is not supported")
	}
	return p.finish(st, insertUsage)
}

// Values are the rows of INSERT … VALUES.
type Values struct {
	query *Query
	rows  []row
}

// row is a row of VALUES: the token of its parenthesis, and its expressions, or nil if it has only
// constants.
type row struct {
	at    int
	exprs []ast.Expr
}

// add adds the row that opens at token i.
func (v *Values) add(i int) error {
	r := row{at: i}
	if end := v.query.mate(i); end == i+1 || !v.query.constants(i) {
		parsed, err := parseTokens(v.query.source, i, end+1, (*queryParser).row)
		if err != nil {
			return err
		}
		r.exprs = parsed.Items
	}
	v.rows = append(v.rows, r)
	return nil
}

// Text returns the rows as they were written.
func (v *Values) Text() string { return v.query.Text() }

// Bind computes the rows, as values of the given columns.
func (v *Values) Bind(ctx context.Context, cat Catalogue, args []Arg, into collate.Schema) ([][]column.Value, error) {
	b := newBinder(ctx, v.query, cat)
	if err := b.bindParams(args); err != nil {
		return nil, err
	}
	var losses loss.Tally
	rows := make([][]column.Value, len(v.rows))
	for i, r := range v.rows {
		if i&0xfff == 0 && ctx.Err() != nil {
			return nil, ctx.Err()
		}
		if r.exprs == nil {
			rows[i] = make([]column.Value, len(into.Columns))
			if err := b.row(rows[i], r.at, into); err != nil {
				return nil, err
			}
			continue
		}
		if len(r.exprs) != len(into.Columns) {
			return nil, b.errorf(r.at, "", "a row has %s, for %s", count(len(r.exprs), "value"), count(len(into.Columns), "column"))
		}
		for c, e := range r.exprs {
			x, err := b.insertedValue(e, into.Columns[c].Name, into.Type(c), &losses)
			if err != nil {
				return nil, err
			}
			rows[i] = append(rows[i], x)
		}
	}
	loss.From(ctx).Merge(losses.Take()...)
	return rows, nil
}

// insertedValue computes a value of a column.
func (b *binder) insertedValue(e ast.Expr, name string, t collate.Type, losses *loss.Tally) (v column.Value, err error) {
	x, err := b.expr(e, &scope{clause: "VALUES"})
	if err != nil {
		return v, err
	}
	plan.Walk(x, func(x plan.Expr) bool {
		if _, ok := x.(*plan.Subquery); ok {
			err = b.errorf(start(e), "write INSERT INTO t SELECT …", "VALUES cannot have a subquery")
		}
		return err == nil
	})
	if err != nil {
		return v, err
	}
	if d, ok := b.duration(start(e)); ok && t.Of == column.Interval && e.Place().Hi == start(e) {
		return d, nil
	}
	if assigned, err := plan.Assign(x, t); err == nil && plan.KindOf(x).Of != column.NoKind { // else Convert says what is wrong
		x = assigned
	}
	if t.IsStruct() && plan.KindOf(x).IsStruct() && plan.KindOf(x).Members()[0].Name == collate.RowMember(0) { // a ROW has no names
		if x, err = plan.ConvertNested(x, t); err != nil {
			return v, b.wrap(start(e), "", fmt.Errorf("column %s: %w", name, err))
		}
	}
	if v, err = eval.Cell(x, name, losses); err == nil {
		v, err = t.Convert(v)
	}
	if err != nil {
		return v, b.wrap(start(e), "", fmt.Errorf("column %s: %w", name, err))
	}
	return v, nil
}
