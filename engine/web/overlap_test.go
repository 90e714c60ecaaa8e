package web_test

import (
	"net/http"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"
)

// traffic records the requests to a store, and holds some back until others have arrived. A request
// is named as in "GET t/a.csv", "LIST t/", or "PUT a.csv?partNumber=1&uploadId=1".
type traffic struct {
	t *testing.T

	mu       sync.Mutex
	requests []string
	meetings []*meeting
}

// meeting is requests of which none is answered until all are in flight.
type meeting struct {
	missing  map[*regexp.Regexp]int
	complete chan struct{}
}

// watch makes the requests to s pass a new traffic, and then go to serve.
func watch(t *testing.T, s *store, serve func(w http.ResponseWriter, r *http.Request, key string)) *traffic {
	all := &traffic{t: t}
	s.handler = func(w http.ResponseWriter, r *http.Request) {
		_, key, _ := strings.Cut(r.URL.Path, "/data/")
		name := strings.TrimSuffix(r.Method+" "+key+"?"+r.URL.RawQuery, "?")
		if key == "" {
			name = "LIST " + r.FormValue("prefix")
		}
		all.arrive(name)
		serve(w, r, key)
	}
	return all
}

// expectTogether fails the test unless some numbers of requests that match patterns are in flight
// at once.
func (all *traffic) expectTogether(counts map[string]int) {
	m := &meeting{missing: map[*regexp.Regexp]int{}, complete: make(chan struct{})}
	for pattern, n := range counts {
		m.missing[regexp.MustCompile(pattern)] = n
	}
	all.mu.Lock()
	defer all.mu.Unlock()
	all.meetings = append(all.meetings, m)
	all.t.Cleanup(func() {
		if !m.isComplete() {
			all.t.Errorf("these requests were never sent: %v", m.missing)
		}
	})
}

func (m *meeting) isComplete() bool {
	select {
	case <-m.complete:
		return true
	default:
		return false
	}
}

// join reports whether a request belongs to m.
func (m *meeting) join(name string) (belongs bool) {
	left := 0
	for pattern := range m.missing {
		if pattern.MatchString(name) {
			m.missing[pattern]--
			belongs = true
		}
		left += max(m.missing[pattern], 0)
	}
	if left == 0 {
		close(m.complete)
	}
	return belongs
}

func (all *traffic) arrive(name string) {
	all.mu.Lock()
	all.requests = append(all.requests, name)
	i := slices.IndexFunc(all.meetings, func(m *meeting) bool { return !m.isComplete() && m.join(name) })
	if i < 0 {
		all.mu.Unlock()
		return
	}
	m := all.meetings[i]
	all.mu.Unlock()
	select {
	case <-m.complete:
	case <-time.After(time.Minute):
		all.mu.Lock()
		defer all.mu.Unlock()
		if !m.isComplete() {
			all.t.Errorf("%s waits in vain for %v", name, m.missing)
			close(m.complete)
		}
	}
}

// count returns how many of the requests so far match a pattern.
func (all *traffic) count(pattern string) (n int) {
	all.mu.Lock()
	defer all.mu.Unlock()
	matches := regexp.MustCompile(pattern).MatchString
	for _, name := range all.requests {
		if matches(name) {
			n++
		}
	}
	return n
}

func (all *traffic) expectCounts(counts map[string]int) {
	all.t.Helper()
	for pattern, want := range counts {
		if got := all.count(pattern); got != want {
			all.t.Errorf("%d requests match %s, want %d", got, pattern, want)
		}
	}
}
