-- Questions about page views, with the shapes of the 43 queries of ClickBench, in their order.

-- name: q01 statistics
SELECT COUNT(*) FROM pageviews;

-- name: q02
SELECT COUNT(*) FROM pageviews WHERE ad_engine <> 0;

-- name: q03
SELECT SUM(ad_engine), COUNT(*), AVG(screen_width) FROM pageviews;

-- name: q04
SELECT AVG(user_id) FROM pageviews;

-- name: q05
SELECT COUNT(DISTINCT user_id) FROM pageviews;

-- name: q06
SELECT COUNT(DISTINCT search_phrase) FROM pageviews;

-- name: q07 statistics
SELECT MIN(view_date), MAX(view_date) FROM pageviews;

-- name: q08
SELECT ad_engine, COUNT(*) AS n FROM pageviews WHERE ad_engine <> 0 GROUP BY ad_engine ORDER BY n DESC;

-- name: q09 ties 2
SELECT region_id, COUNT(DISTINCT user_id) AS users FROM pageviews GROUP BY region_id ORDER BY users DESC LIMIT 10;

-- name: q10 ties 3
SELECT region_id, SUM(ad_engine), COUNT(*) AS n, AVG(screen_width), COUNT(DISTINCT user_id) FROM pageviews GROUP BY region_id
ORDER BY n DESC LIMIT 10;

-- name: q11 ties 2
SELECT phone_model, COUNT(DISTINCT user_id) AS users FROM pageviews WHERE phone_model <> '' GROUP BY phone_model
ORDER BY users DESC LIMIT 10;

-- name: q12 ties 3
SELECT phone_vendor, phone_model, COUNT(DISTINCT user_id) AS users FROM pageviews WHERE phone_model <> ''
GROUP BY phone_vendor, phone_model ORDER BY users DESC LIMIT 10;

-- name: q13 ties 2
SELECT search_phrase, COUNT(*) AS n FROM pageviews WHERE search_phrase <> '' GROUP BY search_phrase ORDER BY n DESC LIMIT 10;

-- name: q14 ties 2
SELECT search_phrase, COUNT(DISTINCT user_id) AS users FROM pageviews WHERE search_phrase <> '' GROUP BY search_phrase
ORDER BY users DESC LIMIT 10;

-- name: q15 ties 3
SELECT search_engine, search_phrase, COUNT(*) AS n FROM pageviews WHERE search_phrase <> '' GROUP BY search_engine, search_phrase
ORDER BY n DESC LIMIT 10;

-- name: q16 ties 2
SELECT user_id, COUNT(*) AS n FROM pageviews GROUP BY user_id ORDER BY n DESC LIMIT 10;

-- name: q17 ties 3
SELECT user_id, search_phrase, COUNT(*) AS n FROM pageviews GROUP BY user_id, search_phrase ORDER BY n DESC LIMIT 10;

-- name: q18 ties -1
SELECT user_id, search_phrase, COUNT(*) AS n FROM pageviews GROUP BY user_id, search_phrase LIMIT 10;

-- name: q19 ties 4
SELECT user_id, EXTRACT(MINUTE FROM view_time) AS m, search_phrase, COUNT(*) AS n FROM pageviews
GROUP BY user_id, m, search_phrase ORDER BY n DESC LIMIT 10;

-- name: q20
SELECT user_id FROM pageviews WHERE user_id = 9182094418462310463;

-- name: q21
SELECT COUNT(*) FROM pageviews WHERE url LIKE '%outlet%';

-- name: q22 ties 3
SELECT search_phrase, MIN(url), COUNT(*) AS n FROM pageviews WHERE url LIKE '%outlet%' AND search_phrase <> ''
GROUP BY search_phrase ORDER BY n DESC LIMIT 10;

-- name: q23 ties 4
SELECT search_phrase, MIN(url), MIN(title), COUNT(*) AS n, COUNT(DISTINCT user_id)
FROM pageviews WHERE title LIKE '%Outlet%' AND url NOT LIKE '%.example/%' AND search_phrase <> '' GROUP BY search_phrase
ORDER BY n DESC LIMIT 10;

-- name: q24 ties 4
SELECT * FROM pageviews WHERE url LIKE '%outlet%' ORDER BY view_time LIMIT 10;

