package clients

import (
	"database/sql"
	"errors"
	"flag"
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	_ "github.com/eau2db/eau2/engine/driver"
)

var (
	randomQueries = flag.Int("queries", 2000, "number of random queries beside PostgreSQL")
	randomSeed    = flag.Uint64("seed", 1, "seed of the random queries and their tables")
)

// grammar has the forms of each type of expression, in which {x} is an expression of the type x.
// The types are bigint (i), numeric (n), double precision (f), text (s), boolean (b), date (d),
// timestamp (t) and interval (v). The last digits of an approximate number (a) may differ, so
// nothing compares, rounds or prints it. Capital letters are aggregates.
var grammar = map[string][]string{
	"i": {"({i} + {i})", "({i} - {i})", "({i} * {i})", "({i} / nullif({i}, 0))", "({i} % nullif({i}, 0))", "({i} / 2)", "({i} / -3)", "({i} / {i})",
		"mod({i}, 3)", "(- {i})", "abs({i})", "{n}::bigint", "{f}::bigint", "{b}::int", "{i}::smallint", "length({s})", "ascii({s})", "strpos({s}, {s})",
		"position({s} in {s})", "({d} - {d})", "({i}::bigint + '3')", "coalesce({i}, '4')", "({i} & {i})", "{i}::text::bigint", "octet_length({s})",
		"(case when {s} ~ '^[0-9]+$' then 1 end)", "(case when s ~ '^[0-9]+$' then s::bigint end)", "(select max(i) from u)",
		"(select count(*) from u where u.i < x.i)", "(case {i} when '1' then {i} when 2 then '5' end)"},
	"n": {"({n} + {n})", "({n} - {i})", "({n} * {n})", "({i} * 1.1)", "({n} % nullif({n}, 0))", "round({n})", "round({n}, 1)", "round({i}, 2)", "round({n}, -1)",
		"trunc({n})", "trunc({n}, 1)", "floor({n})", "ceil({n})", "abs({n})", "sign({n})", "(- {n})", "{i}::numeric", "{n}::numeric(9, 1)", "{f}::numeric(12, 2)",
		"({n} + '0.25')", "extract(year from {d})", "extract(month from {t})", "extract(dow from {d})", "extract(doy from {d})", "extract(week from {d})",
		"extract(quarter from {t})", "extract(isodow from {d})", "extract(hour from {t})", "extract(second from {t})", "extract(milliseconds from {t})",
		"extract(day from {v})", "extract(hour from {v})", "{n}::text::numeric"},
	"f": {"({f} + {f})", "({f} - {i})", "({f} * {f})", "({f} / 4)", "round({f})", "trunc({f})", "floor({f})", "ceil({f})", "floor({i})", "abs({f})",
		"sign({f})", "{i}::float8", "{n}::float8", "({f} * '2')", "{f}::text::float8", "date_part('day', {t})"},
	"a": {"{n}", "{f}", "({n} / nullif({n}, 0))", "({i} / 3.0)", "({n} / {i})", "({f} / {f})", "({n} / 7)", "sqrt(abs({a}))", "sqrt({f})", "ln(abs({f}) + 1)",
		"log(abs({f}) + 1)", "ln({n})", "power({f}, 2)", "({i} ^ 2)", "exp({f} / 1e9)", "({a} * {a})", "(round({i}) / 2)", "extract(epoch from {t})",
		"extract(epoch from {v})", "(extract(year from {d}) / 7)"},
	"s": {"({s} || {s})", "({s} || {i})", "({s} || {b})", "({s} || {d})", "({s} || {t})", "concat({s}, {i}, {b})", "concat_ws('-', {s}, f, n)", "upper({s})",
		"lower({s})", "initcap({s})", "substring({s}, {k})", "substr({s}, {k}, abs({k}))", "substring({s} from {k} for {k})", "left({s}, {k})", "right({s}, {k})",
		"trim({s})", "trim(both 'ab' from {s})", "ltrim({s}, {s})", "rtrim({s}, 'b ')", "replace({s}, {s}, {s})", "reverse({s})", "repeat({s}, {k})",
		"lpad({s}, {k}, {s} || '.')", "rpad({s}, {k})", "split_part({s}, 'a', 2)", "md5({s})", "regexp_replace({s}, '[ab]', '-')", "regexp_replace({s}, 'a', '', 'g')",
		"{i}::text", "n::text", "round({n}, 2)::text", "(n * 1.50)::text", "f::text", "{b}::text", "{d}::text", "{t}::text", "greatest({v}, interval '1 day')::text", "{s}::varchar(2)",
		"to_char({t}, 'YYYY-MM-DD HH24:MI')"},
	"b": {"({i} < {i})", "({i} = {n})", "({n} >= {n})", "({f} > {i})", "({s} < {s})", "({s} = {s})", "({d} <= {d})", "({t} > {d})", "({t} = {t})", "({b} < {b})",
		"({v} > {v})", "({b} and {b})", "({b} or {b})", "(not {b})", "({i} is null)", "({b} is not true)", "({s} is distinct from {s})", "({i} = '1')", "({b} = 't')",
		"({b} <> 'off')", "({n} < '1.5')", "({d} > '2024-01-31')", "({d} = '2024-02-29 10:00')", "({t} <= '2024-02-29')", "({i} in ('1', 2, null))",
		"({i} not in ({i}, '3'))", "({i} between '0' and {i})", "({s} like 'a%')", "({s} like '%\\_%')", "({s} ilike '_B%')", "({s} like {s})", "({s} not like '%!%%' escape '!')",
		"({s} ~ 'a.')", "({s} ~* '^A')", "starts_with({s}, {s})", "{b}::text::boolean", "{k}::boolean", "({i} in (select i from u))",
		"({n} not in (select n from u where n > 0))", "exists (select 1 from u where u.s = x.s)", "({i} > all (select i from u where u.b))", "({i} = any (array[1, 2]))"},
	"d": {"({d} + {k})", "({d} - {k})", "{t}::date", "{d}::text::date", "make_date(2024, 2, 28)"},
	"t": {"({t} + {v})", "({t} - interval '1 month')", "({d} + interval '1 day')", "({d} - {v})", "{d}::timestamp", "date_trunc('month', {t})",
		"date_trunc('week', {t})", "date_trunc('hour', {t})", "date_trunc('year', {d})::timestamp", "{t}::text::timestamp"},
	"v": {"({t} - {t})", "({v} + {v})", "({v} * 2)", "(- {v})"},
	"A": {"count(*)", "count({s})", "count(distinct {i})", "sum({i})", "sum({n})", "sum({f})", "avg({i})", "avg({n})", "min({s})", "max({d})", "min({t})", "max({n})",
		"sum(i) / count(*)", "sum(case when {b} then 1 else 0 end) / 2", "bool_and({b})", "bool_or({b})", "stddev({i})", "var_pop({n})", "variance({f})",
		"sum({i}) filter (where {b})", "string_agg({s}, ',' order by {i} {o}, x.id)", "round(avg(i))", "round(avg({i}), 2)::text", "sum(i)::text",
		"percentile_cont(0.5) within group (order by {f})", "max({v})", "sum(distinct {i})"},
	"W": {"rank()", "dense_rank()", "count({i})", "sum({i})", "sum({n})", "avg({i})", "min({s})", "max({t})", "percent_rank()", "cume_dist()"},
	"R": {"row_number()", "lag({i})", "lead({s}, 2)", "lag({n}, 1, 0)", "first_value({d})", "last_value({f})", "ntile(3)", "sum({i})"},
	"x": {"{i}", "{i}", "{n}", "{s}", "{b}", "{d}", "{t}", "{f}"},
	"y": {"{x}", "{x}", "{x}", "{x}", "{a}", "{v}"},
	"o": {"", "desc", "asc nulls first", "desc nulls last"},
	"k": {"-2", "-1", "0", "1", "2", "3", "5"},
	"j": {"join", "left join", "right join", "full join"},
	"u": {"union", "union all", "intersect", "except", "except all"},
	"q": {"select {y} from t x order by id", "select {y}, {y} from t x order by id", "select id, {y} as Y from t x where {b} order by id",
		"select id from t x order by {x} {o}, id limit 7", "select distinct {x} from t x order by 1 {o}",
		"select {A}, {A} from t x where {b}", "select {x} as k, {A} from t x group by 1 order by 1 {o}",
		"select b, d from t x group by b, d having count(*) > 1 order by sum({i}) {o}, b, d limit 3",
		"select {W} over (partition by {b} order by {x} {o}) from t x order by id", "select {R} over (order by {x} {o}, id rows 2 preceding) from t x order by id",
		"select sum(i) over (order by i {o} range between 2 preceding and 1 following) / 4 from t x order by id",
		"select x.id, y.c from t x {j} (select {i} as c from u x) y on {i} = y.c order by 1 {o}, 2 {o}",
		"select {i} from t x {u} select {n} from u x order by 1 {o}", "select {s} from t x {u} select {s} from u x order by 1 {o}",
		"with c as (select b, sum({i}::bigint) as total from t x group by b union all select null, 7) select total / 4 from c order by total {o}",
		"select distinct on (b) b, id from t x order by b {o}, {x} {o}, id", "select b, d, sum(i) from t group by rollup (b, d) order by 1, 2 {o}, 3"},
}

