package readoptions

// RejectOptions are the options store_rejects, rejects_table, rejects_scan and rejects_limit.
type RejectOptions struct {
	Store         bool
	Errors, Scans string // the names of the tables
	Limit         int64  // 0 leaves only MaxRejectBytes
	Arguments     string // all options, for the table of scans
}

// Limits of what a read keeps of its rejected rows, in bytes.
const (
	MaxRejectBytes = 32 << 20
	MaxRejectText  = 10_000 // for one row
)

// The kinds of a Reject. DuckDB has the same names, except for the last.
const (
	FailedCast     = "CAST"
	MissingColumns = "MISSING COLUMNS"
	TooManyColumns = "TOO MANY COLUMNS"
	LongLine       = "LINE SIZE OVER MAXIMUM"
	Malformed      = "MALFORMED"
)

// Reject is a row that was dropped, or a value that became NULL.
type Reject struct {
	File               string // "" if there is only one
	Line, Offset       int64  // Offset is -1 unless the file is text
	Index              int    // the position of the column, or -1
	Column             string
	Kind, Text, Reason string
}

// Rejects collects the first rejects of a read.
type Rejects struct {
	Limit  int64 // see RejectOptions
	Rows   []Reject
	Layout Layout
	bytes  int
}

// Layout describes the files that were read.
type Layout struct {
	Files     []string
	Columns   []string // the names and types, as in 'id': 'INT'
	Delimiter string   // "" unless the files are CSV
	HasHeader bool
	Skipped   int64
}

// Add keeps rejects until r is full.
func (r *Rejects) Add(rows ...Reject) {
	const overhead = 128
	for i := 0; i < len(rows) && !r.IsFull(); i++ {
		r.Rows = append(r.Rows, rows[i])
		r.bytes += overhead + len(rows[i].Text) + len(rows[i].Reason)
	}
}

// IsFull reports whether r keeps no more.
func (r *Rejects) IsFull() bool {
	return r.Overflows() || r.Limit > 0 && int64(len(r.Rows)) >= r.Limit
}

// Overflows reports whether r has reached MaxRejectBytes.
func (r *Rejects) Overflows() bool { return r.bytes >= MaxRejectBytes }

// Redact leaves only the position and the kind of each reject. The names of files go too, since
// those of partitions have values.
func (r *Rejects) Redact() {
	for i, row := range r.Rows {
		r.Rows[i] = Reject{Line: row.Line, Offset: row.Offset, Index: -1, Kind: row.Kind}
	}
	r.Layout.Files, r.Layout.Columns = nil, nil
}
