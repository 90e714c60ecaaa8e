package web_test

import (
	"bytes"
	"cmp"
	"compress/flate"
	"compress/gzip"
	"compress/zlib"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/klauspost/compress/zstd"

	"github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

// listen returns the address of a server.
func listen(t *testing.T, handler http.HandlerFunc) string {
	s := httptest.NewServer(handler)
	t.Cleanup(s.Close)
	return s.URL
}

func send(w http.ResponseWriter, r *http.Request, b []byte) {
	http.ServeContent(w, r, "", time.Time{}, bytes.NewReader(b))
}

// ones returns a CSV file in which the sum of k is n.
func ones(n int) []byte {
	return []byte("k,s\n" + strings.Repeat("1,"+strings.Repeat("x", 97)+"\n", n))
}

func TestAnswersThatTheStandardAllows(t *testing.T) {
	data, requests := ones(12000), atomic.Int64{}
	root := listen(t, func(w http.ResponseWriter, r *http.Request) {
		n, from, to := requests.Add(1), 0, 0
		_, err := fmt.Sscanf(r.Header.Get("Range"), "bytes=%d-%d", &from, &to)
		switch kind := r.URL.RawQuery; {
		case err != nil:
		case kind == "whole-later" && n > 1:
			r.Header.Del("Range")
		case kind == "short":
			r.Header.Set("Range", fmt.Sprintf("bytes=%d-%d", from, min(to, from+999)))
		case kind == "capped":
			r.Header.Set("Range", fmt.Sprintf("bytes=%d-%d", from, min(to, from+300000)))
		case kind == "etags":
			w.Header().Set("ETag", fmt.Sprintf(`"%d"`, n))
		case kind == "dates":
			w.Header().Set("Last-Modified", time.Unix(n, 0).UTC().Format(http.TimeFormat))
		case kind == "no-total":
			w.Header().Set("Content-Range", fmt.Sprintf("bytes %d-%d/*", from, to))
			w.WriteHeader(http.StatusPartialContent)
			w.Write(data[from : to+1])
			return
		case kind == "400", kind == "416", kind == "501", kind == "403-later" && n > 1:
			fmt.Sscanf(kind, "%d", &from)
			w.WriteHeader(from)
			return
		}
		send(w, r, data)
	})
	e := OpenEngine(t, engine.Options{})
	for _, kind := range []string{"whole-later", "short", "capped", "etags", "dates", "no-total", "400", "416", "501", "403-later"} {
		requests.Store(0)
		asker(t, e, root)("SELECT SUM(k) FROM '@/a.csv?"+kind+"'", "12000")
		if requests.Load() > 30 {
			t.Errorf("%s: %d requests", kind, requests.Load())
		}
	}
}

func encoded(b []byte, encodings string) []byte {
	for encoding := range strings.SplitSeq(encodings, ",") {
		var out bytes.Buffer
		var w io.WriteCloser
		switch encoding {
		case "gzip":
			w, _ = gzip.NewWriterLevel(&out, gzip.NoCompression) // so that it takes several ranges
		case "deflate":
			w = zlib.NewWriter(&out)
		case "raw":
			w, _ = flate.NewWriter(&out, flate.BestSpeed)
		case "zstd":
			w, _ = zstd.NewWriter(&out, zstd.WithEncoderConcurrency(1))
		case "br": // one block that is not compressed, and an empty last one (RFC 7932, 9.2)
			head := (len(b)-1)<<4 | 1<<20
			return append(append([]byte{byte(head), byte(head >> 8), byte(head >> 16)}, b...), 3)
		default:
			continue
		}
		w.Write(b)
		w.Close()
		b = out.Bytes()
	}
	return b
}

func TestWhatTheServerEncodesIsDecoded(t *testing.T) {
	e := OpenEngine(t, engine.Options{})
	for _, c := range []struct {
		name, applied, declared string
		rows                    int
		want                    string
	}{
		{"a.csv", "deflate", "deflate", 900, ""}, {"a.csv", "raw", "deflate", 900, ""}, {"a.csv", "br", "br", 321, ""},
		{"a.csv", "zstd", "zstd", 900, ""}, {"a.csv", "gzip", "X-Gzip", 900, ""}, {"a.csv", "deflate,gzip", "deflate, gzip", 900, ""},
		{"a.csv.gz", "gzip", "gzip", 900, ""}, {"a.csv.gz", "gzip", "gzip", 321, ""}, {"a.csv.gz", "gzip,gzip", "gzip", 900, ""},
		{"a.csv", "", "UTF-8", 900, ""}, {"a.csv", "", "gzip", 900, ""}, {"a.csv", "", "compress", 900, "cannot decode"},
	} {
		data := encoded(ones(c.rows), c.applied)
		root := listen(t, func(w http.ResponseWriter, r *http.Request) {
			if r.Header.Get("Accept-Encoding") != "identity" {
				t.Errorf("Accept-Encoding is %q", r.Header.Get("Accept-Encoding"))
			}
			w.Header().Set("Content-Encoding", c.declared)
			send(w, r, data)
		})
		asker(t, e, root)(fmt.Sprintf("SELECT 'sum ' || SUM(k) FROM '@/%s' -- %s", c.name, c.applied), cmp.Or(c.want, fmt.Sprint("sum ", c.rows)))
	}
}

func TestPagesAreNotData(t *testing.T) {
	e := OpenEngine(t, engine.Options{})
	for _, c := range []struct {
		name, kind, body, want string
		status                 int
	}{
		{"a.csv", "text/plain", "\n<!-- x --><!DOCTYPE HTML>\n" + strings.Repeat("<p>\n", 30000), "web page", 0},
		{"a.parquet", "text/html", "<form>Sign in</form>", "web page", 0},
		{"a.csv", "text/html", "k\n<p>seven</p>\n", "seven", 0},
		{"a.sor", "text/html", "<html> <77>\n<body> <78>\n", "78", 0},
		{"a.json", "application/json", `{"state": "pending"}`, "202 Accepted", http.StatusAccepted},
		{"a.csv", "text/csv", "", "204 No Content", http.StatusNoContent},
	} {
		root := listen(t, func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("Content-Type", c.kind)
			if c.status == 0 {
				send(w, r, []byte(c.body))
				return
			}
			w.Header().Set("Retry-After", "86400")
			w.WriteHeader(c.status)
			io.WriteString(w, c.body)
		})
		asker(t, e, root)("FROM '@/"+c.name+"'", c.want)
	}
}

