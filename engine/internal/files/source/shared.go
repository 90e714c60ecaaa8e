package source

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"encoding/binary"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/zeebo/xxh3"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/distribute"
	"github.com/eau2db/eau2/engine/internal/files/columnfile"
	"github.com/eau2db/eau2/engine/internal/files/format"
	"github.com/eau2db/eau2/engine/internal/files/input"
	"github.com/eau2db/eau2/engine/internal/files/lakehouse"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/files/objstore"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/internal/tables/contract"
	"github.com/eau2db/eau2/internal/types/shapes"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/sor"
)

// kindOpen is the request to open the files of a description. The response is one block, and stays
// open until the statement ends. Meanwhile fragments find the table by its ID.
const kindOpen = "open files"

const (
	minSharedBytes = 8 << 20          // the smallest scan for which it pays to ask other nodes
	valueBytes     = 4                // the size of a typical value in such a scan
	openTime       = 10 * time.Second // the wait for other nodes; then the coordinator reads the files
	chunkRun       = 8                // consecutive chunks that prefer one node, as those of a row group
)

// description is what another node needs to open the same table. It has no secrets.
type description struct {
	ID      string // identifies the table in one statement
	Path    string // the node looks for this below its own folders
	Version uint64 // see versionOf and markOf
	Chunks  uint64 `json:",omitzero"` // see chunksOf
	Text    *textDescription
	// These are for a snapshot.
	Table readoptions.Table `json:",omitzero"`
	Files lakehouse.Choice  `json:",omitzero"`
}

func newID() string { return distribute.FilePrefix + rand.Text() }

// sharedTable is a table that requests of other nodes may use.
type sharedTable interface {
	Table
	Acquire() bool
}

// versionOf returns a digest of the files that a running statement has found for a path. It is the
// same on all nodes that see the same files.
func versionOf(path string, table *lakehouse.Selection) uint64 {
	h := xxh3.New()
	if table != nil {
		path = table.Commit
		fmt.Fprintln(h, table.Digest())
	}
	for _, o := range objstore.Found(path) {
		fmt.Fprintln(h, objstore.Name(o.Address), o.Size, o.Version)
	}
	return h.Sum64()
}

// releaseMark is part of the version of files with nanoseconds, lists or binary values. Nodes
// compare versions, so the marks belong to the protocol.
const releaseMark = 1

// valueLeavesMark is the same for files with value leaves.
const valueLeavesMark = 4

// cutMark is the same for files whose chunks depend on the budget. Earlier releases have other ones.
const cutMark = 8

// allMarks are the bits of a version that are not known before the files are open.
const allMarks = releaseMark | valueLeavesMark | cutMark

// markOf returns what changes the version of an open table.
func markOf(t Table) uint64 {
	if chunksOf(t) != 0 {
		return cutMark | typesMarkOf(t)
	}
	return typesMarkOf(t)
}

// chunksOf returns a digest of the chunks of an open table if they depend on the budget, or else 0.
func chunksOf(t Table) uint64 {
	f, ok := t.(*columnfile.File)
	if !ok || !format.IsCut(f.Reader) {
		return 0
	}
	var rows []byte
	for chunk := range f.Chunks() {
		rows = binary.AppendUvarint(rows, uint64(f.ChunkRows(chunk)))
	}
	return xxh3.Hash(rows) | 1
}

func typesMarkOf(t Table) uint64 {
	if f, ok := t.(*columnfile.File); ok && slices.ContainsFunc(f.Leaves(), shapes.Leaf.IsValue) {
		return valueLeavesMark
	}
	if f, ok := t.(*columnfile.File); ok && (format.HasNanos(f) || slices.ContainsFunc(f.Kinds(), hasListOrBlob)) {
		return releaseMark
	}
	return 0
}

func hasListOrBlob(k sqltype.Kind) bool {
	return k.IsList() || k.IsMap() || k.IsStruct() &&
		slices.ContainsFunc(k.Members(), func(m sqltype.Member) bool { return m.Type.Sub == sqltype.Blob || hasListOrBlob(m.Type.Kind) })
}

// mayShare reports whether other nodes may be asked to read an address: it has no secrets.
func (c *Cache) mayShare(a objstore.Address) bool {
	nodes := c.loader.Runner.Node.Members()
	return len(nodes) > 1 && a.Reveal() == a.String()
}

// isLarge reports whether it pays to ask other nodes to read some bytes.
func (c *Cache) isLarge(size int64) bool { return size >= minSharedBytes || c.ShareAlways }

