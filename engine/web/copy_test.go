package web_test

import (
	"context"
	"crypto/md5"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/engine/remote"
)

// multipartStore is a store that also takes parts. An upload has its key as its id.
type multipartStore struct {
	*store
	*traffic
	uploads map[string]map[int]string
	etags   map[string]string
	// fail may return the status with which a request fails, before or after it has its effect.
	fail func(r *http.Request, key string) (before, after int)
}

func serveMultipart(t *testing.T) *multipartStore {
	s := &multipartStore{uploads: map[string]map[int]string{}, etags: map[string]string{}}
	s.store = serveBucket(t, "/s3", map[string]string{})
	s.fail = func(*http.Request, string) (int, int) { return 0, 0 }
	s.traffic = watch(t, s.store, s.serve)
	return s
}

func (s *multipartStore) serve(w http.ResponseWriter, r *http.Request, key string) {
	body, err := io.ReadAll(r.Body)
	r.Body = io.NopCloser(strings.NewReader(string(body)))
	s.store.mu.Lock()
	before, after := s.fail(r, key)
	etag := s.etags[key]
	s.store.mu.Unlock()
	switch {
	case err != nil:
	case before != 0:
		w.WriteHeader(before)
	case r.Method == http.MethodHead && etag != "":
		w.Header().Set("ETag", etag)
		http.ServeContent(w, r, "", time.Unix(1, 0), strings.NewReader(s.file(key)))
	case !strings.Contains(r.URL.RawQuery, "upload"):
		s.store.serve(w, r, key)
	default:
		status, answer := s.apply(r, key, body, w.Header())
		w.WriteHeader(max(status, after))
		io.WriteString(w, answer)
	}
}

func (s *multipartStore) apply(r *http.Request, key string, body []byte, h http.Header) (status int, answer string) {
	s.store.mu.Lock()
	defer s.store.mu.Unlock()
	parts := s.uploads[key]
	switch number, _ := strconv.Atoi(r.FormValue("partNumber")); {
	case r.Form.Has("uploads"):
		s.uploads[key] = map[int]string{}
	case parts == nil:
		return http.StatusNotFound, "<Error><Code>NoSuchUpload</Code><Message>no upload</Message></Error>"
	case r.Method == http.MethodPut:
		parts[number] = string(body)
		h.Set("ETag", fmt.Sprintf(`"%x"`, md5.Sum(body)))
		return http.StatusOK, ""
	case r.Method == http.MethodDelete:
		delete(s.uploads, key)
		return http.StatusNoContent, ""
	default:
		content, sums := "", md5.New()
		for number := 1; number <= len(parts); number++ {
			sum := md5.Sum([]byte(parts[number]))
			sums.Write(sum[:])
			content += parts[number]
		}
		s.files[key], s.etags[key] = content, fmt.Sprintf(`"%x-%d"`, sums.Sum(nil), len(parts))
		delete(s.uploads, key)
	}
	return http.StatusOK, "<Result><Bucket>data</Bucket><UploadId>id</UploadId></Result>"
}

func (s *multipartStore) file(key string) string {
	s.store.mu.Lock()
	defer s.store.mu.Unlock()
	return s.files[key]
}

// expectFiles fails unless the store has a number of files, and no unfinished upload.
func (s *multipartStore) expectFiles(want int) {
	s.t.Helper()
	s.store.mu.Lock()
	defer s.store.mu.Unlock()
	if len(s.files) != want || len(s.uploads) > 0 {
		s.t.Errorf("the files are %q, want %d; %d uploads are unfinished",
			slices.Collect(maps.Keys(s.files)), want, len(s.uploads))
	}
}

// wideRows is a query for 20 MB of CSV, which are three parts.
const wideRows = "SELECT i, REPEAT('x', 993) AS s FROM RANGE(20000) r(i)"

func wideText() string {
	var b strings.Builder
	b.WriteString("i,s\n")
	for i := range 20000 {
		fmt.Fprintf(&b, "%d,%s\n", i, strings.Repeat("x", 993))
	}
	return b.String()
}

func TestPartsGoUpTogetherAndAreRetried(t *testing.T) {
	e := OpenEngine(t, engine.Options{})
	for _, q := range []engine.DB{e, ServeTo(t, e, remote.ServeOptions{})} {
		s, failed := serveMultipart(t), map[string]bool{}
		s.expectTogether(map[string]int{`partNumber`: 3})
		s.fail = func(r *http.Request, _ string) (before, after int) {
			name := r.Method + r.URL.RawQuery
			if failed[name] {
				return 0, 0
			}
			failed[name] = true
			return map[string]int{"PUTpartNumber=2&uploadId=id": 503}[name], map[string]int{"POSTuploadId=id": 500}[name]
		}
		asker(t, q, "s3://data")("COPY ("+wideRows+") TO '@/a.csv'", "20,000 rows")
		s.expectCounts(map[string]int{`partNumber=[13]`: 2, `partNumber=2`: 2, `POST .*uploadId`: 2})
		s.expectFiles(1)
		if s.file("a.csv") != wideText() {
			t.Error("the server has other bytes")
		}
	}
}

// endless is a query that only an error ends.
const endless = "SELECT i, REPEAT('x', 993) || i AS s FROM RANGE(1000000000000) r(i)"

