package sqltype

import (
	"math"
	"slices"
	"strings"
	"sync"

	"github.com/eau2db/eau2/column"
)

// Definition is a row of the table of types: a type without parts, as SQL names it.
type Definition struct {
	Type
	Postgres string // the name in pg_type, if PostgreSQL has it
	DuckDB   string // what TYPEOF returns in DuckDB's dialect
	// Declared is the name of the Domain, which tables store. It is that of PostgreSQL's catalogue.
	Declared string

	Bits     int  // the width of an integer
	Unsigned bool // the type is an integer that cannot be negative
	Exact    bool // the type is a DECIMAL, or an integer that may be beyond INT
	Serial   bool // a column of it is an identity column
	// Unit is that of a timestamp that only casts know, in nanoseconds.
	Unit int64

	// The words that name it: everywhere, and in each Vocabulary.
	words, inPostgres, inDuckDB, inColumns string
}

// Vocabulary is a set of further names of types.
type Vocabulary uint8

// The vocabularies. Of those that have a word, the first one counts.
const (
	OfPostgres Vocabulary = 1 << iota
	OfDuckDB
	OfColumns // the words of column definitions
)

func intIn(d Domain) Type    { return Type{column.Int, Kind{Domain: d}} }
func floatIn(d Domain) Type  { return Type{column.Float, Kind{Domain: d}} }
func stringIn(d Domain) Type { return Type{column.String, Kind{Domain: d}} }

func digitsIn(d Domain) Type {
	return Type{column.String, Kind{Of: column.LongDigits, Point: '.', Domain: d}}
}

func stringOf(of column.TextKind) Type { return Type{column.String, Kind{Of: of}} }

