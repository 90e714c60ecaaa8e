-- Documents with lists, a list of structs, a struct and a map; and embeddings of 64 floats.
COPY (
SELECT i AS id, below(i, 1, $size // 20) AS customer, 'r' || below(i, 2, 20) AS region, 1 + below(i, 3, 9) AS quantity,
	list_transform(range(below(i, 4, 7)), lambda k: below(8 * i + k, 5, 1000)) AS scores,
	list_transform(range(below(i, 6, 4)), lambda k: 'tag' || below(8 * i + k, 7, 30)) AS tags,
	list_transform(range(1 + below(i, 8, 3)), lambda k: {'sku': 'S' || below(8 * i + k, 9, 5000),
		'quantity': 1 + below(8 * i + k, 10, 9), 'price': (100 + below(8 * i + k, 11, 9900)) / 100}) AS items,
	{'city': 'city' || below(i, 12, 500), 'zip': 10000 + below(i, 13, 80000), 'latitude': below(i, 14, 9000000) / 1e5} AS address,
	MAP {'a': below(i, 15, 10), 'b': below(i, 16, 100), 'k' || below(i, 17, 5): 1} AS attributes
FROM range($size) r(i) ORDER BY id) TO '$dir/documents.parquet';
COPY (SELECT i AS id, list_transform(range(64), lambda k: (below(64 * i + k, 18, 2000001) / 1e6 - 1)::FLOAT) AS v
FROM range($size // 20) r(i) ORDER BY id) TO '$dir/embeddings.parquet';
