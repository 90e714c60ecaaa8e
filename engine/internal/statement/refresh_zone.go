package statement

import (
	"fmt"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/internal/sqltext"
)

// Days of different time zones overlap. So the marker of a materialized view's query has the zone
// in which its rows were computed. Views of older releases and of dumps have none.

func (q *refreshQuery) usesZone() bool {
	return q.Dialect.Rules().SessionZones && q.columns.all().has(fromZone)
}

// recordZone stores the zone in which q has just computed rows for a view.
func (s *statement) recordZone(name string, q *refreshQuery) error {
	zone := s.planner.Zone()
	if !q.usesZone() || zone == q.Stored.Zone {
		return nil
	}
	return s.editSchema(name, func(schema *cluster.Schema) {
		marker := sqltext.Marker{Version: q.Version(), Zone: zone}
		schema.Materialized.Query = marker.Mark(sqltext.Unmarked(schema.Materialized.Query))
	})
}

// matchZone binds q again, in the zone of the rows that stay in a view, if the chosen rows would
// otherwise overlap them or leave a gap.
func (s *statement) matchZone(name string, q *refreshQuery, chosenBy lineage) error {
	stored, own := q.Stored.Zone, s.planner.Zone()
	switch {
	case !q.usesZone() || stored == own:
	case stored == "":
		Warn(s.ctx, fmt.Sprintf("%s had no recorded time zone, and now has %s: "+
			"if its rows were computed in another, refresh all of them", name, own))
		return s.recordZone(name, q)
	case chosenBy.has(fromZone):
		Warn(s.ctx, fmt.Sprintf("%s is refreshed in the time zone of its other rows, %s, and not in %s", name, stored, own))
		s.planner.zone.name = stored
		return s.bindRefresh(name, q)
	default:
		Warn(s.ctx, fmt.Sprintf("%s gets rows of the time zone %s beside those of %s", name, own, stored))
	}
	return nil
}
