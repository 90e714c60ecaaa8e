package app

import (
	"os"
	"testing"

	"github.com/eau2db/eau2/internal/tools/nodetest"
)

func TestMain(m *testing.M) {
	if os.Getenv(runApplication) != "" {
		os.Exit(beApplication())
	}
	nodetest.VerifyTestMain(m)
}
