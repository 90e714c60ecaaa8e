package foreign

import (
	"context"
	"errors"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/files/objstore"
	"github.com/eau2db/eau2/internal/tables/names"
)

// Config is what ATTACH says of a database.
type Config struct {
	Name     string            // the name after AS
	Location string            // may have secrets
	Options  map[string]string // the keys are in lower case, without TYPE and READ_ONLY; may have secrets
	Memory   column.Budget     // the budget for what is cached between statements
}

// Driver opens the databases of one TYPE.
type Driver struct {
	Options []string // the known options, in lower case; Open refuses all others
	// Open fails unless the database can be read now. ctx ends with the ATTACH.
	Open func(ctx context.Context, c Config) (Database, error)
}

// Database is an attached database. Any number of goroutines may use it.
type Database interface {
	// Begin returns the catalogue for one statement.
	Begin(ctx context.Context) (Catalog, error)
	// Close is called after all its catalogues are closed.
	Close()
}

// Evicter is a Database that caches data within Config.Memory.
type Evicter interface {
	// Evict frees some memory, and reports whether there was any.
	Evict() bool
}

// Catalog has the tables of a database for one statement. Only one goroutine calls it at a time,
// but others may be reading its tables.
type Catalog interface {
	// List returns all tables and views. It reads none of their rows.
	List(ctx context.Context) ([]Listed, error)
	// Table returns a table that is valid until Close, or ErrNoTable. The case of the name should
	// count only where it must.
	Table(ctx context.Context, name Name) (Table, error)
	Close()
}

// ObjectCatalog is a Catalog that also has the macros and types that its tables refer to.
type ObjectCatalog interface {
	Object(ctx context.Context, kind names.Kind, name Name) (Table, error)
}

// ErrNoTable says that a Catalog has no table of some name.
var ErrNoTable = errors.New("no such table")

// Name is the name of a table within its database. Schema is "" for the default schema.
type Name struct{ Schema, Table string }

// In returns the name under which the engine lists the table of an attached database. Its schema is
// that database, or database.schema.
func (n Name) In(database string) string {
	if n.Schema != "" {
		database += "." + n.Schema
	}
	return names.Qualified(database, n.Table)
}

// Listed is a table in a list.
type Listed struct {
	Name
	Columns []column.Field // nil if they are not known without opening the table
}

// Table is a table of a Catalog. It has either Rows or a Location.
type Table struct {
	Rows plan.Table

	// Location is read like a file in FROM, but needs no right to read files.
	Location objstore.Address
	Format   string // the format at Location; see readoptions.Table
	// Context, unless it is nil, adds what opening the Location needs, such as its credentials.
	Context func(context.Context) context.Context
}
