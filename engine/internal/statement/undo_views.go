package statement

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/engine/internal/load"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/tables/access"
	"github.com/eau2db/eau2/internal/tables/names"
	"github.com/eau2db/eau2/internal/tables/timetravel"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// restoreView stores a view with its rights. Its objects come back like those of a table.
func (d *lostDependent) restoreView() error {
	s, o := d.s, catalog.Object{Name: d.Name, Text: d.Text, Schema: &d.schema}
	rights := s.restoredRights(d.Name, d.Rights)
	acl := catalog.ACL{Name: d.Name, Stored: rights}
	switch namesake, _ := s.catalog().Find(d.Name); {
	case s.catalog().Query(d.Name) == storedQuery(o):
		return errNotLost
	case s.now().Has(namesake):
		return errors.New("its name is taken")
	case rights.Owner != d.Rights.Owner: // it must not read with the rights of another role
		return errors.New("its owner was dropped")
	case s.session.isLimited(s.ctx) && !s.core.Roles(s.ctx).Allows(s.session.CurrentRole(s.ctx), access.Own, acl):
		return access.Deniedf("it belongs to another role")
	case !d.of.cascade:
		return errNoCascade
	}
	u := &undo{
		definition: definition{s: s, table: d.Name}, ref: d.of.ref, before: &cluster.Schema{},
		from: &openVersion{Version: timetravel.Version{Name: d.Name}, objects: d.Needs}, renamed: map[string]string{},
	}
	altered, err := d.followTables(u, o)
	if err != nil {
		return err
	} else if err := s.restoreSchema(u.from, d.Name, u.ref); err != nil {
		return err
	}
	if o.Name, _, err = s.newName(names.Table, syntax.Ref{Name: names.Absolute(d.Name), Pos: -1}, false); err != nil {
		return err
	} else if o, err = u.translate(o); err != nil {
		return err
	} else if err := d.checkColumns(storedQuery(o), altered); err != nil {
		return err
	} else if err := d.storeView(o, rights); err != nil {
		return err
	}
	return s.core.need(s.ctx, s.catalog().Needs(o)...)
}

// storedQuery returns the query of a view or materialized view with a Schema.
func storedQuery(o catalog.Object) string {
	return cmp.Or(catalog.DecodeView(o.Text).Query, o.Schema.Materialized.Query)
}

// followTables notes the present names of the tables of a view in u, and returns the changes of
// those with other columns. Like a live view, it reads the successor of a replaced table.
func (d *lostDependent) followTables(u *undo, view catalog.Object) (altered []sql.ColumnChange, _ error) {
	for _, reference := range d.s.catalog().Dependencies(view) {
		if !names.Table.Has(reference.On) || u.renamed[reference.On] != "" {
			continue
		}
		u.renamed[reference.On] = reference.On
		was := u.names().recorded(reference.On)
		if was.ID == "" { // it was no table of the engine
			continue
		}
		c := sql.ColumnChange{Table: cmp.Or(d.presentName(was), was.Name)}
		if !d.s.now().Has(c.Table) {
			return nil, fmt.Errorf("it needs %s, which does not exist", was.Name)
		} else if c.Table != was.Name {
			u.renamed[reference.On] = c.Table
		}
		t, err := d.s.peek(c.Table)
		if err != nil {
			return nil, err
		}
		columns := timetravel.ColumnsOf(new(t.Schema()))
		if t.BaseID() == was.ID {
			c.Renamed = timetravel.RenamedColumns(was.Columns, columns)
		}
		t.Release()
		if !slices.Equal(columns, was.Columns) {
			altered = append(altered, c)
		}
	}
	return altered, nil
}

// checkColumns returns an error if a query would miss a column of some tables, or read another.
func (d *lostDependent) checkColumns(query string, altered []sql.ColumnChange) error {
	if altered == nil { // so its files and attached databases need not be in reach
		return nil
	}
	r, err := d.s.resolveView(query)
	if err != nil {
		return err
	}
	for _, c := range altered {
		for _, name := range slices.Sorted(maps.Keys(c.Renamed)) {
			if r.Uses(c.Table, name) {
				return fmt.Errorf("another column of %s is called %s now", c.Table, name)
			}
		}
	}
	return nil
}

// storeView makes a view, or a materialized view without rows.
func (d *lostDependent) storeView(o catalog.Object, rights access.Rights) error {
	s, ctx := d.s, access.WithRights(d.s.ctx, rights)
	var fields []column.Field
	var declared []sqltype.Declaration
	for _, c := range o.Schema.Columns {
		fields, declared = append(fields, c.Field), append(declared, c.Declared)
	}
	if o.Text != "" {
		return s.core.Node.CreateView(ctx, o.Name, o.Text, fields, false)
	}
	schema := *o.Schema
	schema.Materialized.Unpopulated = true
	w, err := s.core.loader.Open(ctx, load.Target{Name: o.Name, Columns: fields, Declared: declared, Schema: &schema})
	if err != nil {
		return err
	}
	defer w.Abort()
	return w.Commit(ctx)
}
