package function

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/match"
	"github.com/eau2db/eau2/internal/sqltext"
	"github.com/eau2db/eau2/internal/types/jsontext"
)

// Package sql binds the calls of these functions, whose arguments or results need its help.
var postgresTexts = []*Func{
	{Name: "POSTGRES FORMAT", Class: classString, Usage: "FORMAT(…)", Overloads: overloads(
		Overload{Args: str1, Variadic: true, AsText: true, NullSafe: true, Result: column.String, Eval: formatSQL})},
	{Name: "QUOTE_IDENT", SentAs: "POSTGRES QUOTE_IDENT", Class: classString, Usage: "QUOTE_IDENT(…)",
		Overloads: allSafe(text1(appendIdent))},
	{Name: "PARSE_IDENT", SentAs: "POSTGRES PARSE_IDENT", Class: classString, Usage: "PARSE_IDENT(…)",
		Overloads: overloads(text1(parseIdent))},
	{Name: "PG_SIZE_PRETTY", SentAs: "POSTGRES PG_SIZE_PRETTY", Class: classString, Usage: "PG_SIZE_PRETTY(…)",
		Overloads: overloads(fn1(sizePretty))},
	{Name: "POSTGRES TRANSLATE", Class: classString, Usage: "TRANSLATE(…)", Overloads: allSafe(translation)},
	{Name: "POSTGRES SUBSTRING", Class: classString, Usage: "SUBSTRING(…)",
		Overloads: overloads(regexpOverload(column.String, nil, 0, -1, 1, firstGroup))},
	{Name: "PG_SLEEP", SentAs: "POSTGRES PG_SLEEP", Class: classString, Usage: "PG_SLEEP(…)", Varies: PerRow,
		HasSideEffects: true,
		Overloads:      overloads(Overload{Args: []column.Type{column.Float}, Result: column.String, Eval: sleep})},
}

func appendIdent(dst []byte, s string) ([]byte, error) { return append(dst, QuoteIdent(s)...), nil }

// postgresFunc returns a function for OfPostgres. Errors and EXPLAIN show its name, which must
// begin with POSTGRES if SQL has another function of that name.
func postgresFunc(name string, os ...Overload) *Func {
	short := strings.TrimPrefix(name, "POSTGRES ")
	return &Func{Name: name, SentAs: "POSTGRES " + short, Class: ClassStrict, Usage: short + "(…)",
		Partial: true, Overloads: os}
}

// OfPostgres returns the hidden function that computes one of PostgreSQL, or nil.
func OfPostgres(name string) *Func { return byName["POSTGRES "+name] }

// keywords has, in order, the words that PostgreSQL 15 does not take as a name everywhere.
var keywords = strings.Fields(`all analyse analyze and any array as asc asymmetric authorization between bigint binary bit boolean both case cast char
	character check coalesce collate collation column concurrently constraint create cross current_catalog current_date current_role current_schema
	current_time current_timestamp current_user dec decimal default deferrable desc distinct do else end except exists extract false fetch float for
	foreign freeze from full grant greatest group grouping having ilike in initially inner inout int integer intersect interval into is isnull join
	lateral leading least left like limit localtime localtimestamp national natural nchar none normalize not notnull null nullif numeric offset on only
	or order out outer overlaps overlay placing position precision primary real references returning right row select session_user setof similar
	smallint some substring symmetric table tablesample then time timestamp to trailing treat trim true union unique user using values varchar variadic
	verbose when where window with xmlattributes xmlconcat xmlelement xmlexists xmlforest xmlnamespaces xmlparse xmlpi xmlroot xmlserialize xmltable`)

// QuoteIdent returns a name in double quotes if PostgreSQL needs them.
func QuoteIdent(s string) string {
	if _, keyword := slices.BinarySearch(keywords, s); !keyword && s != "" && s[0] > '9' && strings.Trim(s, "abcdefghijklmnopqrstuvwxyz_0123456789") == "" {
		return s
	}
	return sqltext.DoubleQuote(s)
}