// definitions is the table of types. Of several rows with one Type, the first one describes it.
// Narrower integers come first.
var definitions = []Definition{
	{Type: Type{Storage: column.Bool}, Postgres: "bool", DuckDB: "BOOLEAN", words: "BOOL BOOLEAN"},

	{Type: intIn(TinyInt), Bits: 8, Declared: "tinyint", DuckDB: "TINYINT", words: "TINYINT", inDuckDB: "INT1"},
	{Type: intIn(UTinyInt), Bits: 8, Unsigned: true, Declared: "utinyint", DuckDB: "UTINYINT",
		words: "UTINYINT", inDuckDB: "UINT8"},
	{Type: intIn(SmallInt), Bits: 16, Declared: "smallint", Postgres: "int2", DuckDB: "SMALLINT",
		words: "SMALLINT INT2", inDuckDB: "INT16 SHORT"},
	{Type: intIn(USmallInt), Bits: 16, Unsigned: true, Declared: "usmallint", DuckDB: "USMALLINT",
		words: "USMALLINT", inDuckDB: "UINT16"},
	{Type: intIn(Integer), Bits: 32, Declared: "integer", Postgres: "int4", DuckDB: "INTEGER",
		words: "INTEGER INT4", inPostgres: "INT", inDuckDB: "INT INT32"},
	{Type: intIn(UInteger), Bits: 32, Unsigned: true, Declared: "uinteger", DuckDB: "UINTEGER",
		words: "UINTEGER", inDuckDB: "UINT32"},
	{Type: intIn(NoDomain), Bits: 64, Postgres: "int8", DuckDB: "BIGINT", words: "INT BIGINT INT8 INT64 INT32"},
	{Type: digitsIn(UBigInt), Bits: 64, Unsigned: true, Exact: true, Declared: "ubigint", DuckDB: "UBIGINT",
		words: "UBIGINT", inDuckDB: "UINT64"},
	{Type: intIn(HugeInt), Bits: 128, Exact: true, Declared: "hugeint", DuckDB: "HUGEINT",
		words: "HUGEINT", inDuckDB: "INT128"},
	{Type: digitsIn(UHugeInt), Bits: 128, Unsigned: true, Exact: true, Declared: "uhugeint", DuckDB: "UHUGEINT",
		words: "UHUGEINT", inDuckDB: "UINT128"},
	{Type: intIn(NoDomain), words: "SIGNED MEDIUMINT LONG XID", inColumns: "UINT64",
		inPostgres: "REGCLASS REGTYPE REGPROC REGPROCEDURE REGNAMESPACE REGROLE"},
	{Type: intIn(NoDomain), Unsigned: true, words: "UNSIGNED"},
	{Type: intIn(ObjectID), Declared: "oid", Postgres: "oid", DuckDB: "BIGINT", words: "OID"},
	{Type: intIn(SmallInt), Serial: true, inColumns: "SMALLSERIAL"},
	{Type: intIn(Integer), Serial: true, inColumns: "SERIAL SERIAL4"},
	{Type: intIn(NoDomain), Serial: true, inColumns: "BIGSERIAL SERIAL8"},

	{Type: floatIn(NoDomain), Postgres: "float8", DuckDB: "DOUBLE", words: "FLOAT DOUBLE FLOAT8 FLOAT64"},
	{Type: floatIn(Literal), Postgres: "float8", DuckDB: "DOUBLE"},
	{Type: floatIn(Quotient), Declared: "double precision", Postgres: "float8", DuckDB: "DOUBLE"},
	{Type: floatIn(Real), Declared: "real", Postgres: "float4", DuckDB: "FLOAT", words: "REAL FLOAT4"},
	{Type: Type{column.Float, Kind{Sub: Float32, Domain: Real}}, Postgres: "float4", inDuckDB: "FLOAT REAL FLOAT4"},
	{Type: Type{column.Float, Kind{Sub: Float32}}, Postgres: "float4", DuckDB: "FLOAT"},
	{Type: floatIn(OtherNumeric), Exact: true, Declared: "numeric", Postgres: "numeric", DuckDB: "DOUBLE",
		words: "DECIMAL NUMERIC DEC"},
	{Type: Type{column.Float, Kind{Of: column.Decimal, AnyScale: true}}, Exact: true, words: "DECFLOAT"},
	{Type: stringOf(column.Digits), DuckDB: "VARCHAR", words: "DIGITS"},
	{Type: stringOf(column.LongDigits), DuckDB: "HUGEINT", words: "LONG_DIGITS"},
	{Type: stringOf(column.Amount), DuckDB: "VARCHAR", words: "AMOUNT"},

	{Type: stringIn(NoDomain), Postgres: "text", DuckDB: "VARCHAR", words: "STRING TEXT",
		inColumns: "CLOB MEDIUMTEXT LONGTEXT"},
	{Type: stringIn(Varchar), Declared: "character varying", Postgres: "varchar", DuckDB: "VARCHAR",
		words: "VARCHAR NVARCHAR"},
	{Type: stringIn(Char), Declared: "character", Postgres: "bpchar", DuckDB: "VARCHAR",
		words: "CHAR CHARACTER NCHAR BPCHAR"},
	{Type: stringIn(Identifier), Declared: "name", Postgres: "name", DuckDB: "VARCHAR", words: "NAME"},
	{Type: stringIn(Inet), Declared: "inet", DuckDB: "VARCHAR", inPostgres: "INET"},
	{Type: stringIn(Cidr), Declared: "cidr", DuckDB: "VARCHAR", inPostgres: "CIDR"},
	{Type: stringIn(Enum), DuckDB: "ENUM"},
	{Type: Type{column.String, Kind{Sub: Blob}}, Postgres: "bytea", DuckDB: "BLOB",
		words: "BLOB BYTEA VARBINARY", inDuckDB: "BINARY"},
	{Type: Type{column.String, Kind{Sub: UUID}}, Postgres: "uuid", DuckDB: "UUID", words: "UUID", inDuckDB: "GUID"},

	{Type: stringOf(column.Date), Postgres: "date", DuckDB: "DATE", words: "DATE"},
	{Type: stringOf(column.Time), Postgres: "time", DuckDB: "TIME", words: "TIME"},
	{Type: stringOf(column.Timestamp), Postgres: "timestamp", DuckDB: "TIMESTAMP",
		words: "TIMESTAMP DATETIME", inDuckDB: "TIMESTAMP_US"},
	{Type: Type{column.String, Kind{Of: column.Timestamp, Sub: WithZone}}, Postgres: "timestamptz",
		DuckDB: "TIMESTAMP WITH TIME ZONE", words: "TIMESTAMPTZ"},
	{Type: stringOf(column.Timestamp).In(TimestampS), Unit: 1e9, Declared: "timestamp_s", DuckDB: "TIMESTAMP_S",
		inDuckDB: "TIMESTAMP_S"},
	{Type: stringOf(column.Timestamp).In(TimestampMS), Unit: 1e6, Declared: "timestamp_ms", DuckDB: "TIMESTAMP_MS",
		inDuckDB: "TIMESTAMP_MS"},
	{Type: stringOf(column.Timestamp).In(TimestampNS), Unit: 1, Declared: "timestamp_ns", DuckDB: "TIMESTAMP_NS",
		inDuckDB: "TIMESTAMP_NS"},
	{Type: stringOf(column.Timestamp).In(FromGo), Declared: "timestamp", Postgres: "timestamp", DuckDB: "TIMESTAMP"},
	{Type: stringOf(column.Date).In(PartitionDate), Declared: "date", Postgres: "date", DuckDB: "DATE"},
	{Type: stringOf(column.Timestamp).In(PartitionTimestamp), Declared: "timestamp without time zone",
		Postgres: "timestamp", DuckDB: "TIMESTAMP"},
	{Type: stringOf(column.Interval), Postgres: "interval", DuckDB: "INTERVAL", words: "INTERVAL"},

	{Type: AnyJSON, Postgres: "json", DuckDB: "JSON", words: "JSON"},
	{Type: AnyJSON.In(JSONB), Declared: "jsonb", Postgres: "jsonb", DuckDB: "JSON", words: "JSONB"},
	{Type: shaped("INT[]"), inPostgres: "INT2VECTOR OIDVECTOR"},
}

