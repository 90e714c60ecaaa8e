package statement

import (
	"testing"

	"github.com/eau2db/eau2/cluster"
)

func TestAVoterThatDoesNotAnswerIsNotUp(t *testing.T) {
	h := cluster.Health{FewestReplicas: 2, Nodes: []cluster.NodeHealth{
		{Role: cluster.RoleLeader}, {Role: cluster.RoleVoter}, {Role: cluster.RoleLearner},
		{Role: cluster.RoleVoter, Err: cluster.ErrUnavailable},
	}}
	got := faultTolerance(cluster.LogStatus{Voters: 3, LiveVoters: 3}, h)
	const want = "the cluster survives the loss of 0 nodes: some chunks have 2 live replicas, " +
		"and changes need 2 of 3 voters, with 2 up"
	if got != want {
		t.Errorf("got %q", got)
	}
}
