package sqltest

import (
	"database/sql"
	"database/sql/driver"
	"encoding/json"
	"fmt"
	"math"
	"math/big"
	"math/rand/v2"
	"net/netip"
	"reflect"
	"slices"
	"time"

	"github.com/eau2db/eau2/internal/types/sqltype"
)

type (
	grade    int16
	label    string
	birthday time.Time

	// mood is a number with a text.
	mood int
	// UUID has the methods that the usual packages give it.
	UUID [16]byte
	// amount passes its digits as the usual decimal packages do.
	amount struct{ digits string }
	// settings is stored as JSON, and scans only bytes.
	settings struct{ Size int }
	// civilDate has both fields and a text.
	civilDate struct{ Year, Month, Day int }
)

var moods = []string{"sad", "ok", "happy"}

func (m mood) MarshalText() ([]byte, error) { return []byte(moods[m]), nil }

func (m *mood) UnmarshalText(b []byte) error {
	*m = mood(slices.Index(moods, string(b)))
	return nil
}

func (u UUID) Value() (driver.Value, error) { return string(sqltype.AppendUUID(nil, u[:])), nil }

func (u *UUID) Scan(x any) error {
	*u, _ = sqltype.ParseUUID(x.(string))
	return nil
}

func (m amount) Value() (driver.Value, error) { return m.digits, nil }

func (m *amount) Scan(x any) error {
	n, _ := new(big.Rat).SetString(fmt.Sprint(x))
	m.digits = n.FloatString(2)
	return nil
}

func (s settings) Value() (driver.Value, error) { return json.Marshal(s) }

func (s *settings) Scan(x any) error {
	b, _ := x.([]byte)
	return json.Unmarshal(b, s)
}

func (d civilDate) MarshalText() ([]byte, error) {
	return fmt.Appendf(nil, "%04d-%02d-%02d", d.Year, d.Month, d.Day), nil
}

func (d *civilDate) UnmarshalText(b []byte) error {
	_, err := fmt.Sscanf(string(b), "%d-%d-%d", &d.Year, &d.Month, &d.Day)
	return err
}

func oneOf[T any](r *rand.Rand, all ...T) T { return all[r.IntN(len(all))] }

func randomInt[T ~int | ~int8 | ~int16 | ~int32 | ~int64 | ~uint | ~uint8 | ~uint16 | ~uint32 | ~uint64](
	r *rand.Rand,
) T {
	top := uint64(1) << (reflect.TypeFor[T]().Bits() - 1)
	return T(oneOf(r, 0, top, top-1, math.MaxUint64, r.Uint64(), r.Uint64()>>r.IntN(64)))
}

func randomFloat(r *rand.Rand) float64 {
	return oneOf(r, 0, 3, 0.1, r.NormFloat64(), r.NormFloat64()*1e30, r.Float64()/1e30)
}

func randomCents(r *rand.Rand) float64 { return float64(r.IntN(200000)-100000) / 100 }

