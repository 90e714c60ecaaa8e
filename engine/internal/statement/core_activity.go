package statement

import (
	"context"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/internal/feature"
	"github.com/eau2db/eau2/internal/files/objstore"
	"github.com/eau2db/eau2/internal/system/activity"
	"github.com/eau2db/eau2/internal/system/schedule"
	"github.com/eau2db/eau2/internal/system/task"
)

// The requests that nodes send each other with Fetch.
const (
	kindActivity = "activity" // nothing; a nodeActivity
	kindKill     = "kill"     // the number of some work; whether it was running
	kindQueries  = "queries"  // nothing; the list of olderQuery, for nodes without feature.Activity
	kindWaiting  = "waiting"  // nothing; nodeActivity.Waiting, likewise
)

// nodeActivity is what a node does at one moment. The maps are by the order of a job, and also have
// the parts of the statements of other nodes.
type nodeActivity struct {
	Entries []activity.Entry
	Waiting map[int64]schedule.Reason
	Memory  map[int64]int64
}

// olderQuery is a running statement in the answer to kindQueries.
type olderQuery struct {
	activity.Entry
	Memory int64
}

func (c *Core) serveActivity() {
	answer := func(kind string, value func() any) {
		c.Runner.Handle(kind, func(_ context.Context, _ []byte, out func([]byte) error) error {
			return out(cluster.Encode(value()))
		})
	}
	answer(kindActivity, func() any { return c.ownActivity() })
	answer(kindWaiting, func() any { return c.Runner.Scheduler.Waiting() })
	answer(kindQueries, func() any {
		own, all := c.ownActivity(), []olderQuery{}
		for _, e := range own.Entries {
			if isQuery(e) {
				all = append(all, olderQuery{e, own.Memory[e.Order]})
			}
		}
		return all
	})
	c.Runner.Handle(kindKill, func(_ context.Context, request []byte, out func([]byte) error) error {
		var number int
		if err := cluster.Decode(request, &number); err != nil {
			return err
		}
		killed, err := c.kill(number)
		if err != nil {
			return err
		}
		return out(cluster.Encode(killed))
	})
}

// isQuery reports whether SHOW QUERIES lists e.
func isQuery(e activity.Entry) bool { return e.Kind == activity.Statement && e.Text != "" }

// ownActivity returns that of this node.
func (c *Core) ownActivity() nodeActivity {
	scheduler := c.Runner.Scheduler
	return nodeActivity{withoutSecrets(c.Node.Activity().List()), scheduler.Waiting(), scheduler.Using()}
}

// withoutSecrets makes the texts of entries fit to be shown.
func withoutSecrets(entries []activity.Entry) []activity.Entry {
	for i, e := range entries {
		entries[i].Text = oneLine(objstore.Redact(e.Text))
	}
	return entries
}

// maxShownText is the number of bytes after which SHOW QUERIES cuts a statement.
const maxShownText = 1000

// oneLine returns the beginning of a statement in one line.
func oneLine(text string) string {
	end := ""
	if len(text) > maxShownText {
		text, end = text[:maxShownText], "…"
	}
	return strings.Join(strings.Fields(strings.ToValidUTF8(text, "")), " ") + end
}

// activityOf returns that of a node. An older one tells only of its statements.
func (c *Core) activityOf(ctx context.Context, m cluster.Member) (a nodeActivity, err error) {
	ask := func(kind string, answer any) error {
		return c.Node.Fetch(ctx, m, kind, nil, func(b []byte) error { return cluster.Decode(b, answer) })
	}
	if m.ID == c.Node.ID() {
		return c.ownActivity(), nil
	} else if !cluster.AnyLacks([]cluster.Member{m}, feature.Activity) {
		err = ask(kindActivity, &a)
		return a, err
	}
	var queries []olderQuery
	if err := ask(kindQueries, &queries); err != nil {
		return a, err
	}
	a.Memory = map[int64]int64{}
	for _, q := range queries {
		q.Kind, a.Memory[q.Order] = activity.Statement, q.Memory
		a.Entries = append(a.Entries, q.Entry)
	}
	err = ask(kindWaiting, &a.Waiting)
	return a, err
}

// clusterActivity is what all nodes do. The slices have an element for each member.
type clusterActivity struct {
	members  []cluster.Member
	nodes    []nodeActivity
	errs     []error
	blockers map[activity.Place][]activity.Place
}

// activityTimeout is how long a node waits for the lists of the others.
const activityTimeout = time.Second

// allActivity asks all nodes what they do.
func (c *Core) allActivity(ctx context.Context) *clusterActivity {
	ctx, cancel := context.WithTimeout(ctx, activityTimeout)
	defer cancel()
	members := c.Node.Members()
	all := &clusterActivity{members: members, nodes: make([]nodeActivity, len(members)), errs: make([]error, len(members))}
	var asking sync.WaitGroup
	for i, m := range members {
		task.Go(&asking, func() (err error) {
			all.nodes[i], err = c.activityOf(ctx, m)
			return err
		}, func(err error) { all.errs[i] = err })
	}
	asking.Wait()
	lists := make([][]activity.Entry, len(members))
	for i, node := range all.nodes {
		lists[i] = node.Entries
	}
	all.blockers = activity.Blockers(lists)
	return all
}

// entries yields those of all nodes.
func (all *clusterActivity) entries(yield func(activity.Place, activity.Entry) bool) {
	for node, a := range all.nodes {
		for i, e := range a.Entries {
			if !yield(activity.Place{Node: node, Index: i}, e) {
				return
			}
		}
	}
}

func (all *clusterActivity) at(p activity.Place) activity.Entry {
	return all.nodes[p.Node].Entries[p.Index]
}

// id returns what KILL takes for the work with a number on a node.
func (all *clusterActivity) id(node, number int) string {
	return prefix(all.members[node], all.members) + strconv.Itoa(number)
}

// membersWithPrefix returns the nodes whose ids begin with some letters.
func (c *Core) membersWithPrefix(first string) []cluster.Member {
	lacksPrefix := func(m cluster.Member) bool { return !strings.HasPrefix(letters(m), first) }
	return slices.DeleteFunc(slices.Clone(c.Node.Members()), lacksPrefix)
}

// letters returns the letters of a node's id. The id of a statement is the first of them, as many
// as tell the node from the others, and the number of the statement there. So it is only a number
// if there is one node.
func letters(m cluster.Member) string {
	return strings.Map(func(r rune) rune {
		if r < 'a' {
			return -1
		}
		return r
	}, m.ID)
}

// prefix returns the first letters of m, which no other member has.
func prefix(m cluster.Member, members []cluster.Member) string {
	own, n := letters(m), 0
	for _, other := range members {
		for other.ID != m.ID && n < len(own) && strings.HasPrefix(letters(other), own[:n]) {
			n++
		}
	}
	return own[:n]
}
