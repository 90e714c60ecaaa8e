package check

import "testing"

// TestEventsGuideDoesWhatItSays types the commands of events.md. Then it checks that the guide's
// script keeps the totals of events that are gone.
func TestEventsGuideDoesWhatItSays(t *testing.T) {
	t.Parallel()
	x := newTerminal(t, t.TempDir())
	page, all := blocks(t, "events.md")
	for _, b := range all {
		x.steps = append(x.steps, commands(b)...)
	}
	x.steps = append(x.steps,
		step{command: `sql "INSERT INTO events VALUES (NOW() - INTERVAL '9 days', 'late', 'x', 200)"`},
		step{command: `sql "REFRESH MATERIALIZED VIEW hourly WHERE hour >= NOW() - INTERVAL '10 days'"`},
		step{command: `sql "DELETE FROM events WHERE tenant = 'late'"`},
		step{command: `sql "$(cat ingest.sql)"`},
		step{command: `sql "SELECT SUM(requests) AS n FROM hourly"`, output: "n\n7\n"},
	)
	x.replaceAddresses("127.0.0.1:3283 " + page)
	x.typeIn()
}
