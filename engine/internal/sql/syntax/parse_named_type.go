package syntax

import (
	"unicode/utf8"

	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// NamedType is the part of CREATE TYPE or CREATE DOMAIN that defines no enum.
type NamedType struct {
	IsDomain bool
	Dialect  Dialect
	Base     string     // CAST(NULL AS type)
	Column   Alteration // adds a column VALUE with the type, the default and the constraints
}

const domainUsage = "CREATE DOMAIN name [AS] TYPE [DEFAULT x] [NOT NULL] [CHECK (VALUE …)]"

// namedType reads what follows the name of a type that is no enum.
func (p *parser) namedType(st *DefineType, isDomain bool) (Statement, error) {
	usage := typeUsage
	if isDomain {
		usage = domainUsage
	}
	if !p.accept("as") && !isDomain {
		return nil, p.expected("AS", usage)
	} else if !utf8.ValidString(p.between(p.i, p.end)) {
		return nil, p.Errorf(p.i, "", "the definition of a type must be text in UTF-8")
	}
	t, written, err := p.baseType()
	if err != nil {
		return nil, err
	}
	c := Alteration{Action: AddColumn, Name: Ref{Name: "value", Pos: st.Name.Pos}, Type: p.ofColumn(t)}
	for _, n := range t.Enums {
		c.Enums = append(c.Enums, Ref{Name: n.Name, Pos: p.Pos(n.Hi)})
	}
	if isDomain {
		if c.Parts, err = p.domainParts(c.Name); err != nil {
			return nil, err
		}
	}
	st.Named = &NamedType{IsDomain: isDomain, Dialect: p.Dialect, Base: "CAST(NULL AS " + written + ")", Column: c}
	return p.finish(st, usage)
}

// baseType reads a type, or PostgreSQL's (name type, …) as a struct.
func (p *parser) baseType() (t *ast.Type, written string, err error) {
	lo := p.i
	if p.is(lo-1, "as") && p.kind(lo) == openToken {
		written = "STRUCT"
		t, err = p.parseMembers(lo - 1)
	} else {
		t, err = p.parseType(lo)
	}
	if err != nil {
		return nil, "", err
	}
	p.i = t.Hi + 1
	return t, written + p.between(lo, p.i), p.notOnlyInCasts(t)
}

// domainParts reads the default and the constraints of a domain as those of a column.
func (p *parser) domainParts(column Ref) (parts []Alteration, err error) {
	for p.i < p.end && p.startsPart(p.i) {
		lo, a := p.i, Alteration{Action: SetDefault, Name: column}
		switch {
		case p.accept("null"):
			continue
		case p.accept("default"):
			if a.Text, err = p.defaultText(domainUsage); err != nil {
				return nil, err
			}
		default:
			if a = p.constraint(column); a.Action != AddCheck && a.Action != SetNotNull {
				return nil, p.Errorf(lo, "", "a domain can have only DEFAULT, NOT NULL and CHECK")
			}
		}
		parts = append(parts, a)
	}
	return parts, nil
}

// DeclaredAs returns the types of a column and of a part of a nested value that are declared as t.
func (s *Tokens) DeclaredAs(t *ast.Type) (column, part sqltype.Type) {
	return s.ofColumn(t), s.ofPart(t)
}
