package statement

import (
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/load"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
)

// zoneOfFiles returns how the session reads and writes the times of text files.
func (s *statement) zoneOfFiles() load.Zone {
	if rules := s.session.Settings().Dialect.Rules(); rules.SessionZones {
		return load.Zone{Name: s.planner.Zone(), Style: rules.TimeStyle}
	}
	return load.Zone{}
}

// withOffsets returns n with its instants as the local times of a zone, unless that is "". They
// have their offsets, unless a format without one will write them.
func withOffsets(n plan.Node, zone, format string) plan.Node {
	p := &plan.Project{Input: n, Exprs: plan.ColumnsOf(n), Names: plan.NamesOf(n)}
	if zone == "" || !slices.ContainsFunc(p.Exprs, plan.IsInstant) {
		return n
	}
	isLocal := format != "" && !strings.Contains(strings.ToLower(format), "%z")
	for i, x := range p.Exprs {
		if plan.IsInstant(x) && isLocal {
			p.Exprs[i] = plan.LocalTime(x, zone)
		} else if plan.IsInstant(x) {
			p.Exprs[i] = plan.WriteTimes(x, zone, 0)
		}
	}
	return p
}

// inTimeFormats returns n with its dates and timestamps as strings in the formats of a COPY. The
// columns of PARTITION_BY stay as they are.
func inTimeFormats(st *syntax.Copy, n plan.Node) (_ plan.Node, err error) {
	formats := map[column.TextKind]string{column.Date: st.DateFormat, column.Timestamp: st.TimestampFormat}
	p := &plan.Project{Input: n, Exprs: plan.ColumnsOf(n), Names: plan.NamesOf(n)}
	for i, x := range p.Exprs {
		format := formats[plan.KindOf(x).Shown()]
		if format == "" || slices.ContainsFunc(st.PartitionBy, func(by syntax.Ref) bool { return strings.EqualFold(by.Name, p.Names[i]) }) {
			continue
		}
		if p.Exprs[i], err = plan.ApplyNamed("STRFTIME", x, &plan.Const{Value: column.StringValue(format)}); err != nil {
			return nil, err
		}
	}
	return p, nil
}
