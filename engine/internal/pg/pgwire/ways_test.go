package pgwire_test

import (
	"encoding/json"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/apache/arrow-go/v18/arrow/flight/flightsql"
	"github.com/jackc/pgx/v5"
	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/engine/remote"
	_ "github.com/eau2db/eau2/engine/xlsx"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

var valueSeed = flag.Uint64("value-seed", 1, "seed of the random values that take all ways")

// The test is in this package because it needs the clients of all protocols.
func TestValuesAreTheSameOnAllWays(t *testing.T) {
	r := enginetest.NewRand(*valueSeed)
	for _, s := range [][2]string{{"duckdb", "UTC"}, {"duckdb", "America/New_York"}, {"postgres", "Asia/Tokyo"}} {
		t.Run(s[0]+" in "+filepath.Base(s[1]), func(t *testing.T) {
			w := newWays(t, s[0], s[1], r)
			for _, c := range awkwardTexts {
				w.typ = map[string]string{"duckdb": c.duckdb, "postgres": c.postgres}[w.dialect]
				if w.typ == "" {
					continue
				}
				valid, invalid, want := w.cast(c.all(r))
				w.checkValid(valid, want)
				r.Shuffle(len(invalid), func(i, j int) { invalid[i], invalid[j] = invalid[j], invalid[i] })
				for _, text := range invalid[:min(len(invalid), testsize.Of(0, 1, 100))] {
					w.checkInvalid(text)
				}
			}
		})
	}
}

// ways sends the rows of the table texts to the table t, whose column v has the type typ.
type ways struct {
	t                  *testing.T
	dialect, zone, dir string
	random             *rand.Rand
	node               *node
	client             *remote.Client
	pg                 *pgx.Conn
	flight             *flightsql.Client

	typ      string
	rows     []textRow
	files    int
	warnings []string
}

type textRow struct {
	ID int    `json:"id"`
	V  string `json:"v"`
}

type way struct {
	name string
	send func() error
}

func newWays(t *testing.T, dialect, zone string, r *rand.Rand) *ways {
	e := enginetest.OpenEngine(t, engine.Options{Dialect: dialect})
	w := &ways{t: t, dialect: dialect, zone: zone, dir: t.TempDir(), random: r}
	w.node = serve(t, e, remote.ServeOptions{})
	settings := []string{"SET dialect = " + dialect, "SET strict = true", "SET TIME ZONE '" + zone + "'"}
	w.client, w.flight = enginetest.ServeTo(t, e, remote.ServeOptions{}), flightClient(t, w.node)
	w.pg = w.node.connect(t, "", settings[1:]...)
	enginetest.RunAll(t, w.client, settings...)
	enginetest.RunAll(t, e, append(settings, "CREATE TYPE mood AS ENUM ('sad', 'so so')")...)
	return w
}

func quoted(s, quote string) string { return quote + strings.ReplaceAll(s, quote, quote+quote) + quote }

// run runs statements, in which @ stands for the type.
func (w *ways) run(statements ...string) error {
	for _, text := range statements {
		if err := w.note(w.node.Exec(w.t.Context(), strings.ReplaceAll(text, "@", w.typ))); err != nil {
			return err
		}
	}
	return nil
}

func (w *ways) note(r engine.Result, err error) error {
	w.warnings = append(w.warnings, r.Warnings...)
	return err
}

// shown returns the first column of a query. For the dialect postgres it is what the port sends,
// since the shell shows times there as they were spelled.
func (w *ways) shown(query string) (values []string, _ error) {
	if w.dialect == "postgres" {
		r := w.pg.PgConn().ExecParams(w.t.Context(), query, nil, nil, nil, nil).Read()
		for _, row := range r.Rows {
			if row[0] == nil {
				row[0] = []byte("NULL")
			}
			values = append(values, fmt.Sprintf("%q", row[0]))
		}
		return values, r.Err
	}
	rows, err := w.node.Query(w.t.Context(), query)
	if err != nil {
		return nil, err
	}
	defer rows.Close()
	for row := range rows.All() {
		values = append(values, fmt.Sprintf("%q", row[0]))
	}
	return values, rows.Err()
}

// cast divides texts into those that CAST takes and the others, and returns its values.
func (w *ways) cast(texts []string) (valid, invalid, values []string) {
	for _, text := range texts {
		v, err := w.shown("SELECT CAST(" + quoted(text, "'") + " AS " + w.typ + ")")
		if err != nil || v[0] == `"NULL"` {
			invalid = append(invalid, text)
		} else {
			valid, values = append(valid, text), append(values, v[0])
		}
	}
	if valid == nil {
		w.t.Fatalf("CAST takes no text as %s", w.typ)
	}
	return valid, invalid, values
}

func (w *ways) setTexts(texts ...string) {
	w.rows = nil
	for i, text := range texts {
		w.rows = append(w.rows, textRow{i, text})
	}
	must(w.t, w.run("CREATE OR REPLACE TABLE texts (id BIGINT, v TEXT)", "INSERT INTO texts "+w.values()))
}

func (w *ways) values() string {
	return "VALUES " + w.join(", ", func(r textRow) string { return fmt.Sprintf("(%d, %s)", r.ID, quoted(r.V, "'")) })
}

func (w *ways) join(separator string, write func(textRow) string) string {
	var all []string
	for _, r := range w.rows {
		all = append(all, write(r))
	}
	return strings.Join(all, separator)
}

// take returns what a way has stored in an empty table.
func (w *ways) take(y way) ([]string, error) {
	must(w.t, w.run("CREATE OR REPLACE TABLE t (id BIGINT, v @)"))
	w.warnings = nil
	if err := y.send(); err != nil {
		return nil, err
	}
	return w.shown("SELECT v FROM t ORDER BY id")
}

func (w *ways) checkValid(texts, want []string) {
	w.setTexts(texts...)
	must(w.t, w.run("CREATE OR REPLACE TABLE typed (id BIGINT, v @)", "INSERT INTO typed "+w.values()))
	for _, y := range w.sample(slices.Concat(w.waysIn(), w.waysOut())) {
		got, err := w.take(y)
		if err != nil || len(got) != len(want) {
			w.differs("%s by %s: %d of %d rows, %v", w.typ, y.name, len(got), len(want), err)
			continue
		}
		for i := range want {
			if got[i] != want[i] {
				w.differs("%s by %s: %q is %s, and by CAST %s", w.typ, y.name, texts[i], got[i], want[i])
			}
		}
	}
}

// differs reports a difference between two ways, unless the manual states it.
func (w *ways) differs(format string, args ...any) {
	text := fmt.Sprintf(format, args...)
	for _, e := range documentedDifferences {
		if known, _ := regexp.MatchString(e.pattern, w.dialect+" "+text); known {
			return
		}
	}
	w.t.Error(text)
}

// sample returns all ways in a long run, and otherwise some.
func (w *ways) sample(all []way) []way {
	return slices.DeleteFunc(all, func(way) bool { return w.random.IntN(testsize.Of(40, 8, 1)) > 0 })
}

// checkInvalid checks that each way refuses a text, or warns of it.
func (w *ways) checkInvalid(text string) {
	w.setTexts(text)
	for _, y := range w.sample(w.waysIn()) {
		if got, err := w.take(y); err == nil && w.warnings == nil {
			w.differs("%s by %s: %q, which CAST refuses, is %s without a warning", w.typ, y.name, text, got)
		}
	}
}

func (w *ways) sql(name string, statements ...string) way {
	return way{name, func() error { return w.run(statements...) }}
}

func (w *ways) waysIn() []way {
	defaults := w.join("\n", func(r textRow) string {
		return fmt.Sprintf("ALTER TABLE t ALTER v SET DEFAULT %s\nINSERT INTO t (id) VALUES (%d)", quoted(r.V, "'"), r.ID)
	})
	all := []way{
		w.sql("CAST of a column", "INSERT INTO t SELECT id, v::@ FROM texts"),
		w.sql("VALUES", "INSERT INTO t "+w.values()),
		w.sql("INSERT SELECT", "INSERT INTO t FROM texts"),
		w.sql("UPDATE", "INSERT INTO t (id) SELECT id FROM texts", "UPDATE t SET v = s.v FROM texts s WHERE s.id = t.id"),
		w.sql("DEFAULT", strings.Split(defaults, "\n")...),
		w.sql("ALTER", "CREATE OR REPLACE TABLE t (id BIGINT, v TEXT)", "INSERT INTO t FROM texts",
			"ALTER TABLE t ALTER v TYPE @"),
		w.sql("a list", "INSERT INTO t SELECT id, (ARRAY[v]::@[])[1] FROM texts"),
	}
	all = append(all, w.waysOfFiles()...)
	if w.dialect == "postgres" { // its port speaks no other
		all = append(all, way{"COPY FROM STDIN", func() error { return w.copyIn(w.csv(), "(FORMAT csv, HEADER)") }})
	}
	if w.typ == "BLOB" || w.typ == "bytea" { // a program's string has no escapes: see go-values.md
		return all
	}
	return append(all, w.waysOfPrograms()...)
}

func (w *ways) waysOfPrograms() []way {
	all := []way{
		{"arguments", w.insertArguments},
		{"an appender", func() error { return w.appendTo(w.node.Engine) }},
		{"a client's appender", func() error { return w.appendTo(w.client) }},
		{"FromStructs", func() error {
			return w.note(w.node.Exec(w.t.Context(), "INSERT INTO t FROM ?", engine.FromStructs(w.node.Engine, w.rows)))
		}},
	}
	if w.zone == "UTC" { // Flight SQL has no other
		all = append(all, way{"Flight", func() error { return w.ingest("texts") }})
	}
	return all
}

func (w *ways) csv() string {
	return "id,v\n" + w.join("", func(r textRow) string {
		if r.V == "" || strings.ContainsAny(r.V, `", `) {
			r.V = quoted(r.V, `"`)
		}
		return fmt.Sprintf("%d,%s\n", r.ID, r.V)
	})
}

// newFile returns the name of a file as a literal. It has a text unless that is empty.
func (w *ways) newFile(extension, text string) string {
	w.files++
	name := filepath.Join(w.dir, fmt.Sprint(w.files, ".", extension))
	if text != "" {
		must(w.t, os.WriteFile(name, []byte(text), 0o600))
	}
	return quoted(name, "'")
}

func (w *ways) waysOfFiles() (all []way) {
	objects, err := json.Marshal(w.rows)
	must(w.t, err)
	texts := map[string]string{"csv": w.csv(), "json": string(objects)}
	for _, format := range []string{"csv", "json", "sor", "parquet", "arrow", "xlsx"} {
		file := w.newFile(format, texts[format])
		if texts[format] == "" {
			must(w.t, w.run("COPY texts TO "+file))
		} else {
			all = append(all, w.sql("types of "+format,
				"INSERT INTO t FROM read_"+format+"("+file+", types = {'id': 'BIGINT', 'v': '@'})"))
		}
		all = append(all,
			w.sql("COPY FROM "+format, "COPY t FROM "+file),
			w.sql("COPY of columns FROM "+format, "COPY t (id, v) FROM "+file),
			w.sql("LOAD of "+format, "LOAD "+file+" INTO t WITH (append = true)"))
	}
	return all
}

// waysOut export the table typed, and read it back.
func (w *ways) waysOut() (all []way) {
	for _, format := range []string{"csv", "tsv", "json", "sor", "parquet", "arrow"} {
		for _, source := range []string{"typed", "(FROM typed)"} {
			file := w.newFile(format, "")
			all = append(all, w.sql("COPY "+source+" TO "+format, "COPY "+source+" TO "+file, "COPY t FROM "+file))
		}
	}
	for _, options := range []string{"(FORMAT text)", "(FORMAT csv)", "(FORMAT binary)"} {
		all = append(all, way{"COPY TO STDOUT " + options, func() error {
			var out strings.Builder
			if _, err := w.pg.PgConn().CopyTo(w.t.Context(), &out, "COPY typed TO STDOUT "+options); err != nil {
				return err
			}
			return w.copyIn(out.String(), options)
		}})
	}
	if w.dialect == "duckdb" {
		all = append(all, way{"Arrow and Flight", func() error { return w.ingest("typed") }})
	}
	return all
}

func (w *ways) insertArguments() error {
	for _, r := range w.rows {
		if err := w.note(w.node.Exec(w.t.Context(), "INSERT INTO t VALUES ($1, $2)", r.ID, r.V)); err != nil {
			return err
		}
	}
	return nil
}

func (w *ways) appendTo(q engine.Querier) error {
	a, err := engine.NewAppender[textRow](w.t.Context(), q, "t")
	must(w.t, err)
	defer a.Abort()
	if err := a.Append(w.rows...); err != nil {
		return err
	}
	return w.note(a.Commit(w.t.Context()))
}

func (w *ways) copyIn(data, options string) error {
	_, err := w.pg.PgConn().CopyFrom(w.t.Context(), strings.NewReader(data), "COPY t FROM STDIN "+options)
	return err
}

// ingest sends the rows of a table through Flight SQL.
func (w *ways) ingest(table string) error {
	rows, err := w.node.Query(w.t.Context(), "FROM "+table)
	must(w.t, err)
	defer rows.Close()
	records, err := rows.Arrow()
	must(w.t, err)
	defer records.Release()
	var trailer metadata.MD
	_, err = w.flight.ExecuteIngest(w.t.Context(), records, &flightsql.ExecuteIngestOpts{
		Table: "t",
		TableDefinitionOptions: &flightsql.TableDefinitionOptions{
			IfNotExist: flightsql.TableDefinitionOptionsTableNotExistOptionFail,
			IfExists:   flightsql.TableDefinitionOptionsTableExistsOptionAppend,
		},
	}, grpc.Trailer(&trailer))
	for key, values := range trailer {
		if strings.Contains(key, "warning") {
			w.warnings = append(w.warnings, values...)
		}
	}
	return err
}
