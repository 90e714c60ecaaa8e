package load

import (
	"context"
	"encoding/binary"
	"sync"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/sor"
)

// Requests between nodes that load a file together. Requests and notes are JSON.
const (
	kindRange = "range" // a rangeRequest; see rangeLoad.readRemote for the answer
	kindCodes = "codes" // a codesRequest to the coordinator; see serveCodes
)

// rangeRequest asks a node to read its range of a file and to write the chunks.
type rangeRequest struct {
	Load       string          `json:"load"`  // id of the table
	Share      []byte          `json:"share"` // for cluster.Node.Part
	From       string          `json:"from"`  // id of the coordinator
	Name       string          `json:"name"`  // of that node
	Path       []byte          `json:"path"`
	Print      sor.Fingerprint `json:"print"` // of the file as that node sees it
	Index      int             `json:"index"` // of the range
	Slice      sor.Slice       `json:"slice"`
	Schema     *sor.Schema     `json:"schema"`
	OnError    sor.OnError     `json:"onError"`
	OnMismatch sor.OnMismatch  `json:"onMismatch"`
	ChunkRows  int             `json:"chunkRows"`
	Progress   bool            `json:"progress"` // send notes of the progress
}

// rangeNote is a message of a worker about its range.
type rangeNote struct {
	Progress *sor.Progress `json:"progress,omitempty"`
	Read     *rangeRead    `json:"read,omitempty"` // in the last note
}

// rangeRead is the result of a range.
type rangeRead struct {
	Report *sor.Report  `json:"report,omitempty"`
	Failed *sor.Problem `json:"failed,omitempty"` // the row that ends the load, instead of a report
	Wider  bool         `json:"wider,omitempty"`  // or a row does not fit the schema: sor.ErrWider
	Chunks int          `json:"chunks,omitempty"`
	Dicts  []int        `json:"dicts,omitempty"` // columns whose dictionaries follow
}

// codesRequest asks for the number of the first chunk of a range and for the codes of its strings.
type codesRequest struct {
	Load  string `json:"load"`
	Index int    `json:"index"`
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

// rangeLoads holds the loads that this node coordinates, by the ids of their tables.
type rangeLoads struct {
	mu   sync.Mutex
	byID map[string]*rangeLoad
}

// add adds a load until forget is called.
func (s *rangeLoads) add(l *rangeLoad) (forget func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.byID == nil {
		s.byID = map[string]*rangeLoad{}
	}
	s.byID[l.w.ID()] = l
	return func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		delete(s.byID, l.w.ID())
	}
}

// find returns the range that a node asks about.
func (s *rangeLoads) find(q codesRequest) (*fileRange, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	l := s.byID[q.Load]
	if l == nil || q.Index < 1 || q.Index >= len(l.ranges) {
		return nil, cluster.ErrGarbled
	}
	return l.ranges[q.Index], nil
}

// serveCodes answers a worker that reads a range for this one. It sends the number of the first
// chunk, and then the codes of the strings, in the order in which the dictionaries came.
func (l *Loader) serveCodes(ctx context.Context, request []byte, out func([]byte) error) error {
	var q codesRequest
	if err := cluster.Decode(request, &q); err != nil {
		return err
	}
	r, err := l.ranges.find(q)
	if err != nil {
		return err
	}
	select {
	case <-r.merged:
	case <-ctx.Done():
		return context.Cause(ctx)
	}
	if err := out(binary.AppendUvarint(nil, uint64(r.first))); err != nil {
		return err
	}
	for _, col := range r.read.Dicts {
		if err := out(appendCodes(nil, r.codes[col])); err != nil {
			return err
		}
	}
	return nil
}
