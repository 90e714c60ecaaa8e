package webui

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"
	"unicode/utf16"
	"unicode/utf8"

	"github.com/eau2db/eau2/cmd/eau2sh/internal/profile"
)

func TestValuesAreSentAsStrings(t *testing.T) {
	a := newPage(t, nil).run(`SELECT 9007199254740993 AS n, 0.1 AS f, CAST(2.5 AS DECIMAL(6, 2)) AS d, TRUE AS b, NULL AS missing,
		'NULL' AS word, DATE '1970-01-02' AS day, 1e300 AS far, [1, 2] AS list`)
	want := [][]any{{"9007199254740993", "0.1", "2.50", "true", nil, "NULL", []any{"1970-01-02", 86400000.0}, "1e+300", "[1,2]"}}
	if !reflect.DeepEqual(a.Rows, want) {
		t.Errorf("got %#v", a.Rows)
	}
	for i, want := range map[int]string{0: "{n INT number}", 2: "{d DECIMAL(6, 2) number}", 6: "{day DATE time}", 8: "{list INT[] text}"} {
		if got := fmt.Sprint(a.Columns[i]); got != want {
			t.Errorf("column %d is %s, want %s", i, got, want)
		}
	}
}

func TestResultsAreBoundedAndSaySo(t *testing.T) {
	p := newPage(t, nil)
	for _, c := range []struct {
		rows, sent int
		more       bool
	}{{0, 0, false}, {maxRows, maxRows, false}, {maxRows + 1, maxRows, true}} {
		a := p.run(fmt.Sprintf("SELECT n FROM generate_series(1, %d) AS g (n)", c.rows))
		if len(a.Columns) != 1 || len(a.Rows) != c.sent || a.Outcome.More != c.more {
			t.Errorf("of %d rows, %d are sent, and more is %v", c.rows, len(a.Rows), a.Outcome.More)
		}
	}
	a := p.run(fmt.Sprintf("SELECT REPEAT('€', %d), REPEAT('x', %[1]d)", maxCellSize))
	if text := a.Rows[0][0].(string); a.Outcome.Cut != 1 || len(text) > maxCellSize+len("…") || strings.Trim(text, "€") != "…" {
		t.Errorf("%d values are cut, the first to %d bytes", a.Outcome.Cut, len(text))
	}
	a = p.run(fmt.Sprintf("SELECT REPEAT('x', %d + n - n) FROM generate_series(1, 3000) AS g (n)", maxCellSize))
	if n := len(a.Rows); !a.Outcome.More || n > maxResultSize/maxCellSize || n < maxResultSize/maxCellSize-2 {
		t.Errorf("%d long rows are sent, and more is %v", n, a.Outcome.More)
	}
}

func TestAChangeWithManyRowsIsCompleteAndNeverRepeated(t *testing.T) {
	p := newPage(t, nil)
	p.makeBig()
	const update = "UPDATE big SET n = -n RETURNING n"
	if o := p.run(update).Outcome; !o.More || o.Query || o.Subquery {
		t.Errorf("the outcome is %+v", o)
	}
	for name, in := range map[string]any{
		"download": downloadRequest{SQL: update, Format: "csv"},
		"profile":  profileRequest{SQL: update},
		"arrange":  arrangeRequest{SQL: update, Sort: &sortKey{}},
	} {
		if a := p.stream(name, in); a.Error == nil || !strings.Contains(a.Error.Message, "runs again") {
			t.Errorf("%s: %+v", name, a)
		}
	}
	if rows := p.run("SELECT COUNT(*) FROM big WHERE n < 0").Rows; rows[0][0] != "20000" {
		t.Errorf("%v rows have changed", rows)
	}
	if o := p.run("SHOW TABLES").Outcome; !o.Query || o.Subquery {
		t.Errorf("the outcome of SHOW is %+v", o)
	}
}

func TestAScriptStopsAtAnErrorAndMarksIt(t *testing.T) {
	p := newPage(t, nil)
	const before = "CREATE TABLE t (price INT); -- 😀;\n\n INSERT INTO t VALUES (1);;\nSELECT '😀é', "
	a := p.try(before + "prise FROM t; DROP TABLE t")
	if want := len(utf16.Encode([]rune(before))); a.Error == nil || a.Error.At == nil || *a.Error.At != want || !strings.Contains(a.Error.Hint, "price") {
		t.Fatalf("the error is %+v, want it at %d", a.Error, want)
	}
	if a = p.run("SELECT 1; SELECT * FROM t -- the end"); !reflect.DeepEqual(a.Rows, [][]any{{"1"}}) || a.Columns[0].Name != "price" {
		t.Errorf("got %+v", a)
	}
	if a = p.try(".tables"); a.Error == nil || !strings.Contains(a.Error.Message, "prompt") {
		t.Errorf("a dot command: %+v", a.Error)
	}
}

func TestScriptsAreSplitInTheDialectOfTheSession(t *testing.T) {
	p := newPage(t, nil)
	p.run("SET dialect = mysql")
	if rows := p.run(`SELECT 'a\';b'`).Rows; rows[0][0] != "a';b" {
		t.Errorf("mysql: %v", rows)
	}
	if rows := p.run(`SET dialect = standard; SELECT 'a\'; SELECT 'b'`).Rows; rows[0][0] != "b" {
		t.Errorf("standard: %v", rows)
	}
}

