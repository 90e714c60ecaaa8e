package names

import (
	"strings"
	"unicode"
	"unicode/utf8"
)

const (
	mark      = "\x1f" // no new name has it
	separator = "." + mark

	// Public is the schema that always exists. Main is another name for it.
	Public, Main = "public", "main"
	// Temp stands for the schema of a session's temporary tables, whose real name begins with it.
	Temp = "pg_temp"
)

// IsValid reports whether a new object may have a name, which has no schema.
func IsValid(own string) bool { return !strings.Contains(own, mark) }

// IsPublic reports whether a schema is Public, Main or "".
func IsPublic(schema string) bool {
	return schema == "" || strings.EqualFold(schema, Public) || strings.EqualFold(schema, Main)
}

// IsTemp reports whether a schema is that of the temporary tables of some session.
func IsTemp(schema string) bool { return strings.HasPrefix(schema, Temp+"_") }

// SameSchema reports whether two names stand for one schema.
func SameSchema(a, b string) bool { return strings.EqualFold(a, b) || IsPublic(a) && IsPublic(b) }

// Fold returns a key that is the same for two names exactly if strings.EqualFold holds for them.
func Fold(name string) string {
	return strings.Map(func(r rune) rune {
		least := r
		for other := unicode.SimpleFold(r); other != r; other = unicode.SimpleFold(other) {
			least = min(least, other)
		}
		return least
	}, name)
}

// Alike reports whether a and b differ at most in case and underscores.
func Alike(a, b string) bool {
	for {
		a, b = strings.TrimLeft(a, "_"), strings.TrimLeft(b, "_")
		if a == "" || b == "" {
			return a == b
		}
		x, xSize := utf8.DecodeRuneInString(a)
		y, ySize := utf8.DecodeRuneInString(b)
		if unicode.ToLower(x) != unicode.ToLower(y) {
			return false
		}
		a, b = a[xSize:], b[ySize:]
	}
}

// Qualified returns a name as it is written with a schema.
func Qualified(schema, own string) string { return schema + separator + own }

// Join returns the name under which an object of a schema is stored.
func Join(schema, own string) string {
	if IsPublic(schema) {
		return own
	}
	return Qualified(schema, own)
}

// Split returns the schema of a name, or "" if it has none, and the rest. It drops a database.
func Split(name string) (schema, own string) {
	name = WithoutDatabase(name)
	if schema, own, ok := strings.Cut(name, separator); ok {
		return schema, own
	}
	return "", name
}

// InDatabase returns a name as it is written with a database, which replaces any other.
func InDatabase(database, name string) string {
	kind, _ := KindOf(name)
	return kind.Of(Qualified(database, Qualified(SchemaOf(name), Own(name))))
}

// Database returns the first part of a name that is written with three, and otherwise "".
func Database(name string) string {
	return strings.TrimSuffix(strings.TrimSuffix(name, WithoutDatabase(name)), separator)
}

// WithoutDatabase returns a name without its Database.
func WithoutDatabase(name string) string {
	if _, rest, _ := strings.Cut(name, separator); strings.Contains(rest, separator) {
		return rest
	}
	return name
}

// SchemaOf returns the schema of a stored name.
func SchemaOf(stored string) string {
	_, name := KindOf(stored)
	if schema, _ := Split(name); schema != "" {
		return schema
	}
	return Public
}

// Own returns a name without its kind and its schema.
func Own(name string) string {
	_, name = KindOf(name)
	_, own := Split(name)
	return own
}

// Absolute returns a name that means the object with a stored name in any search path.
func Absolute(stored string) string {
	kind, name := KindOf(stored)
	if !kind.HasSchema() || strings.Contains(name, separator) {
		return stored
	}
	return kind.Of(Qualified(Public, name))
}

// Quote returns a name for SQL, with quote applied to its schema, if it has one, and to the rest.
func Quote(name string, quote func(string) string) string {
	schema, own := Split(name)
	if schema == "" {
		return quote(own)
	}
	if database := Database(name); database != "" {
		return quote(database) + "." + quote(schema) + "." + quote(own)
	}
	return quote(schema) + "." + quote(own)
}

// Show returns a text with its names as users write them.
func Show(text string) string {
	if !strings.Contains(text, mark) {
		return text
	}
	for _, k := range hidden {
		text = strings.ReplaceAll(text, string(k), "")
	}
	parts := strings.Split(text, separator)
	for i, part := range parts[:len(parts)-1] {
		if at := strings.LastIndex(part, Temp+"_"); at >= 0 && !strings.Contains(part[at:], " ") {
			parts[i] = part[:at]
		} else {
			parts[i] += "."
		}
	}
	return strings.Join(parts, "")
}

// Kind is a kind of object, and the beginning of the stored names of such objects.
type Kind string

// The kinds. Only tables, sequences and types are in a schema.
const (
	Table    Kind = ""               // includes views
	Dropped  Kind = "dropped" + mark // a table that stays for its history
	Macro    Kind = "macro" + mark
	Role     Kind = "role" + mark
	Schema   Kind = "schema" + mark
	Sequence Kind = "sequence" + mark
	Type     Kind = "type" + mark
)

var hidden = [...]Kind{Dropped, Macro, Role, Schema, Sequence, Type}

// KindOf returns the kind of a name, and the rest of it.
func KindOf(name string) (_ Kind, rest string) {
	for _, k := range hidden {
		if rest, ok := strings.CutPrefix(name, string(k)); ok {
			return k, rest
		}
	}
	return Table, name
}

// Of returns the name of an object of the kind k.
func (k Kind) Of(name string) string { return string(k) + name }

// Has reports whether a name is of the kind k.
func (k Kind) Has(name string) bool {
	own, _ := KindOf(name)
	return own == k
}

// HasSchema reports whether objects of the kind k belong to a schema.
func (k Kind) HasSchema() bool { return k == Table || k == Sequence || k == Type }

// String returns the word for k in SQL, in lower case.
func (k Kind) String() string {
	if k == Table {
		return "table"
	}
	return strings.TrimSuffix(string(k), mark)
}
