package function

import (
	"slices"
	"unsafe"

	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/types/jsontext"
)

// sharedSearch lets the calls that take paths from the same JSON texts read them once. The first
// call for a batch offers its search to the others. These add their paths, and from the next batch
// on they find their parts there. So the plan needs no rule for it, and a call that sees other
// rows, as in a branch of CASE, is left alone.
type sharedSearch struct {
	paths jsontext.PathSet
	docs  []string         // the texts of the current batch
	width int              // the number of paths that were searched for in them
	found []jsontext.Found // width for each row
}

// Release drops the references to the texts.
func (s *sharedSearch) Release() {
	clear(s.docs)
	clear(s.found)
	s.docs, s.found = s.docs[:0], s.found[:0]
}

// find returns what is at a path in docs: for row i in found[i*stride]. It returns nil if the
// caller must search for itself.
func (s *sharedSearch) find(path jsontext.Path, docs []string, out *vector.Vec) (found []jsontext.Found, stride int, err error) {
	for _, offer := range out.Shared() {
		if other, ok := offer.(*sharedSearch); ok && slices.EqualFunc(other.docs, docs, sameMemory) {
			if at := other.paths.Add(path); at >= 0 && at < other.width {
				return other.found[at:], other.width, nil
			}
			return nil, 0, nil
		}
	}
	at := s.paths.Add(path)
	if at < 0 || !out.Share(s) {
		return nil, 0, nil
	}
	s.docs, s.width = append(s.docs[:0], docs...), 0
	width := s.paths.Len()
	s.found = slices.Grow(s.found[:0], width*len(docs))[:width*len(docs)]
	for i, doc := range docs { // NULL rows too, since another call may need them
		if i%stopRows == 0 && out.Stop != nil {
			if err := out.Stop(); err != nil {
				return nil, 0, err
			}
		}
		s.paths.Search(s.found[i*width:], doc)
	}
	s.width = width
	return s.found[at:], width, nil
}

func sameMemory(a, b string) bool {
	return len(a) == len(b) && unsafe.StringData(a) == unsafe.StringData(b)
}
