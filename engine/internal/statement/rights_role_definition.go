package statement

import (
	"cmp"
	"maps"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/engine/internal/pg/scram"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/match"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/tables/access"
)

// Limits of a role, in bytes. Each user may change their own settings, and all share one object.
const (
	maxRoleName     = 63
	maxRoleSettings = 1 << 10
)

// defineRole runs CREATE ROLE and ALTER ROLE.
func (s *statement) defineRole(st *syntax.DefineRole) (*Result, error) {
	verifier, err := verifierOf(st.Password)
	if err != nil {
		return nil, err
	}
	skipped := false
	err = s.editRoles(func(e *roleEdit) error {
		_, exists := e.ByName(st.Role.Name)
		if skipped = exists && st.IfNotExists; skipped {
			return nil
		}
		return e.define(st, verifier)
	})
	if err != nil || skipped {
		return orError(done("role %s exists already", st.Role.Name), err)
	}
	if client := s.session.Client; client != nil && client.NoTokens && st.Flags["login"] {
		Warn(s.ctx,
			"this node has no tokens, so anybody who connects under another name is a superuser: give it a token file")
	}
	if st.Alters {
		return done("role %s altered", st.Role.Name), nil
	}
	return done("role %s created", st.Role.Name), nil
}

var md5Hash = match.Regexp(`^md5[0-9a-f]{32}$`)

// verifierOf returns what is stored of a password, which the client may have hashed already.
func verifierOf(password *string) (string, error) {
	switch {
	case password == nil || *password == "":
		return "", nil
	case md5Hash().MatchString(*password):
		return "", sqlstate.New(sqlstate.FeatureNotSupported, "MD5 hashes are not supported, only "+scram.Mechanism)
	case !strings.HasPrefix(*password, scram.Mechanism+"$"):
		return scram.New(*password).String(), nil
	}
	v, err := scram.Parse(*password)
	if err != nil {
		return "", sqlstate.Errorf(sqlstate.InvalidParameterValue, "%w", err)
	} else if v.Matches("") {
		return "", nil
	}
	return v.String(), nil
}

func (e *roleEdit) define(st *syntax.DefineRole, verifier string) error {
	if st.Alters && st.Grants != nil { // ALTER GROUP
		return e.grant(st.Grants...)
	}
	target := e.newRole
	if st.Alters {
		target = e.alteredRole
	}
	role, err := target(st)
	if err != nil {
		return err
	}
	applyOptions(&role, st)
	if st.Password != nil {
		role.Verifier = verifier
	}
	if st.Set != nil {
		if role.Settings, err = e.settingsAfter(role, st.Set); err != nil {
			return err
		}
	}
	e.Roles = e.With(role)
	return e.grant(st.Grants...)
}

// newRole checks a CREATE ROLE, and returns its role without the options.
func (e *roleEdit) newRole(st *syntax.DefineRole) (catalog.Role, error) {
	role := catalog.Role{ID: e.NextID(), Name: st.Role.Name}
	return role, cmp.Or(e.checkManages(role, "create"), e.checkFlags(st), e.checkName(st.Role))
}

// alteredRole checks an ALTER ROLE, and returns its role as it is.
func (e *roleEdit) alteredRole(st *syntax.DefineRole) (catalog.Role, error) {
	role, err := e.find(st.Role)
	if err != nil {
		return role, err
	}
	changesAccess := len(st.Flags) > 0 || st.ValidUntil != nil || st.NewName != nil
	if role.ID != e.by.ID || changesAccess { // the password and the settings are one's own
		err = cmp.Or(e.checkManages(role, "alter"), e.checkFlags(st))
	}
	switch {
	case err != nil:
	case role.ID.IsBuiltIn():
		err = e.errorf(sqlstate.ReservedName, st.Role, "role %q is built in, and cannot be altered", role.Name)
	case st.ConnectionLimit != nil:
		err = e.checkLimits(role)
	case st.NewName != nil && e.isInUse(role.ID):
		err = e.errorf(sqlstate.FeatureNotSupported, st.Role, "the current user cannot be renamed")
	case st.NewName != nil:
		err = e.checkName(*st.NewName)
	}
	return role, err
}

