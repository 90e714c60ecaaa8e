package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/eau2db/eau2/internal/legacy"
	"github.com/eau2db/eau2/internal/task"
)

// needAllNodes returns an error that names an absent node, if there is one. It gives up on a node
// after lostTime, and as soon as a member has its name and address.
func (n *Node) needAllNodes() error {
	if n.net == nil && n.hasPeers() {
		if members, _ := n.storedMembers(); members > 1 {
			return errNotServed
		}
	}
	missing, members := n.stopped(), n.Members()
	for _, l := range n.Lost() {
		missing = append(missing, l.Member)
	}
	for _, m := range missing {
		if !slices.ContainsFunc(members, func(o Member) bool { return o.ID == m.ID || o.Name == m.Name && o.Addr == m.Addr }) {
			return errMissing(m, fmt.Errorf("%w: start it, or an empty node with its name and address", ErrUnavailable))
		}
	}
	return nil
}

var errNotServed = fmt.Errorf("in a cluster this needs every node, and the directory belongs to one of several: "+
	"%w while it is opened alone, so serve it, and connect to the cluster", ErrUnavailable)

func errMissing(m Member, err error) error {
	return fmt.Errorf("in a cluster this needs every node: %w", atMember(m, err))
}

// askAll sends a request to members, and calls f with each answer. It skips nodes of earlier
// releases, which do not know the request.
func (n *Node) askAll(ctx context.Context, members []Member, kind string, request []byte, f func(reply []byte) error) error {
	var g task.Group
	for _, m := range members {
		g.Go(func() error {
			b, err := n.call(ctx, m, kind, request)
			if err == nil {
				return atMember(m, f(b))
			} else if legacy.IsUnknownRequest(err, kind) {
				return nil
			} else if errors.Is(err, ErrUnavailable) {
				return errMissing(m, err)
			}
			return atMember(m, err)
		})
	}
	return g.Wait()
}

// tableReport is what a node has under a name. The answer to kindVersions has one for each name.
type tableReport struct {
	Pieces     []string // ids of the table, which is "" if there is none, and of its segments
	Committing string   // the id of the node if a transaction there is committing a change of the table
	Commit     uint64   // see nameIndex.commits; nodes of earlier releases say 0
}

func (n *Node) reportVersions(ctx context.Context, request []byte) ([]byte, error) {
	var names []string
	if err := Decode(request, &names); err != nil || len(names) == 0 {
		return nil, cmp.Or(err, ErrGarbled)
	}
	reports := make([]tableReport, len(names))
	for i, name := range names { // before the versions, so that no commit falls between the two
		if n.locks.isHeld(lockCommitting + name) {
			reports[i].Committing = n.id
		}
	}
	if reports[0].Committing == "" { // a CREATE OR REPLACE may be about to announce its table
		if err := n.awaitCommits(ctx); err != nil {
			return nil, err
		}
	}
	now := n.Snapshot()
	for i, name := range names {
		_, reports[i].Pieces = now.version(name)
		reports[i].Commit = now.commits[now.ids[name]]
	}
	return Encode(reports), nil
}

// askVersions calls f with the reports of each member about some names.
func (n *Node) askVersions(ctx context.Context, members []Member, names []string, f func([]tableReport) error) error {
	return n.askAll(ctx, members, kindVersions, Encode(names), func(b []byte) error {
		var reports []tableReport
		if err := Decode(b, &reports); err != nil {
			return err
		}
		if len(reports) != len(names) || slices.ContainsFunc(reports, func(r tableReport) bool { return len(r.Pieces) == 0 }) {
			return ErrGarbled
		}
		return f(reports)
	})
}

// How long a node waits for the entries that another one has, and how often it asks which these
// are.
const (
	catchUpTime  = 250 * time.Millisecond
	catchUpTries = 8
)

var errBehind = fmt.Errorf("%w: it has another version of the table", ErrUnavailable)

// catchUp returns when this node has all rows that members have under the first name, and the same
// versions under all names. The error is ErrConflict if another transaction is committing a change
// of one of them.
func (n *Node) catchUp(ctx context.Context, members []Member, names []string) (err error) {
	for range catchUpTries {
		err = n.askVersions(ctx, members, names, func(reports []tableReport) error {
			for i, r := range reports {
				if r.Committing != "" && (i > 0 || r.Committing != n.id) {
					return errChanged(names[i])
				}
				if i > 0 {
					r.Pieces = r.Pieces[:1]
				}
				if !n.awaitVersion(ctx, names[i], r) {
					return errBehind
				}
			}
			return nil
		})
		if !errors.Is(err, errBehind) {
			break
		}
	}
	return err
}

// awaitVersion reports whether the table of a name has the pieces and the commit of a report, or
// gets them soon.
func (n *Node) awaitVersion(ctx context.Context, name string, r tableReport) bool {
	ctx, cancel := context.WithTimeout(ctx, catchUpTime)
	defer cancel()
	for {
		n.mu.RLock()
		_, have := n.catalogue.version(name)
		commit, changed := n.catalogue.commits[n.catalogue.ids[name]], n.tablesChanged
		n.mu.RUnlock()
		if commit >= r.Commit && len(difference(r.Pieces, have)) == 0 {
			return true
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return false
		}
	}
}

// Purge makes all nodes remove the tables that they retain for queries, as soon as these have
// ended, and the files that were set aside as damaged. If a node is missing, the others do so, and
// the error is ErrUnavailable.
func (n *Node) Purge(ctx context.Context) error {
	if err := n.askAll(ctx, n.Members(), kindPurge, nil, func([]byte) error { return nil }); err != nil {
		return err
	}
	return cmp.Or(n.needAllNodes(), n.admitMembers())
}

// purge removes the damaged files, and the tables that are retired now. In a cluster it waits for
// the queries that read these.
func (n *Node) purge(ctx context.Context) error {
	_, retired := n.retainedTables()
	for _, p := range retired {
		for len(n.Members()) > 1 && p.isRetained() && n.collect() == nil && p.isRetained() {
			select {
			case <-time.After(catchUpTime):
			case <-ctx.Done():
				return ctx.Err()
			}
		}
		if err := p.discard(); err != nil {
			return err
		}
	}
	return n.backend.RemoveDamaged()
}

func (p *prepared) isRetained() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.stored != nil
}
