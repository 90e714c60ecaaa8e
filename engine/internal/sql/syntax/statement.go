package syntax

import (
	"strings"

	"github.com/eau2db/eau2/engine/internal/files/format"
	"github.com/eau2db/eau2/internal/tables/names"
	"github.com/eau2db/eau2/sor"
)

// Statement is a parsed statement: a pointer to one of the types in this file, or to a Change or
// Truncate.
type Statement interface{ Properties() Properties }

// Properties is what sessions and servers know of a statement without looking at its type. The zero
// value is the safe one: the statement needs the right to write, and is never retried.
type Properties struct {
	Kind        string // the first words, for messages: "SELECT", "LOAD", "CREATE TABLE"
	Access      Access
	ReturnsRows bool // the result has columns

	Retryable       bool // the statement may run again after the loss of a node has made it fail
	RetryOnConflict bool // the statement runs again if its table was replaced meanwhile
	Uploads         bool // a remote client sends a file with it, and does so only once
}

// Access says what a statement may touch. Each level allows less than the one before it.
type Access uint8

const (
	// Writes may change tables, the cluster, or what other sessions do.
	Writes Access = iota
	// NoWrites changes nothing on the node, so a read token may run it. It may write the client's
	// own files.
	NoWrites
	// ReadsTables only reads tables and the catalogue, so untrusted SQL may run it.
	ReadsTables
)

// reader returns the properties of a statement that reads tables and returns rows.
func reader(kind string) Properties {
	return Properties{Kind: kind, Access: ReadsTables, ReturnsRows: true}
}

// writer returns the properties of a statement that changes tables atomically.
func writer(kind string) Properties { return Properties{Kind: kind, Retryable: true} }

// Ref is the name of a table or file in a statement, with its position.
type Ref struct {
	Name string // the name of a table may have a schema: see package names
	File bool   // the name of a file in quotes, not a table
	Pos  int    // byte offset in the statement
}

// Select is a query: [WITH …] SELECT …
type Select struct {
	Query  *Query
	Cached any // belongs to whoever caches the statement: see Reusable.Select
}

// Properties implements Statement.
func (s *Select) Properties() Properties {
	if s.Locks() {
		return Properties{Kind: "SELECT FOR UPDATE", ReturnsRows: true}
	}
	return reader("SELECT")
}

// Load is LOAD 'path' INTO table [(columns)] [WITH (options)].
type Load struct {
	Path    Ref
	Table   Ref
	Options sor.Options // includes Columns, OnError, OnMismatch, Sample, From and Len
	// FromNode means that the file is on the coordinator, not on the client. FromAll implies it.
	FromNode bool
	FromAll  bool // all nodes have the file, and each reads a part
	Append   bool // the rows are added to an existing table
	// Into is nil, or binds the list of COPY t (column, …) FROM, as it does for a CopyStream.
	// It also binds that of a LOAD that appends, which is in Options.Columns, too.
	Into *Change
	Once bool // only the files that the table has not had are loaded, and it records them
	// ByName is nil without that option. Otherwise it is an Into without columns; see IntoColumns.
	ByName *Change

	Parts []Alteration // the options of a new table, and then CLUSTER BY
	Home  string       // see engine.LoadOptions; SQL has no such option
}

// Properties implements Statement.
func (s *Load) Properties() Properties {
	retryable := !s.Once && (s.Path.Name != "-" || s.FromNode) // once may have committed some files
	return Properties{Kind: "LOAD", Retryable: retryable, Uploads: !s.FromNode}
}

// Copy is COPY table TO 'path' [(options)], or COPY (query) TO 'path' [(options)].
type Copy struct {
	Query   *Query         // for a table, SELECT * FROM table
	Path    Ref            // destination.Standard is standard output
	Format  *format.Format // according to the option FORMAT, or the extension of the path
	Options format.Options
	// HasTyping says that an option has decided Options.Typing.
	HasTyping bool
	// PartitionBy has the columns whose values name the directories of the files.
	PartitionBy []Ref
	CopyFiles
	// DateFormat and TimestampFormat are formats of STRFTIME for such columns, or "".
	DateFormat, TimestampFormat string
}

// Properties implements Statement.
func (*Copy) Properties() Properties { return Properties{Kind: "COPY", Access: NoWrites} }

// Explain is EXPLAIN [ANALYZE] query, or EXPLAIN (option, …) query.
type Explain struct {
	Analyze bool
	Query   *Query  // nil if Change is set
	Change  *Change // the change runs only with Analyze

	Format ExplainFormat
	// The options of PostgreSQL's formats:
	Costs, Verbose, Timing, Summary bool
}

// Properties implements Statement.
func (s *Explain) Properties() Properties {
	if s.Analyze && s.Change != nil {
		return Properties{Kind: s.Change.Kind, ReturnsRows: true}
	}
	return reader("EXPLAIN")
}

// Describe is DESCRIBE table or DESCRIBE query, which returns the columns and their types.
type Describe struct {
	Table  Ref // set if Query is nil
	Query  *Query
	Create bool // SHOW CREATE TABLE, which returns the statement that makes such a table
}

// Properties implements Statement.
func (*Describe) Properties() Properties { return reader("DESCRIBE") }

// Summarize is SUMMARIZE table or SUMMARIZE query, which returns statistics of each column.
type Summarize struct {
	Table Ref // set if Query is nil
	Query *Query
}

