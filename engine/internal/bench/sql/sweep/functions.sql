-- Scalar functions, operators and casts, one kind in each query.

-- name: fn_abs
SELECT avg(abs(rnd - 1000000000)) FROM t;
-- name: fn_abs_float
SELECT avg(abs(f - 500)) FROM t;
-- name: fn_sign
SELECT avg(sign(f - 500)) FROM t;
-- name: fn_acos
SELECT avg(acos(f / 1000)) FROM t;
-- name: fn_asin
SELECT avg(asin(f / 1000)) FROM t;
-- name: fn_atan
SELECT avg(atan(f)) FROM t;
-- name: fn_atan2
SELECT avg(atan2(f, k1k + 1)) FROM t;
-- name: fn_sin
SELECT avg(sin(f) + 2) FROM t;
-- name: fn_cos
SELECT avg(cos(f) + 2) FROM t;
-- name: fn_tan
SELECT avg(tan(f / 1000)) FROM t;
-- name: fn_cot
SELECT avg(cot(f / 1000 + 0.1)) FROM t;
-- name: fn_cbrt
SELECT avg(cbrt(f)) FROM t;
-- name: fn_sqrt
SELECT avg(sqrt(f)) FROM t;
-- name: fn_exp
SELECT avg(exp(f / 100)) FROM t;
-- name: fn_ln
SELECT avg(ln(f + 1)) FROM t;
-- name: fn_log10
SELECT avg(log10(f + 1)) FROM t;
-- name: fn_log2
SELECT avg(log2(f + 1)) FROM t;
-- name: fn_log_base
SELECT avg(log(3, f + 1)) FROM t;
-- name: fn_pow_square
SELECT avg(pow(f, 2)) FROM t;
-- name: fn_pow
SELECT avg(pow(f, 1.7)) FROM t;
-- name: fn_pow_column
SELECT avg(pow(1.01, k1k)) FROM t;
-- name: fn_degrees
SELECT avg(degrees(f) + radians(f) * pi()) FROM t;
-- name: fn_ceil
SELECT avg(ceil(f)) FROM t;
-- name: fn_floor
SELECT avg(floor(f)) FROM t;
-- name: fn_round
SELECT avg(round(f)) FROM t;
-- name: fn_round_digits
SELECT avg(round(f, 2)) FROM t;
-- name: fn_round_integer
SELECT avg(round(rnd, -3)) FROM t;
-- name: fn_round_decimal
SELECT avg(round(price, 1)) FROM t;
-- name: fn_trunc
SELECT avg(trunc(f)) FROM t;
-- name: fn_trunc_digits
SELECT avg(trunc(f, 1)) FROM t;
-- name: fn_bit_count
SELECT avg(bit_count(rnd)) FROM t;
-- name: fn_bits
SELECT avg(xor(rnd & 65535, id | 7) + (rnd >> 3) + (k1k << 2) + ~id) FROM t;
-- name: fn_add_multiply
SELECT avg(rnd * 3 + id - k1k) FROM t;
-- name: fn_negate
SELECT avg(-rnd) FROM t;
-- name: fn_divide
SELECT avg(rnd / (k1k + 1)) FROM t;
-- name: fn_divide_whole
SELECT avg(rnd // 1000) FROM t;
-- name: fn_divide_column
SELECT avg(rnd // (k1k + 1)) FROM t;
-- name: fn_modulo
SELECT avg(rnd % 97) FROM t;
-- name: fn_modulo_column
SELECT avg(rnd % (k1k + 1)) FROM t;
-- name: fn_modulo_float
SELECT avg(f % 7) FROM t;
-- name: fn_float_arithmetic
SELECT avg(f * f / 3 - f) FROM t;
-- name: fn_decimal_arithmetic
SELECT avg(price * 1.19 + price) FROM t;
-- name: fn_decimal_divide
SELECT avg(price / (k10 + 1)) FROM t;
-- name: fn_decimal_wide
SELECT avg(CAST(price AS DECIMAL(38, 10)) * rnd) FROM t;
-- name: fn_coalesce
SELECT avg(coalesce(void, gaps, k10)) FROM t;
-- name: fn_nullif
SELECT avg(nullif(k10, 3)) FROM t;
-- name: fn_if
SELECT avg(if(flag, rnd, id)) FROM t;
-- name: fn_greatest
SELECT avg(greatest(k1k, k100k, run)) FROM t;
-- name: fn_least_float
SELECT avg(least(f, 500)) FROM t;
-- name: fn_case_ranges
SELECT avg(CASE WHEN k1k < 100 THEN 1 WHEN k1k < 400 THEN 2 WHEN k1k < 800 THEN 3 ELSE 4 END) FROM t;
-- name: fn_case_values
SELECT avg(CASE k10 WHEN 0 THEN 7 WHEN 1 THEN 3 WHEN 2 THEN 9 WHEN 3 THEN 1 WHEN 4 THEN 8 WHEN 5 THEN 2 WHEN 6 THEN 6 END) FROM t;
-- name: fn_case_arithmetic
SELECT avg(CASE WHEN flag THEN f * 2 WHEN gaps > 500 THEN f / 3 ELSE -f END) FROM t;
-- name: fn_cast_float_integer
SELECT avg(CAST(f + 0.0001 AS BIGINT)) FROM t;
-- name: fn_cast_narrow
SELECT avg(CAST(k1k AS SMALLINT)) FROM t;
-- name: fn_cast_float_decimal
SELECT avg(CAST(f AS DECIMAL(12, 3))) FROM t;
-- name: fn_cast_decimal_float
SELECT avg(CAST(price AS DOUBLE)) FROM t;
-- name: fn_cast_decimal_integer
SELECT avg(CAST(price AS INTEGER)) FROM t;
-- name: fn_cast_bool
SELECT avg(CAST(flag AS INTEGER)) FROM t;
-- name: fn_length
SELECT avg(length(url)) FROM t;
-- name: fn_length_unicode
SELECT avg(length(note)) FROM t;
-- name: fn_strlen
SELECT avg(strlen(url) + bit_length(digest)) FROM t;
-- name: fn_ascii
SELECT avg(ascii(digest) + unicode(note)) FROM t;
-- name: fn_instr
SELECT avg(instr(url, 'item')) FROM t;
-- name: fn_instr_unicode
SELECT avg(instr(note, 'no')) FROM t;
-- name: fn_instr_column
SELECT avg(instr(url, left(digest, 1))) FROM t;
-- name: fn_levenshtein
SELECT avg(levenshtein(left(digest, 8), kind)) FROM t;
-- name: fn_year
SELECT avg(year(ts)) FROM t;
-- name: fn_month_day
SELECT avg(month(d) + day(d) + quarter(d)) FROM t;
-- name: fn_day_of_time
SELECT avg(day(ts) + dayofyear(ts)) FROM t;
-- name: fn_weekday
SELECT avg(isodow(ts)) FROM t;
-- name: fn_week
SELECT avg(week(ts) + isoyear(ts)) FROM t;
-- name: fn_yearweek
SELECT avg(yearweek(d)) FROM t;
-- name: fn_clock
SELECT avg(hour(ts) + minute(ts) + second(ts)) FROM t;
-- name: fn_extract
SELECT avg(extract(quarter FROM ts) + date_part('dow', ts)) FROM t;
-- name: fn_epoch
SELECT avg(epoch(ts)) FROM t;
-- name: fn_epoch_ms
SELECT avg(epoch_ms(ts)) FROM t;
-- name: fn_date_diff
SELECT avg(date_diff('day', d, ts)) FROM t;
-- name: fn_date_diff_months
SELECT avg(date_diff('month', d, ts)) FROM t;
-- name: fn_date_minus
SELECT avg(d - DATE '2000-01-01') FROM t;
-- name: fn_time_minus
SELECT avg(epoch(ts - CAST(d AS TIMESTAMP))) FROM t;
-- name: fn_age
SELECT avg(extract(year FROM age(ts, CAST(d AS TIMESTAMP)))) FROM t;
-- name: fn_to_minutes
SELECT avg(epoch(to_minutes(k100k))) FROM t;
-- name: fn_split_length
SELECT avg(len(string_split(url, '/'))) FROM t;
-- name: fn_uuid
SELECT avg(length(CAST(uuid() AS VARCHAR))) FROM t;
-- name: fn_upper
SELECT max(upper(url)) FROM t;
-- name: fn_lower
SELECT max(lower(url)) FROM t;
-- name: fn_upper_unicode
SELECT max(upper(replace(note, 'ß', 's'))) FROM t;
-- name: fn_lower_unicode
SELECT max(lower(note)) FROM t;
-- name: fn_lower_names
SELECT max(lower(name)) FROM t;
-- name: fn_concat
SELECT max(concat(name, '-', id)) FROM t;
-- name: fn_concat_operator
SELECT max(digest || '/' || url) FROM t;
-- name: fn_concat_ws
SELECT max(concat_ws(',', kind, note, digest)) FROM t;
-- name: fn_substring
SELECT max(substring(url, 13, 20)) FROM t;
-- name: fn_substring_unicode
SELECT max(substring(note, 4, 12)) FROM t;
-- name: fn_substring_column
SELECT max(substring(digest, k10 + 1, 5)) FROM t;
-- name: fn_substring_end
SELECT max(substring(url, -9)) FROM t;
-- name: fn_left
SELECT max(left(url, 30)) FROM t;
-- name: fn_right
SELECT max(right(url, 12)) FROM t;
-- name: fn_slice
SELECT max(digest[3:9]) FROM t;
-- name: fn_trim
SELECT max(trim(url)) FROM t;
-- name: fn_trim_characters
SELECT max(trim(digest, '0123456789')) FROM t;
-- name: fn_trim_sides
SELECT max(rtrim(ltrim(note, 'Grö'), '05')) FROM t;
-- name: fn_lpad
SELECT max(lpad(CAST(id AS VARCHAR), 10, '0')) FROM t;
-- name: fn_rpad
SELECT max(rpad(note, 40, '.')) FROM t;
-- name: fn_repeat
SELECT max(repeat(digest, 3)) FROM t;
-- name: fn_replace
SELECT max(replace(url, 'example', 'test')) FROM t;
-- name: fn_replace_character
SELECT max(replace(digest, 'a', '')) FROM t;
-- name: fn_reverse
SELECT max(reverse(url)) FROM t;
-- name: fn_split_part
SELECT max(split_part(url, '/', 5)) FROM t;
-- name: fn_split_element
SELECT max(string_split(url, '/')[3]) FROM t;
-- name: fn_chr
SELECT max(chr(CAST(k1k + 65 AS INTEGER))) FROM t;
-- name: fn_hex
SELECT max(hex(rnd)) FROM t;
-- name: fn_hex_string
SELECT max(hex(url)) FROM t;
-- name: fn_unhex
SELECT max(hex(unhex(digest))) FROM t;
-- name: fn_bin
SELECT max(bin(rnd)) FROM t;
-- name: fn_base64
SELECT max(to_base64(url)) FROM t;
-- duckdb:
SELECT max(to_base64(encode(url))) FROM t;
-- name: fn_base64_back
SELECT max(to_base64(from_base64(digest))) FROM t;
-- name: fn_url_encode
SELECT max(url_encode(url)) FROM t;
-- name: fn_url_decode
SELECT max(url_decode(url)) FROM t;
-- name: fn_md5
SELECT max(md5(url)) FROM t;
-- name: fn_sha1
SELECT max(sha1(url)) FROM t;
-- name: fn_sha256
SELECT max(sha256(url)) FROM t;
-- name: fn_format
SELECT max(format('{} of {}', id, name)) FROM t;
-- name: fn_format_numbers
SELECT max(format('{:>10.2f} {:,}', f, rnd)) FROM t;
-- name: fn_printf
SELECT max(printf('%08d-%s', id, kind)) FROM t;
-- name: fn_printf_float
SELECT max(printf('%.3f', f)) FROM t;
-- name: fn_regexp_extract
SELECT max(regexp_extract(url, 'item-(\d+)', 1)) FROM t;
-- name: fn_regexp_host
SELECT max(regexp_extract(url, '^https?://([^/]+)/', 1)) FROM t;
-- name: fn_regexp_replace
SELECT max(regexp_replace(url, '\?.*$', '')) FROM t;
-- name: fn_coalesce_strings
SELECT max(coalesce(note, name)) FROM t;
-- name: fn_nullif_strings
SELECT max(nullif(digest, name)) FROM t;
-- name: fn_greatest_strings
SELECT max(least(digest, url)) FROM t;
-- name: fn_case_strings
SELECT max(CASE WHEN k10 < 3 THEN name WHEN k10 < 6 THEN digest ELSE kind END) FROM t;
-- name: fn_integer_text
SELECT max(CAST(rnd AS VARCHAR)) FROM t;
-- name: fn_float_text
SELECT max(CAST(f AS VARCHAR)) FROM t;
-- name: fn_decimal_text
SELECT max(CAST(price AS VARCHAR)) FROM t;
-- name: fn_date_text
SELECT max(CAST(d AS VARCHAR) || kind) FROM t;
-- name: fn_time_text
SELECT max(CAST(ts AS VARCHAR) || kind) FROM t;
-- name: fn_time_date
SELECT max(CAST(ts AS DATE)) FROM t;
-- name: fn_time_of_day
SELECT max(hour(CAST(ts AS TIME))) FROM t;
-- name: fn_strftime
SELECT max(strftime(ts, '%d/%m/%Y %H:%M:%S')) FROM t;
-- name: fn_strftime_month
SELECT max(strftime(ts, '%Y-%m')) FROM t;
-- name: fn_strftime_names
SELECT max(strftime(d, '%A, %-d %B %Y')) FROM t;
-- name: fn_strftime_column
SELECT max(strftime(ts, if(flag, '%H:%M', '%d.%m.'))) FROM t;
-- duckdb:
SELECT max(if(flag, strftime(ts, '%H:%M'), strftime(ts, '%d.%m.'))) FROM t;
-- name: fn_to_char
SELECT max(to_char(ts, 'DD Mon YYYY HH24:MI')) FROM t;
-- duckdb:
SELECT max(strftime(ts, '%d %b %Y %H:%M')) FROM t;
-- name: fn_date_format
SELECT max(date_format(ts, '%Y%m%d %H%i')) FROM t;
-- duckdb:
SELECT max(strftime(ts, '%Y%m%d %H%M')) FROM t;
-- name: fn_dayname
SELECT max(dayname(ts) || monthname(d)) FROM t;
-- name: fn_trunc_hour
SELECT max(date_trunc('hour', ts)) FROM t;
-- name: fn_trunc_week
SELECT max(date_trunc('week', ts)) FROM t;
-- name: fn_trunc_month
SELECT max(date_trunc('month', ts)) FROM t;
-- name: fn_time_bucket
SELECT max(time_bucket(INTERVAL 15 MINUTE, ts)) FROM t;
-- name: fn_last_day
SELECT max(last_day(d)) FROM t;
-- name: fn_add_days
SELECT max(d + CAST(k1k AS INTEGER)) FROM t;
-- name: fn_add_month
SELECT max(ts + INTERVAL 1 MONTH) FROM t;
-- name: fn_add_column
SELECT max(ts + INTERVAL (k1k) MINUTE) FROM t;
-- name: fn_add_multiple
SELECT max(ts + k1k * INTERVAL '1 hour') FROM t;
-- name: fn_add_to_seconds
SELECT max(ts + to_seconds(k100k)) FROM t;
-- name: fn_make_date
SELECT max(make_date(1900 + k1k, k10 + 1, id % 28 + 1)) FROM t;
-- name: fn_make_time
SELECT max(minute(make_time(k10, id % 60, k1k % 60))) FROM t;
-- name: fn_make_timestamp
SELECT max(make_timestamp(1900 + k1k, k10 + 1, id % 28 + 1, k10, id % 60, 0)) FROM t;
-- name: fn_from_epoch
SELECT max(epoch_ms(rnd * 1000)) FROM t;
-- name: fn_greatest_times
SELECT max(greatest(ts, CAST(d AS TIMESTAMP))) FROM t;
-- name: fn_random
SELECT count(*) FROM t WHERE random() < 2;
-- name: fn_isfinite
SELECT count(*) FROM t WHERE isfinite(f);
-- name: fn_like_prefix
SELECT count(*) FROM t WHERE url LIKE 'https://www.site1%';
-- name: fn_like_suffix
SELECT count(*) FROM t WHERE url LIKE '%page=7';
-- name: fn_like_inside
SELECT count(*) FROM t WHERE url LIKE '%item-12%';
-- name: fn_like_parts
SELECT count(*) FROM t WHERE url LIKE '%site1%item%=4_';
-- name: fn_like_single
SELECT count(*) FROM t WHERE digest LIKE '_a__b%';
-- name: fn_like_column
SELECT count(*) FROM t WHERE url LIKE '%' || k1k || '%';
-- name: fn_ilike
SELECT count(*) FROM t WHERE url ILIKE '%shop/ITEM-1%';
-- name: fn_ilike_prefix
SELECT count(*) FROM t WHERE digest ILIKE 'AB%';
-- name: fn_ilike_unicode
SELECT count(*) FROM t WHERE note ILIKE '%CAFÉ NO 1%';
-- name: fn_ilike_names
SELECT count(*) FROM t WHERE name ILIKE '%me 12%';
-- name: fn_ilike_column
SELECT count(*) FROM t WHERE url ILIKE '%SITE' || k10 || '%';
-- name: fn_contains
SELECT count(*) FROM t WHERE contains(digest, 'abc');
-- name: fn_contains_column
SELECT count(*) FROM t WHERE contains(url, left(digest, 2));
-- name: fn_starts_with
SELECT count(*) FROM t WHERE starts_with(digest, 'a') OR ends_with(url, '7');
-- name: fn_regexp_literal
SELECT count(*) FROM t WHERE regexp_matches(url, 'site1\d\.');
-- name: fn_regexp_classes
SELECT count(*) FROM t WHERE regexp_matches(digest, '[a-f]{4}\d{4}');
-- name: fn_regexp_choice
SELECT count(*) FROM t WHERE regexp_matches(url, '(cart|item|user)-(12|34|56)');
-- name: fn_regexp_case
SELECT count(*) FROM t WHERE regexp_matches(url, 'shop/ITEM-1', 'i');
-- name: fn_regexp_words
SELECT count(*) FROM t WHERE regexp_matches(url, '\w+\.\w+/\w+/\w+-\d*77');
-- name: fn_regexp_wildcards
SELECT count(*) FROM t WHERE regexp_matches(digest, '.*a.*b.*c.*0$');
-- name: fn_regexp_unicode
SELECT count(*) FROM t WHERE regexp_matches(note, '\pL+é no \d+5$');
-- name: fn_in_integers
SELECT count(*) FROM t WHERE k100k IN (5, 77, 1234, 40000, 99999, 31, 8, 650);
-- name: fn_in_wide_integers
SELECT count(*) FROM t WHERE rnd % 1000003 IN (5, 77, 1234, 40000, 999999);
-- name: fn_in_floats
SELECT count(*) FROM t WHERE f IN (0.5, 1.25, 100, 977);
-- name: fn_in_strings
SELECT count(*) FROM t WHERE left(digest, 2) IN ('ab', 'cd', '00', '9f');
-- name: fn_in_digests
SELECT count(*) FROM t WHERE digest IN ('c4ca4238a0b923820dcc509a6f75849b', 'c81e728d9d4c2f636f067f89cc14862c', 'x');
-- name: fn_in_columns
SELECT count(*) FROM t WHERE 7 IN (k10, k1k, gaps);
-- name: fn_in_dates
SELECT count(*) FROM t WHERE d IN (DATE '2016-02-29', DATE '2020-01-01', DATE '2024-06-30');
-- name: fn_compare_strings
SELECT count(*) FROM t WHERE digest < left(url, 1) AND digest > kind;
-- name: fn_between_strings
SELECT count(*) FROM t WHERE digest BETWEEN '4' AND 'a';
-- name: fn_between_columns
SELECT count(*) FROM t WHERE k1k BETWEEN k10 AND gaps;
-- name: fn_distinct_from
SELECT count(*) FROM t WHERE gaps IS DISTINCT FROM k1k;
-- name: fn_compare_times
SELECT count(*) FROM t WHERE d < ts;
-- name: fn_text_integer
SELECT max(CAST(whole AS BIGINT)) FROM spelled;
-- name: fn_text_float
SELECT max(CAST(fraction AS DOUBLE)) FROM spelled;
-- name: fn_text_decimal
SELECT max(CAST(CAST(fraction AS DECIMAL(18, 4)) AS DOUBLE)) FROM spelled;
-- name: fn_text_time
SELECT max(CAST(substring(logged, 2, 19) AS TIMESTAMP)) FROM spelled;
-- name: fn_text_date
SELECT max(CAST(substring(logged, 2, 10) AS DATE)) FROM spelled;
-- name: fn_text_uuid
SELECT max(CAST(CAST(digest AS UUID) AS VARCHAR)) FROM spelled;
-- name: fn_try_integer
SELECT max(TRY_CAST('x' || whole AS BIGINT)) FROM spelled;
-- name: fn_try_float
SELECT max(TRY_CAST(logged AS DOUBLE)) FROM spelled;
-- name: fn_try_date
SELECT max(TRY_CAST(digest AS DATE)) FROM spelled;
-- name: fn_strptime
SELECT max(strptime(logged, '[%Y-%m-%d %H:%M:%S]')) FROM spelled;
-- name: fn_strptime_names
SELECT max(strptime(worded, 'on %d %B %Y at %I:%M %p')) FROM spelled;
-- name: fn_strptime_failing
SELECT max(try_strptime(worded, '%d/%m/%Y')) FROM spelled;
-- name: fn_strptime_part
SELECT max(hour(strptime(logged, '[%Y-%m-%d %H:%M:%S]'))) FROM spelled;
-- name: fn_to_timestamp
SELECT max(to_timestamp(logged, '[YYYY-MM-DD HH24:MI:SS]')) FROM spelled;
-- duckdb:
SELECT max(strptime(logged, '[%Y-%m-%d %H:%M:%S]')) FROM spelled;
-- name: fn_reverse_unicode
SELECT max(reverse(note)) FROM spelled;
-- name: fn_regexp_replace_all
SELECT max(regexp_replace(digest, '[0-9]+', '#', 'g')) FROM spelled;
-- name: fn_regexp_swap
SELECT max(regexp_replace(worded, '(\w+) (\d+)', '\2 \1', 'g')) FROM spelled;
-- name: fn_regexp_extract_all
SELECT max(len(regexp_extract_all(logged, '\d+'))) FROM spelled;
-- name: fn_regexp_split
SELECT max(regexp_split_to_array(worded, '\s+')[3]) FROM spelled;
-- name: fn_regexp_groups
SELECT max(regexp_extract(logged, '(\d+):(\d+)', ['h', 'm']).m) FROM spelled;
-- name: fn_regexp_column
SELECT count(*) FROM mid WHERE regexp_matches(name, 'e ' || k1k % 200 || '\d$');
-- name: fn_long_length
SELECT avg(length(body)) FROM essay;
-- name: fn_long_upper
SELECT avg(length(upper(body))) FROM essay;
-- name: fn_long_replace
SELECT avg(length(replace(body, 'dolor', 'x'))) FROM essay;
-- name: fn_long_reverse
SELECT avg(ascii(reverse(body))) FROM essay;
-- name: fn_long_substring
SELECT avg(ascii(substring(body, 500, 20))) FROM essay;
-- name: fn_long_instr
SELECT avg(instr(body, 'amet a')) FROM essay;
-- name: fn_long_split
SELECT avg(len(string_split(body, ' '))) FROM essay;
-- name: fn_long_md5
SELECT avg(ascii(md5(body))) FROM essay;
-- name: fn_long_regexp_replace
SELECT avg(length(regexp_replace(body, '[aeiou]m', '', 'g'))) FROM essay;
-- name: fn_long_levenshtein
SELECT avg(levenshtein(right(body, 60), left(body, 50))) FROM essay;
-- name: fn_long_like
SELECT count(*) FROM essay WHERE body LIKE '%sit%amet a%';
-- name: fn_long_ilike
SELECT count(*) FROM essay WHERE body ILIKE '%AMET A%';
-- name: fn_long_regexp
SELECT count(*) FROM essay WHERE regexp_matches(body, '[a-z]+ \d{3}');
-- name: fn_json_first
SELECT max(j ->> '$.id') FROM doc;
-- name: fn_json_last
SELECT max(CAST(j ->> '$.paid' AS DOUBLE)) FROM doc;
-- name: fn_json_deep
SELECT max(j ->> '$.shop.place.town') FROM doc;
-- name: fn_json_chain
SELECT max(j -> 'shop' -> 'place' ->> 'town') FROM doc;
-- name: fn_json_missing
SELECT max(j ->> '$.shop.owner') FROM doc;
-- name: fn_json_paths
SELECT max(concat(j ->> '$.paid', j ->> '$.items[1]', j ->> '$.shop.name', j ->> '$.shop.place.town', j ->> '$.shop.place.floor')) FROM doc;
-- name: fn_json_column
SELECT max(j ->> ('$.items[' || id % 3 || ']')) FROM doc;
-- name: fn_json_type
SELECT max(json_type(j, '$.items')) FROM doc;
-- name: fn_json_keys
SELECT max(json_keys(j)[2]) FROM doc;
-- name: fn_json_compact
SELECT max(length(json(j))) FROM doc;
-- name: fn_json_structure
SELECT max(length(json_structure(j)) > 0) FROM doc;
-- name: fn_json_from
SELECT max(from_json(j, '{"id": "BIGINT", "paid": "DOUBLE"}').paid) FROM doc;
-- name: fn_json_to
SELECT max(length(to_json(item))) FROM doc;
-- name: fn_json_quote
SELECT max(length(to_json(j))) FROM doc;
-- name: fn_json_object
SELECT max(json_object('id', id, 'b', item.b) ->> 'b') FROM doc;
-- name: fn_list_text
SELECT max(length(CAST(list AS VARCHAR)) > 0) FROM doc;
-- name: fn_list_join
SELECT max(array_to_string(list, '-')) FROM doc;
-- name: fn_struct_pack
SELECT max(struct_insert(item, c := id).b) FROM doc;
-- name: fn_json_valid
SELECT count(*) FROM doc WHERE json_valid(j);
-- name: fn_json_exists
SELECT count(*) FROM doc WHERE json_exists(j, '$.shop.place');
-- name: fn_json_contains
SELECT count(*) FROM doc WHERE json_contains(j, '{"floor":3}');
-- name: fn_list_contains
SELECT count(*) FROM doc WHERE list_contains(list, 12);
-- name: fn_list_has_any
SELECT count(*) FROM doc WHERE list_has_any(list, [1, 2, 3]);
-- name: fn_list_has_all
SELECT count(*) FROM doc WHERE list_has_all(list, [7, 3]);
-- name: fn_list_compare
SELECT count(*) FROM doc WHERE list < [50, 3];
-- name: fn_struct_compare
SELECT count(*) FROM doc WHERE item = {'a': 5, 'b': 'b5'};
-- name: fn_json_length
SELECT avg(json_array_length(j, '$.items')) FROM doc;
-- name: fn_list_element
SELECT avg(list[id % 4 + 1]) FROM doc;
-- name: fn_list_value
SELECT avg(list_sum([id, id + 1, 3])) FROM doc;
-- name: fn_list_slice
SELECT avg(list_sum(list[2:3])) FROM doc;
-- name: fn_list_folds
SELECT avg(list_max(list) + list_min(list) + list_avg(list) + list_count(list)) FROM doc;
-- name: fn_list_median
SELECT avg(list_median(list)) FROM doc;
-- name: fn_list_stddev
SELECT avg(list_stddev_samp(list)) FROM doc;
-- name: fn_list_product
SELECT avg(list_product(list)) FROM doc;
-- name: fn_list_sort
SELECT avg(list_sort(list)[2]) FROM doc;
-- name: fn_list_reverse
SELECT avg(list_reverse(list)[2]) FROM doc;
-- name: fn_list_distinct
SELECT avg(len(list_distinct(list)) + list_unique(list)) FROM doc;
-- name: fn_list_position
SELECT avg(list_position(list, 7)) FROM doc;
-- name: fn_list_append
SELECT avg(len(list_prepend(1, list_append(list, id)))) FROM doc;
-- name: fn_list_concat
SELECT avg(list_concat(list, list)[6]) FROM doc;
-- name: fn_list_intersect
SELECT avg(len(list_intersect(list, [7, 8, 9]))) FROM doc;
-- name: fn_list_flatten
SELECT avg(len(flatten([list, [id]]))) FROM doc;
-- name: fn_list_zip
SELECT avg(len(list_zip(list, list))) FROM doc;
-- name: fn_list_distance
SELECT avg(list_distance(list, [1, 2, 3, 4]) + list_cosine_similarity(list, [4, 3, 2, 1])) FROM doc;
-- name: fn_list_range
SELECT avg(list_sum(range(id % 10))) FROM doc;
-- name: fn_list_cast
SELECT avg(CAST(list AS DOUBLE[])[3]) FROM doc;
-- name: fn_list_transform
SELECT avg(list_transform(list, lambda x: x * 2 + id)[3]) FROM doc;
-- name: fn_list_filter
SELECT avg(len(list_filter(list, lambda x: x % 2 = 0))) FROM doc;
-- name: fn_list_reduce
SELECT avg(list_reduce(list, lambda a, x: a + x)) FROM doc;
-- name: fn_map_lookup
SELECT avg(map([1, 2, 3, 4], list)[3]) FROM doc;
-- name: fn_map_parts
SELECT avg(len(map_keys(map(['a', 'b'], [id, 2]))) + map_values(map(['a', 'b'], [id, 2]))[1]) FROM doc;
