package web_test

import (
	"crypto/hmac"
	"crypto/sha256"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

// store is a server of S3 with the bucket "data" in the region eu-west-1.
type store struct {
	mu      sync.Mutex
	files   map[string]string
	gets    map[string]int
	moved   atomic.Int64     // requests that were signed for another region
	before  func()           // each GET of a file
	handler http.HandlerFunc // replaces serve unless it is nil
}

// serveBucket points the process to a new store, whose endpoint has a path.
func serveBucket(t *testing.T, path string, files map[string]string) *store {
	s := &store{files: files, gets: map[string]int{}, before: func() {}}
	root := listen(t, func(w http.ResponseWriter, r *http.Request) {
		key, ok := strings.CutPrefix(r.URL.Path, path+"/data/")
		switch {
		case !ok:
			w.WriteHeader(http.StatusNotFound)
		case !strings.Contains(r.Header.Get("Authorization"), "/eu-west-1/"):
			s.moved.Add(1)
			w.Header().Set("X-Amz-Bucket-Region", "eu-west-1")
			w.WriteHeader(http.StatusMovedPermanently)
		case !isSigned(r):
			w.WriteHeader(http.StatusForbidden)
		case s.handler != nil:
			s.handler(w, r)
		default:
			s.serve(w, r, key)
		}
	})
	none := filepath.Join(t.TempDir(), "none")
	for name, value := range map[string]string{"ENDPOINT_URL_S3": root + path, "EC2_METADATA_DISABLED": "true", "REGION": "us-east-1", "ACCESS_KEY_ID": "key",
		"SECRET_ACCESS_KEY": "secret", "SESSION_TOKEN": "", "PROFILE": "default", "CONFIG_FILE": none, "SHARED_CREDENTIALS_FILE": none, "IGNORE_CONFIGURED_ENDPOINT_URLS": ""} {
		t.Setenv("AWS_"+name, value)
	}
	return s
}

// isSigned checks Signature Version 4 for the request as it has arrived.
func isSigned(r *http.Request) bool {
	parts := regexp.MustCompile(`Credential=key/(.*), ?SignedHeaders=(.*), ?Signature=(.*)`).FindStringSubmatch(r.Header.Get("Authorization"))
	scope, names, signature := parts[1], parts[2], parts[3]
	r.Header.Set("Host", r.Host)
	request := r.Method + "\n" + strings.Replace(r.RequestURI+"?", "?", "\n", 1)
	request = strings.TrimSuffix(request, "?") + "\n"
	for name := range strings.SplitSeq(names, ";") {
		request += name + ":" + r.Header.Get(name) + "\n"
	}
	request += "\n" + names + "\n" + r.Header.Get("X-Amz-Content-Sha256")
	sum := []byte("AWS4secret")
	for _, text := range append(strings.Split(scope, "/"), fmt.Sprintf("AWS4-HMAC-SHA256\n%s\n%s\n%x", r.Header.Get("X-Amz-Date"), scope, sha256.Sum256([]byte(request)))) {
		mac := hmac.New(sha256.New, sum)
		io.WriteString(mac, text)
		sum = mac.Sum(nil)
	}
	return fmt.Sprintf("%x", sum) == signature
}

func (s *store) serve(w http.ResponseWriter, r *http.Request, key string) {
	if r.Method == http.MethodGet && key != "" {
		s.before()
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	content, ok := s.files[key]
	switch {
	case r.Method == http.MethodPut:
		b, _ := io.ReadAll(r.Body)
		s.files[key] = string(b)
	case r.Method == http.MethodDelete:
		delete(s.files, key)
		w.WriteHeader(http.StatusNoContent)
	case key == "":
		io.WriteString(w, "<ListBucketResult><EncodingType>url</EncodingType>")
		for _, key := range slices.Sorted(maps.Keys(s.files)) {
			if strings.HasPrefix(key, r.FormValue("prefix")) {
				fmt.Fprintf(w, `<Contents><Key>%s</Key><Size>%d</Size><ETag>"1"</ETag></Contents>`, url.QueryEscape(key), len(s.files[key]))
			}
		}
		io.WriteString(w, "</ListBucketResult>")
	case !ok:
		w.WriteHeader(http.StatusNotFound)
	default:
		s.gets[key]++
		w.Header().Set("ETag", `"1"`)
		http.ServeContent(w, r, "", time.Unix(1, 0), strings.NewReader(content))
	}
}

func TestABucketHasTheRowsOfADisk(t *testing.T) {
	files, dir := map[string]string{}, t.TempDir()
	for i, key := range []string{"why?.csv", "why2.csv", "a*.csv", "ab.csv", "r [1].csv", "r 1.csv", "t/a.csv", "t/README.md", "t/_temporary/0/a.csv", "t/old/b.csv", "t/_log/c.csv", "plain/part"} {
		files[key] = fmt.Sprintf("k\n%d\n", 1<<i)
		if path := filepath.Join(dir, key); os.MkdirAll(filepath.Dir(path), 0o777) != nil || os.WriteFile(path, []byte(files[key]), 0o666) != nil {
			t.Skip("the file system does not allow " + key)
		}
	}
	files["t/"] = ""
	serveBucket(t, "", files)
	e := OpenEngine(t, engine.Options{})
	ask := asker(t, e, "s3://data")
	for _, name := range []string{"why?.csv", "wh??.csv", "a*.csv", "r [1].csv", "", "t/", "t", "t/**/*.csv", "t/_log/", "plain/**"} {
		want := Text(t, e, "FROM '"+dir+"/"+name+"'", false)
		ask("FROM '@/"+name+"'", want)
		if strings.Contains(want, "error") {
			t.Error(want)
		}
	}
	ask("FROM '@/plain'", "a pattern with /**")
	ask("FROM '@/none'", "does not exist")
}

func TestAnEndpointWithAPath(t *testing.T) {
	s := serveBucket(t, "/storage/v1", map[string]string{"t/_SUCCESS": ""})
	ask := asker(t, OpenEngine(t, engine.Options{}), "s3://data")
	const write = "COPY (SELECT i, CASE i % 3 WHEN 0 THEN 'a b+c' WHEN 1 THEN '' END AS k FROM RANGE(100) i) TO '@/t' (FORMAT parquet, PARTITION_BY (k))"
	ask(write, "100 rows")
	ask(write, "files already")
	ask("SELECT SUM(i) FROM '@/t'", "4950")
	if len(s.files) != 4 {
		t.Errorf("the files are %v", slices.Collect(maps.Keys(s.files)))
	}
	t.Setenv("AWS_PROFILE", "misspelt")
	ask("FROM '@/t'", `profile "misspelt"`)
}

func TestSmallFilesComeInParallelWithOneRequestEach(t *testing.T) {
	files := map[string]string{}
	for i := range 50 { // more bytes than stay in memory
		files[fmt.Sprintf("t/%d.csv", i)] = string(ones(2000))
	}
	s := serveBucket(t, "", files)
	arrived, together := make(chan struct{}), make(chan struct{})
	pair := sync.OnceFunc(func() { close(together) })
	s.before = func() { // no request is answered until two wait
		select {
		case arrived <- struct{}{}:
		case <-arrived:
			pair()
		case <-together:
		case <-time.After(time.Minute):
			t.Error("one request at a time")
			pair()
		}
	}
	asker(t, OpenEngine(t, engine.Options{}), "s3://data")("SELECT SUM(k) FROM '@/t/*.csv'", "100000")
	for key, n := range s.gets {
		if n != 1 {
			t.Errorf("%d requests for %s", n, key)
		}
	}
}
