package syntax

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/times"
)

const (
	createRoleUsage = "CREATE USER name [option …]"
	alterRoleUsage  = "ALTER ROLE name {option … | RENAME TO name | SET name = value | RESET name}"
	dropRoleUsage   = "DROP ROLE [IF EXISTS] name, …"
	grantRoleUsage  = "GRANT role TO member [WITH ADMIN OPTION], or REVOKE role FROM member"
)

// roleFlags are the options of a role that NO turns off.
var roleFlags = WordSet("superuser", "login", "createrole", "inherit", "createdb", "replication", "bypassrls")

// isAboutRoles reports whether roleStatement reads the statement.
func (p *parser) isAboutRoles() bool {
	if !p.is(0, "grant", "revoke") {
		return p.is(0, "create", "alter", "drop") && p.is(1, "role", "user", "group")
	}
	for i := 1; i < p.end && !p.is(i, "on"); i++ {
		if p.is(i, "to", "from") {
			return true
		}
	}
	return false
}

func (p *parser) roleStatement() (Statement, error) {
	if p.is(0, "grant", "revoke") {
		p.i = 1
		return p.grantRole(p.is(0, "revoke"))
	}
	p.i = 2
	if p.is(0, "drop") {
		return p.dropRole()
	}
	st := &DefineRole{Alters: p.is(0, "alter"), Flags: map[string]bool{}}
	st.IfNotExists = !st.Alters && p.acceptPhrase("if not exists")
	read, usage := p.roleOptions, createRoleUsage
	if st.Alters {
		read, usage = p.roleAlteration, alterRoleUsage
	}
	var err error
	if st.Role, err = p.roleSpec(usage); err != nil {
		return nil, err
	}
	if err := read(st); err != nil {
		return nil, err
	}
	if _, given := st.Flags["login"]; !given && !st.Alters {
		st.Flags["login"] = p.is(1, "user")
	}
	return p.finish(st, usage)
}

// roleSpec reads the name of a role. Without quotes it is in lower case, in all dialects, because
// clients must give it exactly when they log in.
func (p *parser) roleSpec(usage string) (RoleSpec, error) {
	ref, err := p.plainName("a role", usage)
	if p.kind(p.i-1) == wordToken {
		ref.Name = Folded(ref.Name)
	}
	return RoleSpec{ref, p.is(p.i-1, "current_user", "current_role", "session_user")}, err
}

func (p *parser) roleSpecs(usage string) (all []RoleSpec, _ error) {
	for more := true; more; more = p.acceptKind(commaToken) {
		p.accept("group") // GRANT allows it before each
		spec, err := p.roleSpec(usage)
		if err != nil {
			return nil, err
		}
		all = append(all, spec)
	}
	return all, nil
}

// roleAlteration reads what follows the name in ALTER ROLE.
func (p *parser) roleAlteration(st *DefineRole) error {
	if p.isName(p.i+2) && p.acceptPhrase("in database") { // all names mean the one database
		p.i++
	}
	switch {
	case p.acceptPhrase("rename to"):
		name, err := p.roleSpec(alterRoleUsage)
		st.NewName = &name
		return err
	case p.acceptPhrase("add user"):
		return p.roleMembers(st, GrantRole{})
	case p.acceptPhrase("drop user"):
		return p.roleMembers(st, GrantRole{Revokes: true})
	case p.accept("set"):
		return p.roleSetting(st, p.set)
	case p.accept("reset"):
		return p.roleSetting(st, p.reset)
	}
	return p.roleOptions(st)
}

func (p *parser) roleSetting(st *DefineRole, read func() (Statement, error)) error {
	at := p.i
	inner, err := read()
	if err != nil {
		return err
	}
	st.Set, _ = inner.(*Set)
	isOfSession := func(a Assignment) bool { return a.Local || a.Name == SessionAuthorization }
	if st.Set == nil || slices.ContainsFunc(st.Set.Assignments, isOfSession) {
		return p.Errorf(at, "", "a role cannot have this setting")
	}
	return nil
}

func (p *parser) roleOptions(st *DefineRole) error {
	p.accept("with")
	for given := map[string]bool{}; p.i < p.end; {
		if p.is(p.i+1, "password") {
			p.accept("encrypted")
		}
		option, negated := strings.CutPrefix(strings.ToLower(p.raw(p.i)), "no")
		if given[option] {
			return p.Errorf(p.i, "", "conflicting or redundant options")
		}
		given[option] = true
		if roleFlags[option] {
			st.Flags[option] = !negated
			p.i++
		} else if err := p.roleOption(st); err != nil {
			return err
		}
	}
	return nil
}

