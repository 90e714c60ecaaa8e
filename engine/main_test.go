package engine_test

import (
	"testing"

	"github.com/eau2db/eau2/internal/tools/nodetest"
)

func TestMain(m *testing.M) { nodetest.VerifyTestMain(m) }
