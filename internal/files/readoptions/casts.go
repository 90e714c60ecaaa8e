package readoptions

import (
	"errors"
	"maps"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

// Casts says how values get the types that were declared for their columns. It is plain data, so
// that it can be part of the key of a cache, and of a request to another node.
type Casts struct {
	Types   map[string]Declared // keyed by the names that the statement has for the columns
	Dialect string              // "" is the standard one
	Zone    string              // "" unless the dialect has time zones
	Into    Target
	// HasPolicy means that an option says what happens to a value that does not fit.
	HasPolicy bool
	// DateFormat and TimestampFormat are formats of STRPTIME for an append. They are "" if the
	// order of day and month says as much.
	DateFormat, TimestampFormat string `json:",omitempty"`
}

// FormatOf returns the format for a kind of columns, or "".
func (c *Casts) FormatOf(k column.TextKind) string {
	switch k {
	case column.Date:
		return c.DateFormat
	case column.Timestamp:
		return c.TimestampFormat
	}
	return ""
}

// ShiftsNewTimes reports whether local times are read in another zone than UTC for a new table.
func (c *Casts) ShiftsNewTimes() bool {
	return c.Into == NewTable && c.Zone != "" && !times.IsUTC(c.Zone)
}

// Target says where the rows of a file go.
type Target uint8

// The values of Target.
const (
	Query Target = iota
	NewTable
	LenientTable
	StrictTable
)

// Exists reports whether t is a table that existed before the statement.
func (t Target) Exists() bool { return t >= LenientTable }

// Declared is an encoded type with its domain.
type Declared struct {
	Encoded, Domain string
	// Widens says that the column is nested, and takes JSON of any shape.
	Widens bool `json:",omitempty"`
	// IsInferred says that earlier values have chosen the type, and not a user.
	IsInferred bool `json:",omitempty"`
}

// Declare encodes a type.
func Declare(t sqltype.Type) Declared {
	if t.HasEnums() {
		return Declared{Encoded: t.EncodeDomains()}
	}
	return Declared{Encoded: t.EncodeFull(), Domain: t.DeclaredName()}
}

// Type decodes the type. One that this version does not know is text.
func (d Declared) Type() sqltype.Type {
	t, _ := sqltype.DecodeType(d.Encoded)
	return t.AsDeclared(d.Domain)
}

// Hooks connect a reader of text to the engine. Each may be nil.
type Hooks struct {
	// NewConverter returns the Converter of a column with a given type, or nil if it needs none.
	NewConverter func(name string, storage column.Type) Converter
	// NewInsertConverter is NewConverter for a column of an Insert.
	NewInsertConverter func(Inserted) Converter
	// NewFit returns a test of whether a text can be cast to a type, for one goroutine.
	NewFit func(sqltype.Type) func(text string) bool
	// Named gets the columns of a text, and gives their names to the types of a TypeList, also
	// among the reader's kinds.
	Named func(_ []column.Field, kinds map[string]column.TextKind) error
	// NewRowFilter returns the filter of the query that takes the chunks.
	NewRowFilter func() RowFilter
	// Numbered is called for one chunk after the other, in their order, before they are emitted.
	Numbered func(seq, rows int) error
	// Inferred gets the inferred columns and the sor.Format. It must end the read with an error.
	Inferred func(fields []column.Field, format int) error
	// Header gets the names of a file that fills columns by position, unless they are those of the
	// columns. An error ends the read before its first row.
	Header func(names, columns []string) error
	// MayStop says that the query that takes the chunks may need only the first ones.
	MayStop bool
	// FileRows gets the number of rows in each of several files, at the end. The read then fails with
	// ErrNotAlike if a file by itself might be read in another way.
	FileRows func(rows []int64)
	// Rejects gets the rejected rows.
	Rejects *Rejects
	// Dealer and Hand are the two sides of a read by several processes.
	Dealer *Dealer
	Hand   *Hand
}

// ErrNotAlike ends a read with Hooks.FileRows.
var ErrNotAlike = errors.New("the files must be read one by one")

// Converter casts fields to the declared type of a column, for one goroutine. A parser passes it
// the fields that it cannot read, and those that a Screen method has appended to rows.
type Converter interface {
	// SetOrder gives the order of day and month that the file has shown, or 0.
	SetOrder(times.Order)
	ScreenInts(rows []int, values []int64) []int
	// ScreenFloats may round values to 32 bits where that needs no warning.
	ScreenFloats(rows []int, values []float64) []int
	// ScreenTexts looks at text[starts[i]:ends[i]]. A NULL ends before it starts.
	ScreenTexts(rows []int, text []byte, starts, ends []uint32) []int
	// Convert returns a result for each text. They are valid until the next call.
	Convert(texts []string) []Converted
	// TypeName returns the type for messages, or "" if its storage type says as much.
	TypeName() string
	// Admits reports whether the results are those that an existing table stores.
	Admits() bool
	// IsJSON reports whether the type is JSON.
	IsJSON() bool
	// PassesAllLike reports whether all valid times in the ISO form of a text pass the screen, if
	// that text does.
	PassesAllLike(text []byte) bool
}

// Converted is the result of a cast.
type Converted struct {
	Value  column.Value
	Misfit bool   // the type has no such value, so Value is NULL
	Effect string // see Change; "" if nothing is lost
	// Example stands for the text in the warning, unless it is "".
	Example string
	// Refusal is the SQLSTATE with which a strict table refuses the value, or "". It ends the read.
	Refusal string
}

// The effects of a Change.
const (
	Rounded     = "rounded"
	RoundedPart = "with a part that is rounded or cut to fit its type"
	Shortened   = "shortened to fit its type"
	NonFinite   = "read as NULL, because there is no NaN and no infinity"
	Underflow   = "read as 0, because its type has no number that small"
	Placeholder = "read as NULL"
	Hexadecimal = "read as two digits for each byte; if DuckDB wrote the file, read it as VARCHAR and cast to BLOB"

	DroppedTime   = "read without the time of day, which a TIMESTAMP column keeps"
	DroppedOffset = "read without the offset, which a TIMESTAMPTZ column applies"
	DroppedNanos  = "shortened to microseconds"
	// UnclearOrder has no count: a read finds only the first such date.
	UnclearOrder = "nothing shows the order of day and month"

	// These are about the columns of an Insert that have their own types. Unfit is no warning: it
	// gives a place to the error that the INSERT may end with.
	Respelled  = "read as a number, boolean or time, and stored in another spelling; COPY and all_varchar keep the text"
	LostDigits = "read as a DOUBLE, which has fewer digits; COPY and the option types keep them"
	Shifted    = "moved to the session's time zone; COPY and the option types drop the offset instead"
	Unfit      = "does not fit the type"

	PointAssumed   = "read with the point as the decimal separator, which no other value shows"
	CommaAssumed   = "read as thousands, because other numbers have a decimal comma"
	OtherSeparator = "written with another decimal separator than other rows"
)

// MapTypes returns c with the types that f makes of its own.
func (c Casts) MapTypes(f func(sqltype.Type) sqltype.Type) Casts {
	c.Types = maps.Clone(c.Types)
	for name, d := range c.Types {
		c.Types[name] = Declare(f(d.Type()))
	}
	return c
}