type typeWord struct {
	word string
	in   Vocabulary // 0 for everywhere
}

var byWord = sync.OnceValue(func() map[typeWord]*Definition {
	all := map[typeWord]*Definition{}
	for i := range definitions {
		d := &definitions[i]
		for in, words := range []string{0: d.words, OfPostgres: d.inPostgres, OfDuckDB: d.inDuckDB, OfColumns: d.inColumns} {
			for word := range strings.FieldsSeq(words) {
				all[typeWord{word, Vocabulary(in)}] = d
			}
		}
	}
	return all
})

// Lookup returns the type that a word names, in upper or lower case. If there is none, it returns
// an empty Definition. The caller must not change the result.
func Lookup(word string, known Vocabulary) (_ *Definition, ok bool) {
	word = strings.ToUpper(word)
	for _, in := range [...]Vocabulary{OfPostgres, OfDuckDB, OfColumns, 0} {
		if known&in != in {
			continue
		}
		if d := byWord()[typeWord{word, in}]; d != nil {
			return d, true
		}
	}
	return &noDefinition, false
}

var noDefinition Definition

var byDomain = func() (all [domains]*Definition) {
	for i := range slices.Backward(definitions) {
		all[definitions[i].Domain] = &definitions[i]
	}
	all[NoDomain] = &noDefinition
	return all
}()

// Definition returns the row of the table of types that describes t, or an empty one. The caller
// must not change it.
func (t Type) Definition() *Definition {
	if t.Domain != NoDomain {
		return byDomain[t.Domain]
	}
	wanted := Type{t.Storage, Kind{Of: t.Of, Sub: t.Sub, Shape: t.Shape}}
	for i := range definitions {
		if definitions[i].Type == wanted {
			return &definitions[i]
		}
	}
	return &noDefinition
}

// Range returns the least and the greatest value of an integer. narrow is false, and the range is
// that of INT, unless it has fewer bits than INT.
func (d *Definition) Range() (least, greatest int64, narrow bool) {
	switch {
	case d.Bits == 0 || d.Bits >= 64:
		return math.MinInt64, math.MaxInt64, false
	case d.Unsigned:
		return 0, 1<<d.Bits - 1, true
	}
	return -1 << (d.Bits - 1), 1<<(d.Bits-1) - 1, true
}

// IntegerOf returns the narrowest integer with at least a number of bits, or an empty Definition.
func IntegerOf(bits int, unsigned bool) *Definition {
	for i := range definitions {
		if d := &definitions[i]; d.Bits >= bits && d.Unsigned == unsigned {
			return d
		}
	}
	return &noDefinition
}
