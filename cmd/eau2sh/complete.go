package main

import (
	"context"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/internal/match"
	"github.com/eau2db/eau2/internal/sorting"
	"github.com/eau2db/eau2/internal/tables/names"
)

// maxCandidates is the number of completions that are shown at once.
const maxCandidates = 50

// completionTime is how long TAB may wait for the list of tables, unless a test gives it more.
const completionTime = 300 * time.Millisecond

// completion is the result of TAB: the new line, and a list if there are several ways to continue.
type completion struct {
	line []rune
	pos  int
	list string
}

// candidate is a way to complete a word.
type candidate struct {
	text  string // replaces the word
	after string // follows it if there is no other candidate
}

// completeLine completes the word before pos.
func (sh *shell) completeLine(line []rune, pos int) completion {
	before, after := fromLine(string(line[:pos])), fromLine(string(line[pos:]))
	word, candidates := sh.candidates(before, after)
	return complete(line, pos, len([]rune(word)), candidates, sh.screenWidth())
}

func (sh *shell) screenWidth() int {
	width, _ := terminalSize(sh.env.stdout)
	return width
}

// complete replaces the typed characters before pos by the prefix that all candidates share.
func complete(line []rune, pos, typed int, candidates []candidate, width int) completion {
	unchanged := completion{line: line, pos: pos}
	if len(candidates) == 0 {
		return unchanged
	}
	word := string(line[pos-typed : pos])
	insert := candidates[0].text + candidates[0].after
	if len(candidates) > 1 {
		insert = candidates[0].text
		for _, c := range candidates[1:] {
			insert = commonPrefix(insert, c.text)
		}
		if len([]rune(insert)) < typed || strings.EqualFold(insert, word) {
			unchanged.list = listCandidates(candidates, width)
			return unchanged
		}
	}
	rest := line[pos:]
	runes := append(append([]rune{}, line[:pos-typed]...), toLine(insert)...)
	return completion{line: append(runes, rest...), pos: len(runes)}
}

// commonPrefix returns the longest prefix of a that b also has, in any case.
func commonPrefix(a, b string) string {
	as, bs := []rune(a), []rune(b)
	n := 0
	for n < len(as) && n < len(bs) && unicode.ToLower(as[n]) == unicode.ToLower(bs[n]) {
		n++
	}
	return string(as[:n])
}

// listCandidates returns the candidates in columns.
func listCandidates(candidates []candidate, width int) string {
	more := len(candidates) - maxCandidates
	candidates = candidates[:min(len(candidates), maxCandidates)]
	names := make([]string, len(candidates))
	widest := 0
	for i, c := range candidates {
		names[i] = fit(c.text, max(1, width-1))
		widest = max(widest, displayWidth(names[i]))
	}
	columns := max(1, (width-1)/(widest+2))
	rows := (len(names) + columns - 1) / columns
	var b strings.Builder
	for row := range rows {
		for i := row; i < len(names); i += rows {
			b.WriteString(names[i])
			if i+rows < len(names) {
				b.WriteString(strings.Repeat(" ", widest+2-displayWidth(names[i])))
			}
		}
		b.WriteString("\r\n")
	}
	if more > 0 {
		b.WriteString("… and " + thousands(int64(more)) + " more\r\n")
	}
	return b.String()
}

// candidates returns the word at the end of text, and what it could become.
func (sh *shell) candidates(text, after string) (word string, found []candidate) {
	before := strings.TrimLeft(text, " \t")
	if name, args, ok := strings.Cut(before, " "); ok && dotAliases[name] != "" && name[0] == '\\' { // \d t
		before = "." + dotAliases[name] + " " + args
	}
	if strings.HasPrefix(before, ".") {
		return sh.dotCandidates(before)
	}
	quote, start := openQuote(text, nil)
	if quote == '\'' || quote == '"' {
		word = text[start:]
		if beforeFile().MatchString(text[:start-1]) {
			found = fileCandidates(word, string(quote), sh.env.getenv)
		}
		if quote == '\'' || sh.splitter.Dialect == "mysql" { // the quote begins a string
			return word, found
		}
	}
	if quote == 0 {
		word = lastWord(text)
		return word, sh.nameCandidates(text, after, word, "")
	}
	word = text[start:]
	if names := sh.nameCandidates(text, after, word, string(quote)); len(names) > 0 {
		return word, names
	}
	return word, found
}

