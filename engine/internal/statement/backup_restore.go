package statement

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/backup"
	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/tables/names"
)

// A RESTORE from a backup first writes the rows to staging tables, and holds no lock meanwhile.
// Then one transaction gives these their names and definitions, and stores the other objects. So
// all have new ids, and a RESTORE that fails or is killed leaves only temporary tables.

// restorer is a running RESTORE … FROM.
type restorer struct {
	s       *statement
	st      *syntax.RestoreBackup
	roles   *catalog.Roles // see rolesOf
	objects []restoredObject
	has     map[string]bool // the names of the restored objects
	kept    map[string]bool // the enum types that keep their present labels
	leftOut []string        // the constraints that cannot be bound, each with the reason

	savedACLs []catalog.ACL // for RESTORE ROLE, those of all objects of the backup
}

// restoredObject is an object of a backup, with the names that it and others get.
type restoredObject struct {
	backup.Object
	original backup.Object
	staging  string // the table with its rows
}

// restoreBackup runs RESTORE … FROM.
func (s *statement) restoreBackup(st *syntax.RestoreBackup) (*Result, error) {
	from, err := s.backupOf(st)
	if err != nil {
		return nil, err
	}
	defer from.Close()
	r := &restorer{s: s, st: st, has: map[string]bool{}}
	result, err := r.run(from)
	Warn(s.ctx, from.Skipped...)
	for _, constraint := range r.leftOut {
		Warn(s.ctx, "RESTORE has left out "+constraint)
	}
	return result, err
}

// run restores all objects of from.
func (r *restorer) run(from *backup.Reader) (*Result, error) {
	s, st := r.s, r.st
	if st.Of == names.Role {
		r.keepOnlyRoles(&from.Index)
	}
	if err := r.prepare(from.Objects); err != nil {
		return nil, err
	}
	r.roles = s.rolesOf(from)
	schema := s.core.newTemporarySchema()
	s.core.temporary.Store(schema, nil)
	defer s.core.dropTemporary(schema)
	if err := r.stage(from, schema); err != nil {
		return nil, err
	}
	result := restoredResult(st, &from.Index)
	Warn(s.ctx, warningsOfBackup(&from.Index)...)
	return s.transact(syntax.Ref{File: true, Pos: st.Place.Pos}, func(tx *cluster.Tx) (*Result, error) {
		return orError(new(*result), r.install(tx))
	})
}

// restoredResult says what st has restored from x.
func restoredResult(st *syntax.RestoreBackup, x *backup.Index) *Result {
	totals := x.Totals()
	what := describeTotals(totals)
	if totals.Tables == 0 && !st.All && !st.SkipsDamaged {
		what = plan.Plural(int64(len(st.Names)), st.Kind)
	}
	result := done("%s restored", what)
	if !x.Time.IsZero() {
		result.Message += " from the backup of " + x.Time.Format(backupTime)
	}
	result.Affected = totals.Rows
	return result
}

// backupOf opens the backup of st, or receives it from the client.
func (s *statement) backupOf(st *syntax.RestoreBackup) (*backup.Reader, error) {
	if client := s.session.Client; client != nil {
		return backup.Receive(s.ctx, client.Backup(s.ctx), exec.MemoryOf(s.ctx, s.core.Memory))
	}
	return s.session.OpenBackup(s.ctx, st, func() ([]string, error) { return s.now().Tables(), nil })
}

// prepare names the objects, and returns the errors that show before any row is read.
func (r *restorer) prepare(objects []backup.Object) error {
	if err := r.checkCluster(len(objects)); err != nil {
		return err
	}
	renamed := r.respelt(objects)
	if i := slices.IndexFunc(objects, backup.Object.IsTable); i >= 0 && r.st.As.Name != "" {
		name, err := r.newName()
		if err != nil {
			return err
		}
		renamed[objects[i].Name] = name
		if name != objects[i].Name {
			r.copySequences(objects, objects[i], renamed)
		}
	}
	for _, original := range objects {
		o := restoredObject{Object: original, original: original}
		if len(renamed) > 0 {
			o.Object.Object, _ = o.Renamed(sql.RewriteNames, renamed, func(string) bool { return true })
			o.Name = cmp.Or(renamed[o.Name], o.Name)
		}
		r.objects, r.has[o.Name] = append(r.objects, o), true
	}
	r.objects = slices.DeleteFunc(slices.Clone(r.objects), r.isNeedlessSchema)
	for i := range r.objects {
		r.omitForeignKeys(&r.objects[i])
		r.omitRetention(&r.objects[i])
	}
	return r.checkConflicts()
}

// isNamed reports whether the statement asks for o itself, and not only for what needs it.
func (r *restorer) isNamed(o restoredObject) bool {
	stored := o.original.Name
	return r.st.All || slices.ContainsFunc(r.st.Names, func(ref syntax.Ref) bool {
		schema, own := names.Split(ref.Name)
		if r.st.Of == names.Schema {
			return names.SameSchema(own, catalog.SchemaOf(stored))
		}
		isInSchema := schema == "" || !r.st.Of.HasSchema() || names.SameSchema(schema, names.SchemaOf(stored))
		return r.st.Of.Has(stored) && isInSchema && strings.EqualFold(own, names.Own(stored))
	})
}

// isCopy reports whether AS gives o another name.
func (r *restorer) isCopy(o restoredObject) bool {
	return r.st.As.Name != "" && o.Name != o.original.Name
}

// replaces reports whether o may take the place of a present object.
func (r *restorer) replaces(o restoredObject) bool { return r.st.Replace && r.isNamed(o) }

