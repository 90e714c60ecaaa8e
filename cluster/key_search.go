package cluster

import (
	"cmp"
	"context"
	"encoding/binary"
	"math"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/zeebo/xxh3"

	"github.com/eau2db/eau2/cluster/internal/bloom"
	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/codec"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/internal/tables/contract"
	"github.com/eau2db/eau2/internal/types/shapes"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

// A search skips the chunks whose stored Bloom filters exclude its keys. It hashes the keys of the
// others to find their rows, and leaves the result in the node's cache, as a bloom.Filter. Chunks
// without a stored filter are hashed too if the key is declared. In a changed table, so are those
// that are searched again and again: updated rows collect in chunks whose bounds exclude nothing.
const (
	minSearchedRows = 4096 // a smaller table is scanned
	maxSearchedKeys = 4096
	maxFoundRows    = column.ChunkRows / 8 // a chunk with more matches is scanned
	rowsPerKey      = 256                  // the rows that a table must have for each key of a search
	scansPerFilter  = 8                    // scans of a chunk before a column outside the keys is hashed
	maxRowsPerValue = 16                   // the highest average in a chunk that gets a filter
)

// MaxSearchedKeys tells the engine for how many keys it may call SearchKeys.
func (t *Table) MaxSearchedKeys() int {
	mayHaveFilters := len(t.declaredKeys()) > 0 || t.Logged() || t.stored.node.onDisk()
	if !mayHaveFilters || t.Rows() < minSearchedRows {
		return 0
	}
	return int(min(maxSearchedKeys, t.Rows()/rowsPerKey))
}

func (t *Table) declaredKeys() []UniqueKey {
	if s := t.definition(); s != nil {
		return s.Keys
	}
	return nil
}

// SearchKeys lets the engine find rows through Bloom filters. It returns nil if none can help.
func (t *Table) SearchKeys(conditions []contract.KeyCondition) contract.KeySearch {
	if t.MaxSearchedKeys() == 0 {
		return nil
	}
	s := &keySearch{table: t, stored: t.searchStored(conditions)}
	for _, key := range t.declaredKeys() {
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
	if s.stored != nil && !s.unique && !s.isOnlyOf(s.stored.condition.Col) {
		if len(s.conditions) == 0 || s.stored.isRare() {
			s.conditions, s.declared = []contract.KeyCondition{s.stored.condition}, false
		}
	}
	if len(s.conditions) == 0 {
		return nil
	}
	s.hashes, s.strings = hashesOf(s.conditions), fewStringsOf(s.conditions)
	return s
}

// fewStringsOf returns the keys if they are single strings that are compared by their bytes, and so
// few that their first and last bytes exclude most others.
func fewStringsOf(conditions []contract.KeyCondition) (strings []string) {
	const most = 256
	c := conditions[0]
	if len(conditions) > 1 || len(c.Values) > most || c.TimeUnit != 0 || c.Collation.Of != column.NoKind {
		return nil
	}
	for _, v := range c.Values {
		if v.Type != column.String {
			return nil
		}
		strings = append(strings, v.Str)
	}
	return strings
}

func (s *keySearch) isOnlyOf(col int) bool {
	return len(s.conditions) == 1 && s.conditions[0].Col == col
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
	stored     *storedSearch           // may be nil
	conditions []contract.KeyCondition // one for each column of the filters
	declared   bool                    // the searched columns belong to a key
	unique     bool                    // the columns are the whole key
	hashes     []uint64                // the hashes of the keys, in ascending order
	strings    []string                // see fewStringsOf
	hashers    sync.Pool               // holds *rowHasher, to build one filter after the other
}

func (s *keySearch) Selectivity() (fraction float64, ok bool) {
	keys := float64(len(s.hashes))
	if s.unique {
		return keys / float64(s.table.Rows()), true
	}
	if s.stored != nil && s.stored.passingShare() <= 0.125 { // a sample of the rows would find none
		return float64(len(s.stored.hashes)*maxRowsPerValue) / float64(s.table.Rows()), true
	}
	distinct := s.table.distinct(s.conditions...)
	return keys / distinct, s.declared && distinct >= column.ChunkRows/2
}

func (s *keySearch) Probe(ctx context.Context, chunk int) contract.KeyProbe {
	columns := s.appendColumns(make([]byte, 0, 16), chunk)
	f, known := s.cached(chunk, columns)
	if f != nil && !slices.ContainsFunc(s.hashes, f.MayHave) {
		return contract.KeysAbsent
	} else if f != nil {
		return contract.KeysPossible
	}
	may, filtered := s.stored.mayHave(chunk)
	switch {
	case !may:
		return contract.KeysAbsent
	case columns != nil && !known && s.isDue(ctx, chunk, columns, filtered):
		return contract.FilterDue
	}
	return contract.NoFilter
}

// isDue reports whether hashing the keys of a chunk pays. filtered means that they have passed its
// stored filter.
func (s *keySearch) isDue(ctx context.Context, chunk int, columns []byte, filtered bool) bool {
	t, at := s.table, s.locate(chunk)
	rows := at.piece.ChunkRows(at.chunk)
	if (filtered || rows < storage.MinFilterRows) && s.stored.isRare() {
		return true // a scan might merge the dictionaries of all pieces
	}
	mayRecur := s.declared || t.Logged()
	if !mayRecur || task.IsOnce(ctx) || !s.isScattered(chunk) {
		return false
	}
	if !s.declared && at.countScan(ctx, columns) <= scansPerFilter {
		return false
	}
	// Filters that do not all fit in the cache would evict each other in each search.
	node, all := t.stored.node, bloom.Size(int(t.Rows()))*int64(max(len(t.declaredKeys()), 1))
	return all <= unpackedBytes(node.memory)/2 || node.unpacked.HasFree(bloom.Size(rows))
}

func (s *keySearch) Rows(ctx context.Context, chunk int) (rows []int32, ok bool) {
	columns := s.appendColumns(make([]byte, 0, 16), chunk)
	f, known := s.cached(chunk, columns)
	if !known && columns != nil && s.isFirstSearch(ctx, chunk, columns) {
		rows, ok = s.matchingRows(ctx, chunk)
		return s.locate(chunk).deleted.LiveNumbers(rows), ok
	}
	if !known && columns != nil {
		f, known = s.build(ctx, chunk)
		if known {
			s.keep(ctx, chunk, columns, f)
		}
	}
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

// isFirstSearch reports whether a stored filter has chosen a chunk that few searches have read. A
// filter for the cache takes as long to build as that many searches of the rows.
func (s *keySearch) isFirstSearch(ctx context.Context, chunk int, columns []byte) bool {
	const searchesPerFilter = 6
	return !s.declared && s.stored.isRare() && s.locate(chunk).countScan(ctx, columns) <= searchesPerFilter
}

// locate returns where a chunk stores the first column of its filter.
func (s *keySearch) locate(chunk int) location { return s.table.locate(chunk, s.conditions[0].Col) }

// cachedFilter is a version in the node's cache. A filter covers all stored rows of a chunk, which
// never change, so it is right for every version of the table.
type cachedFilter struct {
	columns string        // see appendColumns
	filter  *bloom.Filter // nil if the keys cannot be hashed
}

func (at location) filterKey(columns []byte) storage.CacheKey {
	id := storage.ValueID{Kind: storage.FilterValue, Chunk: at.chunk, Col: int(xxh3.Hash(columns))}
	return at.piece.content.cacheKey(id)
}

// countScan counts a search of some columns that finds no filter in the cache, and returns the
// count. That stands in the place of the filter, so it begins anew after an eviction.
func (at location) countScan(ctx context.Context, columns []byte) int64 {
	cache, key := at.piece.stored.node.unpacked, at.filterKey(columns)
	scans, ok := cache.Use(key).(*atomic.Int64)
	if !ok {
		scans = new(atomic.Int64)
		at.putFilter(ctx, key, scans, 0)
	}
	return scans.Add(1)
}

// putFilter caches a cachedFilter of a size, or a count of scans.
func (at location) putFilter(ctx context.Context, key storage.CacheKey, version any, size int64) {
	cache := at.piece.stored.node.unpacked
	at.piece.content.live.Store(cache)
	fetch := func() (*column.Array, int64, error) { return nil, size, nil }
	_, _ = cache.GetVersion(ctx, key, version, fetch) // the scan notices an ended context
}

// cached returns what keep was given for some columns of a chunk, if the cache still has it.
func (s *keySearch) cached(chunk int, columns []byte) (f *bloom.Filter, known bool) {
	c, ok := s.table.stored.node.unpacked.Use(s.locate(chunk).filterKey(columns)).(cachedFilter)
	if !ok || c.columns != string(columns) {
		return nil, false
	}
	return c.filter, true
}

// keep puts a result of build into the cache.
func (s *keySearch) keep(ctx context.Context, chunk int, columns []byte, f *bloom.Filter) {
	at, size := s.locate(chunk), bloom.Size(0)
	if f != nil {
		size = bloom.Size(at.piece.ChunkRows(at.chunk))
	}
	at.putFilter(ctx, at.filterKey(columns), cachedFilter{string(columns), f}, size)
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

// isScattered reports whether a filter would exclude much more than the bounds of a chunk do.
func (s *keySearch) isScattered(chunk int) bool {
	rows, distinct, span := 0.0, 1.0, 1.0
	for _, c := range s.conditions {
		at := s.table.locate(chunk, c.Col)
		stats := at.piece.ChunkStats(at.chunk, at.col)
		if c.TimeUnit != 0 && timeUnit(stats) == 0 {
			return false
		}
		rows = float64(stats.Rows - stats.Nulls)
		distinct *= distinctIn(stats)
		span *= spanOf(stats)
	}
	switch {
	case span <= 2*rows: // the chunk has most keys that its bounds allow, as with ascending ones
		return false
	case !s.unique && distinct*maxRowsPerValue < rows:
		return false
	}
	return s.declared || 4*distinct >= 3*rows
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
