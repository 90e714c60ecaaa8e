package statement

import (
	"cmp"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/files/format"
	"github.com/eau2db/eau2/engine/internal/load/conform"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
)

// zoneOfFiles returns how the session writes the times of text files.
func (s *statement) zoneOfFiles() conform.Zone { return s.session.Settings().ZoneOfTexts() }

// exportPlan returns the bound plan for the rows of a COPY. The keys of its partitions come first.
func (s *statement) exportPlan(st *syntax.Copy) (plan.Node, error) {
	q := *st.Query
	if st.Format.Open != nil && st.Options.Typing == format.Typed {
		q.IsBinary = func(name string) bool {
			isNamed := func(by syntax.Ref) bool { return strings.EqualFold(by.Name, name) }
			return !slices.ContainsFunc(st.PartitionBy, isNamed)
		}
	}
	n, err := s.boundPlan(&q)
	if err == nil && st.PartitionBy != nil {
		n, err = s.byPartition(st, n)
	}
	if err == nil && (st.DateFormat != "" || st.TimestampFormat != "") {
		n, err = inTimeFormats(st, n, s.zoneOfFiles().Name)
	}
	return n, err
}

// partitionKey returns what names the directories for a column. If the file has types or the
// session a zone, times are in ISO form: all programs read that, and each time has one directory.
func (s *statement) partitionKey(st *syntax.Copy, x plan.Expr) plan.Expr {
	zone, kind := s.zoneOfFiles().Name, plan.KindOf(x).Shown()
	isTypedDate := kind == column.Date && st.Options.Typing != format.Untyped
	if isTypedDate || kind.IsTime() && zone != "" {
		return plan.WriteTimes(x, cmp.Or(zone, "UTC"), 0)
	}
	return x
}

// inTimeFormats returns n with its dates and timestamps as strings in the formats of a COPY.
// Instants are local times of a zone, unless that is "". The keys of partitions stay as they are.
func inTimeFormats(st *syntax.Copy, n plan.Node, zone string) (_ plan.Node, err error) {
	formats := map[column.TextKind]string{column.Date: st.DateFormat, column.Timestamp: st.TimestampFormat}
	p := &plan.Project{Input: n, Exprs: plan.ColumnsOf(n), Names: plan.NamesOf(n)}
	for i, x := range p.Exprs {
		pattern := formats[plan.KindOf(x).Shown()]
		switch {
		case pattern == "" || i < len(st.PartitionBy):
			continue
		case zone == "" || !plan.IsInstant(x):
		case strings.Contains(strings.ToLower(pattern), "%z"):
			x = plan.WriteTimes(x, zone, 0)
		default:
			x = plan.LocalTime(x, zone)
		}
		if p.Exprs[i], err = plan.ApplyNamed("STRFTIME", x, plan.TextConst(pattern)); err != nil {
			return nil, err
		}
	}
	return p, nil
}
