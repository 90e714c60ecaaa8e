package times

import (
	"fmt"
	"math"
	"strings"
	"sync"
	"time"
)

var zones sync.Map // *time.Location by name

func findZone(name string) (*time.Location, error) {
	if z, ok := zones.Load(name); ok {
		return z.(*time.Location), nil
	}
	var z *time.Location
	switch {
	case IsUTC(name):
		z = time.UTC
	case strings.HasPrefix(name, "+") || strings.HasPrefix(name, "-"):
		p := parser{s: name}
		ahead := p.zone()
		if !p.bad && p.s == "" {
			z = time.FixedZone("", ahead)
		}
	case name != "" && len(name) <= 64 && !strings.HasPrefix(strings.ToLower(name), "local") && !strings.Contains(name, ".") && !strings.Contains(name, "//"):
		// The local zone would differ between nodes, and the other paths to a zone file are endless.
		if z, _ = time.LoadLocation(name); z == nil {
			if other := capitalized(name); other != name {
				if z, err := findZone(other); err == nil {
					return z, nil
				}
			}
		}
	}
	if z == nil {
		return nil, fmt.Errorf("unknown time zone '%.64s'; zones are written as 'Europe/Berlin', 'UTC' or '+02:00'", name)
	}
	zones.Store(strings.Clone(name), z)
	return z, nil
}

// IsUTC reports whether a name of a zone stands for UTC.
func IsUTC(name string) bool {
	switch strings.ToUpper(name) {
	case "UTC", "GMT", "Z", "ETC/UTC", "+00:00":
		return true
	}
	return false
}

// Zone finds the offsets of times that are mostly in the same zone and period.
type Zone struct {
	name     string
	location *time.Location
	last     period
	known    *[256][2]period // see periodOf
	lookups  int
}

// SessionZone returns the zone of a session, whose name SET has checked. It is nil for UTC.
func SessionZone(name string) *Zone {
	if name == "" || IsUTC(name) {
		return nil
	}
	z := new(Zone)
	if z.Choose(name) != nil {
		return nil
	}
	return z
}

// Choose makes z the zone with a name such as Europe/Berlin, or with an offset such as +02:00.
func (z *Zone) Choose(name string) (err error) {
	if z.location == nil || name != z.name {
		*z = Zone{name: strings.Clone(name)}
		z.location, err = findZone(name)
	}
	return err
}

// Ahead returns the UTC offset of the zone, in microseconds, at an instant.
func (z *Zone) Ahead(micros int64) int64 {
	if !z.last.has(micros) {
		z.last = z.periodOf(micros)
	}
	return z.last.ahead
}

// period is a time during which a zone has one offset, in microseconds.
type period struct{ from, to, ahead int64 }

func (p period) has(micros int64) bool { return micros >= p.from && micros < p.to }

// periodOf looks a period up. A zone that is asked for many keeps two for each 102 days.
func (z *Zone) periodOf(micros int64) period {
	const many = 16
	z.lookups++
	if z.lookups == many {
		z.known = new([256][2]period)
	}
	var none [2]period
	near := &none
	if z.known != nil {
		near = &z.known[uint8(micros>>43)]
	}
	for _, p := range near {
		if p.has(micros) {
			return p
		}
	}
	t := time.UnixMicro(micros).In(z.location)
	_, sec := t.Zone()
	from, to := t.ZoneBounds()
	p := period{from.UnixMicro(), to.UnixMicro(), int64(sec) * 1e6}
	if to.IsZero() {
		p.to = math.MaxInt64
	}
	near[0], near[1] = p, near[0]
	return p
}

// Instant returns the instant at which clocks in the zone show a time. As in PostgreSQL, a time
// that occurs twice is the later one, and one that is skipped has the offset from before.
func (z *Zone) Instant(shown int64) int64 {
	if after := z.Ahead(shown + DayMicros); z.Ahead(shown-after) == after {
		return shown - after
	}
	return shown - z.Ahead(shown-DayMicros)
}

