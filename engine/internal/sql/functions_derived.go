package sql

import (
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/pg/pgcatalog"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
)

// addAll adds the functions that the binder writes with others, and the syntax that SHOW FUNCTIONS
// lists. All dialects have them.
func (d *definer) addAll() {
	d.addNumeric()
	d.addString()
	d.addConditional()
	d.addConversion()
	d.addDate()
	d.addJSON()
	d.addList()
	d.addStruct()
	d.addAggregate()
	d.addSystem()
	d.addEncodings()
	d.addHashes()
	d.addIntervals()
	d.addJSONB()
	d.addOperator()
}

func (d *definer) addNumeric() {
	d.class = "numeric"
	d.sql("ADD(a, b)", "a + b", "a + b")
	d.sql("SUBTRACT(a, b)", "a - b", "a - b")
	d.sql("MULTIPLY(a, b)", "a * b", "a * b")
	d.sql("FDIV(a, b)", "a / b, rounded down", "FLOOR(a / b)")
	d.sql("FMOD(a, b)", "the remainder of FDIV, which has the sign of b", "a - b * FLOOR(a / b)")
	d.sql("EVEN(x)", "x rounded away from zero to an even number", "SIGN(x) * CEIL(ABS(x) / 2) * 2e0")
	d.add("SETSEED(x)", "NULL; RAND() then gives this session the sequence of x, a number from -1 to 1",
		inSession((*binder).setSeed))
}

func (d *definer) addString() {
	d.class = "string"
	d.synonym("BASE64(s)", "TO_BASE64")
	d.synonym("BTRIM(s[, characters])", "TRIM")
	d.add("EDITDIST3(a, b)", "LEVENSHTEIN that counts bytes", sameIn(syntax.DuckDB, "LEVENSHTEIN"))
	d.synonym("FORMATREADABLESIZE(n)", "FORMAT_BYTES")
	d.add("FROM_HEX(s)", "UNHEX, as a BLOB", sameIn(syntax.DuckDB, "UNHEX"))
	d.sql("HOST(address)", "an IP address without its prefix length", "SPLIT_PART(address, '/', 1)")
	d.synonym("MISMATCHES(a, b)", "HAMMING")
	d.add("OVERLAY(s PLACING t FROM i [FOR n])", "s with t in place of n characters, or of as many as t has",
		byFormulas([]sqlFormula{
			{"OVERLAY(s, t, i)", "LEFT(s, i - 1) || t || SUBSTRING(s, GREATEST(i + LENGTH(t), 1))", nil},
			{"OVERLAY(s, t, i, n)", "LEFT(s, i - 1) || t || SUBSTRING(s, GREATEST(i + IF(n < 0, LENGTH(t), n), 1))",
				nil},
		}))
	d.sql("PARSE_FORMATTED_BYTES(s)", "the bytes in a size such as 1.5 MiB; an error if s is none",
		orRefusal("`DUCKDB TRY_PARSE_FORMATTED_BYTES`(s)", "s || ' is not a size such as 1.5 MiB'"))
	d.sql("TRY_PARSE_FORMATTED_BYTES(s)", "PARSE_FORMATTED_BYTES with NULL in place of the error",
		"`DUCKDB TRY_PARSE_FORMATTED_BYTES`(s)")
	d.sql("PARSE_IDENT(s)", "the names in a qualified name of SQL, as a list", "`POSTGRES PARSE_IDENT`(s)::STRING[]")
	d.add("PARSE_PATH(path[, separator])", "the names in a path, as a list", byFormulas([]sqlFormula{
		{"PARSE_PATH(path)", "`DUCKDB PARSE_PATH`(path, '')::STRING[]", nil},
		{"PARSE_PATH(path, separator)", "`DUCKDB PARSE_PATH`(path, COALESCE(separator, ''))::STRING[]", nil},
	}))
	d.add("PATH_JOIN(path, …)", "the paths as one, in its shortest form", byCode((*binder).joinedPaths))
	d.add("PG_SIZE_PRETTY(bytes)", "a size in bytes, kB, MB, GB, TB or PB", byCode((*binder).postgresFunction))
	d.synonym("PREFIX(s, part)", "STARTS_WITH")
	d.synonym("SUFFIX(s, part)", "ENDS_WITH")
	d.add("QUOTE_IDENT(s)", "a name, in double quotes if PostgreSQL needs them", byCode((*binder).postgresFunction))
	d.add("QUOTE_LITERAL(x)", "a value as a string literal of SQL",
		ofText("NULLIF(`POSTGRES FORMAT`('%L', a), 'NULL')"))
	d.add("QUOTE_NULLABLE(x)", "QUOTE_LITERAL, but the word NULL for NULL", ofText("`POSTGRES FORMAT`('%L', a)"))
	d.add("REGEXP_MATCH(s, pattern[, flags])", "the groups of the first match of a pattern of PostgreSQL, as a list",
		byFormulas([]sqlFormula{
			{"REGEXP_MATCH(s, p)", "REGEXP_MATCH(s, p, '')", nil},
			{"REGEXP_MATCH(s, p, f)", "`STRICT FIRST MATCH`(s, `STRICT PATTERN`(p, f))::STRING[]", nil},
		}))
	d.sql("REGEXP_COUNT(s, pattern)", "the number of matches of a pattern of PostgreSQL",
		"LEN(`STRICT MATCHES`(s, `STRICT PATTERN`(pattern, ''), TRUE)::STRING[][])")
	d.sql("STRING_TO_TABLE(a, b)", "a row for each part of a between the separators b", "UNNEST("+serverSplit+")")
	d.add("REGEXP_SPLIT_TO_TABLE(s, pattern[, flags])", "a row for each part of s between the matches",
		byFormulas([]sqlFormula{
			{"REGEXP_SPLIT_TO_TABLE(s, p)", "UNNEST(" + orWhole("REGEXP_SPLIT_TO_ARRAY(s, p)") + ")", nil},
			{"REGEXP_SPLIT_TO_TABLE(s, p, f)", "UNNEST(REGEXP_SPLIT_TO_ARRAY(s, `STRICT PATTERN`(p, f)))", nil},
		}))
	d.add("TO_HEX(x)", "HEX; in lower case in the dialect postgres", sameIn(syntax.DuckDB, "HEX"))
	d.synonym("UUIDV4()", "UUID")
	d.sql("UUID_GENERATE_V4()", "a random value of the type UUID", "UUID()::UUID")
}

