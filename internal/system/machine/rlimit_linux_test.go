package machine

import (
	"os"
	"os/exec"
	"testing"

	"github.com/eau2db/eau2/internal/tools/testsize"
)

func TestTheDefaultBudgetFitsInUlimit(t *testing.T) {
	const limit, variable = 4 << 30, "EAU2_TEST_ULIMIT"
	if os.Getenv(variable) != "" {
		if budget := Budget(); budget < limit/8 || Process(budget) > limit || Memory() > limit {
			t.Errorf("the budget is %d MiB of %d", budget>>20, Memory()>>20)
		}
		return
	}
	if testsize.Race || systemMemory() < limit {
		t.Skip("the limit would be too small, or not the smallest")
	}
	for _, option := range []string{"-d", "-v"} {
		child := exec.Command("sh", "-c", `ulimit $1 4194304 && exec "$0" -test.run=$2`, os.Args[0], option, t.Name())
		child.Env = append(os.Environ(), variable+"=1")
		if out, err := child.CombinedOutput(); err != nil {
			t.Errorf("ulimit %s: %v: %s", option, err, out)
		}
	}
}
