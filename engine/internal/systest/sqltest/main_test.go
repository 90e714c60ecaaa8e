package clusters

import (
	"flag"
	"testing"

	"github.com/eau2db/eau2/internal/tools/nodetest"
)

var seed = flag.Uint64("seed", 1, "seed of the random queries")

func TestMain(m *testing.M) { nodetest.VerifyTestMain(m) }
