package sql

import (
	"strconv"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/format"
	"github.com/eau2db/eau2/internal/collate"
	"github.com/eau2db/eau2/sor"
)

// Statement is a parsed statement: *Select, *Load, *Copy, *Backup, *Explain, *Describe,
// *Summarize, *ShowTables, *ShowFunctions, *ShowNodes, *ShowReplicas, *ShowChunks, *ShowQueries,
// *Kill, *LeaveCluster, *CreateTable, *CreateTableAs, *CreateView, *Insert, *Drop, *Rename,
// *Unneeded, *SetTimes or *SetDialect.
type Statement interface {
	// Kind returns the first words of the statement, for messages and progress: "SELECT", "LOAD",
	// "CREATE TABLE".
	Kind() string
}

// Ref is the name of a table or file in a statement, with its place.
type Ref struct {
	Name string
	File bool // the name of a file in quotes, not a table
	Pos  int  // byte offset in the statement
}

// Select is a query: [WITH …] SELECT …
type Select struct {
	Query *Query
	Kept  any // belongs to whoever keeps the statement: see Reusable.Select
}

// Load is LOAD 'path' INTO table [(columns)] [WITH (options)].
type Load struct {
	Path    Ref
	Table   Ref
	Options sor.Options // with Columns, OnError, OnMismatch, Sample, From and Len
	// FromNode means that the file is on the node that runs the statement, not on the client.
	// FromAll implies it.
	FromNode bool
	FromAll  bool // all nodes have the file, and each reads a part
	Append   bool // the rows are added to an existing table
}

// Copy is COPY table TO 'path' [(options)], or COPY (query) TO 'path' [(options)].
type Copy struct {
	Table   Ref            // set if Query is nil
	Query   *Query         // may be nil
	Path    Ref            // destination.Standard is standard output
	Format  *format.Format // according to the option FORMAT, or the ending of the path
	Options format.Options
	Times   bool // write dates and timestamps as such
	// PartitionBy has the columns whose values name the folders of the files. If there are any,
	// Path is that of a new folder for them.
	PartitionBy []Ref
}

// Backup is BACKUP TO 'directory', which copies all tables.
type Backup struct{ Dir Ref }

// Explain is EXPLAIN [ANALYZE] query.
type Explain struct {
	Analyze bool
	Query   *Query
}

// Describe is DESCRIBE table or DESCRIBE query, which returns the columns and their types.
type Describe struct {
	Table  Ref // set if Query is nil
	Query  *Query
	Create bool // SHOW CREATE TABLE, which returns the statement that makes such a table
}

// Summarize is SUMMARIZE table or SUMMARIZE query, which returns statistics of each column.
type Summarize struct {
	Table Ref // set if Query is nil
	Query *Query
}

// ShowTables is SHOW TABLES [LIKE 'pattern'].
type ShowTables struct{ Like string }

// ShowFunctions is SHOW FUNCTIONS [LIKE 'pattern'].
type ShowFunctions struct{ Like string }

// ShowNodes is SHOW NODES.
type ShowNodes struct{}

// ShowReplicas is SHOW REPLICAS.
type ShowReplicas struct{}

// ShowChunks is SHOW CHUNKS FROM table.
type ShowChunks struct{ Table Ref }

// ShowQueries is SHOW QUERIES.
type ShowQueries struct{}

// Kill is KILL id, which ends a running statement.
type Kill struct {
	ID  string
	Pos int // byte offset of ID in the statement
}

// LeaveCluster is LEAVE CLUSTER, which hands over what the node has, and ends it.
type LeaveCluster struct{}

// CreateTable is CREATE TABLE [IF NOT EXISTS] name (column TYPE, …), which makes an empty table.
type CreateTable struct {
	Name        Ref
	IfNotExists bool
	Temporary   bool
	Columns     []column.Field
	Kinds       collate.Kinds
	Unchecked   []string // conditions such as NOT NULL, which have no effect
}

// CreateTableAs is CREATE [OR REPLACE] TABLE [IF NOT EXISTS] name AS query.
type CreateTableAs struct {
	Name        Ref
	IfNotExists bool
	Replace     bool
	Temporary   bool
	Query       *Query
}

