package oracles

import (
	"fmt"
	"math/rand/v2"
	"strconv"
	"strings"
	"time"

	"github.com/apache/arrow-go/v18/arrow"
)

// recordRows is the number of rows of the table that the recorded queries read.
const recordRows = 24

// recordColumn is a column of that table. Every source of the queries is made from these texts.
type recordColumn struct {
	name     string
	class    string         // the symbol of recordGrammar that the column can stand for
	declared string         // its type in CREATE TABLE and CAST; "" if only typed files have it
	typed    arrow.DataType // its type in Parquet and Arrow; nil if these lack the column
	cells    []string       // "" is NULL
}

// cellMaker makes the cell of a row.
type cellMaker func(r *rand.Rand, row int) string

// recordColumns returns the table for a seed.
func recordColumns(seed uint64) []recordColumn {
	r := rand.New(rand.NewPCG(seed, 0))
	var columns []recordColumn
	add := func(name, class, declared string, typed arrow.DataType, cell cellMaker) {
		cells := make([]string, recordRows)
		for row := range cells {
			cells[row] = cell(r, row)
		}
		columns = append(columns, recordColumn{name, class, declared, typed, cells})
	}
	recent, old := recentInstants(r), oldInstants(r)
	integer, text, day := arrow.PrimitiveTypes.Int64, arrow.BinaryTypes.String, arrow.FixedWidthTypes.Date32
	stamp := func(unit arrow.TimeUnit, zone string) arrow.DataType {
		return &arrow.TimestampType{Unit: unit, TimeZone: zone}
	}
	const micros = "2006-01-02 15:04:05.000000"

	add("id", "", "INT", integer, func(_ *rand.Rand, row int) string { return strconv.Itoa(row) })
	add("k", "", "INT", integer, func(_ *rand.Rand, row int) string { return strconv.Itoa(row % 3) })

	dates := spelledAs(recent, time.DateOnly)
	add("d", "date", "DATE", day, withCells(dates, ""))
	add("d_full", "date", "DATE", day, dates)
	add("d_64", "date", "DATE", arrow.FixedWidthTypes.Date64, withCells(dates, ""))
	add("d_old", "date", "DATE", day, withCells(spelledAs(old, time.DateOnly), ""))
	add("d_ends", "date", "DATE", day, withCells(dates, "", "0001-01-01", "9999-12-31"))
	add("d_inf", "date", "DATE", day, withCells(dates, "", "infinity", "-infinity"))
	add("d_null", "date", "DATE", day, cellAmong(""))
	add("d_na", "date", "DATE", nil, withCells(dates, "", "n/a"))
	add("d_odd", "date", "DATE", nil, withCells(dates, "pending", "2024-02-30", "0000-00-00"))
	add("d_slash", "date", "DATE", nil, withCells(spelledAs(recent, "2006/01/02"), ""))
	add("d_forms", "date", "DATE", nil, spelledAs(recent, time.DateOnly, "2006/01/02", "2006.01.02"))
	add("d_dmy", "date", "DATE", nil, withCells(spelledAs(recent, "02/01/2006"), "", "31/12/2023"))
	add("d_mdy", "date", "DATE", nil, withCells(spelledAs(recent, "1/2/2006"), "", "12/31/2023"))
	add("d_no_order", "date", "DATE", nil, cellAmong("01/02/2024", "02/01/2024", "03/11/2023"))
	add("d_names", "date", "DATE", nil, withCells(spelledAs(recent, "2 Jan 2006", "2.1.2006"), ""))

	stamps := spelledAs(recent, time.DateTime)
	add("ts", "timestamp", "TIMESTAMP", stamp(arrow.Microsecond, ""), withCells(stamps, ""))
	add("ts_full", "timestamp", "TIMESTAMP", stamp(arrow.Second, ""), stamps)
	add("ts_ms", "timestamp", "TIMESTAMPTZ", stamp(arrow.Millisecond, "UTC"), withCells(spelledAs(recent, "2006-01-02T15:04:05.000Z"), ""))
	add("ts_us", "timestamp", "TIMESTAMP", stamp(arrow.Microsecond, "UTC"), withCells(spelledAs(recent, micros), ""))
	add("ts_ns", "timestamp", "TIMESTAMP", stamp(arrow.Nanosecond, ""), withCells(spelledAs(recent, time.RFC3339Nano), ""))
	add("ts_zones", "timestamp", "TIMESTAMPTZ", stamp(arrow.Microsecond, "Europe/Berlin"), withCells(withOffsets(recent, 60, 120, -300, 0), ""))
	add("ts_old", "timestamp", "TIMESTAMP", stamp(arrow.Microsecond, ""), withCells(spelledAs(old, "2006-01-02 15:04:05.999999"), ""))
	add("ts_ends", "timestamp", "TIMESTAMP", stamp(arrow.Microsecond, ""), withCells(spelledAs(recent, micros), "", "0001-01-01 00:00:00.000000", "9999-12-31 23:59:59.999999"))
	add("ts_inf", "timestamp", "TIMESTAMP", stamp(arrow.Microsecond, ""), withCells(stamps, "", "infinity", "-infinity"))
	add("ts_old_ns", "timestamp", "TIMESTAMP", stamp(arrow.Nanosecond, "UTC"), spelledAs(old, "2006-01-02 15:04:05.000000000"))
	add("ts_na", "timestamp", "TIMESTAMP", nil, withCells(stamps, "", "n/a"))
	add("ts_india", "timestamp", "TIMESTAMPTZ", nil, withOffsets(recent, 330))
	add("ts_forms", "timestamp", "TIMESTAMP", nil, withCells(spelledAs(recent, time.DateTime, time.DateOnly, "2006-01-02T15:04", time.RFC3339), ""))
	add("ts_mdy", "timestamp", "TIMESTAMP", nil, withCells(spelledAs(recent, "01/02/2006 3:04 PM"), "", "12/31/2023 11:59 PM"))

	add("tm", "time", "TIME", arrow.FixedWidthTypes.Time32ms, withCells(spelledAs(recent, time.TimeOnly), ""))
	add("tm_us", "time", "TIME", arrow.FixedWidthTypes.Time64us, withCells(spelledAs(recent, "15:04:05.999999"), "", "23:59:59.999999"))
	add("tm_ns", "time", "TIME", arrow.FixedWidthTypes.Time64ns, spelledAs(recent, "15:04:05.999999999"))
	add("tm_forms", "time", "TIME", nil, withCells(spelledAs(recent, "15:04", "3:04 PM", time.TimeOnly), "", "n/a"))

	add("iv", "interval", "INTERVAL", arrow.FixedWidthTypes.Duration_us, withCells(cellAmong("1h30m", "90m", "36h", "24h", "0s", "1.5s", "720h", "-45m"), ""))
	add("iv_months", "interval", "INTERVAL", nil, withCells(cellAmong("1 month", "30 days", "1 year 2 months 3 days 04:05:06.7", "-1 day", "2 weeks"), ""))
	add("iv_forms", "interval", "INTERVAL", nil, withCells(cellAmong("1.5 hours", "01:30:00", "36:00:00", "P1DT12H", "3 04:05:06", "2 mons ago"), "", "n/a"))

	decimal := func(p, s int32) arrow.DataType { return &arrow.Decimal128Type{Precision: p, Scale: s} }
	add("price", "decimal", "DECIMAL(10, 2)", decimal(10, 2), withCells(randomDecimal(3, 2), "", "4.35", "0.00", "0.10"))
	add("rate", "decimal", "DECIMAL(9, 4)", decimal(9, 4), withCells(randomDecimal(1, 4), "", "1.0050"))
	add("total", "decimal", "DECIMAL(18, 2)", decimal(18, 2), withCells(randomDecimal(8, 2), "", "4.35"))
	add("spark", "wide", "DECIMAL(38, 18)", decimal(38, 18), withCells(randomDecimal(3, 2), "", "19.99"))
	add("fine", "wide", "DECIMAL(38, 18)", decimal(38, 18), withCells(randomDecimal(6, 18), ""))
	add("outlier", "wide", "DECIMAL(18, 2)", decimal(18, 2), withCells(randomDecimal(3, 2), "", "9999999999999999.99"))
	add("long_id", "wide", "DECIMAL(20, 0)", decimal(20, 0), withCells(cellAmong("12345678901234567890", "12345678901234567891", "7"), ""))
	add("huge", "wide", "HUGEINT", decimal(38, 0), withCells(cellAmong("9223372036854775807", "-9007199254740993", "42", "0"), ""))
	add("unsigned_id", "wide", "UBIGINT", arrow.PrimitiveTypes.Uint64, withCells(cellAmong("18446744073709551615", "9223372036854775808", "42", "0"), ""))
	add("single", "real", "REAL", arrow.PrimitiveTypes.Float32, withCells(cellAmong("0.1", "0.5", "4.35", "-2.25", "16777217", "1e-7"), ""))
	add("guid", "uuid", "UUID", recordUUID, withCells(cellAmong(recordUUIDs...), ""))
	add("bytes", "blob", "", arrow.BinaryTypes.Binary, withCells(cellAmong("abc", "\x00\x01", "\xff\xfe", "caf\xc3\xa9", "\x80"), ""))

	add("n", "int", "INT", integer, withCells(cellAmong("0", "1", "2", "7", "12", "31", "400", "-1", "-45"), ""))
	add("n_large", "large", "INT", integer, withCells(cellAmong("3", "100000", "3000000", "-800000", "4294967296"), "", "9223372036854775807"))
	add("f", "float", "FLOAT", arrow.PrimitiveTypes.Float64, withCells(cellAmong("0.5", "1.5", "-2.25", "0.1", "30.0"), ""))
	add("iso", "text", "STRING", text, withCells(spelledAs(recent, time.DateOnly, time.DateTime), "", "soon"))
	add("unit_name", "unit", "STRING", text, withCells(cellAmong("year", "month", "week", "day", "hour", "second"), ""))
	add("zone_name", "zone", "STRING", text, withCells(cellAmong("UTC", "Europe/Berlin", "America/New_York", "Asia/Kolkata"), ""))
	add("pattern", "format", "STRING", text, withCells(cellAmong("%Y-%m-%d", "%d.%m.%y", "%H:%S", "%Y"), ""))
	return columns
}

