package main

import (
	"cmp"
	"context"
	"errors"
	"strings"

	"github.com/spf13/pflag"
)

// modeAliases has the names of output modes in sqlite3 and duckdb that differ from ours.
var modeAliases = map[string]string{"column": "table", "jsonlines": "jsonl", "tabs": "tsv"}

// addCompatFlags adds flags of sqlite3 and duckdb: -csv for --mode csv and the like. The help does
// not list them.
func (o *options) addCompatFlags(f *pflag.FlagSet) {
	hidden := func(name string, set func()) {
		f.BoolFunc(name, "", func(string) error { set(); return nil })
		_ = f.MarkHidden(name)
	}
	for _, m := range modes {
		hidden(m.name, func() { o.mode = m.name })
	}
	for name, mode := range modeAliases {
		hidden(name, func() { o.mode = mode })
	}
	for _, name := range []string{"header", "headers"} {
		hidden(name, func() { o.header, o.noHeader = true, false })
	}
	hidden("noheader", func() { o.header, o.noHeader = false, true })
	hidden("list", func() { o.mode, o.separator = "csv", cmp.Or(o.separator, "|") })
	hidden("readonly", func() { o.engine.ReadOnly = true })
	hidden("bail", func() { o.keepOn = false })
	f.StringVar(&o.null, "nullvalue", "", "")
	_ = f.MarkHidden("nullvalue")
}

// longFlags returns the arguments with two dashes before the names of flags that have one, as
// sqlite3, duckdb and Go programs take them: -csv would mean -c sv. Values of flags stay as they
// are.
func longFlags(args []string, f *pflag.FlagSet) []string {
	var long []string
	value := false // the argument belongs to the flag before it
	for i, a := range args {
		if a == "--" {
			return append(long, args[i:]...)
		}
		name, _, assigned := strings.Cut(strings.TrimLeft(a, "-"), "=")
		flag := f.Lookup(name)
		switch {
		case value || a == "-" || !strings.HasPrefix(a, "-"):
			value = false
		case len(a) == 2:
			flag = f.ShorthandLookup(a[1:])
			value = flag != nil && flag.NoOptDefVal == ""
		case flag != nil:
			a = "--" + strings.TrimLeft(a, "-")
			value = !assigned && flag.NoOptDefVal == ""
		}
		long = append(long, a)
	}
	return long
}

// copy runs \copy of psql, which is COPY, but the name of the file needs no quotes.
func (sh *shell) copy(ctx context.Context, args string) error {
	text, ok := quoteTarget(args)
	if !ok {
		return errors.New(`\copy takes TABLE to FILE, (SELECT …) to FILE, or TABLE from FILE`)
	}
	return sh.execute(ctx, statement{text: "COPY " + text})
}

// quoteTarget returns the arguments of COPY with quotes around the name of the file, which follows
// the first TO or FROM outside of parentheses and quotes.
func quoteTarget(args string) (string, bool) {
	depth, quote := 0, byte(0)
	for i := range len(args) {
		switch c := args[i]; {
		case quote != 0:
			if c == quote {
				quote = 0
			}
			continue
		case c == '\'' || c == '"' || c == '`':
			quote = c
		case c == '(':
			depth++
		case c == ')':
			depth--
		}
		if depth != 0 || args[i] != ' ' && args[i] != ')' {
			continue
		}
		word, rest, _ := strings.Cut(strings.TrimLeft(args[i+1:], " "), " ")
		if rest = strings.TrimSpace(rest); !strings.EqualFold(word, "to") && !strings.EqualFold(word, "from") || rest == "" {
			continue
		}
		file, options, _ := strings.Cut(rest, " ")
		if file[0] != '\'' && !strings.EqualFold(file, "stdout") {
			rest = quoteString(strings.Trim(file, `"`)) + " " + options
		}
		return strings.TrimSpace(args[:i+1]) + " " + word + " " + strings.TrimSpace(rest), true
	}
	return "", false
}
