-- Ten copies of the page views, which are much faster to make than new ones. Each has its own sites,
-- users, pages and phrases, so that the groups grow with the rows.
CREATE MACRO own_text(s, k) AS if(k = 0 OR s = '', s, s || k);
CREATE MACRO own_number(x, k) AS if(x = 0, x, xor(x, k * 123456789));
CREATE MACRO copy_number(k) AS TABLE SELECT * REPLACE (site_id + k * 200000 AS site_id,
	own_number(view_id, k) AS view_id, own_number(user_id, k) AS user_id, own_number(client_ip, k) AS client_ip,
	own_number(url_hash, k) AS url_hash, own_number(referrer_hash, k) AS referrer_hash, own_text(title, k) AS title,
	own_text(url, k) AS url, own_text(referrer, k) AS referrer, own_text(search_phrase, k) AS search_phrase)
	FROM '$dir/../pageviews_$size/pageviews.parquet';
COPY (FROM copy_number(0)) TO '$dir/0.parquet';
COPY (FROM copy_number(1)) TO '$dir/1.parquet';
COPY (FROM copy_number(2)) TO '$dir/2.parquet';
COPY (FROM copy_number(3)) TO '$dir/3.parquet';
COPY (FROM copy_number(4)) TO '$dir/4.parquet';
COPY (FROM copy_number(5)) TO '$dir/5.parquet';
COPY (FROM copy_number(6)) TO '$dir/6.parquet';
COPY (FROM copy_number(7)) TO '$dir/7.parquet';
COPY (FROM copy_number(8)) TO '$dir/8.parquet';
COPY (FROM copy_number(9)) TO '$dir/9.parquet';