func (d *definer) addConditional() {
	d.class = "conditional"
	d.sql("CONSTANT_OR_NULL(c, x)", "c, or NULL if x is NULL", "IF(x IS NULL, NULL, c)")
	d.add("DECODE(x, value, result, …[, otherwise]) or DECODE(blob) or DECODE(s, format)",
		"the result after the first value that x is, even NULL; the text in a BLOB; the inverse of ENCODE",
		byCode((*binder).decodeCall))
	d.add("NUM_NULLS(a, …)", "how many arguments are NULL", countingNulls(false))
	d.add("NUM_NONNULLS(a, …)", "how many arguments are not NULL", countingNulls(true))
	d.add("INVOKE(lambda, a, …)", "the value of a lambda for these arguments", byCode((*binder).invoke))
	d.add("SWITCH(x, map[, otherwise])", "the value that a map has for x", byFormulas([]sqlFormula{
		{"SWITCH(x, cases)", "MAP_EXTRACT(cases, x)[1]", nil},
		{"SWITCH(x, cases, other)", "IF(MAP_CONTAINS(cases, x), MAP_EXTRACT(cases, x)[1], other)", nil},
	}))
	d.add("TRY(x)", "x, or NULL where a cast, STRPTIME or a division in it fails; other errors remain",
		byCode((*binder).try))
	d.syntax("CASE", "CASE WHEN c THEN a … [ELSE b] END, CASE x WHEN v THEN a … END",
		"the result of the first condition that is true")
	d.add("ERROR(message)", "fails with this message, unless it is NULL; in CASE, IF and COALESCE, it fits any type",
		byCode((*binder).raise))
}