// Properties implements Statement.
func (*Summarize) Properties() Properties { return reader("SUMMARIZE") }

// ShowTables is SHOW TABLES [FROM schema or database] [LIKE 'pattern'].
type ShowTables struct {
	From Ref
	Like string
}

// Properties implements Statement.
func (*ShowTables) Properties() Properties { return reader("SHOW TABLES") }

// ShowSchemas is SHOW SCHEMAS.
type ShowSchemas struct{}

// Properties implements Statement.
func (*ShowSchemas) Properties() Properties { return reader("SHOW SCHEMAS") }

// ShowFunctions is SHOW FUNCTIONS [LIKE 'pattern'].
type ShowFunctions struct{ Like string }

// Properties implements Statement.
func (*ShowFunctions) Properties() Properties { return reader("SHOW FUNCTIONS") }

// ShowNodes is SHOW NODES.
type ShowNodes struct{}

// Properties implements Statement.
func (*ShowNodes) Properties() Properties { return reader("SHOW NODES") }

// ShowReplicas is SHOW REPLICAS.
type ShowReplicas struct{}

// Properties implements Statement.
func (*ShowReplicas) Properties() Properties { return reader("SHOW REPLICAS") }

// ShowChunks is SHOW CHUNKS FROM table.
type ShowChunks struct{ Table Ref }

// Properties implements Statement.
func (*ShowChunks) Properties() Properties { return reader("SHOW CHUNKS") }

// ShowQueries is SHOW [ALL] QUERIES.
type ShowQueries struct{ All bool }

// Properties implements Statement.
func (*ShowQueries) Properties() Properties {
	return Properties{Kind: "SHOW QUERIES", Access: NoWrites, ReturnsRows: true}
}

// Kill is KILL id, which ends a running statement or other work.
type Kill struct {
	ID  string
	Pos int // byte offset of ID in the statement
}

// Properties implements Statement.
func (*Kill) Properties() Properties { return Properties{Kind: "KILL"} }

// LeaveCluster is LEAVE CLUSTER, which hands over the node's data, and stops the node.
type LeaveCluster struct{}

// Properties implements Statement.
func (*LeaveCluster) Properties() Properties { return Properties{Kind: "LEAVE CLUSTER"} }

// CreateTable is CREATE [OR REPLACE] TABLE [IF NOT EXISTS] name (column TYPE, …), which makes an
// empty table.
type CreateTable struct {
	Name        Ref
	IfNotExists bool
	Replace     bool
	Temporary   bool
	OnCommit    OnCommit
	Parts       []Alteration // the columns, then the constraints of the table, then its options
}

// Properties implements Statement.
func (*CreateTable) Properties() Properties { return writer("CREATE TABLE") }

// CreateTableAs is CREATE [OR REPLACE] TABLE [IF NOT EXISTS] name [(column, …)] AS query.
type CreateTableAs struct {
	Name        Ref
	Parts       []Alteration // the options, and then CLUSTER BY
	IfNotExists bool
	Replace     bool
	Temporary   bool
	OnCommit    OnCommit
	NoData      bool // the table only gets the columns of the query
	Query       *Query
}

// Properties implements Statement.
func (*CreateTableAs) Properties() Properties {
	return Properties{Kind: "CREATE TABLE", Retryable: true, RetryOnConflict: true}
}

// CreateView is CREATE [OR REPLACE] VIEW [IF NOT EXISTS] name [(column, …)] AS query.
type CreateView struct {
	Name        Ref
	IfNotExists bool
	Temporary   bool
	Replace     bool
	Query       *Query
}

// Properties implements Statement.
func (*CreateView) Properties() Properties { return writer("CREATE VIEW") }

// Drop is DROP TABLE [IF EXISTS] name, … [CASCADE], or the same for another kind of object.
type Drop struct {
	Names    []Ref
	Of       names.Kind
	View     bool // Of is names.Table then
	IfExists bool
	Cascade  bool

	Materialized bool // like View, for materialized views
	// Exact is for engine.Engine.Drop: the name is the stored one of a table or any view. Views on it
	// stay, and so do those of its sequences that others use.
	Exact bool

	Signatures map[Ref]*CreateMacro // the parameters after the name of a function, or nil
}

// Properties implements Statement.
func (s *Drop) Properties() Properties {
	if s.View {
		return writer("DROP VIEW")
	} else if s.Materialized {
		return writer("DROP MATERIALIZED VIEW")
	}
	return writer("DROP " + strings.ToUpper(s.Of.String()))
}

// Rename is ALTER TABLE [IF EXISTS] from RENAME TO to, or SET SCHEMA, also of other objects.
type Rename struct {
	From, To Ref // To may lack the schema, or have nothing else: the missing part stays
	Of       names.Kind
	IfExists bool

	Materialized bool // the statement is ALTER MATERIALIZED VIEW
}

// Properties implements Statement.
func (s *Rename) Properties() Properties {
	if s.Of == names.Type || s.Of == names.Schema {
		return writer("ALTER " + strings.ToUpper(s.Of.String()))
	}
	return writer(alterKind(s.Materialized))
}

// NoOp is a statement such as ANALYZE or CREATE INDEX, which is a no-op here.
type NoOp struct {
	What, Why string
	Warns     bool      // the user must not count on an effect
	IfStrict  Statement // what a strict session runs instead; may be nil
}

// Properties implements Statement.
func (s *NoOp) Properties() Properties { return Properties{Kind: s.What, Access: ReadsTables} }
