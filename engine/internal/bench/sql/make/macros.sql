-- Every value comes from a hash of a number, such as that of the row, and of a salt.
CREATE MACRO h(i, salt) AS (hash(i::BIGINT * 1009 + salt) >> 1)::BIGINT;
CREATE MACRO uniform(i, salt) AS h(i, salt) / 9223372036854775808::DOUBLE;
CREATE MACRO below(i, salt, n) AS h(i, salt) % n;
CREATE MACRO zipf(i, salt, n) AS floor(pow(n + 1, uniform(i, salt)))::BIGINT - 1;
CREATE MACRO pick(i, salt, choices) AS choices[1 + zipf(i, salt, len(choices))];
CREATE MACRO small(i, salt, n) AS zipf(i, salt, n)::SMALLINT;
CREATE MACRO flag(i, salt, share) AS (uniform(i, salt) < share)::SMALLINT;
CREATE MACRO seldom(i, salt, share, x, otherwise) AS if(uniform(i, salt) < share, x, otherwise);

-- Two vocabularies of 20,000 words, or fewer for little data, each of 2 to 4 syllables.
SET VARIABLE words = least(20000, 200 + $size // 10)::BIGINT;
CREATE MACRO syllable(i, salt, c, v) AS c[1 + below(i, salt, length(c))] || v[1 + below(i, salt + 1, length(v))];
CREATE MACRO vocabulary(c, v) AS (
	SELECT list(syllable(i, 1, c, v) || syllable(i, 3, c, v) || if(below(i, 9, 3) > 0, syllable(i, 5, c, v), '')
		|| if(below(i, 9, 3) > 1, syllable(i, 7, c, v), '') ORDER BY i) FROM range(getvariable('words')) t(i));
SET VARIABLE latin = vocabulary('bcdfghklmnprstvz', 'aeiou');
SET VARIABLE cyrillic = vocabulary('бвгдзклмнпрстхчш', 'аеиоуыя');
CREATE MACRO word(i, salt) AS getvariable('latin')[1 + zipf(i, salt, getvariable('words'))];
CREATE MACRO slovo(i, salt) AS getvariable('cyrillic')[1 + zipf(i, salt, getvariable('words'))];
CREATE MACRO words(i, salt) AS concat_ws(' ', word(i, salt), word(i, salt + 1), word(i, salt + 2));
CREATE MACRO slova(i, salt) AS concat_ws(' ', slovo(i, salt), slovo(i, salt + 1), slovo(i, salt + 2));
CREATE MACRO host(site) AS if(site % 3 = 0, 'www.', '') || getvariable('latin')[1 + site % getvariable('words')]
	|| ['.com', '.ru', '.org', '.net', '.example'][1 + below(site, 20, 5)];
CREATE MACRO address(site, page) AS concat(if(site % 4 = 0, 'http://', 'https://'), host(site), '/', word(page, 21), '/',
	word(page, 22), '-', word(page, 23), '-', word(page, 24), seldom(page, 25, 0.0005, '/outlet', ''), '/', below(page, 26, 1000000),
	seldom(page, 27, 0.45, '?ref=' || word(page, 28) || '&sid=' || lower(hex(h(page, 29))), ''));
