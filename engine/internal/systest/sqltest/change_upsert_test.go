package sqltest

import (
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

func TestInsertOrReplaceKeepsOtherColumnsInDuckDB(t *testing.T) {
	Expect(t, OpenEngine(t, Options{Dialect: "duckdb"}), `
		CREATE TABLE t (k INT PRIMARY KEY DEFAULT 1, a INT NOT NULL DEFAULT 0, b INT DEFAULT 7)
		CREATE VIEW digits AS SELECT SUM(100 * k + 10 * a + b)::INT FROM t
		INSERT INTO t VALUES (1, 2, 3)
		INSERT OR REPLACE INTO t (a, k) VALUES (4, 1)
		FROM digits => 143
		INSERT OR REPLACE INTO t (k) VALUES (1)
		FROM digits => 143
		INSERT OR REPLACE INTO t BY NAME SELECT 5 AS b
		FROM digits => 145
		INSERT OR REPLACE INTO t (k, b) VALUES (1, DEFAULT)
		FROM digits => 147
		INSERT OR REPLACE INTO t DEFAULT VALUES
		FROM digits => 107
		INSERT OR REPLACE INTO t VALUES (1, 1, 1)
		INSERT OR REPLACE INTO t (k, a) VALUES (1, 2), (2, 3)
		FROM digits => 358
		REPLACE INTO t (k, a) VALUES (1, 2)
		FROM digits => 364`)
}