func (e *roleEdit) checkFlags(st *syntax.DefineRole) error {
	for _, flag := range []string{"superuser", "replication", "bypassrls"} {
		on, given := st.Flags[flag]
		changes := on || given && st.Alters
		if changes && !e.by.Super {
			return access.Deniedf("only a superuser may set %s", strings.ToUpper(flag))
		}
	}
	return nil
}

// checkLimits returns an error unless the current role may change the limits of a role.
func (e *roleEdit) checkLimits(role catalog.Role) error {
	if !e.by.Super && e.isInUse(role.ID) {
		return access.Deniedf("only a superuser may change their own limits")
	}
	return e.checkManages(role, "limit")
}

// checkName returns an error unless a role may get a name.
func (e *roleEdit) checkName(spec syntax.RoleSpec) error {
	name := spec.Name
	_, taken := e.ByName(name)
	// Basic authentication has a colon between the name and the password.
	isForbidden := func(r rune) bool { return r == ':' || r == utf8.RuneError || unicode.IsControl(r) }
	switch {
	case spec.Keyword, name == "public", name == noRole, strings.HasPrefix(name, "pg_"):
		return e.errorf(sqlstate.ReservedName, spec, "role name %q is reserved", name)
	case name == "", len(name) > maxRoleName, strings.ContainsFunc(name, isForbidden):
		return e.errorf(sqlstate.InvalidName, spec,
			"the name of a role has 1 to 63 bytes, and no colon or control character")
	case taken:
		return e.errorf(sqlstate.DuplicateObject, spec, "role %q already exists", name)
	}
	return nil
}

func applyOptions(role *catalog.Role, st *syntax.DefineRole) {
	flags := map[string]*bool{
		"superuser": &role.Super, "login": &role.Login, "createrole": &role.CreateRole,
		"createdb": &role.CreateDB, "replication": &role.Replication, "bypassrls": &role.BypassRLS,
	}
	for flag, on := range st.Flags {
		if flag == "inherit" {
			role.NoInherit = !on
		} else {
			*flags[flag] = on
		}
	}
	if st.NewName != nil {
		role.Name = st.NewName.Name
	}
	if st.ValidUntil != nil {
		role.ValidUntil = *st.ValidUntil
	}
	if limit := st.ConnectionLimit; limit != nil && *limit < 0 {
		role.ConnectionLimit = nil
	} else if limit != nil {
		role.ConnectionLimit = limit
	}
}

// settingsAfter returns the settings of a role after a SET or RESET.
func (e *roleEdit) settingsAfter(role catalog.Role, st *syntax.Set) (map[string]string, error) {
	settings, fixedLimits := map[string]string{}, e.checkLimits(role)
	maps.Copy(settings, role.Settings)
	if st.Kind == "RESET" && st.Assignments == nil {
		maps.DeleteFunc(settings, func(name, _ string) bool { return !syntax.IsLimit(name) || fixedLimits == nil })
	}
	for _, a := range st.Assignments {
		switch {
		case syntax.IsLimit(a.Name) && fixedLimits != nil:
			return nil, fixedLimits
		case a.Reset:
			delete(settings, a.Name)
		case a.Warning != "":
			e.warnings = append(e.warnings, a.Warning)
		default:
			settings[a.Name] = a.Value
		}
	}
	size := 0
	for name, value := range settings {
		if !syntax.IsLimit(name) {
			size += len(name) + len(value)
		}
	}
	if size > maxRoleSettings {
		return nil, sqlstate.New(sqlstate.ProgramLimitExceeded, "the settings of a role may take 1 KiB")
	}
	return settings, nil
}
