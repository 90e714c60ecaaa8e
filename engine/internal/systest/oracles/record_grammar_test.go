package oracles

import "strings"

// choices splits lines of choices, which semicolons separate. A choice that is listed twice comes
// twice as often.
func choices(text string) []string {
	all := strings.FieldsFunc(text, func(r rune) bool { return r == ';' || r == '\n' })
	for i := range all {
		all[i] = strings.TrimSpace(all[i])
	}
	return all
}

// recordClasses are the types that queries are about, by their share.
var recordClasses = choices(`date; date; date; date; date; date; timestamp; timestamp; timestamp; timestamp
	timestamp; timestamp; timestamp; timestamp; int; int; int; text; text; bool; time; time; interval; interval
	decimal; decimal; wide; wide; real; uuid; blob`)

// recordGrammar has the choices for each {symbol}. A symbol that also has a rule "symbol constant"
// is a type: its expressions nest, and end in a column or a constant. Further symbols are
//
//	{column CLASS}   a column of that class
//	{cell NAME}      a text from the column of that name
var recordGrammar = map[string][]string{
	"date": choices(`DATE({when}); CAST({when} AS DATE); {when}::DATE; TRY_CAST({text} AS DATE); CAST({text} AS DATE)
		({date} + {amount}); ({date} - {amount}); ({int} + {date}); ({date} + {int}); LAST_DAY({when})
		({date} + INTERVAL {count} {day unit}); ({date} - INTERVAL ({amount}) {day unit})
		DATE_ADD({date}, INTERVAL {count} {day unit}); DATE_SUB({date}, INTERVAL ({amount}) {day unit})
		ADDDATE({date}, {amount}); SUBDATE({date}, INTERVAL {count} {day unit}); DATEADD({day unit}, {amount}, {date})
		DATE_TRUNC('{day unit}', {when}); DATE_TRUNC({unit}, {date}); TIME_BUCKET({width}, {date})
		DATE_BIN({width}, {date}, {date}); FROM_DAYS(TO_DAYS({when}) + {amount}); FROM_DAYS({amount})
		MAKEDATE({year}, {amount}); MAKE_DATE({year}, {int}, {int}); MAKE_DATE(YEAR({when}), MONTH({when}), 28)
		STR_TO_DATE({text}, '%Y-%m-%d'); STR_TO_DATE(DATE_FORMAT({when}, '%d.%m.%Y'), '%d.%m.%Y')
		TO_DATE(TO_CHAR({when}, 'DD Mon YYYY'), 'DD Mon YYYY'); TO_DATE({text}, 'YYYY-MM-DD')
		LEAST(CURDATE(), DATE '{cell d}'); CAST(STRFTIME({when}, '%Y%m%d')::INT AS DATE)`),
	"date constant": choices(`DATE '{cell d}'; DATE '{cell d}'; DATE '{cell d_full}'; DATE '{cell d_old}'; '{cell d}'::DATE
		CAST('{cell d_names}' AS DATE); DATE '{cell d_slash}'; DATE '{cell d_inf}'; DATE '{cell d_ends}'
		DATE '9999-12-31'; DATE '0001-01-01'; DATE 'infinity'; NULL::DATE`),
	"date peer": choices(`{date}; {date}; {date}; {date}; {date}; {date}; {timestamp}; {timestamp}
		'{cell d}'; '{cell d}'; {odd time}`),

	"timestamp": choices(`TIMESTAMP({when}); DATETIME({when}); CAST({when} AS TIMESTAMP); {when}::TIMESTAMPTZ
		TRY_CAST({text} AS TIMESTAMP); CAST({text} AS TIMESTAMP); ({date} + {time})
		({when} + {interval}); ({when} - {interval}); ({interval} + {when}); ({timestamp} + {int}); ({timestamp} - {float})
		({when} + INTERVAL {count} {any unit}); ({when} - INTERVAL ({amount}) {any unit})
		({timestamp} + INTERVAL ({amount}) {any unit}); ({timestamp} + ({timestamp} - {timestamp}) / 2)
		DATE_ADD({when}, INTERVAL ({amount}) {any unit}); DATE_SUB({when}, INTERVAL {count} {any unit})
		DATE_ADD({when}, {interval}); TIMESTAMPADD({any unit}, {amount}, {when})
		DATE_TRUNC({unit}, {when}); DATE_TRUNC({unit}, {timestamp}); DATE_TRUNC({unit}, {when}, {zone})
		TIME_BUCKET({width}, {when}); TIME_BUCKET({width}, {when}, {when}); TIME_BUCKET({width}, {when}, {zone})
		DATE_BIN({width}, {timestamp}); DATE_BIN({width}, {when}, {timestamp constant})
		({when} AT TIME ZONE {zone}); ({timestamp} AT TIME ZONE {zone} AT TIME ZONE {zone}); TIMEZONE({zone}, {when})
		CONVERT_TZ({when}, {zone}, {zone}); FROM_UNIXTIME({seconds}); TO_TIMESTAMP({seconds})
		EPOCH_MS(EPOCH_MS({when}) + {int}); EPOCH_MS({amount}); MAKE_TIMESTAMP(EPOCH_US({when})); MAKE_TIMESTAMP({amount})
		MAKE_TIMESTAMP({year}, 2, {int}, {int}, 30, {float}); STRPTIME({text}, {c format}); TRY_STRPTIME({text}, '%Y-%m-%d')
		STRPTIME(STRFTIME({when}, '%d/%m/%Y %H:%M +0200'), '%d/%m/%Y %H:%M %z'); STR_TO_DATE({text}, {mysql format})
		TO_TIMESTAMP({text}, 'YYYY-MM-DD HH24:MI:SS'); LEAST(NOW(), TIMESTAMP '{cell ts}')`),
	"timestamp constant": choices(`TIMESTAMP '{cell ts}'; TIMESTAMP '{cell ts_full}'; TIMESTAMP '{cell ts_us}'
		TIMESTAMP '{cell ts_ns}'; TIMESTAMPTZ '{cell ts_zones}'; '{cell ts_ms}'::TIMESTAMP; TIMESTAMP '{cell ts_old}'
		CAST('{cell ts_forms}' AS TIMESTAMP); TIMESTAMP '{cell ts_ends}'; TIMESTAMP '9999-12-31 23:59:59'
		TIMESTAMP '-infinity'; NULL::TIMESTAMP`),
	"timestamp peer": choices(`{timestamp}; {timestamp}; {timestamp}; {timestamp}; {timestamp}; {timestamp}; {date}; {date}
		'{cell ts}'; '{cell ts_zones}'; {odd time}`),

	"time": choices(`TIME({timestamp}); {timestamp}::TIME; CAST({time} AS TIME); TRY_CAST({text} AS TIME)
		({time} + {interval}); ({time} - {interval}); ({time} + INTERVAL ({amount}) {clock unit})
		MAKE_TIME({int}, {int}, {float}); DATE_TRUNC('{clock unit}', {time}); TIME_BUCKET(INTERVAL 15 MINUTE, {time})`),
	"time constant": choices(`TIME '{cell tm}'; TIME '{cell tm_us}'; TIME '9:00'; '9:30 PM'::TIME; TIME '00:00:00'; NULL::TIME`),
	"time peer":     choices(`{time}; {time}; {time}; '{cell tm}'; '12:30'`),

	"interval": choices(`({timestamp} - {when}); ({when} - {timestamp}); ({timestamp} - {timestamp})::INTERVAL; ({time} - {time})
		AGE({when}, {when}); AGE({when}, {when}); AGE(CURDATE()); ({interval} + {interval}); ({interval} - {interval})
		({interval}::INTERVAL * {amount}); ({interval}::INTERVAL / {int}); ({interval}::INTERVAL * {float}); (- {interval})
		ABS({interval}); INTERVAL ({amount}) {any unit}; TO_{plural unit}({amount}); TO_{plural unit}({int})
		TIMEDIFF({timestamp}, {timestamp}); TIMEDIFF({time}, {time}); SEC_TO_TIME({amount}); MAKETIME({int}, 30, {int})
		DATE_TRUNC('{any unit}', {interval}); CAST(CAST({interval} AS STRING) AS INTERVAL)`),
	"interval constant": choices(`INTERVAL {count} {any unit}; INTERVAL {count} {any unit}; INTERVAL '1 day 02:30'
		INTERVAL '1 month 3 days'; INTERVAL '1.5 seconds'; '{cell iv}'::INTERVAL; '{cell iv_months}'::INTERVAL; NULL::INTERVAL`),
	"interval peer": choices(`{interval}; {interval}; {interval}; {interval}; '36 hours'`),

	// The types int, float, text and bool are what date functions return and take.
	"int": choices(`{date part}({when}); {date part}({when}); {date part}({when}); {date part}({when}); {date part}({when})
		{clock part}({when}); {clock part}({timestamp}); {clock part}({time}); {clock part}({interval})
		EXTRACT({field} FROM {when}); EXTRACT({field} FROM {when}); DATE_PART('{field}', {when}); DATE_PART({unit}, {when})
		EXTRACT({any unit} FROM {interval}); WEEK({when}, {mode}); YEARWEEK({when}, {mode})
		({date} - {date}); ({date} - {date}); ({date} - '{cell d}'); DATEDIFF({when}, {when}); DATEDIFF({unit}, {when}, {when})
		DATE_DIFF('{any unit}', {when}, {when}); TIMESTAMPDIFF({any unit}, {when}, {when}); DATEDIFF(NOW(), CURDATE())
		EPOCH_MS({when}); EPOCH_US({when}); EPOCH_NS({when}); UNIX_TIMESTAMP({when}); TIME_TO_SEC({time})
		TIME_TO_SEC({timestamp}); LENGTH({when}); TRY_CAST({when} AS INT)`),
	"int constant": choices(`0; 1; 2; 7; 30; 365; (-1); (-13)`),
	"int peer":     choices(`{int}`),
	"float": choices(`EPOCH({when}); EPOCH({interval}); EPOCH({time}); EXTRACT(EPOCH FROM {timestamp} - {timestamp})
		(({timestamp} - {timestamp}) * 24); ({interval}::INTERVAL / INTERVAL 1 HOUR)`),
	"float constant": choices(`0.5; 1.25; 59.999999; (-1.5)`),
	"float peer":     choices(`{float}; {int}`),
	"text": choices(`CAST({when} AS STRING); {when}::VARCHAR; CAST({time} AS STRING); CAST({interval} AS STRING)
		({when} || ''); CONCAT({date}, ' ', {time}); LEFT({when}, {length}); SUBSTR({when}, 1, {length}); SUBSTR({when}, 6, 5)
		UPPER({when}); REPLACE({when}, '-', '/'); DAYNAME({when}); MONTHNAME({when}); TYPEOF({when})
		STRFTIME({when}, {c format}); STRFTIME({when}, {c format}); STRFTIME('%Y-%m', {when})
		DATE_FORMAT({when}, {mysql format}); DATE_FORMAT({when}, {mysql format}); TIME_FORMAT({time}, '%H.%i.%s %p')
		TIME_FORMAT({timestamp}, {mysql format}); TO_CHAR({when}, {postgres format}); TO_CHAR({when}, {postgres format})
		FROM_UNIXTIME({seconds}, {mysql format}); CAST([{when}, {when}] AS STRING); TO_JSON({when})::STRING`),
	"text constant": choices(`'{cell d}'; '{cell ts}'; '{cell ts_zones}'; '{cell d_names}'; '2024-02'; 'n/a'`),
	"text peer":     choices(`{text}`),
	"bool": choices(`({date} {comparison} {date peer}); ({date} {comparison} {date peer}); ({date peer} {comparison} {date})
		({timestamp} {comparison} {timestamp peer}); ({timestamp} {comparison} {timestamp peer})
		({column date} {comparison} {date constant}); ({column timestamp} {comparison} {timestamp constant})
		({time} {comparison} {time peer}); ({interval} {comparison} {interval peer}); ({int} {comparison} {int})
		({timestamp} - {timestamp} > {float constant}); ({date} {comparison} 20240229); ({when} {comparison} {text})
		({when} {not} BETWEEN {date peer} AND {timestamp peer}); ({when} {not} IN ({date constant}, {timestamp constant}, '{cell d}'))
		({date} {not} IN ({date peer}, {date peer})); ({when} IS {not} NULL); ({when} IS {not} DISTINCT FROM {when})
		({when} {not} LIKE '2024-0%'); ISFINITE({when}); ISINF({when}); (CURTIME() IS NULL OR {bool})
		(NOT {bool}); ({bool} AND {bool}); ({bool} OR {bool})`),
	"bool peer": choices(`{bool}`),

	"decimal": choices(`({decimal} + {decimal peer}); ({decimal peer} - {decimal}); ({decimal} * {decimal peer})
		({decimal} / {decimal peer}); ({decimal} % {decimal constant}); (- {decimal}); ABS({decimal}); SIGN({decimal})
		ROUND({decimal}, {digits}); TRUNC({decimal}, {digits}); ROUND({decimal}); FLOOR({decimal} * 100); CEIL({decimal})
		CAST({decimal} AS {decimal type}); CAST({column float} AS {decimal type}); CAST({decimal}::STRING AS {decimal type})
		CAST({decimal} AS INT); CAST({decimal} AS DOUBLE); ({decimal} DIV 2)`),
	"decimal constant": choices(`4.35; 0.1; 1.005::DECIMAL(6, 3); CAST('{cell price}' AS DECIMAL(10, 2)); ({cell rate})
		100::NUMERIC; NULL::DECIMAL(10, 2)`),
	"decimal peer": choices(`{decimal}; {decimal}; {decimal}; {decimal constant}; {column int}; 3; {column float}`),
	"wide": choices(`({wide} + {wide peer}); ({wide} - {wide peer}); ({wide} * {wide peer}); ({wide} / {wide peer})
		({wide} % 10); (- {wide}); ABS({wide}); ROUND({wide}, {digits}); FLOOR({wide}); CAST({wide} AS {wide type})
		CAST({wide}::STRING AS {wide type}); CAST({decimal} AS {wide type}); TRY_CAST({wide} AS INT); CAST({wide} AS DOUBLE)`),
	"wide constant": choices(`12345678901234567890; '{cell long_id}'::DECIMAL(20, 0); '{cell fine}'::DECIMAL(38, 18)
		19.99::DECIMAL(38, 18); {cell unsigned_id}::UBIGINT; ({cell huge})::HUGEINT
		170141183460469231731687303715884105727::HUGEINT; NULL::HUGEINT`),
	"wide peer":     choices(`{wide}; {wide}; {decimal}; 1; {column int}`),
	"real":          choices(`({real} + {real peer}); ({real} * {real peer}); CAST({decimal} AS REAL); CAST({real} AS DOUBLE); ROUND({real}, 3)`),
	"real constant": choices(`0.1::REAL; 4.35::FLOAT4; '{cell single}'::REAL; NULL::REAL`),
	"real peer":     choices(`{real}; {real}; 0.1; 0.5; {column float}`),
	"uuid":          choices(`CAST({uuid} AS STRING); CAST(UPPER({uuid}) AS UUID); LOWER({uuid}); TRY_CAST(LEFT({uuid}, 8) AS UUID)`),
	"uuid constant": choices(`'{cell guid}'::UUID; CAST('{cell guid}' AS UUID); NULL::UUID`),
	"uuid peer":     choices(`{uuid}; '{cell guid}'`),
	"blob":          choices(`UNHEX(HEX({blob})); FROM_BASE64(TO_BASE64({blob})); ({blob} || {blob}); HEX({blob}); MD5({blob})`),
	"blob constant": choices(`UNHEX('FFFE'); UNHEX('0001'); FROM_BASE64('YWJj')`),
	"blob peer":     choices(`{blob}; 'abc'`),

	"when":     choices(`{date}; {date}; {date}; {date}; {date}; {timestamp}; {timestamp}; {timestamp}; {timestamp}; {timestamp}; {timestamp}; {text}`),
	"odd time": choices(`NULL; NULL; '2024-03'; 'n/a'; 'infinity'; '{cell d_names}'; '{cell ts_ns}'; {column text}`),
	"amount":   choices(`{int}; {int}; {column int}; {column int}; {int constant}; {int constant}; {column large}; {large}`),
	"large":    choices(`8000; 3000000; (-800000); 2147483648; 9223372036854775807`),
	"count":    choices(`1; 1; 2; 3; 13; 90; 0; -1; -25; 100000`),
	"seconds":  choices(`UNIX_TIMESTAMP({when}); EPOCH({timestamp}); {amount}; {float}; 1709164800`),
	"year":     choices(`2024; 1969; 1; 9999; 10000; YEAR({when}); YEAR({when})`),
	"mode":     choices(`0; 1; 2; 3; 4; 5; 6; 7; {column int}`),
	"length":   choices(`4; 7; 10; 13; 19; 30`),
	"digits":   choices(`0; 1; 2; 3; -1`),
	"not":      {"", "", "NOT"},

	"comparison": choices(`=; =; <>; <; <=; >; >=; <=>`),
	"date part": choices(`YEAR; QUARTER; MONTH; DAY; DAYOFMONTH; DAYOFWEEK; DAYOFYEAR; ISODOW; ISOYEAR; WEEK; WEEKDAY
		WEEKOFYEAR; YEARWEEK; TO_DAYS`),
	"clock part": choices(`HOUR; MINUTE; SECOND; MILLISECOND; MICROSECOND`),
	"field":      choices(`{any unit}; {any unit}; {any unit}; DOW; DOY; ISODOW; ISOYEAR; EPOCH; YEAR_MONTH; DAY_HOUR`),

	"unit":        choices(`'{any unit}'; '{any unit}'; '{any unit}'; '{any unit}'; '{any unit}'; {column unit}`),
	"any unit":    choices(`{day unit}; {clock unit}`),
	"day unit":    choices(`DAY; DAY; DAY; WEEK; WEEK; MONTH; MONTH; MONTH; QUARTER; YEAR; YEAR; DECADE; CENTURY; MILLENNIUM`),
	"clock unit":  choices(`HOUR; HOUR; MINUTE; SECOND; MILLISECOND; MICROSECOND`),
	"plural unit": choices(`YEARS; MONTHS; WEEKS; HOURS; MINUTES; SECONDS; MILLISECONDS; MICROSECONDS`),
	"width": choices(`INTERVAL 15 MINUTE; INTERVAL 1 HOUR; INTERVAL 1 DAY; '2 days'; INTERVAL 1 WEEK; INTERVAL 1 MONTH
		INTERVAL 5 MONTH; INTERVAL 1 YEAR; '250 ms'; INTERVAL 7 HOUR`),
	"width of range": choices(`INTERVAL 1 DAY; INTERVAL 30 DAY; INTERVAL 1 MONTH; INTERVAL 1 HOUR; INTERVAL 1 YEAR`),
	"zone":           choices(`'UTC'; 'Europe/Berlin'; 'Europe/Berlin'; 'America/New_York'; 'Asia/Kolkata'; '+02:00'; {column zone}`),
	"c format": choices(`'%Y-%m-%d'; '%Y-%m-%d %H:%M:%S'; '%Y-%m'; '%Y'; '%d.%m.%y %I:%M %p'; '%a %b %j %U'; '%H:%M:%S.%f'
		'%S.%g'; {column format}`),
	"mysql format":    choices(`'%Y-%m-%d'; '%Y-%m-%d %H:%i:%s'; '%Y-%m'; '%W %M %D %Y'; '%x-%v'; '%r %f'; {column format}`),
	"postgres format": choices(`'YYYY-MM-DD'; 'YYYY-MM-DD HH24:MI:SS'; 'Dy DD Mon YY'; 'IYYY-IW'; 'HH12:MI AM'; 'SS.US'; 'Q'`),
	"decimal type":    choices(`DECIMAL(10, 2); DECIMAL(12, 1); DECIMAL(15, 4); DECIMAL(9, 0); NUMERIC`),
	"wide type":       choices(`DECIMAL(38, 18); DECIMAL(38, 2); DECIMAL(20, 0); DECIMAL(18, 0); HUGEINT; UBIGINT`),

	"direction": choices(`ASC; DESC; ASC NULLS FIRST; DESC NULLS LAST`),
	"join":      choices(`JOIN; JOIN; LEFT JOIN; FULL JOIN`),
	"set":       choices(`UNION; UNION; UNION ALL; UNION ALL; UNION ALL; INTERSECT; EXCEPT`),
	"picking":   choices(`MIN; MAX; MIN; MAX; MODE; MEDIAN`),
}