func randomText(r *rand.Rand) string {
	return oneOf(r, "", "null", "007", `a"b\`, "it's", "ü\n\t😀", `\x41`, "[1]", " x ", "2024-01-02")
}

func random16(r *rand.Rand) (b [16]byte) {
	for i := range b {
		b[i] = byte(r.Uint32())
	}
	return b
}

func randomBytes(r *rand.Rand) []byte {
	b := random16(r)
	return oneOf(r, b[:r.IntN(17)], []byte{255, 0, 254}, []byte(randomText(r)))
}

// randomTime returns times in some zones, which are multiples of a unit.
func randomTime(unit time.Duration) func(*rand.Rand) time.Time {
	return func(r *rand.Rand) time.Time {
		t := time.Unix(r.Int64N(4e9)-1e9, oneOf(r, 0, 5e8, r.Int64N(1e9)))
		return t.Truncate(unit).In(oneOf(r, time.UTC, time.FixedZone("", 19800), time.FixedZone("", -8*3600)))
	}
}

func randomClock(r *rand.Rand) time.Duration {
	return time.Duration(r.Int64N(86400e6)) * time.Microsecond
}

func randomDuration(r *rand.Rand) time.Duration {
	return oneOf(r, randomClock(r), time.Second, randomInt[time.Duration](r)).Truncate(time.Microsecond)
}

func randomBig(r *rand.Rand) *big.Int {
	return new(big.Int).Mul(big.NewInt(randomInt[int64](r)), big.NewInt(oneOf(r, 1, r.Int64N(1e15))))
}

func randomRat(r *rand.Rand) *big.Rat { return new(big.Rat).SetFrac(randomBig(r), big.NewInt(100)) }

func randomNull[T any](value func(*rand.Rand) T) func(*rand.Rand) sql.Null[T] {
	return func(r *rand.Rand) sql.Null[T] { return oneOf(r, sql.Null[T]{}, sql.Null[T]{V: value(r), Valid: true}) }
}

// goPairs has Go types with the types of the columns that hold their random values.
var goPairs = slices.Concat(
	pairs(func(r *rand.Rand) bool { return r.IntN(2) == 0 }, "BOOLEAN"),
	pairs(randomInt[int], "BIGINT", "HUGEINT", "DECIMAL(30, 2)", "DECIMAL(20, 0)"),
	pairs(randomInt[int8], "TINYINT"),
	pairs(randomInt[grade], "SMALLINT"),
	pairs(randomInt[int32], "INTEGER", "DOUBLE", "DECIMAL(12, 2)"),
	pairs(randomInt[uint16], "INTEGER"),
	pairs(randomInt[uint32], "BIGINT"),
	pairs(randomInt[uint64], "UBIGINT", "HUGEINT", "DECIMAL(20, 0)"),
	pairs(randomFloat, "DOUBLE"),
	pairs(randomCents, "DECIMAL(10, 2)", "DECIMAL(30, 2)"),
	pairs(func(r *rand.Rand) float32 { return float32(randomFloat(r)) }, "REAL", "DOUBLE"),
	pairs(func(r *rand.Rand) float32 { return float32(randomCents(r)) }, "DECIMAL(10, 2)"),
	pairs(randomText, "TEXT", "VARCHAR(20)", "BLOB"),
	pairs(func(r *rand.Rand) label { return label(oneOf(r, moods...)) }, "mood"),
	pairs(func(r *rand.Rand) mood { return mood(r.IntN(3)) }, "mood", "TEXT", "INTEGER"),
	pairs(randomBytes, "BLOB"),
	pairs(random16, "UUID", "BLOB", "TEXT"),
	pairs(func(r *rand.Rand) UUID { return random16(r) }, "UUID", "TEXT"),
	pairs(randomTime(time.Microsecond), "TIMESTAMP", "TIMESTAMPTZ", "TEXT"),
	pairs(randomTime(time.Nanosecond), "TIMESTAMP", "TIMESTAMPTZ"),
	pairs(randomTime(24*time.Hour), "DATE"),
	pairs(func(r *rand.Rand) time.Time { return time.Time{}.Add(randomClock(r)) }, "TIME", "TIMESTAMP"),
	pairs(func(r *rand.Rand) birthday { return birthday(randomTime(24 * time.Hour)(r)) }, "DATE"),
	pairs(func(r *rand.Rand) civilDate { return civilDate{1900 + r.IntN(200), 1 + r.IntN(12), 28} }, "DATE"),
	pairs(randomDuration, "INTERVAL", "BIGINT"),
	pairs(randomClock, "TIME"),
	pairs(randomBig, "HUGEINT", "DECIMAL(38, 0)", "LONG_DIGITS"),
	pairs(randomRat, "DECIMAL(38, 2)"),
	pairs(func(r *rand.Rand) amount { return amount{randomRat(r).FloatString(2)} }, "DECIMAL(38, 2)", "TEXT"),
	pairs(func(r *rand.Rand) amount { return amount{fmt.Sprintf("%.2f", randomCents(r))} }, "DECIMAL(10, 2)"),
	pairs(func(r *rand.Rand) json.RawMessage { return []byte(oneOf(r, `{"a":[1,null]}`, `"x"`, "7")) }, "JSON", "TEXT"),
	pairs(func(r *rand.Rand) settings { return settings{r.IntN(9)} }, "JSON"),
	pairs(func(r *rand.Rand) netip.Addr { return netip.AddrFrom16(random16(r)) }, "TEXT"),
	pairs(randomNull(randomInt[int64]), "BIGINT"),
	pairs(randomNull(randomDuration), "INTERVAL"),
	pairs(randomNull(randomTime(time.Second)), "TIMESTAMP"),
	pairs(func(r *rand.Rand) any { return oneOf[any](r, nil, randomText(r)) }, "TEXT"),
	pairs(func(r *rand.Rand) map[int8][2]bool { return map[int8][2]bool{randomInt[int8](r): {true}, 9: {}} },
		"MAP(INTEGER, BOOLEAN[])"),
)
