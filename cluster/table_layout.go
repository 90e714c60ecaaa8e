package cluster

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/tables/summary"
	"github.com/eau2db/eau2/internal/types/shapes"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// layout says where the chunks and columns of a table version are in its pieces. All Tables of the
// version share it. Its dictionaries may contain strings of the first piece, which they hold.
type layout struct {
	id       string              // see Table.ID
	state    *storage.TableState // nil unless the table is in the log, or a Tx has changed it
	contents []*content          // one for each piece
	listed   []*storage.Piece    // the first of the pieces: those of the state
	chunks   []chunkRef
	rows     int64
	shared   bool // other nodes may read the pieces, so codes must be the same there

	published *atomic.Bool // see Table.Share

	irregular map[int]irregularSegment // keyed by the position of the piece

	fields []column.Field
	leaves []shapes.Leaf
	// positions has the position in each piece of each column and leaf, or -1 if the piece is older
	// than the column, or a patch of others.
	positions [][]int
	columns   []*layoutColumn // the leaves are included

	summaries      *summary.Cache
	rowIDSummaries *summary.Cache // those of Table.WithRowIDs, whose leaves have other numbers
	holders        atomic.Pointer[versionHolders]

	deciding sync.Once
	kinds    sqltype.Kinds // see Table.Kinds

	shifting     sync.Once
	shifted      *layout // see besideRowIDs
	hasRowIDLeaf bool
}

// chunkRef is a chunk of a table version.
type chunkRef struct {
	piece, index int
	deleted      *storage.Deletions // nil if all rows are live
	patches      []chunkRef         // see storage.Chunk
}

// source returns the patch of a chunk that has a column or leaf, or else the chunk.
func (l *layout) source(chunk, col int) chunkRef {
	c := &l.chunks[chunk]
	for _, p := range slices.Backward(c.patches) {
		if l.positions[p.piece][col] >= 0 {
			return p
		}
	}
	return *c
}

func (l *layout) isPatch(piece int) bool { return piece < len(l.listed) && l.listed[piece].IsPatch }

// layoutColumn is what is computed for a column when it is first needed.
type layoutColumn struct {
	mergedDict
	filling sync.Once
	fill    *column.Array // see layout.fill
}

// Separators in the id of a version: between those of its pieces, before the revision of a table in
// the log, and before the origin of a segment. The id of Table.WithRowIDs has a suffix.
const (
	idSeparator       = "+"
	revisionSeparator = "@"
	originSeparator   = "~"
	rowIDSuffix       = "#"
)

// versionID returns the id of a table with these segments. Without a state, the first id is that of
// the table. owner is the id of this node if the state may be uncommitted.
func versionID(state *storage.TableState, ids []string, owner string) string {
	if state != nil {
		id := revisionID(state)
		if state.Revision == 0 {
			id = uncommittedID(state, owner)
		}
		ids = append([]string{id}, ids...)
	}
	return strings.Join(ids, idSeparator)
}

// piecesOf returns the pieces that have the chunks of a state and their patches, in the order of
// their first chunks.
func piecesOf(state *storage.TableState) (pieces []*storage.Piece) {
	if state == nil {
		return nil
	}
	seen, chunks := map[string]bool{}, storage.Flatten(state.Chunks)
	for i, c := range chunks {
		if (i == 0 || c.Piece != chunks[i-1].Piece) && !seen[c.Piece.ID] {
			seen[c.Piece.ID] = true
			pieces = append(pieces, c.Piece)
		}
	}
	return pieces
}

// layoutOf returns the layout of a version of the table s, which is not in the log.
func (s *stored) layoutOf(pieces []*Table) (*layout, error) {
	if l := s.cachedLayout(nil, pieces); l != nil {
		return l, nil
	}
	return s.newLayout(nil, pieces, nil)
}

// cachedLayout returns the last result of newLayout if it is that of this version, or else nil.
func (s *stored) cachedLayout(state *storage.TableState, pieces []*Table) *layout {
	same := func(c *content, p *Table) bool { return c == p.content }
	if l := s.layout.Load(); l != nil && l.state == state && l.shared == s.node.shares(state) && slices.EqualFunc(l.contents, pieces, same) {
		return l
	}
	return nil
}

