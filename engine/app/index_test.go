package app

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine"
)

func TestNodesAreOrderedByIndex(t *testing.T) {
	wish := func(i int, c claim) claim { c.Wish = &i; return c }
	had := func(index, nodes int) claim { return claim{Index: index, Nodes: nodes} }
	fresh, loaded, old := claim{}, claim{IsOld: true}, claim{IsOld: true, IsUsed: true}
	oldHad := func(index, nodes int) claim { return claim{Index: index, Nodes: nodes, IsOld: true, IsUsed: true} }
	for _, c := range []struct {
		claims []claim // of a, b and c, whose ids are in the opposite order
		want   string
	}{
		{[]claim{fresh, fresh, fresh}, "abc"},
		{[]claim{wish(2, fresh), wish(0, fresh), wish(1, fresh)}, "bca"},
		{[]claim{had(1, 3), had(0, 3), had(2, 3)}, "bac"},
		{[]claim{had(2, 3), had(0, 3), fresh}, "bca"},     // a directory was replaced
		{[]claim{fresh, had(1, 2), had(0, 2)}, "cba"},     // the run has grown
		{[]claim{had(3, 4), had(0, 4), had(2, 4)}, "bac"}, // or shrunk
		{[]claim{had(0, 3), had(1, 3), had(0, 1)}, "abc"},
		{[]claim{loaded, loaded, loaded}, "abc"},
		{[]claim{old, loaded, old}, "cba"},
		{[]claim{fresh, old, old}, "cba"},
		{[]claim{old, oldHad(0, 1), old}, "cba"},
		{[]claim{oldHad(2, 3), oldHad(1, 3), fresh}, "cba"},
		{[]claim{wish(2, old), wish(1, old), wish(0, old)}, "cba"},
		{[]claim{wish(0, fresh), wish(1, fresh), wish(1, fresh)}, "nodes b and c both have 1"},
		{[]claim{wish(0, fresh), fresh, wish(1, fresh)}, "node b has none"},
		{[]claim{wish(0, fresh), wish(3, fresh), fresh}, "node b has 3, which is not between 0 and 2"},
		{[]claim{wish(-1, fresh), fresh, fresh}, "node a has -1"},
		{[]claim{wish(0, old), wish(1, old), wish(2, old)}, "node a has 0, but its directory has had a run with index 2"},
		{[]claim{wish(0, fresh), wish(1, had(0, 3)), wish(2, fresh)}, "node a has 0, but the directory of node b"},
	} {
		var nodes []proposedNode
		for i, claim := range c.claims {
			nodes = append(nodes, proposedNode{ID: fmt.Sprint(9 - i), Name: "abc"[i : i+1], Claim: claim})
		}
		order, err := orderByIndex(nodes)
		got := ""
		for _, m := range order {
			got += m.Name
		}
		if got != c.want && !(errors.Is(err, errIndexes) && strings.Contains(err.Error(), c.want)) {
			t.Errorf("%s: got %s, %v, want %s", cluster.Encode(c.claims), got, err, c.want)
		}
	}
}

func TestDirectoriesKeepTheirIndexesUnderOtherNames(t *testing.T) {
	dirs := []string{t.TempDir(), t.TempDir(), t.TempDir()}
	for _, names := range [][]string{{"a", "b", "c"}, {"z", "y", "x"}} {
		synctest.Test(t, func(t *testing.T) {
			c := newCrowd(t)
			for i, name := range names {
				c.dirs[name] = dirs[i]
			}
			var all []chan error
			for _, name := range names {
				_, ended := c.start(name, 3)
				all = append(all, ended)
			}
			if err := errors.Join(<-all[0], <-all[1], <-all[2]); err != nil || !slices.Equal(c.ran[0], names) {
				t.Errorf("the nodes are %v, want %v: %v", c.ran, names, err)
			}
			c.end()
		})
	}
}

// Release 0.12 wrote the same directories, but for claimFile.
func TestOldDirectoriesGoByID(t *testing.T) {
	dir := t.TempDir()
	for round := range 3 {
		runThree(t, dir, onNode(0, func(_ context.Context, node *Node) error {
			ids := []string{node.ID(0), node.ID(1), node.ID(2)}
			if round > 0 && !slices.IsSorted(ids) {
				t.Errorf("run %d has the ids %v", round, ids)
			}
			return nil
		}))
		for i := 0; round == 0 && i < 3; i++ {
			if err := os.Remove(filepath.Join(dir, fmt.Sprint("node", i), claimFile)); err != nil {
				t.Fatal(err)
			}
		}
	}
}

func TestWrongIndexesEndAllProcesses(t *testing.T) {
	for indexes, want := range map[string]string{
		"0 1 1": "nodes b and c both have 1", "0 - 1": "node b has none", "0 1 3": "node c has 3", "2 0 1": "",
	} {
		t.Run(indexes, func(t *testing.T) {
			t.Parallel()
			var ends sync.WaitGroup
			for i, args := range threeNodes(t) {
				index := strings.Fields(indexes)[i]
				if index != "-" {
					args = append(args, "--index", index)
				}
				app := ApplicationFunc(func(_ context.Context, node *Node) error {
					if fmt.Sprint(node.Index()) != index {
						t.Errorf("%v: the index is %d", args, node.Index())
					}
					return nil
				})
				ends.Go(func() {
					var stderr strings.Builder
					status := runMain(t.Context(), flag.NewFlagSet("app", flag.ContinueOnError), args, &stderr, app)
					if (status == exitUsage) != (want != "") || !strings.Contains(stderr.String(), want) {
						t.Errorf("%v: status %d: %s", args, status, &stderr)
					}
				})
			}
			ends.Wait()
		})
	}
}

func TestANodeAloneHasIndexZero(t *testing.T) {
	o := engine.Options{Dir: t.TempDir()}
	err := Run(t.Context(), RunOptions{Options: o, Index: new(1)}, doNothing)
	if !errors.Is(err, errIndexes) || !strings.Contains(err.Error(), "this node has 1") {
		t.Errorf("got %v", err)
	}
	if err := Run(t.Context(), RunOptions{Options: o, Index: new(0)}, doNothing); err != nil {
		t.Error(err)
	}
}