func TestPartsGoUpWhileTheQueryRunsAndItsEndRemovesThem(t *testing.T) {
	e := OpenEngine(t, engine.Options{})
	for _, q := range []engine.DB{e, ServeTo(t, e, remote.ServeOptions{})} {
		for _, isCancelled := range []bool{false, true} {
			s := serveMultipart(t)
			ctx, cancel := context.WithCancel(t.Context())
			s.fail = func(r *http.Request, _ string) (before, after int) {
				if r.FormValue("partNumber") == "2" && isCancelled {
					cancel()
				} else if r.FormValue("partNumber") == "2" {
					return http.StatusForbidden, 0
				}
				return 0, 0
			}
			_, err := q.Exec(ctx, "COPY ("+endless+") TO 's3://data/a.csv'")
			cancel()
			if errors.Is(err, context.Canceled) != isCancelled || strings.Contains(fmt.Sprint(err), "AWS_") == isCancelled {
				t.Errorf("cancelled %v: got %v", isCancelled, err)
			}
			s.expectFiles(0)
		}
	}
}

func TestAQueryThatFailsLateKeepsTheOldFile(t *testing.T) {
	s := serveMultipart(t)
	ask := asker(t, OpenEngine(t, engine.Options{Threads: 1}), "s3://data")
	ask("COPY (SELECT 7 AS n) TO '@/a.csv'", "1 row")
	ask("COPY (SELECT s, CASE i WHEN 60000 THEN ERROR('late') END FROM ("+endless+")) TO '@/a.csv'", "late")
	s.expectCounts(map[string]int{`POST .*uploads`: 1})
	s.expectFiles(1)
	ask("FROM '@/a.csv'", "\n7\n")
}

func TestAnUploadThatTheServerHasDroppedIsAnError(t *testing.T) {
	s := serveMultipart(t)
	ask := asker(t, OpenEngine(t, engine.Options{}), "s3://data")
	ask("COPY ("+wideRows+") TO '@/a.csv'", "written")
	s.fail = func(r *http.Request, key string) (before, after int) {
		if r.Method == http.MethodPost {
			delete(s.uploads, key)
		}
		return 0, 0
	}
	ask("COPY ("+strings.Replace(wideRows, "'x'", "'y'", 1)+") TO '@/a.csv'", "no upload")
}

// manyPartitions has 70 small ones, and one with two parts.
const manyPartitions = "COPY (SELECT *, LEAST(i, 70) AS k FROM (" + wideRows + ") WHERE i < 9000) " +
	"TO '@/t' (FORMAT csv, PARTITION_BY (k)"

func TestPartitionsGoUpTogether(t *testing.T) {
	s := serveMultipart(t)
	s.expectTogether(map[string]int{`PUT .*csv$`: 64})
	ask := asker(t, OpenEngine(t, engine.Options{Threads: 1}), "s3://data")
	ask(manyPartitions+")", "9,000 rows")
	s.expectFiles(71)
	s.expectCounts(map[string]int{`partNumber`: 2})
	ask("SELECT COUNT(*), SUM(LENGTH(s)) FROM '@/t' WHERE k = LEAST(i, 70)", "\n9000 | 8937000\n")
}

func TestPartitionsThatFailLeaveNoFiles(t *testing.T) {
	s := serveMultipart(t)
	s.fail = func(r *http.Request, key string) (before, after int) {
		if strings.HasPrefix(key, "t/k=33/") {
			return http.StatusForbidden, 0
		}
		return 0, 0
	}
	ask := asker(t, OpenEngine(t, engine.Options{}), "s3://data")
	ask(manyPartitions+")", "AWS_PROFILE")
	s.expectFiles(0)
	removed := s.count(`DELETE .*csv$`)
	ask(manyPartitions+", OVERWRITE_OR_IGNORE)", "AWS_PROFILE") // its files may have replaced others
	s.expectCounts(map[string]int{`DELETE .*csv$`: removed})
}

func TestPartitionsThatFailKeepFilesThatMayHaveReplacedOthers(t *testing.T) {
	for _, name := range []string{"data_", "_hidden"} {
		s := serveMultipart(t)
		s.files["t/k=0/"+name+"0.csv"] = "i\n7\n"
		s.expectTogether(map[string]int{`PUT .*0.csv$`: 2}) // else the refusal may keep the other from being sent
		s.fail = func(_ *http.Request, key string) (before, after int) {
			isListing := key == ""
			if isListing && name == "data_" || strings.HasPrefix(key, "t/k=1/") {
				return http.StatusForbidden, 0
			}
			return 0, 0
		}
		asker(t, OpenEngine(t, engine.Options{}), "s3://data")("COPY (SELECT i, i AS k FROM RANGE(2) r(i)) "+
			"TO '@/t' (FORMAT csv, PARTITION_BY (k), FILENAME_PATTERN '"+name+"{i}')", "AWS_PROFILE")
		s.expectCounts(map[string]int{`PUT .*0.csv$`: 2})
		s.expectFiles(1)
	}
}

func TestALargeFileGoesToAWebServerInOnePiece(t *testing.T) {
	ask := asker(t, OpenEngine(t, engine.Options{}), serve(t).url)
	ask("COPY ("+wideRows+") TO '@/a.csv'", "written")
	ask("SELECT COUNT(DISTINCT i), SUM(LENGTH(s)) FROM '@/a.csv'", "\n20000 | 19860000\n")
}

func testS3Uploads(t *testing.T, e *engine.Engine) {
	ask := asker(t, e, "s3://data/uploads")
	ask("COPY ("+wideRows+") TO '@/a.csv'", "written")
	ask("COPY (SELECT s, CASE i WHEN 60000 THEN ERROR('late') END FROM ("+endless+")) TO '@/a.csv'", "late")
	ask("SELECT COUNT(DISTINCT i), SUM(LENGTH(s)) FROM '@/a.csv'", "\n20000 | 19860000\n")
	ask(manyPartitions+")", "9,000 rows")
	ask("SELECT COUNT(*), SUM(LENGTH(s)) FROM '@/t' WHERE k = LEAST(i, 70)", "\n9000 | 8937000\n")
}