// shares reports whether other nodes may read a table with a state, which may be nil.
func (n *Node) shares(state *storage.TableState) bool {
	return n.net != nil && (state == nil || n.backend.Replica() != nil)
}

// newLayout returns the layout of a version of the table s. Its pieces are those of the state, if
// there is one, and then segments.
func (s *stored) newLayout(state *storage.TableState, pieces []*Table, irregular map[int]irregularSegment) (*layout, error) {
	l := &layout{state: state, contents: make([]*content, len(pieces)), irregular: irregular, shared: s.node.shares(state)}
	for i, p := range pieces {
		l.contents[i] = p.content
	}
	l.listed, l.published = piecesOf(state), new(atomic.Bool)
	chunks := 0
	if state != nil {
		chunks = len(state.Chunks)
	}
	for _, p := range pieces[len(l.listed):] {
		chunks += p.Chunks()
	}
	l.chunks = make([]chunkRef, 0, chunks)
	if state == nil {
		l.fields = pieces[0].Fields()
	} else if err := l.addListed(); err != nil {
		return nil, err
	}
	var ids []string
	for i := len(l.listed); i < len(pieces); i++ {
		if segment, is := irregular[i]; is {
			for _, c := range segment.chunks {
				l.chunks = append(l.chunks, chunkRef{piece: i, index: c.Index, deleted: c.Deleted})
			}
			ids = append(ids, segment.ref)
			continue
		}
		if !slices.Equal(pieces[i].Fields(), l.fields) {
			return nil, errOtherColumns
		}
		for index := range pieces[i].Chunks() {
			l.chunks = append(l.chunks, chunkRef{piece: i, index: index})
		}
		ids = append(ids, pieces[i].ID())
	}
	for _, c := range l.chunks {
		l.rows += int64(l.liveRows(c))
	}
	l.id = versionID(state, ids, s.node.id)
	l.placeColumns()
	columns := make([]layoutColumn, len(l.fields)+len(l.leaves))
	l.columns = make([]*layoutColumn, len(columns))
	for i := range columns {
		columns[i].mu = newCtxMutex()
		l.columns[i] = &columns[i]
	}
	l.startSummaries(s.layout.Load())
	s.layout.Store(l)
	return l, nil
}

var errOtherColumns = errors.Join(ErrCorrupt, errors.New("a segment has other columns"))

// addListed adds the columns and chunks of the state.
func (l *layout) addListed() error {
	for _, c := range l.state.Schema.Columns {
		l.fields = append(l.fields, c.Field)
	}
	numbers := make(map[string]int, len(l.listed))
	for i, p := range l.listed {
		numbers[p.ID] = i
		if len(p.Columns) != len(l.contents[i].manifest.Columns()) {
			return errOtherColumns
		}
	}
	var ref chunkRef
	for _, c := range storage.Flatten(l.state.Chunks) {
		ref.index, ref.deleted = c.Index, c.Deleted
		if c.Piece != l.listed[ref.piece] {
			ref.piece = numbers[c.Piece.ID]
		}
		if ref.index >= len(l.contents[ref.piece].manifest.Rows) || l.liveRows(ref) <= 0 {
			return fmt.Errorf("%w: the log has a chunk that %s lacks", ErrCorrupt, c.Piece.ID)
		}
		if !c.Piece.IsPatch {
			l.chunks = append(l.chunks, ref)
		} else if last := &l.chunks[len(l.chunks)-1]; l.liveRows(*last) == l.liveRows(ref) {
			last.patches = append(last.patches, ref)
		} else {
			return fmt.Errorf("%w: the patch %s has other rows than its chunk", ErrCorrupt, c.Piece.ID)
		}
	}
	return nil
}

