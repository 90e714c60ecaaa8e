package sqltest

import (
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

// beyondHead repeats a row so often that the next is not in the head of its file.
func beyondHead(row string) string { return strings.Repeat(row, 70_000/len(row)) }

func TestLateBytesOfWindows1252AreReadInAllTypes(t *testing.T) {
	Expect(t, amongFiles(t, map[string]string{
		"amounts.csv": "id,v\n" + beyondHead("1,5\n") + "2,\x8012\n2,1\xa0200\n",
		"nulls.csv":   "id,v\n" + beyondHead("1,a\n") + "2,n\xe9ant\n",
	}), `
		CREATE TABLE t (id INT, v INT)
		COPY t FROM 'amounts.csv'
		COPY t FROM 'amounts.csv' (store_rejects)
		SELECT sum(v) FROM t WHERE id = 2 => 2424
		LOAD 'amounts.csv' INTO early WITH (encoding 'windows-1252')
		LOAD 'amounts.csv' INTO late
		SELECT (SELECT sum(v) FROM early) = (SELECT sum(v) FROM late) => true
		SELECT count(v) FROM read_csv('nulls.csv', nullstr = 'néant') WHERE id = 2 => 0
		SELECT count(v) FROM read_csv('nulls.csv', nullstr = 'néant', encoding = 'utf-8') WHERE id = 2 => 1`)
}

func TestALateBackslashEscapesInARearrangedFile(t *testing.T) {
	for field, value := range map[string]string{`"5\" pipe"`: `5" pipe`, `"a \"b\", c"`: `a "b", c`, `"C:\"`: `C:\`} {
		e := amongFiles(t, map[string]string{
			"1.csv": "id,s\n1,a\n", "2.csv": "s,id\n" + beyondHead("word,1\n") + field + ",2\n",
		})
		for _, load := range []string{
			"COPY t FROM '?.csv'", "COPY t FROM '?.csv' (once)", "INSERT INTO t FROM '?.csv'",
		} {
			Expect(t, e, "CREATE OR REPLACE TABLE t (id INT, s TEXT)\n"+load+
				"\nSELECT s = '"+value+"' FROM t WHERE id = 2 => true")
		}
	}
}

func TestJSONMayHaveALongLineAfterItsFirstBracket(t *testing.T) {
	Expect(t, amongFiles(t, map[string]string{
		"array":  "[\n" + strings.Repeat(`{"n":1},`, 9000) + `{"n":1}]`,
		"object": "{\n" + `"s":"` + beyondHead("x") + `","n":1}`,
	}), `
		SELECT sum(n) FROM './array' => 9001
		SELECT sum(n) FROM read_json('array', format = 'array') => 9001
		SELECT sum(n) FROM './object' => 1`)
}
