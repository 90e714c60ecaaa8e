-- Four shapes of CSV, of about the same size. The columns have the names that those of SoR get.
COPY (SELECT i AS c0, below(i, 1, 100) AS c1, below(i, 2, 10000000) / 100 AS c2, below(i, 3, 2000) - 1000 AS c3,
	zipf(i, 4, 1000000) AS c4, round(uniform(i, 5) * 360 - 180, 6) AS c5, seldom(i, 6, 0.95, below(i, 7, 50000), NULL) AS c6
FROM range($size) r(i)) TO '$dir/narrow.csv';
COPY (SELECT i AS c0, pick(i, 1, ['delivered', 'shipped', 'paid', 'returned', 'cancelled']) AS c1, below(i, 2, 10000000) / 100 AS c2,
	below(i, 3, 2000) - 1000 AS c3, DATE '2018-01-01' + below(i, 4, 2500)::INT AS c4,
	TIMESTAMP '2025-01-01' + to_seconds(below(i, 5, 30000000)) AS c5, pick(i, 6, ['US', 'DE', 'GB', 'FR', 'IN', 'BR']) AS c6,
	zipf(i, 7, 1000000) AS c7, below(i, 8, 10) / 100 AS c8, word(i, 9) || i || '@' || host(zipf(i, 10, 500)) AS c9,
	concat(word(i, 11), seldom(i, 12, 0.2, ', ', ' '), words(i, 13)) AS c10
FROM range($size * 3 // 10) r(i)) TO '$dir/mixed.csv';
CREATE MACRO sentences(i, salt) AS repeat(words(i, salt) || seldom(i, salt + 3, 0.3, ', ', '. '), 1 + below(i, salt + 4, 12));
COPY (SELECT i AS c0, 'team ' || below(i, 1, 40) AS c1, below(i, 2, 10000000) / 100 AS c2, below(i, 3, 2000) - 1000 AS c3,
	TIMESTAMP '2025-01-01' + to_seconds(below(i, 4, 30000000)) AS c4, address(below(i, 5, 40), i) AS c5, sentences(i, 10) AS c6,
	zipf(i, 15, 100000) AS c7, word(i, 16) AS c8, sentences(i, 20) AS c9, below(i, 25, 1000) / 8 AS c10, md5(i::VARCHAR) AS c11,
	slova(i, 26) AS c12, sentences(i, 30) AS c13, below(i, 35, 5) AS c14, word(i, 36) AS c15, sentences(i, 40) AS c16,
	DATE '2018-01-01' + below(i, 45, 2500)::INT AS c17, words(i, 46) AS c18, sentences(i, 50) AS c19
FROM range($size // 20) r(i)) TO '$dir/wide.csv';
COPY (SELECT i AS c0, word(person, 1) || '.' || person || '@' || host(zipf(person, 2, 500)) AS c1, below(i, 2, 10000000) / 100 AS c2,
	below(i, 3, 2000) - 1000 AS c3, address(zipf(i, 4, 2000), i) AS c4, md5((i // 3)::VARCHAR) AS c5, 'shop ' || zipf(i, 6, 5000) AS c6
FROM (SELECT i, below(i, 7, 1 + $size // 25) AS person FROM range($size * 3 // 10) r(i))) TO '$dir/strings.csv';
