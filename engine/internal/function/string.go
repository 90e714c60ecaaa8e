package function

import (
	"strings"

	"github.com/eau2db/eau2/column"
)

const classString = "string"

var str1 = []column.Type{column.String}

var stringFunctions = []*Func{
	{Name: "LENGTH", Aliases: []string{"CHAR_LENGTH", "CHARACTER_LENGTH", "LEN"}, Class: classString, Usage: "LENGTH(s)", Doc: "the number of characters",
		Overloads: overloads(lengths)},
	{Name: "OCTET_LENGTH", Aliases: []string{"STRLEN"}, Class: classString, OverridableAlias: "STRLEN", Usage: "OCTET_LENGTH(s)", Doc: "the number of bytes",
		Overloads: overloads(loop1(byteCounts))},
	{Name: "BIT_LENGTH", Class: classString, Usage: "BIT_LENGTH(s)", Doc: "the number of bits",
		Overloads: overloads(fn1(func(s string) int64 { return 8 * int64(len(s)) }))},
	{Name: "UPPER", Aliases: []string{"UCASE"}, Class: classString, Usage: "UPPER(s)", Doc: "s in upper case",
		Overloads: overloads(toUpper.overload())},
	{Name: "LOWER", Aliases: []string{"LCASE"}, Class: classString, Usage: "LOWER(s)", Doc: "s in lower case",
		Overloads: overloads(toLower.overload())},
	{Name: "INITCAP", Class: classString, Usage: "INITCAP(s)", Doc: "s with the first letter of each word in upper case, and the others in lower case",
		Overloads: overloads(text1(initcap))},
	{Name: "CONCAT", Class: classString, Usage: "CONCAT(a, ...)", Doc: "the arguments, of any types, one after the other, without NULLs; in the dialect of MySQL, NULL if one is", Overloads: overloads(concat)},
	{Name: "CONCAT_WS", Class: classString, Usage: "CONCAT_WS(separator, a, ...)", Doc: "the arguments that are not NULL, of any types, with the separator between them",
		Overloads: overloads(concatWS)},

	{Name: "SUBSTRING", Aliases: []string{"SUBSTR", "MID"}, Class: classString, Usage: "SUBSTRING(s, from[, len])", Doc: "the characters of s from position from on, counted from 1, or from the end if negative",
		Overloads: overloads(fn2(substring), fn3(func(s string, from, n int64) string { return take(substring(s, from), n) }))},
	{Name: "LEFT", Class: classString, Usage: "LEFT(s, n)", Doc: "the first n characters", Overloads: overloads(fn2(take))},
	{Name: "RIGHT", Class: classString, Usage: "RIGHT(s, n)", Doc: "the last n characters", Overloads: overloads(fn2(takeLast))},
	{Name: "TRIM", Class: classString, Usage: "TRIM(s[, characters]) or TRIM([BOTH] part FROM s)", Doc: "s without spaces, these characters, or this part as a whole, at both ends",
		Overloads: overloads(fn1(func(s string) string { return strings.Trim(s, " ") }), trimCharacters(true, true), trimPart(strings.Trim, true, true))},
	{Name: "LTRIM", Class: classString, Usage: "LTRIM(s[, characters]) or TRIM(LEADING part FROM s)", Doc: "s without spaces, these characters, or this part as a whole, at its start",
		Overloads: overloads(fn1(func(s string) string { return strings.TrimLeft(s, " ") }), trimCharacters(true, false), trimPart(strings.TrimLeft, true, false))},
	{Name: "RTRIM", Class: classString, Usage: "RTRIM(s[, characters]) or TRIM(TRAILING part FROM s)", Doc: "s without spaces, these characters, or this part as a whole, at its end",
		Overloads: overloads(fn1(func(s string) string { return strings.TrimRight(s, " ") }), trimCharacters(false, true), trimPart(strings.TrimRight, false, true))},
	{Name: "SUBSTRING_INDEX", Class: classString, Usage: "SUBSTRING_INDEX(s, separator, n)", Doc: "the part of s before the n-th separator, or after the n-th from the end if negative",
		Overloads: overloads(fn3(substringIndex))},
	{Name: "SPLIT_PART", Class: classString, Usage: "SPLIT_PART(s, separator, n)", Doc: "the n-th part of s between separators, from the end if negative; empty if there is none",
		Overloads: overloads(fn3(splitPart))},
	{Name: "STRING_SPLIT", Aliases: []string{"SPLIT", "STR_SPLIT", "STRING_TO_ARRAY"}, Class: classString, OverridableAlias: "SPLIT", Shape: listOfStrings, Usage: "STRING_SPLIT(s, separator)", Doc: "the parts of s between separators, as a list",
		Overloads: overloads(stringSplit)},
	{Name: "ELT", Class: classString, Usage: "ELT(n, a, ...)", Doc: "the n-th of the strings, NULL if there is none", Overloads: overloads(elt)},

	{Name: "REPLACE", Class: classString, Usage: "REPLACE(s, from, to)", Doc: "s with every from replaced by to", Overloads: overloads(text3(replace))},
	{Name: "INSERT", Class: classString, Usage: "INSERT(s, from, len, t)", Doc: "s with len characters from position from on replaced by t", Overloads: overloads(insert)},
	{Name: "REVERSE", Class: classString, Usage: "REVERSE(s)", Doc: "the characters of s from the last to the first", Overloads: overloads(text1(reverse))},
	{Name: "REPEAT", Class: classString, Usage: "REPEAT(s, n)", Doc: "s n times", Overloads: overloads(text2(repeat))},
	{Name: "SPACE", Class: classString, Usage: "SPACE(n)", Doc: "n spaces",
		Overloads: overloads(text1(func(dst []byte, n int64) ([]byte, error) { return repeat(dst, " ", n) }))},
	{Name: "LPAD", Class: classString, Partial: true, Usage: "LPAD(s, n[, pad])", Doc: "s with pad, or spaces, added at its start up to n characters, or cut to n characters",
		Overloads: overloads(pad(true, 1), pad(true, 0))},
	{Name: "RPAD", Class: classString, Partial: true, Usage: "RPAD(s, n[, pad])", Doc: "s with pad, or spaces, added at its end up to n characters, or cut to n characters",
		Overloads: overloads(pad(false, 1), pad(false, 0))},
	{Name: "UUID", Aliases: []string{"GEN_RANDOM_UUID", "NEWID"}, Class: classString, Usage: "UUID()", Doc: "a random UUID, another one for each row", Varies: PerRow, Overloads: overloads(Overload{Result: column.String, Prepare: uuidKernel})},
	{Name: "VERSION", Class: classString, Usage: "VERSION()", Doc: "the version of eau2", Varies: PerStatement, Overloads: overloads(nullary(Version))},
	{Name: "CURRENT_SCHEMA", Aliases: []string{"CURRENT_DATABASE", "DATABASE", "SCHEMA"}, Class: classString, Usage: "CURRENT_SCHEMA()", Doc: "main: a table t is also main.t",
		Varies: PerStatement, Overloads: overloads(nullary(func() string { return "main" }))},
	{Name: "QUOTE", Class: classString, Usage: "QUOTE(s)", Doc: "s as an SQL literal; the word NULL if s is NULL", Overloads: overloads(quote)},
	{Name: "FORMAT", Class: classString, Usage: "FORMAT(x, digits) or FORMAT(format, a, ...)",
		Doc:       "x with commas between thousands, rounded to digits after the decimal point; or the format with the arguments in place of {}, {0}, {:>8}, {:,.2f} and the like, as in Python",
		Overloads: overloads(text2(formatInt), text2(formatFloat), formatter(parsePlaceholder, compilePlaceholders))},
	{Name: "PRINTF", Class: classString, Usage: "PRINTF(format, a, ...)", Doc: "the format with the arguments in place of %s, %d, %5.2f and the like, as in C",
		Overloads: overloads(formatter(parseDirective, compilePrintf))},

	{Name: "LOCATE", Aliases: []string{"POSITION", "CHARINDEX"}, Class: classString, Usage: "LOCATE(part, s[, from])", Doc: "the first position of part in s, counted in characters from 1; 0 if there is none",
		Overloads: overloads(fn2(func(part, s string) int64 { return locate(part, s, 1) }), fn3(locate))},
	{Name: "INSTR", Aliases: []string{"STRPOS"}, Class: classString, Usage: "INSTR(s, part)", Doc: "the first position of part in s, counted in characters from 1; 0 if there is none",
		Overloads: overloads(fn2(func(s, part string) int64 { return locate(part, s, 1) }))},
	{Name: "STARTS_WITH", Aliases: []string{"STARTSWITH"}, Class: classString, Usage: "STARTS_WITH(s, part)", Doc: "whether s begins with part", Overloads: overloads(loop2(startsWith))},
	{Name: "ENDS_WITH", Aliases: []string{"ENDSWITH"}, Class: classString, Usage: "ENDS_WITH(s, part)", Doc: "whether s ends with part", Overloads: overloads(loop2(endsWith))},
	{Name: "CONTAINS", Class: classString, Usage: "CONTAINS(s, part)", Doc: "whether part is in s", Overloads: overloads(contains)},
	{Name: "STRCMP", Class: classString, Usage: "STRCMP(a, b)", Doc: "-1, 0 or 1, as a is before, the same as or after b by their bytes",
		Overloads: overloads(fn2(func(a, b string) int64 { return int64(strings.Compare(a, b)) }))},
	{Name: "FIELD", Class: classString, Usage: "FIELD(x, a, ...)", Doc: "the position of x among the others, 0 if it is not there",
		Overloads: overloads(field[int64](), field[float64](), field[string]())},
	{Name: "FIND_IN_SET", Class: classString, Usage: "FIND_IN_SET(s, list)", Doc: "the position of s in a list separated by commas, 0 if it is not there",
		Overloads: overloads(fn2(findInSet))},

	{Name: "ASCII", Class: classString, Usage: "ASCII(s)", Doc: "the number of the first byte, 0 for an empty string",
		Overloads: overloads(fn1(func(s string) int64 { return ord(s[:min(1, len(s))]) }))},
	{Name: "ORD", Class: classString, Usage: "ORD(s)", Doc: "the bytes of the first character as one number", Overloads: overloads(fn1(firstOrd))},
	{Name: "CHAR", Class: classString, Usage: "CHAR(n, ...)", Doc: "the characters with these numbers, as ORD returns them", Overloads: overloads(characters(appendBytes))},
	{Name: "UNICODE", Class: classString, Usage: "UNICODE(s)", Doc: "the number of the first character in Unicode, 0 for an empty string", Overloads: overloads(fn1(codePoint))},
	{Name: "CHR", Class: classString, Usage: "CHR(n, ...)", Doc: "the characters with these numbers in Unicode", Overloads: overloads(characters(appendRune))},
	{Name: "HEX", Class: classString, Usage: "HEX(x)", Doc: "the bytes of a string, or an INT, in hexadecimal digits",
		Overloads: overloads(text1(hexInt), text1(hexText))},
	{Name: "UNHEX", Class: classString, Partial: true, Usage: "UNHEX(s)", Doc: "the bytes for hexadecimal digits; NULL if s has other characters", Overloads: overloads(text1(unhex))},
	{Name: "TO_BASE64", Class: classString, Usage: "TO_BASE64(s)", Doc: "the bytes in base 64", Overloads: overloads(text1(toBase64))},
	{Name: "FROM_BASE64", Class: classString, Partial: true, Usage: "FROM_BASE64(s)", Doc: "the bytes for a string in base 64; NULL if it is not in base 64", Overloads: overloads(text1(fromBase64))},
	{Name: "URL_ENCODE", Class: classString, Overridable: true, Usage: "URL_ENCODE(s)", Doc: "s as a part of a URL, with %20 for a space", Overloads: overloads(text1(urlEncode))},
	{Name: "URL_DECODE", Class: classString, Overridable: true, Usage: "URL_DECODE(s)", Doc: "s with the bytes that %20 and the like stand for", Overloads: overloads(text1(urlDecode))},
	{Name: "MD5", Class: classString, Usage: "MD5(s)", Doc: "MD5 digest in hexadecimal digits", Overloads: overloads(text1(md5Hex))},
	{Name: "SHA1", Aliases: []string{"SHA"}, Class: classString, Usage: "SHA1(s)", Doc: "SHA-1 digest in hexadecimal digits", Overloads: overloads(text1(sha1Hex))},
	{Name: "SHA256", Class: classString, Usage: "SHA256(s)", Doc: "SHA-2 digest of 256 bits in hexadecimal digits",
		Overloads: overloads(text1(func(dst []byte, s string) ([]byte, error) { return sha2Hex(dst, s, 256) }))},
	{Name: "SHA2", Class: classString, Partial: true, Usage: "SHA2(s, bits)", Doc: "SHA-2 digest of 224, 256, 384 or 512 bits (0 is 256) in hexadecimal digits", Overloads: overloads(text2(sha2Hex))},
	{Name: "LEVENSHTEIN", Class: classString, Usage: "LEVENSHTEIN(a, b)", Doc: "how many characters must be inserted, removed or replaced to make b from a",
		Overloads: overloads(prepared(func() Overload { return try2(new(editDistance).between) }))},
	{Name: "SOUNDEX", Class: classString, Usage: "SOUNDEX(s)", Doc: "how an English word sounds, as a letter and digits", Overloads: overloads(text1(soundex))},

	{Name: "REGEXP_LIKE", Aliases: []string{"REGEXP_MATCHES"}, Class: classString, Usage: "REGEXP_LIKE(s, pattern[, flags])", Doc: "whether a part of s matches the regular expression (RE2); the flag i ignores case",
		Overloads: overloads(regexpOverload(column.Bool, str1, 1, 2, 0, nil))},
	{Name: "REGEXP_SUBSTR", Class: classString, Usage: "REGEXP_SUBSTR(s, pattern)", Doc: "the first part of s that matches, NULL if there is none",
		Overloads: overloads(regexpOverload(column.String, nil, 0, -1, 1, regexpExtract))},
	{Name: "REGEXP_EXTRACT", Class: classString, Usage: "REGEXP_EXTRACT(s, pattern[, group or names[, flags]])", Doc: "the first part of s that matches, or what a group of the pattern matches there; NULL if there is none. A list of names gives a struct of the groups",
		Overloads: overloads(regexpOverload(column.String, []column.Type{column.Int, column.String}, 2, 3, 1, regexpExtract))},
	{Name: "REGEXP_INSTR", Class: classString, Usage: "REGEXP_INSTR(s, pattern)", Doc: "the first position in s that matches, counted from 1; 0 if there is none",
		Overloads: overloads(regexpOverload(column.Int, nil, 0, -1, 1, regexpInstr))},
	{Name: "REGEXP_REPLACE", Class: classString, Usage: "REGEXP_REPLACE(s, pattern, to[, flags])", Doc: "s with every match replaced; \\1 to \\9 in to are the pattern's groups",
		Overloads: overloads(regexpOverload(column.String, []column.Type{column.String, column.String}, 1, 3, -1, regexpReplace))},
}

// SeesCharacters reports whether f is a string function whose result depends on how its first
// argument is spelled, other than by joining it with others.
func (f *Func) SeesCharacters() bool {
	return (f.Class == classString || strings.HasPrefix(f.Name, "REGEXP_")) && !strings.HasPrefix(f.Name, "CONCAT")
}
