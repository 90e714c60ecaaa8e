package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/eau2db/eau2/cluster/internal/locks"
	"github.com/eau2db/eau2/cluster/internal/storage"
)

// This file serves clusters without a replicated log: those of a program without package
// cluster/replicate, and those whose nodes have not yet been up together to start one. There a
// transaction changes one table and commits by entries (tx_entries.go). To change rows it writes a
// table that replaces the old one.
//
// For a replacement it holds the locks of the table on all nodes. But a lock on another node ends
// with its connection, so safety rests on this: a node takes locks.Committing, and then asks all
// others for their versions of the table, and whether they hold that lock. Of two nodes, the one
// that asks later finds the lock or the new table of the other. Afterwards the node asks again, and
// reports success only if all have the new table.
//
// New rows that were written under that lock, such as those of an upsert, depend on what the table
// had. They commit by the same protocol, as a segment with a commit mark. Unlike a plain append,
// such a segment is a new version of the table for those who have read it.

const untilUpgraded = "until all nodes are upgraded and have been up together"

var errOneTable = errors.New("a transaction can change only one table, or rename one, " + untilUpgraded +
	": COMMIT, and change the other in a new transaction")

func (tx *Tx) isLegacy() bool { return tx.logError() == errOneTable }

// lockAllNodes takes a lock of a name on every node, and catches up with them. locks.Compacting comes
// after the write locks of all nodes.
func (tx *Tx) lockAllNodes(ctx context.Context, held *locks.Holder, l locks.Lock) error {
	n := tx.node
	if err := n.needAllNodes(); err != nil {
		return err
	}
	if l.Kind == locks.Compacting {
		members, write := n.Members(), locks.Replacing.Of(l.Subject)
		if tx.locks.Has(write) {
			members = slices.DeleteFunc(slices.Clone(members), func(m Member) bool { return m.ID == n.id })
		}
		if err := n.lockMembers(ctx, held, members, write); err != nil {
			return err
		}
	}
	if err := n.lockMembers(ctx, held, n.Members(), l); err != nil || l.Kind == locks.Schema { // locks.Appending follows
		return err
	}
	return n.catchUp(ctx, n.Members(), []string{l.Subject})
}

// checkLegacy returns an error if a table cannot be written as c leaves it.
func (tx *Tx) checkLegacy(c singleChange) error {
	if tx.node.hasLog() { // the last node was upgraded since tx began
		return errChanged(c.to)
	}
	return checkShared(c.to, c.state.Schema)
}

// withoutMerged returns the state of c without the segments whose rows are in a later one now.
func (c *change) withoutMerged(segments []string) *storage.TableState {
	merged := difference(c.segments, segments)
	if len(merged) == 0 {
		return c.TableState
	}
	rest := *c.TableState
	rest.Chunks = slices.DeleteFunc(slices.Clone(rest.Chunks), func(c storage.Chunk) bool { return slices.Contains(merged, c.Piece.ID) })
	return &rest
}

// checkShared returns an error if a table with a schema, which may be nil, needs the log.
func checkShared(name string, s *Schema) error {
	var what string
	switch {
	case s == nil:
		return nil
	case storage.NeedsFields(s):
		return errLogNotStarted
	case slices.ContainsFunc(s.Columns, func(c Column) bool { return c.Identity != NoIdentity }):
		what = "an identity column"
	case storage.IsExtended(s):
		what = "strict types or comments"
	case needsTx(s):
		what = "an enforced key"
	case s.Retain != "":
		what = "retention"
	default:
		return nil
	}
	return fmt.Errorf("a cluster cannot write a table with %s "+untilUpgraded+": make the table without it; "+
		"CREATE OR REPLACE TABLE %[2]s AS FROM %[2]s keeps the rows of an existing one", what, name)
}

// storesSchema reports whether the manifest of w gets a schema.
func (w *Writer) storesSchema() (bool, error) {
	if w.fields != nil || w.schema == nil {
		return false, nil
	}
	if err := checkShared(w.name, w.schema); err != nil && w.node.rewritesTables() {
		return false, err
	}
	return true, nil
}

// validate takes locks.Committing of the table that tx changes, and checks with all members that no
// table which tx has read has changed, or is being changed. It returns these members.
func (tx *Tx) validate(ctx context.Context, name string) (release func(), members []Member, err error) {
	n := tx.node
	release, err = n.lockHere(ctx, locks.Committing.Of(name))
	if err != nil {
		return nil, nil, err
	}
	members = n.Members()
	if err := cmp.Or(n.needAllNodes(), n.catchUp(ctx, members, tx.readNames(name)), tx.advance()); err != nil {
		release()
		return nil, nil, err
	}
	return release, members, nil
}

// replace replaces a table by t, which is what tx has made of it.
func (tx *Tx) replace(ctx context.Context, now Snapshot, t *Table) error {
	n, name := tx.node, t.name
	now.changed = changes{}
	old, err := now.forWriting(name).Table(ctx, name)
	if err != nil {
		return err
	}
	defer old.Release()
	r := &Replacement{node: n, name: name, seen: old.ID(), holds: tx.locks.Has(locks.Appending.Of(name))}
	r.sealed = t.state().ID != old.stored.id || t.state().SchemaVersion > 0
	defer r.End()
	var members []Member
	r.check = func() error {
		release, asked, err := tx.validate(ctx, name)
		if err == nil {
			r.locks.Add(locks.Committing.Of(name), release)
			members = asked
		}
		return err
	}
	err = r.commitCopy(ctx, t)
	if r.made == "" {
		return err
	}
	asking, cancel := context.WithTimeout(context.WithoutCancel(ctx), 2*lockTimeout)
	defer cancel()
	err = n.askVersions(asking, members, []string{name}, func(reports []tableReport) error {
		if reports[0].Pieces[0] != r.made {
			return errors.New("it has another version")
		}
		return nil
	})
	if err != nil { // no %w, so that nobody retries
		return fmt.Errorf("%w: table %s has changed on this node, but not all others have confirmed that: %v", ErrUnknownOutcome, name, err)
	}
	return nil
}

// readNames returns a name, and then the others that tx has read.
func (tx *Tx) readNames(first string) []string {
	tx.mu.Lock()
	defer tx.mu.Unlock()
	names := []string{first}
	for name := range tx.read {
		if name != first && storage.CheckName(name) == nil {
			names = append(names, name)
		}
	}
	return names
}

// tableReport is what a node has under a name. The answer to kindVersions has one for each name.
type tableReport struct {
	Pieces     []string // ids of the table, which is "" if there is none, and of its segments
	Committing string   // the id of the node if a transaction there is committing a change of the table
	Commit     uint64   // see nameIndex.commits
}

func (n *Node) reportVersions(ctx context.Context, request []byte) ([]byte, error) {
	var names []string
	if err := Decode(request, &names); err != nil || len(names) == 0 {
		return nil, cmp.Or(err, ErrGarbled)
	}
	reports := make([]tableReport, len(names))
	for i, name := range names { // locks are read before versions, so that no commit falls between
		if n.locks.IsHeld(locks.Committing.Of(name)) {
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
		reports[i].Commit = now.commits.Get(now.ids.Get(name))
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
		commit, changed := n.catalogue.commits.Get(n.catalogue.ids.Get(name)), n.tablesChanged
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
