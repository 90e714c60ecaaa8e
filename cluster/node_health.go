package cluster

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"sync"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/internal/codec"
	"github.com/eau2db/eau2/internal/sorting"
	"github.com/eau2db/eau2/internal/system/task"
)

// Health is the state of a cluster, from the reports of all nodes.
type Health struct {
	Nodes  []NodeHealth  // sorted by id
	Tables []TableHealth // sorted by name

	// FewestReplicas is the least number of live nodes that have a chunk. Without chunks it is the
	// number that a new one would get.
	FewestReplicas int
	Warnings       []string // about diverged logs, and a second cluster
	Stalled        []Member // the nodes that count as lost because their disks hang
}

// NodeHealth is the state of a node.
type NodeHealth struct {
	Member
	Chunks int    // the chunks that the node has
	Lacks  int    // chunks that it should have but does not have yet
	Repair Repair // how far it is with copying them
	Err    error  // why there is no report
	Role   Role   // the node's part in the replication of the commit log
	Lag    int64  // entries of that log which another node shows, and this one does not

	Problem string // what is wrong with its disk or its clock, or ""
}

// TableHealth is the state of the chunks of a table.
type TableHealth struct {
	Name    string
	Chunks  int
	Copies  int   // the wanted number of replicas of each chunk
	Few     int   // chunks with fewer replicas, or none
	None    int   // chunks that no live node has
	Surplus int   // replicas beyond those that there should be
	Err     error // why only the name is known
}

// Health asks all live nodes for a report. If a node cannot be reached, its Err says why.
func (n *Node) Health(ctx context.Context) (Health, error) {
	members := n.Members()
	reports := make([]report, len(members))
	var asking sync.WaitGroup
	for i, m := range members {
		task.Go(&asking, func() error {
			reports[i] = n.askHealth(ctx, m)
			return reports[i].err
		}, func(err error) { reports[i].err = err })
	}
	clocks := n.compareClocks(ctx, true)
	asking.Wait()
	h := Health{Nodes: make([]NodeHealth, len(members)), FewestReplicas: math.MaxInt, Warnings: n.splits()}
	h.Stalled = n.stalledMembers()
	roles, applied := n.LogStatus().Roles, uint64(0)
	for _, r := range reports {
		applied = max(applied, r.applied)
	}
	for i, m := range members {
		h.Nodes[i] = NodeHealth{Member: m, Repair: reports[i].repair, Err: reports[i].err, Role: roles[m.ID], Lag: int64(applied - reports[i].applied)}
		h.Nodes[i].Problem = strings.Join(problems(reports[i].disk, clocks.problem(m.ID)), "; ")
	}
	for _, t := range n.findLogged(func(t *storage.TableState, e Entry) bool { return storage.HasValues(e) && len(t.Chunks) == 0 }) {
		h.Tables = append(h.Tables, TableHealth{Name: t.name, Copies: max(t.entry.Replicas, 1)})
	}
	pieces := n.livePieces()
	n.completeReports(ctx, pieces, members, reports)
	for _, e := range pieces {
		err := n.tableHealth(ctx, e, members, reports, &h)
		if err == nil || !n.isLive(e.ID) {
			continue
		}
		h.Tables = append(h.Tables, TableHealth{Name: e.table, Err: err})
		if errors.Is(err, ErrNoValue) { // no live node has even the manifest
			h.FewestReplicas = 0
		}
	}
	_, changed := n.provisionalChanges()
	for _, gone := range slices.DeleteFunc(changed, func(t loggedEntry) bool { return storage.HasValues(t.entry) }) {
		h.Tables = slices.DeleteFunc(h.Tables, func(t TableHealth) bool { return t.Name == gone.name })
	}
	sorting.Sort(h.Tables, func(a, b TableHealth) int { return cmp.Compare(a.Name, b.Name) })
	h.Tables = joinSegments(h.Tables)
	if h.FewestReplicas == math.MaxInt {
		h.FewestReplicas = min(n.replicas, len(members))
	}
	return h, ctx.Err()
}

// completeReports asks the members for the pieces that their reports lack. Nodes do not learn of a
// piece or its end at the same moment, but they store it before and retain it afterwards.
func (n *Node) completeReports(ctx context.Context, pieces []livePiece, members []Member, reports []report) {
	var asking task.Group
	for i, r := range reports {
		var ids []string
		for _, p := range pieces {
			if _, reported := r.have[p.ID]; !reported && r.err == nil {
				ids = append(ids, p.ID)
			}
		}
		asking.Go(func() error { return n.askPieces(ctx, members[i], ids, r.have) })
	}
	_ = asking.Wait() // an error counts as no chunks
}

// maxAskedPieces keeps a request of kindHave below maxRequest.
const maxAskedPieces = 4096

// askPieces adds the chunks that a member has of some pieces to have.
func (n *Node) askPieces(ctx context.Context, m Member, ids []string, have map[string]chunkBits) error {
	for some := range slices.Chunk(ids, maxAskedPieces) {
		b, err := n.call(ctx, m, kindHave, []byte(strings.Join(some, idSeparator)))
		if err != nil {
			return atMember(m, err)
		}
		answer := codec.Reader{B: b}
		for _, id := range some {
			have[id] = have[id].union(answer.Bytes())
		}
		if answer.End() != nil {
			return atMember(m, ErrGarbled)
		}
	}
	return nil
}

