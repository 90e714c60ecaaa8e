package storage

// State is what the commit log says of the tables that it has changed. It overrides their entries.
// A State and all that it points to never change.
type State struct {
	Tables map[string]*TableState // by id
}

// TableState is a version of a table in the log. Its rows are those of Chunks, followed by those of
// the segments that it has not adopted.
type TableState struct {
	ID, Name string
	View     string // see Entry

	Version  uint64 // counts the commits that changed the table, from 1
	Revision uint64 // counts these and the compactions

	Schema        *Schema // its NextIdentity is 0
	SchemaVersion uint64  // counts the ALTERs
	LastColumn    int     // the greatest id that a column has had
	NextIdentity  int64

	// Adopted is the greatest Made.Count of the segments whose rows Chunks accounts for. Their entries
	// no longer count.
	Adopted uint64
	Chunks  []Chunk
}

// Piece is a table or segment as it was written, in the role of a part of a table in the log. All
// chunks of a piece in a TableState point to the same Piece.
type Piece struct {
	ID      string
	Columns []int // the id of each of its columns, without leaves
}

// Chunk is a chunk with live rows.
type Chunk struct {
	Piece   *Piece
	Index   int        // in the manifest of the piece
	Deleted *Deletions // nil if all rows are live
}
