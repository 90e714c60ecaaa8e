package main

import (
	"context"
	"strconv"
	"strings"
	"time"
)

// timeQueries ask about the trips of a year, which come in no order.
var timeQueries = []query{
	{Name: "time_range", SQL: "SELECT COUNT(*), SUM(fare) FROM trips t WHERE started >= TIMESTAMP '2024-03-31 12:00:00' AND started < DATE '2024-05-01'"},
	{Name: "time_hours", SQL: "SELECT DATE_TRUNC('hour', started) AS h, COUNT(*) FROM trips t GROUP BY h"},
	{Name: "time_months", SQL: "SELECT DATE_TRUNC('month', started) AS m, COUNT(*), SUM(fare) FROM trips t GROUP BY m"},
	{Name: "time_median", SQL: "SELECT MEDIAN(DATE_DIFF('minute', started, ended)) FROM trips t"},
	{Name: "time_join", SQL: "SELECT rain, COUNT(*), SUM(fare) FROM trips t JOIN weather w ON CAST(started AS DATE) = w.day GROUP BY rain"},
}

// timeTables makes n trips, and the weather of their days.
func timeTables(_ context.Context, o options) ([]dataset, error) {
	first := time.Date(2024, 1, 1, 0, 0, 0, 0, time.UTC)
	trips := dataset{Table: "trips", Rows: o.rows, Columns: []field{{"started", "TIMESTAMP"}, {"ended", "TIMESTAMP"}, {"fare", "INTEGER"}}}
	err := trips.generate(o.data, "trips", 7, func(_ int, r *random) rowWriter {
		return func(b []byte) []byte {
			start := first.Add(time.Duration(r.below(366*86400)) * time.Second)
			for _, t := range []time.Time{start, start.Add(time.Duration(r.below(7200)) * time.Second)} {
				b = append(t.AppendFormat(b, time.RFC3339), ',')
			}
			return strconv.AppendInt(b, int64(r.below(100)), 10)
		}
	})
	if err != nil {
		return nil, err
	}
	weather := dataset{Table: "weather", Rows: 366, Columns: []field{{"day", "DATE"}, {"rain", "INTEGER"}}}
	err = weather.generate(o.data, "weather", 8, func(day int, r *random) rowWriter {
		return func(b []byte) []byte {
			b = append(first.AddDate(0, 0, day).AppendFormat(b, time.DateOnly), ',')
			day++
			return strconv.AppendInt(b, int64(r.below(5)), 10)
		}
	})
	return []dataset{trips, weather}, err
}

// instantText returns a time as all systems should write it: a fraction does not end with a zero,
// and a midnight is its date.
func instantText(s string) string {
	if strings.Contains(s, ".") {
		s = strings.TrimSuffix(strings.TrimRight(s, "0"), ".")
	}
	return strings.TrimSuffix(s, " 00:00:00")
}