func (d *definer) addConversion() {
	d.class = "conversion"
	d.add("ENUM_CODE(x)", "the position of a value in its enum type, from 0", ofEnum(1, "LIST_POSITION(a, b) - 1"))
	d.add("ENUM_FIRST(x)", "the first label of the enum type of x", ofEnum(1, "a[1]"))
	d.add("ENUM_LAST(x)", "the last label of the enum type of x", ofEnum(1, "a[-1]"))
	d.add("ENUM_RANGE(x)", "all labels of the enum type of x", ofEnum(1, "a"))
	d.add("ENUM_RANGE_BOUNDARY(a, b)", "the labels from a to b; NULL stands for the first or the last",
		ofEnum(2, "a[COALESCE(LIST_POSITION(a, b), 1) : COALESCE(LIST_POSITION(a, c), -1)]"))
	d.add("TO_NUMBER(s, format)", "the number that s has in a format of TO_CHAR", byCode((*binder).toNumber))
	d.sql("BPCHAR(x)", "x as text", "x::STRING")
	d.add("PG_TYPEOF(x)", "the name that PostgreSQL has for the type of x", byCode((*binder).postgresTypeOf))
	d.syntax("CAST", "CAST(x AS type), CONVERT(x, type), x::type",
		"x as a value of the type; NULL, with a warning, where a string is not one")
	d.add("GETVARIABLE(name)", "the value that SET VARIABLE has given to a name, or NULL", byCode((*binder).variable))
	d.syntax("TRY_CAST", "TRY_CAST(x AS type)", "the same as CAST, without the warning")
	d.add("TYPEOF(x)", "the name of the type of x in the current dialect", byForm(typeForm))
}

func (d *definer) addDate() {
	d.class = "date"
	d.synonym("CLOCK_TIMESTAMP()", "NOW")
	d.synonym("GET_CURRENT_TIMESTAMP()", "NOW")
	d.synonym("STATEMENT_TIMESTAMP()", "NOW")
	d.synonym("TRANSACTION_TIMESTAMP()", "NOW")
	d.add("DATESUB(unit, a, b)", "the number of whole units from a to b", byFormulas([]sqlFormula{
		{"DATESUB(unit, a, b)", "`STRICT WHOLE MONTHS`(unit, TIMESTAMP(a), TIMESTAMP(b))", inMonths},
		{"DATESUB(unit, a, b)", "TIMESTAMPDIFF((unit), a, b)", nil},
	}))
	d.add("DATETRUNC(unit, date)", "DATE_TRUNC, as a timestamp", sameIn(syntax.DuckDB, "DATE_TRUNC"))
	const ofParts = "MAKE_TIMESTAMP(y, m, d, h, mi, s)"
	d.add("MAKE_TIMESTAMPTZ(year, month, day, hour, minute, second[, zone])",
		"the instant of a local time in a zone, or in that of the session", byFormulas([]sqlFormula{
			{"MAKE_TIMESTAMPTZ(y, m, d, h, mi, s)", ofParts + "::TIMESTAMPTZ", nil},
			{"MAKE_TIMESTAMPTZ(y, m, d, h, mi, s, z)",
				"(CONVERT_TZ(" + ofParts + ", z, 'UTC') AT TIME ZONE 'UTC')::TIMESTAMPTZ", nil},
		}))
	d.sql("MAKE_TIMESTAMP_MS(n)", "the time n milliseconds after the start of 1970", "EPOCH_MS(n)")
	d.sql("NANOSECOND(t)", "the seconds of a time with their fraction, in nanoseconds",
		"SECOND(t) * 1000000000 + MICROSECOND(t) * 1000")
	d.sql("TO_QUARTERS(n)", "an interval of n quarters", "TO_MONTHS(3 * n)")
	d.sql("TO_DECADES(n)", "an interval of n decades", "TO_YEARS(10 * n)")
	d.sql("TO_CENTURIES(n)", "an interval of n centuries", "TO_YEARS(100 * n)")
	d.sql("TO_MILLENNIA(n)", "an interval of n millennia", "TO_YEARS(1000 * n)")
	d.add("DATE_PART(unit, date)", "the part of a date that EXTRACT returns; WEEK is the ISO week",
		byForm(datePartForm), "DATEPART")
	d.add("EXTRACT(unit FROM date)", "the YEAR, MONTH, DAY, HOUR, DOW (0 for Sunday), EPOCH, … of a date",
		byForm(extractForm))
	d.syntax("INTERVAL", "INTERVAL n unit, INTERVAL '1 day 02:30'",
		"an amount of time, to calculate with and to add to dates")
}