// roleOption reads an option that has a value.
func (p *parser) roleOption(st *DefineRole) (err error) {
	switch {
	case p.acceptPhrase("password null"):
		st.Password = new("")
	case p.accept("password"):
		st.Password, err = p.roleString()
	case p.acceptPhrase("valid until"):
		st.ValidUntil, err = p.validUntil()
	case p.acceptPhrase("connection limit"):
		st.ConnectionLimit, err = p.connectionLimit()
	case !st.Alters && (p.acceptPhrase("in role") || p.acceptPhrase("in group")):
		grant := GrantRole{Members: []RoleSpec{st.Role}}
		grant.Roles, err = p.roleSpecs(createRoleUsage)
		st.Grants = append(st.Grants, grant)
	case !st.Alters && p.accept("role", "user", "admin"):
		err = p.roleMembers(st, GrantRole{Admin: p.is(p.i-1, "admin")})
	default: // the message does not quote the token, which may be a password
		const hint = "there are LOGIN, SUPERUSER, CREATEROLE, CONNECTION LIMIT n, VALID UNTIL '…' and PASSWORD '…'"
		err = p.Errorf(p.i, hint, "expected an option of a role")
	}
	return err
}

// roleMembers reads the members of a grant of the role of st.
func (p *parser) roleMembers(st *DefineRole, grant GrantRole) (err error) {
	grant.Roles = []RoleSpec{st.Role}
	grant.Members, err = p.roleSpecs("")
	st.Grants = append(st.Grants, grant)
	return err
}

func (p *parser) roleString() (*string, error) {
	if p.i >= p.end || !p.isString(p.i) {
		return nil, p.errorAfter(p.i-1, "", "expected a string in single quotes")
	}
	p.i++
	return new(p.value(p.i - 1)), nil
}

func (p *parser) validUntil() (*time.Time, error) {
	text, err := p.roleString()
	switch {
	case err != nil:
		return nil, err
	case KeywordIn(*text, "infinity"), p.kind(p.i-1) == paramToken && p.Args == nil:
		return new(time.Time), nil
	case KeywordIn(*text, "-infinity", "epoch"):
		*text = "1970-01-01"
	}
	t, ok := times.Parse(*text, times.OrdersOf(*text))
	if !ok || t.UTC().IsZero() {
		return nil, p.CodedErrorf(sqlstate.InvalidDatetimeFormat, p.i-1, "", "VALID UNTIL takes a time or 'infinity'")
	}
	return new(t.UTC()), nil
}

func (p *parser) connectionLimit() (*int, error) {
	at := p.i
	if p.isSign(p.i) {
		p.i++
	}
	if !p.acceptKind(numberToken) {
		return nil, p.expected("a number", "")
	}
	n, err := strconv.ParseInt(p.between(at, p.i), 10, 32)
	if err != nil || n < -1 {
		return nil, p.CodedErrorf(sqlstate.InvalidParameterValue, at, "-1 means no limit", "invalid connection limit")
	}
	return new(int(n)), nil
}

func (p *parser) dropRole() (_ Statement, err error) {
	st := &DropRole{IfExists: p.acceptPhrase("if exists")}
	if st.Roles, err = p.roleSpecs(dropRoleUsage); err != nil {
		return nil, err
	}
	return p.finish(st, dropRoleUsage)
}

func (p *parser) grantRole(revokes bool) (_ Statement, err error) {
	st := &GrantRole{Revokes: revokes}
	if p.Dialect.Rules().ownersAndGrants {
		st.Ignored = &NoOp{What: strings.ToUpper(p.raw(0)), Why: noPrivileges, Warns: true}
	}
	preposition := "to"
	if revokes {
		preposition, st.Admin = "from", p.acceptPhrase("admin option for")
	}
	if st.Roles, err = p.roleSpecs(grantRoleUsage); err != nil {
		return nil, err
	}
	if !p.accept(preposition) {
		return nil, p.expected(strings.ToUpper(preposition), grantRoleUsage)
	}
	if st.Members, err = p.roleSpecs(grantRoleUsage); err != nil {
		return nil, err
	}
	if !revokes {
		st.Admin = p.acceptPhrase("with admin option")
	}
	if p.acceptPhrase("granted by") {
		grantor, err := p.roleSpec(grantRoleUsage)
		if err != nil {
			return nil, err
		}
		st.Grantor = &grantor
	}
	if revokes {
		p.cascade() // nothing depends on a membership
	}
	return p.finish(st, grantRoleUsage)
}