// inFolders reports whether an address that is not confined to the folders of the node stands for
// large files or a table below them. isTable says that the query takes it for one.
func (c *Cache) inFolders(ctx context.Context, a objstore.Address, isTable bool) bool {
	if !objstore.Is(a.String()) && !filepath.IsAbs(a.String()) {
		return false
	}
	ctx, a = c.loader.Folders.Confine(ctx, a)
	if isTable && lakehouse.IsTable(ctx, a) {
		return true
	}
	path, err := objstore.Find(ctx, a)
	if err != nil { // the files of a table may all be in its subdirectories
		return lakehouse.IsTable(ctx, a)
	}
	stamp, err := sor.StampOf(path)
	return err == nil && (isTable || c.isLarge(stamp.Size()))
}

var errOtherFiles = errors.New("not all nodes see the same files")

// share lets all nodes open the table t that d describes, until ctx ends. It returns those that can
// be reached, and an error if one of them cannot open it.
func (c *Cache) share(ctx context.Context, d description, t sharedTable) ([]cluster.Member, error) {
	node, request := c.loader.Runner.Node, cluster.Encode(d)
	if bytes.Contains(request, []byte(`\ufffd`)) { // JSON has replaced bytes that are not UTF-8
		return nil, errOtherFiles
	}
	c.shared.Store(d.ID, t)
	context.AfterFunc(ctx, func() { c.shared.Delete(d.ID) })
	others := slices.DeleteFunc(slices.Clone(node.Members()), func(m cluster.Member) bool { return m.ID == node.ID() })
	answers := make([]chan error, len(others))
	for i, m := range others {
		answers[i] = make(chan error, 2) // the first counts
		task.Go(&c.sharing, func() error {
			opened := sync.OnceValue(func() error { answers[i] <- nil; return nil })
			return node.Fetch(ctx, m, kindOpen, request, func([]byte) error { return opened() })
		}, func(err error) { answers[i] <- cmp.Or(err, cluster.ErrGarbled) })
	}
	readers, late := []cluster.Member{node.Self()}, time.After(openTime)
	for i, m := range others {
		select {
		case err := <-answers[i]:
			if err == nil {
				readers = append(readers, m)
			} else if !errors.Is(err, cluster.ErrUnavailable) {
				return nil, err
			}
		case <-late:
			return nil, errOtherFiles
		}
	}
	return readers, nil
}

func (c *Cache) serveOpen(ctx context.Context, request []byte, out func([]byte) error) error {
	var d description
	if err := cluster.Decode(request, &d); err != nil {
		return err
	}
	at, err := c.loader.Locator.Locate(ctx, &c.loader.Folders, objstore.Parse(d.Path), d.Table)
	if err != nil {
		return err
	}
	ctx = at.Context
	table, err := at.Select(d.Files)
	if err != nil {
		return err
	} else if versionOf(at.Path, table)|allMarks != d.Version|allMarks {
		return errOtherFiles
	}
	var t sharedTable
	if d.Text != nil {
		t, err = c.newTextTable(ctx, at.Path, d)
	} else {
		t, err = c.columnFile(ctx, at.Path, nil, table)
	}
	if err != nil {
		return err
	}
	defer t.Release()
	// Another statement may have found newer files.
	if versionOf(at.Path, table)^markOf(t) != d.Version || chunksOf(t) != d.Chunks {
		return errOtherFiles
	}
	c.shared.Store(d.ID, t)
	defer c.shared.Delete(d.ID)
	if err = out([]byte{1}); err == nil {
		<-ctx.Done()
	}
	return err
}

// Shared returns the table with an ID that a statement shares, or nil. The caller must release it.
func (c *Cache) Shared(id string) distribute.OpenFile {
	if t, ok := c.shared.Load(id); ok && t.(sharedTable).Acquire() {
		return t.(sharedTable)
	}
	return nil
}

// sharedColumns is a Parquet or Arrow file as a distribute.File.
type sharedColumns struct {
	*columnfile.File
	ctx   context.Context // the context of the statement
	cache *Cache
	id    string
	share func() ([]cluster.Member, error) // runs once, when a scan needs it
}

var (
	_ distribute.File      = (*sharedColumns)(nil)
	_ contract.LeafTable   = (*sharedColumns)(nil)
	_ contract.CursorTable = (*sharedColumns)(nil)
)

