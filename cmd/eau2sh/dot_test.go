package main

import (
	"database/sql"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/eau2db/eau2/engine"
)

func TestDotCommands(t *testing.T) {
	dir := t.TempDir()
	t.Chdir(dir)
	write(t, "s.sql", "SELECT 7;\n")
	write(t, "fail.sql", "SELECT 8;\nFAIL;\nSELECT 9;\n")
	write(t, "self.sql", ".read self.sql\n")
	write(t, "f.sor", "<1>\n")
	if err := os.Mkdir("sub", 0o777); err != nil {
		t.Fatal(err)
	}
	write(t, "sub/s.sql", "SELECT 77;\n")
	for _, c := range []struct {
		name   string
		script string
		stdout string // "..." at the end: it only begins like this
		stderr string
	}{
		{"tables", ".tables", "table\trows\tcolumns\tbytes\nauthors\t3\t2\t0\ncommits\t12345\t3\t1000000\n", ""},
		{"tables like", ".tables com%", "table\trows\tcolumns\tbytes\ncommits\t12345\t3\t1000000\n", ""},
		{"tables with a part", ".tables THOR", "table\trows\tcolumns\tbytes\nauthors\t3\t2\t0\n", ""},
		{"schema of all", ".schema", "table\tcolumn\ttype\nauthors\tid\tINT\n...", ""},
		{"schema of one", ".schema authors", "table\tcolumn\ttype\nauthors\tid\tINT\nauthors\tfull name\tSTRING\n", ""},
		{"schema of none", ".schema autors", "", "error: unknown table autors, did you mean authors?\n"},
		{"functions", ".functions co*", "function\tclass\tusage\tdescription\nCOUNT\t...", ""},
		{"mode", ".mode jsonl\nSELECT 1;", "{\"x1\":1}\n", ""},
		{"mode of an insert", ".mode insert t\nSELECT 1;", "INSERT INTO t (x1) VALUES (1);\n", ""},
		{"mode shown", ".mode csv\n.mode", "mode csv; there are:\ntable     a table of ASCII characters, for people\n...", ""},
		{"mode auto", ".mode csv\n.mode auto\nSELECT 1,2;", "x1\tx2\n1\t2\n", ""},
		{"mode unknown", ".mode cvs", "", "error: unknown mode \"cvs\", did you mean csv?: ..."},
		{"headers", ".headers off\nSELECT 1;\n.headers on\nSELECT 2;", "1\nx1\n2\n", ""},
		{"headers changed", ".headers\nSELECT 1;", "1\n", "headers off\n"},
		{"headers wrong", ".headers maybe", "", "error: .headers takes on or off, not \"maybe\"\n"},
		{"timer", ".timer on\nSELECT 1;", "x1\n1\n", "time: ..."},
		{"maxrows", ".maxrows 1\nROWS 3;", "id\tname\n1\trow 1\n", "(1 of 3 rows shown; --max-rows 0 shows all)\n"},
		{"maxrows all", ".maxrows 1\n.maxrows all\nROWS 2;", "id\tname\n1\trow 1\n2\trow 2\n", ""},
		{"maxrows wrong", ".maxrows x", "", "error: .maxrows: \"x\" is not a number of rows\n"},
		{"last", ".maxrows 1\nROWS 2;\n.last", "id\tname\n1\trow 1\nid\tname\n1\trow 1\n2\trow 2\n", "(1 of 2 rows shown; --max-rows 0 shows all)\n"},
		{"last of another shell", "SELECT 1;\n\\g\n\\gx", "x1\n1\nx1\n1\n" + strings.Repeat("*", 27) + " 1. row " + strings.Repeat("*", 27) + "\nx1: 1\n", ""},
		{"separator", ".separator ;\nSELECT 1,2;", "x1;x2\n1;2\n", ""},
		{"separator wrong", ".separator ab", "", "error: \"ab\" is not one character, such as ; or \\t\n"},
		{"copy of nothing", "\\copy t", "", "error: \\copy takes ..."},
		{"last of none", ".last", "", "error: there is no last statement\n"},
		{"read", ".read s.sql\nSELECT 1;", "x1\n7\nx1\n1\n", ""},
		{"read what fails", ".read fail.sql\nSELECT 1;", "x1\n8\n", "fail.sql:2:1: error: unknown statement..."},
		{"read what is missing", ".read nothing.sql", "", "error: cannot read the script: open nothing.sql: no such file or directory\n"},
		{"read itself", ".read self.sql", "", "self.sql:1: error: cannot read self.sql: scripts read each other 16 deep\n"},
		{"import", ".import f.sor t\n.tables t", "table\trows\tcolumns\tbytes\nauthors\t3\t2\t0\ncommits\t...", "3 rows loaded into t\n"},
		{"import with too little", ".import f.sor", "", "error: .import takes a file and the name of the table it becomes\n"},
		{"prefix", ".hea off\nSELECT 1;", "1\n", ""},
		{"prefix of several", ".e", "", "error: ambiguous command .e: is it .edit or .exit?\n"},
		{"misspelt", ".tabels", "", "error: unknown command .tabels: did you mean .tables?\n"},
		{"unknown", ".xyzzy", "", "error: unknown command .xyzzy: .help lists the commands\n"},
		{"quit", ".quit\nSELECT 2;", "", ""},
		{"exit", "exit\nSELECT 2;", "", ""},
		{"help", ".help", ".bail on|off           stop a script at its first error\n...", ""},
		{"help by another name", "help;", ".bail on...", ""},
		{"the words of another shell", "\\dt com%;\n\\d authors\n\\q\nSELECT 1;", "table\trows\tcolumns\tbytes\ncommits\t12345\t3\t1000000\ntable\tcolumn\ttype\nauthors\tid\tINT\nauthors\tfull name\tSTRING\n", ""},
		{"the tables of another shell", "\\d\n\\dt+ au\n\\l au", "table\trows\tcolumns\tbytes\nauthors\t3\t2\t0\ncommits\t12345\t3\t1000000\n" +
			strings.Repeat("table\trows\tcolumns\tbytes\nauthors\t3\t2\t0\n", 2), ""},
		{"an unknown word of another shell", "\\y on\nSELECT 1;", "", "error: unknown command \\y: .help lists the commands\n"},
		{"vertical", "\\x on\nSELECT 1;\n\\x\nSELECT 2;", strings.Repeat("*", 27) + " 1. row " + strings.Repeat("*", 27) + "\nx1: 1\nx1\n2\n", "vertical off\n"},
		{"a command of the system", ".shell echo a;\n!echo 'b  c' | tr a-z A-Z\n\\! echo d", "a\nB  C\nd\n", ""},
		{"a command that fails", "!exit 3", "", "error: exit 3: exit status 3\n"},
		{"print", ".print 'a  b'   c\n\\echo d", "a  b c\nd\n", ""},
		{"cd", ".cd sub\n.read s.sql\n.cd ..\n.read s.sql", "x1\n77\nx1\n7\n", ""},
		{"cd to nowhere", ".cd nowhere", "", "error: chdir nowhere: no such file or directory\n"},
		{"nullvalue and width", ".mode table\n.nullvalue -\n.width 3 0\nSELECT 'abcdef', NULL;", "+-----+----+\n| x1  | x2 |\n+-----+----+\n| ab… | -  |\n+-----+----+\n", ""},
		{"width wrong", ".width x", "", "error: .width takes numbers of characters, not \"x\"\n"},
		{"bail", ".bail off\nFAIL;\nSELECT 1;\n.bail on\nFAIL;\nSELECT 2;", "x1\n1\n", "error: ..."},
		{"params", ".param a=1\n.param", "parameter\tvalue\na\t1\n", ""},
		{"connect to nothing", ".connect", "", "error: .connect takes HOST:PORT\n"},
		{"help for one", ".help timer", ".timer on|off          show how long each statement takes\n", ""},
		{"help for nothing", ".help xyzzy", "", "error: no command is like \"xyzzy\": .help lists them all, and .functions the functions\n"},
		{"show", ".mode box\n.show", "mode     box\nheaders  on\ntimer    off\npager    auto\nvertical off\nbail     on\n" +
			"maxrows  auto (what fits a terminal, all elsewhere)\noutput   off (standard output)\ntimeout  none\n", ""},
		{"pipe", ".pipe tr a-z A-Z\nSELECT 'abc';\nSELECT 'abc';", "+-----+\n| X1  |\n+-----+\n| ABC |\n+-----+\nx1\nabc\n", ""},
		{"pipe that does not read", ".once |true\nFOREVER;\nSELECT 1;", "x1\n1\n", ""},
		{"once of a command that fails", ".once |exit 3\nSELECT 1;", "", ""},
		{"edit without a terminal", ".edit", "", "error: .edit needs a terminal\n"},
		{"watch wrong", "SELECT 1;\n.watch 0", "x1\n1\n", "error: .watch takes a number of seconds, not \"0\"\n"},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := &trial{}
			r.run(t, "-e", c.script)
			for _, s := range []struct{ got, want string }{{r.stdout.String(), c.stdout}, {r.stderr.String(), c.stderr}} {
				if begin, ok := strings.CutSuffix(s.want, "..."); ok && strings.HasPrefix(s.got, begin) {
					continue
				}
				if s.got != s.want {
					t.Errorf("got %q, want %q", s.got, s.want)
				}
			}
		})
	}
}

