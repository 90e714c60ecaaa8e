package main

import (
	"database/sql"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"math"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	_ "github.com/duckdb/duckdb-go/v2"
	_ "github.com/jackc/pgx/v5/stdlib"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/internal/tools/proctest/pgtest"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

var (
	callSeed  = flag.Uint64("call-seed", 1, "seed of the arguments of functions")
	mostCalls = flag.Int("calls", 30, "calls of each form of a function, without -short")
)

// peer is the system that a dialect follows.
type peer struct {
	dialect string
	names   string // a query for the names of its functions
	columns string // the type and the text of x
	db      *sql.DB
}

func TestFunctionsAnswerAsInDuckDB(t *testing.T) {
	t.Parallel()
	compareFunctions(t, peer{
		dialect: "duckdb",
		names:   "SELECT DISTINCT lower(function_name) FROM duckdb_functions()",
		columns: "typeof(x), x::TEXT",
		db:      openPeer(t, "duckdb", "?threads=1&autoinstall_known_extensions=false"),
	})
}

func TestFunctionsAnswerAsInPostgres(t *testing.T) {
	t.Parallel()
	server, err := pgtest.Start("scram-sha-256", "-F")
	if errors.Is(err, pgtest.ErrNotInstalled) {
		t.Skip(err)
	} else if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(server.Stop)
	db := openPeer(t, "pgx", server.URL("postgres")+"&default_query_exec_mode=exec")
	var version int
	if err := db.QueryRow("SHOW server_version_num").Scan(&version); err != nil {
		t.Fatal(err)
	}
	if version/10000 != 15 {
		t.Skipf("the dialect follows PostgreSQL 15, and this is %d", version/10000)
	}
	compareFunctions(t, peer{
		dialect: "postgres",
		names:   "SELECT DISTINCT proname FROM pg_proc",
		columns: "pg_typeof(x)::text, CASE WHEN pg_typeof(x)::text LIKE '%[]' THEN to_json(x)::text ELSE x::text END",
		db:      db,
	})
}

func openPeer(t *testing.T, driver, source string) *sql.DB {
	db, err := sql.Open(driver, source)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { db.Close() })
	db.SetMaxOpenConns(1)
	if _, err := db.Exec("SET TimeZone = 'UTC'"); err != nil {
		t.Fatal(err)
	}
	return db
}

// compareFunctions makes the calls that sqltest/testdata/peers has for a dialect.
func compareFunctions(t *testing.T, p peer) {
	e, err := engine.Open(t.Context(), engine.Options{Dialect: p.dialect, Strict: true})
	if err != nil {
		t.Fatal(err)
	}
	defer e.Close()
	list := readCallList(t, p.dialect)
	names := p.ask(p.names)
	if names.err != nil {
		t.Fatal(names.err)
	}
	for _, name := range names.rows {
		if slices.Contains(list.absent, name.String) {
			t.Errorf("%s is listed as absent, but the peer has it", name.String)
		}
	}
	outcomes := map[string]int{}
	for _, form := range list.forms {
		t.Run(form.name, func(t *testing.T) { compareForm(t, e, p, list, form, outcomes) })
	}
	t.Logf("%d forms, %d known differences: %v", len(list.forms), len(list.differences), outcomes)
}

// compareForm counts the outcomes of random calls. It goes on until both sides have had a value.
func compareForm(t *testing.T, e *engine.Engine, p peer, list *callList, form callForm, outcomes map[string]int) {
	r, compared := form.source(*callSeed), false
	first := r.IntN(2)
	for n := 0; n < testsize.Of(1, 1, *mostCalls) || !compared && n < 100; n++ {
		call := list.randomCall(r, form)
		want := p.ask(call.query)
		if want.err != nil {
			outcomes["the peer fails"]++
			continue
		}
		statements, source := []string{call.query}, "constants"
		if (first+n)%2 == 1 {
			statements, source = call.onTable, "columns"
		}
		got := askEngine(t, e, statements...)
		report := fmt.Sprintf("%s => %v, want %v", call.query, got, want)
		switch {
		case got.err == nil && slices.EqualFunc(got.rows, want.rows, want.same):
			outcomes["same"]++
			compared = compared || slices.ContainsFunc(want.rows, func(v sql.NullString) bool { return v.Valid })
		case got.err != nil || len(got.warnings) > 0:
			outcomes["an error or a warning"]++
			if !matchesAny(list.refusals, report) {
				t.Errorf("refused: %s", report)
			}
		case matchesAny(list.differences, report):
			outcomes["a known difference"]++
			compared = true
		default:
			compared = true
			t.Errorf("wrong on %s: %s", source, report)
		}
	}
	if !compared {
		t.Errorf("no call of %s%s has a value on both sides", form.name, form.arguments)
	}
}

// reply has the texts of one column.
type reply struct {
	rows     []sql.NullString
	typ      string // only from a peer
	warnings []string
	err      error
}

func (r reply) String() string {
	if r.err != nil {
		return fmt.Sprintf("error %q", r.err)
	}
	var texts []string
	for _, row := range r.rows {
		if row.Valid {
			texts = append(texts, strconv.Quote(row.String))
		} else {
			texts = append(texts, "NULL")
		}
	}
	return strings.Join(append(texts, r.warnings...), " ")
}

func (p peer) ask(query string) (r reply) {
	rows, err := p.db.Query("SELECT " + p.columns + " FROM (" + query + ") q (x)")
	if err != nil {
		return reply{err: err}
	}
	defer rows.Close()
	for rows.Next() {
		var text sql.NullString
		if err := rows.Scan(&r.typ, &text); err != nil {
			return reply{err: err}
		}
		r.rows = append(r.rows, text)
	}
	r.err = rows.Err()
	return r
}

// askEngine runs some statements, of which the last is the query.
func askEngine(t *testing.T, e *engine.Engine, statements ...string) (r reply) {
	last := len(statements) - 1
	for _, statement := range statements[:last] {
		if _, err := e.Exec(t.Context(), statement); err != nil {
			t.Fatalf("%s: %v", statement, err)
		}
	}
	rows, err := e.Query(t.Context(), "SELECT x::TEXT FROM ("+statements[last]+") q (x)")
	if err != nil {
		return reply{err: err}
	}
	defer rows.Close()
	for rows.Next() {
		var text sql.NullString
		if err := rows.Scan(&text); err != nil {
			return reply{err: err}
		}
		r.rows = append(r.rows, text)
	}
	r.warnings, r.err = rows.Warnings(), rows.Err()
	return r
}

var fractionType = regexp.MustCompile(`(?i)^(double|float|real|numeric|decimal)[^[]*$`)

// same compares two values of the type of r: fractions to nine digits, and JSON by its content.
func (r reply) same(got, want sql.NullString) bool {
	switch {
	case got == want || !got.Valid || !want.Valid:
		return got == want
	case fractionType.MatchString(r.typ):
		x, errX := strconv.ParseFloat(got.String, 64)
		y, errY := strconv.ParseFloat(want.String, 64)
		return errX == nil && errY == nil && math.Abs(x-y) <= 1e-9*math.Abs(x)+1e-12
	case strings.HasSuffix(r.typ, "[]") || strings.HasPrefix(strings.ToLower(r.typ), "json"):
		var x, y any
		err := errors.Join(json.Unmarshal([]byte(got.String), &x), json.Unmarshal([]byte(want.String), &y))
		return err == nil && reflect.DeepEqual(x, y)
	}
	return false
}
