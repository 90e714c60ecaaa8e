package webui

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	_ "github.com/eau2db/eau2/engine/xlsx"
)

// ticket begins a download, and waits for its ticket.
func (p *page) ticket(ctx context.Context, in downloadRequest) (*answer, *json.Decoder) {
	p.t.Helper()
	a, events := &answer{}, json.NewDecoder(p.open(p.request("download", in).WithContext(ctx)).Body)
	p.readUntil(events, a, func() bool { return a.Ticket != "" || a.ended() })
	return a, events
}

func TestADownloadHasAllRowsAndTheirTypes(t *testing.T) {
	p := newPage(t, nil)
	const query = "SELECT n, DATE '2024-02-29' AS day, CAST(n / 4 AS DECIMAL(9, 2)) AS price FROM generate_series(1, 25000) AS g (n)"
	for _, format := range []string{"csv", "json", "parquet", "xlsx"} {
		a, events := p.ticket(t.Context(), downloadRequest{SQL: query, Format: format, Name: "../a\"\r\nb"})
		response, file := p.do(p.get("download/" + a.Ticket))
		if got := response.Header.Get("Content-Disposition"); got != "attachment; filename=_a___b."+format {
			t.Errorf("%s: the disposition is %s", format, got)
		}
		p.readUntil(events, a, a.ended)
		if a.Saved.Rows != 25000 {
			t.Errorf("%s: %+v", format, a)
		}
		p.wantStatus("the ticket again", p.get("download/"+a.Ticket), http.StatusNotFound)
		path := filepath.Join(t.TempDir(), "result."+format)
		os.WriteFile(path, []byte(file), 0o600)
		got := p.run(fmt.Sprintf("SELECT COUNT(*), MAX(day), MAX(price) FROM '%s'", path))
		if got.Rows[0][0] != "25000" || got.Columns[1].Type != "DATE" || format == "parquet" && got.Columns[2].Type != "DECIMAL(9, 2)" {
			t.Errorf("%s: %v %v", format, got.Columns, got.Rows)
		}
	}
}

func TestTextInADownloadIsNoFormula(t *testing.T) {
	p := newPage(t, nil)
	a, _ := p.ticket(t.Context(), downloadRequest{SQL: "SELECT '=1+1' AS `@a`, -1 AS n, ' =2+2' AS b", Format: "csv"})
	if _, file := p.do(p.get("download/" + a.Ticket)); file != "'@a,n,b\n'=1+1,-1,' =2+2\n" {
		t.Errorf("the file is %q", file)
	}
}

func TestAFailedDownloadLeavesNoFile(t *testing.T) {
	p := newPage(t, nil)
	if a, _ := p.ticket(t.Context(), downloadRequest{SQL: "SELECT wrong", Format: "csv"}); a.Ticket != "" || a.Error == nil {
		t.Errorf("an error before the first row: %+v", a)
	}
	p.makeBig()
	a, events := p.ticket(t.Context(), downloadRequest{SQL: "SELECT * FROM big a, big b", Format: "csv"})
	file := p.open(p.get("download/" + a.Ticket))
	p.call("kill", map[string]string{"id": p.waitForStatements(1)[0]["id"]}, new(nothing))
	if _, err := io.Copy(io.Discard, file.Body); err == nil || file.StatusCode != http.StatusOK {
		t.Error("a part of the rows looks like a whole file")
	}
	p.readUntil(events, a, a.ended)
	if a.Error == nil {
		t.Errorf("the page is not told: %+v", a)
	}
}

func TestADownloadEndsWithEitherRequest(t *testing.T) {
	p := newPage(t, nil)
	p.makeBig()
	in := downloadRequest{SQL: "SELECT * FROM big a, big b", Format: "csv"}
	a, events := p.ticket(t.Context(), in)
	p.open(p.get("download/" + a.Ticket)).Body.Close()
	p.readUntil(events, a, a.ended)
	if a.Error == nil {
		t.Errorf("after the browser has left: %+v", a)
	}
	ctx, cancel := context.WithCancel(t.Context())
	a, _ = p.ticket(ctx, in)
	paused := p.open(p.get("download/" + a.Ticket))
	cancel()
	p.waitForStatements(0)
	if _, err := io.Copy(io.Discard, paused.Body); err == nil {
		t.Error("a cancelled download looks like a whole file")
	}
}

func (p *page) uploadRequest(name, content string) *http.Request {
	r := p.request("upload?name="+url.QueryEscape(name), nil)
	r.Header.Set("Content-Type", "application/octet-stream")
	r.Body, r.GetBody, r.ContentLength = io.NopCloser(bytes.NewReader([]byte(content))), nil, int64(len(content))
	return r
}

func TestDroppedFilesArePrivateAndRemoved(t *testing.T) {
	p := newPage(t, nil)
	dir := p.server.o.TempDir
	var names []string
	for _, name := range []string{"Umsätze 2024.csv", "Umsätze 2024.csv", "../../a.csv", `..\a*'[1].csv`, "..", strings.Repeat("x", 300) + ".csv.gz"} {
		_, body := p.do(p.uploadRequest(name, "a\n1\n"))
		var got struct{ SQL string } // the fake shell returns the path
		json.Unmarshal([]byte(body), &got)
		content, err := os.ReadFile(got.SQL)
		if err != nil || string(content) != "a\n1\n" || filepath.Dir(filepath.Dir(filepath.Dir(got.SQL))) != dir {
			t.Fatalf("%s is at %s: %q, %v", name, got.SQL, content, err)
		}
		if info, _ := os.Stat(filepath.Dir(filepath.Dir(got.SQL))); info.Mode().Perm() != 0o700 {
			t.Errorf("others may see it: %v", info.Mode())
		}
		names = append(names, filepath.Base(got.SQL))
	}
	want := []string{"Umsätze 2024.csv", "Umsätze 2024.csv", "_.._a.csv", "_a___1_.csv", "data", strings.Repeat("x", 53) + ".csv.gz"}
	if !reflect.DeepEqual(names, want) {
		t.Errorf("the names are %q", names)
	}
	p.stop()
	if left, _ := os.ReadDir(dir); len(left) > 0 {
		t.Errorf("%v is left", left)
	}
}

func TestDroppedFilesShareALimit(t *testing.T) {
	u := uploads{parent: t.TempDir(), room: 10}
	if _, err := u.save("short", strings.NewReader("123"), 6); err == nil {
		t.Error("a file that breaks off is accepted")
	}
	if left, _ := os.ReadDir(u.dir); len(left) > 0 {
		t.Errorf("%v is left", left)
	}
	if _, err := u.save("a", strings.NewReader("123456"), 6); err != nil {
		t.Error(err)
	}
	if _, err := u.save("b", strings.NewReader("123456"), 6); err == nil || !strings.Contains(err.Error(), "together") {
		t.Errorf("beyond the limit: %v", err)
	}
}
