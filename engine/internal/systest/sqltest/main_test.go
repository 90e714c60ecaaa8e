package sqltest

import (
	"flag"
	"fmt"
	"os"
	"testing"

	"github.com/eau2db/eau2/internal/tools/nodetest"
)

var seed = flag.Uint64("seed", 1, "seed of the random queries")

func TestMain(m *testing.M) {
	if os.Getenv(nodeDir) != "" {
		if err := beNode(); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
		return
	}
	nodetest.VerifyTestMain(m)
}