func TestOutputGoesToFiles(t *testing.T) {
	t.Chdir(t.TempDir())
	r := &trial{stdin: `.output a.txt
SELECT 1;
SELECT 2;
.tables com*
.output off
SELECT 3;
.once 'two words.txt'
SELECT 4;
SELECT 5;
.once a.arrow
SELECT 6;
.once b.parquet
SELECT 7;
.output /nonexistent/x
`}
	if code := r.run(t, "--keep-going"); code != exitFailed {
		t.Errorf("exit code %d", code)
	}
	if got, want := r.stdout.String(), "x1\n3\nx1\n5\n"; got != want {
		t.Errorf("stdout %q, want %q", got, want)
	}
	for name, want := range map[string]string{
		"a.txt":         "x1\n1\nx1\n2\ntable\trows\tcolumns\tbytes\ncommits\t12345\t3\t1000000\n",
		"two words.txt": "x1\n4\n",
	} {
		got, err := os.ReadFile(name)
		if err != nil || string(got) != want {
			t.Errorf("%s holds %q, want %q (%v)", name, got, want, err)
		}
	}
	for _, want := range []string{
		"stdin:11: error: cannot write results to a.arrow: COPY … TO 'a.arrow' writes .arrow files\n",
		"stdin:13: error: cannot write results to b.parquet: COPY … TO 'b.parquet' writes .parquet files\n",
	} {
		if !strings.Contains(r.stderr.String(), want) {
			t.Errorf("stderr %s", &r.stderr)
		}
	}
	if want := "error: cannot write results: open /nonexistent/x"; !strings.Contains(r.stderr.String(), want) {
		t.Errorf("stderr %s", &r.stderr)
	}
}

