-- The first questions to a text file t. The first four columns mean the same in all of make/texts.sql.

-- name: count
SELECT COUNT(*) AS n FROM t;

-- name: group
SELECT c1, COUNT(*) AS n, SUM(c2) AS total FROM t WHERE c3 > -500 GROUP BY c1 ORDER BY c1;

-- name: find
SELECT * FROM t WHERE c0 = 77;

-- name: top
SELECT * FROM t ORDER BY c2 DESC, c0 LIMIT 10;
