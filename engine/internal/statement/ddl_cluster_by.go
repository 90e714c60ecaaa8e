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
