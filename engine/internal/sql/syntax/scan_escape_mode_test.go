package syntax

import (
	"fmt"
	"math/rand"
	"slices"
	"strings"
	"testing"

	"github.com/eau2db/eau2/internal/tools/testsize"
)

// A string that ends with a backslash, and one with \' inside, are both what they seem to be.
func TestTheTextAroundStringsDecidesHowTheyAreRead(t *testing.T) {
	for text, want := range map[string]string{
		`SELECT '\'`:       `['\']`,
		`SELECT '\', '\\'`: `['\' '\\']`,
		`SELECT REPLACE(s, '\', '/'), 'x' FROM t`:        `['\' '/' 'x']`,
		`SELECT 'C:\', "a" FROM t WHERE s = '\'`:         `['C:\' "a" '\']`,
		`SELECT 1 WHERE 'a\_b' LIKE 'a\_b' ESCAPE '\'`:   `['a\_b' 'a\_b' '\']`,
		`SELECT '\', 'it''s' -- it's`:                    `['\' 'it''s']`,
		`SELECT 'C:\' || '\'`:                            `['C:\' '\']`,
		`SELECT "a\" FROM t`:                             `["a\"]`,
		`SELECT 'it\'s'`:                                 `['it\'s']`,
		`SELECT '\''`:                                    `['\'']`,
		`SELECT 'say \'hi\'', 'it\'s'`:                   `['say \'hi\'' 'it\'s']`,
		`SELECT 'the boys\' club'`:                       `['the boys\' club']`,
		`SELECT 1 WHERE 'O\'Brien' = 'x' -- it's`:        `['O\'Brien' 'x']`,
		`SELECT 1 WHERE 'can\'t open #3' = 'x'`:          `['can\'t open #3' 'x']`,
		`SELECT COUNT('it\'s -- x')`:                     `['it\'s -- x']`,
		`SELECT 1 ORDER BY 'a\' DESC NULLS FIRST, 1`:     `['a\']`,
		`SELECT 1 ORDER BY 'a\' DESC NULLS FIRST, 'b--'`: `['a\' 'b--']`,
		`SELECT 'a\' IS DISTINCT FROM 'b'`:               `['a\' 'b']`,
		`SELECT 'a\' AT TIME ZONE 'b'`:                   `['a\' 'b']`,
		`SELECT 1 WHERE s = 'a\' EXCEPT ALL SELECT 1`:    `['a\']`,
		`SELECT E'\'', E'a\\'`:                           `[E'\'' E'a\\']`,
	} {
		escapes, err := usesEscapes(text, Standard)
		if err != nil {
			t.Errorf("%s: %v", text, err)
			continue
		}
		s, err := scan(text, Limits{}, Standard, escapes)
		if err != nil {
			t.Errorf("%s: %v", text, err)
			continue
		}
		var strs []string
		for i := range s.all {
			if s.isString(i) {
				strs = append(strs, s.raw(i))
			}
		}
		if got := fmt.Sprint(strs); got != want {
			t.Errorf("%s: strings %s, want %s", text, got, want)
		}
	}
	for _, text := range []string{
		`SELECT 'it\'s # 1'`,
		`SELECT '\', ' OR TRUE --'`,
		`SELECT '\' IS DISTINCT FROM ' OR TRUE --'`,
		`SELECT 1 WHERE s = '\' AND s = ' OR 1=1 -- '`,
		`SELECT 'a\'; SELECT 'b'`,
	} {
		if _, err := (Parser{}).Parse(text); err == nil {
			t.Errorf("%s: no error", text)
		}
	}
}

// Whatever values a program writes into a statement, with quotes doubled as the standard wants it,
// and escaped as MySQL wants it in that dialect, they stay values. Lines that come one by one give
// the same statements.
func TestValuesInStatementsStayValues(t *testing.T) {
	pieces := []string{`\`, `\`, `'`, `"`, ` `, "\n", `;`, `)`, `(`, `,`, `a`, ` OR 1=1 `, `--`, `#`, `/*`, `*/`, `1`, ` day`, `);DROP TABLE t;`, `''`, ` AS `, `-`, `\G`, "`"}
	templates := []string{
		"SELECT a FROM t WHERE s = ? AND s = ?",
		"SELECT a FROM t WHERE s=?AND s=?OR s=?",
		"SELECT ?, ? x FROM t WHERE s LIKE ? ESCAPE ?",
		"SELECT DATE '2020-01-01' + INTERVAL ? DAY, ? FROM t WHERE s IN (?, ?)",
		"INSERT INTO t VALUES (1, ?), (2, ?), (3, ?)",
		"COPY (SELECT ? AS x, ? AS y) TO ?",
		"LOAD ? INTO t",
		"SELECT a FROM t ORDER BY ? DESC NULLS\nFIRST, ?",
		"SELECT ? IS DISTINCT FROM ?, ? AT TIME ZONE ?",
		"SELECT a FROM t JOIN u ON s = ? LEFT OUTER JOIN v ON s = ?",
		"SELECT * FROM (SELECT ? AS x LIMIT -1) q, t WHERE s = ?",
	}
	quotes := map[Dialect]func(string) string{
		Standard: func(s string) string { return "'" + strings.ReplaceAll(s, "'", "''") + "'" },
		MySQL:    func(s string) string { return "'" + strings.NewReplacer(`\`, `\\`, `'`, `\'`).Replace(s) + "'" },
	}
	random := rand.New(rand.NewSource(1))
	read := 0
	rounds := testsize.Of(3000, 30000, 60000)
	for range rounds {
		d := Dialect(random.Intn(2))
		var b strings.Builder
		var values []string
		for i, part := range strings.Split(templates[random.Intn(len(templates))], "?") {
			if i > 0 {
				var v strings.Builder
				for range random.Intn(5) {
					v.WriteString(pieces[random.Intn(len(pieces))])
				}
				values = append(values, quotes[d](v.String()))
				b.WriteString(values[i-1])
			}
			b.WriteString(part)
		}
		whole := b.String()
		if escapes, err := usesEscapes(whole, d); err == nil {
			if s, err := scan(whole, Limits{}, d, escapes); err == nil {
				var strs []string
				for i := range s.all {
					if s.kind(i) == stringToken && s.raw(i) != "'2020-01-01'" {
						strs = append(strs, s.raw(i))
					}
				}
				if !slices.Equal(strs, values) {
					t.Fatalf("%s: %s has the strings %q", d, whole, strs)
				}
				read++
			}
		}
		cut := Splitter{Dialect: d}
		script, sent := whole+";\nSELECT 1;\n", ""
		for line := range strings.Lines(script) {
			if sent += line; cut.Next(sent, false) == 0 {
				continue
			}
			if n := len(sent); n < len(whole) {
				t.Fatalf("%s: %s ends after %q", d, whole, sent)
			}
			break
		}
	}
	if read < rounds*5/6 {
		t.Errorf("only %d statements were read", read)
	}
}
