package main

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/eau2db/eau2/cluster"
)

// logCollector returns the metrics of the commit log. Those of a scrape come from one call of
// status.
func logCollector(status func() cluster.LogStatus) prometheus.CollectorFunc {
	return func(out chan<- prometheus.Metric) {
		gauge := func(name, help string, labels prometheus.Labels, value float64) {
			out <- prometheus.MustNewConstMetric(prometheus.NewDesc("eau2_log_"+name, help, nil, labels), prometheus.GaugeValue, value)
		}
		s := status()
		for _, role := range []cluster.Role{cluster.RoleLeader, cluster.RoleVoter, cluster.RoleLearner} {
			gauge("role", "1 for the role of this node in the commit log.", prometheus.Labels{"role": string(role)}, oneIf(s.Role == role))
		}
		gauge("voters", "Nodes that vote, with the leader.", nil, float64(s.Voters))
		gauge("voters_live", "Voters that are up.", nil, float64(s.LiveVoters))
		gauge("lag_commits", "Commits that this node has not applied yet.", nil, float64(s.Lag))
		gauge("term", "Raft's term, which rises with each election.", nil, float64(s.Term))
		gauge("applied_index", "Index of the last entry that this node has applied.", nil, float64(s.Applied))
		if s.Voters > 0 { // a log that has not started must raise no alert
			gauge("has_majority", "1 if a majority of the voters is up.", nil, oneIf(s.HasMajority()))
			gauge("has_leader", "1 if this node knows a leader.", nil, oneIf(s.HasLeader()))
		}
	}
}

func oneIf(b bool) float64 {
	if b {
		return 1
	}
	return 0
}
