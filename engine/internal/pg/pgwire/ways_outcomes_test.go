package pgwire_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/engine/remote"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// A waySession has the settings under which a table is made and filled.
type waySession struct {
	dialect, zone string
	isStrict      bool
}

func (s waySession) String() string {
	if s.isStrict {
		return s.dialect + " strict"
	}
	return s.dialect + " lenient"
}

// An outcome is what a way has made of one text.
type outcome struct {
	value             string // as the session shows it, and as its text
	isRefused, warned bool
	message           string // is not compared
}

func (o outcome) String() string {
	switch {
	case o.isRefused:
		return "refused"
	case o.warned:
		return o.value + " with a warning"
	}
	return o.value
}

// Each way stores the same value for a text, and warns if the others do, or all refuse it.
func TestEveryWayAdmitsATextAlike(t *testing.T) {
	r := enginetest.NewRand(*valueSeed)
	for _, s := range []waySession{
		{"standard", "UTC", false}, {"standard", "UTC", true},
		{"duckdb", "America/New_York", false}, {"duckdb", "America/New_York", true},
		{"postgres", "Asia/Tokyo", false}, {"postgres", "Asia/Tokyo", true},
	} {
		t.Run(s.String(), func(t *testing.T) {
			w := newSessionWays(t, s)
			for _, c := range admittedTexts {
				w.typ = c.duckdb
				if s.dialect == "postgres" {
					w.typ = c.postgres
				}
				for text := range strings.SplitSeq(c.texts, "|") {
					if w.typ != "" && r.IntN(testsize.Of(40, 20, 1)) == 0 {
						w.compareOutcomes(s, text)
					}
				}
			}
		})
	}
}

func newSessionWays(t *testing.T, s waySession) *ways {
	e := enginetest.OpenEngine(t, engine.Options{Dialect: s.dialect})
	w := &ways{t: t, dialect: s.dialect, zone: s.zone, dir: t.TempDir()}
	w.node = serve(t, e, remote.ServeOptions{})
	settings := []string{fmt.Sprint("SET strict = ", s.isStrict), "SET TIME ZONE '" + s.zone + "'"}
	enginetest.RunAll(t, e, settings...)
	config, err := pgx.ParseConfig(w.node.url(""))
	must(t, err)
	config.OnNotice = func(_ *pgconn.PgConn, n *pgconn.Notice) { w.warnings = append(w.warnings, n.Message) }
	w.pg, err = pgx.ConnectConfig(t.Context(), config)
	must(t, err)
	t.Cleanup(func() { w.pg.PgConn().Conn().Close() })
	for _, text := range settings {
		_, err = w.pg.Exec(t.Context(), text)
		must(t, err)
	}
	return w
}

// waysOfText returns the ways for the one text of the table texts.
func (w *ways) waysOfText() []way {
	text := w.rows[0].V
	object, err := json.Marshal(w.rows[0])
	must(w.t, err)
	sor, parquet := w.newFile("sor", ""), w.newFile("parquet", "")
	must(w.t, w.run("COPY texts TO "+sor, "COPY texts TO "+parquet))
	csv := "read_csv(" + w.newFile("csv", w.csv()) + ", header = true)"
	all := []way{
		w.sql("VALUES", "INSERT INTO t "+w.values()),
		w.sql("SELECT", "INSERT INTO t FROM texts"),
		w.sql("UPDATE", "UPDATE t SET id = 0, v = "+quoted(text, "'")),
		w.sql("UPDATE FROM", "UPDATE t SET id = 0, v = s.v FROM texts s"),
		{"argument", w.insertArguments},
		{"argument of UPDATE", func() error {
			return w.note(w.node.Exec(w.t.Context(), "UPDATE t SET id = 0, v = $1", text))
		}},
		{"appender", func() error { return w.appendTo(w.node.Engine) }},
		{"TableWriter", func() error { return w.write(text) }},
		w.sql("CSV", "COPY t FROM "+w.newFile("csv", w.csv())+" (HEADER)"),
		w.sql("JSON", "COPY t FROM "+w.newFile("jsonl", string(object))),
		w.sql("SoR", "COPY t FROM "+sor),
		w.sql("Parquet", "COPY t FROM "+parquet),
		w.sql("INSERT FROM CSV", "INSERT INTO t FROM "+csv),
	}
	if w.dialect != "postgres" { // its port speaks no other
		return all
	}
	return append(all,
		way{"STDIN", func() error { return w.copyIn(w.csv(), "(FORMAT csv, HEADER)") }},
		way{"parameter", func() error {
			values := [][]byte{[]byte(text)}
			return w.pg.PgConn().ExecParams(w.t.Context(), "INSERT INTO t VALUES (0, $1)", values, nil, nil, nil).Read().Err
		}})
}

func (w *ways) write(text string) error {
	to, err := w.node.Append(w.t.Context(), "t")
	must(w.t, err)
	defer to.Abort()
	err = cmp.Or(to.Row(0, text), to.Commit(w.t.Context()))
	w.warnings = append(w.warnings, to.Warnings()...)
	return err
}

// outcomeOf lets a way write the row with the id 0. The table has a row before, which an UPDATE
// needs, since the first rows of a table decide its order of day and month.
func (w *ways) outcomeOf(y way) outcome {
	must(w.t, w.run("CREATE OR REPLACE TABLE t (id BIGINT, v @)", "INSERT INTO t (id) VALUES (1)"))
	w.warnings = nil
	if err := y.send(); err != nil {
		return outcome{isRefused: true, message: err.Error()}
	}
	o := outcome{warned: w.warnings != nil, message: strings.Join(w.warnings, "; ")}
	values, err := w.shown("SELECT v FROM t WHERE id = 0")
	texts, errOfText := w.shown("SELECT CAST(v AS TEXT) FROM t WHERE id = 0")
	o.value = strings.Join(slices.Compact(append(values, texts...)), " as ")
	if err = cmp.Or(err, errOfText); err != nil {
		o.value += " unreadable"
	}
	return o
}

// compareOutcomes reports the ways whose outcome for a text is not that of the others.
func (w *ways) compareOutcomes(s waySession, text string) {
	w.setTexts(text)
	groups, messages := map[string][]string{}, map[string]string{}
	var ofCopy outcome
	for _, y := range w.waysOfText() {
		o := w.outcomeOf(y)
		if y.name == "CSV" {
			ofCopy = o
		}
		if !isException(wayCase{s, w.typ, text, y.name, o, ofCopy}) {
			groups[o.String()] = append(groups[o.String()], y.name)
			messages[o.String()] = o.message
		}
	}
	if len(groups) <= 1 {
		return
	}
	report := fmt.Sprintf("%s %q:", w.typ, text)
	for _, o := range slices.Sorted(maps.Keys(groups)) {
		report += fmt.Sprintf("\n%s by %s. %.90s", o, strings.Join(groups[o], ", "), strings.ReplaceAll(messages[o], w.dir, ""))
	}
	w.t.Error(report)
}
