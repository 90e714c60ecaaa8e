package sqltest

import (
	"context"
	"database/sql"
	"errors"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// grammar has the ways to write each word of testdata/grammar.
type grammar map[string][][]string

func readGrammar(t testing.TB) grammar {
	text, err := os.ReadFile("testdata/grammar")
	if err != nil {
		t.Fatal(err)
	}
	g := grammar{}
	for line := range strings.Lines(string(text)) {
		name, ways, ok := strings.Cut(line, " = ")
		if !ok || name[0] == '#' {
			continue
		}
		for way := range strings.SplitSeq(ways, " | ") {
			g[strings.TrimSpace(name)] = append(g[strings.TrimSpace(name)], strings.Fields(way))
		}
	}
	functions, err := (*Engine)(nil).Functions(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range functions {
		kind := "function"
		if f.Class == "aggregate" {
			kind = "aggfunc"
		}
		if f.Class != "operator" {
			g[kind] = append(g[kind], []string{f.Name})
		}
	}
	return g
}

// write appends word to text, in one of its ways.
func (g grammar) write(r *rand.Rand, text []string, word string, depth int) []string {
	if name, ok := strings.CutSuffix(word, "?"); ok && name != "" {
		if r.IntN(2) == 0 {
			return text
		}
		word = name
	}
	if name, ok := strings.CutSuffix(word, ","); ok && name != "" {
		for r.IntN(3) == 0 {
			text = append(g.write(r, text, name, depth), ",")
		}
		word = name
	}
	ways := g[word]
	if ways == nil {
		return append(text, word)
	}
	way := ways[0]
	if depth > 0 {
		way = ways[r.IntN(len(ways))]
	}
	for _, w := range way {
		text = g.write(r, text, w, depth-1)
	}
	return text
}

// statement returns a random statement. Half of them are broken: words are cut out, doubled,
// exchanged or joined.
func (g grammar) statement(r *rand.Rand) string {
	words := g.write(r, nil, "statement", 3+r.IntN(8))
	for range r.IntN(2) * (1 + r.IntN(3)) {
		i, k := r.IntN(len(words)), r.IntN(len(words))
		j := min(len(words), i+1+r.IntN(4))
		switch r.IntN(5) {
		case 0:
			if j-i < len(words) {
				words = slices.Delete(words, i, j)
			}
		case 1:
			words = slices.Insert(words, i, slices.Clone(words[i:j])...)
		case 2:
			words[i], words[k] = words[k], words[i]
		case 3:
			words = words[:i+1]
		case 4:
			words = slices.Replace(words, i, j, strings.Join(words[i:j], ""))
		}
	}
	return strings.Join(words, " ")
}

// setup makes the tables that random statements use.
var setup = []string{
	"CREATE TABLE t AS SELECT * FROM (VALUES (1, 'a', 1.5, TRUE), (2, NULL, 2.5, FALSE), (NULL, '2024-01-05', 0.1, NULL)) AS v (i, s, f, flag)",
	"CREATE TABLE u AS SELECT n AS i, 'a' AS s FROM RANGE(5) AS n",
	"CREATE VIEW seen AS SELECT i, s FROM t WHERE i > 0",
}

// FuzzStatements checks that each statement gives its rows or an error, in time. They come from a
// grammar, because random bytes hardly ever pass the parser.
func FuzzStatements(f *testing.F) {
	for seed := range testsize.Of[uint64](10, 50, 100) {
		f.Add(seed)
	}
	g := readGrammar(f)
	dir, e := f.TempDir(), OpenEngine(f, Options{Threads: 2, Memory: 64 << 20})
	var once sync.Once
	f.Fuzz(func(t *testing.T, seed uint64) {
		t.Chdir(dir) // not before, because the fuzzer's processes start where the grammar is
		once.Do(func() {
			for _, s := range setup {
				RowsOf(t, e, s)
			}
		})
		for r := NewRand(seed); ; {
			stmt := g.statement(r)
			if err := runStatement(t, e, stmt); err != nil && (strings.Contains(err.Error(), "internal error") || errors.Is(err, context.DeadlineExceeded)) {
				t.Errorf("%s\n%v", stmt, err)
			}
			if r.IntN(20) == 0 {
				break
			}
		}
	})
}

// runStatement runs a statement that may only read tables, with 1 for each parameter.
func runStatement(t testing.TB, e *Engine, stmt string) error {
	ctx, cancel := context.WithTimeout(ReadOnly(t.Context()), 20*time.Second)
	defer cancel()
	var args []any
	for _, name := range Params(stmt) {
		if name == "" {
			args = append(args, 1)
		} else {
			args = append(args, sql.Named(name, 1))
		}
	}
	_, err := e.Exec(ctx, stmt, args...)
	return err
}
