package main

import (
	"slices"
	"strings"

	"github.com/eau2db/eau2/internal/sqltext"
)

// token is a piece of a statement other than white space or a comment.
type token struct {
	kind  sqltext.Kind
	text  string
	pos   int // the offset of text in the statement
	depth int // the number of brackets around it
}

// tokens are those of a statement that may be unfinished or wrong.
type tokens []token

func tokensOf(text string) (all tokens) {
	pos, depth := 0, 0
	for kind, piece := range sqltext.Pieces(text) {
		if piece == ")" || piece == "]" || piece == "}" {
			depth = max(0, depth-1)
		}
		if kind != sqltext.Comment && strings.TrimSpace(piece) != "" {
			all = append(all, token{kind, piece, pos, depth})
		}
		if piece == "(" || piece == "[" || piece == "{" {
			depth++
		}
		pos += len(piece)
	}
	return all
}

// at returns token i, or the zero token if there is none.
func (ts tokens) at(i int) token {
	if i < 0 || i >= len(ts) {
		return token{}
	}
	return ts[i]
}

// is reports whether token i is one of some signs, or of some words in any case.
func (ts tokens) is(i int, words ...string) bool {
	text := ts.at(i).text
	return slices.ContainsFunc(words, func(w string) bool { return strings.EqualFold(w, text) })
}

// find returns the first token from i on that is one of words and has the depth of i, or else the
// end of the brackets around i.
func (ts tokens) find(i int, words ...string) int {
	for depth := ts.at(i).depth; i < len(ts); i++ {
		if ts[i].depth < depth || ts[i].depth == depth && ts.is(i, words...) {
			break
		}
	}
	return i
}

// closing returns the bracket that closes the one at i, or len(ts).
func (ts tokens) closing(i int) int { return ts.find(i, ")", "]", "}") }

// list returns the items between commas from token i on, up to one of the words that end it.
func (ts tokens) list(i int, ends ...string) (items []tokens) {
	rest := ts[min(i, len(ts)):ts.find(min(i, len(ts)), ends...)]
	for len(rest) > 0 {
		end := rest.find(0, ",")
		items, rest = append(items, rest[:end]), rest[min(end+1, len(rest)):]
	}
	return items
}

// name returns the name that token i is, without its quotes, or "".
func (ts tokens) name(i int) string {
	switch t := ts.at(i); {
	case t.kind == sqltext.Quoted:
		return t.unquoted()
	case t.kind == sqltext.Word && !isKeyword(t.text) && !ts.is(i, clauseWords...):
		return t.text
	}
	return ""
}

// clauseWords can follow a table or a select list.
var clauseWords = strings.Fields("ANTI ASOF EXCEPT FETCH FOR FROM FULL GROUP HAVING INTERSECT INTO LIMIT OFFSET " +
	"ORDER PIVOT QUALIFY RETURNING SEMI SET UNION UNPIVOT WHERE WINDOW ;")

// unquoted returns the content of a string or a quoted name, or "" if it is not closed.
func (t token) unquoted() string {
	if len(t.text) < 2 || t.text[0] != t.text[len(t.text)-1] {
		return ""
	}
	quote := t.text[:1]
	return strings.ReplaceAll(t.text[1:len(t.text)-1], quote+quote, quote)
}

// source returns the part of a statement from the first of its tokens ts to the last.
func (ts tokens) source(statement string) string {
	last := ts[len(ts)-1]
	return statement[ts[0].pos : last.pos+len(last.text)]
}
