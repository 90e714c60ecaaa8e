package storage

import "slices"

func (c Chunk) hasPatches() bool { return len(c.Patches) > 0 }

// HasPatches reports whether e leaves its table with Chunk.Patches.
func (e Edit) HasPatches() bool {
	return e.New != nil && slices.ContainsFunc(e.New.Chunks, Chunk.hasPatches)
}

// Flatten returns a list in which the patches of each chunk follow it, as records have them. The
// caller must not change it.
func Flatten(chunks []Chunk) []Chunk {
	if !slices.ContainsFunc(chunks, Chunk.hasPatches) {
		return chunks
	}
	flat := make([]Chunk, 0, 2*len(chunks))
	for _, c := range chunks {
		flat = append(flat, Chunk{Piece: c.Piece, Index: c.Index, Deleted: c.Deleted})
		flat = append(flat, c.Patches...)
	}
	return flat
}

// attachPatches is the inverse of Flatten. It overwrites flat.
func (r *recordReader) attachPatches(flat []Chunk) []Chunk {
	chunks := flat[:0]
	for _, c := range flat {
		switch last := len(chunks) - 1; {
		case !c.Piece.IsPatch:
			chunks = append(chunks, c)
		case last >= 0:
			chunks[last].Patches = append(chunks[last].Patches, c)
		default: // the steps were made for other chunks
			r.missing = true
			r.Fail(ErrConflict)
		}
	}
	return chunks
}
