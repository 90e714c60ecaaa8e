package syntax

import (
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/sqltext"
	"github.com/eau2db/eau2/internal/tables/names"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// AlterTable is ALTER TABLE with anything but RENAME TO, or CREATE INDEX.
type AlterTable struct {
	Table    Ref
	IfExists bool
	Parts    []Alteration

	Materialized bool // the statement is ALTER MATERIALIZED VIEW

	ForgetFiles string // the pattern of FORGET FILES, which has no Parts; or ""
}

// Properties implements Statement.
func (s *AlterTable) Properties() Properties {
	return Properties{Kind: alterKind(s.Materialized), RetryOnConflict: true}
}

// Vacuum is VACUUM [(HISTORY)] [table, …].
type Vacuum struct {
	Tables  []Ref
	History bool
}

// Properties implements Statement. A plain VACUUM asks for the right to write when it finds
// something to do.
func (s *Vacuum) Properties() Properties {
	if s.History {
		return Properties{Kind: "VACUUM"}
	}
	return Properties{Kind: "VACUUM", Access: ReadsTables}
}

// ForgetNodes is ALTER CLUSTER FORGET node, …, which removes nodes that are lost for good.
type ForgetNodes struct{ Names []string }

// Properties implements Statement.
func (*ForgetNodes) Properties() Properties { return Properties{Kind: "ALTER CLUSTER"} }

// ForgetLostRows is ALTER TABLE … FORGET LOST ROWS, which gives up the rows that no node has.
type ForgetLostRows struct {
	Table    Ref
	IfExists bool
}

// Properties implements Statement.
func (*ForgetLostRows) Properties() Properties { return Properties{Kind: "ALTER TABLE"} }

const forgetUsage = "ALTER CLUSTER FORGET a, 'b-2', with the names of nodes that are lost for good"

func (p *parser) alterCluster() (Statement, error) {
	if !p.accept("forget") {
		return nil, p.expected("FORGET", forgetUsage)
	}
	st := &ForgetNodes{}
	for more := true; more; more = p.acceptKind(commaToken) {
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
	if p.accept("type", "domain") {
		return p.alterType()
	}
	if p.accept("schema") {
		return p.renameSchema()
	}
	if p.is(p.i, "database") {
		return nil, p.CodedErrorf(sqlstate.FeatureNotSupported, p.i, "",
			"ALTER DATABASE takes only OWNER TO: settings belong to a session, or by ALTER ROLE … SET to a user")
	}
	if p.accept("index") {
		return p.renameIndex()
	}
	sequence, view := p.accept("sequence"), p.accept("view")
	if !sequence && !view && !p.acceptRelation() {
		return nil, p.expected("TABLE", alterUsage)
	}
	st := &AlterTable{Materialized: p.is(1, "materialized"), IfExists: p.acceptWords("if", "exists")}
	if p.is(p.i, "only") && !p.is(p.i+1, "rename") { // no table inherits from another
		p.i++
	}
	if st.Table, err = p.table(alterUsage); err != nil {
		return nil, err
	}
	rename := &Rename{From: st.Table, IfExists: st.IfExists, Materialized: st.Materialized}
	if sequence {
		rename.Of = names.Sequence
	}
	switch {
	case p.startsRename():
		return p.newName(rename, alterUsage)
	case sequence:
		return p.sequenceOptions(&DefineSequence{Name: st.Table, Alters: true, Optional: st.IfExists})
	case view:
		return nil, p.expected("RENAME TO or SET SCHEMA", "")
	case p.acceptWords("forget", "files"):
		return p.forgetFiles(st)
	case p.acceptWords("forget", "lost", "rows"):
		return p.finish(&ForgetLostRows{st.Table, st.IfExists}, "ALTER TABLE t FORGET LOST ROWS")
	}
	for more := true; more; more = p.acceptKind(commaToken) {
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

// startsRename reports whether RENAME TO or SET SCHEMA follows the name of an object.
func (p *parser) startsRename() bool {
	hasOldName := p.is(p.i+3, "to") || p.is(p.i+2, "to") && !p.is(p.i+1, "to")
	renames := p.is(p.i, "rename") && !p.is(p.i+1, "column") && !hasOldName
	return renames || p.is(p.i, "set") && p.is(p.i+1, "schema")
}

// newName reads what startsRename has found.
func (p *parser) newName(st *Rename, usage string) (_ Statement, err error) {
	if p.acceptWords("set", "schema") {
		st.To, err = p.plainName("a schema", usage)
		st.To.Name = names.Qualified(st.To.Name, "")
	} else {
		p.i++
		p.accept("to", "as")
		st.To, err = p.table(usage)
	}
	if err != nil {
		return nil, err
	}
	return p.finish(st, usage)
}

// renameSchema reads what follows ALTER SCHEMA.
func (p *parser) renameSchema() (_ Statement, err error) {
	const usage = "ALTER SCHEMA name RENAME TO other"
	st := &Rename{Of: names.Schema}
	if st.From, err = p.plainName("a schema", usage); err != nil {
		return nil, err
	} else if !p.acceptWords("rename", "to") {
		return nil, p.expected("RENAME TO", usage)
	} else if st.To, err = p.plainName("a schema", usage); err != nil {
		return nil, err
	}
	return p.finish(st, usage)
}

// alteration reads an action of ALTER TABLE on a column or a constraint.
func (p *parser) alteration(table Ref) (a Alteration, err error) {
	switch {
	case p.accept("add"):
		if key, ok := p.keyOfIndex(); ok {
			return key, nil
		} else if p.startsKey(p.i) {
			return p.constraint(Ref{}), nil
		}
		p.accept("column")
		optional := p.acceptWords("if", "not", "exists")
		a, err = p.newColumn(alterUsage)
		a.Optional = optional
	case p.acceptWords("cluster", "by"):
		a.Action = ClusterBy
		if !p.accept("none") {
			a.Columns, err = p.sortKey()
		}
	case p.acceptWords("validate", "constraint"):
		a.Action = ValidateConstraint
		a.Name, err = p.plainName("a constraint", alterUsage)
	case p.acceptWords("drop", "primary", "key"):
		a = Alteration{Action: DropKey, Name: Ref{Pos: p.Pos(p.i - 2)}, Primary: true}
	case p.accept("drop"):
		a.Action = DropKey
		if !p.accept("constraint") {
			a.Action = DropColumn
			p.accept("column")
		}
		a.Optional = p.acceptWords("if", "exists")
		a.Name, err = p.columnRef(alterUsage)
		a.Cascade = p.cascade()
	case p.accept("rename"):
		a.Action = RenameColumn
		if !p.is(p.i+1, "to") && p.accept("constraint") {
			a.Action = RenameKey
		} else {
			p.accept("column")
		}
		if a.Name, err = p.columnRef(alterUsage); err == nil && !p.accept("to") {
			err = p.expected("TO", alterUsage)
		} else if err == nil {
			a.Text = p.value(p.i)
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
	case p.acceptWords("add", "generated"):
		a.Action, a.Start = AddIdentity, 1
		err = p.identity(a)
	case p.acceptWords("drop", "identity"):
		a.Action = DropIdentity
		p.acceptWords("if", "exists")
	case p.accept("type"), p.acceptWords("set", "data", "type"), p.acceptWords("set", "type"):
		if err = p.columnType(a); err != nil {
			return err
		}
		from := sqltext.QuoteName(a.Name.Name)
		if p.accept("using") {
			lo := p.i
			for p.i < p.end && p.kind(p.i) != commaToken {
				p.i = p.skip(p.i)
			}
			if err := p.checkExpr(lo); err != nil {
				return err
			}
			a.Text = p.between(lo, p.i)
			from = "(" + a.Text + ")"
		}
		st, err := p.parseRewritten("SELECT *, CAST(" + from + " AS STRING), " + from + " FROM " +
			names.Quote(table.Name, sqltext.QuoteName))
		if err != nil {
			return err
		}
		a.Action, a.Query = SetType, st.(*Select).Query
		a.Query.ExtraColumns = 2
		a.UseType(a.Type)
	default:
		err = p.expected("TYPE, or SET or DROP with DEFAULT or NOT NULL", alterUsage)
	}
	return err
}

// UseType sets the type of a, and for SetType the one to which its query converts.
func (a *Alteration) UseType(t sqltype.Type) {
	a.Type = t
	if a.Action == SetType {
		a.Query.Body.Body.(*ast.Select).Items[1].X.(*ast.Cast).Column = &t
	}
}

// vacuum reads the tables of VACUUM, and skips all that other databases allow around them.
func (p *parser) vacuum() Statement {
	st := &Vacuum{}
	for i := p.i; p.kind(p.i) == openToken && i < p.mate(p.i); i++ {
		isOn := p.kind(i+1) == commaToken || p.kind(i+1) == closeToken || p.is(i+1, "true", "on")
		st.History = st.History || p.is(i, "history") && isOn
	}
	for ; p.i < p.end; p.i = p.skip(p.i) {
		if p.is(p.i, "into") {
			return &NoOp{What: "VACUUM", Why: backupUsage + " copies all tables"}
		}
		if p.isName(p.i) && p.kind(p.i+1) != dotToken && !p.is(p.i, "full", "freeze", "verbose", "analyze", "analyse") {
			st.Tables = append(st.Tables, p.tableEndingAt(p.i))
		}
	}
	return st
}
