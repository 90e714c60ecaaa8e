package main

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/eau2db/eau2/internal/match"
)

// dotCommand is a command for the shell itself.
type dotCommand struct {
	name string
	args string
	doc  string
	run  func(sh *shell, ctx context.Context, args string) error
}

// dotCommands returns the commands by name. It is a function because .help, one of them, lists
// them.
func dotCommands() []dotCommand {
	return []dotCommand{
		{"bail", "on|off", "stop a script at its first error", (*shell).dotBail},
		{"cd", "[DIR]", "change the directory that names of files begin in", (*shell).dotCd},
		{"connect", "HOST:PORT", "be a client of a node from now on", (*shell).dotConnect},
		{"dump", "[PATTERN ...]", "write a script that makes the tables and views again", (*shell).dotDump},
		{"edit", "", "edit the last statement with $EDITOR and run it", (*shell).dotEdit},
		{"exit", "", "leave", (*shell).dotQuit},
		{"functions", "[PATTERN]", "list the functions", (*shell).dotFunctions},
		{"headers", "on|off", "show the names of columns", (*shell).dotHeaders},
		{"help", "[PATTERN]", "show these lines, or how to write a statement or function", (*shell).dotHelp},
		{"histogram", "TABLE COL", "draw how the values of a column are distributed", (*shell).dotHistogram},
		{"import", "FILE TABLE", "load a file as a table, or append it to one", (*shell).dotImport},
		{"last", "[run]", "show all of the last result; run: repeat its statement", (*shell).dotLast},
		{"maxrows", "N|auto", "show at most N rows; 0: all, auto: what suits the output", (*shell).dotMaxRows},
		{"mode", "[MODE]", "how results look; without MODE, list the modes", (*shell).dotMode},
		{"nullvalue", "TEXT", "how tables show NULL", (*shell).dotNullValue},
		{"once", "FILE", "send the next result to a file, or to a command: |COMMAND", (*shell).dotOnce},
		{"output", "FILE|off", "send results to a file from now on", (*shell).dotOutput},
		{"pager", "on|off|auto", "open large results in $PAGER; auto: only for .last", (*shell).dotPager},
		{"param", "[NAME=VALUE]", "give :NAME a value, or list the values", (*shell).dotParam},
		{"pipe", "COMMAND", "send the next result to a command", (*shell).dotPipe},
		{"print", "TEXT", "print a line", (*shell).dotPrint},
		{"quit", "", "leave", (*shell).dotQuit},
		{"read", "FILE", "run a script", (*shell).dotRead},
		{"schema", "[TABLE]", "list the columns of tables", (*shell).dotSchema},
		{"separator", "CHARACTER", "what stands between the values of csv and tsv", (*shell).dotSeparator},
		{"shell", "COMMAND", "run a command of the system; !COMMAND is the same", (*shell).dotShell},
		{"show", "", "show the settings", (*shell).dotShow},
		{"tables", "[PATTERN]", "list the tables", (*shell).dotTables},
		{"timer", "on|off", "show how long each statement takes", (*shell).dotTimer},
		{"vertical", "on|off", "show each value on its own line, as \\G does", (*shell).dotVertical},
		{"warnings", "", "list all of the latest warnings", (*shell).dotWarnings},
		{"watch", "SECONDS", "run the last statement again and again, until Ctrl-C", (*shell).dotWatch},
		{"width", "[N ...]", "widths of the first columns of tables; 0: what they need", (*shell).dotWidth},
	}
}

func modeNames() string {
	var names []string
	for _, m := range modes {
		names = append(names, m.name)
	}
	return strings.Join(names, ", ")
}

// dotAliases maps names in other shells to the names of our dot commands.
var dotAliases = map[string]string{
	"exit": "quit", "quit": "quit", `\q`: "quit", "help": "help", "?": "help", `\?`: "help", `\h`: "help",
	`\c`: "connect", `\cd`: "cd", `\g`: "last", `\gx`: "last", `\d`: "schema", `\df`: "functions", `\dt`: "tables", `\e`: "edit", `\echo`: "print",
	`\i`: "read", `\l`: "tables", `\o`: "output", `\timing`: "timer", `\x`: "vertical", `\!`: "shell", "!": "shell",
}

// isDotCommand reports whether a line is for the shell itself.
func isDotCommand(line string) bool {
	if len(line) > 1 && line[0] == '.' {
		return line[1] != '.' && (line[1] < '0' || line[1] > '9')
	}
	if strings.HasPrefix(line, `\G`) {
		return false
	}
	return dotAliases[strings.ToLower(strings.TrimRight(line, "; \t"))] != "" || len(line) > 1 && (line[0] == '!' || line[0] == '\\')
}

