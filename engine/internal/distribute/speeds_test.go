package distribute

import (
	"math/rand/v2"
	"testing"
	"time"
)

// simulateScan records a scan on four nodes, of which the last takes factor times as long. It
// returns the chunks of that node, whose full share is 16.
func simulateScan(s *speeds, factor time.Duration) int {
	const size = 2 * localRows
	slow := s.slowdowns()
	parts := []timing{{node: "a"}, {node: "b"}, {node: "c"}, {node: "d"}}
	rows, choices := randomReplicas(rand.New(rand.NewPCG(1, 2)), 64, len(parts), 2, 1)
	for _, node := range balance(rows, choices, []int{slow.of("a"), slow.of("b"), slow.of("c"), slow.of("d")}, 0) {
		p := &parts[node]
		p.assigned, p.read, p.took = p.assigned+size, p.read+size, p.took+time.Millisecond
	}
	for i := range parts {
		parts[i].took += 15 * time.Millisecond // as for the build side of a join
	}
	parts[3].took *= factor
	chunks := parts[3].read / size
	s.record(parts, slow)
	return chunks
}

func TestSharesFollowLastingChangesOfSpeed(t *testing.T) {
	var s speeds
	for _, c := range []struct{ factor, scans, least, most int }{
		{15, 1, 16, 16}, {1, 1, 16, 16}, {2, 50, 16, 16}, {10, 8, 1, 6}, {10, 50, 1, 6}, {1, 40, 16, 16},
	} {
		chunks := 0
		for range c.scans {
			chunks = simulateScan(&s, time.Duration(c.factor))
		}
		if chunks < c.least || chunks > c.most {
			t.Errorf("%+v: the node reads %d chunks", c, chunks)
		}
	}
}
