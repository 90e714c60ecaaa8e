package webui

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func revision(n int) string { return fmt.Sprintf("00000000-0000-0000-0000-%012d", n) }

// save saves sql as a revision, and reports whether secrets were left out.
func (p *page) save(n int, sql string, replaces ...string) bool {
	p.t.Helper()
	var out struct{ Redacted bool }
	p.call("save", saveRequest{&savedQuery{Revision: revision(n), Name: "../name", SQL: sql}, replaces}, &out)
	return out.Redacted
}

// wantSaved checks the texts of the saved queries, and returns the warnings.
func (p *page) wantSaved(want string) []string {
	p.t.Helper()
	var list queryList
	p.call("queries", nothing{}, &list)
	var texts []string
	for _, q := range list.Queries {
		texts = append(texts, q.SQL)
	}
	if got := strings.Join(texts, ", "); got != want {
		p.t.Errorf("the saved queries are %q, want %q", got, want)
	}
	return list.Warnings
}

func TestTwoShellsKeepBothChangesOfAQuery(t *testing.T) {
	first := newPage(t, nil)
	second := newPage(t, func(o *Options) { o.Queries = first.server.o.Queries })
	first.wantSaved("")
	first.save(1, "old")
	second.wantSaved("old")
	first.save(2, "of the first", revision(1))
	second.save(3, "of the second", revision(1))
	second.save(3, "of the second", revision(1)) // a page repeats a save whose answer it has missed
	first.wantSaved("of the first, of the second")
	second.call("save", saveRequest{Replaces: []string{revision(1), revision(3)}}, new(nothing))
	first.wantSaved("of the first")
}

func TestSavedQueriesArePrivateAndHaveNoSecrets(t *testing.T) {
	p := newPage(t, nil)
	if p.save(1, "SELECT 1") || !p.save(2, "FROM 'https://user:hunter2@127.0.0.1/a.csv'") {
		t.Error("the answers do not say which query had a secret")
	}
	path := savedQueries(p.server.o.Queries).path(revision(2))
	text, err := os.ReadFile(path)
	if err != nil || strings.Contains(string(text), "hunter2") {
		t.Fatalf("the file has %s, %v", text, err)
	}
	if info, err := os.Stat(path); err != nil || info.Mode().Perm() != 0o600 {
		t.Errorf("the file is %v, %v", info, err)
	}
}

func TestProblemsWithSavedQueriesAreReported(t *testing.T) {
	p := newPage(t, nil)
	p.save(1, "good")
	broken := savedQueries(p.server.o.Queries).path(revision(2))
	if err := os.WriteFile(broken, []byte("{"), 0o600); err != nil {
		t.Fatal(err)
	}
	if w := p.wantSaved("good"); len(w) != 1 || !strings.Contains(w[0], broken) {
		t.Errorf("the warnings are %q", w)
	}
	outside := "../" + revision(1)[3:]
	p.wantStatus("writing outside", p.request("save", saveRequest{Query: &savedQuery{Revision: outside}}), http.StatusBadRequest)
	p.wantStatus("removing outside", p.request("save", saveRequest{Replaces: []string{outside}}), http.StatusBadRequest)
	for _, dir := range []string{"", filepath.Join(broken, "below a file")} {
		other := newPage(t, func(o *Options) { o.Queries = dir })
		in := saveRequest{Query: &savedQuery{Revision: revision(3)}}
		other.wantStatus("saving in "+dir, other.request("save", in), http.StatusUnprocessableEntity)
	}
}