// Insert is INSERT INTO table [(columns)] query, or INSERT INTO table [(columns)] VALUES (…), ….
type Insert struct {
	Table   Ref
	Columns []Ref  // to which the values belong; none means all columns of the table
	Query   *Query // nil if Values is set
	Values  *Values
}

// CreateView is CREATE [OR REPLACE] VIEW name AS query.
type CreateView struct {
	Name    Ref
	Replace bool
	Query   *Query
}

// Drop is DROP TABLE [IF EXISTS] name, or DROP VIEW [IF EXISTS] name.
type Drop struct {
	Name     Ref
	View     bool
	IfExists bool
}

// Rename is ALTER TABLE from RENAME TO to.
type Rename struct{ From, To Ref }

// Unneeded is a statement such as ANALYZE or CREATE INDEX, which has nothing to do here.
type Unneeded struct{ What, Why string }

// Kind returns the first words.
func (u *Unneeded) Kind() string { return u.What }

// SetTimes is SET times = true or false: whether Arrow gets dates and timestamps, or their texts.
type SetTimes struct{ On bool }

// Kind returns SET.
func (*SetTimes) Kind() string { return "SET" }

// Message says what the statement has done.
func (s *SetTimes) Message() string { return "times is " + strconv.FormatBool(s.On) }

// SetDialect is SET dialect = 'name'. It holds for the following statements.
type SetDialect struct{ Dialect Dialect }

// Message says what the statement has done.
func (s *SetDialect) Message() string { return "the dialect is " + s.Dialect.String() }

// Kind returns "SELECT".
func (*Select) Kind() string { return "SELECT" }

// Kind returns "LOAD".
func (*Load) Kind() string { return "LOAD" }

// Kind returns "COPY".
func (*Copy) Kind() string { return "COPY" }

// Kind returns "BACKUP".
func (*Backup) Kind() string { return "BACKUP" }

// Kind returns "EXPLAIN".
func (*Explain) Kind() string { return "EXPLAIN" }

// Kind returns "DESCRIBE".
func (*Describe) Kind() string { return "DESCRIBE" }

// Kind returns "SUMMARIZE".
func (*Summarize) Kind() string { return "SUMMARIZE" }

// Kind returns "SET".
func (*SetDialect) Kind() string { return "SET" }

// Kind returns "SHOW TABLES".
func (*ShowTables) Kind() string { return "SHOW TABLES" }

// Kind returns "SHOW FUNCTIONS".
func (*ShowFunctions) Kind() string { return "SHOW FUNCTIONS" }

// Kind returns "SHOW NODES".
func (*ShowNodes) Kind() string { return "SHOW NODES" }

// Kind returns "SHOW REPLICAS".
func (*ShowReplicas) Kind() string { return "SHOW REPLICAS" }

// Kind returns "SHOW CHUNKS".
func (*ShowChunks) Kind() string { return "SHOW CHUNKS" }

// Kind returns "SHOW QUERIES".
func (*ShowQueries) Kind() string { return "SHOW QUERIES" }

// Kind returns "KILL".
func (*Kill) Kind() string { return "KILL" }

// Kind returns "LEAVE CLUSTER".
func (*LeaveCluster) Kind() string { return "LEAVE CLUSTER" }

// Kind returns "CREATE TABLE".
func (*CreateTable) Kind() string { return "CREATE TABLE" }

// Kind returns "INSERT".
func (*Insert) Kind() string { return "INSERT" }

// Kind returns "CREATE TABLE".
func (*CreateTableAs) Kind() string { return "CREATE TABLE" }

// Kind returns "CREATE VIEW".
func (*CreateView) Kind() string { return "CREATE VIEW" }

// Kind returns "DROP TABLE" or "DROP VIEW".
func (d *Drop) Kind() string {
	if d.View {
		return "DROP VIEW"
	}
	return "DROP TABLE"
}

// Kind returns "ALTER TABLE".
func (*Rename) Kind() string { return "ALTER TABLE" }