// joinSegments adds the health of segments to that of their tables. They have the same name.
func joinSegments(sorted []TableHealth) (tables []TableHealth) {
	for _, a := range sorted {
		last := len(tables) - 1
		if last < 0 || tables[last].Name != a.Name {
			tables = append(tables, a)
			continue
		}
		t := &tables[last]
		t.Chunks, t.Few, t.None, t.Surplus = t.Chunks+a.Chunks, t.Few+a.Few, t.None+a.None, t.Surplus+a.Surplus
		t.Copies, t.Err = max(t.Copies, a.Copies), cmp.Or(t.Err, a.Err)
	}
	return tables
}

// tableHealth adds a table to h.
func (n *Node) tableHealth(ctx context.Context, e livePiece, members []Member, reports []report, h *Health) error {
	t, err := n.TableOf(ctx, e.ID)
	if err != nil {
		return err
	}
	defer t.Release()
	placed := n.placementOf(e, members)
	all := TableHealth{Name: e.table, Chunks: t.Chunks(), Copies: max(e.Replicas, 1)}
	if !n.isLive(e.ID) { // its rows have moved, so nodes may have removed it
		h.Tables = append(h.Tables, all)
		return nil
	}
	for c, chunk := range t.content.manifest.Chunks {
		copies := 0
		homes := placed.homes(chunk)
		for i := range members {
			if reports[i].have[e.ID].has(c) {
				copies++
				h.Nodes[i].Chunks++
			} else if slices.ContainsFunc(homes, func(m Member) bool { return m.ID == members[i].ID }) {
				h.Nodes[i].Lacks++
			}
		}
		switch {
		case copies == 0:
			all.None++
			all.Few++
		case copies < all.Copies:
			all.Few++
		}
		h.FewestReplicas = min(h.FewestReplicas, copies)
		all.Surplus += max(0, copies-max(all.Copies, len(homes)))
	}
	h.Tables = append(h.Tables, all)
	return nil
}

// nameOf returns the name of a table, or "" if the table was dropped.
func (n *Node) nameOf(id string) string {
	n.mu.RLock()
	defer n.mu.RUnlock()
	return n.catalogue.name(n.entryID(id))
}

// Lacks returns the number of chunks that this node should hold but does not hold yet, by the
// members that it sees now. At 0 the node is ready.
func (n *Node) Lacks(ctx context.Context) (int, error) {
	members := n.Members()
	lacks := 0
	for _, e := range n.livePieces() {
		t, err := n.TableOf(ctx, e.ID)
		if errors.Is(err, ErrNoTable) {
			continue
		}
		if err != nil {
			return lacks, err
		}
		missing, _ := n.misplaced(t, n.placementOf(e, members))
		lacks += len(missing)
		if err := t.Release(); err != nil {
			return lacks, err
		}
	}
	return lacks, nil
}

// report is what a node says about itself.
type report struct {
	repair  Repair
	have    map[string]chunkBits // keyed by table id
	applied uint64               // see LogStatus; it is not among the bytes
	disk    string               // see Node.diskProblem; likewise
	err     error
}

func (n *Node) askHealth(ctx context.Context, m Member) report {
	if m.ID == n.id {
		r := n.report()
		r.disk = n.diskProblem(n.disk.check(ctx))
		return r
	}
	b, err := n.net.Call(ctx, m.ID, kindHealth, nil)
	if err != nil {
		return report{err: atNode(m.ID, err)}
	}
	r, err := parseReport(b)
	if err == nil {
		err = n.ask(ctx, m.ID, kindLogIndex, &r.applied)
	}
	if err == nil {
		err = n.ask(ctx, m.ID, kindDisk, &r.disk)
	}
	if err != nil {
		return report{err: atNode(m.ID, err)}
	}
	return r
}

func (n *Node) report() report {
	r := report{repair: n.Progress(), applied: n.LogStatus().Applied, have: map[string]chunkBits{}}
	for _, e := range n.livePieces() {
		if b, err := n.localChunks(e.ID); err == nil { // an error counts as no chunks
			r.have[e.ID] = b
		}
	}
	return r
}

// The bytes of a report are the fields of its repair in order, and then the id and the bits of each
// table.
func (r report) bytes() []byte {
	p := r.repair
	b := codec.AppendFlag(nil, p.Running)
	for _, v := range []int64{int64(p.Copied), p.Bytes, int64(p.ToCopy), p.AllCopied, p.AllBytes, p.Removed, p.Renewed} {
		b = binary.AppendUvarint(b, uint64(v))
	}
	b = codec.AppendText(b, p.Failed)
	b = binary.AppendUvarint(b, uint64(len(r.have)))
	for id, bits := range r.have {
		b = codec.AppendText(codec.AppendText(b, id), string(bits))
	}
	return b
}

func parseReport(b []byte) (report, error) {
	in := codec.Reader{B: b}
	r := report{have: map[string]chunkBits{}}
	r.repair = Repair{
		Running: in.Flag(), Copied: in.Count(math.MaxInt), Bytes: in.Size(), ToCopy: in.Count(math.MaxInt),
		AllCopied: in.Size(), AllBytes: in.Size(), Removed: in.Size(), Renewed: in.Size(), Failed: in.Text(),
	}
	for range in.Count(len(in.B)) {
		id := in.Text()
		r.have[id] = in.Bytes()
	}
	if in.End() != nil {
		return report{}, fmt.Errorf("%w: the report of a node", ErrGarbled)
	}
	return r, nil
}
