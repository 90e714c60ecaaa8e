package syntax

import "github.com/eau2db/eau2/engine/internal/sql/ast"

const mergeUsage = "MERGE INTO t USING source ON condition WHEN MATCHED [AND …] THEN UPDATE SET … | DELETE | DO NOTHING " +
	"WHEN NOT MATCHED [AND …] THEN INSERT [(column, …)] VALUES (…) | DO NOTHING"

func (p *queryParser) merge(c *Change) {
	m := &ast.Merge{}
	p.accept("into")
	p.target(c, mergeUsage)
	p.require("USING", mergeUsage)
	m.Source = p.joined()
	if p.kind(p.i+1) == openToken && p.accept("using") {
		m.Using = p.columnNames()
	} else {
		p.require("ON", mergeUsage)
		p.expr(&m.On)
	}
	p.require("WHEN", mergeUsage)
	for more := true; more; more = p.accept("when") {
		m.Branches = append(m.Branches, p.branch())
	}
	c.Verb, c.Body = "changed", m
}

// branch reads what follows WHEN.
func (p *queryParser) branch() *ast.Branch {
	w := &ast.Branch{At: p.i - 1}
	if p.acceptWords("not", "matched", "by", "source") {
		w.When = ast.OnlyTarget
	} else if p.acceptWords("not", "matched") {
		w.When = ast.OnlySource
		p.acceptWords("by", "target")
	} else {
		p.require("MATCHED", mergeUsage)
	}
	if p.accept("and") {
		p.expr(&w.Cond)
	}
	p.require("THEN", mergeUsage)
	switch {
	case p.acceptWords("do", "nothing"):
	case w.When == ast.OnlySource:
		p.require("INSERT", mergeUsage)
		w.Insert = &ast.Assignments{}
		if p.wholeRow(w) {
			break
		}
		w.Insert.Columns = p.columnNames()
		w.Overriding = p.acceptWords("overriding", "system", "value")
		if w.Insert.Columns == nil && p.acceptWords("default", "values") {
			break
		}
		p.require("VALUES", mergeUsage)
		p.expectKind(openToken)
		p.exprs(&w.Insert.Values)
		p.expectKind(closeToken)
	case p.accept("delete"):
		w.Deletes = true
	default:
		p.require("UPDATE", mergeUsage)
		if p.isOp(p.i+1, "*") {
			p.accept("set")
		}
		w.Set = &ast.Assignments{}
		if !p.wholeRow(w) {
			w.Set = p.assignments(mergeUsage)
		} else if w.When == ast.OnlyTarget {
			p.fail(w.At, "", "a row that is NOT MATCHED BY SOURCE has no source, so UPDATE needs SET with values")
		}
	}
	return w
}
