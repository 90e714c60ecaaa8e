package sqltest

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

func TestReadSoRTakesTheOptionsOfLoad(t *testing.T) {
	path := WriteFile(t, "misnamed.csv", "<1><007>\n<0><8>\n<1 1>\n<x><9>\n")
	Expect(t, OpenEngine(t, Options{}), strings.ReplaceAll(`
		SELECT c0, c1 FROM read_sor('@') => 1 7; 0 8; x 9
		SELECT code FROM read_sor('@', names = ['id', 'code'], types = {'code': 'VARCHAR'}) => 007; 8; 9
		FROM read_sor('@', columns = {'a': 'INT', 'b': 'INT'}, on_mismatch = 'skip') => 1 7; 0 8
		SELECT COUNT(c0) FROM read_sor('@', sample = 2) => 2
		SELECT COUNT(*) FROM read_sor(['@', '@']) => 6
		SELECT COUNT(*) FROM read_sor(CONCAT('@', '')) => 3
		FROM read_sor('@', on_error = 'fail') => error: line 3
		FROM read_sor('@', smaple = 5) => error: unknown option smaple`, "@", path))
}

func TestQueriesOfByteRangesReadEachRowOnce(t *testing.T) {
	var text strings.Builder
	for i := range 100_000 { // more than a sample
		fmt.Fprintf(&text, "<%d>\n", 1_000_000+i)
	}
	Expect(t, OpenEngine(t, Options{}), strings.ReplaceAll(`
		SELECT COUNT(*), MAX(c0) FROM read_sor('@', len = 500005) => 50001 1050000
		SELECT COUNT(*), MIN(c0) FROM read_sor('@', from = 500005) => 49999 1050001
		FROM read_sor('@', from = 900005, len = 10) => 1090001
		SELECT COUNT(*) FROM read_sor('@', from = 2000000) => 0
		COPY (SELECT 1) TO '@.parquet'
		FROM read_csv('@.parquet', from = 5) => error: only text`, "@", WriteFile(t, "f.sor", text.String())))
}

func TestSoRReadsBackEqualWithItsTypes(t *testing.T) {
	const columns = "ok BOOL, n BIGINT, x DOUBLE, s TEXT, d DATE, m DECIMAL(9, 2), w DECIMAL(38, 9), " +
		"h DECIMAL(38, 0), l INT[]"
	const row = `true, 1, 1e-300, ' <"1" ', '2024-02-29', 0.1, -12345678901234567890123456789.123456789, ` +
		"12345678901234567890123456789012345678, [1, NULL]"
	for _, dialect := range []string{"standard", "duckdb"} {
		fill := strings.NewReplacer("@", filepath.Join(t.TempDir(), "t.sor"), "COLUMNS", columns, "ROW", row)
		Expect(t, OpenEngine(t, Options{Dialect: dialect}), fill.Replace(`
			CREATE TABLE t (COLUMNS)
			INSERT INTO t VALUES (ROW)
			INSERT INTO t (s, w, h) VALUES ('', 1, 0)
			COPY t TO '@'
			SELECT COUNT(*) FROM (FROM t INTERSECT FROM read_sor('@', columns = 'COLUMNS')) => 2
			SELECT MIN(w) FROM read_sor('@', columns = 'COLUMNS') => -12345678901234567890123456789.123456789
			FROM read_sor('@') => warning: in column c6 are rounded`))
	}
}