func (d *definer) addJSON() {
	d.class = "json"
	d.add("ARRAY_TO_JSON(list)", "TO_JSON, but NULL for NULL", sameIn(syntax.Postgres, "TO_JSON"))
	d.add("ROW_TO_JSON(row)", "TO_JSON, but NULL for NULL", sameIn(syntax.Postgres, "TO_JSON"))
	d.add("TO_JSONB(x)", "TO_JSON, but NULL for NULL", sameIn(syntax.Postgres, "TO_JSON"))
	d.add("JSON_ARRAY(a, …)", "an array of the values", byCode(jsonForm), "JSON_BUILD_ARRAY")
	d.add("JSON_OBJECT(name, value, …)", "an object with these members", byCode(jsonForm), "JSON_BUILD_OBJECT")
	d.sql("JSON_ARRAY_ELEMENTS(j)", "a row for each element, as JSON", "COALESCE(UNNEST(j::JSON[]), 'null'::JSON)")
	d.sql("JSON_ARRAY_ELEMENTS_TEXT(j)", "a row for each element, as text", "UNNEST(j::JSON[]) ->> '$'")
	d.add("JSON_EXTRACT_PATH(j, step, …)", "the part that names and indexes lead to, as JSON",
		byCode((*binder).extractPath))
	d.add("JSON_EXTRACT_PATH_TEXT(j, step, …)", "JSON_EXTRACT_PATH, as text", byCode((*binder).extractPath))
	d.sql("JSON_OBJECT_KEYS(j)", "a row for each name of an object", "UNNEST(JSON_KEYS(j))")
	d.sql("JSON_TYPEOF(j)", "object, array, string, number, boolean or null",
		"IF(JSON_TYPE(j) IN ('INTEGER', 'DOUBLE'), 'number', LOWER(JSON_TYPE(j)))")
	d.add("JSONB_CONCAT(j, k)", "two objects as one, in which k wins; otherwise an array of the elements of both",
		byCode((*binder).jsonbCall))
	d.add("JSONB_CONTAINS(j, part)", "whether j has all members and elements of the part, at the same depth",
		byCode((*binder).jsonbCall))
	d.add("JSONB_CONTAINED(part, j)", "JSONB_CONTAINS(j, part)", byCode((*binder).jsonbCall))
	d.add("JSONB_EXISTS(j, name)", "whether j has the name, as a member or as a string in its array",
		byCode((*binder).jsonbCall))
	d.add("JSONB_EXISTS_ALL(j, names)", "whether j has all names of a list", byCode((*binder).jsonbCall))
	d.add("JSONB_EXISTS_ANY(j, names)", "whether j has one of the names of a list", byCode((*binder).jsonbCall))
	d.synonym("JSONB_ARRAY_ELEMENTS(j)", "JSON_ARRAY_ELEMENTS")
	d.synonym("JSONB_ARRAY_ELEMENTS_TEXT(j)", "JSON_ARRAY_ELEMENTS_TEXT")
	d.synonym("JSONB_ARRAY_LENGTH(j)", "JSON_ARRAY_LENGTH")
	d.synonym("JSONB_BUILD_ARRAY(a, …)", "JSON_BUILD_ARRAY")
	d.synonym("JSONB_BUILD_OBJECT(name, value, …)", "JSON_BUILD_OBJECT")
	d.add("JSONB_EXTRACT_PATH(j, step, …)", "JSON_EXTRACT_PATH, as PostgreSQL has it", byCode((*binder).extractPath))
	d.add("JSONB_EXTRACT_PATH_TEXT(j, step, …)", "JSONB_EXTRACT_PATH, as text", byCode((*binder).extractPath))
	d.synonym("JSONB_OBJECT_KEYS(j)", "JSON_OBJECT_KEYS")
	d.synonym("JSONB_PRETTY(j)", "JSON_PRETTY")
	d.synonym("JSONB_TYPEOF(j)", "JSON_TYPEOF")
	d.add(`FROM_JSON(json, '{"a": "INT", "b": ["DATE"]}')`, "json as a value of this structure",
		withArgs(2, 2, (*binder).fromJSON), "JSON_TRANSFORM")
}