func TestALargeTextTravelsOnceInFewRequests(t *testing.T) {
	data, requests, sent := ones(80000), atomic.Int64{}, atomic.Int64{}
	root := listen(t, func(w http.ResponseWriter, r *http.Request) {
		requests.Add(1)
		send(counted{w, &sent}, r, data)
	})
	e := OpenEngine(t, engine.Options{Threads: 1})
	rows, err := e.Query(engine.Once(t.Context()), "SELECT SUM(k) FROM '"+root+"/a.csv'")
	if _, all := ReadAll(t, rows, err); Cell(all[0][0]) != "80000" {
		t.Errorf("the sum is %v", all)
	}
	if requests.Load() > 32 || sent.Load() > int64(len(data))+3<<19 { // 16 requests are for a sample
		t.Errorf("%d requests and %d bytes for %d", requests.Load(), sent.Load(), len(data))
	}
}

func TestCopiesAreInTheTemporarySpaceOfTheEngine(t *testing.T) {
	root := listen(t, func(w http.ResponseWriter, r *http.Request) {
		io.Copy(io.Discard, r.Body)
		if r.Method == http.MethodGet {
			w.Write(ones(4000))
		}
	})
	missing := filepath.Join(t.TempDir(), "missing")
	for want, o := range map[string]engine.Options{missing: {TempDir: missing}, "limit": {TempLimit: 1000}} {
		ask := asker(t, OpenEngine(t, o), root)
		ask("COPY (FROM RANGE(1000)) TO '@/a.csv'", want[strings.LastIndexAny(want, `/\`)+1:])
		ask("SELECT SUM(k) FROM '@/a.csv'", want)
	}
	e := OpenEngine(t, engine.Options{})
	asker(t, e, root)("SELECT SUM(k) FROM '@/a.csv'", "4000")
	WaitFor(t, func() bool { return Core(e).Space.Used() == 0 })
}