// recordConditionals are further choices for every type T. {test} is a condition that suits T.
var recordConditionals = choices(`CASE WHEN {test} THEN {T} ELSE {T peer} END; CASE WHEN {test} THEN {T} END
	CASE WHEN {test} THEN {T peer} WHEN {test} THEN {T} ELSE {T} END; CASE {T} WHEN {T peer} THEN {T} ELSE {T peer} END
	COALESCE({T}, {T peer}); COALESCE({T}, {T peer}, {T}); IFNULL({T}, {T peer}); IF({test}, {T}, {T peer})
	NULLIF({T}, {T peer}); GREATEST({T}, {T peer}); LEAST({T peer}, {T}); GREATEST({T}, {T}, {T peer})`)

// recordForms are the queries for every type T. They read the sources {a} and {b}. {x} and {y} are
// expressions over the first, and {z} is one over the second; each is the same in all its places.
// The order of rows counts only if a query ends with an ORDER BY that leaves no ties.
var recordForms = choices(`SELECT id, {x} AS x FROM {a}; SELECT id, {x} AS x FROM {a}; SELECT id, {x} AS x FROM {a}
	SELECT id, {x} AS x FROM {a}; SELECT id, {x} AS x, {y} AS y FROM {a}; SELECT id, {x} AS x, {y} AS y FROM {a}
	SELECT id, {x} AS x, CAST({x} AS STRING) AS s, {x} {comparison} {y} AS c FROM {a}
	SELECT id FROM {a} WHERE {test}; SELECT id, {x} AS x FROM {a} WHERE {test}
	SELECT id, {x} AS x FROM {a} WHERE {x} {comparison} {y}; SELECT COUNT(*) AS n FROM {a} WHERE {x} {not} BETWEEN {y} AND {T}
	SELECT {x} AS x, COUNT(*) AS n FROM {a} GROUP BY 1; SELECT {x} AS x, MIN({y}) AS y FROM {a} GROUP BY 1 ORDER BY 1 {direction}
	SELECT k, {x} AS x, COUNT(*) AS n FROM {a} GROUP BY ROLLUP (1, 2)
	SELECT k, MAX({x}) AS x FROM {a} GROUP BY k HAVING MAX({x}) {comparison} MIN({y})
	SELECT id, {x} AS x FROM {a} ORDER BY 2 {direction}, id; SELECT id FROM {a} ORDER BY {x} {direction}, id LIMIT 5
	SELECT DISTINCT {x} AS x FROM {a}; SELECT DISTINCT ON ({x}) id, {x} AS x FROM {a} ORDER BY {x}, id
	SELECT MIN({x}) AS lo, MAX({x}) AS hi, COUNT({x}) AS n, COUNT(DISTINCT {x}) AS different FROM {a}
	SELECT k, {picking}({x}) AS x, QUANTILE_DISC({x}, 0.25) AS q FROM {a} GROUP BY k
	SELECT k, ARG_MAX(id, {x}) AS at, ARG_MIN({x}, id) AS x, LAST({y} ORDER BY id) AS y FROM {a} GROUP BY k
	SELECT k, LIST({x} ORDER BY id) AS l, STRING_AGG({x}, '|' ORDER BY id) AS s FROM {a} GROUP BY k
	SELECT a.id, b.id AS other, {z} AS z FROM {a} {join} {b} ON {x} = {z}
	SELECT a.id, COUNT(b.id) AS n FROM {a} LEFT JOIN {b} ON a.k = b.k AND {x} {comparison} {z} GROUP BY a.id
	SELECT * FROM (SELECT id, {x} AS v FROM {a}) p {join} (SELECT id AS other, {z} AS v FROM {b}) q USING (v)
	SELECT {x} AS v FROM {a} {set} SELECT {z} FROM {b}; SELECT {x} AS v FROM {a} {set} SELECT {y} FROM {a}
	SELECT v, COUNT(*) AS n FROM (SELECT {x} AS v FROM {a} UNION ALL SELECT {z} FROM {b}) GROUP BY v ORDER BY v
	SELECT id, {over v} AS w FROM (SELECT id, k, {x} AS v FROM {a} UNION ALL SELECT id, k, {z} FROM {b}) a
	SELECT id, v, {over v} AS w FROM (SELECT id, k, {x} AS v FROM {a} ORDER BY id LIMIT 20) a
	SELECT {over v} AS w FROM (SELECT MIN(id) AS id, k, MAX({x}) AS v FROM {a} GROUP BY k) a
	SELECT id FROM {a} WHERE {x} {not} IN (SELECT {z} FROM {b} WHERE b.k = 1)
	SELECT id, {x} AS x FROM {a} WHERE {x} {comparison} (SELECT {picking}({z}) FROM {b})
	SELECT id, (SELECT MAX({z}) FROM {b} WHERE b.k = a.k) AS z FROM {a} WHERE EXISTS (SELECT 1 FROM {b} WHERE {z} = {x})
	WITH c AS (SELECT id, {x} AS v FROM {a}) SELECT p.id, p.v, q.v AS next, p.v < q.v AS rises FROM c p JOIN c q ON q.id = p.id + 1
	WITH c AS (SELECT id, k, {x} AS v FROM {a}) SELECT id, {over v} AS w FROM c a WHERE v < (SELECT MAX(v) FROM c)
	SELECT id, LAG({x}) OVER (ORDER BY id) AS x, LEAD({x}, 2, {y}) OVER (PARTITION BY k ORDER BY id) AS y FROM {a}
	SELECT id, RANK() OVER (ORDER BY {x} {direction}) AS r, COUNT(*) OVER (PARTITION BY {y}) AS n FROM {a}
	SELECT id, MAX({x}) OVER (ORDER BY id ROWS 2 PRECEDING) AS x, FIRST_VALUE({y}) OVER (PARTITION BY k ORDER BY {x}, id) AS y FROM {a}`)

