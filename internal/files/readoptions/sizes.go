package readoptions

import "github.com/eau2db/eau2/internal/system/schedule"

// RowSize describes the rows of a text, for the memory that its readers take.
type RowSize struct {
	Bytes   int64 // the mean length of a row
	Columns int
	Stored  bool // the chunks go into a table
}

const (
	minPart      = 64 << 10
	maxLoadPart  = 64 << 20
	maxQueryPart = 4 << 20 // its chunk should still be in the processor's cache when it is consumed

	// A worker has the text of its part several times: in builders that grow by doubling, in arrays,
	// and packed for a table.
	queryCopies, storedCopies = 3, 5
	// scanBytes is what a worker takes for a block of text and the positions of its fields.
	scanBytes = 512 << 10
	// minLoadWorker is the memory below which a load has fewer workers, and not smaller chunks.
	minLoadWorker = 16 << 20
)

// WorkerBytes returns about the memory of a worker that reads parts of some bytes.
func (r RowSize) WorkerBytes(part int64) int64 { return scanBytes + int64(float64(part)*r.growth()) }

// growth returns the memory for each byte of text.
func (r RowSize) growth() float64 {
	slots := 8 * float64(r.Columns) / float64(max(r.Bytes, 1))
	if r.Stored {
		return storedCopies + slots
	}
	return queryCopies + slots
}

// LoadPart returns the bytes of a part that becomes a chunk of a table, with up to some rows. A
// budget of 0 is no limit.
func (r RowSize) LoadPart(rows int, budget int64, threads int) int64 {
	return r.part(rows, maxLoadPart, schedule.WorkerShare(threads, budget, minLoadWorker))
}

// QueryPart is LoadPart for a chunk that a query consumes at once. Its operators need most of the
// budget.
func (r RowSize) QueryPart(rows int, budget int64) int64 {
	return r.part(rows, maxQueryPart, budget/16)
}

// part returns the bytes of some rows, or fewer if a worker would take more than memory.
func (r RowSize) part(rows int, most, memory int64) int64 {
	part := min(min(r.Bytes, most)*min(int64(rows), most), most)
	if memory > 0 {
		part = min(part, int64(float64(memory-scanBytes)/r.growth()))
	}
	return max(part, minPart, min(r.Bytes, maxLoadPart))
}