// capitalized returns europe/berlin as Europe/Berlin.
func capitalized(name string) string {
	b := []byte(strings.ToLower(name))
	for i, c := range b {
		if c >= 'a' && c <= 'z' && (i == 0 || !isLetter(b[i-1])) {
			b[i] -= 'a' - 'A'
		}
	}
	return string(b)
}

func isLetter(c byte) bool { return c|0x20-'a' < 26 }

// abbreviations has the minutes that some zones are ahead of UTC. CST and BST are those of
// PostgreSQL; IST has too many meanings.
var abbreviations = map[string]int{
	"HST": -600, "AKST": -540, "AKDT": -480, "PST": -480, "PDT": -420, "MST": -420, "MDT": -360, "CST": -360, "CDT": -300, "EST": -300, "EDT": -240,
	"BRT": -180, "WET": 0, "WEST": 60, "BST": 60, "CET": 60, "CEST": 120, "MEZ": 60, "MESZ": 120, "EET": 120, "EEST": 180, "SAST": 120, "MSK": 180,
	"HKT": 480, "SGT": 480, "AWST": 480, "JST": 540, "KST": 540, "ACST": 570, "ACDT": 630, "AEST": 600, "AEDT": 660, "NZST": 720, "NZDT": 780,
}

// ZoneName returns the name with which s begins, such as CET or America/Port-au-Prince.
func ZoneName(s string) string {
	n, place := 0, false
	for ; n < len(s) && (isLetter(s[n]) || n > 0 && s[n] == '/' || place && strings.IndexByte("_-+0123456789", s[n]) >= 0); n++ {
		place = place || s[n] == '/'
	}
	return s[:n]
}

// InZone returns the instant, in seconds, at which clocks show a time in the zone with a ZoneName.
func InZone(shown int64, name string) (sec int64, ok bool) {
	p := parser{s: name}
	p.anyZone()
	return p.instant(shown), !p.bad && p.s == ""
}

func (p *parser) instant(shown int64) int64 {
	if p.place == nil {
		return shown - int64(p.ahead)
	}
	z := Zone{location: p.place}
	return z.Instant(shown*1e6) / 1e6
}

// anyZone is zone, but also takes the name of a place, whose offset depends on the date.
func (p *parser) anyZone() {
	p.blanks()
	if name := ZoneName(p.s); strings.Contains(name, "/") {
		p.place, _ = findZone(name)
		p.s = p.s[len(name):]
		p.zoned = true
		p.need(p.place != nil)
	} else {
		p.ahead = p.zone()
	}
}

// zone reads what may follow a time of day, and returns how many seconds it is ahead of UTC.
func (p *parser) zone() (ahead int) {
	p.blanks()
	if p.s == "" {
		return 0
	}
	before := len(p.s)
	named := p.eatWord("z") || p.eatWord("utc") || p.eatWord("gmt")
	if west := p.eat('-'); west || p.eat('+') {
		hours, minutes := p.number(1, 2), 0
		if p.eat(':') || p.atDigit() {
			minutes = p.number(1, 2)
		}
		p.need(hours < 24 && minutes < 60)
		ahead = hours*3600 + minutes*60
		if p.eat(':') { // offsets of local mean time have seconds
			seconds := p.number(2, 2)
			p.need(seconds < 60)
			ahead += seconds
		}
		if west {
			ahead = -ahead
		}
		if p.blanks() && !named && len(p.s) <= 5 { // Go adds the zone's name: +0100 CET
			p.s = strings.TrimLeft(p.s, "ABCDEFGHIJKLMNOPQRSTUVWXYZ")
		}
		if p.eatAny("([") { // JavaScript and Java add the name in brackets
			p.s = p.s[strings.IndexAny(p.s, ")]")+1:]
		}
	} else if name := ZoneName(p.s); !named && name != "" {
		if minutes, ok := abbreviations[name]; ok {
			ahead, p.s = 60*minutes, p.s[len(name):]
		}
	}
	p.eatWord("[UTC]")
	p.zoned = p.zoned || len(p.s) < before
	p.blanks()
	return ahead
}
