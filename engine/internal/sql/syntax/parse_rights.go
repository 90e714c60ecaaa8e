package syntax

import (
	"cmp"
	"strings"

	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/tables/access"
)

const (
	privilegesUsage = "GRANT SELECT, … ON [TABLE] t, … TO role, …, or REVOKE … FROM role, …"
	defaultsUsage   = "ALTER DEFAULT PRIVILEGES [FOR ROLE r] [IN SCHEMA s] GRANT SELECT, … ON TABLES TO role, …"
	ownerUsage      = "ALTER TABLE t OWNER TO role"
	ownedUsage      = "REASSIGN OWNED BY role, … TO role, or DROP OWNED BY role, … [CASCADE]"
)

// changeRights reads a statement from its first word on, if it changes owners or privileges.
func (p *parser) changeRights() *ChangeRights {
	st, ignores := new(ChangeRights), p.Dialect.Rules().ownersAndGrants
	switch {
	case p.is(0, "grant", "revoke") && !p.isAboutRoles():
		st.Kind = strings.ToUpper(p.raw(0))
		st.Body, st.Err = p.grantOnObjects()
	case p.acceptWords("alter", "default", "privileges"):
		st.Kind = "ALTER DEFAULT PRIVILEGES"
		st.Body, st.Err = p.defaultPrivileges()
	case p.is(0, "alter") && p.endsWithOwner():
		st.Kind = "ALTER " + strings.ToUpper(p.raw(1))
		st.Body, st.Err = p.setOwner()
		if ignores {
			st.Ignored = &NoOp{What: st.Kind, Why: noPrivileges}
		}
		return st
	case p.acceptWords("reassign", "owned", "by"):
		st.Kind = "REASSIGN OWNED"
		st.Body, st.Err = p.reassignOwned()
		return st
	case p.acceptWords("drop", "owned", "by"):
		st.Kind = "DROP OWNED"
		st.Body, st.Err = p.dropOwned()
		return st
	default:
		return nil
	}
	if ignores {
		st.Ignored = &NoOp{What: st.Kind, Why: noPrivileges, Warns: true}
	} else {
		refusal := p.CodedErrorf(sqlstate.FeatureNotSupported, 0, firstRole, "%s is not supported", st.Kind)
		st.Refused = withOption(refusal, "grant")
	}
	return st
}

const (
	firstRole    = "it needs a role, which CREATE USER makes; until then, rights come from tokens"
	noPrivileges = "there are no roles or privileges, only tokens, which may be for reading only"
)

// endsWithOwner reports whether an ALTER ends with OWNER TO, and renames nothing called owner.
func (p *parser) endsWithOwner() bool {
	isName := p.is(p.end-4, "rename", "column", "constraint", "set")
	return p.is(p.end-3, "owner") && p.is(p.end-2, "to") && !isName
}

// atEnd returns err, or else an error if more tokens follow.
func (p *parser) atEnd(err error, usage string) error {
	if err == nil {
		_, err = p.finish(nil, usage)
	}
	return err
}

func (p *parser) grantOnObjects() (*Grant, error) {
	g := new(Grant)
	if err := p.privileges(g, privilegesUsage); err != nil {
		return nil, err
	}
	if p.acceptWords("all") {
		g.InSchemas, g.Class = true, p.objectClass("s")
		if g.Class == 0 || !p.acceptWords("in", "schema") {
			return nil, p.expected("TABLES IN SCHEMA or SEQUENCES IN SCHEMA", privilegesUsage)
		}
	} else if !p.is(p.i+1, "to", "from") && p.kind(p.i+1) != commaToken { // else it is a name
		g.Class = p.objectClass("")
	}
	g.Class = cmp.Or(g.Class, access.Table)
	var err error
	if g.Objects, err = p.objectsOf(g.Class, privilegesUsage); err != nil {
		return nil, err
	}
	return g, p.grantees(g, privilegesUsage)
}

// privileges reads from GRANT or REVOKE to ON.
func (p *parser) privileges(g *Grant, usage string) error {
	if g.Revokes = p.accept("revoke"); !g.Revokes && !p.accept("grant") {
		return p.expected("GRANT or REVOKE", usage)
	} else if p.is(p.i, "grant") {
		return p.noGrantOption()
	}
	if g.All = p.accept("all"); g.All {
		p.accept("privileges")
	}
	for more := !g.All; more; more = p.acceptKind(commaToken) {
		privilege := access.ParsePrivilege(p.value(p.i))
		if privilege == 0 {
			return p.expected("a privilege such as SELECT, INSERT, USAGE or ALL", usage)
		}
		g.Privileges |= privilege
		p.i++
	}
	if p.kind(p.i) == openToken {
		return p.CodedErrorf(sqlstate.FeatureNotSupported, p.i, "grant SELECT on a view of these columns",
			"privileges on columns are not supported")
	} else if !p.accept("on") {
		return p.expected("ON", usage)
	}
	return nil
}

