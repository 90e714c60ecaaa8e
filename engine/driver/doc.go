// Package driver lets programs and libraries use eau2 through database/sql, as the driver "eau2":
//
//	import _ "github.com/eau2db/eau2/engine/driver"
//
//	db, err := sql.Open("eau2", "")                                // tables in memory
//	db, err := sql.Open("eau2", ":memory:?sessions=true")          // the same, with an option
//	db, err := sql.Open("eau2", "dir=tables")                      // tables in a directory
//	db, err := sql.Open("eau2", "dir=tables&memory=4GB&threads=2") // with limits
//	db, err := sql.Open("eau2", "dir=tables&read-only=true")       // beside a process that writes
//	db, err := sql.Open("eau2", "dialect=duckdb&typed=true")       // recommended for new programs
//	db, err := sql.Open("eau2", "eau2://host:3282,host2:3282")     // on the first node that answers
//	db, err := sql.Open("eau2", "eau2://host:3282?token-file=token&tls-ca=ca.pem")
//	db, err := sql.Open("eau2", "eau2://ann:password@host:3282?tls-ca=ca.pem")
//
// Options have the names and meanings of eau2sh's flags. In their values, %26 is & and %25 is %.
// A dialect does not change the Go types of results: typed=true does.
// strict=true is SET strict = true, and includes typed=true.
// constraints=true is SET constraints = true. With multi-statements=true, Exec without arguments
// runs a script.
//
// All connections to memory or to a directory share one engine, which sql.Open opens and DB.Close
// closes. A program that has an engine already shares it with sql.OpenDB and [OpenConnector].
// The connections also share one session, so that SET holds for all of them. With
// sessions=true, each has its own settings, variables and TEMPORARY tables: see engine.NewSession.
//
// A program that connects to nodes must import engine/remote too, if only for its side effect:
//
//	import _ "github.com/eau2db/eau2/engine/remote"
//
// Package driver does not import it, because gRPC would double the size of every program that keeps
// its tables itself.
//
// Parameters are ?, $1, or :name or $name with sql.Named, and take the values of Engine.Query.
// RowsAffected returns how many rows a statement changed, loaded or wrote to a file, and
// LastInsertId the last value that an INSERT made for an identity column. Transactions come from
// DB.Begin, or from the statement BEGIN on a sql.Conn. database/sql cannot return warnings. For
// LOAD, WITH (on_error = fail) turns dropped rows into errors.
//
// BOOL, INT, FLOAT and STRING come as bool, int64, float64 and string, and scan into what
// database/sql makes of those. So a BOOL does not scan into an int; a column of 0 and 1 alone is
// BOOL unless LOAD is told its type. With the option times=true, DATE and TIMESTAMP come as
// time.Time. With typed=true, so does TIME; an INTERVAL without months comes as time.Duration, a
// DECIMAL as its digits, a list as []any, and a struct or map as map[string]any.
//
// pq=true is for code that was written for lib/pq, as that of sqlc is. It includes typed=true, but
// a list of scalars comes as the []byte of a PostgreSQL array, for pq.Array. JSON and other nested
// values come as the []byte of their JSON, for json.RawMessage.
package driver