// literals has the values of each type, for columns and constants.
var literals = map[string][]string{
	"i": {"0", "1", "2", "3", "-1", "-7", "10", "255", "40000"},
	"n": {"0.00", "0.50", "1.50", "2.50", "-2.50", "1.05", "-0.01", "4.35", "199.99"},
	"f": {"0", "0.5", "1.5", "2.5", "-2.5", "3", "-0.125", "1024.25"},
	"s": {"''", "'a'", "'ab'", "'Ab c'", "' b '", "'a_b'", "'50%'", "'12'", "'éa'", "'it''s'", `'a\b'`, "'banana'"},
	"b": {"true", "false"},
	"d": {"'2024-01-31'", "'2024-02-29'", "'2023-01-01'", "'2021-01-03'", "'1969-12-31'"},
	"t": {"'2024-02-29 00:00:00'", "'2024-01-31 23:59:59.5'", "'2023-12-31 10:30:15.123456'", "'1969-07-20 20:17:40'"},
	"v": {"'1 day'", "'90 minutes'", "'2 days 03:00:00.25'"},
}

var typeOfLiteral = map[string]string{"f": "::float8", "s": "::text", "d": "::date", "t": "::timestamp", "v": "::interval"}

var placeholder = regexp.MustCompile(`\{.\}`)

