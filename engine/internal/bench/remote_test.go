package main

import (
	"encoding/xml"
	"fmt"
	"net/http/httptest"
	"slices"
	"testing"
	"testing/fstest"
	"testing/synctest"
	"time"
)

func TestSlowStoreAnswersAsS3(t *testing.T) {
	files := fstest.MapFS{"large": {Data: make([]byte, storeRate/10)}, "t/a-b": {Data: []byte("abcdef")}}
	for i := range storePage {
		files[fmt.Sprint("t/a/", i)] = &fstest.MapFile{}
	}
	synctest.Test(t, func(t *testing.T) {
		s := &slowStore{files: files}
		get := func(url, span string) *httptest.ResponseRecorder {
			w, r := httptest.NewRecorder(), httptest.NewRequest("GET", url, nil)
			r.Header.Set("Range", span)
			s.ServeHTTP(w, r)
			return w
		}
		start := time.Now()
		get("/bench/large", "")
		if took := time.Since(start).Round(time.Millisecond); took != storeLatency+time.Second/10 {
			t.Errorf("the simulated time is %v", took)
		}
		if w := get("/bench/t/a-b", "bytes=-2"); w.Body.String() != "ef" || w.Header().Get("ETag") == "" {
			t.Errorf("got %q with %v", w.Body, w.Header())
		}
		if w := get("/bench/t", ""); w.Code != 404 || s.requests.Load() != 3 || s.bytes.Load() != storeRate/10+2 {
			t.Errorf("status %d after %d requests for %d bytes", w.Code, s.requests.Load(), s.bytes.Load())
		}
		for query, want := range map[string][]string{
			"prefix=t/&delimiter=/":                {"t/a-b", "t/a/"},
			"prefix=t/&continuation-token=t/a/998": {"t/a/999"},
			"prefix=none/":                         nil,
		} {
			var page listing
			var got []string
			err := xml.Unmarshal(get("/bench?list-type=2&"+query, "").Body.Bytes(), &page)
			for _, f := range page.Contents {
				got = append(got, f.Key)
			}
			for _, dir := range page.CommonPrefixes {
				got = append(got, dir.Prefix)
			}
			if err != nil || !slices.Equal(got, want) {
				t.Errorf("%s: got %v, %v", query, got, err)
			}
		}
	})
}
