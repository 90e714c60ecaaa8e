package web_test

import (
	"crypto/md5"
	"encoding/base64"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
)

func TestUploadsHaveChecksumsAndRepeatOnlyWhatFailed(t *testing.T) {
	large := strings.Repeat("0123456", 17<<20/7)
	for _, c := range []struct {
		content, failing string
		status           int
		code, want       string
	}{
		{"", "PUT", 400, "RequestTimeout", "map[PUT:2]"},
		{"abc", "PUT", 400, "BadDigest", "map[PUT:2]"},
		{"abc", "PUT", 400, "InvalidRequest", "map[PUT:1]"},
		{large, "PUT2id", 503, "SlowDown", "map[POST:1 POSTid:1 PUT1id:1 PUT2id:2]"},
		{large, "POSTid", 200, "InternalError", "map[POST:1 POSTid:2 PUT1id:1 PUT2id:1]"},
		{large, "POSTid", 404, "NoSuchUpload", "map[DELETEid:1 POST:2 POSTid:2 PUT1id:2 PUT2id:2]"},
		{large, "POSTid", 400, "InvalidRequest", "map[DELETEid:1 POST:1 POSTid:1 PUT1id:1 PUT2id:1]"},
	} {
		s, requests := serveBucket(t, "/s3", map[string]string{}), map[string]int{}
		s.handler = func(w http.ResponseWriter, r *http.Request) {
			body, _ := io.ReadAll(r.Body)
			name, sum := r.Method+r.FormValue("partNumber")+r.FormValue("uploadId"), md5.Sum(body)
			if r.Method == http.MethodPut && r.Header.Get("Content-MD5") != base64.StdEncoding.EncodeToString(sum[:]) {
				t.Errorf("%s has the checksum %q", name, r.Header.Get("Content-MD5"))
			}
			s.mu.Lock()
			defer s.mu.Unlock()
			requests[name]++
			if name == c.failing && requests[name] == 1 {
				w.WriteHeader(c.status)
				fmt.Fprintf(w, "<Error><Code>%s</Code><Message>no</Message></Error>", c.code)
				return
			}
			s.files[name] = string(body)
			io.WriteString(w, "<Result><Bucket>data</Bucket><UploadId>id</UploadId></Result>")
		}
		err := putObject(t, "file", c.content)
		s.mu.Lock()
		if got := fmt.Sprint(requests); got != c.want || (err != nil) != (c.code == "InvalidRequest") {
			t.Errorf("%s: requests %s, error %v; want %s", c.code, got, err, c.want)
		}
		if err == nil && s.files["PUT"]+s.files["PUT1id"]+s.files["PUT2id"] != c.content {
			t.Errorf("%s: the server has other bytes", c.code)
		}
		s.mu.Unlock()
	}
}