func TestWarningsAndTimeouts(t *testing.T) {
	p := newPage(t, nil)
	if w := p.run("SELECT TRY_CAST(x AS INT), CAST(x AS INT) FROM (VALUES ('1'), ('one')) AS v (x)").Outcome.Warnings; len(w) != 1 {
		t.Errorf("the warnings are %q", w)
	}
	p.makeBig()
	hasty := newPage(t, func(o *Options) { o.DB, o.Conn, o.Timeout = p.server.o.DB, p.server.o.Conn, time.Millisecond })
	if a := hasty.try(endless); a.Error == nil || a.Error.Message != "timed out after 1ms" {
		t.Errorf("the error is %+v", a.Error)
	}
}

func TestSecretsOfURLsAreNotShown(t *testing.T) {
	a := newPage(t, nil).try("SELECT * FROM 'https://user:hunter2@127.0.0.1/a.csv?signature=hunter2'") // no scheme is linked
	if a.Error == nil || strings.Contains(fmt.Sprint(*a.Error), "hunter2") {
		t.Errorf("the error is %+v", a.Error)
	}
}

func TestTablesFollowTheTransaction(t *testing.T) {
	p := newPage(t, nil)
	const name = "a`b\"; DROP TABLE x --"
	list := func() (out struct {
		Tables      []table
		Transaction bool
	}) {
		p.call("tables", nothing{}, &out)
		return out
	}
	p.run("BEGIN; CREATE TABLE " + profile.Quote(name) + " (day DATE)")
	if got := list(); !got.Transaction || len(got.Tables) != 1 || got.Tables[0].Name != name {
		t.Errorf("in the transaction: %+v", got)
	}
	var details struct{ Columns []profile.Column }
	p.call("columns", map[string]string{"table": name}, &details)
	if details.Columns[0].Type != "DATE" {
		t.Errorf("the columns are %v", details)
	}
	p.run("ROLLBACK")
	if got := list(); got.Transaction || len(got.Tables) != 0 {
		t.Errorf("after it: %+v", got)
	}
}

func TestHistoryHasWhatTheUserWrote(t *testing.T) {
	p := newPage(t, nil)
	p.run("SELECT 1")
	p.stream("query", queryRequest{SQL: "SELECT wrong", Remember: true})
	var history []string
	p.call("history", nothing{}, &history)
	if !slices.Equal(history, []string{"SELECT wrong"}) {
		t.Errorf("the history is %q", history)
	}
}

func TestCompletionCountsAsJavaScriptDoes(t *testing.T) {
	var got struct {
		Typed      int
		Candidates []Candidate
	}
	newPage(t, nil).call("complete", map[string]string{"before": "é😀"}, &got)
	if got.Typed != 3 || len(got.Candidates) != maxCandidates {
		t.Errorf("%d typed, %d candidates", got.Typed, len(got.Candidates))
	}
}

func TestKill(t *testing.T) {
	p := newPage(t, nil)
	p.makeBig()
	events := json.NewDecoder(p.open(p.request("query", queryRequest{SQL: endless})).Body)
	id := p.waitForStatements(1)[0]["id"]
	p.wantStatus("an id with more", p.request("kill", map[string]string{"id": id + "; DROP TABLE big"}), http.StatusBadRequest)
	p.call("kill", map[string]string{"id": id}, new(nothing))
	var a answer
	p.readUntil(events, &a, a.ended)
	if a.Error == nil || !strings.Contains(a.Error.Message, "killed") {
		t.Errorf("the error is %+v", a.Error)
	}
}

// FuzzRequests checks that any body gets valid JSON back, and that a stream always has an end. The
// engine fuzzes statements itself, and they might write files, so none is sent.
func FuzzRequests(f *testing.F) {
	names := []string{"columns", "complete", "kill", "profile", "login"}
	for i, body := range []string{`{"table":"big","count":true}`, `{"before":"\ud800"}`, `{"id":"1"}`, `{"table":"big","column":0}`, `{"code":""}`} {
		f.Add(uint8(i), body)
	}
	p := newPage(f, nil)
	p.makeBig()
	handler := p.server.handler()
	f.Fuzz(func(t *testing.T, which uint8, body string) {
		var in profileRequest
		json.Unmarshal([]byte(body), &in)
		if in.SQL != "" {
			return
		}
		r := httptest.NewRequest("POST", p.base+"api/"+names[int(which)%len(names)], strings.NewReader(body))
		r.Header.Set("Content-Type", "application/json")
		r.Header.Set("Authorization", "Bearer "+p.token)
		w := httptest.NewRecorder()
		handler.ServeHTTP(w, r)
		last := ""
		for last = range strings.Lines(w.Body.String()) {
			if !json.Valid([]byte(last)) || !utf8.ValidString(last) {
				t.Fatalf("a line is %q", last)
			}
		}
		if w.Header().Get("Content-Type") == "application/x-ndjson" && !strings.HasPrefix(last, `{"end"`) && !strings.HasPrefix(last, `{"error"`) {
			t.Fatalf("the last line is %q", last)
		}
	})
}
