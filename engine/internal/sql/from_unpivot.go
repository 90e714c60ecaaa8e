package sql

import (
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
)

// unpivoted is an element of the list of UNPIVOT, which becomes a row.
type unpivoted struct {
	name   string
	values []plan.Expr
	tok    int
}

// unpivot binds an UNPIVOT as a union with an input for each element of its list.
func (b *binder) unpivot(u *ast.Unpivot, outer *scope) (*rel, error) {
	before := b.budget
	in, err := b.from(u.From, outer)
	if err != nil {
		return nil, err
	}
	size := before - b.budget
	s := &selectBinder{binder: b, cols: in.cols, starCols: in.starIndexes(), outer: outer}
	rows, err := s.unpivotList(u)
	if err != nil {
		return nil, err
	}
	used := make([]bool, len(in.cols))
	for _, row := range rows {
		for _, i := range columnsIn(row.values...) {
			used[i] = true
		}
	}
	out := &rel{}
	var kept []plan.Expr
	for _, i := range s.starCols {
		b.noteColumn(&in.cols[i], u.Lo, false) // the column's name may become a value
		c := in.cols[i]
		if !used[i] {
			c.table, c.stored = "", nil
			kept, out.cols = append(kept, columnOf(in.cols, i)), append(out.cols, c)
		}
	}
	out.cols = append(out.cols, scopeCol{name: u.Name.Name, t: stringType})
	for i, name := range u.Values {
		c, err := b.unifyValues(rows, i)
		if err != nil {
			return nil, err
		}
		c.name = name.Name
		out.cols = append(out.cols, c)
	}
	var names []string
	for _, c := range out.cols {
		names = append(names, c.name)
	}
	all := &plan.Union{}
	for _, row := range rows {
		p := &plan.Project{Input: in.node, Exprs: slices.Concat(kept, []plan.Expr{&plan.Const{Value: column.StringValue(row.name)}}, row.values), Names: names}
		if _, ok := in.node.(*plan.Scan); ok { // a narrow scan keeps the plan of a wide table small
			p, size = narrowScan(p), tableSize
		}
		if err := b.charge(row.tok, size+len(names)); err != nil {
			return nil, err
		}
		all.Ins = append(all.Ins, p)
	}
	out.node = all
	if len(all.Ins) == 1 {
		out.node = all.Ins[0]
	}
	if !u.IncludeNulls {
		var conds []plan.Expr
		for _, c := range plan.ColumnsOf(out.node)[len(kept)+1:] {
			conds = append(conds, &plan.IsNull{X: c, Negate: true})
		}
		out.node = &plan.Filter{Input: out.node, Cond: plan.And(conds...)}
	}
	return out, nil
}

// narrowScan returns p, whose input is a Scan, with a scan of only the columns that it uses.
func narrowScan(p *plan.Project) *plan.Project {
	scan, used := *p.Input.(*plan.Scan), columnsIn(p.Exprs...)
	slices.Sort(used)
	all := scan.Cols
	scan.Cols = nil
	for _, i := range used {
		scan.Cols = append(scan.Cols, all[i])
	}
	for k, e := range p.Exprs {
		p.Exprs[k], _ = plan.Map(e, func(e plan.Expr) (plan.Expr, error) {
			if c, ok := e.(*plan.Column); ok {
				at, _ := slices.BinarySearch(used, c.Index)
				return plan.ColumnFor(c, at, c.Name), nil
			}
			return e, nil
		})
	}
	p.Input = &scan
	return p
}

// unpivotList binds the list of u.
func (s *selectBinder) unpivotList(u *ast.Unpivot) (rows []unpivoted, err error) {
	for _, written := range u.Columns {
		parts := partsOf(written.X)
		if len(parts) != len(u.Values) {
			return nil, s.Errorf(start(written.X), "", "UNPIVOT has %s here, but names for %s",
				syntax.Count(len(parts), "column"), syntax.Count(len(u.Values), "value"))
		}
		var items []item
		for _, x := range parts {
			if l := ast.LiteralOf(x, ast.String); l != nil {
				x = &ast.Name{Span: l.Span, Name: l.Text}
			}
			more, err := s.listItems(&ast.Item{X: x, Columns: written.Columns}, s.scope(inUnpivot))
			if err != nil {
				return nil, err
			}
			items = append(items, more...)
		}
		if len(parts) > 1 && len(items) != len(parts) {
			return nil, s.Errorf(start(written.X), "", "UNPIVOT needs single columns in parentheses")
		}
		for group := range slices.Chunk(items, len(parts)) {
			row, err := s.unpivotRow(group, written.Alias)
			if err != nil {
				return nil, err
			}
			rows = append(rows, row)
		}
	}
	if rows == nil {
		return nil, s.Errorf(u.Lo, "", "UNPIVOT needs at least one column")
	}
	return rows, nil
}

// unpivotRow returns the row with some values. Without an alias, it is named after their columns.
func (s *selectBinder) unpivotRow(items []item, alias *ast.Name) (unpivoted, error) {
	row := unpivoted{tok: items[0].tok}
	var names []string
	for _, it := range items {
		switch cols := columnsIn(it.expr); {
		case alias != nil:
			names = []string{alias.Name}
		case it.alias: // * RENAME has given the name
			names = append(names, it.name)
		case len(cols) > 1, len(cols) == 0 && len(items) == 1 && !plan.HasExpr[*plan.Param](it.expr):
			return row, s.Errorf(it.tok, "", "a value of UNPIVOT needs exactly one column, or a name after AS")
		case len(cols) == 1:
			names = append(names, s.cols[cols[0]].name)
		case plan.HasExpr[*plan.Param](it.expr):
			names = append(names, it.name)
		}
		row.values = append(row.values, it.expr)
	}
	row.name = strings.Join(names, "_")
	return row, nil
}

// columnsIn returns the indexes of the columns in es, each once.
func columnsIn(es ...plan.Expr) (cols []int) {
	for _, e := range es {
		plan.Walk(e, func(e plan.Expr) bool {
			if c, ok := e.(*plan.Column); ok && !slices.Contains(cols, c.Index) {
				cols = append(cols, c.Index)
			}
			return true
		})
	}
	return cols
}

// unifyValues converts value i of all rows to one type, and returns their column.
func (b *binder) unifyValues(rows []unpivoted, i int) (scopeCol, error) {
	values := make([]plan.Expr, len(rows))
	for r, row := range rows {
		values[r] = row.values[i]
	}
	b.inOneZone(values)
	t, bad, ok := plan.CommonType(values...)
	if !ok {
		return scopeCol{}, b.Errorf(rows[bad].tok, "CAST one of them",
			"the values of UNPIVOT need one type: %s is %s, and those before it are %s",
			rows[bad].name, b.typeNameOf(values[bad]), b.commonTypeName(values[:bad]))
	}
	for r, row := range rows {
		row.values[i] = plan.Convert(values[r], t.Storage)
	}
	return scopeCol{t: t}, nil
}
