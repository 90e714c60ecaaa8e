-- Questions to the file of many different strings, in place of the GROUP BY of texts.sql. c1 is an e-mail address, c4 a URL.

-- name: people
SELECT c1, COUNT(*) AS n, SUM(c2) AS total FROM t GROUP BY c1 ORDER BY n DESC, c1 LIMIT 10;

-- name: like
SELECT c6, COUNT(*) AS n FROM t WHERE c4 LIKE '%?ref=%' GROUP BY c6 ORDER BY n DESC, c6 LIMIT 10;
