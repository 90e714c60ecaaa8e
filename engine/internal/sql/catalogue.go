package sql

import (
	"context"
	"errors"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/pg/pgcatalog"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/tables/access"
	"github.com/eau2db/eau2/internal/tables/names"
	"github.com/eau2db/eau2/internal/tables/timetravel"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/sor"
)

// ErrNoTable is wrapped by the error of a Catalogue that has no table of the given name.
var ErrNoTable = errors.New("no such table")

// TableRef names a table, a view, a macro or a type.
type TableRef struct {
	Name   string // the name as it is written; see package names
	Reader access.Reader
	At     *timetravel.Point // nil without AT (…)
}

// FileRef names a file, as in SELECT … FROM 'commits.sor'.
type FileRef struct {
	Path     string
	Options  *sor.Options // may be nil
	FromNode bool         // the file is the node's, and not the client's
	NoRows   bool         // only the columns are needed, and they may be estimated
	Go       *GoFiles     // where Path is, if the program has given the files; else nil
	Reader   access.Reader
}

// Catalogue is all that the binder knows beyond the text of a query: its tables, its files and its
// session.
type Catalogue interface {
	// Table returns a table if the reader may use it. The error wraps ErrNoTable if there is none.
	Table(ctx context.Context, ref TableRef) (plan.Table, error)
	// Names returns the names of all tables, for suggestions.
	Names() []string
	// AttachedNames returns those of the attached database to which a written name belongs, or of all
	// attached databases if it is "".
	AttachedNames(ctx context.Context, near string) []string

	// File returns a table with the rows of a file.
	File(ctx context.Context, ref FileRef) (plan.Table, error)
	// ListFiles returns a row for each file of a pattern: its name, and with content its text and
	// size.
	ListFiles(ctx context.Context, reader access.Reader, pattern string, content bool) ([][]column.Value, error)
	// ParquetMetadata returns a row for each column chunk of the Parquet files of some patterns, or
	// with schema for each element of their schemas.
	ParquetMetadata(ctx context.Context, reader access.Reader, patterns []string, schema bool) (*plan.Values, error)
	// HasPartitionColumn reports whether directories give a file of the statement such a column.
	HasPartitionColumn(name string) bool
	// NamesInTable returns readoptions.Findings.InTable for the table of a file.
	NamesInTable(file plan.Table) map[string]string

	// Values runs n, and returns the first column of its result. PIVOT needs it for its columns.
	Values(ctx context.Context, n plan.Node) ([]column.Value, error)

	// Session returns the session of the statement, or nil if it has none.
	Session() Session
}

// Session is the session of a statement.
type Session interface {
	Inspector

	// Variables returns those of SET VARIABLE.
	Variables() []syntax.Arg
	// Setting returns the value of a setting, by the name that FindSetting has for it.
	Setting(name string) (value string, ok bool)
	// SetLater changes a setting if the statement runs.
	SetLater(syntax.Assignment)
	// Strict reports whether the setting strict is on.
	Strict() bool
	// Zone returns the time zone, as Rules.Zone does.
	Zone() string
	// EncodesTimes reports whether the protocol of the client writes instants in that zone itself.
	EncodesTimes() bool
	// Sequence returns the sequence with a name as it is written. The error wraps ErrNoTable if there
	// is none. The reader needs one of some privileges on it.
	Sequence(ctx context.Context, reader access.Reader, name string, anyOf access.Privilege) (Sequence, error)
	// Generator returns the random numbers of SETSEED. It is nil until a call asks to create it.
	Generator(create bool) *function.Generator
	// CheckTableFunc returns an error unless the reader may call a user-defined table function.
	CheckTableFunc(ctx context.Context, reader access.Reader) error
	// HasVersions reports whether any table has a history.
	HasVersions() bool
	// VersionEnums returns the enum types of a table that was opened with AT, by the names in its
	// declarations. It is nil for other tables.
	VersionEnums(t plan.Table) map[string]sqltype.Type
	// FirstValue returns the value that a call such as NOW() has had first in the statement.
	// That is v, unless the statement is bound again, as after choosing the files of a table.
	// A NULL is not kept.
	FirstValue(call string, v column.Value) column.Value
	// ProcessID returns the number of the client's connection, or 0.
	ProcessID() int64
	// PGCatalog returns the catalogue of PostgreSQL as the session sees it.
	PGCatalog(ctx context.Context) *pgcatalog.Catalog
}

// Sequence is a sequence as one statement uses it. Any number of goroutines may call its methods.
// Unless the statement runs, they change nothing.
type Sequence interface {
	// Next fills values with the next ones.
	Next(values []int64) error
	// Current returns the last value that Next has given to the session.
	Current() (int64, error)
	// Set makes a value the last one, or the next one if called is false.
	Set(value int64, called bool) error
	// State returns what Set would have to get.
	State() (value int64, called bool)
	// ReadOnly reports whether Next and Set are refused.
	ReadOnly() bool
}

// EmptyCatalogue has no tables, files or session. A Catalogue with only some of these embeds it.
type EmptyCatalogue struct{}

var _ Catalogue = EmptyCatalogue{}

var (
	errNoFiles   = errors.New("files cannot be read here")
	errCannotRun = errors.New("queries cannot run here")
)

func (EmptyCatalogue) Table(context.Context, TableRef) (plan.Table, error) { return nil, ErrNoTable }
func (EmptyCatalogue) Names() []string                                     { return nil }
func (EmptyCatalogue) AttachedNames(context.Context, string) []string      { return nil }
func (EmptyCatalogue) NamesInTable(plan.Table) map[string]string           { return nil }
func (EmptyCatalogue) HasPartitionColumn(string) bool                      { return false }
func (EmptyCatalogue) Session() Session                                    { return nil }

func (EmptyCatalogue) File(context.Context, FileRef) (plan.Table, error) {
	return nil, errNoFiles
}

func (EmptyCatalogue) ListFiles(context.Context, access.Reader, string, bool) ([][]column.Value, error) {
	return nil, errNoFiles
}

func (EmptyCatalogue) ParquetMetadata(context.Context, access.Reader, []string, bool) (*plan.Values, error) {
	return nil, errNoFiles
}

func (EmptyCatalogue) Values(context.Context, plan.Node) ([]column.Value, error) {
	return nil, errCannotRun
}

// typeCatalogue has only the enum types of another Catalogue.
type typeCatalogue struct {
	EmptyCatalogue
	of      Catalogue
	session Session // may be nil
}

func (c typeCatalogue) Session() Session { return c.session }

func (c typeCatalogue) Table(ctx context.Context, ref TableRef) (plan.Table, error) {
	if !names.Type.Has(ref.Name) {
		return nil, ErrNoTable
	}
	return c.of.Table(ctx, ref)
}
