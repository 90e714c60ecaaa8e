package sqltest

import "testing"

func TestStrptimeKeepsTheTimeOfDay(t *testing.T) {
	expectEverywhere(t, "duckdb", `
		SELECT HOUR(STRPTIME('2020 ' || s, '%Y %H %p')) FROM UNNEST(['4 PM', '12 AM', '12 PM', '16 PM']) t(s) => 16; 0; 12; 16
		SELECT STRPTIME('2020 7:5', '%Y %-H:%-M'), STRPTIME('3.2. 12', '%-d.%-m. %I') => 2020-01-01 07:05:00 1900-02-03 12:00:00
		SELECT STRPTIME('7:5', '%-H:%-M'), TRY_STRPTIME('7', ['%Y-%m', '%H']) => 1900-01-01 07:05:00 1900-01-01 07:00:00
		SELECT STRPTIME('7', f) FROM UNNEST(['%H', '%-d']) t(f) => 1900-01-01 07:00:00; 1900-01-07 00:00:00
		SELECT HOUR(STRPTIME('10+02', '%H%z')), TRY_STRPTIME('x', '%H') => 8 NULL
		SELECT STRPTIME('x', '%H') => error: does not have the format`)
}
