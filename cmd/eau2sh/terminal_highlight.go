package main

import (
	"strings"
	"sync"
	"unicode/utf8"

	"github.com/eau2db/eau2/internal/sqltext"
)

// otherKeywords have a colour, too, but need no quotes as names.
const otherKeywords = `
ADD ANTI ASOF ATTACH BACKUP BEGIN COLUMN COMMIT CONFLICT CUBE DEFAULT DELETE DETACH DO EXCEPT EXCLUDE FETCH FILTER FOLLOWING FULL GROUPING
ILIKE INSERT INTERSECT KILL LATERAL MACRO MATCHED MERGE NOTHING NULLS OVER PARTITION PIVOT PRECEDING PRIMARY QUALIFY RECURSIVE
REPLACE RETURNING ROLLBACK ROLLUP ROWS SAMPLE SEMI SET SUMMARIZE TIMESTAMP TRUNCATE TRY_CAST UNBOUNDED UNIQUE UNPIVOT UPDATE
PRUNE RESTORE VERIFY VIEW WINDOW`

var keywordStyles = sync.OnceValue(func() map[string]string {
	styles := map[string]string{}
	for _, word := range append(strings.Fields(otherKeywords), keywords...) {
		styles[word] = green
	}
	return styles
})

var tokenStyles = [...]string{sqltext.Number: magenta, sqltext.String: yellow, sqltext.Quoted: cyan, sqltext.Comment: dim}

// highlight returns the style of each character of a statement. A dot command has none.
func highlight(text string) []string {
	styles := make([]string, utf8.RuneCountInString(text))
	if isDotCommand(strings.TrimSpace(text)) {
		return styles
	}
	at, previous := 0, ""
	for kind, token := range sqltext.Pieces(text) {
		style := tokenStyles[kind]
		if kind == sqltext.Word && previous != "." {
			style = keywordStyles()[strings.ToUpper(token)]
		}
		for range token {
			styles[at] = style
			at++
		}
		previous = token
	}
	return styles
}
