package load

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"slices"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/load/conform"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/internal/types/shapes"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/sor"
)

// Requests between nodes that write a table together. Requests and notes are JSON. The response of
// a part consists of notes, the last of which holds a partResult; then the dictionaries that this
// lists; and then, if it has chunks, what the table must know about them.
const (
	kindRange = "range" // a rangeRequest, for a part
	kindRows  = "rows"  // a rowsRequest, for a part
	kindCodes = "codes" // a codesRequest to the coordinator; see serveCodes
	kindText  = "text"  // likewise; see serveText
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

// rangeRequest asks a node to parse ranges of a text and to write the chunks.
type rangeRequest struct {
	partRequest
	Setup      json.RawMessage   `json:"setup,omitempty"` // see readoptions.Hand
	OnError    sor.OnError       `json:"onError"`
	OnMismatch sor.OnMismatch    `json:"onMismatch"`
	Casts      readoptions.Casts `json:"casts,omitzero"`
	Types      []sor.Column      `json:"types,omitempty"`
	Dates      string            `json:"dates,omitempty"`
	Table      sqltype.Schema    `json:"table,omitzero"` // the target of an append
	Zone       conform.Zone      `json:"zone,omitzero"`  // only release 0.12 reads it
	Caps       exec.Caps         `json:"caps,omitzero"`

	// If the node must read the file itself:
	Name  string          `json:"name"` // the name of the coordinator
	Path  []byte          `json:"path"`
	Print sor.Fingerprint `json:"print"` // the file as the coordinator sees it
}

// HasValidShapes reports whether the nested types of a schema in a request can be taken apart.
func HasValidShapes(s sqltype.Schema) bool {
	return !slices.ContainsFunc(s.Kinds, func(k sqltype.Kind) bool {
		_, err := sqltype.DecodeType(k.Shape)
		return k.Shape != "" && err != nil
	})
}

// HasValidStrings reports whether cluster.Encode keeps all strings of a request. It replaces the
// bytes that are not UTF-8.
func HasValidStrings(request any) bool {
	b := cluster.Encode(request)
	return !bytes.Contains(b, []byte(`\ufffd`)) && !bytes.Contains(b, []byte("\ufffd"))
}

// partNote is a message of a worker about its part.
type partNote struct {
	Range int         `json:"range,omitempty"`
	Tally []byte      `json:"tally,omitempty"` // what that range adds to the report
	Read  *partResult `json:"read,omitempty"`  // set in the last note
}

// partResult describes the chunks that a worker has made.
type partResult struct {
	Rows   int64         `json:"rows,omitempty"`
	Chunks int           `json:"chunks,omitempty"`
	Runs   []chunkRun    `json:"runs,omitempty"`   // nil if all chunks are one run at position 0
	Leaves []shapes.Leaf `json:"leaves,omitempty"` // the last columns of its chunks
	Dicts  []int         `json:"dicts,omitempty"`  // columns whose dictionaries follow

	// For the rows of a query:
	Unused    map[int][]byte  `json:"unused,omitempty"` // a bit for each code that no row has, by column
	Seeds     map[int]string  `json:"seeds,omitempty"`  // the digest that stands for a dictionary, by column
	Losses    []loss.Loss     `json:"losses,omitempty"`
	Conformed *conform.Result `json:"conformed,omitempty"`

	// For ranges of a file:
	Wider bool `json:"wider,omitempty"` // a row does not fit the schema: sor.ErrWider
}

// chunkRun is a number of chunks of a part that are consecutive in the table. The table has the
// runs in the order of their positions, and then of their parts.
type chunkRun struct {
	Position uint64 `json:"position"`
	Chunks   int    `json:"chunks"`

	Conformed *conform.Result `json:"conformed,omitempty"` // set for a chunk of a file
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