// respelt returns the present tables that the statement names exactly, by their names in the
// backup, where these differ in case.
func (r *restorer) respelt(objects []backup.Object) map[string]string {
	renamed := map[string]string{}
	if r.st.Of != names.Table {
		return renamed
	}
	for _, ref := range r.st.Names {
		name, err := r.s.nameOf(ref.Name)
		isPresent := err == nil && r.s.now().Has(name) && names.Own(name) == names.Own(ref.Name)
		if !isPresent || slices.ContainsFunc(objects, func(o backup.Object) bool { return o.Name == name }) {
			continue
		}
		if i := slices.IndexFunc(objects, func(o backup.Object) bool { return strings.EqualFold(o.Name, name) }); i >= 0 {
			renamed[objects[i].Name] = name
		}
	}
	return renamed
}

// newName returns the stored name for the one after AS.
func (r *restorer) newName() (string, error) {
	name, ref, err := r.s.newName(names.Table, r.st.As, false)
	if err != nil {
		return "", err
	} else if !backup.Includes(name) {
		return "", r.s.at(ref, errors.New("RESTORE cannot make a temporary table"))
	}
	return r.s.nameOf(ref.Name)
}

// isNeedlessSchema reports whether o is the schema of a table that AS moves to another one.
func (r *restorer) isNeedlessSchema(o restoredObject) bool {
	isMember := func(other restoredObject) bool { return names.SchemaOf(other.Name) == names.Own(o.Name) }
	return r.st.As.Name != "" && names.Schema.Has(o.Name) && !slices.ContainsFunc(r.objects, isMember)
}

// install is the transaction of r. It may run several times.
func (r *restorer) install(tx *cluster.Tx) error {
	s := r.s
	for _, o := range r.objects {
		if err := tx.Lock(s.ctx, o.Name); err != nil {
			return err
		}
	}
	if err := r.checkConflicts(); err != nil {
		return err
	}
	views, err := r.otherViews()
	if err != nil {
		return err
	}
	if err := r.storeWithRights(tx); err != nil {
		return err
	} else if err := r.checkForeignKeys(); err != nil {
		return err
	}
	r.leftOut = nil
	for _, o := range r.objects { // all are there now, so their order does not matter
		if err := r.bindConstraints(tx, o); err != nil {
			return err
		}
		if err := s.keepViews(views[o.Name], sql.ColumnChange{Table: o.Name}, r.st.Place, false); err != nil {
			return err
		}
		r.warnIfUnbound(o)
	}
	return nil
}

// warnIfUnbound warns if o is a view whose query does not fit the present tables and macros.
func (r *restorer) warnIfUnbound(o restoredObject) {
	isAsSaved := r.st.All && !r.st.SkipsDamaged
	isView := names.Table.Has(o.Name) && !o.IsTable() || catalog.IsMaterialized(o.Schema)
	if isAsSaved || !isView {
		return
	}
	if _, err := r.s.resolveView(r.s.catalog().Query(o.Name)); err != nil && !r.s.isTransient(err) {
		Warn(r.s.ctx, fmt.Sprintf("%s is restored, but its query fails: %s", o, bindingProblem(err, o.Name)))
	}
}

// otherViews returns the views that are not restored, by the objects that they must outlast.
func (r *restorer) otherViews() (map[string][]boundView, error) {
	all := map[string][]boundView{}
	for _, o := range r.objects {
		if !names.Table.Has(o.Name) || !r.s.now().Has(o.Name) {
			continue
		}
		views, err := r.s.viewsOn(o.Name)
		if err != nil {
			return nil, err
		}
		all[o.Name] = slices.DeleteFunc(views, func(v boundView) bool { return r.has[v.name] })
	}
	return all, nil
}

// store puts an object into the catalogue, in the place of any that has its name.
func (r *restorer) store(tx *cluster.Tx, o restoredObject) error {
	s := r.s
	switch {
	case o.IsTable():
		return r.storeTable(tx, o)
	case names.Role.Has(o.Name): // see storeRoles
		return nil
	case names.Sequence.Has(o.Name):
		return r.storeSequence(o)
	case r.kept[o.Name], s.now().Lookup(o.Name).View == o.Text:
		return nil
	case names.Macro.Has(o.Name):
		return s.redefine(o.Name, catalog.Macro{Statement: o.Text}, s.now().Has(o.Name))
	case names.Type.Has(o.Name): // its saved column may have the id of another type by now
		_, columns := catalog.Enum{}.Encode()
		return s.core.Node.CreateView(s.ctx, o.Name, o.Text, columns, s.now().Has(o.Name))
	}
	return s.core.Node.CreateView(s.ctx, o.Name, o.Text, o.Fields(), s.now().Has(o.Name))
}

func (r *restorer) storeTable(tx *cluster.Tx, o restoredObject) error {
	s, d := r.s, &definition{Schema: *o.Schema, s: r.s, table: o.Name}
	if s.now().Has(o.Name) {
		d.continueIdentity()
		s.core.warnOfLostRetention(s.ctx, o.Name, o.Schema)
		if old := s.now().LoggedSchema(o.Name); old != nil && !catalog.IsMaterialized(o.Schema) {
			d.History = cmp.Or(old.History, d.History) // a history lets the RESTORE be undone
		}
		if err := s.core.Node.Drop(s.ctx, o.Name); err != nil {
			return err
		}
	}
	if err := tx.Alter(s.ctx, o.staging, d.Schema); err != nil {
		return err
	}
	if err := addLoadedFiles(s.ctx, tx, o.staging, o.Loaded); err != nil {
		return err
	}
	if err := s.core.Node.Rename(s.ctx, o.staging, o.Name); err != nil {
		return err
	}
	d.warnOfRetention()
	return d.reassignSequences()
}
