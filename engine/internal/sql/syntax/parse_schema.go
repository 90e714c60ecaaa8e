package syntax

import (
	"strings"
	"unicode/utf8"

	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/tables/names"
)

// CreateSchema is CREATE SCHEMA [IF NOT EXISTS] name.
type CreateSchema struct {
	Owner       *RoleSpec // the role of AUTHORIZATION, or nil; without a Name, the schema is called like it
	Name        Ref
	IfNotExists bool
}

// Properties implements Statement.
func (*CreateSchema) Properties() Properties { return writer("CREATE SCHEMA") }

const schemaUsage = "CREATE SCHEMA [IF NOT EXISTS] name"

// createSchema reads what follows CREATE SCHEMA.
func (p *parser) createSchema() (_ Statement, err error) {
	st := &CreateSchema{IfNotExists: p.acceptWords("if", "not", "exists")}
	if !p.is(p.i, "authorization") || p.i+2 != p.end {
		if st.Name, err = p.object("a schema", schemaUsage); err != nil {
			return nil, err
		}
	}
	if p.accept("authorization") {
		owner, err := p.roleSpec(schemaUsage)
		if err != nil {
			return nil, err
		}
		st.Owner = &owner
	}
	if own := names.Own(st.Name.Name); names.IsPublic(own) && own != "" {
		return p.finish(&NoOp{What: "CREATE SCHEMA", Why: "the schema " + own + " always exists"}, schemaUsage)
	}
	return p.finish(st, schemaUsage)
}

// use reads what follows USE, which sets the search path to one schema.
func (p *parser) use() (Statement, error) {
	const usage = "USE schema"
	schema, err := p.object("a schema", usage)
	if err != nil {
		return nil, err
	}
	st := &Set{Kind: "SET", Dialect: p.Dialect, Uses: schema}
	return p.finish(st.Using(names.Own(schema.Name)), usage)
}

// Using returns a copy of s that sets the search path to one schema.
func (s *Set) Using(schema string) *Set {
	st := *s
	st.Assignments = []Assignment{{Name: "search_path", Value: function.QuoteIdent(strings.Clone(schema))}}
	return &st
}

// DefaultSearchPath is the first value of the setting search_path.
const DefaultSearchPath = `"$user", public`

// SearchPath returns the schemas of a value of search_path that can have tables. user is what
// "$user" stands for, and may be "".
func SearchPath(value, user string) (schemas []string) {
	var name []byte
	for i, quoted := 0, false; i <= len(value); i++ {
		switch {
		case i == len(value) || value[i] == ',' && !quoted:
			if string(name) == "$user" {
				name = []byte(user)
			}
			if len(name) > 0 && !KeywordIn(string(name), "pg_catalog", "information_schema", names.Temp) {
				schemas = append(schemas, string(name))
			}
			name = nil
		case value[i] == '"':
			if quoted = !quoted; quoted && i > 0 && value[i-1] == '"' {
				name = append(name, '"')
			}
		case value[i] != ' ' || quoted:
			name = append(name, value[i])
		}
	}
	return schemas
}

// Comment is COMMENT ON TABLE, VIEW or COLUMN.
type Comment struct {
	Table, Column Ref
	Text          string // "" removes the comment
}

// Properties implements Statement.
func (*Comment) Properties() Properties { return Properties{Kind: "COMMENT", RetryOnConflict: true} }

const (
	commentUsage    = "COMMENT ON TABLE t IS '…', COMMENT ON VIEW v IS '…', or COMMENT ON COLUMN t.c IS '…'"
	maxCommentBytes = 1 << 16
)

// comment reads what follows COMMENT ON.
func (p *parser) comment() (_ Statement, err error) {
	st, is := &Comment{}, p.next(p.i, "is")
	switch {
	case p.accept("column") && p.kind(is-2) == dotToken && p.isName(is-1):
		p.i = is - 3 // the table
		st.Table, st.Column = p.tableEndingAt(p.i), Ref{Name: p.value(is - 1), Pos: p.Pos(is - 1)}
		p.i = is
	case p.is(p.i-1, "column"):
		return nil, p.expected("table.column", commentUsage)
	case p.acceptRelation():
		if st.Table, err = p.table(commentUsage); err != nil {
			return nil, err
		}
	default:
		return &NoOp{What: "COMMENT", Why: "only the comments of tables, views and columns are stored", Warns: true}, nil
	}
	if !p.accept("is") || p.i >= p.end || !p.isString(p.i) && !p.is(p.i, "null") {
		return nil, p.expected("IS and a string or NULL", commentUsage)
	}
	if p.isString(p.i) {
		st.Text = p.value(p.i)
	}
	if len(st.Text) > maxCommentBytes {
		return nil, p.Errorf(p.i, "", "a comment can have 65,536 bytes")
	}
	p.i++
	return p.finish(st, commentUsage)
}

