package cluster

import (
	"cmp"
	"context"
	"encoding/binary"
	"math"
	"slices"
	"sync"

	"github.com/eau2db/eau2/cluster/internal/bloom"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/codec"
	"github.com/eau2db/eau2/internal/contract"
	"github.com/eau2db/eau2/internal/shapes"
	"github.com/eau2db/eau2/internal/sqltype"
	"github.com/eau2db/eau2/internal/task"
	"github.com/eau2db/eau2/internal/times"
)

// A chunk gets a Bloom filter for a declared key when it is first searched. In a table that has
// been changed, other columns get one after several searches, because updated rows collect in
// chunks whose bounds exclude nothing.
const (
	minSearchedRows = 4096 // a smaller table is scanned
	maxSearchedKeys = 4096
	maxFoundRows    = column.ChunkRows / 8 // a chunk with more matches is scanned
	rowsPerKey      = 256                  // the rows that a table must have for each key of a search
	undeclaredWait  = 16                   // searches of a chunk before a column outside the keys gets a filter
	maxRowsPerValue = 16                   // the highest average in a chunk that gets a filter
)

// MaxSearchedKeys tells the engine for how many keys it may call SearchKeys.
func (t *Table) MaxSearchedKeys() int {
	s := t.definition()
	if s == nil || len(s.Keys) == 0 && !t.Logged() || t.Rows() < minSearchedRows {
		return 0
	}
	return int(min(maxSearchedKeys, t.Rows()/rowsPerKey))
}

// SearchKeys lets the engine find rows through Bloom filters. It returns nil if none can help.
func (t *Table) SearchKeys(conditions []contract.KeyCondition) contract.KeySearch {
	if t.MaxSearchedKeys() == 0 {
		return nil
	}
	s := &keySearch{table: t}
	for _, key := range t.definition().Keys {
		own := t.conditionsOn(key, conditions)
		unique := len(own) == len(key.Columns)
		if unique || !s.unique && t.distinct(own...) > t.distinct(s.conditions...) {
			s.conditions, s.unique, s.declared = own, unique, true
		}
	}
	for i, c := range conditions {
		if !s.unique && t.Logged() && (s.conditions == nil || t.distinct(c) > t.distinct(s.conditions...)) {
			s.conditions, s.declared = conditions[i:i+1], false
		}
	}
	if len(s.conditions) == 0 {
		return nil
	}
	s.hashes = hashesOf(s.conditions)
	return s
}

// conditionsOn returns a condition for each column of a key that has one. If their values have too
// many combinations, it leaves out the least selective columns.
func (t *Table) conditionsOn(key UniqueKey, all []contract.KeyCondition) (own []contract.KeyCondition) {
	for _, name := range key.Columns {
		if i := slices.IndexFunc(all, func(c contract.KeyCondition) bool { return t.hasValuesOf(c.Col, name) }); i >= 0 {
			own = append(own, all[i])
		}
	}
	for combinations(own) > float64(t.MaxSearchedKeys()) {
		worst := slices.MinFunc(own, func(a, b contract.KeyCondition) int { return cmp.Compare(t.distinct(a), t.distinct(b)) })
		own = slices.DeleteFunc(own, func(c contract.KeyCondition) bool { return c.Col == worst.Col })
	}
	return own
}

// hasValuesOf reports whether col is the column with a name, or a leaf with its whole values.
func (t *Table) hasValuesOf(col int, name string) bool {
	fields := t.Fields()
	if col < len(fields) {
		return fields[col].Name == name
	}
	leaf := t.Leaves()[col-len(fields)]
	word, _ := leaf.Word()
	return leaf.IsValue() && word <= shapes.OnlyWord && fields[leaf.Col].Name == name
}

// distinct estimates the combinations of values that the columns of some conditions have in the
// first chunk.
func (t *Table) distinct(conditions ...contract.KeyCondition) float64 {
	if len(conditions) == 0 {
		return 0
	}
	n := 1.0
	for _, c := range conditions {
		n *= distinctIn(t.ChunkStats(0, c.Col))
	}
	return n
}

func distinctIn(s column.Stats) float64 { return min(float64(cmp.Or(s.Distinct, s.Rows)), spanOf(s)) }

// spanOf returns the number of values that lie within the bounds of an array.
func spanOf(s column.Stats) float64 {
	if !s.Min.Valid || !s.Max.Valid || s.Min.Type != column.Int && s.Min.Type != column.Bool {
		return math.Inf(1)
	}
	return float64(uint64(s.Max.Int-s.Min.Int)) + 1
}

func combinations(conditions []contract.KeyCondition) float64 {
	n := 1.0
	for _, c := range conditions {
		n *= float64(len(c.Values))
	}
	return n
}

