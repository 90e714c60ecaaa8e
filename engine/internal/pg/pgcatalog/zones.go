package pgcatalog

import (
	"io/fs"
	"os"
	"sync"
	"time"

	"github.com/eau2db/eau2/internal/types/times"
)

// zones returns UTC and the time zones that the machine has. Go cannot list those that it embeds.
var zones = sync.OnceValue(func() []*time.Location {
	all := []*time.Location{time.UTC}
	_ = fs.WalkDir(os.DirFS("/usr/share/zoneinfo"), ".", func(name string, _ fs.DirEntry, _ error) error {
		if name[0] < 'A' || name[0] > 'Z' || name == "UTC" { // such as the copies in posix/
			return nil
		}
		if zone, err := time.LoadLocation(name); err == nil {
			all = append(all, zone)
		}
		return nil
	})
	return all
})

// presentZones returns the rows of pg_timezone_names.
func presentZones() (rows []row) {
	for _, zone := range zones() {
		now := time.Now().In(zone)
		abbreviation, seconds := now.Zone()
		rows = append(rows, record{"name": zone.String(), "abbrev": abbreviation, "is_dst": now.IsDST(),
			"utc_offset": times.Interval{Micros: int64(seconds) * 1e6}.String()})
	}
	return rows
}
