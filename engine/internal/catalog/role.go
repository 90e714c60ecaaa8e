package catalog

import (
	"slices"
	"time"
)

// RoleID identifies a role, whatever its name, and is its OID. No id is used twice.
type RoleID uint32

// The roles that always exist. They have PostgreSQL's OIDs.
const (
	Public        RoleID = 0    // stands for all roles, and has no Role
	Superuser     RoleID = 10   // the role of the local process and of write tokens
	ReadAllData   RoleID = 6181 // reads all tables; also the role of read tokens
	WriteAllData  RoleID = 6182 // changes the rows of all tables
	ReadAllStats  RoleID = 3375 // sees the statements of all users
	SignalBackend RoleID = 4200 // ends the work of all but superusers
	monitor       RoleID = 3373 // a member of ReadAllStats

	firstRoleID RoleID = 16384 // the least of those that CREATE ROLE gives
)

// SuperuserName is the name of Superuser.
const SuperuserName = "eau2"

// IsBuiltIn reports whether the role always exists, and cannot be changed.
func (id RoleID) IsBuiltIn() bool { return id < firstRoleID }

var builtInRoles = []Role{
	{
		ID: Superuser, Name: SuperuserName,
		Super: true, Login: true, CreateRole: true, CreateDB: true, Replication: true, BypassRLS: true,
	},
	{ID: ReadAllData, Name: "pg_read_all_data"},
	{ID: WriteAllData, Name: "pg_write_all_data"},
	{ID: ReadAllStats, Name: "pg_read_all_stats"},
	{ID: SignalBackend, Name: "pg_signal_backend"},
	{ID: monitor, Name: "pg_monitor", MemberOf: []Membership{{Of: ReadAllStats, Grantor: Superuser}}},
}

// Role is a user or a group. Its slices and maps are never changed in place.
type Role struct {
	ID   RoleID
	Name string

	Super      bool `json:",omitzero"`
	Login      bool `json:",omitzero"`
	CreateRole bool `json:",omitzero"`
	NoInherit  bool `json:",omitzero"` // the role has its groups' rights only after SET ROLE

	// These are only shown: there is one database, and neither WAL nor row policies.
	CreateDB, Replication, BypassRLS bool `json:",omitzero"`

	Verifier        string    `json:",omitzero"` // SCRAM's verifier of the password, or ""
	ValidUntil      time.Time `json:",omitzero"` // the password's expiry; zero means never
	ConnectionLimit *int      `json:",omitzero"` // the limit on each node, or nil

	MemberOf []Membership      `json:",omitempty"`
	Settings map[string]string `json:",omitempty"` // the values of ALTER ROLE … SET
}

// Membership makes a role a direct member of another.
type Membership struct {
	Of      RoleID
	Grantor RoleID
	Admin   bool `json:",omitzero"` // the member may grant and revoke Of
}

// MembershipIn returns the direct membership of r in a group.
func (r Role) MembershipIn(group RoleID) (_ Membership, ok bool) {
	for _, m := range r.MemberOf {
		if m.Of == group {
			return m, true
		}
	}
	return Membership{}, false
}

// Joining returns r with a membership, in place of any in the same group.
func (r Role) Joining(m Membership) Role {
	r.MemberOf = append(r.Leaving(m.Of).MemberOf, m)
	return r
}

// Leaving returns r without its membership in a group.
func (r Role) Leaving(group RoleID) Role {
	r.MemberOf = slices.DeleteFunc(slices.Clone(r.MemberOf), func(m Membership) bool { return m.Of == group })
	return r
}
