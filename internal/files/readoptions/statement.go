package readoptions

// Statement is what the warnings about a file need to know of the statement that reads it. The
// zero value stands for a program that uses package sor alone.
type Statement struct {
	File string // the name of the file, or the pattern
	// Table is the name in SQL of the table that gets the rows, or "" for a query. Appends means
	// that it has existed before.
	Table   string
	Appends bool
	// Inserts means that the statement appends, but has the options of a query.
	Inserts bool
	// HasList means that a list of all columns gives the types, and not the option types.
	HasList bool
	// Columns has the names of the columns that a query reads. nil stands for all.
	Columns map[string]bool
	// IsSample means that only the first rows were read. Later ones may settle their doubts.
	IsSample bool
	// QuoteName returns the name of a column for the statement's dialect. It may be nil.
	QuoteName func(string) string
	// IsConstrained reports whether a key, a CHECK or an index of the table needs the type of a
	// column. It may be nil.
	IsConstrained func(column string) bool
}

// Reads reports whether the statement uses the values of a column.
func (s Statement) Reads(column string) bool { return s.Columns == nil || s.Columns[column] }