// nameCandidates completes a name or a keyword of a statement. quote is the one that the word
// follows, or "".
func (sh *shell) nameCandidates(text, after, word, quote string) []candidate {
	head, path := cutQualifiers(strings.TrimSuffix(text, quote+word))
	ctx, cancel := context.WithTimeout(context.Background(), sh.completionTime)
	defer cancel()
	tables, _ := sh.session.Tables(ctx) // keywords are still offered after an error
	c := collector{word: word, quote: quote}
	functions, _ := sh.session.Functions(ctx)
	in := sh.scopeAt(strings.TrimSuffix(text, quote+word), strings.TrimPrefix(after, quote), tables)
	clause, previous := lastClause(head)
	wantsTable := slices.Contains(beforeTables, previous) || previous == "," && clause == "FROM"
	switch {
	case path != nil:
		if wantsTable {
			c.addBelow(tables, path[len(path)-1])
		}
		if c.found == nil { // EXTRACT and IS DISTINCT have an expression after FROM
			sh.addAfterDot(&c, in, path)
		}
	case quote == "" && beforeOption().MatchString(head):
		for name := range strings.FieldsSeq(fileOptions) {
			c.add(name, " ")
		}
	case wantsTable:
		c.addNames(in.ctes, " ")
		c.addTables(tables)
		if c.found == nil && quote == "" {
			c.addWithSchemas(tables)
		}
	case previous == "OVER":
		c.addNames(in.windows, "")
	case quote != "":
		c.addScope(in)
	case previous == "CLUSTER" && clause == "" && strings.Contains(strings.ToUpper(head), "ALTER CLUSTER"): // elsewhere it is a column
		c.addKeywords("FORGET")
	case following[previous] != "":
		c.addKeywords(strings.Fields(following[previous])...)
	case isOperand(previous) && continuing[clause] != "":
		c.addKeywords(strings.Fields(continuing[clause])...)
	default:
		c.addScope(in)
		meansAlias := slices.Contains(afterAliases, clause) && slices.ContainsFunc(in.aliases, c.extends)
		if word != "" && !meansAlias {
			c.addKeywords(strings.Fields(inExpressions)...)
			c.addFunctions(functions)
		}
	}
	return c.sorted()
}

// afterAliases are the clauses in which an alias is more likely than a function.
var afterAliases = []string{"GROUP", "HAVING", "ORDER", "QUALIFY"}

// beforeFile matches a text that the name of a file may follow.
var beforeFile = match.Regexp(`(?i)(\b(attach|load|from|join|to|using|(un)?pivot|describe|summarize|read_\w+\s*\(\s*\[?)|,)\s*$`)

// beforeOption matches a text that an option for reading a file may follow.
var beforeOption = match.Regexp(`(?i)(\bread_\w+\s*\([^()]*,|\b(with|from\s+'[^']*')\s*\(([^()]*,)?)\s*$`)

// fileOptions are the common ones.
const fileOptions = "all_varchar columns comment dates decimal delimiter encoding escape filename format header names " +
	"nullstr on_error on_mismatch quote sample skip store_rejects thousands totals types union_by_name"

// collector gathers the candidates for a word.
type collector struct {
	word  string
	quote string // the open quote before the word, or ""
	found []candidate
}

// matches reports whether text begins with the word, in any case.
func (c *collector) matches(text string) bool {
	return len(text) >= len(c.word) && strings.EqualFold(text[:len(c.word)], c.word)
}

// extends reports whether text begins with the word, and is longer.
func (c *collector) extends(text string) bool { return len(text) > len(c.word) && c.matches(text) }

// add adds a candidate if it begins with the word.
func (c *collector) add(text, after string) {
	if c.matches(text) {
		c.found = append(c.found, candidate{text, after})
	}
}

