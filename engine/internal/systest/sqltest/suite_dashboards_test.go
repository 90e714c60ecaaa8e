package sqltest

import (
	"testing"

	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

// The script has keys, so it runs on one node.
func TestStatementsOfDashboards(t *testing.T) {
	runScripts(t, scriptsOf(t, "dashboards"), SuiteEngines[0].Open)
}
