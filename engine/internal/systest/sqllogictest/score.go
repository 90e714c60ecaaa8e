package main

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/dolthub/sqllogictest/go/logictest"
)

// A score counts the queries that ran, those that passed, and the failures by reason.
type score struct {
	queries, passed int
	failures        map[string]failure
}

// A failure is a reason, with the first record that failed for it.
type failure struct {
	count   int
	example *logictest.ResultLogEntry
}

// add counts the records of a log. A statement that fails is a failure, but no query.
func (s *score) add(entries []*logictest.ResultLogEntry) {
	for _, e := range entries {
		if e.Result == logictest.Skipped {
			continue
		}
		if strings.HasPrefix(e.Query, "SELECT") {
			s.queries++
			if e.Result == logictest.Ok {
				s.passed++
			}
		}
		if e.Result != logictest.Ok {
			s.fail(reason(e.ErrorMessage), failure{1, e})
		}
	}
}

func (s *score) fail(why string, f failure) {
	if s.failures == nil {
		s.failures = map[string]failure{}
	}
	if old, ok := s.failures[why]; ok {
		f = failure{old.count + f.count, old.example}
	}
	s.failures[why] = f
}

func (s *score) merge(t *score) {
	s.queries += t.queries
	s.passed += t.passed
	for why, f := range t.failures {
		s.fail(why, f)
	}
}

func (s *score) String() string { return fmt.Sprintf("%d of %d queries pass", s.passed, s.queries) }

// writeFailures writes the reasons, the most frequent first.
func (s *score) writeFailures(out io.Writer) {
	reasons := slices.SortedFunc(maps.Keys(s.failures), func(a, b string) int {
		return cmp.Or(cmp.Compare(s.failures[b].count, s.failures[a].count), cmp.Compare(a, b))
	})
	for _, why := range reasons {
		f := s.failures[why]
		fmt.Fprintf(out, "\n%d × %s\n  %s:%d: %s\n  %s\n", f.count, why, f.example.TestFile, f.example.LineNum, f.example.Query, f.example.ErrorMessage)
	}
}

var (
	expected = regexp.MustCompile(` Expected .*| at position .*`)
	detail   = regexp.MustCompile(`[0-9]+(\.[0-9]+)?`)
)

// reason returns a message without what differs between records that fail alike.
func reason(message string) string {
	return detail.ReplaceAllString(expected.ReplaceAllString(message, ""), "N")
}
