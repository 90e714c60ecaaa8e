//go:build unix

package history

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/eau2db/eau2/internal/tools/proctest"
)

// maxJoins is the number of nodes that can join in a round.
const maxJoins = 2

// members returns the nodes that have not left.
func (r *round) members() []*node {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(r.nodes), func(n *node) bool { return n.left.Load() })
}

func (r *round) membersExcept(nodes ...*node) []*node {
	return slices.DeleteFunc(r.members(), func(n *node) bool { return slices.Contains(nodes, n) })
}

// startAll starts nodes at once, and waits until they accept clients.
func (r *round) startAll(nodes ...*node) error {
	r.event("%v start", nodes)
	for _, n := range nodes {
		n.start(r.t, r.members())
	}
	for _, n := range nodes {
		if err := n.awaitStart(); err != nil {
			return err
		}
	}
	return nil
}

func (r *round) killAll(nodes ...*node) {
	r.disturb(r.now())
	r.event("%v are killed", nodes)
	for _, n := range nodes {
		n.stop(false)
	}
}

// addNode adds a member, and does not start it. Only a round that fills a disk has its disks in
// memory, because a real sync gives other faults more time to hit a commit.
func (r *round) addNode() *node {
	index := len(r.nodes)
	folder := filepath.Join(r.dir, fmt.Sprint("n", index+1))
	if err := os.Mkdir(folder, 0o700); err != nil {
		r.t.Fatal(err)
	}
	n := newNode(r.program, folder, r.addresses[index])
	n.index, n.dir = index, filepath.Join(folder, "tables")
	if len(r.mix.jobs) > 0 {
		n.files = r.inbox()
	}
	if r.plans(forgetMajority) { // one replica survives
		n.replicas = min(r.majority()+1, r.size)
	}
	if r.plans(hangingDisk) {
		n.Syncs = &proctest.Syncs{}
	}
	if slices.ContainsFunc(r.kinds, func(f fault) bool { return f.fillsDisk() && r.plans(f) }) {
		n.disk = proctest.MountDisk(r.t, folder)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.nodes = append(r.nodes, n)
	return n
}

// majority returns the smallest majority of the nodes with which the round begins.
func (r *round) majority() int { return r.size/2 + 1 }

// answer is the result of a statement, with its warnings.
type answer struct {
	*pgconn.Result
	warnings []string
}

// column returns the values of a column, or nil if there is none of that name.
func (a *answer) column(name string) (values []string) {
	i := slices.IndexFunc(a.FieldDescriptions, func(f pgconn.FieldDescription) bool { return f.Name == name })
	if i < 0 {
		return nil
	}
	for _, row := range a.Rows {
		values = append(values, string(row[i]))
	}
	return values
}

// ask runs a statement that is no part of the history.
func (n *node) ask(sql string, timeout time.Duration) (*answer, error) {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	var warnings []string
	conn, err := n.connect(ctx, func(_ *pgconn.PgConn, notice *pgconn.Notice) {
		warnings = append(warnings, notice.Message)
	})
	if err != nil {
		return nil, fmt.Errorf("%s accepts no connection: %w", n, err)
	}
	defer conn.Close(ctx)
	results, err := conn.Exec(ctx, sql).ReadAll()
	if err != nil {
		return nil, fmt.Errorf("%s at %s: %w", sql, n, err)
	}
	return &answer{results[0], warnings}, nil
}

// awaitMembers waits until each member sees all others alive, and no further nodes.
func (r *round) awaitMembers() error {
	members := r.members()
	for _, n := range members {
		err := eventually(func() (retry bool, err error) {
			if i := slices.IndexFunc(members, (*node).HasEnded); i >= 0 {
				return false, fmt.Errorf("%s has ended by itself", members[i])
			}
			result, err := n.ask("SHOW NODES", *within)
			if err != nil {
				return true, err
			}
			if !r.listsJust(result, members) {
				return true, fmt.Errorf("%s does not see just the nodes %v: %s", n, members, result.Rows)
			}
			return false, nil
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// listsJust reports whether a result of SHOW NODES has the members alive, and no dead nodes but
// those that an empty one has replaced.
func (r *round) listsJust(result *answer, members []*node) bool {
	alive, addresses := 0, result.column("address")
	for row, repair := range result.column("repair") {
		replaced := slices.ContainsFunc(r.nodes, func(n *node) bool { return n.emptied && n.listen == addresses[row] })
		if !strings.HasPrefix(repair, "dead since") {
			alive++
		} else if !replaced {
			return false
		}
	}
	return alive == len(members)
}

// askForLeader returns the leader that a node names within a second, or nil.
func (r *round) askForLeader(asked *node) *node {
	result, err := asked.ask("SHOW NODES", time.Second)
	if err != nil {
		return nil
	}
	return leaderIn(result, r.members())
}

// leaderIn returns the leader in a result of SHOW NODES, or nil. Older releases show no roles.
func leaderIn(result *answer, nodes []*node) *node {
	addresses := result.column("address")
	for row, role := range result.column("role") {
		i := slices.IndexFunc(nodes, func(n *node) bool { return n.listen == addresses[row] })
		if i >= 0 && role == "leader" {
			return nodes[i]
		}
	}
	return nil
}

// decommission repeats LEAVE CLUSTER until it succeeds, and waits for the end of the process.
func (r *round) decommission(n *node) error {
	err := eventually(func() (retry bool, err error) {
		_, err = n.ask("LEAVE CLUSTER", *within)
		return !n.HasEnded(), err
	})
	if err != nil {
		return err
	}
	n.left.Store(true)
	return n.awaitEnd("LEAVE CLUSTER")
}
