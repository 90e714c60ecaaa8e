package statement

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/engine/internal/pg/pgcatalog"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/internal/files/objstore"
	"github.com/eau2db/eau2/internal/sqltext"
	"github.com/eau2db/eau2/internal/tables/access"
	"github.com/eau2db/eau2/internal/tables/loaded"
	"github.com/eau2db/eau2/internal/tables/names"
	"github.com/eau2db/eau2/internal/tables/schemacodec"
	"github.com/eau2db/eau2/internal/tables/timetravel"
)

// lostDependent is a view or foreign key that was dropped with what an undo brings back. The rows
// do not depend on it: if it no longer fits, a warning has its definition.
type lostDependent struct {
	timetravel.Dependent
	s      *statement
	of     *undo
	schema cluster.Schema
}

// errNotLost means that a dependent needs neither a restore nor a warning.
var errNotLost = errors.New("the dependent is not lost")

// errNoCascade means that the statement has not asked for a dependent.
var errNoCascade = errors.New("the statement has no CASCADE")

// maxLostWarnings is how many dependents get a warning of their own. The others share one.
const maxLostWarnings = 10

// restoreDependents is called when all tables are back. It returns a message for each dependent.
func (s *statement) restoreDependents(all []*undo) (messages []string, _ error) {
	var lost []*lostDependent
	for _, u := range all {
		lost = append(lost, u.lostDependents()...)
	}
	var left, refreshes []string
	tx, needsCascade := cluster.TxOf(s.ctx), false
	for _, d := range inOrderOfNeeds(lost) {
		before, warned := tx.Savepoint(), s.countWarnings()
		err := d.restore()
		if err != nil {
			tx.RollbackTo(before)
			s.keepWarnings(warned)
		}
		tx.Release(before)
		switch {
		case err == nil:
			messages = append(messages, d.title()+" restored")
			if catalog.IsMaterialized(&d.schema) {
				refreshes = append(refreshes, "REFRESH MATERIALIZED VIEW "+s.nameInAdvice(d.Name))
			}
		case s.isTransient(err), errors.Is(err, cluster.ErrStaleSnapshot), errors.Is(err, cluster.ErrNoMajority):
			return nil, err
		case !errors.Is(err, errNotLost):
			why := objstore.Redact(bindingProblem(err, d.Name))
			left = append(left, fmt.Sprintf("%s stays dropped: %s; it was: %s", d.title(), why, d.text()))
			needsCascade = needsCascade || errors.Is(err, errNoCascade)
		}
	}
	if len(left) > maxLostWarnings {
		rest := strings.Join(left[maxLostWarnings:], ";\n")
		left = append(left[:maxLostWarnings], rest)
	}
	Warn(s.ctx, left...)
	if refreshes != nil {
		Warn(s.ctx, "a restored materialized view has no rows until "+strings.Join(refreshes, "; "))
	}
	if needsCascade {
		Warn(s.ctx, cascadeAdvice(lost))
	}
	return messages, nil
}

// cascadeAdvice tells how to get dependents once their tables are back, when UNDROP would fail.
func cascadeAdvice(lost []*lostDependent) string {
	var statements []string
	for _, d := range lost {
		table := exactName(names.Absolute(d.of.table))
		statements = append(statements, fmt.Sprintf("RESTORE TABLE %s AT (VERSION => %d) CASCADE", table, d.of.from.Number))
	}
	return "to get these views and foreign keys back, before the tables change again, write " +
		strings.Join(slices.Compact(statements), "; ")
}

// lostDependents returns those of the losses that u reverses, newest first.
func (u *undo) lostDependents() (all []*lostDependent) {
	losses, err := timetravel.Losses(u.from.objects)
	if err != nil {
		Warn(u.s.ctx, u.unreadableLoss())
	}
	for _, loss := range losses {
		if !u.reverses(loss) {
			continue
		}
		for _, stored := range loss.Dependents {
			d := &lostDependent{Dependent: stored, s: u.s, of: u}
			err := schemacodec.Decode(d.Schema, &d.schema, new(loaded.Files))
			lacksKey := d.ForeignKey && (len(d.schema.ForeignKeys) != 1 || len(d.Needs) != 1)
			if err != nil || lacksKey {
				Warn(u.s.ctx, u.unreadableLoss())
				continue
			}
			all = append(all, d)
		}
	}
	return all
}

func (u *undo) unreadableLoss() string {
	return "some views or foreign keys on " + u.table + " stay dropped: their definitions cannot be read"
}

// reverses reports whether u brings back what the table lost. With CASCADE, an earlier undo
// may have done that already.
func (u *undo) reverses(loss timetravel.Loss) bool {
	if u.from.IsDropped() {
		return true
	} else if len(loss.Columns) == 0 {
		return u.cascade || len(u.Keys) > len(u.before.Keys)
	}
	lacksAll := func(s *cluster.Schema) bool {
		return len(timetravel.MissingColumns(loss.Columns, timetravel.ColumnsOf(s))) == len(loss.Columns)
	}
	return (u.cascade || lacksAll(u.before)) && !lacksAll(&u.Schema)
}

