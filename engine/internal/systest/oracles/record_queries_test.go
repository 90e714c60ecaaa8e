package oracles

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// recordQuery is a random query.
type recordQuery struct {
	sql     string
	args    []any
	class   string
	source  recordSource
	ordered bool // the query defines the order of its rows
	arrow   bool // the result is read as typed Arrow
}

func (q recordQuery) String() string {
	text := fmt.Sprintf("%s, %s", q.class, q.source.name)
	if q.arrow {
		text += ", as Arrow"
	}
	text += "\n" + q.sql + "\n"
	for i, arg := range q.args {
		text += fmt.Sprintf("$%d: %T %v\n", i+1, arg, arg)
	}
	return text
}

// recordScope is a source under an alias.
type recordScope struct {
	alias   string
	source  recordSource
	columns []recordColumn
	used    []recordColumn // by the query so far
}

// queryWriter writes one query.
type queryWriter struct {
	r     *rand.Rand
	all   []recordColumn
	query recordQuery
	a, b  *recordScope
	named map[string]string // the expressions {x}, {y} and {z}
}

var (
	recordSymbol  = regexp.MustCompile(`\{[^{}]+\}`)
	recordOrderBy = regexp.MustCompile(`FROM .* ORDER BY [^()]*$`)
)

// newRecordQuery returns query i of a seed, which does not depend on the other queries.
func newRecordQuery(columns []recordColumn, seed uint64, i int) recordQuery {
	r := rand.New(rand.NewPCG(seed, uint64(i)+1))
	w := &queryWriter{r: r, all: columns, named: map[string]string{}}
	class := anyOf(r, recordClasses)
	first, second := sourceFor(r, class), sourceFor(r, class)
	if second.onDisk != first.onDisk || r.IntN(2) == 0 {
		second = first
	}
	w.query = recordQuery{class: class, source: first, arrow: r.IntN(12) == 0}
	w.a = &recordScope{alias: "a", source: first, columns: columnsWith(columns, first.has)}
	w.b = &recordScope{alias: "b", source: second, columns: columnsWith(columns, second.has)}

	form := anyOf(r, slices.Concat(recordForms, recordFormsOf[class]))
	w.query.ordered = recordOrderBy.MatchString(form)
	depth := anyOf(r, []int{0, 1, 1, 1, 2, 2, 2, 3})
	if class == "int" || class == "text" {
		depth = max(depth, 1) // a plain column of these has nothing to do with times
	}
	text := w.fill(strings.ReplaceAll(form, "{T", "{"+class), w.a, class, depth)
	w.query.sql = strings.NewReplacer("{a}", w.a.from(r), "{b}", w.b.from(r)).Replace(text)
	return w.query
}

func sourceFor(r *rand.Rand, class string) recordSource {
	source := anyOf(r, recordSources)
	if class == "wide" && strings.HasSuffix(source.name, "CSV") {
		return wideCSV
	}
	return source
}

// fill replaces the symbols of a choice, which is an expression of a class or a part of one.
func (w *queryWriter) fill(choice string, s *recordScope, class string, depth int) string {
	return recordSymbol.ReplaceAllStringFunc(choice, func(symbol string) string {
		return w.expand(strings.Trim(symbol, "{}"), s, class, depth)
	})
}

func (w *queryWriter) expand(symbol string, s *recordScope, class string, depth int) string {
	word, rest, _ := strings.Cut(symbol, " ")
	switch {
	case symbol == "a" || symbol == "b":
		return "{" + symbol + "}" // VALUES must wait until its columns are known
	case symbol == "x" || symbol == "y" || symbol == "z":
		return w.namedExpression(symbol, depth)
	case symbol == "test":
		return w.fill(anyOf(w.r, testsFor(class)), s, class, depth-1)
	case symbol == "over v":
		return w.overSubquery()
	case word == "cell":
		return w.cell(w.all[slices.IndexFunc(w.all, func(c recordColumn) bool { return c.name == rest })])
	case word == "column":
		return w.column(s, rest)
	case recordGrammar[symbol+" constant"] != nil:
		return w.expression(symbol, s, depth)
	case symbol == "bool":
		depth--
	}
	return w.fill(anyOf(w.r, recordGrammar[symbol]), s, class, depth)
}

// namedExpression returns {x}, which has the class of the query, or its peers {y} and {z}.
func (w *queryWriter) namedExpression(name string, depth int) string {
	class := w.query.class
	if w.named[name] == "" {
		switch name {
		case "x":
			w.named[name] = w.expand(class, w.a, class, depth)
		case "y":
			w.named[name] = w.expand(class+" peer", w.a, class, w.r.IntN(depth+1))
		case "z":
			w.named[name] = w.expand(class+" peer", w.b, class, w.r.IntN(depth+1))
		}
	}
	return w.named[name]
}

// overSubquery returns an expression over v, a column of the query's class that a subquery makes.
func (w *queryWriter) overSubquery() string {
	class := w.query.class
	s := &recordScope{alias: "a", source: recordSources[0], columns: []recordColumn{{name: "v", class: class}}}
	for range 20 {
		result := class
		if isTimeClass(class) {
			result = anyOf(w.r, []string{class, "date", "timestamp", "interval", "int", "text", "bool"})
		}
		args := w.query.args
		if text := w.expand(result, s, result, 1); strings.Contains(text, "a.v") {
			return text
		}
		w.query.args = args
	}
	return "a.v"
}