var recordUUIDs = []string{
	"00000000-0000-0000-0000-000000000000", "a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11",
	"A0EEBC99-9C0B-4EF8-BB6D-6BB9BD380A11", "7f3d2c10-0000-4000-8000-00000000002a",
	"ffffffff-ffff-ffff-ffff-ffffffffffff",
}

// recentInstants returns a few instants, so that columns share values: at the ends of months and
// years, where clocks change, and anywhere between.
func recentInstants(r *rand.Rand) []time.Time {
	instants := []time.Time{
		time.Date(2023, 12, 31, 23, 59, 59, 999_999_999, time.UTC),
		time.Date(2024, 1, 31, 0, 0, 0, 0, time.UTC),
		time.Date(2024, 2, 29, 12, 30, 0, 500_000_000, time.UTC),
		time.Date(2024, 3, 31, 1, 30, 0, 0, time.UTC),
		time.Date(2024, 3, 31, 2, 30, 0, 120_000, time.UTC),
		time.Date(2024, 10, 27, 2, 30, 0, 0, time.UTC),
		time.Date(2024, 12, 30, 0, 0, 0, 1, time.UTC),
	}
	for range 4 {
		instants = append(instants, time.Unix(1_700_000_000+r.Int64N(30_000_000), r.Int64N(1e9)).UTC())
	}
	return instants
}

