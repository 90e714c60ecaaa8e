package syntax

import "time"

// RoleSpec is a role as a statement names it.
type RoleSpec struct {
	Ref
	Keyword bool // Name is current_user, current_role or session_user
}

// DefineRole is CREATE or ALTER of a ROLE, USER or GROUP. What is nil stays as it is.
type DefineRole struct {
	Role        RoleSpec
	Alters      bool
	IfNotExists bool

	Flags           map[string]bool // the keys are the words without NO, in lower case
	Password        *string         // "" for none
	ValidUntil      *time.Time      // zero for ever
	ConnectionLimit *int            // -1 for none
	Grants          []GrantRole     // the memberships of IN ROLE, ROLE, ADMIN, ADD USER and DROP USER
	NewName         *RoleSpec
	Set             *Set
}

// Properties implements Statement.
func (s *DefineRole) Properties() Properties {
	if s.Alters {
		return writer("ALTER ROLE")
	}
	return writer("CREATE ROLE")
}

// DropRole is DROP ROLE, USER or GROUP.
type DropRole struct {
	Roles    []RoleSpec
	IfExists bool
}

// Properties implements Statement.
func (*DropRole) Properties() Properties { return writer("DROP ROLE") }

// GrantRole is GRANT or REVOKE of memberships.
type GrantRole struct {
	Roles, Members []RoleSpec
	Revokes        bool
	Admin          bool      // WITH ADMIN OPTION, or ADMIN OPTION FOR
	Grantor        *RoleSpec // the role of GRANTED BY
	Ignored        *NoOp     // see ChangeRights
}

// Properties implements Statement.
func (s *GrantRole) Properties() Properties {
	if s.Revokes {
		return writer("REVOKE ROLE")
	}
	return writer("GRANT ROLE")
}
