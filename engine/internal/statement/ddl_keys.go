package statement

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqlstate"
)

// addKey adds a key. One that it cannot store is an error only if it should be enforced.
func (d *definition) addKey(a syntax.Alteration) (err error) {
	if a.Columns == nil && a.Index != nil && d.strict {
		return d.addStrict(a)
	}
	k := cluster.UniqueKey{Name: a.Name.Name, Primary: a.Primary, IsIndex: a.Index != nil && d.Strict}
	var cols []int
	for _, ref := range a.Columns {
		col, missing := d.column(ref)
		err = cmp.Or(err, missing)
		if missing == nil && !slices.Contains(cols, col) {
			cols, k.Columns = append(cols, col), append(k.Columns, d.Columns[col].Name)
		}
	}
	switch named := k.Name != "" && keyCalled(d.Schema, d.table, k.Name) >= 0; {
	case named && a.Optional:
		return nil
	case named:
		err = d.errorf(a.Name, "", "%s has a key %s already", d.table, k.Name)
	case a.Columns == nil:
		err = d.errorf(a.Name, "", "a key can only have columns, and no expression or condition")
	case k.Primary && slices.ContainsFunc(d.Keys, isPrimary):
		err = d.errorf(a.Name, "", "a table can have only one primary key")
	}
	if err != nil && !d.enforce && (d.old == nil || a.Columns == nil) {
		d.unchecked = append(d.unchecked, a.Text)
		return nil
	}
	for _, col := range cols {
		d.Columns[col].NotNull = d.Columns[col].NotNull || k.Primary
	}
	_, asked := d.s.session.changed("constraints")
	if d.enforce && !d.insists && !d.strict && !asked && d.s.session.Settings().Dialect.Rules().UncheckedKeys && d.s.core.Node.Clustered() {
		k.Unchecked = true
		Warn(d.s.ctx, keyName(k)+" is not checked, so that INSERT needs no majority of the cluster: it accepts "+
			"duplicates, unless it has ON CONFLICT; WITH (constraints = true) enforces the key")
	}
	d.Keys = append(d.Keys, k)
	d.constrain(a.Text)
	if err == nil {
		d.renameIndexCalled(k.Name)
	}
	return err
}

// renameIndexCalled frees the name of an index for a new key, which has always been allowed to take
// it.
func (d *definition) renameIndexCalled(name string) {
	indexCalled := func(name string) int {
		return slices.IndexFunc(d.Indexes, func(x cluster.Index) bool { return strings.EqualFold(x.Name, name) })
	}
	i := indexCalled(name)
	if i < 0 {
		return
	}
	free := name
	for n := 1; indexCalled(free) >= 0 || keyCalled(d.Schema, d.table, free) >= 0; n++ {
		free = fmt.Sprint(name, n)
	}
	d.Indexes = slices.Clone(d.Indexes)
	d.Indexes[i].Name = free
	Warn(d.s.ctx, fmt.Sprintf("%s had an index %s already, which is now called %s", d.table, name, free))
}

func isPrimary(k cluster.UniqueKey) bool { return k.Primary }

// keyCalled returns the position of a key, or -1.
func keyCalled(s cluster.Schema, table, name string) int {
	return slices.IndexFunc(s.Keys, func(k cluster.UniqueKey) bool { return strings.EqualFold(name, catalog.KeyName(table, k)) })
}

// dropKey drops a key, another constraint or an index. An unknown name is an error only in a strict
// table, because others do not store all constraints.
func (d *definition) dropKey(a syntax.Alteration) error {
	i := keyCalled(d.Schema, d.table, a.Name.Name)
	if a.Primary {
		i = slices.IndexFunc(d.Keys, isPrimary)
	}
	switch {
	case i >= 0:
		d.Keys = slices.Delete(d.Keys, i, i+1)
	case d.dropStrict(a.Name.Name), a.Optional:
	case d.Strict:
		return d.codedErrorf(sqlstate.UndefinedObject, a.Name, "SHOW CREATE TABLE lists them", "%s has no such constraint", d.table)
	default:
		Warn(d.s.ctx, "nothing was dropped: "+d.table+" has no such key, and other constraints are not stored")
	}
	return nil
}
