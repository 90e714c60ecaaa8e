package sql

import "github.com/eau2db/eau2/internal/sqltext"

// AlterTable is ALTER TABLE with anything but RENAME TO, or CREATE UNIQUE INDEX.
type AlterTable struct {
	Table    Ref
	IfExists bool
	Parts    []Alteration
}

// Properties implements Statement.
func (*AlterTable) Properties() Properties {
	return Properties{Kind: "ALTER TABLE", RetryOnConflict: true}
}

// DropIndex is DROP INDEX [IF EXISTS] name [ON table].
type DropIndex struct{ Name, Table Ref }

// Properties implements Statement.
func (*DropIndex) Properties() Properties {
	return Properties{Kind: "DROP INDEX", RetryOnConflict: true}
}

// Vacuum is VACUUM [table, …].
type Vacuum struct{ Tables []Ref }

// Properties implements Statement. It asks for the right to write when it finds something to do.
func (*Vacuum) Properties() Properties { return Properties{Kind: "VACUUM", Access: ReadsTables} }

// ForgetNodes is ALTER CLUSTER FORGET node, …, which removes nodes that are lost for good.
type ForgetNodes struct{ Names []string }

// Properties implements Statement.
func (*ForgetNodes) Properties() Properties { return Properties{Kind: "ALTER CLUSTER"} }

const forgetUsage = "ALTER CLUSTER FORGET a, 'b-2', with the names of nodes that are lost for good"

func (p *parser) alterCluster() (Statement, error) {
	if !p.accept("forget") {
		return nil, p.expected("FORGET", forgetUsage)
	}
	st := &ForgetNodes{}
	for more := true; more; more = p.acceptKind(comma) {
		if p.i >= p.end || !p.isName(p.i) && !p.isString(p.i) {
			return nil, p.expected("the name of a node", forgetUsage)
		}
		st.Names = append(st.Names, p.value(p.i))
		p.i++
	}
	return p.finish(st, forgetUsage)
}

const alterUsage = "ALTER TABLE t RENAME TO u, or ALTER TABLE t with ADD, DROP, RENAME or ALTER COLUMN, ADD or DROP CONSTRAINT, or SET (option = value)"

func (p *parser) alter() (_ Statement, err error) {
	if p.accept("cluster") {
		return p.alterCluster()
	}
	if !p.accept("table") {
		return nil, p.expected("TABLE", alterUsage)
	}
	st := &AlterTable{IfExists: p.acceptWords("if", "exists")}
	if p.is(p.i, "only") && !p.is(p.i+1, "rename") { // no table inherits from another
		p.i++
	}
	if st.Table, err = p.table(alterUsage); err != nil {
		return nil, err
	}
	if p.is(p.i, "rename") && !p.is(p.i+1, "column") && (!p.is(p.i+2, "to") || p.is(p.i+1, "to")) {
		p.i++
		p.accept("to", "as")
		to, err := p.table(alterUsage)
		if err != nil {
			return nil, err
		}
		return p.finish(&Rename{From: st.Table, To: to, IfExists: st.IfExists}, alterUsage)
	}
	for more := true; more; more = p.acceptKind(comma) {
		parts := make([]Alteration, 1)
		if p.accept("set", "reset") {
			parts, err = p.tableOptions(p.is(p.i-1, "reset"), alterUsage)
		} else {
			parts[0], err = p.alteration(st.Table)
		}
		st.Parts = append(st.Parts, parts...)
		if err != nil {
			return nil, err
		}
	}
	return p.finish(st, alterUsage)
}

// alteration reads an action of ALTER TABLE on a column or a constraint.
func (p *parser) alteration(table Ref) (a Alteration, err error) {
	switch {
	case p.accept("add"):
		if p.startsKey(p.i) {
			return p.constraint(Ref{}), nil
		}
		p.accept("column")
		optional := p.acceptWords("if", "not", "exists")
		a, err = p.newColumn(alterUsage)
		a.Optional = optional
	case p.acceptWords("drop", "primary", "key"):
		a = Alteration{Action: DropKey, Name: Ref{Pos: p.pos(p.i - 2)}, Primary: true}
	case p.accept("drop"):
		a.Action = DropKey
		if !p.accept("constraint") {
			a.Action = DropColumn
			p.accept("column")
		}
		a.Optional = p.acceptWords("if", "exists")
		a.Name, err = p.columnRef(alterUsage)
		p.accept("cascade", "restrict")
	case p.accept("rename"):
		p.accept("column")
		if a.Name, err = p.columnRef(alterUsage); err == nil && !p.accept("to") {
			err = p.expected("TO", alterUsage)
		} else if err == nil {
			a.Action, a.Text = RenameColumn, p.value(p.i)
			_, err = p.columnRef(alterUsage)
		}
	case p.accept("alter"):
		p.accept("column")
		if a.Name, err = p.columnRef(alterUsage); err == nil {
			err = p.alterColumn(table, &a)
		}
	default:
		err = p.expected("ADD, DROP, RENAME, ALTER, SET or RESET", alterUsage)
	}
	return a, err
}

