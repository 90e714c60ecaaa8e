package storage

import (
	"sort"

	"github.com/eau2db/eau2/internal/codec"
)

// tagBases is only for manifests, and has their Bases. A release that skips or loses it stores the
// patches on all nodes, and so also where their chunks are.
const tagBases tag = 13<<1 | ignorable

// Bases says to which chunks those of a piece of patches belong. Its runs ascend.
type Bases []BaseRun

// BaseRun says that the patches from the number First up to the next run belong to the chunks of a
// piece from the number Chunk on.
type BaseRun struct {
	First int
	Piece string
	Chunk int
}

// With returns b with the base of a patch, whose number must be greater than those so far.
func (b Bases) With(patch int, piece string, chunk int) Bases {
	if p, c := b.Of(patch); p == piece && c == chunk {
		return b
	}
	return append(b, BaseRun{patch, piece, chunk})
}

// Of returns the base of a patch. piece is "" before the first run.
func (b Bases) Of(patch int) (piece string, chunk int) {
	i := sort.Search(len(b), func(i int) bool { return b[i].First > patch }) - 1
	if i < 0 {
		return "", patch
	}
	return b[i].Piece, b[i].Chunk + patch - b[i].First
}

// For returns the runs that some patches need. Their numbers must ascend.
func (b Bases) For(patches []int) (some Bases) {
	for _, patch := range patches {
		piece, chunk := b.Of(patch)
		some = some.With(patch, piece, chunk)
	}
	return some
}

// IsValid reports whether the runs ascend, and all their numbers and ids are possible.
func (b Bases) IsValid() bool {
	last := -1
	for _, r := range b {
		inRange := r.First > last && r.Chunk >= 0 && max(r.First, r.Chunk) <= MaxChunks
		if !inRange || !IsTableID(r.Piece) {
			return false
		}
		last = r.First
	}
	return true
}

func (b Bases) encode() []byte {
	return appendList(nil, b, func(to []byte, r BaseRun) []byte {
		return appendCount(codec.AppendText(appendCount(to, r.First), r.Piece), r.Chunk)
	})
}

func readBases(r *codec.Reader) Bases {
	b := Bases(readList(r, func() BaseRun { return BaseRun{r.Count(MaxChunks), r.Text(), r.Count(MaxChunks)} }))
	if !b.IsValid() {
		r.Failf("wrong bases of patches")
	}
	return b
}
