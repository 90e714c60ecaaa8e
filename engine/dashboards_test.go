package engine_test

import "testing"

// The script has keys, so it runs on one node.
func TestStatementsOfDashboards(t *testing.T) {
	runScripts(t, scriptsOf(t, "dashboards"), suiteEngines[0].open)
}