-- name: q25 ties 2
SELECT search_phrase, view_time FROM pageviews WHERE search_phrase <> '' ORDER BY view_time LIMIT 10;

-- name: q26 ties 1
SELECT search_phrase FROM pageviews WHERE search_phrase <> '' ORDER BY search_phrase LIMIT 10;

-- name: q27
SELECT search_phrase FROM pageviews WHERE search_phrase <> '' ORDER BY view_time, search_phrase LIMIT 10;

-- name: q28 ties 2
SELECT site_id, AVG(LENGTH(url)) AS len, COUNT(*) AS n FROM pageviews WHERE url <> ''
GROUP BY site_id HAVING COUNT(*) > $size / 1000 ORDER BY len DESC LIMIT 25;

-- name: q29 ties 2
SELECT REGEXP_REPLACE(referrer, '^https?://(?:www\.)?([^/]+)/.*$', '\1') AS host, AVG(LENGTH(referrer)) AS len, COUNT(*) AS n,
	MIN(referrer)
FROM pageviews WHERE referrer <> '' GROUP BY host HAVING COUNT(*) > $size / 1000 ORDER BY len DESC LIMIT 25;

-- name: q30
SELECT SUM(screen_width), SUM(screen_width + 1), SUM(screen_width + 2), SUM(screen_width + 3), SUM(screen_width + 4),
	SUM(screen_width + 5), SUM(screen_width + 6), SUM(screen_width + 7), SUM(screen_width + 8), SUM(screen_width + 9),
	SUM(screen_width + 10), SUM(screen_width + 11), SUM(screen_width + 12), SUM(screen_width + 13), SUM(screen_width + 14),
	SUM(screen_width + 15), SUM(screen_width + 16), SUM(screen_width + 17), SUM(screen_width + 18), SUM(screen_width + 19),
	SUM(screen_width + 20), SUM(screen_width + 21), SUM(screen_width + 22), SUM(screen_width + 23), SUM(screen_width + 24),
	SUM(screen_width + 25), SUM(screen_width + 26), SUM(screen_width + 27), SUM(screen_width + 28), SUM(screen_width + 29),
	SUM(screen_width + 30), SUM(screen_width + 31), SUM(screen_width + 32), SUM(screen_width + 33), SUM(screen_width + 34),
	SUM(screen_width + 35), SUM(screen_width + 36), SUM(screen_width + 37), SUM(screen_width + 38), SUM(screen_width + 39),
	SUM(screen_width + 40), SUM(screen_width + 41), SUM(screen_width + 42), SUM(screen_width + 43), SUM(screen_width + 44),
	SUM(screen_width + 45), SUM(screen_width + 46), SUM(screen_width + 47), SUM(screen_width + 48), SUM(screen_width + 49),
	SUM(screen_width + 50), SUM(screen_width + 51), SUM(screen_width + 52), SUM(screen_width + 53), SUM(screen_width + 54),
	SUM(screen_width + 55), SUM(screen_width + 56), SUM(screen_width + 57), SUM(screen_width + 58), SUM(screen_width + 59),
	SUM(screen_width + 60), SUM(screen_width + 61), SUM(screen_width + 62), SUM(screen_width + 63), SUM(screen_width + 64),
	SUM(screen_width + 65), SUM(screen_width + 66), SUM(screen_width + 67), SUM(screen_width + 68), SUM(screen_width + 69),
	SUM(screen_width + 70), SUM(screen_width + 71), SUM(screen_width + 72), SUM(screen_width + 73), SUM(screen_width + 74),
	SUM(screen_width + 75), SUM(screen_width + 76), SUM(screen_width + 77), SUM(screen_width + 78), SUM(screen_width + 79),
	SUM(screen_width + 80), SUM(screen_width + 81), SUM(screen_width + 82), SUM(screen_width + 83), SUM(screen_width + 84),
	SUM(screen_width + 85), SUM(screen_width + 86), SUM(screen_width + 87), SUM(screen_width + 88), SUM(screen_width + 89)
FROM pageviews;