// DefineType is CREATE TYPE name AS ENUM ('label', …), or ALTER TYPE name ADD VALUE 'label'.
// With Named, it is another CREATE TYPE, or CREATE DOMAIN.
type DefineType struct {
	Name     Ref
	Labels   []string
	Named    *NamedType
	Replace  bool
	Adds     bool
	Optional bool // IF NOT EXISTS
	// Before or After is the label beside which the new one goes. Otherwise it is the last.
	Before, After *string
}

// Properties implements Statement.
func (s *DefineType) Properties() Properties {
	if s.Adds {
		return writer("ALTER TYPE")
	} else if s.Named != nil && s.Named.IsDomain {
		return writer("CREATE DOMAIN")
	}
	return writer("CREATE TYPE")
}

const typeUsage = "CREATE TYPE name AS {ENUM ('a', 'b') | TYPE | (name TYPE, …)}, " +
	"or ALTER TYPE name ADD VALUE [IF NOT EXISTS] 'c' [BEFORE 'b' | AFTER 'a']"

// createExtension reads what follows CREATE EXTENSION. It accepts those that applications create
// only for the sake of UUIDs, or because every PostgreSQL has it.
func (p *parser) createExtension() (Statement, error) {
	p.acceptWords("if", "not", "exists")
	name, err := p.plainName("an extension", "")
	if err != nil {
		return nil, err
	} else if !KeywordIn(name.Name, "uuid-ossp", "pgcrypto", "plpgsql") {
		return nil, p.CodedErrorf(sqlstate.FeatureNotSupported, p.i-1, refused["install"].hint, "CREATE EXTENSION is not supported: there are no extensions")
	}
	return &NoOp{What: "CREATE EXTENSION", Why: "there are no extensions, but functions for random UUIDs are built in", Warns: true}, nil
}

// createType reads what follows CREATE TYPE or CREATE DOMAIN.
func (p *parser) createType(replace bool) (_ Statement, err error) {
	isDomain := p.is(p.i-1, "domain")
	st := &DefineType{Replace: replace, Optional: p.acceptWords("if", "not", "exists")}
	if st.Name, err = p.object("a type", typeUsage); err != nil {
		return nil, err
	}
	if !p.isUserType(p.i - 1) {
		return nil, p.Errorf(p.i-1, "give the type another name", "%s is a type or keyword of SQL", p.raw(p.i-1))
	}
	if isDomain || !p.acceptWords("as", "enum") {
		return p.namedType(st, isDomain)
	} else if !p.acceptKind(openToken) {
		return nil, p.expected("AS ENUM and its labels", typeUsage)
	}
	for more := p.kind(p.i) != closeToken; more; more = p.acceptKind(commaToken) {
		label, err := p.label()
		if err != nil {
			return nil, err
		}
		st.Labels = append(st.Labels, label)
	}
	if !p.acceptKind(closeToken) {
		return nil, p.expected(", or )", typeUsage)
	}
	return p.finish(st, typeUsage)
}

// alterType reads what follows ALTER TYPE.
func (p *parser) alterType() (_ Statement, err error) {
	st := &DefineType{Adds: true, Labels: make([]string, 1)}
	if st.Name, err = p.object("a type", typeUsage); err != nil {
		return nil, err
	}
	if p.startsRename() {
		return p.newName(&Rename{From: st.Name, Of: names.Type}, typeUsage)
	}
	if p.is(1, "domain") {
		return nil, p.CodedErrorf(sqlstate.FeatureNotSupported, p.i, "ALTER TABLE changes the constraints of a column",
			"ALTER DOMAIN takes only RENAME TO, SET SCHEMA and OWNER TO")
	} else if !p.acceptWords("add", "value") {
		return nil, p.expected("ADD VALUE", typeUsage)
	}
	st.Optional = p.acceptWords("if", "not", "exists")
	st.Labels[0], err = p.label()
	if err == nil && p.accept("before") {
		st.Before = new("")
		*st.Before, err = p.label()
	} else if err == nil && p.accept("after") {
		st.After = new("")
		*st.After, err = p.label()
	}
	if err != nil {
		return nil, err
	}
	return p.finish(st, typeUsage)
}

// label reads a label of an enum.
func (p *parser) label() (string, error) {
	if p.i >= p.end || !p.isString(p.i) || !utf8.ValidString(p.value(p.i)) {
		return "", p.expected("a label in quotes", typeUsage)
	}
	p.i++
	return p.value(p.i - 1), nil
}
