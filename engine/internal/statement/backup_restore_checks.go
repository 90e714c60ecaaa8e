package statement

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/tables/names"
)

// maxRestoredObjects holds for several nodes. An object takes up to five locks at another node, and
// each lock is one of the 16,384 streams of their link.
const maxRestoredObjects = 3000

// checkCluster returns an error if the nodes could not commit a number of objects.
func (r *restorer) checkCluster(objects int) error {
	node := r.s.core.Node
	switch err := node.CatchUp(r.s.ctx); {
	case err != nil:
		return err
	case !node.CanCommit(r.s.ctx):
		return r.refuse(sqlstate.CannotConnectNow, "", "RESTORE needs a majority")
	case objects > maxRestoredObjects && len(node.Members()) > 1:
		return r.refuse(sqlstate.ProgramLimitExceeded, "restore into a single node, and then let the others join",
			"the backup has %d objects, and several nodes take %d at once", objects, maxRestoredObjects)
	}
	return nil
}

// checkConflicts returns an error if an object of the backup does not fit the present ones.
func (r *restorer) checkConflicts() (err error) {
	r.kept = map[string]bool{}
	for _, o := range r.objects {
		switch kind, _ := names.KindOf(o.Name); kind {
		case names.Table, names.Macro:
			err = cmp.Or(r.checkNameFree(o), r.checkParentsExist(o))
		case names.Type:
			err = r.checkType(o)
		case names.Schema:
			err = r.checkSchema(names.Own(o.Name))
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// refuse returns the error for a conflict.
func (r *restorer) refuse(code, hint, format string, args ...any) error {
	why := "nothing was restored: " + fmt.Sprintf(format, args...)
	return syntax.NewCodedError(code, r.s.text, r.st.Place.Pos, why, hint, nil)
}

func (r *restorer) checkNameFree(o restoredObject) error {
	at := cmp.Or(r.st.As, r.st.Place).Pos
	switch {
	case !r.s.now().Has(o.Name), r.replaces(o) && (r.st.All || r.st.Of != names.Table):
		return nil
	case !r.isNamed(o):
		return r.refuse(sqlstate.SerializationFailure, "run the statement again", "%s was created meanwhile", o)
	case r.st.Replace:
		return r.s.checkRelation(syntax.Ref{Name: names.Absolute(o.Name), Pos: at}, relationKind(o.Kind()))
	}
	return syntax.NewError(r.s.text, at, fmt.Sprintf("nothing was restored: %s exists already", o),
		"REPLACE at the end of the statement replaces it, and RESTORE TABLE t AS u makes a copy",
		cluster.ErrTableExists)
}

func (r *restorer) checkParentsExist(o restoredObject) error {
	for _, k := range o.Schema.ForeignKeys {
		if !r.has[k.Table] && !r.s.now().Has(k.Table) {
			return r.refuse(sqlstate.UndefinedTable, "restore that table, too",
				"the foreign key %s of %s refers to the missing table %s", k.Name, o.Name, k.Table)
		}
	}
	return nil
}

// checkType lets a type change only if all that uses it is replaced, too. Otherwise it
// keeps the present type, if that has only gained labels.
func (r *restorer) checkType(o restoredObject) error {
	saved, wasEnum := catalog.DecodeEnum(o.Text)
	present, isEnum := r.s.catalog().Enum(o.Name)
	if text := r.s.catalog().TypeText(o.Name); text == "" || text == o.Text {
		return nil
	}
	seen := r.s.dependentsOf(o.Name, false)
	stays := func(d catalog.Dependency) bool { return !r.has[d.Object] && !r.isStaging(d.Object) }
	if !r.replaces(o) || slices.ContainsFunc(seen.all, stays) {
		const hint = "ALTER TYPE … RENAME TO makes room for the type of the backup"
		if !wasEnum || !isEnum {
			return r.refuse(sqlstate.DatatypeMismatch, hint, "%s has another definition than in the backup", o)
		}
		isAdded := func(label string) bool { return !slices.Contains(saved.Labels, label) }
		if slices.Equal(slices.DeleteFunc(slices.Clone(present.Labels), isAdded), saved.Labels) {
			r.kept[o.Name] = true
			if len(present.Labels) > len(saved.Labels) {
				Warn(r.s.ctx, o.String()+" keeps the labels that it has gained since the backup")
			}
			return nil
		}
		return r.refuse(sqlstate.DatatypeMismatch, hint, "%s has other labels than in the backup", o)
	}
	if cluster.TxOf(r.s.ctx) != nil {
		r.s.core.Node.Guard(r.s.ctx, seen.check)
	}
	return nil
}

func (r *restorer) isStaging(name string) bool {
	return slices.ContainsFunc(r.objects, func(o restoredObject) bool { return o.staging == name })
}

func (r *restorer) checkSchema(schema string) error {
	switch present := r.s.catalog().FindSchema(schema); present {
	case schema:
		return nil
	case "":
		return r.s.checkSchemaName(syntax.Ref{Name: schema})
	default:
		return r.refuse(sqlstate.DuplicateSchema, "rename it", "schema %s is spelt %s in the backup", present, schema)
	}
}

// checkForeignKeys checks the foreign keys from and to the objects, when all are stored.
func (r *restorer) checkForeignKeys() error {
	var tables []*definition // includes views, which may replace the parent of a foreign key
	for _, o := range r.objects {
		if !names.Table.Has(o.Name) {
			continue
		}
		d := &definition{Schema: *o.Schema, s: r.s, table: o.Name}
		for _, k := range d.ForeignKeys {
			if !r.has[k.Table] {
				d.parents = append(d.parents, k.Table)
			}
		}
		tables = append(tables, d)
	}
	return r.s.checkRestoredKeys(tables, r.st.Place)
}
