package syntax

import "github.com/eau2db/eau2/internal/tables/access"

// ChangeRights is a statement that changes owners or privileges.
type ChangeRights struct {
	Kind string // see Properties
	// Body is a *Grant, *DefaultPrivileges, *SetOwner, *ReassignOwned or *DropOwned.
	Body any
	Err  error // the error of parsing the Body

	// Until a role exists, one of these takes the place of both, unless it is nil. So a dump of
	// PostgreSQL can be restored without its roles.
	Ignored *NoOp
	Refused error
}

// Properties implements Statement.
func (s *ChangeRights) Properties() Properties { return writer(s.Kind) }

// Grant is GRANT privileges ON objects TO roles, or REVOKE … FROM roles.
type Grant struct {
	Revokes    bool
	Privileges access.Privilege
	All        bool         // the statement says ALL, whatever the class of an object is
	Class      access.Class // access.Table also takes sequences, unless InSchemas is set
	Objects    []Ref
	InSchemas  bool // Objects are schemas, and stand for all that they have of the Class
	Roles      []RoleSpec
}

// DefaultPrivileges is ALTER DEFAULT PRIVILEGES [FOR ROLE …] [IN SCHEMA …] GRANT or REVOKE.
type DefaultPrivileges struct {
	Grant    // the Objects are the schemas
	Creators []RoleSpec
}

// SetOwner is ALTER … [IF EXISTS] name OWNER TO role.
type SetOwner struct {
	Class    access.Class
	Name     Ref
	IfExists bool
	To       RoleSpec
}

// ReassignOwned is REASSIGN OWNED BY roles TO role.
type ReassignOwned struct {
	By []RoleSpec
	To RoleSpec
}

// DropOwned is DROP OWNED BY roles [CASCADE].
type DropOwned struct {
	By      []RoleSpec
	Cascade bool
}