func (c *collector) addName(name, after string) {
	switch {
	case c.quote != "":
		c.add(strings.ReplaceAll(name, c.quote, c.quote+c.quote), c.quote+after)
	case c.matches(name):
		c.found = append(c.found, candidate{quoteName(name), after})
	}
}

func (c *collector) addNames(names []string, after string) {
	for _, name := range names {
		c.addName(name, after)
	}
}

// addScope adds the names that an expression can begin with, other than those of functions.
func (c *collector) addScope(s *scope) {
	c.addColumns(s.tables(""))
	c.addNames(s.aliases, "")
	c.addNames(s.ctes, "")
	c.addNames(s.windows, "")
	c.addTables(s.stored)
}

func (c *collector) addTables(tables []engine.TableInfo) {
	for _, t := range tables {
		if schema := schemaPath(t)[0]; schema != names.Public && !names.IsTemp(schema) {
			c.addName(schema, ".")
		} else {
			c.addName(names.Own(t.Name), " ")
		}
	}
}

// schemaPath returns the names before that of a table: its schema, its database, or both.
func schemaPath(t engine.TableInfo) []string {
	if t.Rows < 0 {
		return strings.SplitN(names.SchemaOf(t.Name), ".", 2)
	}
	return []string{names.SchemaOf(t.Name)}
}

// addWithSchemas adds the full names of the tables whose own names begin with the word.
func (c *collector) addWithSchemas(tables []engine.TableInfo) {
	for _, t := range tables {
		if c.matches(names.Own(t.Name)) {
			path := append(schemaPath(t), names.Own(t.Name))
			for i, name := range path {
				path[i] = quotePart(name)
			}
			c.found = append(c.found, candidate{strings.Join(path, "."), " "})
		}
	}
}

// addBelow adds the part of each table's name that follows a qualifier.
func (c *collector) addBelow(tables []engine.TableInfo, qualifier string) {
	for _, t := range tables {
		switch path := schemaPath(t); {
		case t.Rows < 0 && t.Problem != "":
		case names.SameSchema(path[len(path)-1], qualifier):
			c.addName(names.Own(t.Name), " ")
		case len(path) == 2 && strings.EqualFold(path[0], qualifier):
			c.addName(path[1], ".")
		}
	}
}

func (c *collector) addColumns(tables []engine.TableInfo) {
	for _, t := range tables {
		for _, column := range t.Columns {
			c.addName(column.Name, "")
		}
	}
}

// addKeywords adds keywords, in lower case if the word is.
func (c *collector) addKeywords(words ...string) {
	lower := c.word != "" && c.word == strings.ToLower(c.word)
	for _, k := range words {
		if lower {
			k = strings.ToLower(k)
		}
		c.add(k, " ")
	}
}

func (c *collector) addFunctions(functions []engine.FunctionInfo) {
	lower := c.word != "" && c.word == strings.ToLower(c.word)
	for _, f := range functions {
		crowds := f.Class == "system" && len(c.word) < 2 // dozens begin with pg_
		if f.Class == "operator" || crowds {
			continue
		}
		name := f.Name
		if lower {
			name = strings.ToLower(name)
		}
		c.add(name+"(", "")
	}
}

// sorted returns the candidates in order, each once.
func (c *collector) sorted() []candidate {
	sorting.Stable(c.found, func(a, b candidate) int { return strings.Compare(a.text, b.text) })
	return slices.CompactFunc(c.found, func(a, b candidate) bool { return a.text == b.text })
}

// namedIn returns the tables whose names a text has.
func namedIn(tables []engine.TableInfo, text string) []engine.TableInfo {
	words := map[string]bool{}
	for _, w := range strings.FieldsFunc(text, func(r rune) bool { return !isWordRune(r) }) {
		words[strings.ToLower(w)] = true
	}
	var named []engine.TableInfo
	for _, t := range tables {
		name := names.Own(t.Name)
		if words[strings.ToLower(name)] || !isPlainName(name) &&
			(strings.Contains(text, "`"+name+"`") || strings.Contains(text, `"`+name+`"`) || strings.Contains(text, "'"+name+"'")) {
			named = append(named, t)
		}
	}
	return named
}