func TestFilesGetTheFormatOfTheirExtension(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, c := range []struct{ script, file, want string }{
		{".once a.csv", "a.csv", "x1,x2\n1,a\n"},
		{".output b.CSV", "b.CSV", "x1,x2\n1,a\n"},
		{".once c.json", "c.json", "[{\"x1\":1,\"x2\":\"a\"}]\n"},
		{".output d.jsonl", "d.jsonl", "{\"x1\":1,\"x2\":\"a\"}\n"},
		{".once e.md", "e.md", "| x1 | x2 |\n|---:|---|\n| 1 | a |\n"},
		{".once f.tsv", "f.tsv", "x1\tx2\n1\ta\n"},
		{".once g.csv.txt", "g.csv.txt", "x1\tx2\n1\ta\n"},
		{".once trash.trash", "trash.trash", "x1\tx2\n1\ta\n"},
		{".once |cat > h.csv", "h.csv", "+----+----+\n| x1 | x2 |\n+----+----+\n|  1 | a  |\n+----+----+\n"},
		{".mode jsonl\n.once i.csv", "i.csv", "{\"x1\":1,\"x2\":\"a\"}\n"},
		{".mode jsonl\n.mode auto\n.once j.csv", "j.csv", "x1,x2\n1,a\n"},
	} {
		r := &trial{}
		if code := r.run(t, "-e", c.script+"\nSELECT 1, 'a';"); code != exitOK || r.stdout.Len() > 0 {
			t.Errorf("%s: exit code %d, stdout %q, stderr %s", c.script, code, &r.stdout, &r.stderr)
		}
		if got, err := os.ReadFile(c.file); err != nil || string(got) != c.want {
			t.Errorf("%s: %s holds %q, want %q (%v)", c.script, c.file, got, c.want, err)
		}
	}
}