type generator struct{ *rand.Rand }

func (g generator) pick(list ...string) string { return list[g.IntN(len(list))] }

// expand returns random SQL of a type, in which expressions are nested up to a depth.
func (g generator) expand(typ string, depth int) string {
	form := g.pick(grammar[typ]...)
	switch values := literals[typ]; {
	case values == nil && typ == "a" && depth <= 0:
		form = "{f}"
	case values == nil:
	case depth > 0 && g.IntN(8) == 0:
		form = strings.ReplaceAll(g.pick("coalesce(@, @)", "nullif(@, @)", "greatest(@, @)", "least(@, @, @)", "(case when {b} then @ else @ end)"), "@", "{"+typ+"}")
		depth--
	case depth > 0 && g.IntN(5) > 0:
		depth--
	case g.IntN(4) > 0 && typ != "v":
		return "x." + typ
	default:
		return "(" + g.pick(values...) + typeOfLiteral[typ] + ")"
	}
	if typ == "a" {
		depth--
	}
	return placeholder.ReplaceAllStringFunc(form, func(p string) string { return g.expand(p[1:2], depth) })
}

// table returns the statements that make a table with random rows.
func (g generator) table(name string, rows int) []string {
	var all []string
	for id := range rows {
		row := []string{strconv.Itoa(id)}
		for _, typ := range "infsbdt" {
			row = append(row, g.pick(append([]string{"null", "null"}, literals[string(typ)]...)...))
		}
		all = append(all, "("+strings.Join(row, ", ")+")")
	}
	return []string{"create temp table " + name + " (id bigint, i bigint, n numeric(8, 2), f float8, s text, b boolean, d date, t timestamp)",
		"insert into " + name + " values " + strings.Join(all, ", ")}
}