// hashesOf returns the hashes of all combinations of the values of some conditions.
func hashesOf(conditions []contract.KeyCondition) []uint64 {
	hashes := []uint64{0}
	for _, c := range conditions {
		longer := make([]uint64, 0, len(hashes)*len(c.Values))
		for _, h := range hashes {
			for _, v := range c.Values {
				longer = append(longer, bloom.Add(h, v, cmp.Or(c.TimeUnit, 1)))
			}
		}
		hashes = longer
	}
	slices.Sort(hashes)
	return hashes
}

// keySearch is a contract.KeySearch.
type keySearch struct {
	table      *Table
	conditions []contract.KeyCondition // one for each column of the filters
	declared   bool                    // the searched columns belong to a key
	unique     bool                    // the columns are the whole key
	hashes     []uint64                // the hashes of the keys, in ascending order
	hashers    sync.Pool               // holds *rowHasher, to build one filter after the other
}

func (s *keySearch) Selectivity() (fraction float64, ok bool) {
	keys := float64(len(s.hashes))
	if s.unique {
		return keys / float64(s.table.Rows()), true
	}
	distinct := s.table.distinct(s.conditions...)
	return keys / distinct, s.declared && distinct >= column.ChunkRows/2
}

func (s *keySearch) Probe(ctx context.Context, chunk int) contract.KeyProbe {
	slot := s.slot(chunk)
	if slot == nil {
		return contract.NoFilter
	}
	f, due := s.table.stored.node.filters.search(slot)
	switch {
	case due && !task.IsOnce(ctx):
		return contract.FilterDue
	case f == nil:
		return contract.NoFilter
	case slices.ContainsFunc(s.hashes, f.MayHave):
		return contract.KeysPossible
	}
	return contract.KeysAbsent
}

func (s *keySearch) Rows(ctx context.Context, chunk int) (rows []int32, ok bool) {
	slot := s.slot(chunk)
	if slot == nil {
		return nil, false
	}
	f := s.table.stored.node.filters.get(slot, func() *bloom.Filter { return s.build(ctx, chunk) })
	if f == nil {
		return nil, false
	}
	at := s.locate(chunk)
	rows = f.Rows(s.hashes)
	if len(rows) > maxFoundRows {
		return nil, false
	}
	if len(rows) > 1 {
		rows = s.withoutFalseMatches(ctx, chunk, rows)
	}
	return at.deleted.LiveNumbers(rows), true
}

// locate returns where a chunk stores the first column of its filter.
func (s *keySearch) locate(chunk int) location { return s.table.locate(chunk, s.conditions[0].Col) }

// slot returns that of the filter of a chunk, or nil if no single piece has all its columns.
func (s *keySearch) slot(chunk int) *filterSlot {
	columns := s.appendColumns(make([]byte, 0, 16), chunk)
	if columns == nil {
		return nil
	}
	at := s.locate(chunk)
	return s.table.stored.node.filters.slot(at.piece.content, at.chunk, columns, func() int { return s.firstWait(chunk) })
}

// appendColumns appends what the hashes of a filter depend on: the position of each column in the
// piece of the first one, and how it is compared. It returns nil if a column is elsewhere.
func (s *keySearch) appendColumns(b []byte, chunk int) []byte {
	for _, c := range s.conditions {
		at := s.table.locate(chunk, c.Col)
		position := at.col
		if position < 0 || at.piece != s.locate(chunk).piece {
			return nil
		}
		if c.TimeUnit != 0 {
			position = -1 - position
		}
		b = binary.AppendVarint(b, int64(position))
		collation := ""
		if c.Collation.Of != column.NoKind {
			collation = c.Collation.Arg().String()
		}
		b = codec.AppendText(b, collation)
	}
	return b
}

// firstWait returns the number of searches after which a chunk gets its filter, or never.
func (s *keySearch) firstWait(chunk int) int {
	rows, distinct, span := 0.0, 1.0, 1.0
	for _, c := range s.conditions {
		at := s.table.locate(chunk, c.Col)
		stats := at.piece.ChunkStats(at.chunk, at.col)
		if c.TimeUnit != 0 && timeUnit(stats) == 0 {
			return never
		}
		rows = float64(stats.Rows - stats.Nulls)
		distinct *= distinctIn(stats)
		span *= spanOf(stats)
	}
	switch {
	case span <= 2*rows: // the chunk has most keys that its bounds allow, as with ascending ones
		return never
	case !s.unique && distinct*maxRowsPerValue < rows:
		return never
	case !s.declared && 4*distinct < 3*rows: // the column is no key
		return never
	case !s.declared:
		return undeclaredWait
	}
	return 0
}

// timeUnit returns the unit of the numbers in an array of times, or 0 unless they stand for all its
// values.
func timeUnit(s column.Stats) int64 {
	notes := sqltype.NotesOf(s)
	if notes == nil || slices.ContainsFunc(notes.Forms, times.Form.Verbatim) {
		return 0
	}
	return int64(notes.Unit)
}