// alterColumn reads what follows ALTER COLUMN and its name.
func (p *parser) alterColumn(table Ref, a *Alteration) (err error) {
	switch {
	case p.acceptWords("set", "default"):
		a.Action = SetDefault
		a.Text, err = p.defaultText(alterUsage)
	case p.acceptWords("drop", "default"):
		a.Action = SetDefault
	case p.acceptWords("set", "not", "null"):
		a.Action, a.Text = SetNotNull, "NOT NULL"
	case p.acceptWords("drop", "not", "null"):
		a.Action = DropNotNull
	case p.accept("type"), p.acceptWords("set", "data", "type"), p.acceptWords("set", "type"):
		if err = p.declaredType(a); err != nil {
			return err
		}
		from := sqltext.QuoteName(a.Name.Name)
		if p.accept("using") {
			lo := p.i
			for p.i < p.end && p.kind(p.i) != comma {
				p.i = p.skip(p.i)
			}
			if err := p.checkExpr(lo); err != nil {
				return err
			}
			a.Text = p.between(lo, p.i)
			from = "(" + a.Text + ")"
		}
		st, err := p.parseRewritten("SELECT *, CAST(" + from + " AS " + a.Type.String() + "), " + from + " FROM " + sqltext.QuoteName(table.Name))
		if err != nil {
			return err
		}
		a.Action, a.Query = SetType, st.(*Select).Query
		a.Query.extraColumns = 2
	default:
		err = p.expected("TYPE, or SET or DROP with DEFAULT or NOT NULL", alterUsage)
	}
	return err
}

const indexUsage = "CREATE UNIQUE INDEX [IF NOT EXISTS] name ON t (column, …), or DROP INDEX [IF EXISTS] name"

// createKey reads what follows CREATE UNIQUE INDEX.
func (p *parser) createKey() (_ Statement, err error) {
	p.accept("concurrently")
	st, a := &AlterTable{}, Alteration{Action: AddKey, Optional: p.acceptWords("if", "not", "exists"), Name: Ref{Pos: p.pos(p.i)}}
	if !p.is(p.i, "on") && p.isName(p.i) {
		a.Name, _ = p.table(indexUsage)
	}
	if !p.accept("on") {
		return nil, p.expected("ON", indexUsage)
	}
	if st.Table, err = p.table(indexUsage); err != nil {
		return nil, err
	}
	p.acceptWords("using", "btree")
	if p.kind(p.i) != open {
		return nil, p.expected("columns in parentheses", indexUsage)
	}
	a.Text, a.Columns = "UNIQUE "+p.rest(p.i), p.keyColumns(p.i)
	if p.i = p.skip(p.i); p.is(p.i, "where") {
		a.Columns, p.i = nil, p.end
	}
	st.Parts = []Alteration{a}
	return p.finish(st, indexUsage)
}

// dropIndex reads what follows DROP INDEX. Other indexes than keys are not stored, so IF EXISTS
// makes no difference.
func (p *parser) dropIndex() (_ Statement, err error) {
	st := &DropIndex{}
	p.accept("concurrently")
	p.acceptWords("if", "exists")
	if p.i >= p.end || !p.isName(p.i) {
		return nil, p.expected("the name of an index", indexUsage)
	}
	st.Name, _ = p.table(indexUsage)
	if p.accept("on") {
		if st.Table, err = p.table(indexUsage); err != nil {
			return nil, err
		}
	}
	p.accept("cascade", "restrict")
	return p.finish(st, indexUsage)
}

// vacuum reads the tables of VACUUM, and skips all that other databases allow around them.
func (p *parser) vacuum() Statement {
	st := &Vacuum{}
	for ; p.i < p.end; p.i = p.skip(p.i) {
		if p.is(p.i, "into") {
			return &NoOp{"VACUUM", backupUsage + " copies all tables"}
		}
		if p.isName(p.i) && p.kind(p.i+1) != dot && !p.is(p.i, "full", "freeze", "verbose", "analyze", "analyse") {
			st.Tables = append(st.Tables, Ref{Name: p.value(p.i), Pos: p.pos(p.i)})
		}
	}
	return st
}
