package main

import (
	"strings"
	"testing"
)

// The flags of sqlite3 and duckdb have one dash, and some have other names.
func TestFlagsOfOtherShells(t *testing.T) {
	for _, c := range []struct{ args, want string }{
		{"-csv", "x1,x2\n1,a\n"},
		{"--csv", "x1,x2\n1,a\n"},
		{"-mode csv", "x1,x2\n1,a\n"},
		{"-json", "[{\"x1\":1,\"x2\":\"a\"}]\n"},
		{"-jsonlines", "{\"x1\":1,\"x2\":\"a\"}\n"},
		{"-line", "x1 = 1\nx2 = a\n"},
		{"-markdown", "| x1 | x2 |\n|---:|---|\n| 1 | a |\n"},
		{"-noheader -csv", "1,a\n"},
		{"--no-header -headers", "x1\tx2\n1\ta\n"},
		{"-list", "x1|x2\n1|a\n"},
		{"-separator ;", "x1;x2\n1;a\n"},
		{"-tabs -separator=;", "x1;x2\n1;a\n"},
		{"-separator \\t", "x1\tx2\n1\ta\n"},
		{"-json -e .mode -csv", "mode csv; there are:"},
		{"--keep-going -nullvalue -csv", "x1\tx2\n1\ta\n"}, // the value of a flag
	} {
		r := &trial{}
		code := r.run(t, append(strings.Fields(c.args), "-e", "SELECT 1, 'a'")...)
		if code != exitOK || !strings.HasPrefix(r.stdout.String(), c.want) {
			t.Errorf("%s: exit code %d, %q, want %q; stderr %s", c.args, code, &r.stdout, c.want, &r.stderr)
		}
	}
	for _, args := range []string{"-separator ;;", "-separator \"", "-readonly", "-csvv"} {
		r := &trial{}
		if code := r.run(t, append(strings.Fields(args), "-e", "SELECT 1")...); code == exitOK {
			t.Errorf("%s is no error", args)
		}
	}
}

func TestCopyQuotesTheFile(t *testing.T) {
	for _, c := range []struct{ args, want string }{
		{"t to out.csv", "t to 'out.csv'"},
		{"t TO out.csv csv header", "t TO 'out.csv' csv header"},
		{"t to 'out 2.csv' (HEADER)", "t to 'out 2.csv' (HEADER)"},
		{"t from in.csv with (format csv)", "t from 'in.csv' with (format csv)"},
		{"(select a from t where b = ' to x') to it's.csv", "(select a from t where b = ' to x') to 'it''s.csv'"},
		{"(select a from t)to x.csv", "(select a from t) to 'x.csv'"},
		{"t to stdout csv", "t to stdout csv"},
		{"t to", ""}, {"", ""}, {"t", ""}, {"(t to x", ""},
	} {
		if got, ok := quoteTarget(c.args); got != c.want || ok != (c.want != "") {
			t.Errorf("%s: %q, want %q", c.args, got, c.want)
		}
	}
}
