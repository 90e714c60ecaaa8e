-- Questions about the members of nested objects.

-- name: q1
SELECT detail.collection AS collection, COUNT(*) AS n FROM events GROUP BY 1 ORDER BY n DESC;

-- name: q2
SELECT detail.collection AS collection, COUNT(*) AS n, COUNT(DISTINCT actor) AS actors
FROM events WHERE kind = 'change' AND detail.operation = 'create' GROUP BY 1 ORDER BY n DESC;

-- name: q3
SELECT detail.record.language AS language, time_us // 3600000000 % 24 AS hour_of_day, COUNT(*) AS n
FROM events WHERE kind = 'change' AND detail.operation = 'create' AND detail.collection IN
	('feed.post', 'feed.repost', 'feed.like')
GROUP BY 1, 2 ORDER BY 2, 1;

-- name: q4 ties 2
SELECT actor, MIN(time_us) AS first_post
FROM events WHERE kind = 'change' AND detail.operation = 'create' AND detail.collection = 'feed.post'
GROUP BY actor ORDER BY first_post LIMIT 3;

-- name: q5 ties 2
SELECT detail.record.reply.parent.id AS parent, COUNT(*) AS n, MAX(time_us) - MIN(time_us) AS span
FROM events WHERE kind = 'change' AND detail.collection = 'feed.post' GROUP BY 1 ORDER BY n DESC LIMIT 3;
