package pgcatalog

import (
	"fmt"
	"iter"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/pg/pgtype"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/tables/access"
	"github.com/eau2db/eau2/internal/tables/names"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// arguments are those of a call, and NULL where it has none.
type arguments [4]column.Value

// routine is a function of the catalogue. It takes arguments of any type, and is NULL if the first
// is NULL.
type routine struct {
	names       string
	params, doc string // SHOW FUNCTIONS prints them
	least, most int
	result      column.Type
	eval        func(c *Catalog, a arguments) any // the result may be nil or an error
}

func always(x any) func(*Catalog, arguments) any { return func(*Catalog, arguments) any { return x } }

// ofRelation returns a function of the table that the first argument has the OID or name of.
// For a key, the function returns ofKey.
func ofRelation(ofKey any, f func(*relation) any) func(*Catalog, arguments) any {
	return func(c *Catalog, a arguments) any {
		oid, err := c.resolve("regclass", a[0])
		if r := c.owner(oid); r != nil && r.oid == oid {
			return f(r)
		} else if r != nil {
			return ofKey
		}
		return err
	}
}

var routines = []routine{
	{"current_database current_catalog", "()", "the name of the database",
		0, 0, column.String, func(c *Catalog, _ arguments) any { return c.Database }},
	{"current_user current_role", "()", "the role whose rights the statement has",
		0, 0, column.String, func(c *Catalog, _ arguments) any { return c.userName(c.CurrentRole) }},
	{"session_user", "()", "the name with which the client has logged in, or eau2",
		0, 0, column.String, func(c *Catalog, _ arguments) any { return c.userName(c.SessionRole) }},
	{"pg_has_role", "([user, ]role, privilege)",
		"whether the user is a MEMBER of the role, or has the USAGE of its rights",
		2, 4, column.Bool, (*Catalog).hasRole},
	{"pg_get_userbyid", "(oid)", "the name of a role",
		1, 1, column.String, func(c *Catalog, a arguments) any { return c.ownerName(catalog.RoleID(number(a[0]))) }},
	{"current_schema", "()", "the first schema of the search path",
		0, 0, column.String, func(c *Catalog, _ arguments) any {
			for _, schema := range c.currentSchemas() {
				return schema
			}
			return nil
		}},
	{"current_schemas", "(implicit)", "the search path; with pg_catalog if implicit is true",
		1, 1, column.String, func(c *Catalog, a arguments) any {
			all := append([]string{"pg_catalog"}, c.currentSchemas()...)
			return all[choose(strings.HasPrefix(a[0].String(), "t"), 0, 1):]
		}},
	{"pg_table_is_visible pg_type_is_visible", "(oid)", "whether the search path finds the object",
		1, 1, column.Bool, func(c *Catalog, a arguments) any {
			r := c.owner(number(a[0]))
			return r == nil || r.isVisible()
		}},
	{"obj_description", "(table[, catalog])", "the comment on a table",
		1, 2, column.String, ofRelation(nil, func(r *relation) any { return r.comment(0) })},
	{"col_description", "(table, position)", "the comment on a column",
		2, 2, column.String, func(c *Catalog, a arguments) any {
			return ofRelation(nil, func(r *relation) any { return r.comment(number(a[1])) })(c, a)
		}},
	{"pg_get_serial_sequence", "(table, column)", "the sequence that a column owns",
		2, 2, column.String, func(c *Catalog, a arguments) any {
			return ofRelation(nil, func(r *relation) any { return r.serialSequence(a[1].Str) })(c, a)
		}},
	{"lastval", "()", "the last value that a sequence or an identity column has given to this session",
		0, 0, column.Int, func(c *Catalog, _ arguments) any {
			value, err := c.LastValue()
			return choose[any](err == nil, value, err)
		}},
	{"pg_cancel_backend", "(pid)", "whether the connection exists; it cancels its statement",
		1, 1, column.Bool, signal(false)},
	{"pg_terminate_backend", "(pid)", "whether the connection exists; it closes it",
		1, 2, column.Bool, signal(true)},
	{"pg_advisory_lock", "(key[, key])", "an empty string, once the session has this lock of its node",
		1, 2, column.String, awaitLock(false)},
	{"pg_try_advisory_lock", "(key[, key])", "whether the session has got the lock without waiting",
		1, 2, column.Bool, tryLock(false)},
	{"pg_advisory_xact_lock", "(key[, key])", "an empty string, once the transaction has this lock of its node",
		1, 2, column.String, awaitLock(true)},
	{"pg_try_advisory_xact_lock", "(key[, key])", "whether the transaction has got the lock without waiting",
		1, 2, column.Bool, tryLock(true)},
	{"pg_advisory_unlock", "(key[, key])", "whether the session had the lock, which it releases",
		1, 2, column.Bool, func(c *Catalog, a arguments) any { return c.Locks.Unlock(lockKey(a)) }},
	{"pg_advisory_unlock_all", "()", "NULL; it releases all advisory locks of the session",
		0, 0, column.String, func(c *Catalog, _ arguments) any {
			c.Locks.UnlockAll()
			return nil
		}},
	{"pg_encoding_to_char", "(n)", "always UTF8",
		1, 1, column.String, always("UTF8")},
	{"pg_client_encoding getdatabaseencoding", "()", "always UTF8",
		0, 0, column.String, always("UTF8")},
	{"pg_is_in_recovery", "()", "always false",
		0, 0, column.Bool, always(false)},
	{"pg_my_temp_schema", "()", "the OID of the schema with the session's temporary objects, or 0",
		0, 0, column.Int, func(c *Catalog, _ arguments) any {
			c.list()
			return c.schemas[c.tempSchema()]
		}},
	{"pg_relation_is_publishable pg_is_other_temp_schema", "(oid)", "always false",
		1, 1, column.Bool, always(false)},
	{"pg_function_is_visible pg_collation_is_visible pg_opclass_is_visible", "(oid)", "always true",
		1, 1, column.Bool, always(true)},
	{"has_table_privilege has_any_column_privilege", "([role, ]table, privileges)", "whether the role has one of them",
		2, 3, column.Bool, hasPrivilege(access.Table, false)},
	{"has_column_privilege", "([role, ]table, column, privileges)", "whether the role has one of them on the table",
		3, 4, column.Bool, hasPrivilege(access.Table, true)},
	{"has_sequence_privilege", "([role, ]sequence, privileges)", "whether the role has one of them",
		2, 3, column.Bool, hasPrivilege(access.Sequence, false)},
	{"has_schema_privilege", "([role, ]schema, privileges)", "whether the role has one of them",
		2, 3, column.Bool, hasPrivilege(access.Schema, false)},
	{"has_database_privilege", "([role, ]database, privileges)", "whether the role has one of them",
		2, 3, column.Bool, hasPrivilege(access.Database, false)},
	{"has_function_privilege", "([role, ]function, privileges)", "whether the role has one of them",
		2, 3, column.Bool, hasPrivilege(access.Function, false)},
	{"has_type_privilege", "([role, ]type, privileges)", "whether the role has one of them",
		2, 3, column.Bool, hasPrivilege(access.Type, false)},
	{"aclexplode", "(acl)", "a row for each privilege, with grantor, grantee, privilege_type and is_grantable",
		1, 1, column.String, (*Catalog).explodeACL},
	{"acldefault", "(class, owner)", "the privileges of a new object",
		1, 2, column.String, (*Catalog).initialACL},
	{"shobj_description pg_get_partkeydef pg_get_statisticsobjdef_columns pg_get_ruledef " +
		"pg_get_triggerdef pg_get_functiondef pg_get_function_result pg_get_function_arguments pg_get_function_identity_arguments " +
		"pg_tablespace_location", "(x, …)", "always NULL",
		1, 2, column.String, always(nil)},
	{"pg_partition_ancestors", "(oid)", "always NULL",
		1, 1, column.Int, always(nil)},
	{"pg_stat_get_numscans pg_indexes_size", "(oid)", "always 0",
		1, 1, column.Int, always(0)},
	{"pg_table_size pg_relation_size pg_total_relation_size", "(table)", "the bytes of a table",
		1, 2, column.Int, ofRelation(0, func(r *relation) any { return r.definition().bytes })},
	{"pg_database_size pg_tablespace_size", "(name)", "the bytes of all tables",
		1, 1, column.Int, func(c *Catalog, _ arguments) any {
			var sum int64
			for _, r := range c.list() {
				sum += r.definition().bytes
			}
			return sum
		}},
	{"pg_get_viewdef", "(view[, pretty])", "the query of a view",
		1, 2, column.String, ofRelation(nil, func(r *relation) any {
			return choose(r.query() != "", r.get("definition"), nil)
		})},
	{"pg_get_expr", "(expression, table)", "the text of an expression in the catalogue",
		2, 3, column.String, func(_ *Catalog, a arguments) any { return a[0].String() }},
	{"pg_get_constraintdef", "(oid[, pretty])", "the definition of a constraint",
		1, 2, column.String, func(c *Catalog, a arguments) any {
			text, _ := c.constraintText(number(a[0])).(string)
			condition, ok := strings.CutPrefix(text, "CHECK ")
			if ok && a[1] != column.BoolValue(true) && !strings.HasPrefix(condition, "((") {
				return "CHECK (" + condition + ")" // unless it is to be pretty, the condition has its own
			}
			return choose[any](text == "", nil, text)
		}},
	{"pg_get_indexdef", "(oid[, position, pretty])", "the definition of an index, or one of its keys",
		1, 3, column.String, func(c *Catalog, a arguments) any {
			switch k, n := c.key(number(a[0])), number(a[1]); {
			case k == nil:
				return nil
			case n == 0:
				return k.indexText(a[2] != column.BoolValue(true))
			case n > 0 && n <= int64(len(k.Keys)):
				return k.Keys[n-1]
			}
			return ""
		}},
	{"format_type", "(oid, modifier)", "the name of a type",
		2, 2, column.String, func(c *Catalog, a arguments) any {
			if oid := number(a[0]); oid >= firstOID {
				return c.nameOf("regtype", oid)
			}
			return formatType(pgtype.OID(number(a[0])), number(a[1]))
		}},
}

// currentSchemas returns those of the search path that exist, without the temporary one.
func (c *Catalog) currentSchemas() (all []string) {
	for _, schema := range c.Path {
		if names.IsPublic(schema) { // this check needs no list of the tables
			all = append(all, names.Public)
		} else if oid, err := c.resolve("regnamespace", column.StringValue(quote(schema))); err == nil && !names.IsTemp(schema) {
			all = append(all, c.schemaName(oid))
		}
	}
	return all
}

func signal(terminate bool) func(*Catalog, arguments) any {
	return func(c *Catalog, a arguments) any {
		found, err := c.Signal(number(a[0]), terminate)
		return choose[any](err == nil, found, err)
	}
}

// isVolatile reports whether a function makes or sees changes, and so must run for each row.
func isVolatile(name string) bool { return hasSideEffects(name) || name == "lastval" }

func hasSideEffects(name string) bool {
	return strings.HasSuffix(name, "_backend") || strings.Contains(name, "_advisory_")
}

func awaitLock(forTransaction bool) func(*Catalog, arguments) any {
	return func(c *Catalog, a arguments) any {
		_, err := c.Locks.Lock(lockKey(a), true, forTransaction)
		return choose[any](err == nil, "", err)
	}
}

func tryLock(forTransaction bool) func(*Catalog, arguments) any {
	return func(c *Catalog, a arguments) any {
		taken, err := c.Locks.Lock(lockKey(a), false, forTransaction)
		return choose[any](err == nil, taken, err)
	}
}

// lockKey returns the key of an advisory lock, which is one number or two.
func lockKey(a arguments) string {
	if a[1].Valid {
		return a[0].String() + "," + a[1].String()
	}
	return a[0].String()
}

// Warning returns the warning for a call of a function, or "".
func (c *Catalog) Warning(name string) string {
	if strings.HasSuffix(strings.ToLower(name), "_lock") && c.Node.Clustered() {
		return "an advisory lock excludes only the sessions of the same node"
	} else if strings.EqualFold(name, "txid_current") {
		return "txid_current() is the time in seconds, and does not identify a transaction"
	}
	return ""
}

func findRoutine(name string) *routine {
	for i := range routines {
		for own := range strings.FieldsSeq(routines[i].names) {
			if strings.EqualFold(own, name) {
				return &routines[i]
			}
		}
	}
	return nil
}

// Functions yields the signature and the description of each function of the catalogue.
func Functions() iter.Seq2[string, string] {
	return func(yield func(usage, doc string) bool) {
		for _, r := range routines {
			for name := range strings.FieldsSeq(strings.ToUpper(r.names)) {
				if !yield(name+r.params, r.doc) {
					return
				}
			}
		}
	}
}

// resultTypes has the functions whose STRING has a logical type.
var resultTypes = map[string]sqltype.Type{
	"acldefault":               sqltype.ListOf(sqltype.Type{Storage: column.String}),
	"aclexplode":               sqltype.ListOf(explodedType),
	"current_schemas":          sqltype.ListOf(sqltype.Type{Storage: column.String}),
	"pg_blocking_pids":         sqltype.ListOf(sqltype.Type{Storage: column.Int}),
	"pg_postmaster_start_time": sqltype.WithZone.Type(),
}

// Call returns a call of a function that Functions lists.
func (c *Catalog) Call(name string, args ...plan.Expr) (plan.Expr, error) {
	r, name := findRoutine(name), strings.ToLower(name)
	if len(args) < r.least || len(args) > r.most {
		return nil, sqlstate.Errorf(sqlstate.UndefinedFunction, "wrong number of arguments for %s", name)
	}
	x, err := c.call(name, r, args...)
	if t, ok := resultTypes[name]; ok && err == nil {
		x = plan.WithKind(x, t.Kind)
	}
	return x, err
}

// call returns a call of r, or its value if all arguments are constants.
func (c *Catalog) call(name string, r *routine, args ...plan.Expr) (plan.Expr, error) {
	eval := func(a arguments) (column.Value, error) {
		var x any
		if a[0].Valid || r.least == 0 {
			x = r.eval(c, a)
		}
		if err, failed := x.(error); failed {
			return column.Value{}, err
		}
		return valueOf(x, column.Null(r.result)), nil
	}
	var values arguments
	types, constant := make([]column.Type, len(args)), true
	for i, x := range args {
		k, ok := Unwrap(x).(*plan.Const)
		types[i], constant = x.Type(), constant && ok
		if ok {
			values[i] = k.Value
		}
	}
	if constant && !IsAlias(name) && !isVolatile(name) {
		v, err := eval(values)
		return &plan.Const{Value: v}, err
	}
	signature := fmt.Sprint(name, types)
	if c.functions[signature] == nil { // equal calls need the same function
		kernel := func(args []*vector.Vec, out *vector.Vec) error {
			for row := range out.Len() {
				var a arguments
				for i, v := range args {
					a[i] = v.Value(row)
				}
				v, err := eval(a)
				if err != nil {
					return err
				}
				out.Set(row, v)
			}
			return nil
		}
		c.functions[signature] = &function.Func{Name: name, Class: function.Closure, Varies: choose(isVolatile(name), function.PerRow, function.Never),
			HasSideEffects: hasSideEffects(name),
			Overloads:      []function.Overload{{Args: types, Result: r.result, NullSafe: true, Eval: kernel}}}
	}
	f := c.functions[signature]
	return &plan.Call{Func: f, Overload: &f.Overloads[0], Args: args}, nil
}
