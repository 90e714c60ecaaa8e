package sqltest

import (
	"testing"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

func TestGroupByAPrimaryKey(t *testing.T) {
	enginetest.Expect(t, enginetest.OpenEngine(t, engine.Options{}), `
		CREATE TABLE declared (id INT PRIMARY KEY, name TEXT)
		SELECT name FROM declared GROUP BY id => error: neither in GROUP BY
		SET strict = true
		CREATE TABLE a (id INT, name TEXT, code INT UNIQUE, tags INT[], doc JSON, CONSTRAINT k PRIMARY KEY (ID))
		CREATE TABLE b (id INT, n INT, price DECIMAL(30, 2), PRIMARY KEY (id, n))
		INSERT INTO a VALUES (1, 'x', NULL, [4], '{"z":1,"a":2}'), (2, 'x', NULL, NULL, NULL), (3, 'w', 1, [], '1')
		INSERT INTO b VALUES (1, 1, 0.5), (1, 2, 1.5), (9, 1, 2.25)
		SELECT COUNT(n), name FROM a LEFT JOIN b USING (id) GROUP BY id ORDER BY name, id => 0 w; 2 x; 0 x
		SELECT t.*, COUNT(*) FROM a t JOIN b ON t.id = b.id GROUP BY t.id => 1 x NULL [4] {"z":1,"a":2} 2
		SELECT name, COUNT(*) FROM b LEFT JOIN a ON a.id = b.id GROUP BY a.id ORDER BY 2 => NULL 1; x 2
		SELECT id FROM a GROUP BY 1 HAVING name = 'w' => 3
		SELECT id FROM a GROUP BY id ORDER BY upper(name), id => 3; 1; 2
		SELECT RANK() OVER (ORDER BY name) FROM a GROUP BY id ORDER BY id => 2; 2; 1
		SELECT (SELECT COUNT(*) FROM b WHERE n = code), tags[1] FROM a GROUP BY id ORDER BY id => 0 4; 0 NULL; 2 NULL
		SELECT price::text FROM b WHERE id = 9 GROUP BY n, id => 2.25
		SELECT name, COUNT(*) FROM a JOIN b USING (id) GROUP BY id, ROLLUP(n) ORDER BY 2 => x 1; x 1; x 2
		SELECT name FROM a GROUP BY ROLLUP(id) => error: neither in GROUP BY
		SELECT price FROM b GROUP BY id => error: neither in GROUP BY
		SELECT name FROM a GROUP BY code => error: neither in GROUP BY
		SELECT name FROM a GROUP BY id % 2 => error: neither in GROUP BY
		SELECT y.name FROM a x, a y GROUP BY x.id => error: neither in GROUP BY
		SELECT name FROM (FROM a UNION ALL FROM a) GROUP BY id => error: neither in GROUP BY
		SELECT name FROM a GROUP BY id
		SELECT name FROM a GROUP BY id
		ALTER TABLE a DROP CONSTRAINT k
		SELECT name FROM a GROUP BY id => error: neither in GROUP BY`)
}
