package statement

import (
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql"
)

// inTimeFormats returns n with its dates and timestamps as strings in the formats of a COPY. The
// columns of PARTITION_BY stay as they are.
func inTimeFormats(st *sql.Copy, n plan.Node) (_ plan.Node, err error) {
	formats := map[column.TextKind]string{column.Date: st.DateFormat, column.Timestamp: st.TimestampFormat}
	p := &plan.Project{Input: n, Exprs: plan.ColumnsOf(n), Names: plan.NamesOf(n)}
	for i, x := range p.Exprs {
		format := formats[plan.KindOf(x).Shown()]
		if format == "" || slices.ContainsFunc(st.PartitionBy, func(by sql.Ref) bool { return strings.EqualFold(by.Name, p.Names[i]) }) {
			continue
		}
		if p.Exprs[i], err = plan.ApplyNamed("STRFTIME", x, &plan.Const{Value: column.StringValue(format)}); err != nil {
			return nil, err
		}
	}
	return p, nil
}
