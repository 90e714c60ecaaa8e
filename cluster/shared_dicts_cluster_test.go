package cluster

import (
	"slices"
	"testing"
)

// Codes travel between nodes. A merge moves the first row after that of the other node.
func TestCodesOfSegmentsDoNotDependOnWhatANodeHasRead(t *testing.T) {
	m, fields := startMesh(t, 2, 2, false), sampleFields[1:2]
	stringsAt := func(n *Node) []string {
		tab, err := n.Table(t.Context(), "t")
		must(t, err)
		defer tab.Release()
		d, err := tab.Dict(t.Context(), 0)
		must(t, err)
		return slices.Clone(d.Strings())
	}
	must(t, commitStrings(t, m.nodes[0].Create, fields, nil))
	must(t, commitStrings(t, m.nodes[0].Append, fields, []string{"first"}))
	must(t, commitStrings(t, m.nodes[1].Append, fields, []string{"other"}))
	stringsAt(m.nodes[0])
	for range compactionFanIn - 1 {
		must(t, commitStrings(t, m.nodes[0].Append, fields, []string{"later"}))
	}
	tidied(m.nodes[0])
	if a, b := stringsAt(m.nodes[0]), stringsAt(m.nodes[1]); !slices.Equal(a, b) {
		t.Errorf("the nodes have the dictionaries %q and %q", a, b)
	}
}

func TestASharedDictionaryLacksTheStringsOfOtherVersions(t *testing.T) {
	n, fields := startMesh(t, 2, 2, false).nodes[0], sampleFields[1:2]
	must(t, commitStrings(t, n.Create, fields, nil))
	added := []string{"first", "later"}
	var versions []*Table
	for _, s := range added {
		must(t, commitStrings(t, n.Append, fields, []string{s}))
		tab, err := n.Table(t.Context(), "t")
		must(t, err)
		defer tab.Release()
		versions = append(versions, tab)
	}
	for i, tab := range slices.Backward(versions) {
		d, err := tab.Dict(t.Context(), 0)
		must(t, err)
		if !slices.Equal(d.Strings(), added[:i+1]) {
			t.Errorf("version %d has the dictionary %q", i, d.Strings())
		}
	}
}
