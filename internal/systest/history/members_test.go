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

	"github.com/eau2db/eau2/internal/proctest"
)

// maxJoins is the number of nodes that can join in a round.
const maxJoins = 2

// members returns the nodes that have not left.
func (r *round) members() []*node {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(r.nodes), func(n *node) bool { return n.left.Load() })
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
	if slices.ContainsFunc(r.plan, func(e episode) bool { return slices.Contains(e.faults, fullDisk) }) {
		n.disk = proctest.MountDisk(r.t, folder)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.nodes = append(r.nodes, n)
	return n
}

// ask runs a statement that is no part of the history.
func (n *node) ask(sql string, timeout time.Duration) (*pgconn.Result, error) {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	conn, err := n.connect(ctx)
	if err != nil {
		return nil, fmt.Errorf("%s accepts no connection: %w", n, err)
	}
	defer conn.Close(ctx)
	results, err := conn.Exec(ctx, sql).ReadAll()
	if err != nil {
		return nil, fmt.Errorf("%s at %s: %w", sql, n, err)
	}
	return results[0], nil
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
			if list := fmt.Sprintf("%s", result.Rows); len(result.Rows) != len(members) || strings.Contains(list, "dead since") {
				return true, fmt.Errorf("%s does not see just the nodes %v: %s", n, members, list)
			}
			return false, nil
		})
		if err != nil {
			return err
		}
	}
	return nil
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
func leaderIn(result *pgconn.Result, nodes []*node) *node {
	column := func(name string) int {
		return slices.IndexFunc(result.FieldDescriptions, func(f pgconn.FieldDescription) bool { return f.Name == name })
	}
	role, address := column("role"), column("address")
	for _, row := range result.Rows {
		i := slices.IndexFunc(nodes, func(n *node) bool { return n.listen == string(row[address]) })
		if i >= 0 && role >= 0 && string(row[role]) == "leader" {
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
	select {
	case <-n.Ended():
		return nil
	case <-time.After(*within):
		return fmt.Errorf("%s does not end after LEAVE CLUSTER", n)
	}
}