// oldInstants returns instants up to the start of 1970, where division must round down.
func oldInstants(r *rand.Rand) []time.Time {
	instants := []time.Time{
		time.Date(1969, 12, 31, 23, 59, 59, 999_999_500, time.UTC),
		time.Date(1970, 1, 1, 0, 0, 0, 0, time.UTC),
		time.Date(1900, 2, 28, 6, 0, 0, 0, time.UTC),
	}
	for range 4 {
		instants = append(instants, time.Unix(-r.Int64N(600_000_000), r.Int64N(1e9)).UTC())
	}
	return instants
}

func anyOf[T any](r *rand.Rand, choices []T) T { return choices[r.IntN(len(choices))] }

func cellAmong(cells ...string) cellMaker {
	return func(r *rand.Rand, _ int) string { return anyOf(r, cells) }
}

func spelledAs(instants []time.Time, layouts ...string) cellMaker {
	return func(r *rand.Rand, _ int) string { return anyOf(r, instants).Format(anyOf(r, layouts)) }
}

// withOffsets spells instants in zones that are some minutes east of UTC.
func withOffsets(instants []time.Time, minutes ...int) cellMaker {
	return func(r *rand.Rand, _ int) string {
		zone := time.FixedZone("", 60*anyOf(r, minutes))
		return anyOf(r, instants).In(zone).Format(time.RFC3339)
	}
}

// withCells puts each special cell into two rows of a column: one of the first eight, which VALUES
// has too, and one of the last eight. The chunks between have none.
func withCells(usual cellMaker, special ...string) cellMaker {
	var first int
	return func(r *rand.Rand, row int) string {
		if row == 0 {
			first = r.IntN(9 - len(special))
		}
		if i := row%16 - first; i >= 0 && i < len(special) {
			return special[i]
		}
		return usual(r, row)
	}
}

// randomDecimal makes numbers with so many digits before and after the point.
func randomDecimal(before, after int) cellMaker {
	return func(r *rand.Rand, _ int) string {
		var digits strings.Builder
		for range before + after - 1 {
			digits.WriteByte(byte('0' + r.IntN(10)))
		}
		sign, rest := anyOf(r, []string{"", "", "", "-"}), digits.String()
		return fmt.Sprintf("%s%d%s.%s", sign, 1+r.IntN(9), rest[:before-1], rest[before-1:])
	}
}