// isCalled reports whether a qualifier is the name of a table, or its alias in a statement.
func isCalled(t engine.TableInfo, qualifier, text string) bool {
	name := names.Own(t.Name)
	return strings.EqualFold(name, qualifier) || hasAlias(text, name, qualifier)
}

// hasAlias reports whether a statement calls a table by an alias, as in FROM customer AS c.
func hasAlias(text, table, alias string) bool {
	const end = "(?:[^\\pL\\pN_$]|$)"
	named := regexp.MustCompile("(?i)(?:^|[^\\pL\\pN_$])" + regexp.QuoteMeta(table) + "[`']?\\s+(?:AS\\s+)?`?" + regexp.QuoteMeta(alias) + end)
	return named.MatchString(text)
}

// dotCandidates completes a dot command or its argument.
func (sh *shell) dotCandidates(before string) (word string, found []candidate) {
	command, args, hasArgs := strings.Cut(before[1:], " ")
	c := collector{}
	if !hasArgs {
		c.word = command
		for _, d := range dotCommands() {
			after := " "
			if d.args == "" {
				after = ""
			}
			c.add(d.name, after)
		}
		return command, c.sorted()
	}
	d, err := findDotCommand(command)
	if err != nil {
		return "", nil
	}
	c.word = args
	ctx, cancel := context.WithTimeout(context.Background(), sh.completionTime)
	defer cancel()
	switch d.name {
	case "read", "import", "output", "once":
		if strings.HasPrefix(args, "|") {
			return "", nil
		}
		quote := ""
		word := args[strings.LastIndexByte(args, ' ')+1:]
		if word != "" && strings.ContainsAny(word[:1], `'"`) {
			quote, word = word[:1], word[1:]
		}
		return word, fileCandidates(word, quote, sh.env.getenv)
	case "mode":
		for _, m := range modes {
			c.add(m.name, "")
		}
	case "headers", "timer":
		c.add("on", "")
		c.add("off", "")
	case "schema", "tables", "histogram":
		tables, _ := sh.session.Tables(ctx)
		for _, t := range tables {
			c.add(names.Show(t.Name), "")
		}
	case "functions":
		functions, _ := sh.session.Functions(ctx)
		for _, f := range functions {
			c.add(f.Name, "")
		}
	case "help":
		for _, d := range dotCommands() {
			c.add(d.name, "")
		}
		if c.found == nil {
			functions, _ := sh.session.Functions(ctx)
			for _, f := range functions {
				c.add(f.Name, "")
			}
		}
	}
	return args, c.sorted()
}

// fileCandidates completes the name of a file. quote follows a complete name.
func fileCandidates(word, quote string, getenv func(string) string) []candidate {
	dir, name := "", word
	if i := strings.LastIndexByte(filepath.ToSlash(word), '/'); i >= 0 {
		dir, name = word[:i+1], word[i+1:]
	}
	entries, err := os.ReadDir(expandHome(dirOf(word), getenv))
	if err != nil {
		return nil
	}
	var found []candidate
	for _, e := range entries {
		if !strings.HasPrefix(e.Name(), name) || strings.HasPrefix(e.Name(), ".") && !strings.HasPrefix(name, ".") {
			continue
		}
		isDir := e.IsDir()
		if e.Type()&os.ModeSymlink != 0 {
			if target, err := os.Stat(expandHome(dirOf(word), getenv) + "/" + e.Name()); err == nil {
				isDir = target.IsDir()
			}
		}
		if isDir {
			found = append(found, candidate{dir + e.Name() + "/", ""})
		} else {
			found = append(found, candidate{dir + e.Name(), quote})
		}
	}
	return found
}

// dirOf returns the directory part of a path, with its slash, or "./".
func dirOf(path string) string {
	if i := strings.LastIndexByte(filepath.ToSlash(path), '/'); i >= 0 {
		return path[:i+1]
	}
	return "./"
}