func TestAnOutputThatCannotBeWrittenFails(t *testing.T) {
	if _, err := os.Stat("/dev/full"); err != nil {
		t.Skip("no /dev/full here")
	}
	r := &trial{}
	if code := r.run(t, "-e", ".output /dev/full", "-e", "SELECT 1"); code != exitFailed {
		t.Errorf("exit code %d", code)
	}
	if !strings.Contains(r.stderr.String(), "cannot write the result: ") {
		t.Errorf("stderr %s", &r.stderr)
	}
}

// A terminal would break longer lines within words.
func TestHelpFitsATerminal(t *testing.T) {
	r := &trial{}
	r.run(t, "-e", ".help\n.mode\n.show")
	for line := range strings.Lines(r.stdout.String()) {
		if n := utf8.RuneCountInString(strings.TrimSuffix(line, "\n")); n > 80 {
			t.Errorf("%d characters: %s", n, line)
		}
	}
}

func TestDotCommandsAreSortedAndUnique(t *testing.T) {
	var names []string
	for _, c := range dotCommands() {
		names = append(names, c.name)
	}
	if !slices.IsSorted(names) || len(slices.Compact(slices.Clone(names))) != len(names) {
		t.Errorf("%q", names)
	}
	for _, name := range names {
		if c, err := findDotCommand(name); err != nil || c.name != name {
			t.Errorf("%s is found as %s, %v", name, c.name, err)
		}
	}
}

func TestWords(t *testing.T) {
	got, err := words(`a 'b c'  "d'e" f`)
	if want := []string{"a", "b c", "d'e", "f"}; err != nil || !slices.Equal(got, want) {
		t.Errorf("got %q, %v", got, err)
	}
	if _, err := words("'a"); err == nil {
		t.Error("no error for an open quote")
	}
	if got, _ := oneWord(".x", " '"+filepath.Join("a", "b")+"' ", ""); got != "a/b" {
		t.Errorf("got %q", got)
	}
}

func TestValuesForStatements(t *testing.T) {
	r := &trial{}
	r.run(t, "--param", "a=1", "--param", "b='1'", "--param", "a=2.5", "-e", ".param c=it is, d=x\n.param 2=\n.param 1=true\nSELECT 1, :a, ':c' :b :c")
	want := []any{sql.Named("a", 2.5), sql.Named("b", "1"), sql.Named("c", "it is, d=x")}
	if !slices.Equal(r.session.args, want) {
		t.Errorf("args %v, want %v; stderr %s", r.session.args, want, &r.stderr)
	}
	r = &trial{}
	r.run(t, "-e", ".param 2=\n.param 1=true\n.param x=-7\nSELECT ?, ?")
	if want := []any{true, nil}; !slices.Equal(r.session.args, want) {
		t.Errorf("args %v, want %v", r.session.args, want)
	}
	for text, want := range map[string]any{
		"0": int64(0), "-7": int64(-7), "1e3": 1000.0, "100000000000000000000": 1e20, "": nil, "null": nil, `"null"`: "null",
		"99999999999999999999": engine.Value{Type: engine.Float, Valid: true, Float: 1e20, Str: "99999999999999999999"},
		"e":                    "e", "2024-01-05": "2024-01-05", "Infinity": "Infinity", "'": "'", "''": "", "FALSE": false, "0x10": "0x10",
	} {
		if got := (param{text: text}).value(); got != want {
			t.Errorf("%s is %v (%[2]T), want %v (%[3]T)", text, got, want)
		}
	}
	r = &trial{}
	if code := r.run(t, "--param", "x", "-e", "SELECT 1"); code != exitUsage {
		t.Errorf("exit code %d", code)
	}
}
