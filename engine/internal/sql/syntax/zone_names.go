package syntax

import (
	"cmp"
	"math"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/times"
)

const Utc = "UTC"

// ZoneNamed returns the name that package times has for a zone of the dialect.
func (r *Rules) ZoneNamed(name string) string { return times.ZoneNamed(name, r.OffsetsCountWest) }

// Zone returns the zone for a value of the setting TimeZone, as package times names it. It is UTC
// for "", and without the rule SessionZones.
func (r *Rules) Zone(setting string) string {
	if setting == "" || setting == Utc || !r.SessionZones {
		return Utc
	}
	return r.ZoneNamed(setting)
}

// zoneSetting returns a value for the setting TimeZone as SHOW has it. A number counts the hours
// ahead of UTC. ok is false if there is no such zone.
func zoneSetting(value string) (_ string, ok bool) {
	if hours, err := strconv.ParseFloat(value, 64); err == nil && math.Abs(hours) < 24 {
		ahead := 60 * int(math.Round(hours*60))
		value = "<" + times.Offset(ahead, false) + ">" + times.Offset(-ahead, false)
	}
	var z times.Zone
	name := Standard.Rules().ZoneNamed(value)
	if z.Choose(name) != nil {
		return "", false
	}
	if name == value || name == Utc {
		value = z.Name()
	}
	return strings.Clone(value), true
}

// hoursOfInterval returns the value of SET TIME ZONE INTERVAL '…' as a number.
func hoursOfInterval(text string) string {
	iv, ok := times.ParseInterval(text)
	if !ok || iv.Months != 0 || iv.Days != 0 {
		return text
	}
	return strconv.FormatFloat(float64(iv.Micros)/3600e6, 'f', -1, 64)
}

// ZoneAssignment returns what an assignment to TimeZone means in the dialect.
func (r *Rules) ZoneAssignment(a Assignment) (Assignment, error) {
	switch {
	case r.SessionZones && a.Warning != "":
		return a, SettingError(sqlstate.InvalidParameterValue, "%s", a.Warning)
	case !r.SessionZones && cmp.Or(a.Value, Utc) != Utc:
		a.Value, a.Warning = Utc, "TimeZone stays UTC: only the dialects postgres and duckdb have other zones"
	}
	return a, nil
}