func isTimeClass(class string) bool {
	return !slices.Contains([]string{"decimal", "wide", "real", "uuid", "blob"}, class)
}

// testsFor returns conditions for a query about a class. Queries about times have no decimals and
// the other way round, so that a corrected answer of one type leaves the record of the others.
func testsFor(class string) []string {
	tests := []string{"({T} {comparison} {T peer})", "({T} {not} IN ({T peer}, {T peer}))", "({T} IS {not} NULL)", "({column int} > 1)"}
	for i := range tests {
		tests[i] = strings.ReplaceAll(tests[i], "{T", "{"+class)
	}
	if isTimeClass(class) {
		tests = append(tests, "{bool}", "{bool}", "{bool}")
	}
	return tests
}

// expression returns an expression of a type, with at most depth levels of calls.
func (w *queryWriter) expression(class string, s *recordScope, depth int) string {
	switch {
	case depth <= 0 && w.r.IntN(5) == 0:
		return w.constant(class, w.r.IntN(5) == 0)
	case depth <= 0:
		return w.column(s, class)
	}
	choice := anyOf(w.r, recordGrammar[class])
	if w.r.IntN(4) == 0 {
		choice = strings.ReplaceAll(anyOf(w.r, recordConditionals), "{T", "{"+class)
	}
	return recordSymbol.ReplaceAllStringFunc(choice, func(symbol string) string {
		below := depth - 1
		if w.r.IntN(3) == 0 {
			below = 0
		}
		return w.fill(symbol, s, class, below)
	})
}

// column returns a column of a class, or a constant if the source has none.
func (w *queryWriter) column(s *recordScope, class string) string {
	columns := columnsWith(s.columns, func(c recordColumn) bool { return c.class == class })
	if len(columns) == 0 || s.source.name == "constants" || s.source.name == "parameters" {
		return w.constant(class, s.source.name == "parameters")
	}
	// The first columns of a class are the most ordinary, and come more often.
	c := columns[min(w.r.IntN(len(columns)), w.r.IntN(2*len(columns)))]
	if !slices.ContainsFunc(s.used, func(u recordColumn) bool { return u.name == c.name }) {
		s.used = append(s.used, c)
	}
	return s.alias + "." + c.name
}

// cell returns a cell of a column that is not NULL, if there is one.
func (w *queryWriter) cell(c recordColumn) string {
	cells := slices.DeleteFunc(slices.Clone(c.cells), func(cell string) bool { return cell == "" })
	if len(cells) == 0 {
		return ""
	}
	return anyOf(w.r, cells)
}

// constant returns a literal or a parameter of a class.
func (w *queryWriter) constant(class string, parameter bool) string {
	if constants := recordGrammar[class+" constant"]; constants != nil && (!parameter || class == "blob") {
		return w.fill(anyOf(w.r, constants), nil, class, 0)
	}
	c := anyOf(w.r, columnsWith(w.all, func(c recordColumn) bool { return c.class == class }))
	cell := w.cell(c)
	switch {
	case !parameter && c.declared == "INT":
		return "(" + cell + ")"
	case !parameter:
		return "'" + cell + "'"
	}
	arg, typed := goValueOf(c, cell)
	w.query.args = append(w.query.args, arg)
	if typed {
		return fmt.Sprintf("$%d", len(w.query.args))
	}
	return fmt.Sprintf("CAST($%d AS %s)", len(w.query.args), c.declared)
}

// goValueOf returns a cell as an argument, and whether its Go type tells the type of the column.
func goValueOf(c recordColumn, cell string) (arg any, typed bool) {
	if cell == "" {
		return nil, false
	}
	switch c.class {
	case "int", "large":
		n, _ := strconv.ParseInt(cell, 10, 64)
		return n, true
	case "float", "real", "decimal":
		f, _ := strconv.ParseFloat(cell, 64)
		return f, c.name != "total" && c.class != "real"
	case "timestamp":
		for _, layout := range []string{time.RFC3339, time.DateTime} {
			if instant, err := time.ParseInLocation(layout, cell, time.UTC); err == nil {
				return instant, true
			}
		}
	case "interval":
		if length, err := time.ParseDuration(cell); err == nil {
			return length, length >= 24*time.Hour // beside most values, a Duration needs a cast
		}
	}
	return cell, c.declared == "STRING"
}

// from returns the source as FROM names it. VALUES has the columns that the query uses, with a
// cast in each row or only in the first.
func (s *recordScope) from(r *rand.Rand) string {
	if s.source.from != "" {
		return s.source.from + " " + s.alias
	}
	count, casts := recordChunkRows, anyOf(r, []int{1, recordChunkRows, recordChunkRows})
	if len(s.used) == 0 {
		count = 3
	}
	names := "id, k"
	for _, c := range s.used {
		names += ", " + c.name
	}
	var rows []string
	for row := range count {
		text := fmt.Sprintf("%d, %d", row, row%3)
		for _, c := range s.used {
			text += ", " + c.literal(row, row < casts)
		}
		rows = append(rows, "("+text+")")
	}
	return fmt.Sprintf("(VALUES %s) %s(%s)", strings.Join(rows, ", "), s.alias, names)
}
