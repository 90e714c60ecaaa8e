package compare

import (
	"errors"
	"strings"
	"testing"
	"time"
)

func TestMixesRepeatAndHaveAllSteps(t *testing.T) {
	var all strings.Builder
	for number := range 50 {
		m := generateMix(1, number).String()
		if again := generateMix(1, number).String(); again != m {
			t.Errorf("got\n%s\nand then\n%s", m, again)
		}
		all.WriteString(m)
	}
	for _, name := range []string{
		"endless join", "long join", "idle cursor", "large UPDATE", "BACKUP", "large sort", "large GROUP BY", "scan",
		"small UPDATE", "medium sort", "small GROUP BY", "medium GROUP BY",
	} {
		if !strings.Contains(all.String(), name+",") {
			t.Errorf("no mix has a step %q", name)
		}
	}
}

func TestAStepIsAFindingIfItIsAlwaysWorseThanInEachRelease(t *testing.T) {
	var (
		quick   = stepOutcome{elapsed: time.Second / 10}
		slow    = stepOutcome{elapsed: 4 * time.Second}
		slower  = stepOutcome{elapsed: 6 * time.Second}
		stopped = stepOutcome{elapsed: mixLimit, isStopped: true}
		failed  = stepOutcome{err: errors.New("out of memory")}
	)
	inTurn := func(outcomes ...stepOutcome) mixTrial {
		calls := 0
		return func(mix, time.Duration) mixRun {
			calls++
			return mixRun{steps: []stepOutcome{outcomes[min(calls, len(outcomes))-1]}}
		}
	}
	for name, c := range map[string]struct {
		tested, first, second mixTrial
		isFinding             bool
	}{
		"slower than both":   {inTurn(slow), inTurn(quick), inTurn(quick), true},
		"never answered":     {inTurn(stopped), inTurn(quick), inTurn(slow), true},
		"slower than one":    {inTurn(slow), inTurn(quick), inTurn(stopped), false},
		"within the slack":   {inTurn(slower), inTurn(slow), inTurn(slow), false},
		"slower only once":   {inTurn(slow, quick), inTurn(quick), inTurn(quick), false},
		"waits for an error": {inTurn(slow), inTurn(quick), inTurn(failed), false},
		"a new error":        {inTurn(failed), inTurn(quick), inTurn(stopped), true},
		"an old error":       {inTurn(failed), inTurn(quick), inTurn(failed), false},
	} {
		if worse, _ := judgeMix(mix{{}}, c.tested, []mixTrial{c.first, c.second}, false); (len(worse) > 0) != c.isFinding {
			t.Errorf("%s: the findings are %v", name, worse)
		}
	}
}
