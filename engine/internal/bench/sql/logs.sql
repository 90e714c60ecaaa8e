-- Queries of a dashboard. logs.go puts new constants in place of the words with a dollar sign.

-- name: tenant_by_day
SELECT date_trunc('day', ts) AS d, count(*), avg(duration) FROM logs WHERE tenant = $tenant GROUP BY d ORDER BY d;

-- name: tenant_slowest
SELECT * FROM logs WHERE tenant = $tenant ORDER BY duration DESC, ts LIMIT 20;

-- name: trace
SELECT * FROM logs WHERE trace_id = $trace ORDER BY ts;

-- name: day_by_minute
SELECT date_trunc('minute', ts) AS m, count(*), avg(duration) FROM logs WHERE ts >= $start AND ts < $day_later GROUP BY m ORDER BY m;

-- name: ten_traces
SELECT trace_id, count(*), min(ts), max(duration) FROM logs WHERE trace_id IN ($ten_traces) GROUP BY trace_id;

-- name: incident_join
SELECT l.service, count(*), max(l.duration) FROM logs l JOIN incidents i ON l.trace_id = i.trace_id WHERE i.incident = $number
-- clickhouse: AND l.trace_id IN (SELECT trace_id FROM incidents WHERE incident = $number)
GROUP BY l.service;

-- name: tenant_latest
SELECT * FROM logs WHERE tenant = $tenant ORDER BY ts DESC LIMIT 100;

-- name: latest_errors
SELECT * FROM logs WHERE level = 'error' AND ts < $day_later ORDER BY ts DESC LIMIT 100;

-- name: tenant_day_traces
SELECT service, count(DISTINCT trace_id) FROM logs WHERE tenant = $tenant AND ts >= $start AND ts < $day_later GROUP BY service;

-- name: text_search
SELECT service, count(*) FROM logs WHERE message LIKE '%/orders/$number %' GROUP BY service;

-- name: slow_by_service
SELECT service, status, count(*), avg(duration) FROM logs WHERE duration > $number GROUP BY service, status;

-- name: worst_tenants
SELECT tenant, count(*) AS n FROM logs WHERE status >= 500 OR duration > 1000 + $number GROUP BY tenant ORDER BY n DESC, tenant LIMIT 10;

-- name: user
SELECT * FROM logs WHERE user_id = $user ORDER BY ts;

-- name: day_top_traces
SELECT trace_id, count(*), sum(duration) AS total FROM logs WHERE ts >= $start AND ts < $day_later
GROUP BY trace_id ORDER BY total DESC, trace_id LIMIT 10;

-- name: tenant_latest_errors
SELECT * FROM logs WHERE tenant = $tenant AND level = 'error' ORDER BY ts DESC LIMIT 100;
