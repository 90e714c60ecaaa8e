-- Events as JSON lines, nested up to five levels, with unique identifiers in the nested object.
COPY (
SELECT 'user:' || lower(hex(h(zipf(i, 1, $size // 5), 2))) AS actor, 1751328000000000 + i * 86000 + below(i, 3, 2000) AS time_us,
	seldom(i, 4, 0.97, 'change', 'account') AS kind,
	{revision: lower(hex(h(i, 5))), operation: seldom(i, 6, 0.95, 'create', 'delete'),
		collection: pick(i, 7, ['feed.like', 'feed.post', 'graph.follow', 'feed.repost', 'graph.block', 'actor.profile', 'graph.list']),
		key: lower(hex(h(i, 8))), digest: md5(i::VARCHAR),
		record: {created: strftime(make_timestamp(time_us), '%Y-%m-%dT%H:%M:%S.%gZ'), language: pick(i, 9, ['en', 'ja', 'pt', 'de', 'es']),
			text: words(i, 10) || seldom(i, 13, 0.3, ' ' || slova(i, 14), ''),
			reply: {depth: zipf(i, 17, 12), parent: {id: md5(zipf(i, 18, $size)::VARCHAR), uri: 'https://' || host(zipf(i, 19, 900)) || '/' || below(i, 20, 100000)}}}
	} AS detail
FROM range($size) r(i)) TO '$dir/events.jsonl' (FORMAT json);
