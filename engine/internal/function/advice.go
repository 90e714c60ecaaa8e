package function

import (
	"slices"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/types/times"
)

// The functions in this file suggest what to write instead of a conversion that failed. x is how to
// write the column or constant, and s one of its values.
//
// No advice may give a wrong answer for other values of the column: what it cannot read must become
// NULL, with a warning of its own.

// NumberAsDateHint is the advice for a number in the place of a date.
const NumberAsDateHint = "STRPTIME(CAST(x AS STRING), '%Y%m%d') reads a number such as 20240115 as a date, and TO_TIMESTAMP(x) one that counts seconds"

// CastAdvice returns the advice for a string that is not a valid value of type t.
func CastAdvice(x, s string, t column.Type) string {
	silent := "TRY_CAST gives NULL without a warning"
	switch _, plain := ParseFloat(strings.TrimSpace(s)); {
	case t == column.Bool:
		return "compare " + x + " with the strings that mean true; " + silent
	case plain && t == column.Int:
		return "it is beyond INT, and CAST(" + x + " AS LONG_DIGITS) keeps all digits; " + silent
	case looksLikeAmount(s):
		return amountAdvice(x, s) + "; " + silent
	}
	return excludeAdvice(x, s) + "; " + silent
}

// Advice returns the advice for an argument for which f returned NULL.
func (f *Func) Advice(x string, v column.Value) string {
	switch {
	case f == SameID:
		return "they share a column with numbers; CAST all of them to STRING to keep ids and codes apart"
	case f == ToUUID:
		return "a UUID has 32 hexadecimal digits; TRY_CAST gives NULL without a warning"
	case f.Class == classDecimal:
		return decimalAdvice
	case v.Type != column.String:
	case f.Class == ClassList:
		return "it is not the list or map that the function needs, or an element has another type; TRY_CAST(" +
			x + " AS type[]) makes such parts NULL without a warning"
	case f.Class == classInterval && !isInterval(v.Str):
		return "write numbers with units, such as '90 minutes'; TRY_CAST gives NULL without a warning"
	case f.Class == classJSON:
		return "it is not valid JSON, and WHERE JSON_VALID(" + x + ") leaves such rows out"
	case f.Name == "PARSE_NUMBER":
		return excludeAdvice(x, v.Str) + "; TRY_PARSE_NUMBER gives NULL without a warning"
	case f.Time.format != nil:
		return "it does not fit the format; COALESCE(TRY_STRPTIME(" + x + ", format), STRPTIME(" + x + ", other)) tries two"
	case f.Class == classDate && isInterval(v.Str) && strings.ContainsAny(v.Str, ": ") && !IsTime(v.Str):
		return "it is an interval or a time of day, which the function does not take"
	case f.Time.readsClock && !strings.ContainsAny(v.Str, "0123456789") && x[0] != '\'':
		return excludeAdvice(x, v.Str) + ", and TRY_CAST(" + x + " AS TIME) all that have no time"
	case f.Class == classDate && !IsTime(v.Str):
		return timeAdvice(x, v.Str)
	}
	return "check the arguments, or leave such rows out with WHERE or CASE"
}

// Describe returns what happened to the values that c reports, and the advice. of is the kind
// in which they were compared.
func (c Check) Describe(x, s string, of column.TextKind) (effect, advice string) {
	digits := of.IsNumber()
	switch _, clock := parseTime(s); {
	case of == column.Time, of == column.Interval:
		return "bytes were compared instead of times for", excludeAdvice(x, s) + ", and TRY_CAST(" + x + " AS " + of.String() + ") all such values"
	case c == CheckNull:
		return "a date function gave NULL for", timeAdvice(x, s)
	case c == CheckPlaced:
		return "a comparison of times left out", timeAdvice(x, s)
	case c == CheckPresent:
		return "a count of times left out", excludeAdvice(x, s)
	case c == CheckText && (clock || isUnsortedTime(s)):
	case digits && IsUnclearAmount(s):
		return pointAssumed, pointAdvice(x)
	case (digits || c == CheckText) && !looksLikeAmount(s):
		return "bytes were compared instead of numbers for", excludeAdvice(x, s)
	case digits, c == CheckText:
		return "bytes were compared instead of numbers for", amountAdvice(x, s)
	}
	return "bytes were compared instead of times for", timeAdvice(x, s)
}

// looksLikeAmount is isAmount, except for an IP address, whose points do not group thousands.
func looksLikeAmount(s string) bool {
	parts := strings.Split(s, ".")
	isNoByte := func(part string) bool {
		_, err := strconv.ParseUint(part, 10, 8)
		return err != nil || len(part) > 1 && part[0] == '0'
	}
	return isAmount(s) && (len(parts) != 4 || slices.ContainsFunc(parts, isNoByte))
}

func amountAdvice(x, s string) string {
	if IsUnclearAmount(s) {
		return "write PARSE_NUMBER(" + x + ", '.'), or PARSE_NUMBER(" + x + ", ',') if the decimal mark is a comma"
	}
	return "write CAST(" + x + " AS AMOUNT)"
}

func timeAdvice(x, s string) string {
	if _, ok := parseTime(s); ok {
		return "write TIME(" + x + ")"
	}
	if times.Infinity(s) != "" {
		return "ISFINITE(" + x + ") is false for such values"
	} else if len(s) > len("20240115") && allDigits(s) {
		return "TO_TIMESTAMP(" + x + ") reads a number that counts seconds"
	}
	formats := formatsOf(s)
	for i, f := range formats {
		formats[i] = "STRPTIME(" + x + ", '" + f + "')"
	}
	switch {
	case len(formats) > 1:
		return "write " + formats[0] + ", or " + formats[1] + " if the day comes first"
	case len(formats) == 1:
		return "write " + formats[0]
	case x[0] == '\'':
		return "it is no date; STRPTIME(x, format) reads other spellings"
	case strings.ContainsAny(s, "0123456789"):
		return "STRPTIME(" + x + ", format) reads other spellings, and " + excludeAdvice(x, s)
	}
	return excludeAdvice(x, s) + ", and TRY_CAST(" + x + " AS TIMESTAMP) all that are no dates"
}

func excludeAdvice(x, s string) string {
	if x[0] == '\'' {
		return "correct it"
	}
	if literal := Quote(s); literal == "'"+s+"'" && !strings.Contains(s, `\`) {
		return "NULLIF(" + x + ", " + literal + ") leaves this value out"
	}
	return "WHERE or CASE leaves such values out"
}

// Quote returns the beginning of s in quotes, on one line.
func Quote(s string) string {
	const most = 60
	if len(s) > most {
		s = strings.ToValidUTF8(s[:most], "") + "…"
	}
	return "'" + strings.Map(func(r rune) rune {
		if r < ' ' || r == 0x7f {
			return '\ufffd'
		}
		return r
	}, strings.ReplaceAll(s, "'", "''")) + "'"
}
