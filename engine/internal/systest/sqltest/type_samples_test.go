package sqltest

import (
	"fmt"
	"strings"
)

// sampleType is a type with values that another type would round, spell or sort differently.
type sampleType struct {
	name     string
	inDuckDB string // what TYPEOF says there, if that is not the name
	values   string // in ascending order, with " < " between them; each is a string or in parentheses
}

var sampleTypes = []sampleType{
	{"BOOLEAN", "", "(false) < (true)"},
	{"TINYINT", "", "-128 < 9 < 10 < 127"},
	{"SMALLINT", "", "-32768 < 9 < 10 < 32767"},
	{"INTEGER", "", "-2147483648 < 9 < 10 < 2147483647"},
	{"BIGINT", "", "-1 < 9 < 9223372036854775806 < 9223372036854775807"},
	{"UBIGINT", "", "9 < 10 < 18446744073709551614 < 18446744073709551615"},
	{"HUGEINT", "", "-10 < 9 < 100000000000000000000000000001 < 100000000000000000000000000002"},
	{"REAL", "FLOAT", "-1.5 < 0.1 < 9 < 16777216"},
	{"DOUBLE PRECISION", "DOUBLE", "-1.5 < 0.3 < 0.30000000000000004 < 1e100"},
	{"DECIMAL(12,2)", "", "-0.01 < 9.50 < 10.00 < 9999999999.99"},
	{"DECIMAL(18,4)", "", "-0.0001 < 9.5000 < 12345678901234.5678 < 12345678901234.5679"},
	{"DECIMAL(20,0)", "", "-10 < 9 < 12345678901234567890 < 12345678901234567891"},
	{"DECIMAL(38,18)", "", "-1 < 9.000000000000000001 < 9.000000000000000002 < 12345678901234567890.5"},
	{"NUMERIC", "DECIMAL(18,3)", "-1 < 9.5 < 10.250 < 11"},
	{"TEXT", "VARCHAR", "2024-01-01 < B < [1] < a < é"},
	{"VARCHAR(5)", "VARCHAR", `10 < 9 < a"b < é`},
	{"level", "ENUM('low', 'mid', 'high')", "low < mid < high"},
	{"UUID", "", "00000000-0000-0000-0000-000000000009 < 7fffffff-0000-4000-8000-00000000abcd < " +
		"c1d2e3f4-0000-4000-8000-00000000abcd"},
	{"BYTEA", "BLOB", "(UNHEX('00')) < (UNHEX('61')) < (UNHEX('FE01')) < (UNHEX('FF01'))"},
	{"DATE", "", "0001-01-01 < 1969-12-31 < 2024-02-29 < infinity"},
	{"TIME", "", "00:00:00 < 09:00:00 < 09:00:00.000001 < 23:59:59.5"},
	{"TIMESTAMP", "", "-infinity < 1969-12-31 23:59:59.5 < 2024-03-31 02:30:00 < 9999-12-31 23:59:59.999999"},
	{"TIMESTAMPTZ", "TIMESTAMP WITH TIME ZONE", "2024-03-31 03:00:00+02 < 2024-03-31 02:00:00+00 < infinity"},
	{"INTERVAL", "", "-1 day < 9 hours < 29 days < 1 month 00:00:00.000001"},
	{"JSON", "", `{"a":1} < {"a":2} < {"a":3}`},
	{"JSONB", "JSON", `{"a":1} < {"a":2} < {"a":3}`},
	{"SMALLINT[]", "", "(ARRAY[-1]) < (ARRAY[9]) < (ARRAY[9, 1]) < (ARRAY[10])"},
	{"STRUCT(n INTEGER, d DATE)", "", "({'n': 9, 'd': DATE '2024-02-29'}) < ({'n': 10, 'd': DATE '1969-12-31'})"},
}

// rows returns the rows of a VALUES in descending order. Each has its rank and its value.
func (s sampleType) rows() (rows []string) {
	values := strings.Split(s.values, " < ")
	for rank := len(values) - 1; rank >= 0; rank-- {
		literal := values[rank]
		if literal[0] != '(' {
			literal = "'" + literal + "'"
		}
		rows = append(rows, fmt.Sprintf("(%d, %s::%s)", rank, literal, s.name))
	}
	return rows
}

// route is a query that returns the value x of each id of the table $t.
type route struct{ name, value, from string }

var (
	plainColumn = route{"column", "x", "$t"}
	spilling    = route{"spilling", "x", `(SELECT id, x, pad, ROW_NUMBER() OVER (ORDER BY x, pad) AS n
		FROM (SELECT id, x, LPAD(CONCAT(i, id), 1000, '.') AS pad FROM $t, RANGE(250) r(i)) p) s
		WHERE n % 250 = 1`}
	onNodes = route{"three nodes", "b.x", "$t a JOIN (SELECT x, MIN(id) AS id FROM $t GROUP BY x) b USING (id)"}
)

var routes = []route{
	plainColumn,
	{"CASE", "CASE WHEN id % 2 = 0 THEN x WHEN id > 0 THEN x END", "$t"},
	{"COALESCE", "COALESCE(a.x, b.x)", "$t b LEFT JOIN (SELECT * FROM $t WHERE id = 1) a USING (id)"},
	{"GREATEST", "GREATEST(x, low)", "$t, (SELECT x AS low FROM $t WHERE id = 0) s"},
	{"UNION", "x", "(SELECT * FROM $t WHERE id > 0 UNION SELECT * FROM $t WHERE id < 2) s"},
	{"subquery", "x", "(SELECT * FROM $t LIMIT 10) s"},
	{"scalar subquery", "(SELECT MAX(b.x) FROM $t b WHERE b.id <= a.id)", "$t a"},
	{"view", "x", "$t_view"},
	{"LAG", "y", `(SELECT id, i, LAG(x) OVER (PARTITION BY id ORDER BY i) AS y FROM $t, RANGE(2) r(i)) s
		WHERE i = 1`},
	{"ARG_MAX", "ARG_MAX(x, id)", "$t GROUP BY id"},
	{"list", "l[1]", "(SELECT id, ARRAY_AGG(x) AS l FROM $t GROUP BY id) s"},
	{"struct", "(s).f", "(SELECT DISTINCT id, {'f': x} AS s FROM $t) d"},
	{"UNNEST", "y", "(SELECT id, UNNEST(LIST_VALUE(x)) AS y FROM $t) s"},
	spilling,
	onNodes,
}
