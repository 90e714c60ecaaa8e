package main

import (
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"github.com/eau2db/eau2/cluster"
)

func TestMetricsFollowTheLog(t *testing.T) {
	var status cluster.LogStatus
	r := prometheus.NewRegistry()
	r.MustRegister(logCollector(func() cluster.LogStatus { return status }))
	for _, c := range []struct {
		status cluster.LogStatus
		want   []string
	}{
		{cluster.LogStatus{}, []string{"voters 0", `role{role="voter"} 0`}},
		{cluster.LogStatus{Role: cluster.RoleVoter, Voters: 2, LiveVoters: 1}, []string{"has_majority 0", "has_leader 0", "voters_live 1"}},
		{cluster.LogStatus{Role: cluster.RoleLearner, Leader: "a", Voters: 3, LiveVoters: 2, Term: 4, Applied: 5, Lag: 6},
			[]string{"has_majority 1", "has_leader 1", `role{role="learner"} 1`, "term 4", "applied_index 5", "lag_commits 6"}},
	} {
		status = c.status
		out := httptest.NewRecorder()
		promhttp.HandlerFor(r, promhttp.HandlerOpts{}).ServeHTTP(out, httptest.NewRequest("GET", "/metrics", nil))
		text := out.Body.String()
		if !hasLogMetrics(text, c.want...) || status.Voters == 0 && strings.Contains(text, "has_") {
			t.Errorf("%+v gives\n%s\nwant %q", status, text, c.want)
		}
	}
}

// hasLogMetrics reports whether text has all lines, which lack the prefix of the log's metrics.
func hasLogMetrics(text string, lines ...string) bool {
	for _, line := range lines {
		if !strings.Contains(text, "\neau2_log_"+line+"\n") {
			return false
		}
	}
	return true
}
