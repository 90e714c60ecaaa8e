-- The tables of the suites pipeline and steps. Both systems run these statements.
CREATE TABLE trips AS SELECT i AS n, md5(i::TEXT)::UUID AS id, md5((i * 7919 % 80021)::TEXT)::UUID AS rider, TIMESTAMP '2025-01-01' + to_microseconds(i * 20000003) AS began,
  ((i * 104729 % 900001) * 0.01)::DECIMAL(38, 9) AS fare, ((i % 977) || '.' || (100000000000000000 + i * 700000000117))::DECIMAL(38, 18) AS credits, md5('x' || i)::BLOB AS mark,
  {kind: 'kind' || (i % 4), year: 2000 + i * 31 % 25} AS car, [{zone: 'z' || (i * 17 % 3001), toll: ((i % 1999) * 0.01)::DECIMAL(8, 2)}, {zone: 'z' || (i % 2003), toll: 0.5::DECIMAL(8, 2)}] AS stops,
  '{"flags":["f' || (i % 5) || '","f' || (i % 7) || '"],"seq":' || i || '}' AS extra, 'from ' || i || ' to the ' || (i % 911) || ' gate by ' || (i % 13) AS note
FROM range($size) r(i);
CREATE TABLE cells AS SELECT i % 200 AS x, i // 200 AS y, (i % 200 // 8 + i // 1600) % 5 AS crop FROM range(least(40000, $size // 5)) r(i);
CREATE TABLE moves AS FROM (VALUES (0, 1), (1, 0), (0, -1), (-1, 0)) v(dx, dy);
