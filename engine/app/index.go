package app

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/internal/files/destination"
)

// A key names its home by an id, but a program finds that by an index. So a directory must keep its
// index, or its values would not be found again. It records the index in claimFile. Releases up to
// 0.12 wrote no such file, and numbered the nodes in the order of their ids.

const claimFile = "eau2.app"

// claim is what decides on the index of a node.
type claim struct {
	Wish *int `json:"wish,omitempty"` // RunOptions.Index

	Index int    `json:"index"`         // the index that the directory has had
	Nodes int    `json:"nodes"`         // the size of that run; 0 if none is recorded
	Run   string `json:"run,omitempty"` // id of the last run on the directory; see recordSurvival

	IsOld  bool `json:"old,omitempty"`  // the directory is older than its claimFile
	IsUsed bool `json:"used,omitempty"` // it had values or peers by then, so it may have had a run
}

// readClaim returns the claim of the directory of o. If that cannot be read, the node takes an
// index that no other claims.
func readClaim(o engine.Options) (c claim) {
	if o.Dir == "" {
		return c
	}
	b, err := os.ReadFile(filepath.Join(o.Dir, claimFile))
	if errors.Is(err, fs.ErrNotExist) {
		files, _ := os.ReadDir(o.Dir) // there may be no directory yet
		for _, f := range files {
			c.IsOld = c.IsOld || f.Name() == "eau2.node"
			c.IsUsed = c.IsUsed || f.Name() == "eau2.members" || strings.HasSuffix(f.Name(), ".value")
		}
		return c
	}
	if err == nil {
		err = cluster.Decode(b, &c)
	}
	if err == nil {
		return c
	}
	if o.Logger != nil {
		o.Logger.Warn("the index of this directory cannot be read", "file", claimFile, "error", err)
	}
	return claim{}
}

func (r *run) writeClaim(c claim) {
	if r.dir == "" {
		return
	}
	f, err := destination.Create(context.Background(), filepath.Join(r.dir, claimFile))
	if err == nil {
		defer f.Abort()
		if _, err = f.Write(cluster.Encode(c)); err == nil {
			err = f.Commit()
		}
	}
	if err != nil {
		r.log.Warn("the index of this directory cannot be written", "file", claimFile, "error", err)
	}
}

// recordRun records the run in the directory. The index of a larger run stays, for the next of
// that size.
func (r *run) recordRun() {
	c := r.claim
	if c.Nodes > 0 && c.Index != r.index {
		r.log.Warn("this directory has had another index, so Node.KeyAt finds its values under the new one",
			"was", c.Index, "is", r.index)
	}
	if r.n >= c.Nodes {
		c.Index, c.Nodes = r.index, r.n
	}
	c.Wish, c.Run = nil, r.id
	r.recorded = c
	r.writeClaim(c)
}

// recordSurvival makes the hints for this node void if it has ended the run in a majority. Only
// nodes that were cut off can have left any, and their changes must not undo those of the others.
func (r *run) recordSurvival() {
	r.mu.Lock()
	hasSurvived := r.settled && r.losses > 0 && r.isMajority()
	r.mu.Unlock()
	if c := r.recorded; hasSurvived && c.Run == r.id {
		c.Run += "/survived"
		r.writeClaim(c)
	}
}

var errIndexes = errors.New("wrong index")

func errOutOfRange(who string, index, n int) error {
	return fmt.Errorf("%w: %s has %d, which is not between 0 and %d", errIndexes, who, index, n-1)
}

// orderByIndex returns nodes in the order of their indexes. Directories keep theirs. The other
// nodes get those that they wish for, or else go by name. The error is errIndexes.
func orderByIndex(nodes []proposedNode) ([]proposedNode, error) {
	nodes = slices.SortedFunc(slices.Values(nodes), func(a, b proposedNode) int {
		return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.ID, b.ID))
	})
	if err := checkWishes(nodes); err != nil {
		return nil, err
	}
	order := keptIndexes(nodes)
	for _, m := range nodes {
		kept, wish := order.find(m.ID), m.Claim.Wish
		switch {
		case wish == nil:
			order.place(m, order.firstFree())
		case kept >= 0 && kept != *wish:
			return nil, fmt.Errorf("%w: node %s has %d, but its directory has had a run with index %d, and keeps that",
				errIndexes, m.Name, *wish, kept)
		case kept < 0 && order[*wish].ID != "":
			return nil, fmt.Errorf("%w: node %s has %d, but the directory of node %s has had a run with that index",
				errIndexes, m.Name, *wish, order[*wish].Name)
		default:
			order.place(m, *wish)
		}
	}
	return order, nil
}

// checkWishes returns an error unless no node wishes for an index, or each for one of its own.
func checkWishes(nodes []proposedNode) error {
	wishers := map[int]string{}
	for _, m := range nodes {
		if m.Claim.Wish == nil {
			continue
		}
		wish := *m.Claim.Wish
		if wish < 0 || wish >= len(nodes) {
			return errOutOfRange("node "+m.Name, wish, len(nodes))
		}
		if other, ok := wishers[wish]; ok {
			return fmt.Errorf("%w: nodes %s and %s both have %d", errIndexes, other, m.Name, wish)
		}
		wishers[wish] = m.Name
	}
	for _, m := range nodes {
		if m.Claim.Wish == nil && len(wishers) > 0 {
			return fmt.Errorf("%w: node %s has none; give one to all nodes or to none", errIndexes, m.Name)
		}
	}
	return nil
}

// keptIndexes places the nodes whose directories have had an index that they can keep.
func keptIndexes(nodes []proposedNode) nodeOrder {
	order := make(nodeOrder, len(nodes))
	nodes = slices.SortedFunc(slices.Values(nodes), func(a, b proposedNode) int { return cmp.Compare(a.ID, b.ID) })
	// Old directories go by id until all of them have recorded an index.
	byID := slices.ContainsFunc(nodes, func(m proposedNode) bool { return m.Claim.IsOld && m.Claim.Nodes == 0 }) &&
		slices.ContainsFunc(nodes, func(m proposedNode) bool { return m.Claim.IsUsed })
	for _, m := range nodes {
		if m.Claim.Nodes == len(nodes) && !(byID && m.Claim.IsOld) {
			order.place(m, m.Claim.Index)
		}
	}
	for _, m := range nodes {
		if byID && m.Claim.IsOld {
			order.place(m, order.firstFree())
		}
	}
	for _, m := range nodes {
		if m.Claim.Nodes > 0 { // a run of another size
			order.place(m, m.Claim.Index)
		}
	}
	return order
}

// nodeOrder has nodes by index. A free index has the zero value.
type nodeOrder []proposedNode

func (o nodeOrder) find(id string) int {
	return slices.IndexFunc(o, func(m proposedNode) bool { return m.ID == id })
}

func (o nodeOrder) firstFree() int { return o.find("") }

// place gives a node an index, if it has none and that one is free.
func (o nodeOrder) place(m proposedNode, index int) {
	isFree := 0 <= index && index < len(o) && o[index].ID == ""
	if isFree && o.find(m.ID) < 0 {
		o[index] = m
	}
}