func quoteLiteral(s string) string {
	if s = "'" + strings.ReplaceAll(s, "'", "''") + "'"; strings.Contains(s, `\`) {
		return "E" + strings.ReplaceAll(s, `\`, `\\`)
	}
	return s
}

var sqlDirective = match.Regexp(`^%(?:([1-9]\d{0,3})\$)?(-?)(\d{0,6})([sIL])`)

// formatSQL is the FORMAT of PostgreSQL: %s is a value, %I a name and %L a literal.
func formatSQL(args []*vector.Vec, out *vector.Vec) error {
	cols := strs(args)
	return eachString(out, func(dst []byte, i int) ([]byte, error) {
		if args[0].IsNull(i) {
			out.SetNull(i)
			return dst, nil
		}
		for format, arg := cols[0][i], 0; len(dst) <= vector.MaxString; {
			at := strings.IndexByte(format, '%')
			if at < 0 {
				return append(dst, format...), nil
			}
			dst, format = append(dst, format[:at]...), format[at:]
			if strings.HasPrefix(format, "%%") {
				dst, format = append(dst, '%'), format[2:]
				continue
			}
			m := sqlDirective().FindStringSubmatch(format[:min(len(format), 16)])
			if m == nil {
				return nil, errors.New("the directives are %s, %I, %L and %%")
			}
			arg++
			if m[1] != "" {
				arg, _ = strconv.Atoi(m[1])
			}
			s := ""
			switch null := arg < len(args) && args[arg].IsNull(i); {
			case arg >= len(args), null && m[4] == "I":
				return nil, fmt.Errorf("there is no value for %s", m[0])
			case null && m[4] == "L":
				s = "NULL"
			case m[4] == "L":
				s = quoteLiteral(cols[arg][i])
			case m[4] == "I":
				s = QuoteIdent(cols[arg][i])
			case !null:
				s = cols[arg][i]
			}
			dst, format = fmt.Appendf(dst, "%"+m[2]+strings.TrimLeft(m[3], "0")+"s", s), format[len(m[0]):]
		}
		return nil, vector.ErrTooLong
	})
}

var identPart = match.Regexp(`^\s*(?:"((?:[^"]|"")+)"|([A-Za-z_[:^ascii:]][\w$[:^ascii:]]*))\s*(\.|$)`)

// parseIdent appends the list of the names in s, which has dots between them.
func parseIdent(dst []byte, s string) ([]byte, error) {
	for rest, before := s, "["; ; before = "," {
		m := identPart().FindStringSubmatch(rest)
		if m == nil {
			return nil, fmt.Errorf("%.100q is not a name", s)
		}
		dst = jsontext.AppendString(append(dst, before...), strings.ReplaceAll(m[1], `""`, `"`)+strings.Map(lowerASCII, m[2]))
		rest = rest[len(m[0]):]
		if m[3] == "" {
			return append(dst, ']'), nil
		}
	}
}

func lowerASCII(r rune) rune {
	if 'A' <= r && r <= 'Z' {
		return r | 0x20
	}
	return r
}

// sizePretty returns a number of bytes in the first unit in which it rounds to less than 10,240.
func sizePretty(n float64) string {
	if -10240 < n && n < 10240 {
		return fmt.Sprint(n, " bytes")
	}
	if math.Abs(n) >= 512<<63 { // the number of half kilobytes would overflow an INT
		return fmt.Sprintf("%.0f PB", math.Round(n/(1<<50)))
	}
	halves, unit := int64(n/512), 0
	for ; unit < 4 && max(halves, -halves) >= 2*10240-1; unit++ {
		halves /= 1024
	}
	return fmt.Sprintf("%d %cB", halves/2+halves%2, "kMGTP"[unit])
}

// firstGroup finds what the first group of a pattern matches, or the pattern if it has no group.
func firstGroup(out *vector.Vec, i int, e *match.Expression, s string, at []int, args []*vector.Vec) error {
	if len(at) > 0 && e.Groups() > 0 {
		at = at[2:]
	}
	return regexpExtract(out, i, e, s, at, args)
}

// sleepStep is the time after which sleep checks whether its statement has ended.
const sleepStep = 20 * time.Millisecond

// sleep waits for a number of seconds in each row, or until the statement is stopped.
func sleep(args []*vector.Vec, out *vector.Vec) error {
	return eachString(out, func(dst []byte, i int) (_ []byte, err error) {
		for start := time.Now(); err == nil && time.Since(start).Seconds() < args[0].Float[i]; err = out.Stop() {
			if out.Stop == nil {
				return nil, errors.New("it cannot wait here")
			}
			out.Pause()
			left := args[0].Float[i] - time.Since(start).Seconds()
			time.Sleep(time.Duration(min(left, sleepStep.Seconds()) * float64(time.Second)))
		}
		return dst, err
	})
}
