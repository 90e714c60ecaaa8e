package statement

import (
	"slices"
	"strings"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqlstate"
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
