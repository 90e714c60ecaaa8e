package web

import (
	"errors"
	"net/http"
	"os"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestRetriesWaitAsLongAsTheServerNeeds(t *testing.T) {
	answer := func(status int, after string) error {
		return byStatus(status, http.Header{"Retry-After": {after}, "Date": {"Mon, 01 Jan 2024 00:00:00 GMT"}}, errors.New("refused"))
	}
	for _, c := range []struct {
		name  string
		err   error
		down  time.Duration // of simulated time
		tries int           // at most
		want  string
	}{
		{"seconds", answer(429, "90"), 90 * time.Second, 2, ""},
		{"a date", answer(503, "Mon, 01 Jan 2024 00:02:00 GMT"), 2 * time.Minute, 2, ""},
		{"in the making", answer(202, "20"), time.Minute, 4, ""},
		{"no advice", answer(503, "soon"), 45 * time.Second, busyTries, ""},
		{"too long", answer(429, "3600"), time.Hour, 1, "try again after 1h0m0s"},
		{"for ever", answer(429, "99999999999999999999"), time.Hour, 1, "try again after"},
		{"forbidden", answer(403, "1"), time.Hour, 1, "refused"},
		{"silent", os.ErrDeadlineExceeded, time.Hour, silentTries, "EAU2_HTTP_TIMEOUT"},
	} {
		synctest.Test(t, func(t *testing.T) {
			up, n := time.Now().Add(c.down), 0
			err := retry(t.Context(), func() error {
				n++
				if time.Now().Before(up) {
					return c.err
				}
				return nil
			})
			if n > c.tries || (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
				t.Errorf("%s: %v after %d tries", c.name, err, n)
			}
		})
	}
}

func TestTheTimeoutIsASetting(t *testing.T) {
	t.Setenv("EAU2_HTTP_TIMEOUT", "10m")
	if d, err := silence(); d != 10*time.Minute || err != nil {
		t.Error(d, err)
	}
	t.Setenv("EAU2_HTTP_TIMEOUT", "10")
	if _, err := silence(); err == nil {
		t.Error("a number without a unit is taken")
	}
}

func FuzzAnswer(f *testing.F) {
	f.Add("gzip, br", "bytes 0-3/4", "\x1f\x8b\x08\x00")
	f.Add("deflate", "bytes 0-0/*", "<html>")
	f.Fuzz(func(t *testing.T, encoding, part, body string) {
		h := http.Header{"Content-Encoding": {encoding}, "Content-Range": {part}, "Retry-After": {part}}
		file := newFile(t.Context(), "a.csv.gz")
		file.space.Limit = 1 << 20
		file.copy, _, _, _ = file.spool(h, strings.NewReader(body))
		file.release()
		if retryAfter(h) < 0 || file.space.Used() != 0 {
			t.Errorf("a pause of %v, and %d bytes on disk", retryAfter(h), file.space.Used())
		}
	})
}