// placeColumns finds the leaves, and the positions of all columns. The leaves are those of the
// first piece, and are used only if all pieces have them.
func (l *layout) placeColumns() {
	l.positions = make([][]int, len(l.contents))
	plain := make([]int, len(l.fields))
	for col := range plain {
		plain[col] = col
	}
	for i, c := range l.contents {
		at, piece := plain, l.irregular[i].piece
		if i < len(l.listed) {
			piece = l.listed[i]
		}
		if piece != nil {
			at = make([]int, len(l.fields))
			for col, f := range l.state.Schema.Columns {
				at[col] = col
				if col >= len(piece.Columns) || piece.Columns[col] != f.ID {
					at[col] = slices.Index(piece.Columns, f.ID)
				}
			}
		}
		if i == 0 {
			l.leaves = leavesAt(c.manifest, at)
			l.addNumberLeaves()
		}
		for k, leaf := range l.leaves {
			leaf.Col = at[leaf.Col]
			found := slices.IndexFunc(c.manifest.Leaves, func(own shapes.Leaf) bool { own.Unused = leaf.Unused; return own == leaf })
			if leaf.Col < 0 {
				_, filled := l.leafFill(l.leaves[k])
				l.leaves[k].Unused = leaf.Unused || !filled && !l.isPatch(i)
			} else if found < 0 || c.manifest.Leaves[found].Unused {
				l.leaves[k].Unused = true
			}
			if found >= 0 {
				found += len(c.manifest.Columns())
			}
			at = append(slices.Clip(at), found)
		}
		l.positions[i] = at
	}
}

// leavesAt returns the leaves of a piece as those of a table whose columns have these positions in
// it.
func leavesAt(m *storage.Manifest, positions []int) (leaves []shapes.Leaf) {
	for _, leaf := range m.Leaves {
		if leaf.Col = slices.Index(positions, leaf.Col); leaf.Col >= 0 {
			leaves = append(leaves, leaf)
		}
	}
	return leaves
}

// liveRows returns the number of rows of a chunk that are not deleted.
func (l *layout) liveRows(c chunkRef) int {
	return l.contents[c.piece].manifest.Rows[c.index] - c.deleted.Len()
}

// field returns a column or leaf.
func (l *layout) field(col int) column.Field {
	if col < len(l.fields) {
		return l.fields[col]
	}
	return l.leaves[col-len(l.fields)].Field(l.fields)
}

// fill returns one row with what a column shows in the pieces that lack it.
func (l *layout) fill(col int) *column.Array {
	c := l.columns[col]
	c.filling.Do(func() {
		var own storage.Column
		if l.state != nil && col < len(l.fields) {
			own = l.state.Schema.Columns[col]
		} else if col >= len(l.fields) {
			own.Fill, _ = l.leafFill(l.leaves[col-len(l.fields)])
		}
		strings := column.NewDictBuilder(0)
		b := column.NewBuilder(l.field(col).Type, strings).FindTimes(own.Declared.Of)
		b.Append(cmp.Or(own.Fill, column.Null(b.Type())))
		if c.fill = b.Finish(); storage.IsCoded(c.fill.Layout) {
			c.fill.Dict = strings.Dict()
		}
		c.fill.Stats.Times = sqltype.NotesOf(c.fill.Stats)
	})
	return c.fill
}

// stats returns the statistics of the live rows of a chunk.
func (l *layout) stats(c chunkRef, col int) (s column.Stats) {
	at, rows := l.positions[c.piece][col], int64(l.liveRows(c))
	if at < 0 {
		s = l.fill(col).Stats
		s.Rows, s.Nulls = rows, s.Nulls*rows
		return s
	}
	s = l.contents[c.piece].manifest.Stats[at][c.index]
	if c.deleted == nil {
		return s
	}
	if s.Nulls == s.Rows {
		s.Nulls = rows
	} else if at < len(c.deleted.Nulls) {
		s.Nulls -= int64(c.deleted.Nulls[at])
	}
	s.Rows, s.Distinct, s.Loose = rows, min(s.Distinct, rows-s.Nulls), true
	if s.Nulls == rows {
		s.Min, s.Max = column.Null(s.Min.Type), column.Null(s.Max.Type)
	}
	return s
}
