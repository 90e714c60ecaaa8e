package sql

// Rules are all that dialects differ in. A field is named for its rule, so that any dialect can
// have it. In the standard dialect, each has its zero value.
type Rules struct {
	name string // as in SET dialect

	// Names, strings and comments.
	foldsNames          bool // a name without quotes is read in lower case
	doubleQuotedStrings bool // "x" is a string, unless a column has that name
	dollarStrings       bool // $$x$$ and $tag$x$tag$ are strings
	backslash           backslashRule
	cEscapes            bool // in E'…', \f is a form feed, \012 is octal, and \% is %
	nestedComments      bool // /* /* */ */ is one comment
	plainComments       bool // 1--1 and /*! … */ have comments, and are not refused
	hashIsOperator      bool // # begins no comment

	// Grammar.
	redundantWords   bool // ONLY t, COLLATE "C" and the schemas of functions are skipped
	keywordOperands  bool // CURRENT_USER needs no parentheses, and a type before a string is a cast
	anyTableAlias    bool // words that begin clauses in other databases can be aliases of tables
	emptySelectList  bool // EXISTS (SELECT FROM t)
	limitExpressions bool // LIMIT and OFFSET take expressions, and NULL for none
	scalarsInFrom    bool // a scalar function in FROM is a table
	ownersAndGrants  bool // OWNER TO, GRANT and REVOKE are accepted, and do nothing
	cursors          bool // DECLARE, FETCH, MOVE and CLOSE

	// Operators and order.
	pipesMeanOr     bool // a || b is a OR b, and does not join strings
	caretIsXor      bool // a ^ b is the exclusive or of bits, and not a power
	integerDivision bool // 7 / 2 is 3
	jsonOperators   bool // @>, <@, ?, ?|, ?& and || work on JSON
	nullsAreLargest bool // NULLs sort last in ascending order, and first in descending order

	similarHasWildcards bool // SIMILAR TO has the % and _ of LIKE, and a point is itself

	// Types and conversions.
	untypedLiterals    bool // a literal in quotes takes the type of its context
	decimalLiterals    bool // 1.50 is a DECIMAL, and not a FLOAT
	strictCasts        bool // a cast that fails is an error, also that of a value for a column
	arrays             bool // '{a,b}' is a list where one is needed, and || appends an element
	catalogTypes       bool // types have the names of pg_catalog too, also in quotes
	charIsOneCharacter bool // CHAR without a length is CHAR(1)
	decimalIsWhole     bool // DECIMAL without a precision has no fraction
	timesPassMidnight  bool // a time of day plus an interval can be 25:00:00

	// Functions. See also newCallTable.
	strictFunctions   bool // functions fail where they would return NULL; see binder.applied
	serverFunctions   bool // the functions of postgres_functions.go, and those of the session
	catalog           bool // the tables and functions of package pgcatalog
	concatKeepsNull   bool // CONCAT is NULL if an argument is
	weeksFromSunday   bool // WEEK and YEARWEEK have the mode 0, and do not count ISO weeks
	fractionalSeconds bool // EXTRACT returns a DECIMAL, and seconds with their fraction
	numericSums       bool // the SUM of 64-bit integers is numeric

	// Names of result columns.
	shortColumnNames bool // without an alias: its function, its type or ?column?, and not its text
	valuesFromOne    bool // VALUES has column1, column2, …, and not col0, col1, …

	// Sessions.
	serverSettings bool // settings may have dots in their names, and errors list all settings
	// TransactionalSettings makes settings part of a transaction, which any error aborts.
	TransactionalSettings bool
	// Constraints enforces constraints unless SET constraints says otherwise.
	Constraints bool
	// UncheckedKeys lets a cluster accept a key that it cannot enforce, with a warning.
	UncheckedKeys bool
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

		doubleQuotedStrings: true,
		backslash:           backslashEscapes,

		pipesMeanOr: true,
		caretIsXor:  true,

		decimalIsWhole:    true,
		timesPassMidnight: true,

		concatKeepsNull: true,
		weeksFromSunday: true,
	},

	Postgres: {
		name: "postgres",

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
		limitExpressions: true,
		scalarsInFrom:    true,
		ownersAndGrants:  true,
		cursors:          true,

		integerDivision: true,
		jsonOperators:   true,
		nullsAreLargest: true,

		similarHasWildcards: true,

		untypedLiterals:    true,
		decimalLiterals:    true,
		strictCasts:        true,
		arrays:             true,
		catalogTypes:       true,
		charIsOneCharacter: true,

		strictFunctions:   true,
		serverFunctions:   true,
		catalog:           true,
		fractionalSeconds: true,
		numericSums:       true,

		shortColumnNames: true,
		valuesFromOne:    true,

		serverSettings:        true,
		TransactionalSettings: true,
		Constraints:           true,
		UncheckedKeys:         true,
	},
}
