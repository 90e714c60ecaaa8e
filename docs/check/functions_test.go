package check

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/eau2db/eau2/engine"
)

// generated matches a table of functions.md, and captures the class of its functions.
var generated = regexp.MustCompile(`(?s)<!-- generated: (\w+) -->\n.*?<!-- end -->\n`)

// inDuckDB describes the functions that differ in the dialect of the page. The function table
// describes the default dialect.
var inDuckDB = map[string]string{
	"%":              "remainder, with the sign of a; an error if b is the integer 0",
	"CAST":           "x as a value of the type; an error where it is none",
	"CONTAINS":       "whether part is in a string, a list or the keys of a map",
	"DAYOFWEEK":      "0 for Sunday to 6 for Saturday",
	"DIV":            "whole part of the quotient of integers; an error if b is 0",
	"GREATEST":       "the largest argument that is not NULL",
	"JSON_TYPE":      "OBJECT, ARRAY, VARCHAR, BIGINT, UBIGINT, DOUBLE, BOOLEAN or NULL",
	"LEAST":          "the smallest argument that is not NULL",
	"LEFT":           "the first n characters, or all but the last -n",
	"LENGTH":         "the number of characters, or of the elements of a list",
	"LEVENSHTEIN":    "how many bytes must be inserted, removed or replaced to make b from a",
	"MAKE_DATE":      "the date of these parts; an error if there is none",
	"MICROSECOND":    "the microseconds since the start of the minute",
	"ORD":            "the code point of the first character, -1 for an empty string",
	"PG_TYPEOF":      "TYPEOF in lower case",
	"QUANTILE":       "the value at the part p (0 to 1), or at each of a list; the other names interpolate",
	"REGEXP_EXTRACT": "the first match in s, or a group of it; '' if there is none. Names give a struct of groups",
	"REGEXP_REPLACE": "s with the first match replaced, or all with the flag g; \\1 to \\9 in to are groups",
	"RIGHT":          "the last n characters, or all but the first -n",
	"STRPTIME":       "s, in a format of STRFTIME, as a timestamp; another format is an error, or NULL with TRY",
	"TO_DAYS":        "an interval of that number of days; of a date, the days since the year 0",
	"TRIM":           "s without spaces, or any of these characters, at both ends",
	"TRY_CAST":       "CAST with NULL in place of the error",
	"WEEKDAY":        "0 for Sunday to 6 for Saturday",

	"JSON_EXTRACT_PATH":      "JSON_EXTRACT; only JSONB_EXTRACT_PATH takes several steps",
	"JSON_EXTRACT_PATH_TEXT": "JSON_EXTRACT_STRING; only JSONB_EXTRACT_PATH_TEXT takes several steps",
}

// TestFunctionReferenceIsCurrent compares the tables of functions.md with the function table. With
// -update, it writes them.
func TestFunctionReferenceIsCurrent(t *testing.T) {
	escape := strings.NewReplacer("|", `\|`, "_", `\_`, "$", `\$`, "*", `\*`, `\`, `\\`)
	aliases, rows := functionAliases(t), map[string]string{}
	for _, f := range functions(t) {
		description := f.Doc
		if own, differs := inDuckDB[f.Name]; differs {
			description = own + " †"
		}
		if names := aliases[f.Name]; len(names) > 0 {
			description += ". Also " + strings.Join(names, ", ")
		}
		usage := strings.NewReplacer("|", `\|`, ") or ", ")` or `").Replace(f.Usage)
		rows[f.Class] += fmt.Sprintf("| `%s` | %s |\n", usage, escape.Replace(description))
	}
	page, _ := blocks(t, "functions.md")
	updated := generated.ReplaceAllStringFunc(page, func(old string) string {
		class := generated.FindStringSubmatch(old)[1]
		table := fmt.Sprintf("<!-- generated: %s -->\n\n| signature | result |\n|---|---|\n%s\n<!-- end -->\n", class, rows[class])
		delete(rows, class)
		if err := difference(old, table); err != nil && !*update {
			t.Errorf("functions.md needs `go test ./docs/check -update`: %v", err)
		}
		return table
	})
	for class := range rows {
		t.Errorf("functions.md has no table for the class %s", class)
	}
	if *update {
		if err := os.WriteFile("functions.md", []byte(updated), 0o666); err != nil {
			t.Fatal(err)
		}
	}
}

// TestEveryFunctionIsDocumented looks each function and operator up in the examples of
// functions.md, operators.md and windows.md.
func TestEveryFunctionIsDocumented(t *testing.T) {
	var examples strings.Builder
	for _, page := range []string{"functions.md", "operators.md", "windows.md"} {
		_, all := blocks(t, page)
		for _, b := range all {
			if b.lang == "sql" {
				examples.WriteString(strings.ToUpper(b.text))
			}
		}
	}
	for _, f := range functions(t) {
		if !strings.Contains(examples.String(), strings.ToUpper(f.Name)) {
			t.Errorf("functions.md has no example of %s: %s", f.Usage, f.Doc)
		}
	}
}

// TestEveryFileReaderIsDocumented looks up the read_* functions of the parser in functions.md. They
// are syntax, so the function table does not have them.
func TestEveryFileReaderIsDocumented(t *testing.T) {
	page, _ := blocks(t, "functions.md")
	readers := regexp.MustCompile(`"(read_[a-z_]+|[a-z]+_scan)"`).FindAllStringSubmatch(source(t, "sql")+source(t, "sql/syntax"), -1)
	if len(readers) == 0 {
		t.Fatal("the parser has no read_* functions")
	}
	for _, name := range readers {
		if name[1] == "read_only" || name[1] == "read_write" || name[1] == "rejects_scan" { // options
			continue
		}
		if !regexp.MustCompile("`" + name[1] + "[(`]").MatchString(page) {
			t.Errorf("functions.md does not list %s", name[1])
		}
	}
}

func functions(t *testing.T) []engine.FunctionInfo {
	t.Helper()
	all, err := new(engine.Engine).Functions(t.Context())
	if err != nil || len(all) == 0 {
		t.Fatal("there are no functions", err)
	}
	return all
}

// functionAliases returns the other names of each function. The engine does not list them, so they
// come from the source of the function table.
func functionAliases(t *testing.T) map[string][]string {
	t.Helper()
	text := source(t, "function") + source(t, "function/aggregate")
	entries := regexp.MustCompile(`Name: +"([^"]+)",\s+Aliases: +\[\]string\{([^}]*)\}`).FindAllStringSubmatch(text, -1)
	if len(entries) == 0 || len(entries) != strings.Count(text, "Aliases:") {
		t.Fatal("in the function table, Aliases must follow Name")
	}
	aliases := map[string][]string{}
	for _, entry := range entries {
		aliases[entry[1]] = strings.Fields(strings.NewReplacer(`"`, "", ",", " ").Replace(entry[2]))
	}
	return aliases
}

// source returns the code of a package of engine/internal, without its tests.
func source(t *testing.T, name string) string {
	t.Helper()
	files, err := filepath.Glob(filepath.Join("../engine/internal", name, "*.go"))
	if err != nil {
		t.Fatal(err)
	}
	var all []byte
	for _, path := range slices.DeleteFunc(files, func(path string) bool { return strings.HasSuffix(path, "_test.go") }) {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, text...)
	}
	return string(all)
}