func (p *parser) noGrantOption() error {
	return p.CodedErrorf(sqlstate.FeatureNotSupported, p.i, "let a group own the object: all its members may grant",
		"GRANT OPTION is not supported")
}

var classWords = map[string]access.Class{
	"table": access.Table, "sequence": access.Sequence, "schema": access.Schema, "database": access.Database,
	"type": access.Type, "function": access.Function, "macro": access.Function, "procedure": access.Function,
	"routine": access.Function, "domain": access.Type,
}

// objectClass reads the word for a class with an ending, or returns 0.
func (p *parser) objectClass(ending string) access.Class {
	for word, class := range classWords {
		if p.acceptWords(word + ending) {
			return class
		}
	}
	return 0
}

// objectsOf reads a list of names.
func (p *parser) objectsOf(class access.Class, usage string) (all []Ref, _ error) {
	for more := true; more; more = p.acceptKind(commaToken) {
		ref, err := p.objectOf(class, usage)
		if err != nil {
			return nil, err
		}
		all = append(all, ref)
	}
	return all, nil
}

// objectOf reads a name, and skips the parameters of a function.
func (p *parser) objectOf(class access.Class, usage string) (Ref, error) {
	ref, err := p.object("a "+class.String(), usage)
	if class != access.Function || !p.acceptKind(openToken) {
		return ref, err
	}
	for depth := 1; depth > 0 && p.i < p.end; p.i++ {
		switch p.kind(p.i) {
		case openToken:
			depth++
		case closeToken:
			depth--
		}
	}
	return ref, err
}

// grantees reads from TO or FROM to the end.
func (p *parser) grantees(g *Grant, usage string) (err error) {
	word := "TO"
	if g.Revokes {
		word = "FROM"
	}
	if !p.accept(strings.ToLower(word)) {
		return p.expected(word, usage)
	}
	if g.Roles, err = p.roleSpecs(usage); err == nil && p.is(p.i, "with") {
		return p.noGrantOption()
	}
	if g.Revokes {
		p.cascade() // no grant depends on another, since there are no grant options
	}
	return p.atEnd(err, usage)
}

func (p *parser) defaultPrivileges() (d *DefaultPrivileges, err error) {
	for d = new(DefaultPrivileges); err == nil; {
		if d.Creators == nil && (p.acceptWords("for", "role") || p.acceptWords("for", "user")) {
			d.Creators, err = p.roleSpecs(defaultsUsage)
		} else if d.Objects == nil && p.acceptWords("in", "schema") {
			d.Objects, err = p.objectsOf(access.Schema, defaultsUsage)
		} else {
			break
		}
	}
	if err = cmp.Or(err, p.privileges(&d.Grant, defaultsUsage)); err != nil {
		return nil, err
	}
	if d.Class = p.objectClass("s"); d.Class == 0 || d.Class == access.Database {
		return nil, p.expected("TABLES, SEQUENCES or SCHEMAS", defaultsUsage)
	}
	return d, p.grantees(&d.Grant, defaultsUsage)
}

func (p *parser) setOwner() (st *SetOwner, err error) {
	p.accept("alter")
	st = &SetOwner{Class: access.Table}
	if !p.accept("view") && !p.acceptWords("materialized", "view") {
		if st.Class = p.objectClass(""); st.Class == 0 {
			return nil, p.expected("TABLE, VIEW, SEQUENCE, TYPE, MACRO, SCHEMA or DATABASE", ownerUsage)
		}
	}
	st.IfExists = p.acceptWords("if", "exists")
	p.acceptWords("only")
	if st.Name, err = p.objectOf(st.Class, ownerUsage); err != nil {
		return nil, err
	} else if !p.acceptWords("owner", "to") {
		return nil, p.expected("OWNER TO in a statement of its own", ownerUsage)
	}
	st.To, err = p.roleSpec(ownerUsage)
	return st, p.atEnd(err, ownerUsage)
}

func (p *parser) reassignOwned() (st *ReassignOwned, err error) {
	st = new(ReassignOwned)
	if st.By, err = p.roleSpecs(ownedUsage); err != nil {
		return nil, err
	} else if !p.accept("to") {
		return nil, p.expected("TO", ownedUsage)
	}
	st.To, err = p.roleSpec(ownedUsage)
	return st, p.atEnd(err, ownedUsage)
}

func (p *parser) dropOwned() (*DropOwned, error) {
	by, err := p.roleSpecs(ownedUsage)
	return &DropOwned{By: by, Cascade: p.cascade()}, p.atEnd(err, ownedUsage)
}