// runDot runs a dot command, also under its name in another shell.
func (sh *shell) runDot(ctx context.Context, line string) error {
	name, args := strings.Trim(line, "; \t"), ""
	if i := strings.IndexAny(name, " \t|!"); i >= 0 {
		if name[i] == '!' {
			i++
		}
		name, args = name[:i], strings.TrimSpace(name[i:])
	}
	if dot, ok := strings.CutPrefix(name, "."); ok {
		name = dot
	} else {
		name = strings.ToLower(strings.TrimRight(name, "+"))
		if name == `\copy` {
			return sh.copy(ctx, args)
		}
		if name == `\d` && args == "" {
			name = `\dt`
		}
		sh.last.vertical = sh.last.vertical || name == `\gx`
		if name == `\g` || name == `\gx` {
			args = "run"
		}
		if name = dotAliases[name]; name == "" {
			return fmt.Errorf("unknown command %s: .help lists the commands", strings.Fields(line)[0])
		}
	}
	c, err := findDotCommand(name)
	if err != nil {
		return err
	}
	return c.run(sh, ctx, args)
}

// findDotCommand finds a command by its name or an unambiguous prefix of it.
func findDotCommand(name string) (dotCommand, error) {
	name = strings.ToLower(name)
	if name == "wa" { // scripts older than .warnings may have it
		name = "watch"
	}
	var found, all []string
	var command dotCommand
	for _, c := range dotCommands() {
		all = append(all, c.name)
		switch {
		case c.name == name:
			return c, nil
		case strings.HasPrefix(c.name, name):
			found = append(found, "."+c.name)
			command = c
		}
	}
	switch len(found) {
	case 1:
		return command, nil
	case 0:
		if near := match.Nearest(name, all); near != "" {
			return dotCommand{}, fmt.Errorf("unknown command .%s: did you mean .%s?", name, near)
		}
		return dotCommand{}, fmt.Errorf("unknown command .%s: .help lists the commands", name)
	}
	return dotCommand{}, fmt.Errorf("ambiguous command .%s: is it %s?", name, strings.Join(found, " or "))
}

func (sh *shell) dotQuit(context.Context, string) error {
	sh.quit = true
	return nil
}

func (sh *shell) dotHelp(ctx context.Context, pattern string) error {
	var text strings.Builder
	pattern = strings.TrimPrefix(pattern, ".")
	for _, c := range dotCommands() {
		if !matches(pattern, c.name) && !strings.Contains(c.doc, pattern) {
			continue
		}
		fmt.Fprintf(&text, "%-22s %s\n", strings.TrimSpace("."+c.name+" "+c.args), c.doc)
	}
	text.WriteString(helpOfStatements(pattern))
	if pattern != "" {
		functions, _ := sh.session.Functions(ctx) // the commands need no node
		text.WriteString(helpOfFunctions(functions, pattern, text.Len() == 0))
		if text.Len() == 0 {
			return errNoHelp(functions, pattern)
		}
	} else {
		text.WriteString(`
A statement ends with a semicolon, or with \G to show a line for each value.
.help sql shows common statements, and .help load those with that word.
.help round shows a function, and .functions lists them all.
A file is a table: SELECT COUNT(*) FROM 'commits.sor';
SHOW [ALL] QUERIES lists what runs now, and KILL id ends it.
Commands can be shortened: .t for .tables would be ambiguous, .ta is enough.
Ctrl-C ends a query or clears the line, Ctrl-D leaves, Ctrl-R searches the
history, TAB completes.
`)
	}
	p := sh.newPage(ctx, sh.output)
	p.text = []byte(text.String())
	return p.leave(sh.output, p.flush())
}

// print writes text to the output for results.
func (sh *shell) print(ctx context.Context, text string) error {
	return sh.output.write(ctx, []byte(text))
}

// words splits arguments at white space outside of quotes.
func words(args string) ([]string, error) {
	var all []string
	for args = strings.TrimSpace(args); args != ""; args = strings.TrimSpace(args) {
		if q := args[0]; q == '\'' || q == '"' {
			word, rest, found := strings.Cut(args[1:], string(q))
			if !found {
				return nil, fmt.Errorf("a quote is not closed in %s", args)
			}
			all, args = append(all, word), rest
			continue
		}
		i := strings.IndexAny(args, " \t")
		if i < 0 {
			i = len(args)
		}
		all, args = append(all, args[:i]), args[i:]
	}
	return all, nil
}

// oneWord returns the single argument of a command.
func oneWord(command, args, what string) (string, error) {
	all, err := words(args)
	if err != nil {
		return "", err
	}
	if len(all) != 1 {
		return "", fmt.Errorf("%s takes %s", command, what)
	}
	return all[0], nil
}

// matches reports whether a name is like a pattern: with * or % for anything, or else a part of the
// name.
func matches(pattern, name string) bool {
	if pattern = strings.ReplaceAll(pattern, "*", "%"); !strings.Contains(pattern, "%") {
		return strings.Contains(strings.ToLower(name), strings.ToLower(pattern))
	}
	return match.Name(pattern, name)
}

// suggest returns ", did you mean NAME?" for the name nearest to a misspelt one, or nothing.
func suggest(name string, names []string) string {
	if near := match.Nearest(name, names); near != "" {
		return ", did you mean " + near + "?"
	}
	return ""
}

var errNoStatement = errors.New("there is no last statement")