// columnTable is columnFile for a statement, which shares it if f allows that.
func (c *Cache) columnTable(ctx context.Context, f *file, table *lakehouse.Selection) (Table, error) {
	if err := input.CheckColumnOptions(cmp.Or(f.how, &sor.Options{})); err != nil {
		return nil, fmt.Errorf("read %s: %w", f.name(), err)
	}
	version, how := versionOf(f.path, table), f.columnOptions()
	t, err := c.columnFile(ctx, f.path, how, table)
	if err != nil {
		return nil, err
	} else if !f.state.allows(asShared) || how != nil || versionOf(f.path, table) != version {
		return t, nil
	}
	d := description{ID: newID(), Path: f.name(), Version: version ^ markOf(t), Chunks: chunksOf(t)}
	if table != nil {
		d.Table, d.Files = f.loadOptions().SQL.Table, table.Choice
	}
	return &sharedColumns{t, ctx, c, d.ID, sync.OnceValues(func() ([]cluster.Member, error) { return c.share(ctx, d, t) })}, nil
}

func (t *sharedColumns) Traits() contract.Traits {
	traits := t.File.Traits()
	traits.ID = t.id
	traits.SampleDistinct = t.sampleDistinct
	return traits
}

func (t *sharedColumns) Spreads(s *plan.Scan) bool {
	if !t.cache.isLarge(s.Rows() * int64(max(len(s.Cols), 1)) * valueBytes) {
		return false
	}
	_, err := t.share()
	return err == nil
}

// sampleDistinct is for estimates. Most files do not count their distinct values, and without a
// sample the nodes would exchange all rows for a few groups.
func (t *sharedColumns) sampleDistinct(col int) (values, rows int) {
	if t.Chunks() < 2 {
		return 0, 0
	}
	return t.CountDistinct(t.ctx, col)
}

func (t *sharedColumns) Assign(chunks []int, nodes []cluster.Member) []int {
	if !t.IsRemote() {
		return assign(t.Name(), chunks, t.ChunkRows, nodes)
	}
	return assignTogether(t.Name(), chunks, t.ChunkRows, t.shareBytes, nodes)
}

// shareBytes reports whether two chunks are of one row group or record. Each node with one of them
// would fetch that from its beginning.
func (t *sharedColumns) shareBytes(a, b int) bool {
	ofA, ofB := t.AppendRanges(nil, a, 0, 0), t.AppendRanges(nil, b, 0, 0)
	if len(ofA) == 0 || len(ofB) == 0 {
		return false
	}
	lastA, lastB := ofA[len(ofA)-1], ofB[len(ofB)-1]
	return lastA.File == lastB.File && lastA.At == lastB.At
}

// assignTogether is assign, but gives neighbours that belong together to one node, unless that
// would leave a node idle.
func assignTogether(
	file string, chunks []int, weight func(chunk int) int, together func(a, b int) bool, nodes []cluster.Member,
) []int {
	var firsts, groupOf []int
	weights := map[int]int{} // of each group, by its first chunk
	for i, c := range chunks {
		if i == 0 || !together(chunks[i-1], c) {
			firsts = append(firsts, c)
		}
		groupOf = append(groupOf, len(firsts)-1)
		weights[firsts[len(firsts)-1]] += weight(c)
	}
	if len(firsts) < len(nodes) {
		return assign(file, chunks, weight, nodes)
	}
	return pick(assign(file, firsts, func(first int) int { return weights[first] }, nodes), groupOf)
}

// assign returns for each of the chunks of a file the index of the node that should read it. That
// is the one with the highest hash for the chunk, among those that do not have their share of the
// weights yet (rendezvous hashing with bounded loads). So most chunks go where they are cached,
// also when the nodes or the chunks are others than before.
func assign(file string, chunks []int, weight func(chunk int) int, nodes []cluster.Member) (owners []int) {
	total, loads := 0, make([]int, len(nodes))
	for _, c := range chunks {
		total += weight(c)
	}
	for _, c := range chunks {
		best, bestExcess, bestHash, seed := -1, 0, uint64(0), xxh3.HashStringSeed(file, uint64(c/chunkRun))
		for i, m := range nodes {
			excess, hash := max(loads[i]+weight(c)-total/len(nodes), 0), xxh3.HashStringSeed(m.ID, seed)
			if best < 0 || excess < bestExcess || excess == bestExcess && hash > bestHash {
				best, bestExcess, bestHash = i, excess, hash
			}
		}
		loads[best] += weight(c)
		owners = append(owners, best)
	}
	return owners
}