func (d *definer) addList() {
	d.class = "list"
	d.add("AGGREGATE(list, 'name')", "LIST_AGGREGATE, as the dialect duckdb has it",
		sameIn(syntax.DuckDB, "LIST_AGGREGATE"))
	d.add("ARRAY_CROSS_PRODUCT(a, b)", "the cross product of two vectors of three numbers", byFormulas([]sqlFormula{
		{"ARRAY_CROSS_PRODUCT(a, b)",
			"IF(`STRICT REFUSAL`(LEN(a) <> 3 OR LEN(b) <> 3, 'a vector needs three elements') IS NULL, NULL, " +
				"[a[2] * b[3] - a[3] * b[2], a[3] * b[1] - a[1] * b[3], a[1] * b[2] - a[2] * b[1]])", ofLists},
	}))
	d.sql("ARRAY_LOWER(l, dimension)", "1 for the dimension 1; NULL if the list is empty",
		"IF(dimension = 1 AND CARDINALITY(l) > 0, 1, NULL)")
	d.sql("ARRAY_UPPER(l, dimension)", "the length for the dimension 1; NULL if the list is empty",
		"IF(dimension = 1, NULLIF(CARDINALITY(l), 0), NULL)")
	d.add("LIST_GRADE_UP(l[, 'DESC'[, 'NULLS FIRST']])",
		"the positions of the elements in the order of LIST_SORT; equal ones keep theirs", byFormulas([]sqlFormula{
			{"LIST_GRADE_UP(l)", "LIST_GRADE_UP(l, 'ASC')", nil},
			{"LIST_GRADE_UP(l, o)", "LIST_GRADE_UP(l, o, 'NULLS LAST')", nil},
			{"LIST_GRADE_UP(l, o, n)", "LIST_TRANSFORM(LIST_SORT(LIST_TRANSFORM(l, lambda x, i: {" +
				"later: (x IS NULL) = ((UPPER(o) = 'DESC') = (UPPER(n) = 'NULLS FIRST')), " +
				"element: x, place: IF(UPPER(o) = 'DESC', -i, i)}), o, n), lambda e: ABS(e.place))", nil},
		}))
	d.synonym("ARRAY_GRADE_UP(l, …)", "LIST_GRADE_UP")
	d.synonym("GRADE_UP(l, …)", "LIST_GRADE_UP")
	d.sql("ARRAY_POP_BACK(l)", "the list without its last element", "l[1 : LEN(l) - 1]")
	d.sql("ARRAY_POP_FRONT(l)", "the list without its first element", "l[2 : LEN(l)]")
	d.sql("ARRAY_PUSH_FRONT(l, x)", "the list with x before its first element", "LIST_PREPEND(x, l)")
	d.sql("ARRAY_REMOVE(l, v)", "the list without the elements that are v, which may be NULL",
		"LIST_FILTER(l, lambda x: x IS DISTINCT FROM v)")
	d.sql("ARRAY_REPLACE(l, v, w)", "the list with w for the elements that are v, which may be NULL",
		"LIST_TRANSFORM(l, lambda x: IF(x IS DISTINCT FROM v, x, w))")
	d.sql("ARRAY_POSITIONS(l, v)", "the positions of the elements that are v, which may be NULL",
		"ARRAY_REMOVE(LIST_TRANSFORM(l, lambda x, i: IF(x IS DISTINCT FROM v, NULL, i)), NULL)")
	d.add("EQUI_WIDTH_BINS(lo, hi, n, nice)", "the upper bounds of n bins of one width; round ones if nice is true",
		byFormulas([]sqlFormula{
			{"EQUI_WIDTH_BINS(lo, hi, n, nice)", "`STRICT EQUAL BINS`(lo, hi, n, nice)::INT[]", ofInts},
			{"EQUI_WIDTH_BINS(lo, hi, n, nice)", "`STRICT EQUAL BINS`(lo::FLOAT, hi::FLOAT, n, nice)::FLOAT[]",
				ofNumber},
		}))
	d.add("IS_HISTOGRAM_OTHER_BIN(key)", "whether this key of a histogram stands for the values in no bin",
		byCode((*binder).isOtherBin))
	d.sql("LIST_ENTROPY(l)", "the ENTROPY of the elements", "IF(LIST_COUNT(l) = 0, 0, LIST_AGGREGATE(l, 'entropy'))")
	d.sql("LIST_NEGATIVE_INNER_PRODUCT(a, b)", "LIST_DOT_PRODUCT with the other sign", "-LIST_DOT_PRODUCT(a, b)")
	d.synonym("LIST_PACK(a, …)", "LIST_VALUE")
	d.sql("LIST_SEM(l)", "the SEM of the elements", "LIST_AGGREGATE(l, 'stddev_pop') / SQRT(LIST_COUNT(l))")
	d.sql("MAP_CONTAINS_ENTRY(m, k, x)", "whether a map has the value x for the key k",
		"LIST_CONTAINS(MAP_EXTRACT(m, k), x)")
	d.sql("MAP_CONTAINS_VALUE(m, x)", "whether x is a value of a map", "LIST_CONTAINS(MAP_VALUES(m), x)")
	d.sql("MAP_EXTRACT_VALUE(m, k)", "the value of a map for a key, or NULL", "MAP_EXTRACT(m, k)[1]")
	d.add("UNNEST(list)", "a row for each element", byCode((*binder).unnestCall))
	d.add("GENERATE_SUBSCRIPTS(list, 1)", "a row for the position of each element", byCode((*binder).unnestCall))
	d.add("ARRAY_LENGTH(list)", "the number of elements of a list, as LEN, or of the entries of a map",
		withArgs(1, 2, (*binder).cardinality), "CARDINALITY")
	d.add("LIST_EXTRACT(list, i)", "list[i]: an element, from 1 or from the end", withArgs(2, 2, (*binder).indexCall),
		"ARRAY_EXTRACT", "LIST_ELEMENT")
	d.add("LIST_SLICE(list, from, to[, step])", "list[from:to:step]", withArgs(3, 4, (*binder).sliceCall),
		"ARRAY_SLICE")
	d.add("LIST_VALUE(a, …)", "[a, …]", withArgs(0, maxSize, (*binder).listValue), "ARRAY_VALUE")
	for _, name := range []string{"APPROX_COUNT_DISTINCT", "BIT_AND", "BIT_OR", "BIT_XOR", "HISTOGRAM", "KURTOSIS",
		"SKEWNESS", "STDDEV_POP", "VAR_POP", "VAR_SAMP"} {
		d.sql("LIST_"+name+"(l)", "the "+name+" of the elements", "LIST_AGGREGATE(l, '"+name+"')")
	}
	d.add("LIST_MAD(l)", "the MAD of the elements", withArgs(1, 1, (*binder).listMad))
}