// TestRandomQueriesBesidePostgres compares the names and values of results, and the codes of
// errors. EAU2_POSTGRES is the address of a PostgreSQL database with the collation C.
func TestRandomQueriesBesidePostgres(t *testing.T) {
	address := os.Getenv("EAU2_POSTGRES")
	if address == "" {
		t.Skip("EAU2_POSTGRES is not set")
	}
	pg, err := pgconn.Connect(t.Context(), address)
	if err != nil {
		t.Fatal(err)
	}
	defer pg.Close(t.Context())
	db, err := sql.Open("eau2", "dialect=postgres")
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	g := generator{rand.New(rand.NewPCG(*randomSeed, 0))}
	for _, st := range slices.Concat(g.table("t", 24), g.table("u", 9)) {
		_, err := db.Exec(strings.Replace(st, " temp", "", 1))
		if err = errors.Join(err, pg.Exec(t.Context(), st).Close()); err != nil {
			t.Fatal(st, err)
		}
	}
	outcomes := map[string]int{}
	for range *randomQueries {
		q := g.expand("q", 1+g.IntN(3))
		want := pg.ExecParams(t.Context(), q, nil, nil, nil, nil).Read()
		names, rows, err := ask(db, q)
		outcome, detail := judge(want, names, rows, err)
		outcomes[outcome]++
		if outcome == "different" {
			t.Errorf("%s\n%s", q, detail)
		} else if detail != "" && testing.Verbose() {
			t.Logf("%s: %s\n%s", outcome, q, detail)
		}
	}
	t.Log(outcomes)
}

func ask(db *sql.DB, q string) (names []string, all [][]any, err error) {
	rows, err := db.Query(q)
	if err != nil {
		return nil, nil, err
	}
	defer rows.Close()
	names, _ = rows.Columns()
	for rows.Next() {
		row, to := make([]any, len(names)), make([]any, len(names))
		for i := range row {
			to[i] = &row[i]
		}
		if err := rows.Scan(to...); err != nil {
			return nil, nil, err
		}
		all = append(all, row)
	}
	return names, all, rows.Err()
}

// codeOf returns the first SQLSTATE in the chain of err.
func codeOf(err error) string {
	for ; err != nil; err = errors.Unwrap(err) {
		if e, ok := err.(interface{ SQLState() string }); ok && e.SQLState() != "" {
			return e.SQLState()
		}
	}
	return ""
}

// judge compares an answer with that of PostgreSQL. Neither says for which rows it computes an
// expression, so only one of them may meet a bad value.
func judge(want *pgconn.Result, names []string, rows [][]any, err error) (outcome, detail string) {
	theirs, ours := codeOf(want.Err), codeOf(err)
	detail = fmt.Sprintf("error %v, want %v", err, want.Err)
	switch {
	case want.Err != nil && !strings.HasPrefix(theirs, "22"):
		return "not valid in PostgreSQL", ""
	case want.Err != nil && theirs == ours:
		return "same error", ""
	case want.Err != nil && (err == nil || ours != ""), want.Err == nil && strings.HasPrefix(ours, "22"):
		return "only one meets a bad value", detail
	case want.Err != nil || err != nil:
		return "different", detail
	case len(rows) != len(want.Rows):
		return "different", fmt.Sprintf("%d rows, want %d", len(rows), len(want.Rows))
	}
	for c, f := range want.FieldDescriptions {
		if names[c] != f.Name {
			return "different", fmt.Sprintf("name %s, want %s", names[c], f.Name)
		}
		for r, row := range want.Rows {
			if !sameValue(rows[r][c], row[c], f.DataTypeOID) {
				return "different", fmt.Sprintf("row %d, column %d: %#v, want %q", r, c, rows[r][c], row[c])
			}
		}
	}
	return "same answer", ""
}

func sameValue(got any, text []byte, oid uint32) bool {
	const int8, int2, int4, timestamp, interval = 20, 21, 23, 1114, 1186
	switch want := string(text); got := got.(type) {
	case bool:
		return want == strconv.FormatBool(got)[:1]
	case int64:
		return want == strconv.FormatInt(got, 10) && (oid == int8 || oid == int4 || oid == int2)
	case float64:
		x, err := strconv.ParseFloat(want, 64)
		return err == nil && math.Abs(got-x) <= 1e-9*max(1, math.Abs(x))
	case string:
		if oid == timestamp {
			a, err := time.Parse(time.DateTime, got)
			b, _ := time.Parse(time.DateTime, want)
			return err == nil && a.Equal(b)
		}
		if oid == interval {
			want = strings.NewReplacer("-1 days", "-1 day", "+", "").Replace(want)
		}
		return text != nil && got == want
	}
	return got == nil && text == nil
}