var recordTimeForms = choices(`SELECT id, {x} - LAG({x}) OVER (ORDER BY {x}, id) AS gap FROM {a}
	SELECT id, COUNT(*) OVER (ORDER BY {x} RANGE {width of range} PRECEDING) AS n FROM {a}
	SELECT id, MIN({y}) OVER (ORDER BY {x} DESC RANGE BETWEEN {width of range} PRECEDING AND {width of range} FOLLOWING) AS y FROM {a}
	SELECT k, MAX({x}) - MIN({x}) AS span, MAX({x}) + 7 AS later, AVG({x} - DATE '2024-01-01') AS mean FROM {a} GROUP BY k
	SELECT a.id, {z} AS z FROM {a} ASOF JOIN {b} ON {x} >= {z}
	SELECT s, COUNT(id) AS n FROM GENERATE_SERIES(DATE '2024-01-31', DATE '2024-04-30', INTERVAL 1 MONTH) AS s LEFT JOIN {a} ON DATE({x}) = s GROUP BY s`)

var recordSumForms = choices(`SELECT k, SUM({x}) AS total, AVG({x}) AS mean FROM {a} GROUP BY k
	SELECT SUM({x}) AS total, SUM(DISTINCT {x}) AS different, MEDIAN({x}) AS middle FROM {a}
	SELECT id, SUM({x}) OVER (ORDER BY id) AS total FROM {a}`)

// recordFormsOf has further queries for some types.
var recordFormsOf = map[string][]string{
	"date": recordTimeForms, "timestamp": recordTimeForms,
	"interval": recordSumForms, "decimal": recordSumForms, "wide": recordSumForms, "real": recordSumForms,
}