func (d *definer) addStruct() {
	d.class = "struct"
	d.add("STRUCT_CONCAT(struct, …)", "a struct with the members of all", byCode((*binder).structConcat))
	d.add("STRUCT_CONTAINS(struct, x)", "whether a member is x", byCode((*binder).inStruct))
	d.synonym("STRUCT_HAS(struct, x)", "STRUCT_CONTAINS")
	d.add("STRUCT_POSITION(struct, x)", "the position of the first member that is x, or NULL",
		byCode((*binder).inStruct))
	d.synonym("STRUCT_INDEXOF(struct, x)", "STRUCT_POSITION")
	d.sql("STRUCT_KEYS(s)", "the names of the members, as a list", "JSON_KEYS(s)")
	d.add("STRUCT_VALUES(struct)", "the members as a ROW", byCode((*binder).structValues))
	d.add("ROW(a, …)", "a struct of v1, v2, …, which a CAST converts by position",
		withArgs(1, maxSize, (*binder).rowCall))
	d.add("STRUCT_EXTRACT(struct, 'name')", "struct.name", withArgs(2, 2, (*binder).indexCall))
	d.add("STRUCT_INSERT(struct, name := value, …)", "the struct with further members",
		withArgs(1, maxSize, (*binder).packed))
	d.add("STRUCT_PACK(name := value, …)", "{name: value, …}", withArgs(1, maxSize, (*binder).packed))
	d.add("STRUCT_UPDATE(struct, name := value, …)",
		"the struct with other values for these members, which are added if it lacks them",
		withArgs(2, maxSize, (*binder).structUpdate))
}

