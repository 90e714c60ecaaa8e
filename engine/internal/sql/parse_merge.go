package sql

import "github.com/eau2db/eau2/engine/internal/sql/ast"

const mergeUsage = "MERGE INTO t USING source ON condition WHEN MATCHED [AND …] THEN UPDATE SET … | DELETE | DO NOTHING " +
	"WHEN NOT MATCHED [AND …] THEN INSERT [(column, …)] VALUES (…) | DO NOTHING"

// merge is a MERGE.
type merge struct {
	source   ast.Node
	on       ast.Expr // nil if using is set
	using    []*ast.Name
	branches []*branch
}

// matching says which sides a row of the join of a MERGE has.
type matching uint8

const (
	matched    matching = iota
	onlySource          // NOT MATCHED [BY TARGET]
	onlyTarget          // NOT MATCHED BY SOURCE
)

// branch is a WHEN of a MERGE. Without set, insert and deletes, it does nothing.
type branch struct {
	at         int
	when       matching
	cond       ast.Expr // may be nil
	set        *assignments
	insert     *assignments
	overriding bool
	deletes    bool

	// wholeRow means that set or insert is empty, and stands for the columns of the source. They are
	// assigned by position, unless byName is set.
	wholeRow, byName bool
}

func (p *queryParser) merge(c *Change) {
	m := &merge{}
	p.accept("into")
	p.target(c, mergeUsage)
	p.require("USING", mergeUsage)
	m.source = p.joined()
	if p.kind(p.i+1) == open && p.accept("using") {
		m.using = p.columnNames()
	} else {
		p.require("ON", mergeUsage)
		p.expr(&m.on)
	}
	p.require("WHEN", mergeUsage)
	for more := true; more; more = p.accept("when") {
		m.branches = append(m.branches, p.branch())
	}
	c.Verb, c.action = "changed", m.bind
}

// branch reads what follows WHEN.
func (p *queryParser) branch() *branch {
	w := &branch{at: p.i - 1}
	if p.acceptWords("not", "matched", "by", "source") {
		w.when = onlyTarget
	} else if p.acceptWords("not", "matched") {
		w.when = onlySource
		p.acceptWords("by", "target")
	} else {
		p.require("MATCHED", mergeUsage)
	}
	if p.accept("and") {
		p.expr(&w.cond)
	}
	p.require("THEN", mergeUsage)
	switch {
	case p.acceptWords("do", "nothing"):
	case w.when == onlySource:
		p.require("INSERT", mergeUsage)
		w.insert = &assignments{}
		if p.wholeRow(w) {
			break
		}
		w.insert.columns = p.columnNames()
		w.overriding = p.acceptWords("overriding", "system", "value")
		if w.insert.columns == nil && p.acceptWords("default", "values") {
			break
		}
		p.require("VALUES", mergeUsage)
		p.expectKind(open)
		p.exprs(&w.insert.values)
		p.expectKind(closed)
	case p.accept("delete"):
		w.deletes = true
	default:
		p.require("UPDATE", mergeUsage)
		if p.isOp(p.i+1, "*") {
			p.accept("set")
		}
		w.set = &assignments{}
		if !p.wholeRow(w) {
			w.set = p.assignments(mergeUsage)
		} else if w.when == onlyTarget {
			p.fail(w.at, "", "a row that is NOT MATCHED BY SOURCE has no source, so UPDATE needs SET with values")
		}
	}
	return w
}
