package statement

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

// zoneSeparator stands between the interval and the zone in Schema.Retain. Older nodes and clients
// would lose a separate field, and rows would then expire too early. They keep this text, and since
// it is no interval to them, they delete nothing.
const zoneSeparator = " in zone "

// retention has the options retain, retain_by and retain_zone of a table.
type retention struct {
	age    string // "" if the table keeps all rows
	column string
	zone   string       // "" is UTC
	kind   sqltype.Kind // the kind of the column
}

// retentionOf returns the options in s, which may be nil.
func retentionOf(s *cluster.Schema) (r retention) {
	if s == nil || s.Retain == "" && s.RetainBy == "" {
		return r
	}
	r.column = s.RetainBy
	r.age, r.zone, _ = strings.Cut(s.Retain, zoneSeparator)
	if col := slices.IndexFunc(s.Columns, func(c cluster.Column) bool { return c.Name == r.column }); col >= 0 {
		r.kind = s.Columns[col].Declared.Kind
	}
	return r
}

func (r retention) storeIn(s *cluster.Schema) {
	s.Retain, s.RetainBy = r.age, r.column
	if r.zone != "" && !times.IsUTC(r.zone) {
		s.Retain += zoneSeparator + r.zone
	}
}

// String returns the options as SQL.
func (r retention) String() string {
	text := "retain = " + syntax.QuoteString(r.age) + ", retain_by = " + syntax.Name(r.column)
	if r.zone != "" {
		text += ", retain_zone = " + syntax.QuoteString(r.zone)
	}
	return text
}

// columnZone returns the zone in which the column is read.
func (r retention) columnZone() string {
	if r.zone == "" || r.kind.IsInstant() {
		return "UTC"
	}
	return r.zone
}

// setRetention applies one of the three options.
func (d *definition) setRetention(a syntax.Alteration) error {
	r := retentionOf(&d.Schema)
	switch {
	case a.Name.Name == "retain_zone":
		if err := new(times.Zone).Choose(a.Text); err != nil && a.Text != "" {
			return d.errorf(a.Name, "", "%v", err)
		}
		r.zone = a.Text
	case a.Text == "":
		r = retention{}
	case a.Name.Name == "retain":
		if strings.Contains(a.Text, zoneSeparator) {
			return errRetain(a.Text)
		}
		r.age = a.Text
	default:
		col, err := d.column(syntax.Ref{Name: a.Text, Pos: a.Name.Pos})
		if err != nil {
			return err
		}
		r.column = d.Columns[col].Name
	}
	r.storeIn(&d.Schema)
	return nil
}

func errRetain(text string) error {
	return fmt.Errorf("retain is a positive interval such as '30 days', not %s", syntax.QuoteString(text))
}

// finishRetention returns an error if some applied parts have left the options incomplete or
// wrong. If they have set the retention without a zone, it chooses one.
func (d *definition) finishRetention(parts []syntax.Alteration) error {
	r := retentionOf(&d.Schema)
	if r == (retention{}) {
		return nil
	}
	col := d.find(r.column)
	age, ok := times.ParseInterval(r.age)
	isPositive := age != times.Interval{} && age.Months >= 0 && age.Days >= 0 && age.Micros >= 0
	switch {
	case r.age == "" || col < 0:
		return errors.New("retention needs both options, as in (retain = '30 days', retain_by = ts)")
	case !ok || !strings.ContainsFunc(r.age, unicode.IsLetter) || !isPositive:
		return errRetain(r.age)
	case !d.typeOf(col).Of.IsTime():
		return fmt.Errorf("retain_by needs a DATE or a TIMESTAMP, and %s is %s", r.column, d.typeOf(col).Seen().Brief())
	}
	sets := func(option string) bool {
		return slices.ContainsFunc(parts, func(a syntax.Alteration) bool {
			return a.Action == syntax.SetOption && a.Name.Name == option
		})
	}
	retypes := parts[0].Action == syntax.SetType && d.find(parts[0].Name.Name) == col
	isNew := sets("retain") || sets("retain_by") || retypes
	if isNew && !sets("retain_zone") && r.zone == "" && !r.kind.IsInstant() {
		d.chooseRetentionZone(r)
	}
	return nil
}

// chooseRetentionZone gives a table the zone of the session, if that is behind UTC. A zone ahead of
// UTC must be asked for, because it would delete the fresh rows of writers that have set no zone.
func (d *definition) chooseRetentionZone(r retention) {
	switch zone := d.s.planner.Zone(); {
	case isBehind("UTC", zone):
		d.s.warnOfZone(d.table, r, "late")
	case isBehind(zone, "UTC"):
		r.zone = zone
		r.storeIn(&d.Schema)
	}
}

// isBehind reports whether the clocks of a zone are behind those of another, in summer or winter.
func isBehind(zone, other string) bool {
	var a, b times.Zone
	if zone == other || a.Choose(zone) != nil || b.Choose(other) != nil {
		return false
	}
	const season = 91 * times.DayMicros
	now := time.Now().UnixMicro()
	for at := now; at < now+4*season; at += season {
		if a.Ahead(at) < b.Ahead(at) {
			return true
		}
	}
	return false
}

// warnOfEarlyExpiry warns if the local times that s writes to a table look older than they are.
func (s *statement) warnOfEarlyExpiry(table string, schema *cluster.Schema) {
	if r := retentionOf(schema); r.age != "" && !r.kind.IsInstant() && isBehind(s.planner.Zone(), r.columnZone()) {
		s.warnOfZone(table, r, "early")
	}
}

func (s *statement) warnOfZone(table string, r retention, when string) {
	Warn(s.ctx, fmt.Sprintf("the retention of %s reads %s in %s, so it deletes local times of this session too %s: "+
		"ALTER TABLE %s SET (retain_zone = %s) corrects that",
		table, r.column, r.columnZone(), when, syntax.Name(table), syntax.QuoteString(s.planner.Zone())))
}

// warnOfLostRetention warns if a table is about to be replaced by one that lacks its retention, or
// the zone of that. next may be nil.
func (c *Core) warnOfLostRetention(ctx context.Context, table string, next *cluster.Schema) {
	before, after := retentionOf(c.Node.SnapshotOf(ctx).LoggedSchema(table)), retentionOf(next)
	const format = "%s loses its %s: ALTER TABLE %s SET (%s) sets it again"
	switch {
	case before.age == "":
	case after.age == "":
		Warn(ctx, fmt.Sprintf(format, table, "retention", syntax.Name(table), before))
	case before.zone != "" && after.zone == "" && !after.kind.IsInstant():
		option := "retain_zone = " + syntax.QuoteString(before.zone)
		Warn(ctx, fmt.Sprintf(format, table, "retention's zone", syntax.Name(table), option))
	}
}
