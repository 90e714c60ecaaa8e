package timetravel

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/eau2db/eau2/internal/sqlstate"
)

// Point is the value of AT (…). The zero value stands for the last version.
type Point struct {
	Version  string
	Time     *time.Time
	TimeText string // Time as the query has it; Iceberg and Delta parse it themselves
}

// place reports whether v comes before p, or after it. If it does neither, it is the version at p.
func (p Point) place(v Version) (before, after bool) {
	if p.Time != nil {
		return v.EndedBy(*p.Time), v.Time.After(*p.Time)
	}
	number, _ := strconv.ParseUint(p.Version, 10, 64) // no version has the number 0
	return v.Number < number, v.Number > number
}

// Timeline is a list of versions, oldest first.
type Timeline []Version

// Find returns the version at p. For a time whose version was discarded, that is the one before,
// which has EndedBy then, but only within a minute: release 0.10 has left gaps of any length.
// If there is none, the error names the neighbours. l must not be empty.
func (l Timeline) Find(p Point) (Version, error) {
	last := l[len(l)-1]
	if p == (Point{}) {
		return last, nil
	}
	var previous, found, next *Version
	for i, v := range l {
		switch before, after := p.place(v); {
		case before:
			previous = &l[i]
		case after && next == nil:
			next = &l[i]
		case after:
		case found == nil || v.Table == v.Name: // a node may have joined with a namesake
			found = &l[i]
		}
	}
	if found != nil {
		return *found, nil
	}
	inOneTable := previous != nil && next != nil && previous.TableID == next.TableID
	isThinned := inOneTable && previous.Thinned
	if isThinned && p.Time != nil && !previous.EndedBy(p.Time.Truncate(time.Minute)) {
		return *previous, nil
	}
	wanted := p.Version
	if p.Time != nil {
		wanted = "of " + FormatTime(*p.Time) + "+00"
	}
	return Version{}, sqlstate.Errorf(sqlstate.InvalidParameterValue, "%s has no version %.100s: %s",
		last.Name, wanted, describeGap(previous, next))
}

// describeGap names the versions around a gap. One of them may be nil.
func describeGap(previous, next *Version) string {
	var parts []string
	if previous != nil && previous.Until.IsZero() {
		parts = append(parts, fmt.Sprintf("version %d is the present one", previous.Number))
	} else if previous != nil {
		parts = append(parts, fmt.Sprintf("version %d ended at %s+00", previous.Number, FormatTime(previous.Until)))
	}
	if next != nil {
		parts = append(parts, fmt.Sprintf("version %d began at %s+00", next.Number, FormatTime(next.Time)))
	}
	return strings.Join(parts, ", and ")
}
