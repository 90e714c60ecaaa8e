package parquet

import (
	"cmp"
	"context"
	"encoding/binary"
	"io"

	"golang.org/x/sync/semaphore"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/system/task"
)

// groupBytes limits the values of a row group, whatever the budget.
const groupBytes = 128 << 20

// writerLimits are the bytes of values that a Writer may hold.
type writerLimits struct {
	group int // a row group ends when it has so many, or its number of rows
	dict  int // a dictionary of strings, which may become one page, and is then copied several times
	batch int // a larger batch is cut into parts

	// These are for each thread. One stripe or row group may be larger.
	waiting int // the stripes that are not encoded yet
	pending int // the row groups that are complete, but not written
}

// limitsFor returns the limits for a budget. 0 is no limit.
func limitsFor(budget int64) writerLimits {
	share := func(divisor, least, most int64) int { return int(min(max(cmp.Or(budget/divisor, most), least), most)) }
	return writerLimits{
		group: share(8, 8<<20, groupBytes), batch: share(32, stripeBytes, groupBytes),
		dict:    share(32, 2<<20, maxDictBytes),
		waiting: share(32, stripeBytes, 8<<20), pending: share(8, stripeBytes, 32<<20),
	}
}

// WriterBytes returns about the memory that a Writer takes for each thread, within a budget.
func WriterBytes(budget int64) int64 {
	l := limitsFor(budget)
	return int64(l.waiting + l.pending)
}

// Writer writes a file. Each column of each row group is converted and encoded by a goroutine of
// its own while the rows arrive, and the row groups are written in order. A Writer must be closed
// or aborted.
type Writer struct {
	codec     codec
	groupRows int
	options   Options
	columns   []Column
	leaves    []leaf
	firstLeaf []int // each column's first index in leaves, and then len(leaves)

	current *pendingGroup   // takes rows; nil before its first
	pending []*pendingGroup // complete row groups that are not written yet
	begun   int             // row groups
	threads int
	limits  writerLimits
	team    *task.Team
	room    *semaphore.Weighted // limits the bytes of waiting stripes
	tasks   *task.Group
	ctx     context.Context // ends when a task fails
	cancel  context.CancelFunc

	// The goroutine that writes a row group has these to itself.
	w      io.Writer
	at     int64
	json   map[int]bool // the leaves of Column.JSON whose values have all been valid
	groups []rowGroup   // the row groups written so far
	rows   int64        // the total rows of groups
}

// NewWriter returns a Writer of a file with the given columns.
func NewWriter(out io.Writer, columns []Column) *Writer {
	w := &Writer{w: out, columns: columns, codec: snappyCodec, groupRows: column.ChunkRows}
	w.json, w.firstLeaf = map[int]bool{}, []int{0}
	w.Limit(nil, 0)
	w.ctx, w.cancel = context.WithCancel(context.Background())
	w.tasks, w.ctx = task.WithContext(w.ctx)
	for _, c := range columns {
		for i, isJSON := range c.JSON {
			w.json[len(w.leaves)+i] = isJSON
		}
		w.leaves = append(w.leaves, writeSchema([]Column{c}, nil, nil).leaves...)
		w.firstLeaf = append(w.firstLeaf, len(w.leaves))
	}
	return w
}

// Limit makes the encoders use the threads of a team, and a share of a budget unless that is 0.
// Call it before the first Write.
func (w *Writer) Limit(team *task.Team, budget int64) {
	w.team, w.threads, w.limits = team, team.Threads(), limitsFor(budget)
	w.room = semaphore.NewWeighted(int64(w.limits.waiting * w.threads))
}

// Compress chooses zstd, gzip, lz4 or none as the compression instead of snappy.
func (w *Writer) Compress(compression string) {
	switch compression {
	case "zstd":
		w.codec = zstdCodec
	case "gzip":
		w.codec = gzipCodec
	case "lz4":
		w.codec = lz4Codec
	case "none":
		w.codec = uncompressed
	}
}

// Write adds rows. They must not change until the Writer is closed.
func (w *Writer) Write(b *vector.Batch) error {
	rows, bytes := b.Len(), sizeOf(b)
	if bytes > w.limits.batch && rows > 1 {
		return cmp.Or(w.Write(b.Part(0, rows/2)), w.Write(b.Part(rows/2, rows)))
	}
	for lo := 0; lo < rows && w.ctx.Err() == nil; {
		if w.current == nil && w.begun >= maxChunks {
			return sqlstate.Errorf(sqlstate.ProgramLimitExceeded,
				"a file can have %d row groups: choose a larger ROW_GROUP_SIZE", maxChunks)
		}
		if w.current == nil {
			w.current, w.begun = w.beginGroup(min(w.groupRows, rows*(w.limits.group/max(bytes, 1)+1))), w.begun+1
		}
		g := w.current
		n := min(rows-lo, w.groupRows-g.rows, vector.Size)
		g.add(piece{b, lo, lo + n}, bytes*n/rows)
		lo += n
		if g.rows == w.groupRows || g.bytes >= min(w.limits.group, cmp.Or(w.options.GroupBytes, groupBytes)) {
			w.endGroup()
		}
	}
	if w.ctx.Err() != nil {
		return w.tasks.Wait()
	}
	return nil
}

// sizeOf returns about how many bytes some rows take, in memory or in plain pages.
func sizeOf(b *vector.Batch) int {
	const long = 256 // shorter strings count only if they take memory
	plain := int64(0)
	for _, text := range b.TextBounds() {
		if text > long*int64(b.Len()) {
			plain += text
		}
	}
	return int(max(b.Bytes(), plain))
}

// endGroup completes the current row group. It then waits until at most one for each thread is
// pending.
func (w *Writer) endGroup() {
	var previous <-chan struct{}
	if n := len(w.pending); n > 0 {
		previous = w.pending[n-1].written
	}
	w.current.end(previous)
	w.current, w.pending = nil, append(w.pending, w.current)
	bytes := 0
	for _, g := range w.pending {
		bytes += g.bytes
	}
	for len(w.pending) > w.threads || bytes > w.limits.pending*w.threads && len(w.pending) > 1 {
		w.await(w.pending[0].written)
		bytes, w.pending = bytes-w.pending[0].bytes, w.pending[1:]
	}
}

// Wait returns when the complete row groups are written, or when the Writer has failed.
func (w *Writer) Wait() {
	for _, g := range w.pending {
		w.await(g.written)
	}
}

// await waits for a channel. It returns false if the Writer has failed or is aborted.
func (w *Writer) await(c <-chan struct{}) bool {
	select {
	case <-c:
	case <-w.ctx.Done():
	}
	return w.ctx.Err() == nil
}

// Close writes the rest of the rows, and the footer.
func (w *Writer) Close() error {
	defer w.Abort()
	if err := w.flush(); err != nil {
		return err
	}
	b := w.footer()
	b = append(binary.LittleEndian.AppendUint32(b, uint32(len(b))), magic...)
	return w.write(b)
}

// flush writes the rest of the rows.
func (w *Writer) flush() error {
	if w.current != nil {
		w.endGroup()
	}
	return w.tasks.Wait()
}

// Abort returns when nothing reads the vectors any more. It does nothing after Close.
func (w *Writer) Abort() {
	w.cancel()
	_ = w.tasks.Wait() // nobody wants the file
}

// write writes b, after the magic if it is the first.
func (w *Writer) write(b []byte) error {
	if w.at == 0 {
		b = append([]byte(magic), b...)
	}
	n, err := w.w.Write(b)
	w.at += int64(n)
	return err
}
