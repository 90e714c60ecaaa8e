package syntax

import (
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/internal/tables/names"
)

// Index is the definition of an index, with the fields of a cluster.Index.
type Index struct {
	Name, Dialect string
	Keys          []string
	Where         string
	Unique        bool
	Method        string
}

// DropIndex is DROP INDEX [IF EXISTS] name [ON table].
type DropIndex struct{ Name, Table Ref }

// Properties implements Statement.
func (*DropIndex) Properties() Properties {
	return Properties{Kind: "DROP INDEX", RetryOnConflict: true}
}

const indexUsage = "CREATE [UNIQUE] INDEX [IF NOT EXISTS] name ON t (column, …), or DROP INDEX [IF EXISTS] name"

// createIndex reads what follows CREATE [UNIQUE] INDEX.
func (p *parser) createIndex(unique bool) (_ Statement, err error) {
	p.accept("concurrently")
	st, a := &AlterTable{}, Alteration{Action: AddIndex, Optional: p.acceptWords("if", "not", "exists"), Name: Ref{Pos: p.Pos(p.i)}}
	if !p.is(p.i, "on") && p.isName(p.i) {
		a.Name, _ = p.table(indexUsage)
		a.Name.Name = names.Own(a.Name.Name)
	}
	if !p.accept("on") {
		return nil, p.expected("ON", indexUsage)
	}
	if st.Table, err = p.table(indexUsage); err != nil {
		return nil, err
	}
	method := ""
	if p.accept("using") {
		if p.is(p.i, "hash", "gist", "gin", "spgist", "brin") {
			method = Folded(p.raw(p.i))
		}
		p.i++
	}
	if p.i >= p.end || p.kind(p.i) != openToken {
		return nil, p.expected("columns in parentheses", indexUsage)
	}
	a.Index = &Index{Name: a.Name.Name, Dialect: p.Dialect.String(), Keys: p.indexKeys(p.i), Unique: unique}
	a.Index.Method = method
	if unique {
		a.Action, a.Text, a.Columns = AddKey, "UNIQUE "+p.rest(p.i), p.keyColumns(p.i)
	}
	p.i = p.skip(p.i)
	for p.is(p.i, "include", "with") && p.kind(p.i+1) == openToken { // both clauses change no answer
		p.i = p.skip(p.i + 1)
	}
	if p.accept("where") {
		a.Index.Where, a.Columns, p.i = p.rest(p.i), nil, p.end
	}
	st.Parts = []Alteration{a}
	return p.finish(st, indexUsage)
}

// indexKeys returns the expressions in the parentheses that open at token i, without their orders
// and operator classes.
func (s *Tokens) indexKeys(i int) (keys []string) {
	for end := s.mate(i); i < end; {
		lo := i + 1
		hi := s.skip(lo)
		for hi < end && s.kind(hi) != commaToken && (s.kind(hi) != wordToken || !s.isOperandEnd(hi-1)) {
			hi = s.skip(hi)
		}
		keys = append(keys, s.between(lo, min(hi, end)))
		i = hi
		for i < end && s.kind(i) != commaToken {
			i = s.skip(i)
		}
	}
	return keys
}

// keyOfIndex reads [CONSTRAINT name] {PRIMARY KEY | UNIQUE} USING INDEX index, if that follows.
func (p *parser) keyOfIndex() (a Alteration, ok bool) {
	ahead := *p
	a = Alteration{Action: AddKeyOfIndex, Name: Ref{Pos: p.Pos(p.i)}}
	if p.isNamed(p.i) {
		a.Name.Name, ahead.i = p.value(p.i+1), p.i+2
	}
	a.Primary = ahead.acceptWords("primary", "key")
	isKey := a.Primary || ahead.accept("unique")
	if !isKey || !ahead.acceptWords("using", "index") || !p.isName(ahead.i) {
		return a, false
	}
	a.Text, p.i = p.value(ahead.i), ahead.i+1
	return a, true
}

// dropIndex reads what follows DROP INDEX. Only strict tables store other indexes than keys, so
// IF EXISTS makes no difference.
func (p *parser) dropIndex() (_ Statement, err error) {
	st := &DropIndex{}
	p.accept("concurrently")
	p.acceptWords("if", "exists")
	if st.Name, err = p.object("an index", indexUsage); err != nil {
		return nil, err
	}
	if p.accept("on") {
		if st.Table, err = p.table(indexUsage); err != nil {
			return nil, err
		}
	}
	p.cascade()
	return p.finish(st, indexUsage)
}

// RenameIndex is ALTER INDEX name RENAME TO other.
type RenameIndex struct {
	Name, To Ref
	IfExists bool
}

// Properties implements Statement.
func (*RenameIndex) Properties() Properties {
	return Properties{Kind: "ALTER INDEX", RetryOnConflict: true}
}

// renameIndex reads what follows ALTER INDEX.
func (p *parser) renameIndex() (_ Statement, err error) {
	const usage = "ALTER INDEX [IF EXISTS] name RENAME TO other"
	st := &RenameIndex{IfExists: p.acceptWords("if", "exists")}
	if st.Name, err = p.object("an index", usage); err != nil {
		return nil, err
	} else if !p.acceptWords("rename", "to") {
		return nil, p.expected("RENAME TO", usage)
	}
	if st.To, err = p.plainName("an index", usage); err != nil {
		return nil, err
	}
	return p.finish(st, usage)
}

// GuessColumns returns the names that stand where an operand may, in an expression that cannot be
// parsed. An index that is not unique may have one. The query has only tokens; it is nil if not
// even these can be read.
func (d Dialect) GuessColumns(expr string) (q *Query, columns []*ast.Name) {
	escapes, _ := usesEscapes(expr, d)
	s, err := scan(expr, Limits{}, d, escapes)
	if err != nil {
		return nil, nil
	}
	p := &queryParser{parser: parser{Tokens: s, end: len(s.all) - 1}}
	for p.i < p.end {
		isType := s.isOp(p.i-1, "::") || s.is(p.i-1, "as")
		isDue := !s.isOperandEnd(p.i-1) || s.is(p.i-1, beforeOperand...) || s.is(p.i-1, "to", "for", "symmetric")
		isName := s.isName(p.i) && !s.isReserved(p.i)
		n := p.anyName()
		for isName && s.kind(p.i) == dotToken && s.isName(p.i+1) {
			p.i++
			extend(n, p.anyName())
		}
		isOperand := isName && isDue && !isType
		if next := s.kind(p.i); isOperand && next != openToken && next != stringToken {
			columns = append(columns, n)
		}
	}
	return &Query{Tokens: s, Hi: p.end, IsView: true}, columns
}
