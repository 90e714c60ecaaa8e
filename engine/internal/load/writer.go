package load

import (
	"cmp"
	"context"
	"slices"
	"sync/atomic"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/load/conform"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/optionerr"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// dictLimit is the largest dictionary of a STRING column of a table that a statement makes; see
// column.DictBuilder.
const dictLimit = 1 << 20

// Sink passes the rows of an engine.TableWriter to its statement, in this process or on a node.
// Only one goroutine may use it.
type Sink interface {
	// Kinds returns the kinds of the columns, as far as they are known.
	Kinds() sqltype.Kinds
	// Zone says how the caller must read texts for columns with times.
	Zone() conform.Zone
	// Dialect names the dialect whose casts read texts for other types, or is "" if none does.
	Dialect() string
	// Row adds a row.
	Row(ctx context.Context, row []column.Value) error
	// Rows adds n rows. texts are the strings of the STRING columns, and put appends the rows lo to
	// hi of a column to its builder.
	Rows(ctx context.Context, n int, texts [][]string, put func(col int, b *column.Builder, lo, hi int)) error
	// Commit makes the rows visible.
	Commit(ctx context.Context) error
	// Warnings says after Commit which values their columns have changed, or cannot read.
	Warnings() []string
	// Abort removes all that was written, because of an error. After Commit it does nothing.
	Abort(why error) error
}

// Writer makes a new table from rows, or appends them to one. Only one goroutine may use it. Full
// chunks are stored in the background, so that a later call may return their errors.
type Writer struct {
	table     string // the name of the target of an append
	warnings  []string
	w         *cluster.Writer
	conformer *conform.Conformer
	conformed atomic.Bool // the rows have passed it already: see Conform
	verbatim  bool        // see copyVerbatim
	fields    []column.Field
	kinds     sqltype.Kinds
	builders  []*columnBuilder // the columns of the current chunk
	dicts     []*column.DictBuilder
	packed    map[int]packedSeed // keyed by column; Consume sets it
	chunk     int
	chunkRows int // most rows of a chunk, or 0
	chunkText int // bytes of plain strings in a column at which a chunk is full, or 0
	loader    *Loader
	written   int64 // rows of the finished chunks
	memory    *exec.Memory
	held      atomic.Int64 // bytes of memory, until the end
	rows      int64        // the part of held for rows of the current chunk
	queryRoom int64        // bytes that dictionaries and updates leave free

	background *background
	begun      chan struct{} // closed when the first chunk goes to w
}

func (l *Loader) writer(ctx context.Context, w *cluster.Writer, fields []column.Field) *Writer {
	isStrict := w.Schema() != nil && w.Schema().Strict
	t := &Writer{
		w: w, conformer: conform.New(w, isStrict, ""), loader: l, fields: fields, kinds: w.Kinds(),
		builders: make([]*columnBuilder, len(fields)), dicts: make([]*column.DictBuilder, len(fields)),
		chunkRows: l.ChunkRows, chunkText: l.ChunkText, memory: exec.MemoryOf(ctx, l.Runner.Memory),
	}
	if l.Dir != "" { // a table in memory would only be larger without its dictionaries
		t.queryRoom = t.memory.Limit() / 4
	}
	t.begin(task.NewTeam(ctx, t.memory.Caps().LimitThreads(l.Runner.Threads)))
	return t
}

// begin makes the builders for the first chunk.
func (t *Writer) begin(team *task.Team) {
	t.background = newBackground(team, t.memory)
	t.begun, t.packed = make(chan struct{}), nil
	for i, f := range t.fields {
		if f.Type == column.String {
			t.dicts[i] = column.NewDictBuilder(t.kinds.At(i).DictLimit(dictLimit))
			t.dicts[i].Ask(t.growDict)
		}
		t.builders[i] = t.newColumn(i)
	}
}

// Fields returns the columns of the table.
func (t *Writer) Fields() []column.Field { return t.fields }

// Seen returns the columns as programs see them. Batch takes these types, too.
func (t *Writer) Seen() []column.Field {
	return sqltype.Schema{Columns: t.fields, Kinds: t.Kinds()}.Seen().Columns
}

// Schema returns the definition of the table to which t appends, or nil: see cluster.Writer.
func (t *Writer) Schema() *cluster.Schema { return t.w.Schema() }

// Plain reports whether t is a plain INSERT, which needs no transaction.
func (t *Writer) Plain() bool { return t.w.Plain() }

// CheckKeys says that the new rows can only violate these keys.
func (t *Writer) CheckKeys(keys []cluster.UniqueKey) { t.w.CheckKeys(keys) }

// Len returns the number of rows so far. Call it before Commit.
func (t *Writer) Len() int64 {
	if len(t.builders) == 0 {
		return 0
	}
	return t.written + int64(t.builders[0].Len())
}

// Kinds returns the kinds of the columns, as far as they are known.
func (t *Writer) Kinds() sqltype.Kinds { return t.kinds }

// Declared returns what the maker of the table has said about a column.
func (t *Writer) Declared(col int) sqltype.Declaration { return t.w.Declared(col) }

// Warnings says after Commit which values their columns have changed, or cannot read.
func (t *Writer) Warnings() []string { return t.warnings }

// Converted says that the reader of a file has converted the values of a column, as it does for COPY.
func (t *Writer) Converted(col int, hasWarned bool) { t.conformer.SetConverted(col, hasWarned) }

// From says that the values of a column have a kind, and are not plain text.
func (t *Writer) From(col int, k sqltype.Kind) { t.conformer.From(col, k) }

// Unchanged says that the values of a column were read from it, or are written as those are. They
// stay as they are.
func (t *Writer) Unchanged(col int) { t.conformer.SetUnchanged(col) }

// Dumped says that the rows come from a dump, whose times and amounts stay as they are.
func (t *Writer) Dumped() { t.conformer.SetDumped() }

// Conform replaces the first of cols by what the table will store for them. If it is called for
// some rows, it must be called for all, before they are added.
func (t *Writer) Conform(cols []*vector.Vec) error {
	t.conformed.Store(true)
	if t.conformer == nil {
		return nil
	}
	given := make([]*column.Array, len(t.fields))
	for i, f := range t.fields {
		b := column.NewBuilder(f.Type, nil).FindTimes(t.Kinds().At(i).Of)
		cols[i].AppendTo(b, 0, cols[i].Len())
		given[i] = b.Finish()
	}
	stored, err := t.conformer.Chunk(given, nil)
	for i, a := range stored {
		if a != given[i] {
			cols[i] = &vector.Vec{}
			vector.Load(cols[i], a.Texts(), 0, a.N, nil)
		}
	}
	return err
}

// take reserves n bytes of memory.
func (t *Writer) take(n int64) error {
	err := t.loader.growTable(t.memory, n)
	if err == nil {
		t.held.Add(n)
	}
	return err
}

// growDict is take for a dictionary. After an error, further strings are stored plain.
func (t *Writer) growDict(n int64) error {
	err := t.memory.GrowBeside(n, min(t.queryRoom, 16*n), "a new table") // a small one starves nobody
	if err == nil {
		t.held.Add(n)
	}
	return err
}

// growTable reserves n bytes of m for a new table. Without a directory, an error names that option.
func (l *Loader) growTable(m *exec.Memory, n int64) error {
	err := m.Grow(n, "a new table")
	if l.Dir == "" {
		return optionerr.With(err, "Dir")
	}
	return err
}

// release ends the work in the background, and releases all memory.
func (t *Writer) release() {
	t.background.stop()
	t.memory.Shrink(t.held.Swap(0))
	t.rows = 0
}

// Row adds a row.
func (t *Writer) Row(ctx context.Context, row []column.Value) error {
	for i, b := range t.builders {
		b.Append(row[i])
	}
	return t.added(ctx)
}

// Rows adds n rows, chunk by chunk. texts holds the strings of the columns that have any. put must
// append the rows lo to hi to the builder of a column.
func (t *Writer) Rows(ctx context.Context, n int, texts [][]string, put func(col int, b *column.Builder, lo, hi int)) error {
	for lo := 0; lo < n; {
		room := t.ChunkRows() - t.builders[0].Len()
		hi := lo + min(n-lo, max(room, 1))
		for _, text := range texts {
			hi = lo + vector.FirstText(text[lo:hi], cmp.Or(t.chunkText, int(t.stepText())/len(texts)))
		}
		for i, b := range t.builders {
			put(i, b.Builder, lo, hi)
		}
		if err := t.added(ctx); err != nil {
			return err
		}
		lo = hi
	}
	return nil
}

// Batch adds a copy of the rows of a batch.
func (t *Writer) Batch(ctx context.Context, b *vector.Batch) error {
	return b.InPlainParts(t.stepText(), func(part *vector.Batch) error { return t.addPart(ctx, part) })
}

// addPart is Batch for one row, or for rows with at most stepText.
func (t *Writer) addPart(ctx context.Context, b *vector.Batch) error {
	var texts [][]string
	children := make([]bool, len(t.fields))
	for i := range t.fields {
		children[i] = t.takesChildren(b, i, i, &t.builders[i].nested)
		if t.chunkText > 0 && (b.IsNested(i) || b.TextBounds()[i] > int64(t.chunkText)) {
			texts = append(texts, b.Col(i).Strings())
		}
	}
	return t.Rows(ctx, b.Len(), texts, func(i int, _ *column.Builder, lo, hi int) {
		t.builders[i].put(b, i, lo, hi, children[i])
	})
}

// added writes the chunk if it is full. Call it when all builders have the same number of rows.
func (t *Writer) added(ctx context.Context) error {
	bytes, text := t.size()
	hasRoom, err := t.reserve(bytes)
	if err != nil {
		return err
	}
	isLarge := bytes >= t.maxBytes() || text >= t.maxText()
	if !hasRoom || isLarge || t.isFull() {
		return t.flush(ctx)
	}
	return nil
}

// flush stores the current chunk, if it has rows: in the background, unless it is small or memory
// is short.
func (t *Writer) flush(ctx context.Context) error {
	if t.Len() == t.written {
		return nil
	}
	seq := t.chunk
	t.chunk, t.written = t.chunk+1, t.Len()
	arrays := t.finish()
	if bytes := sizeOf(arrays); bytes >= minBackgroundBytes && t.background.reserve(ctx, bytes) {
		return t.background.start(ctx, bytes, func(ctx context.Context) error { return t.store(ctx, seq, arrays) })
	}
	if err := t.background.wait(ctx); err != nil {
		return err
	}
	return t.store(ctx, seq, arrays)
}

// minBackgroundBytes is the size from which a chunk is worth a goroutine.
const minBackgroundBytes = 64 << 10

// store writes a chunk. Several goroutines may call it. The first chunk goes first, because it
// decides which leaves the table has.
func (t *Writer) store(ctx context.Context, seq int, arrays []*column.Array) error {
	arrays, err := t.conform(arrays)
	if seq == 0 {
		close(t.begun)
	} else if err == nil {
		err = receive(ctx, t.begun)
	}
	if err != nil {
		return err
	}
	return t.w.WriteNested(task.WithTeam(ctx, t.background.team), seq, arrays, nil, t.dicts)
}

// finish returns the rows of the current chunk, and begins the next.
func (t *Writer) finish() []*column.Array {
	arrays := make([]*column.Array, len(t.builders))
	for i, b := range t.builders {
		arrays[i] = b.finish()
	}
	return arrays
}

// conform returns the rows of a chunk as the table takes them.
func (t *Writer) conform(arrays []*column.Array) ([]*column.Array, error) {
	if t.conformed.Load() {
		return arrays, nil
	}
	return t.conformer.Chunk(arrays, t.dicts)
}

// dictionaries returns the dictionary of each column so far, or nil.
func dictionaries(builders []*column.DictBuilder) []*column.Dict {
	dicts := make([]*column.Dict, len(builders))
	for i, d := range builders {
		if d != nil {
			dicts[i] = d.Dict()
		}
	}
	return dicts
}

// Commit writes the remaining rows and makes the table visible.
func (t *Writer) Commit(ctx context.Context) error {
	defer t.release()
	if t.isSmall() {
		return t.groupCommit(ctx)
	}
	table, err := t.commitAlone(ctx)
	if err != nil {
		return err
	}
	t.warnings = t.warningsOf(table.Chunks(), table.ChunkStats)
	return table.Release()
}

// commitAlone is Commit without a group, and returns the new rows.
func (t *Writer) commitAlone(ctx context.Context) (*cluster.Table, error) {
	if err := cmp.Or(t.flush(ctx), t.background.wait(ctx)); err != nil {
		return nil, err
	}
	dicts := dictionaries(t.dicts)
	for col, seed := range t.packed {
		dicts[col] = seed.reuseIn(dicts[col])
	}
	return t.commit(ctx, dicts)
}

// warningsOf returns the warnings about the new chunks, which have the given statistics.
func (t *Writer) warningsOf(chunks int, stats func(chunk, col int) column.Stats) []string {
	unchanged := t.conformer.Unchanged()
	invalid := invalidTimes(t.w, t.fields, chunks, func(chunk, col int) (none column.Stats) {
		if slices.Contains(unchanged, col) || t.conformer.IsConverted(col) {
			return none
		}
		return stats(chunk, col)
	})
	return slices.Concat(t.conformer.Warnings(), invalid, widenedColumns(t.w, chunks, stats))
}

// commit commits the chunks that are written, which may have the rows of others, too.
func (t *Writer) commit(ctx context.Context, dicts []*column.Dict, others ...*conform.Conformer) (*cluster.Table, error) {
	if t.conformer != nil {
		declared, err := t.conformer.Declare(nil, others...)
		if err != nil {
			return nil, err
		}
		t.w.Declare(declared)
	}
	return t.w.Commit(ctx, t.fields, dicts)
}

// Abort removes what was written. After Commit it does nothing.
func (t *Writer) Abort() error {
	t.release()
	return t.w.Abort()
}
