package pgcatalog

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/pg/pgtype"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/tables/names"
)

// An OID alias type such as regclass compares as a number, and prints as a name. Its values are
// INTs in a call that has the name of the type and does nothing. A regproc is only a name, because
// the catalogue lists no functions.

// aliases has what each alias type stands for, and the SQLSTATE for a name that does not exist.
var aliases = map[string][2]string{
	"regclass": {"table", sqlstate.UndefinedTable}, "regtype": {"type", sqlstate.UndefinedObject},
	"regnamespace": {"schema", sqlstate.InvalidSchemaName}, "regrole": {"role", sqlstate.UndefinedObject},
}

// IsAlias reports whether a name in lower case is that of an alias type other than regproc.
func IsAlias(name string) bool { return aliases[name][0] != "" }

// AliasConversions returns the names of the functions that convert to an alias type, such as
// TO_REGCLASS.
func AliasConversions() []string {
	var names []string
	for alias := range aliases {
		names = append(names, "TO_"+strings.ToUpper(alias))
	}
	return names
}

// Cast converts an OID or a name to an alias type. With try, an unknown name gives NULL.
func (c *Catalog) Cast(x plan.Expr, alias string, try bool) (plan.Expr, error) {
	x, err := c.call(choose(try, "to_", "as_")+alias, &routine{least: 1, result: column.Int, eval: func(c *Catalog, a arguments) any {
		oid, err := c.resolve(alias, a[0])
		return choose[any](err == nil, oid, choose[any](try, nil, err))
	}}, x)
	if err != nil {
		return nil, err
	}
	return c.call(alias, &routine{least: 1, result: column.Int, eval: func(_ *Catalog, a arguments) any { return a[0].Int }}, x)
}

// AliasOf returns the alias type of x, or "".
func AliasOf(x plan.Expr) string {
	if call, ok := x.(*plan.Call); ok && IsAlias(call.Func.Name) {
		return call.Func.Name
	}
	return ""
}

// Unwrap returns the OID if x has an alias type, and otherwise x.
func Unwrap(x plan.Expr) plan.Expr {
	if AliasOf(x) != "" {
		return x.(*plan.Call).Args[0]
	}
	return x
}

// Print returns the name for x, which has an alias type.
func (c *Catalog) Print(x plan.Expr) plan.Expr {
	alias := AliasOf(x)
	x, _ = c.call(alias+"out", &routine{least: 1, result: column.String, eval: func(c *Catalog, a arguments) any { return c.nameOf(alias, a[0].Int) }}, x)
	return x
}

func (c *Catalog) nameOf(alias string, oid int64) string {
	switch alias {
	case "regclass":
		if i := slices.IndexFunc(layouts, func(l layout) bool { return l.oid == oid }); i >= 0 {
			return layouts[i].name
		} else if k := c.key(oid); k != nil {
			return k.shown(k.Index.Name)
		} else if r := c.owner(oid); r != nil && r.oid == oid {
			return r.shown(r.own)
		} else if r != nil && r.oid+identityOffset == oid && r.sequence() != nil {
			return r.shown(r.sequence().name)
		}
	case "regtype":
		if t, ok := pgtype.ByOID(pgtype.OID(oid)); ok {
			return t.SQLName
		} else if r := c.owner(oid); r != nil && r.kind == names.Type {
			return r.shown(r.own)
		}
	case "regnamespace":
		if name := c.schemaName(oid); name != "" {
			return quote(name)
		}
	case "regrole":
		if name := c.roleName(catalog.RoleID(oid)); name != "" {
			return quote(name)
		}
	}
	return choose(oid == 0, "-", strconv.FormatInt(oid, 10))
}

// schemaName returns the name of the schema with an OID, or "".
func (c *Catalog) schemaName(oid int64) string {
	c.list()
	for name, own := range c.schemas {
		if own == oid {
			return name
		}
	}
	return ""
}

// number returns the value of an argument that is an INT, or spells one. Otherwise it is 0.
func number(v column.Value) int64 {
	if v.Type == column.String {
		v.Int, _ = strconv.ParseInt(v.Str, 10, 64)
	}
	return choose(v.Valid, v.Int, 0)
}

// otherTypeNames has spellings of types that are neither their Name nor their SQLName.
var otherTypeNames = map[string]string{"int": "int4", "float": "float8", "decimal": "numeric"}

// resolve returns the OID of an object of an alias type. v is that OID, or a name as in SQL.
func (c *Catalog) resolve(alias string, v column.Value) (int64, error) {
	isNone := v.Str == "0" || v.Str == "-"
	if v.Type != column.String || number(v) != 0 || isNone {
		return number(v), nil
	}
	schema, name := splitName(v.Str)
	switch alias {
	case "regclass":
		if l := layoutOf(schema, name); l != nil {
			return l.oid, nil
		} else if oid := c.find(schema, name); oid != 0 {
			return oid, nil
		}
	case "regtype":
		if t, ok := pgtype.ByName(typeName(name)); ok {
			return int64(t.OID), nil
		} else if r := c.lookUp(names.Type, schema, name); r != nil {
			return r.oid, nil
		}
	case "regnamespace":
		c.list()
		for own, oid := range c.schemas {
			if strings.EqualFold(own, name) {
				return oid, nil
			}
		}
	case "regrole":
		if id, ok := c.roleNamed(name); ok {
			return int64(id), nil
		}
	}
	return 0, sqlstate.Errorf(aliases[alias][1], "unknown %s %.100s", aliases[alias][0], v.Str)
}

// typeName returns the name by which pgtype knows a type.
func typeName(written string) string {
	name, _, _ := strings.Cut(strings.TrimSuffix(strings.ToLower(written), "[]"), "(")
	if other, ok := otherTypeNames[name]; ok {
		name = other
	}
	if t, ok := pgtype.ByName(name); ok && strings.HasSuffix(written, "[]") {
		return "_" + t.Name
	}
	return name
}

// find returns the OID of a table, sequence or index, or 0. The schema "" is the search path.
func (c *Catalog) find(schema, name string) int64 {
	if r := cmp.Or(c.lookUp(names.Table, schema, name), c.lookUp(names.Sequence, schema, name)); r != nil {
		return r.oid
	}
	for _, schema := range choose(schema == "", c.Path, []string{schema}) {
		for _, r := range c.list() {
			if !names.SameSchema(r.schema, schema) {
				continue
			}
			if q := r.sequence(); q != nil && strings.EqualFold(q.name, name) {
				return q.oid
			}
			for _, k := range r.keys() {
				if strings.EqualFold(k.Index.Name, name) {
					return k.oid
				}
			}
		}
	}
	return 0
}

// ParseName returns a name in a string, such as public."a.b", as a statement would have it: see
// package names.
func ParseName(text string) string {
	schema, name := splitName(text)
	return choose(schema == "", name, names.Qualified(schema, name))
}

// splitName returns the last two parts of a name such as public."a.b", without their quotes.
func splitName(text string) (schema, name string) {
	var part []byte
	for i, quoted := 0, false; i < len(text); i++ {
		switch b := text[i]; {
		case b == '"':
			if quoted = !quoted; quoted && i > 0 && text[i-1] == '"' {
				part = append(part, b)
			}
		case b == '.' && !quoted:
			schema, part = string(part), nil
		default:
			part = append(part, b)
		}
	}
	return schema, string(part)
}

var quote = function.QuoteIdent
