package sqltest

import (
	"testing"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

// expectEverywhere runs a script for enginetest.Expect on one node and on three.
func expectEverywhere(t *testing.T, dialect, script string) {
	o := engine.Options{Dialect: dialect}
	t.Run("one node", func(t *testing.T) { enginetest.Expect(t, enginetest.OpenEngine(t, o), script) })
	t.Run("three nodes", func(t *testing.T) {
		nodes := enginetest.OpenNodes(t, 3, 1, o)
		enginetest.ForcePlans(nodes)
		enginetest.Expect(t, nodes[0], script)
	})
}
