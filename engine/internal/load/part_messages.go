package load

import (
	"encoding/binary"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/loss"
	"github.com/eau2db/eau2/internal/readoptions"
	"github.com/eau2db/eau2/internal/shapes"
	"github.com/eau2db/eau2/sor"
)

// Requests between nodes that write a table together. Requests and notes are JSON. The response of
// a part consists of notes, the last of which holds a partResult; then the dictionaries that this
// lists; and then, if it has chunks, what the table must know about them.
const (
	kindRange = "range" // a rangeRequest, for a part
	kindRows  = "rows"  // a rowsRequest, for a part
	kindCodes = "codes" // a codesRequest to the coordinator; see serveCodes
)

// codesRequest asks for the numbers of the chunks of a part, and for the codes of its strings.
type codesRequest struct {
	Load  string `json:"load"`  // id of the table
	Index int    `json:"index"` // the number of the part
}

// partRequest is what the requests for all kinds of parts have in common.
type partRequest struct {
	codesRequest
	Share     []byte `json:"share"` // the argument for cluster.Node.Part
	From      string `json:"from"`  // id of the coordinator
	ChunkRows int    `json:"chunkRows"`
}

// rangeRequest asks a node to read its range of a file and to write the chunks.
type rangeRequest struct {
	partRequest
	Name       string          `json:"name"` // the name of the coordinator
	Path       []byte          `json:"path"`
	Print      sor.Fingerprint `json:"print"` // the file as the coordinator sees it
	Slice      sor.Slice       `json:"slice"`
	Schema     *sor.Schema     `json:"schema"`
	OnError    sor.OnError     `json:"onError"`
	OnMismatch sor.OnMismatch  `json:"onMismatch"`
	Progress   bool            `json:"progress"` // send notes of the progress

	Casts readoptions.Casts `json:"casts,omitzero"`
	Types []sor.Column      `json:"types,omitempty"`
	Dates string            `json:"dates,omitempty"`
}

// partNote is a message of a worker about its part.
type partNote struct {
	Progress *sor.Progress `json:"progress,omitempty"`
	Read     *partResult   `json:"read,omitempty"` // set in the last note
}

// partResult describes the chunks that a worker has made.
type partResult struct {
	Rows   int64         `json:"rows,omitempty"`
	Chunks int           `json:"chunks,omitempty"`
	Runs   []chunkRun    `json:"runs,omitempty"`   // nil if all chunks are one run at position 0
	Leaves []shapes.Leaf `json:"leaves,omitempty"` // the last columns of its chunks
	Dicts  []int         `json:"dicts,omitempty"`  // columns whose dictionaries follow

	// For the rows of a query:
	Unused    map[int][]byte `json:"unused,omitempty"` // a bit for each code that no row has, by column
	Seeds     map[int]string `json:"seeds,omitempty"`  // the digest that stands for a dictionary, by column
	Losses    []loss.Loss    `json:"losses,omitempty"`
	Conformed *conformed     `json:"conformed,omitempty"`

	// For a range of a file:
	Report *sor.Report  `json:"report,omitempty"`
	Failed *sor.Problem `json:"failed,omitempty"` // the row that ends the load, instead of a report
	Wider  bool         `json:"wider,omitempty"`  // a row does not fit the schema: sor.ErrWider
}

// chunkRun is a number of chunks of a part that are consecutive in the table. The table has the
// runs in the order of their positions, and then of their parts.
type chunkRun struct {
	Position uint64 `json:"position"`
	Chunks   int    `json:"chunks"`
}

func (r *partResult) runs() []chunkRun {
	if r.Runs == nil {
		return []chunkRun{{Chunks: r.Chunks}}
	}
	return r.Runs
}

// appendCodes appends each code as four bytes, little-endian.
func appendCodes(b []byte, codes []uint32) []byte {
	for _, c := range codes {
		b = binary.LittleEndian.AppendUint32(b, c)
	}
	return b
}

// readCodes returns n codes that appendCodes has written.
func readCodes(b []byte, n int) ([]uint32, error) {
	if len(b) != 4*n {
		return nil, cluster.ErrGarbled
	}
	codes := make([]uint32, n)
	for i := range codes {
		codes[i] = binary.LittleEndian.Uint32(b[4*i:])
	}
	return codes, nil
}
