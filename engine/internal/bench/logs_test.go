package main

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"testing"
)

func TestLogsHaveTheSameAnswersInAllSystems(t *testing.T) {
	o := tiny(t, "^logs/")
	o.rows, o.systems = 3000, "eau2,duckdb,clickhouse"
	var head, out bytes.Buffer
	if err := o.bench(t.Context(), &head, &out); err != nil {
		t.Fatal(err, "\n", &head)
	}
	if want := fmt.Sprintf(" of %d |", len(queriesIn("logs", 0))); !strings.Contains(head.String(), want) {
		t.Errorf("no %q in\n%s", want, &head)
	}
	if want := hasClickHouse(t.Context()); strings.Contains(out.String(), "| geometric mean") != want {
		t.Errorf("chdb is installed: %t, but the report is\n%s", want, &out)
	}
}

func TestLogsHaveNewConstantsInEachPass(t *testing.T) {
	o := options{rows: 10_000, runs: 9}
	for i, q := range queriesIn("logs", 0) {
		texts := slices.Compact(slices.Sorted(slices.Values(o.withLogConstants(q.SQL, i))))
		if len(texts) != o.logPasses() || strings.Contains(texts[0], "$") {
			t.Errorf("%s: %q", q.Name, texts)
		}
	}
}

func TestLogsContainTheConstantsAndWrongAnswersFail(t *testing.T) {
	s := &session{options: tiny(t, "")}
	var lines []*logsLine
	for i, filter := range []string{
		"tenant = $tenant", "trace_id = $trace", "ts BETWEEN $start AND $day_later",
		"trace_id IN (SELECT trace_id FROM incidents WHERE incident = $number)",
	} {
		lines = append(lines, &logsLine{texts: s.withLogConstants("SELECT ts FROM logs WHERE "+filter, i)})
	}
	wrong := &logsLine{texts: lines[1].texts, answers: []*answer{{}}}
	if _, err := s.measureLogs(t.Context(), duckFile, source{tables: logFiles}, append(lines, wrong)); err != nil {
		t.Fatal(err)
	}
	for _, l := range lines {
		if l.failed() || !slices.ContainsFunc(l.answers, func(a *answer) bool { return a.Rows > 0 }) {
			t.Errorf("%s finds nothing: %v", l.texts[0], l.err)
		}
	}
	if !strings.Contains(fmt.Sprint(wrong.err), "0 rows and 5 rows") {
		t.Errorf("a wrong answer gives %v", wrong.err)
	}
}