func (d *definer) addAggregate() {
	d.class = "aggregate"
	d.add("ARBITRARY(x)", "FIRST, but it respects NULLs", sameAs("FIRST"))
	d.sql("ARG_MAX_NULL(x, y)", "ARG_MAX, but x may be NULL", "ARG_MAX(x, y RESPECT NULLS)")
	d.sql("ARG_MIN_NULL(x, y)", "ARG_MIN, but x may be NULL", "ARG_MIN(x, y RESPECT NULLS)")
	d.add("COUNT_STAR()", "COUNT(*)", sameAs("COUNT"))
	d.synonym("FAVG(x)", "AVG")
	d.synonym("FSUM(x)", "SUM")
	d.synonym("KAHAN_SUM(x)", "SUM")
	d.synonym("SUMKAHAN(x)", "SUM")
	d.add("GROUPING(key, …)", "a bit for each key, which is 1 if the grouping set of the row lacks it",
		byForm(groupingForm))
	d.synonym("GROUPING_ID(key, …)", "GROUPING")
	d.add("HISTOGRAM_EXACT(x, values)", "how often each value of a list comes, and how often others do, as a map",
		byCode((*binder).binnedHistogram))
	d.synonym("JSON_OBJECT_AGG(name, x)", "JSON_GROUP_OBJECT")
	d.synonym("JSONB_AGG(x)", "JSON_AGG")
	d.synonym("JSONB_OBJECT_AGG(name, x)", "JSON_GROUP_OBJECT")
	d.synonym("RESERVOIR_QUANTILE(x, p)", "QUANTILE_DISC")
	d.sql("SEM(x)", "standard error of the mean: STDDEV_POP over the root of COUNT", "STDDEV_POP(x) / SQRT(COUNT(x))")
	d.syntax("FILTER", "SUM(x) FILTER (WHERE condition)",
		"what an aggregate returns for the rows where the condition is true")
}

func (d *definer) addSystem() {
	d.class = "system"
	d.add("NEXTVAL(sequence)", "the next value of a sequence", byCode((*binder).sequenceCall))
	d.add("CURRVAL(sequence)", "the last value that NEXTVAL has given to this session", byCode((*binder).sequenceCall))
	d.add("SETVAL(sequence, value[, called])", "the value, which becomes the last one, or the next if called is false",
		byCode((*binder).sequenceCall))
	d.add("CURRENT_SETTING(name[, missing_ok])", "the value of a setting", inSession((*binder).sessionCall))
	d.add("SET_CONFIG(name, value, is_local)", "the value, which the setting then has",
		inSession((*binder).sessionCall))
	d.add("PG_BACKEND_PID()", "the number of a connection by PostgreSQL's protocol, or 0",
		inSession((*binder).sessionCall))
	d.add("PG_SLEEP(seconds)", "an empty string, after waiting", byCode((*binder).postgresFunction))
	d.sql("OIDVECTORTYPES(oids)", "the names of some types, with commas between them",
		"ARRAY_TO_STRING(LIST_TRANSFORM(oids, lambda x: FORMAT_TYPE(x, NULL)), ', ')")
	d.synonym("USER()", "CURRENT_USER")
	d.add("_PG_EXPANDARRAY(list)", "a row for each element x, with its position n", byCode((*binder).expandArray))
	for _, name := range pgcatalog.AliasConversions() {
		d.add(name+"(name)", "the name if there is such an object, and else NULL", inSession((*binder).toAlias))
	}
	ofCatalog := inSession((*binder).catalogCall)
	for usage, doc := range pgcatalog.Functions() {
		if function.BuiltIn(nameIn(usage)) == nil { // else it is a variant of the rule Catalog
			d.add(usage, doc, ofCatalog)
		}
	}
}

func (d *definer) addOperator() {
	d.class = "operator"
	d.syntax("AND", "a AND b, a && b", "whether both conditions are true")
	d.syntax("BETWEEN", "x [NOT] BETWEEN a AND b", "whether x lies from a to b, both included")
	d.syntax("EXISTS", "[NOT] EXISTS (SELECT …)", "whether the subquery has rows")
	d.syntax("IN", "x [NOT] IN (a, …), x IN (SELECT …)", "whether x is one of the values")
	d.syntax("IS", "x IS [NOT] NULL, TRUE or FALSE", "whether x is that; never NULL itself")
	d.syntax("NOT", "NOT a, !a", "whether the condition is false")
	d.syntax("ILIKE", "s [NOT] ILIKE pattern", "LIKE that ignores upper and lower case")
	d.syntax("OVERLAPS", "(start, end) OVERLAPS (start, end)",
		"whether two periods, without their ends, share a time; an end may be an interval")
	d.syntax("OR", "a OR b", "whether one of the conditions is true")
	d.syntax("||", "a || b", "a and b as one string or list; NULL if one of them is")
	d.syntax("SIMILAR TO", "s [NOT] SIMILAR TO pattern",
		"whether all of s matches the regular expression; in the dialect postgres, with % and _ as in LIKE, and ESCAPE")
}