// inOrderOfNeeds returns the first dependent with each title, after the views that it reads.
func inOrderOfNeeds(lost []*lostDependent) (sorted []*lostDependent) {
	views, seen := map[string]*lostDependent{}, map[string]bool{}
	for _, d := range slices.Backward(lost) {
		if !d.ForeignKey {
			views[d.Name] = d
		}
	}
	var visit func(*lostDependent)
	visit = func(d *lostDependent) {
		if d == nil || seen[d.title()] {
			return
		}
		seen[d.title()] = true
		for _, o := range d.Needs {
			visit(views[o.Name])
		}
		sorted = append(sorted, d)
	}
	for _, d := range lost {
		visit(d)
	}
	return sorted
}

func (d *lostDependent) title() string {
	part := catalog.Dependency{Object: d.Name, Part: catalog.Query}
	if d.ForeignKey {
		part.Part, part.Name = catalog.ForeignKey, d.schema.ForeignKeys[0].Name
	} else if d.Text == "" {
		part.Part = catalog.MaterializedQuery
	}
	return part.String()
}

// text returns the statement that made d, without the secrets in the names of its files.
func (d *lostDependent) text() string {
	if d.ForeignKey {
		k := d.schema.ForeignKeys[0]
		return "ALTER TABLE " + d.s.nameInAdvice(d.Name) + " ADD CONSTRAINT " + exactName(k.Name) + " " +
			pgcatalog.ForeignKeyText(k, d.s.nameInAdvice(k.Table), exactName)
	}
	in := versionNames{openVersion: &openVersion{objects: d.Needs}}
	stored := sqltext.Unmarked(storedQuery(catalog.Object{Text: d.Text, Schema: &d.schema}))
	query := sql.RedactStored(stored, func(macro string) string { return in.recorded(macro).Text })
	if query != stored {
		Warn(d.s.ctx, redactedWarning)
	}
	if d.Text == "" {
		return materializedText(d.Name, query, d.schema)
	}
	return viewText(d.Name, query)
}

func (d *lostDependent) restore() error {
	if from := d.of.from; from.IsDropped() && from.Name != d.of.table {
		return fmt.Errorf("%s comes back under another name", from.Name)
	} else if d.ForeignKey {
		return d.restoreForeignKey()
	}
	return d.restoreView()
}

// presentName returns that of the table or view o, or "" if it is gone.
func (d *lostDependent) presentName(o timetravel.Object) string {
	in := versionNames{&openVersion{objects: []timetravel.Object{o}}, d.s.ctx, d.s.now(), d.s.catalog()}
	_, name := in.resolve(catalog.Dependency{On: o.Name})
	return name
}

// restoreForeignKey adds the key to the child, and checks its rows.
func (d *lostDependent) restoreForeignKey() (err error) {
	s, child, k := d.s, d.presentName(d.Object), d.schema.ForeignKeys[0]
	isReverted := func(u *undo) bool { return u.table == child && !u.from.IsDropped() }
	if child == "" {
		return fmt.Errorf("%s was dropped", d.Name)
	} else if slices.ContainsFunc(d.of.together, isReverted) { // its own version says which keys it has
		return errNotLost
	} else if err := s.allow(access.Own, child); err != nil {
		return err
	} else if !d.of.cascade {
		return errNoCascade
	} else if err := cluster.TxOf(s.ctx).LockSchema(s.ctx, child); err != nil {
		return err
	}
	schema := s.now().LoggedSchema(child)
	if schema == nil || s.now().Lookup(child).BaseID != d.ID {
		return fmt.Errorf("%w: %s was dropped or renamed meanwhile", cluster.ErrConflict, child)
	}
	k.Table = d.of.table
	if k.Columns, err = presentColumns(k.Columns, d.Object, schema); err != nil {
		return err
	} else if k.Referenced, err = presentColumns(k.Referenced, d.Needs[0], &d.of.Schema); err != nil {
		return err
	}
	isSame := func(other cluster.ForeignKey) bool {
		hasColumns := slices.Equal(other.Columns, k.Columns) && slices.Equal(other.Referenced, k.Referenced)
		return hasColumns && other.Table == k.Table
	}
	switch {
	case slices.ContainsFunc(schema.ForeignKeys, isSame):
		return errNotLost
	case hasName(*schema, child, k.Name):
		return errors.New("another constraint has its name")
	case !schema.Strict:
		return fmt.Errorf("%s is no longer strict", child)
	case !hasKey(d.of.Schema, k.Referenced):
		return fmt.Errorf("%s lacks the key", k.Table)
	}
	add := func(schema *cluster.Schema) { schema.ForeignKeys = append(schema.ForeignKeys, k) }
	if err := s.editSchema(child, add); err != nil {
		return err
	}
	return s.core.checkForeignKeys((*pendingKeys)(nil).context(s.ctx), []childKey{{child, k}})
}

// presentColumns returns the names that some columns of a recorded table have in a schema.
func presentColumns(columns []string, was timetravel.Object, schema *cluster.Schema) (all []string, _ error) {
	present := timetravel.ColumnsOf(schema)
	for _, c := range timetravel.MissingColumns(was.Columns, present) {
		if slices.Contains(columns, c.Name) {
			return nil, fmt.Errorf("%s lacks the column %s", was.Name, c.Name)
		}
	}
	renamed := timetravel.RenamedColumns(was.Columns, present)
	for _, name := range columns {
		all = append(all, cmp.Or(renamed[name], name))
	}
	return all, nil
}
