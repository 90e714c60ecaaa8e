package main

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/eau2db/eau2/internal/match"
	"github.com/eau2db/eau2/internal/sqltext"
)

// These notes are for a person at the prompt who has chosen no dialect.

// dialectHint returns the line below the banner, or "" if the user has chosen a dialect.
func (sh *shell) dialectHint(ctx context.Context) string {
	if sh.choseDialect {
		return ""
	}
	hint := "For the answers of DuckDB, " + howToChoose("duckdb")
	s, _ := sh.session.(dbSession)
	if node, ok := s.db.(interface {
		NodeDialect(context.Context) (string, error)
	}); ok {
		ctx, cancel := context.WithTimeout(ctx, connectTime)
		defer cancel()
		if name, err := node.NodeDialect(ctx); err == nil && name != defaultDialect {
			hint = "The node's dialect is " + name + ". To use it, " + howToChoose(name)
		}
	}
	return hint
}

func howToChoose(dialect string) string {
	return "type SET dialect = " + dialect + "; or for good, export " + dialectVariable + "=" + dialect
}

// difference is something to which the default dialect silently gives another answer than duckdb.
type difference struct {
	words []string // one of them is in the statement, as wordPairs has it
	note  string
}

var differences = []difference{
	{[]string{nullsFirst}, "NULLs sort as the least values; in the dialect duckdb they come last, with or without DESC"},
	{[]string{"GREATEST (", "LEAST ("}, "GREATEST and LEAST are NULL if an argument is; the dialect duckdb skips NULLs"},
	{[]string{"REGEXP_REPLACE ("}, "REGEXP_REPLACE replaces all matches; the dialect duckdb replaces the first"},
	{[]string{"DAYOFWEEK (", "WEEKDAY ("}, "Sunday is 1 for DAYOFWEEK and 6 for WEEKDAY; in the dialect duckdb it is 0"},
	{[]string{timeText}, "a DATE is compared with a text as its midnight; the dialect duckdb ignores the time of the text"},
}

// nullsFirst stands for an ORDER BY that has put a NULL first.
const nullsFirst = "ORDER BY NULL"

// timeText stands for = before a string with a date and a time.
const timeText = "= time"

var dateAndTime = match.Regexp(`^'\d{4}-\d\d-\d\d[ T]\d\d:\d\d`)

// noteDifferences tells of each difference the first time that a statement has it.
func (sh *shell) noteDifferences(ctx context.Context, st statement, took time.Duration) {
	if !sh.interactive || sh.choseDialect {
		return
	}
	pairs := wordPairs(st.text)
	sh.choseDialect = pairs["SET DIALECT"] || sh.dialect() != defaultDialect
	if sh.choseDialect || sh.depth > 0 {
		return
	}
	isMet := func(words string) bool {
		if words == nullsFirst {
			return pairs["ORDER BY"] && sh.sortedNullsFirst(ctx, st, took)
		}
		return pairs[words]
	}
	for i, d := range differences {
		if !slices.Contains(sh.noted, i) && slices.ContainsFunc(d.words, isMet) {
			sh.noted = append(sh.noted, i)
			sh.note("note: " + d.note)
		}
	}
}

// wordPairs returns each two pieces of a statement that follow each other, in capitals.
func wordPairs(text string) map[string]bool {
	pairs, previous := map[string]bool{}, ""
	for kind, piece := range sqltext.Pieces(text) {
		switch {
		case kind == sqltext.Comment || strings.TrimSpace(piece) == "":
			continue
		case kind == sqltext.String && dateAndTime().MatchString(piece):
			piece = "time"
		case kind == sqltext.Word:
			piece = strings.ToUpper(piece)
		case kind != sqltext.Other:
			piece = "value"
		}
		pairs[previous+" "+piece], previous = true, piece
	}
	return pairs
}
