package access

import (
	"slices"
	"strings"
)

// Privilege is a set of privileges.
type Privilege uint16

// The privileges, in PostgreSQL's order. Their numbers are stored.
const (
	Insert Privilege = 1 << iota
	Select
	Update
	Delete
	Truncate
	References
	Trigger
	Execute
	Usage
	Create
	Temporary
	Connect

	// Own is the right to alter and drop an object, and to grant. It cannot be granted itself.
	Own Privilege = 1 << 15
)

// privilegeNames and privilegeLetters are by the position of the bit.
var privilegeNames = []string{
	"INSERT", "SELECT", "UPDATE", "DELETE", "TRUNCATE", "REFERENCES", "TRIGGER", "EXECUTE", "USAGE", "CREATE",
	"TEMPORARY", "CONNECT",
}

const privilegeLetters = "arwdDxtXUCTc"

// ParsePrivilege returns the privilege with a name in any case, or 0.
func ParsePrivilege(name string) Privilege {
	if strings.EqualFold(name, "TEMP") {
		return Temporary
	} else if i := slices.Index(privilegeNames, strings.ToUpper(name)); i >= 0 {
		return 1 << i
	}
	return 0
}

// Names returns the words of SQL for the privileges in p.
func (p Privilege) Names() (all []string) {
	for i, name := range privilegeNames {
		if p&(1<<i) != 0 {
			all = append(all, name)
		}
	}
	return all
}

// Letters returns p as PostgreSQL writes it in an aclitem.
func (p Privilege) Letters() (letters string) {
	for i, letter := range privilegeLetters {
		if p&(1<<i) != 0 {
			letters += string(letter)
		}
	}
	return letters
}

// ParseLetters undoes Letters, and ignores other characters.
func ParseLetters(letters string) (p Privilege) {
	for i, letter := range privilegeLetters {
		if strings.ContainsRune(letters, letter) {
			p |= 1 << i
		}
	}
	return p
}

// Class is a kind of object with privileges, as its letter in pg_default_acl.
type Class byte

// The classes.
const (
	Table    Class = 'r' // a table or a view
	Sequence Class = 'S'
	Schema   Class = 'n'
	Database Class = 'd'
	Type     Class = 'T'
	Function Class = 'f' // a macro
)

var classes = [256]*struct {
	name        string
	all, public Privilege
}{
	Table:    {"table", Insert | Select | Update | Delete | Truncate | References | Trigger, 0},
	Sequence: {"sequence", Select | Update | Usage, 0},
	Schema:   {"schema", Usage | Create, 0},
	Database: {"database", Create | Temporary | Connect, Temporary | Connect},
	Type:     {"type", Usage, Usage},
	Function: {"function", Execute, Execute},
}

// IsValid reports whether c is one of the classes. Its other methods need that.
func (c Class) IsValid() bool { return classes[c] != nil }

// String returns the word of SQL for c, in lower case.
func (c Class) String() string { return classes[c].name }

// All returns the privileges that can be granted on an object of the class.
func (c Class) All() Privilege { return classes[c].all }

// Public returns the privileges that all roles have on a new object of the class.
func (c Class) Public() Privilege { return classes[c].public }
