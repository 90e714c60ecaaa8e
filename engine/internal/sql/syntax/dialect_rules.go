package syntax

import (
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// Rules are all that dialects differ in. A field is named for its rule, so that any dialect can
// have it. In the standard dialect, each has its zero value.
type Rules struct {
	name string // the value for SET dialect

	// Names, strings and comments.
	foldsNames          bool // a name without quotes is read in lower case
	DoubleQuotedStrings bool // "x" is a string, unless a column has that name
	dollarStrings       bool // $$x$$ and $tag$x$tag$ are strings
	backslash           backslashRule
	cEscapes            bool // E'…' reads \f as a form feed, \012 as octal, and \% as %
	nestedComments      bool // /* /* */ */ is one comment
	plainComments       bool // 1--1 and /*! … */ have comments, and are not refused
	hashIsOperator      bool // # begins no comment

	// Grammar.
	redundantWords   bool // ONLY t, COLLATE "C" and the schemas of functions are skipped
	keywordOperands  bool // a type before a string is a cast; see also bareCalls
	anyTableAlias    bool // words that begin clauses in other databases can be aliases of tables
	emptySelectList  bool // EXISTS (SELECT FROM t)
	LimitExpressions bool // LIMIT and OFFSET take expressions, and NULL for none
	ScalarsInFrom    bool // a scalar function in FROM is a table
	ownersAndGrants  bool // OWNER TO, GRANT and REVOKE are ignored until a role exists
	cursors          bool // DECLARE, FETCH, MOVE and CLOSE
	shorthands       bool // name: x, FILTER (c), more final commas, and richer macros
	tableQueries     bool // TABLE t within a statement
	textKeywords     bool // s GLOB pattern
	columnsInWhere   bool // a condition with COLUMNS(…) must hold for all of them
	HavingGroups     bool // HAVING makes one group, also without an aggregate
	FewerNames       bool // a CTE may have fewer names than columns
	FewerValues      bool // an INSERT without a column list may leave out the last columns
	positionalJoins  bool // POSITIONAL before JOIN is no alias
	ImplicitLateral  bool // any derived table sees the tables before it
	MoreReferences   bool // #1, alias.x, and names of any operand in ORDER BY of a UNION
	StarExpressions  bool // ORDER BY * or COLUMNS(…), GROUP BY *, * LIKE 'a%' and f(*COLUMNS(…))

	ReplaceKeepsColumns bool // INSERT OR REPLACE changes only the columns that it names

	// Precedence; see type level.
	postgresPrecedence bool // ||, ->, ~ and & have one level, and a IS NULL = b needs no parentheses
	duckDBLevels       bool // ~, -> and the operators of bits have levels of their own beside that

	// Operators and order.
	pipesMeanOr     bool // a || b is a OR b, and does not join strings
	caretIsXor      bool // a ^ b is the exclusive or of bits, and not a power
	IntegerDivision bool // 7 / 2 is 3
	JsonOperators   bool // @>, <@, ?, ?|, ?&, ||, -, #-, @? and @@ work on JSON, and # is XOR
	nullsAreLargest bool // NULLs sort last in ascending order, and first in descending order
	nullsComeLast   bool // NULLs sort last in both directions
	nullsComeFirst  bool // NULLs sort first in both directions
	UsingKeepsPlace bool // * has a column of USING where the left side has it
	CheckedShifts   bool // a << n fails unless n is from 0 to 62
	RowsAreValues   bool // rows compare as if NULL equalled NULL and were the largest value
	LikeHasNoEscape bool // a backslash in the pattern of LIKE is an ordinary character
	WarnsOfDistance bool // a <=> b of lists warns, because the other database means their distance
	QuietFloats     bool // 1 / 0 and LN(0) are NULL despite StrictFunctions, and 7.5 // 2 is 3.75

	SimilarHasWildcards bool // SIMILAR TO has the % and _ of LIKE, and a point is itself

	// Types and conversions.
	UntypedLiterals    bool // a literal in quotes takes the type of its context
	DecimalLiterals    bool // 1.50 is a DECIMAL, and not a FLOAT
	DeclaredNumbers    bool // a DECIMAL(20, 0) or a UBIGINT is such a number to functions, and no LONG_DIGITS
	SizedDecimals      bool // the precision of a result follows from the widths of its operands
	StrictCasts        bool // a cast that fails is an error, also that of a value for a column
	AssignsAsCasts     bool // a column takes what a cast to its type takes, such as 1 for a BOOL
	Arrays             bool // '{a,b}' is a list where one is needed, and || appends an element
	CatalogTypes       bool // types have the names of pg_catalog too, also in quotes
	charIsOneCharacter bool // CHAR without a length is CHAR(1)
	decimalIsWhole     bool // DECIMAL without a precision has no fraction
	TimesPassMidnight  bool // a time of day plus an interval can be 25:00:00
	decimalHasMills    bool // DECIMAL without a precision is DECIMAL(18, 3)
	SizedCasts         bool // casts know TINYINT to UINTEGER, round '1.5' to 2, and do not cut texts
	LiteralsAdapt      bool // 1 is a TINYINT beside a TINYINT
	ShortFloats        bool // FLOAT has 32 bits, and so have its results
	LabelsNeedCasts    bool // an enum is text beside 'a', unless that is cast
	CanonicalText      bool // results and texts have times in ISO form; a DECIMAL's text has its scale
	WholeIntervals     bool // INTERVAL 1.5 HOUR is an hour, and '-1h30m' has a sign for each part
	NestedLiterals     bool // '[a, b]' is a list next to one, and [1, '2'] has two INTs
	TextsAdapt         bool // = and IN cast a text beside a number, and UNION casts the number
	CompactJSON        bool // JSON has no white space, and DuckDB's spellings of numbers
	WarnsOfJSONIndex   bool // j[1] of JSON warns, because the other database counts from 0
	EscapedBytes       bool // each \xFF in the text of a BLOB is one byte
	FiniteResults      bool // 'infinity'::FLOAT may be a bound, but a result of that size is an error
	// ShowsScales writes a DECIMAL as 12.50 in the shell and in CSV, and not as 12.5.
	ShowsScales bool
	// DisplayScales gives results the zeros at the end of each NUMERIC without a declared scale.
	DisplayScales bool
	// Parts names the kernels that convert the parts of lists, structs and maps.
	Parts function.PartRules

	// SessionZones makes a TIMESTAMP a local time and a TIMESTAMPTZ an instant, between which the
	// setting TimeZone converts.
	SessionZones        bool
	PrefersInstants     bool               // AT TIME ZONE takes a date or a text as an instant
	OffsetsCountWest    bool               // the zones UTC+3 and +03:00 are behind UTC, and CET is an offset
	CalendarDifferences bool               // the days between two instants may have 23 or 25 hours
	TimeStyle           function.TimeStyle // the style of texts; WithT counts only in JSON

	// Functions. See also newCallTable.
	StrictFunctions     bool // functions fail where they would return NULL; see binder.applied
	ServerFunctions     bool // the variants of postgres_functions.go, and CURRENT_USER without ()
	Catalog             bool // the tables and types of package pgcatalog
	ConcatKeepsNull     bool // CONCAT is NULL if an argument is
	WeeksFromSunday     bool // WEEK and YEARWEEK have the mode 0, and do not count ISO weeks
	FractionalSeconds   bool // EXTRACT returns a DECIMAL, and seconds with their fraction
	NumericSums         bool // the SUM of 64-bit integers is numeric
	NumericQuotients    bool // a quotient or an average of exact numbers is a sqltype.Quotient
	CountsOwnRows       bool // COUNT(t.*) leaves out the rows that an outer join adds for t
	SubqueriesDrawOnce  bool // the value (SELECT random()) is the same in all rounds of a recursion
	HugeSums            bool // the SUM of integers is a HUGEINT
	TextsOfServer       bool // PostgreSQL's texts, patterns and formats, and its rounding of numbers and dates
	Formulas            bool // the variants of duckdb_formulas.go and duckdb_forms.go
	RelativeSubstrings  bool // SUBSTRING counts from the end, or backwards, for negative numbers
	FirstKeepsNull      bool // FIRST and LAST respect NULLs
	CountIfIsSum        bool // COUNT_IF of no values is NULL
	RoundsKeepInts      bool // a column of a recursion that begins with whole numbers rounds later ones
	DiscreteQuantile    bool // QUANTILE is QUANTILE_DISC
	QuantilesKeepScale  bool // MEDIAN and QUANTILE_CONT of a DECIMAL have its scale
	SecondsInSmallUnits bool // EPOCH has a fraction, and MICROSECOND includes the seconds
	seriesIsList        bool // SELECT GENERATE_SERIES(1, 3) is a list, also as the whole statement
	AnyOrderedAggregate bool // SUM(x ORDER BY y) is SUM(x), and no error
	FullTypeOf          bool // TYPEOF returns VARCHAR or DATE, and not STRING
	WideCSVOptions      bool // comment ends rows, nullstr holds in quotes, thousands gives numbers
	AbsentGroupsAreNull bool // REGEXP_EXTRACT_ALL's structs have NULL for them, and not ''
	// SummaryCountsRows makes the count of SUMMARIZE that of all rows, and not of the values.
	SummaryCountsRows bool

	// Names of result columns.
	ShortColumnNames bool // a column is named for its function, its type or ?column?, and not its text
	CanonicalNames   bool // a column is named count_star(), sum(x) or (a + 1), however it is written
	ValuesFromOne    bool // VALUES has column1, column2, …, and not col0, col1, …
	// NumbersRepeatedNames calls the second id of a new table or view id_1. In a derived table, id
	// is then the first one, and not ambiguous.
	NumbersRepeatedNames bool

	// Sessions.
	serverSettings   bool // settings may have dots in their names, and errors list all settings
	nullOrderSetting bool // SET default_null_order chooses DuckDB or DuckDBNullsFirst
	// TransactionalSettings makes settings part of a transaction, which any error aborts.
	TransactionalSettings bool
	// Constraints enforces constraints unless SET constraints says otherwise.
	Constraints bool
	// Strict makes a session strict unless SET strict says otherwise.
	Strict bool
	// OwnDefaults computes the defaults of new columns in the dialect, and not in the standard one.
	OwnDefaults bool
	// UncheckedKeys lets a cluster accept a key that it cannot enforce, with a warning.
	UncheckedKeys bool

	typeNames sqltype.Vocabulary
	// LeastResultBits is not 0 if arithmetic has the width of its integers, but at least this one.
	LeastResultBits int
}

// backslashRule says what a backslash means in a string without a prefix.
type backslashRule uint8

const (
	backslashGuessed backslashRule = iota // itself, unless that cannot be SQL; see Splitter.read
	backslashPlain                        // itself
	backslashEscapes                      // the start of an escape
)

// dialects has the rules of each Dialect.
var dialects = [...]Rules{
	Standard: {name: "standard"},

	MySQL: {
		name: "mysql",

		DoubleQuotedStrings: true,
		backslash:           backslashEscapes,

		pipesMeanOr: true,
		caretIsXor:  true,

		decimalIsWhole:    true,
		TimesPassMidnight: true,

		ConcatKeepsNull: true,
		WeeksFromSunday: true,
	},

	Postgres: {
		name: "postgres",

		DisplayScales: true,
		Parts:         function.PostgresParts,

		foldsNames:     true,
		dollarStrings:  true,
		backslash:      backslashPlain,
		cEscapes:       true,
		nestedComments: true,
		plainComments:  true,
		hashIsOperator: true,

		redundantWords:   true,
		keywordOperands:  true,
		anyTableAlias:    true,
		emptySelectList:  true,
		LimitExpressions: true,
		ScalarsInFrom:    true,
		ownersAndGrants:  true,
		cursors:          true,
		FewerValues:      true,
		tableQueries:     true,

		postgresPrecedence: true,

		IntegerDivision: true,
		JsonOperators:   true,
		WarnsOfDistance: true,
		nullsAreLargest: true,

		SimilarHasWildcards: true,

		SessionZones:     true,
		PrefersInstants:  true,
		OffsetsCountWest: true,
		TimeStyle:        function.WithT | function.RoundNanos,

		UntypedLiterals:    true,
		DecimalLiterals:    true,
		DeclaredNumbers:    true,
		StrictCasts:        true,
		Arrays:             true,
		CatalogTypes:       true,
		typeNames:          sqltype.OfPostgres,
		LeastResultBits:    32,
		charIsOneCharacter: true,

		StrictFunctions:   true,
		ServerFunctions:   true,
		Catalog:           true,
		FractionalSeconds: true,
		NumericSums:       true,
		TextsOfServer:     true,

		NumericQuotients:   true,
		CountsOwnRows:      true,
		SubqueriesDrawOnce: true,

		ShortColumnNames: true,
		ValuesFromOne:    true,

		serverSettings:        true,
		TransactionalSettings: true,
		Constraints:           true,
		OwnDefaults:           true,
		UncheckedKeys:         true,
	},

	DuckDB:           duckDB("duckdb", false),
	DuckDBNullsFirst: duckDB("duckdb_nulls_first", true),
}

// duckDB returns the rules of DuckDB with one of its orders of NULLs.
func duckDB(name string, nullsFirst bool) Rules {
	return Rules{
		name: name,

		dollarStrings:  true,
		backslash:      backslashPlain,
		cEscapes:       true,
		nestedComments: true,
		plainComments:  true,
		hashIsOperator: true,

		keywordOperands:  true,
		LimitExpressions: true,
		shorthands:       true,
		tableQueries:     true,
		textKeywords:     true,
		columnsInWhere:   true,
		HavingGroups:     true,
		FewerNames:       true,
		positionalJoins:  true,
		ImplicitLateral:  true,
		MoreReferences:   true,
		StarExpressions:  true,

		ReplaceKeepsColumns: true,

		postgresPrecedence: true,
		duckDBLevels:       true,

		nullsComeLast:   !nullsFirst,
		nullsComeFirst:  nullsFirst,
		UsingKeepsPlace: true,
		CheckedShifts:   true,
		RowsAreValues:   true,
		LikeHasNoEscape: true,
		QuietFloats:     true,
		WarnsOfDistance: true,

		SessionZones:        true,
		CalendarDifferences: true,
		TimeStyle:           function.KeepUnusual | function.CutNanos,

		UntypedLiterals: true,
		DecimalLiterals: true,
		DeclaredNumbers: true,
		SizedDecimals:   true,
		HugeSums:        true,
		StrictCasts:     true,
		decimalHasMills: true,
		SizedCasts:      true,
		AssignsAsCasts:  true,
		Parts:           function.DuckDBParts,
		LiteralsAdapt:   true,
		ShortFloats:     true,
		LabelsNeedCasts: true,
		typeNames:       sqltype.OfDuckDB,
		LeastResultBits: 8,
		CanonicalText:   true,
		WholeIntervals:  true,
		NestedLiterals:  true,
		EscapedBytes:    true,
		CompactJSON:     true,
		FiniteResults:   true,
		TextsAdapt:      true,
		ShowsScales:     true,

		WarnsOfJSONIndex: true,

		StrictFunctions:     true,
		Formulas:            true,
		RelativeSubstrings:  true,
		FirstKeepsNull:      true,
		CountIfIsSum:        true,
		RoundsKeepInts:      true,
		DiscreteQuantile:    true,
		QuantilesKeepScale:  true,
		SecondsInSmallUnits: true,
		seriesIsList:        true,
		AnyOrderedAggregate: true,
		FullTypeOf:          true,
		WideCSVOptions:      true,
		AbsentGroupsAreNull: true,
		SummaryCountsRows:   true,

		CanonicalNames:       true,
		NumbersRepeatedNames: true,

		nullOrderSetting: true,
		OwnDefaults:      true,
		Strict:           true,
	}
}

// nullsFirst reports whether NULLs come first in a direction, if ORDER BY does not say.
func (r *Rules) nullsFirst(descending bool) bool {
	return r.nullsComeFirst || !r.nullsComeLast && descending == r.nullsAreLargest
}
