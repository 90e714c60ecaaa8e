package statement

import (
	"slices"
	"strings"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/load"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/sqltype"
)

// setSortKey applies CLUSTER BY. Without columns it removes the key.
func (d *definition) setSortKey(columns []syntax.Ref) error {
	d.ClusterBy = nil
	for _, ref := range columns {
		col, err := d.column(ref)
		if err != nil {
			return err
		}
		name := d.Columns[col].Name
		if slices.Contains(d.ClusterBy, name) {
			return d.codedErrorf(sqlstate.DuplicateColumn, ref, "", "CLUSTER BY has the column %s twice", name)
		} else if d.typeOf(col).IsNested() {
			return d.codedErrorf(sqlstate.FeatureNotSupported, ref, "",
				"CLUSTER BY cannot have the nested column %s", name)
		}
		d.ClusterBy = append(d.ClusterBy, name)
	}
	return nil
}

// dropFromSortKey removes a dropped column from CLUSTER BY.
func (d *definition) dropFromSortKey(name string) {
	if i := slices.Index(d.ClusterBy, name); i >= 0 {
		d.ClusterBy = slices.Concat(d.ClusterBy[:i], d.ClusterBy[i+1:])
		Warn(d.s.ctx, d.table+" is no longer clustered by "+name)
	}
}

// creatingSorted calls create, which fills a new table and then calls sortNewTable. With a key it
// does so in a transaction, whose commit sorts the rows.
func (s *statement) creatingSorted(at syntax.Ref, key []syntax.Ref, create func() (*Result, error)) (*Result, error) {
	if key == nil {
		return create()
	}
	return s.transact(at, func(*cluster.Tx) (*Result, error) { return create() })
}

// checkSortKey returns the error of sortNewTable before a table with some columns is filled.
func (s *statement) checkSortKey(table string, columns sqltype.Schema, key []syntax.Ref) error {
	if key == nil {
		return nil
	}
	d := &definition{s: s, table: table}
	for i, declared := range columns.Declarations() {
		d.Columns = append(d.Columns, cluster.Column{Field: columns.Columns[i], Declared: declared})
	}
	return d.setSortKey(key)
}

// checkSortKeyOfLoad is checkSortKey if st lists all columns. Else the last row may bring another.
func (s *statement) checkSortKeyOfLoad(st *syntax.Load, in load.Input) error {
	o := &st.Options
	if st.ClusterBy == nil || len(o.Columns) == 0 {
		return nil
	} else if o.FileColumn != "" || o.SQL.Renames() || in.With(o).Partitions != nil {
		return nil
	}
	var columns sqltype.Schema
	for _, c := range o.Columns {
		columns.Add(c.Name, sqltype.Type{Storage: c.Type})
	}
	return s.checkSortKey(st.Table.Name, columns, st.ClusterBy)
}

// sortNewTable gives the table of creatingSorted its key, unless that is nil.
func (s *statement) sortNewTable(name string, key []syntax.Ref) error {
	if key == nil {
		return nil
	}
	d, parts := &definition{s: s, table: name}, []syntax.Alteration{{Action: syntax.ClusterBy, Columns: key}}
	_, err := d.step(cluster.TxOf(s.ctx), parts, parts)
	return err
}

// changesSortKey reports whether one of some columns is in CLUSTER BY.
func changesSortKey(s cluster.Schema, cols []int) bool {
	return slices.ContainsFunc(cols, func(col int) bool { return slices.Contains(s.ClusterBy, s.Columns[col].Name) })
}

// clusterByText returns the clause of CREATE TABLE after a blank, or "".
func clusterByText(s cluster.Schema) string {
	var columns []string
	for _, name := range s.ClusterBy {
		columns = append(columns, syntax.Name(name))
	}
	if columns == nil {
		return ""
	}
	return " CLUSTER BY (" + strings.Join(columns, ", ") + ")"
}
