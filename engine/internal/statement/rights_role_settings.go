package statement

import (
	"cmp"
	"context"
	"maps"
	"strconv"
	"time"

	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/system/machine"
	"github.com/eau2db/eau2/internal/tables/access"
)

// noRole is the value of the setting role that stands for the role of the session.
const noRole = "none"

// Identity is what SET SESSION AUTHORIZATION and SET ROLE have chosen; "" is nothing. These are
// only names: each use checks that the principal may take them.
type Identity struct{ User, Role string }

// String returns the name whose rights count, or "".
func (id Identity) String() string {
	if id.Role == noRole {
		return id.User
	}
	return cmp.Or(id.Role, id.User)
}

// Identity returns that of the next statement.
func (s *Session) Identity() Identity {
	id := s.Defaults.Identity
	if user, ok := s.assigned(syntax.SessionAuthorization); ok {
		id.User = user
	}
	if role, ok := s.changed(syntax.RoleSetting); ok {
		id.Role = role
	}
	return id
}

// LogInAs makes s the session of a user, before its first statement.
func (s *Session) LogInAs(user catalog.Role) {
	s.Principal, s.set.ofRole, s.Client.User = Principal{Role: user.ID}, user.Settings, user.ID
	if s.CurrentRole(context.Background()) == catalog.Public { // the user's default role is revoked or gone
		s.set.ofRole = maps.Clone(user.Settings)
		delete(s.set.ofRole, syntax.RoleSetting)
	}
}

// settingOfRole returns the value that ALTER ROLE had given to a setting at the login.
func (s *Session) settingOfRole(name string) (value string, ok bool) {
	if value, ok = s.set.ofRole[name]; !ok || !s.borrows() {
		return value, ok
	}
	switch name { // what comes with a request has precedence
	case "search_path":
		return value, s.Defaults.SearchPath == ""
	case syntax.RoleSetting:
		return value, s.Defaults.Identity == Identity{}
	case "dialect", "constraints", "strict", "times", "typed", "TimeZone":
		return "", false
	}
	return value, true
}

// roleSetting returns the value of a setting that follows from the roles.
func (s *Session) roleSetting(name string) (value string, ok bool) {
	ctx := context.Background()
	switch {
	case s.core == nil:
		return "", false
	case name == syntax.RoleSetting:
		return cmp.Or(s.Identity().Role, noRole), true
	case name == syntax.SessionAuthorization:
		return cmp.Or(s.Identity().User, s.UserName()), true
	case name == "is_superuser":
		return syntax.OnOrOff(s.core.Roles(ctx).Any() && s.IsSuperuser(ctx)), true
	case syntax.IsLimit(name):
		user, _ := s.core.Roles(ctx).ByID(s.Principal.Role)
		return cmp.Or(user.Settings[name], "0"), true
	}
	return "", false
}

// Limits are those of a user on each node. Zero means no limit.
type Limits struct {
	Statements int   // the limit on running statements
	Memory     int64 // bytes for all of them
	Time       time.Duration
}

// LimitsOf returns the limits that the settings of a role give.
func LimitsOf(user catalog.Role) (l Limits) {
	for name, value := range user.Settings { // ALTER ROLE has checked them
		switch name {
		case syntax.MaxStatements:
			l.Statements, _ = strconv.Atoi(value)
		case syntax.MaxMemory:
			l.Memory, _ = machine.ParseSize(value)
		case syntax.MaxTime:
			l.Time, _ = syntax.ParseTimeout(value)
		}
	}
	return l
}

// timeLimit returns how long a statement of s may take, or 0 for ever.
func (s *Session) timeLimit(ctx context.Context) time.Duration {
	own := s.timeout("statement_timeout", 0)
	if s.Principal.IsToken() {
		return own
	}
	user, _ := s.core.Roles(ctx).ByID(s.Principal.Role)
	most := LimitsOf(user).Time
	return min(cmp.Or(own, most), cmp.Or(most, own))
}

// checkAssignments returns an error if s may not make one of these changes of its settings.
func (s *Session) checkAssignments(ctx context.Context, all ...syntax.Assignment) error {
	for _, a := range all {
		if syntax.IsLimit(a.Name) {
			return access.Deniedf("%s is a limit of the user, which only ALTER ROLE sets", a.Name)
		}
		isReset := a.Reset || a.Name == syntax.RoleSetting && a.Value == noRole
		if isReset || !syntax.IsIdentity(a.Name) {
			continue
		}
		roles := s.core.Roles(ctx)
		switch role, ok := s.findRole(roles, a.Value); {
		case !ok:
			return errNoRole(sqlstate.InvalidParameterValue, a.Value)
		case a.Name == syntax.RoleSetting && !roles.IsMember(s.sessionRole(ctx), role.ID):
			return access.Deniedf("permission denied to set role %q", a.Value)
		case a.Name == syntax.SessionAuthorization && !s.mayBecome(roles, role.ID):
			return access.Deniedf("permission denied to set session authorization %q", a.Value)
		}
	}
	return nil
}

// setSettings runs SET and RESET.
func (s *statement) setSettings(st *syntax.Set) (*Result, error) {
	if err := s.session.checkAssignments(s.ctx, st.Assignments...); err != nil {
		return nil, err
	}
	for _, a := range st.Assignments {
		s.session.warnOfCap(s.ctx, a)
	}
	if st.OnlyChecks { // what set_config has left here must not hide the client's value
		reset := &syntax.Set{Kind: st.Kind}
		for _, a := range st.Assignments {
			reset.Assignments = append(reset.Assignments, syntax.Assignment{Name: a.Name, Reset: true})
		}
		st = reset
	}
	return s.session.Set(st)
}
