-- Everyday queries on lists, structs and maps. The first two also run on the files.

-- name: list_unnest
SELECT x.sku, ROUND(SUM(x.quantity * x.price)) AS total FROM (SELECT UNNEST(items) AS x FROM documents)
GROUP BY 1 ORDER BY total DESC, 1 LIMIT 5;

-- name: list_sum
SELECT SUM(LIST_SUM(scores)) FROM documents;

-- name: struct_member
SELECT address.city, COUNT(*) AS n FROM documents WHERE address.zip > 50000 GROUP BY 1 ORDER BY n DESC, 1 LIMIT 5;

-- name: struct_build
SELECT s.region, SUM(s.quantity) FROM (SELECT {'region': region, 'quantity': quantity, 'id': id} AS s FROM documents) GROUP BY 1 ORDER BY 1;

-- name: struct_arg_max
SELECT SUM(latest.zip) FROM (SELECT customer, ARG_MAX(address, id) AS latest FROM documents GROUP BY customer);

-- name: list_index
SELECT SUM(scores[1]), SUM(LEN(scores)) FROM documents;

-- name: list_contains
SELECT COUNT(*) FROM documents WHERE LIST_CONTAINS(tags, 'tag7');

-- name: list_aggregates
SELECT SUM(LIST_SUM(scores)), MAX(LIST_MAX(scores)) FROM documents;

-- name: list_transform_filter
SELECT SUM(LEN(LIST_FILTER(LIST_TRANSFORM(scores, lambda x: x * quantity), lambda x: x > 2000))) FROM documents;

-- name: list_sort
SELECT SUM(LIST_SORT(scores)[2]) FROM documents;

-- name: list_of_structs
SELECT ROUND(SUM(LIST_SUM(LIST_TRANSFORM(items, lambda x: x.quantity * x.price)))) FROM documents;

-- name: list_group_by
SELECT LEN(tags), COUNT(*) FROM (SELECT tags, COUNT(*) AS n FROM documents GROUP BY tags) GROUP BY 1 ORDER BY 1;

-- name: list_collect
SELECT SUM(LEN(LIST_DISTINCT(l))) FROM (SELECT customer, LIST(quantity) AS l FROM documents GROUP BY customer);

-- name: map_lookup
SELECT attributes['a'] AS a, SUM(attributes['b']) FROM documents GROUP BY a ORDER BY a;

-- name: embedding_nearest
SELECT id FROM embeddings ORDER BY LIST_COSINE_SIMILARITY(v, (SELECT v FROM embeddings WHERE id = 7)) DESC LIMIT 5;

-- name: list_literal
SELECT SUM(LIST_MAX([id, customer, quantity])) FROM documents;

-- name: list_concat_slice
SELECT SUM(LIST_SUM(LIST_CONCAT(scores[2:4], [quantity]))) FROM documents;

-- name: list_case
SELECT SUM(LIST_SUM(CASE WHEN quantity > 5 THEN scores ELSE COALESCE(LIST_REVERSE(scores), [0]) END)) FROM documents;

-- name: list_cast
SELECT SUM(LIST_MAX(scores::DOUBLE[])) FROM documents;

-- name: list_has_any
SELECT COUNT(*) FROM documents WHERE LIST_HAS_ANY(tags, ['tag1', 'tag2']);

-- name: list_equal
SELECT COUNT(*) FROM documents WHERE tags = ['tag1', 'tag2'];

-- name: list_join
SELECT SUM(LIST_SUM(b.scores)) FROM documents a JOIN documents b ON a.customer = b.id;

-- name: struct_collect
SELECT SUM(LIST_SUM(LIST_TRANSFORM(l, lambda x: x.quantity)))
FROM (SELECT customer, LIST({'id': id, 'quantity': quantity}) AS l FROM documents GROUP BY customer);

-- name: struct_group_by
SELECT COUNT(*), MAX(n) FROM (SELECT {'region': region, 'city': address.city} AS place, COUNT(*) AS n FROM documents GROUP BY place);

-- name: map_entries
SELECT k, COUNT(*) FROM (SELECT UNNEST(MAP_KEYS(attributes)) AS k FROM documents) GROUP BY k ORDER BY k;

-- name: embedding_distance
SELECT COUNT(*) FROM embeddings a, embeddings b WHERE a.id < 10 AND LIST_DISTANCE(a.v, b.v) < 5;

-- name: out_nested_parquet
COPY (SELECT id, scores, items, address FROM documents) TO '$dir/out.parquet' WITH (typed);
SELECT id, LIST_SUM(scores), items[-1].sku, items[1].price, address.city, address.latitude FROM '$dir/out.parquet';
-- duckdb:
COPY (SELECT id, scores, items, address FROM documents) TO '$dir/out.parquet';
