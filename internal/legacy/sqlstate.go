package legacy

import (
	"errors"
	"regexp"
	"strings"
	"sync"
)

// ErrUncoded is a cause of each error from a node whose errors do not carry their SQLSTATE.
var ErrUncoded = errors.New("the error comes from a node of an older release")

// states has the SQLSTATE of errors by their messages. The first match decides. A ^ also matches
// after a prefix such as "view v: ".
var states = [][2]string{
	{"22007", `^'.*' is not (a date|a time|a timestamp|an interval)|^'.*' can be `},
	{"22P02", `^'.*' is not |^[A-Z]+ '.*' is not |^cannot convert |needs a number, not '|^malformed hex`},
	{"2201B", `^bad regular expression`},
	{"42703", `^unknown (column|member) |^there is no column |has no (column|member) `},
	{"42P01", `^unknown table `},
	{"42883", `^unknown (function|macro) |^cannot compare |^(there is )?no [^:]+: the arguments|^there is no (BOOL|INT|FLOAT|STRING|[-~])|does not take \d+ arg|^\S+ takes (strings|numbers|a list|INTs)|needs a date`},
	{"42704", `^unknown (type|window) |^there is no setting `},
	{"3B001", `^unknown savepoint `},
	{"25P01", `needs a transaction$|^the transaction has ended`},
	{"25001", `within a transaction$|READ ONLY transaction stays`},
	{"22012", `division by zero`},
	{"22003", `^(INT|FLOAT) overflow|(out of|outside) the range of|has no more values$`},
	{"21000", `returned more than one row|would be changed twice`},
	{"42702", ` is ambiguous`},
	{"42701", `^column .* is given twice|has a column .* already$|^two columns `},
	{"428C9", `is GENERATED ALWAYS|^the identity column .* gets its value`},
	{"42809", `is a view|is a table, not a view|is no aggregate|needs OVER`},
	{"42P20", `is a window function and|^the frame ends`},
	{"42803", `is an aggregate|^aggregates (are not|cannot)|is neither in GROUP BY|there is no GROUP BY$|^HAVING needs|^GROUPING takes`},
	{"42P10", `: the SELECT list has |^with DISTINCT|, but its query returns |has no (unique )?key`},
	{"42804", `^one (result|argument|element) is |^column \d+ of .* is |, and the query returns |is not a condition|^an index is an INT`},
	{"42601", `^a row has \d|^the query returns \d|same number of|(must have|needs) one column|^\* needs a table`},
	{"42P02", `^no value was given for |^parameters are counted|^the statement has \d+ param`},
	{"2201W", `^LIMIT needs a whole`},
	{"2201X", `^OFFSET needs a whole`},
	{"0A000", `not supported|^unsupported |not possible here|^VALUES cannot have|^this client cannot|^eau2 has no `},
	{"54001", `nested too deeply|^the query is too large`},
	{"54000", `the limits? (is|are) |^more than \d|has at most \d|can have [\d,]+ |would be longer than|would make (more|too much)|is too long|has not ended after|cannot (keep|sort) \d`},
}

var statePatterns = sync.OnceValue(func() (all []*regexp.Regexp) {
	for _, s := range states {
		all = append(all, regexp.MustCompile("(?s)"+strings.ReplaceAll("|"+s[1], "|^", "|(^|: )")[1:]))
	}
	return all
})

// SQLState returns the code that follows from the message of an error with ErrUncoded, or "".
func SQLState(message string) string {
	for i, p := range statePatterns() {
		if p.MatchString(message[:min(len(message), 4096)]) {
			return states[i][0]
		}
	}
	return ""
}

// IsNotNull reports whether the message of a violated constraint is about NOT NULL, and not a key.
func IsNotNull(message string) bool {
	return strings.Contains(message, " NOT NULL, ") && !strings.HasSuffix(message, " twice")
}