-- name: q31 ties 3
SELECT search_engine, client_ip, COUNT(*) AS n, SUM(is_refresh), AVG(screen_width) FROM pageviews WHERE search_phrase <> ''
GROUP BY search_engine, client_ip ORDER BY n DESC LIMIT 10;

-- name: q32 ties 3
SELECT view_id, client_ip, COUNT(*) AS n, SUM(is_refresh), AVG(screen_width) FROM pageviews WHERE search_phrase <> ''
GROUP BY view_id, client_ip ORDER BY n DESC LIMIT 10;

-- name: q33 ties 3
SELECT view_id, client_ip, COUNT(*) AS n, SUM(is_refresh), AVG(screen_width) FROM pageviews GROUP BY view_id, client_ip
ORDER BY n DESC LIMIT 10;

-- name: q34 ties 2
SELECT url, COUNT(*) AS n FROM pageviews GROUP BY url ORDER BY n DESC LIMIT 10;

-- name: q35 ties 3
SELECT 1 AS one, url, COUNT(*) AS n FROM pageviews GROUP BY 1, url ORDER BY n DESC LIMIT 10;

-- name: q36 ties 5
SELECT client_ip, client_ip - 1, client_ip - 2, client_ip - 3, COUNT(*) AS n FROM pageviews
GROUP BY client_ip, client_ip - 1, client_ip - 2, client_ip - 3 ORDER BY n DESC LIMIT 10;

-- name: q37 ties 2
SELECT url, COUNT(*) AS n
FROM pageviews WHERE site_id = 62 AND view_date >= '2025-07-01' AND view_date <= '2025-07-31' AND is_ignored = 0 AND
	is_refresh = 0 AND url <> ''
GROUP BY url ORDER BY n DESC LIMIT 10;

-- name: q38 ties 2
SELECT title, COUNT(*) AS n
FROM pageviews WHERE site_id = 62 AND view_date >= '2025-07-01' AND view_date <= '2025-07-31' AND is_ignored = 0 AND
	is_refresh = 0 AND title <> ''
GROUP BY title ORDER BY n DESC LIMIT 10;

-- name: q39 ties 2
SELECT url, COUNT(*) AS n
FROM pageviews WHERE site_id = 62 AND view_date >= '2025-07-01' AND view_date <= '2025-07-31' AND is_refresh = 0 AND is_link <> 0
	AND is_download = 0
GROUP BY url ORDER BY n DESC LIMIT 10 OFFSET 1000;

-- name: q40 ties 6
SELECT traffic_source, search_engine, ad_engine, CASE WHEN search_engine = 0 AND ad_engine = 0 THEN referrer ELSE '' END AS
	source, url AS target, COUNT(*) AS n
FROM pageviews WHERE site_id = 62 AND view_date >= '2025-07-01' AND view_date <= '2025-07-31' AND is_refresh = 0
GROUP BY traffic_source, search_engine, ad_engine, source, target ORDER BY n DESC LIMIT 10 OFFSET 1000;

-- name: q41 ties 3
SELECT url_hash, view_date, COUNT(*) AS n
FROM pageviews WHERE site_id = 62 AND view_date >= '2025-07-01' AND view_date <= '2025-07-31' AND is_refresh = 0 AND
	traffic_source IN (-1, 6) AND referrer_hash = 4984005853785826352
GROUP BY url_hash, view_date ORDER BY n DESC LIMIT 10 OFFSET 100;

-- name: q42 ties 3
SELECT window_width, window_height, COUNT(*) AS n
FROM pageviews WHERE site_id = 62 AND view_date >= '2025-07-01' AND view_date <= '2025-07-31' AND is_refresh = 0 AND
	is_ignored = 0 AND url_hash = 4984005853785826352
GROUP BY window_width, window_height ORDER BY n DESC LIMIT 10 OFFSET 1000;

-- name: q43
SELECT DATE_TRUNC('minute', view_time) AS m, COUNT(*) AS n
FROM pageviews WHERE site_id = 62 AND view_date >= '2025-07-14' AND view_date <= '2025-07-15' AND is_refresh = 0 AND
	is_ignored = 0
GROUP BY DATE_TRUNC('minute', view_time) ORDER BY DATE_TRUNC('minute', view_time) LIMIT 10 OFFSET 1000;
