-- Three years of a marketplace. A few customers, products, sellers and cities are in many rows. The key 0 and the
-- coupon '' mean "unknown" or "none", and other foreign keys may be NULL. The size is about that of order_items.
CREATE MACRO customer_count() AS 100 + $size * 3 // 40;
CREATE MACRO product_count() AS 100 + $size * 3 // 100;
CREATE MACRO seller_count() AS 20 + $size // 500;
CREATE MACRO order_count() AS 1 + $size // 3;
CREATE MACRO session_count() AS 1 + $size * 3 // 10;

-- A rank below n, with a probability in proportion to 1 / (rank + flat): the law of Zipf and Mandelbrot.
CREATE MACRO skewed(i, salt, n, flat) AS least(n - 1, floor(flat * pow(1 + n / flat, uniform(i, salt)) - flat))::BIGINT;
-- The frequent ranks get ids from all over 1 to n.
CREATE MACRO id_of(place, n) AS (1 + place::BIGINT * 2654435761 % n)::BIGINT;
CREATE MACRO some_customer(i, salt) AS id_of(skewed(i, salt, customer_count(), 300), customer_count());
-- The time of row i of n. Business grows, so later days have more rows.
CREATE MACRO moment(i, n) AS TIMESTAMP '2023-01-01' + to_seconds(floor(94694399 * pow(i / n, 0.7))::BIGINT);
CREATE MACRO later(t, i, salt, hours) AS t + to_minutes(1 + skewed(i, salt, 60 * hours, 6 * hours));
CREATE MACRO money(cents) AS (cents::BIGINT * 0.01)::DECIMAL(12, 2);
CREATE MACRO proper(s) AS upper(s[1]) || s[2:];
-- Ten campaigns begin in each month.
CREATE MACRO campaign_at(t, i, salt) AS 1 + 10 * date_diff('month', DATE '2023-01-01', t) + zipf(i, salt, 10);
-- Two of five campaigns have no coupon.
CREATE MACRO coupon_of(campaign) AS if(below(campaign, 1, 5) < 2, '', 'SAVE' || campaign);

CREATE TABLE countries AS
SELECT i AS id, code, 'Country ' || code AS name,
	['Europe', 'Americas', 'Europe', 'Asia', 'Europe', 'Oceania', 'Africa'][1 + i % 7] AS region,
	((5 + below(i, 2, 20)) * 0.01)::DECIMAL(4, 2) AS vat_rate
FROM unnest(string_split('US DE JP FR AU ZA GB ES BR IT IN NL NZ NG PL SE CA AT KR BE FJ KE DK FI MX PT SG IE PG EG', ' '))
	WITH ORDINALITY t(code, i);

-- Large cities lie in large countries.
CREATE TABLE cities AS
SELECT i AS id, proper(word(i, 3)) || ' ' || proper(word(i, 4)) AS name, 1 + zipf(i, 5, least(30, 3 + i // 4)) AS country_id,
	20000000 // (i + 2) AS population
FROM range(1, 2001) r(i);

-- Those who order most are businesses, and signed up early.
CREATE TABLE customers AS
SELECT id_of(i, customer_count()) AS id, proper(word(i, 6)) || ' ' || proper(word(i, 7)) AS name,
	word(i, 6) || i || '@' || pick(i, 8, ['mail.example', 'post.example', 'inbox.example', 'corp.example']) AS email,
	seldom(i, 9, 0.06, NULL, 1 + skewed(i, 10, 2000, 3)) AS city_id,
	CASE WHEN uniform(i, 11) < 0.7 AND i < customer_count() // 100 THEN 'business'
		WHEN uniform(i, 11) < 0.5 AND i < customer_count() // 8 THEN 'plus'
		ELSE seldom(i, 12, 0.02, 'plus', 'standard') END AS segment,
	DATE '2018-01-01' + below(i, 13, 400 + 1400 * i // customer_count())::INT AS signed_up_on,
	seldom(i, 14, 0.15, some_customer(i, 15), NULL) AS referrer_id, uniform(i, 16) < 0.4 AS newsletter
FROM range(customer_count()) r(i);

CREATE TABLE sellers AS
SELECT id_of(i, seller_count()) AS id, proper(word(i, 17)) || ' ' || pick(i, 18, ['Store', 'Trading', 'Outlet', 'Works']) || ' ' || i AS name,
	1 + skewed(i, 19, 2000, 2) AS city_id,
	CASE WHEN i < seller_count() // 50 + 2 THEN 'gold' WHEN i < seller_count() // 5 THEN 'silver' ELSE 'basic' END AS tier,
	(CASE tier WHEN 'gold' THEN 0.08 WHEN 'silver' THEN 0.12 ELSE 0.15 END)::DECIMAL(4, 2) AS commission
FROM range(seller_count()) r(i);

-- Twelve departments, each with twenty categories.
CREATE TABLE categories AS
SELECT i AS id, if(i <= 12, NULL, 1 + (i - 13) % 12) AS parent_id,
	['Electronics', 'Home', 'Fashion', 'Books', 'Toys', 'Sports', 'Beauty', 'Garden', 'Grocery', 'Pets', 'Office', 'Music'][1 + (i - 1) % 12]
		|| if(i <= 12, '', ' / ' || word(i, 20) || ' ' || i) AS name
FROM range(1, 253) r(i);

CREATE TABLE brands AS
SELECT i AS id, if(i = 0, 'Unknown', proper(word(i, 21)) || ' ' || i) AS name,
	if(i = 0, NULL, 1 + zipf(i, 22, 30)) AS country_id, i > 0 AND below(i, 23, 10) = 0 AS premium
FROM range(1501) r(i);

-- A seller mostly keeps to one category. The category sets the range of brands and prices, and what sells best is cheap.
CREATE TABLE products AS
SELECT id_of(i, product_count()) AS id, 'SKU-' || (1000000 + id) AS sku, proper(words(i, 24)) AS title,
	id_of(skewed(i, 27, seller_count(), 5), seller_count()) AS seller_id,
	13 + skewed(seldom(i, 28, 0.7, seller_id, -i), 29, 240, 8) AS category_id,
	seldom(i, 30, 0.25, 0, 1 + (category_id * 6 + zipf(i, 31, 40)) % 1500) AS brand_id,
	money(199 + below(i, 32, (500 + 30000 // (1 + (category_id - 1) % 12)) // if(i < product_count() // 100, 3, 1))) AS price,
	(price * (0.4 + below(i, 33, 40) * 0.01))::DECIMAL(12, 2) AS cost,
	uniform(i, 34) > 0.3 * i / product_count() AS active
FROM range(product_count()) r(i);

CREATE TABLE campaigns AS
SELECT i AS id, proper(word(i, 35)) || ' sale ' || i AS name,
	pick(i, 36, ['search', 'social', 'email', 'affiliate', 'display']) AS medium, coupon_of(i) AS coupon_code,
	(DATE '2023-01-01' + to_months(((i - 1) // 10)::INT))::DATE AS starts_on, money(5000000 // (1 + (i - 1) % 10)) AS budget
FROM range(1, 361) r(i);

CREATE TABLE carriers AS
SELECT i AS id, proper(word(i, 37)) || ' Parcel ' || i AS name, if(i % 3 = 0, 'express', 'ground') AS service,
	if(i % 3 = 0, 2, 5) AS promised_days
FROM range(1, 13) r(i);

CREATE TABLE warehouses AS SELECT i AS id, 'WH-' || (100 + i) AS code, 1 + (i - 1) * 3 AS city_id FROM range(1, 41) r(i);

-- The channel follows the segment, the status the age, and the coupon the campaign. Only the app always knows its device.
CREATE TABLE orders AS
SELECT i AS id, c.id AS customer_id, moment(i, order_count()) AS ordered_at,
	if(c.segment = 'business', pick(i, 39, ['api', 'web', 'phone']), pick(i, 39, ['web', 'app', 'phone'])) AS channel,
	CASE WHEN uniform(i, 40) < 0.04 THEN 'cancelled'
		WHEN i > order_count() * 0.99 THEN pick(i, 41, ['pending', 'shipped'])
		ELSE seldom(i, 41, 0.005, 'pending', 'delivered') END AS status,
	seldom(i, 42, 0.3, campaign_at(ordered_at, i, 43), NULL) AS campaign_id,
	if(campaign_id IS NULL, '', coupon_of(campaign_id)) AS coupon_code,
	if(channel = 'app' OR channel = 'web' AND uniform(i, 44) < 0.8, c.id * 4 + zipf(i, 45, 3), 0) AS device_id,
	seldom(i, 46, 0.9, c.city_id, 1 + skewed(i, 47, 2000, 3)) AS ship_city_id
FROM range(1, order_count() + 1) r(i) JOIN customers c ON c.id = some_customer(i, 38);

CREATE TABLE order_items AS
WITH lines AS (
	SELECT id AS order_id, coupon_code, channel, id * 32 + unnest(range(1 + zipf(id, 48, if(channel = 'api', 12, 7)))) AS i
	FROM orders)
SELECT row_number() OVER (ORDER BY i) AS id, order_id, p.id AS product_id,
	(1 + zipf(i, 50, if(channel = 'api', 20, 3)))::INT AS quantity, p.price AS unit_price,
	(if(coupon_code = '', 0, 5 + 5 * zipf(order_id, 51, 5)) * 0.01)::DECIMAL(4, 2) AS discount
FROM lines JOIN products p ON p.id = id_of(skewed(i, 49, product_count(), 50), product_count());

-- All attempts but the last have failed.
CREATE TABLE payments AS
WITH totals AS (SELECT order_id, sum(quantity * unit_price * (1 - discount)) AS total FROM order_items GROUP BY order_id),
attempts AS (
	SELECT o.*, total, seldom(o.id, 52, 0.1, 2 + zipf(o.id, 53, 3), 1) AS tries, unnest(range(1, tries + 1)) AS attempt
	FROM orders o JOIN totals ON order_id = o.id WHERE status <> 'pending')
SELECT row_number() OVER (ORDER BY a.id, attempt) AS id, a.id AS order_id,
	if(channel = 'api', 'invoice', pick(customer_id + attempt, 54, ['card', 'wallet', 'transfer', 'gift card'])) AS method,
	CASE WHEN attempt < tries THEN 'failed' WHEN a.status = 'cancelled' THEN 'voided' ELSE 'captured' END AS status,
	total::DECIMAL(12, 2) AS amount, ordered_at + to_minutes(attempt * 7) AS paid_at
FROM attempts a;

-- The city mostly sets the warehouse, that the carrier, and that the time in transit.
CREATE TABLE shipments AS
WITH parcels AS (
	SELECT *, id * 4 + unnest(range(seldom(id, 55, 0.12, 2, 1))) AS i FROM orders WHERE status IN ('shipped', 'delivered'))
SELECT row_number() OVER (ORDER BY i) AS id, p.id AS order_id,
	1 + skewed(seldom(i, 56, 0.8, coalesce(ship_city_id, 0), -i), 57, 40, 3) AS warehouse_id,
	seldom(i, 58, 0.03, NULL, 1 + (warehouse_id + zipf(i, 59, 4)) % 12) AS carrier_id,
	later(ordered_at, i, 60, 72) AS shipped_at,
	if(status = 'shipped', NULL, later(shipped_at + INTERVAL 12 HOUR, i, 61, if(carrier_id % 3 = 0, 72, 240))) AS delivered_at,
	money(299 + below(i, 62, if(carrier_id % 3 = 0, 2000, 600))) AS fee
FROM parcels p;

-- Poor products get fewer stars and more refunds.
CREATE TABLE sold AS
SELECT oi.*, customer_id, ordered_at, below(product_id, 63, 10) = 0 AS poor
FROM order_items oi JOIN orders o ON o.id = order_id WHERE status = 'delivered';

CREATE TABLE reviews AS
SELECT row_number() OVER (ORDER BY s.id) AS id, product_id, seldom(s.id, 65, 0.1, NULL, customer_id) AS customer_id,
	(if(poor, 1 + zipf(s.id, 66, 5), 5 - zipf(s.id, 66, 4)))::INT AS rating, proper(words(s.id, 67)) AS headline,
	later(ordered_at, s.id, 70, 1000) AS created_at
FROM sold s WHERE uniform(s.id, 64) < 0.08;

CREATE TABLE refunds AS
SELECT row_number() OVER (ORDER BY s.id) AS id, s.id AS order_item_id,
	if(poor, pick(s.id, 72, ['defective', 'not as described']), pick(s.id, 72, ['changed mind', 'wrong size', 'late', 'defective'])) AS reason,
	(quantity * unit_price * (1 - discount))::DECIMAL(12, 2) AS amount, later(ordered_at, s.id, 73, 700) AS refunded_at
FROM sold s WHERE uniform(s.id, 71) < if(poor, 0.18, 0.03);

CREATE TABLE tickets AS
SELECT row_number() OVER (ORDER BY o.id) AS id, customer_id, seldom(o.id, 75, 0.3, NULL, o.id) AS order_id,
	if(order_id IS NULL, 'account', pick(o.id, 76, ['delivery', 'payment', 'product', 'invoice'])) AS topic,
	if(topic = 'payment', pick(o.id, 77, ['high', 'urgent', 'normal']), pick(o.id, 77, ['normal', 'low', 'high'])) AS priority,
	later(ordered_at, o.id, 78, 300) AS opened_at,
	seldom(o.id, 79, if(o.id > order_count() * 0.95, 0.5, 0.02), NULL, later(opened_at, o.id, 80, 200)) AS closed_at
FROM orders o WHERE uniform(o.id, 74) < if(status = 'delivered', 0.08, 0.4);

-- Many visitors are not logged in, and some hide their device.
CREATE TABLE sessions AS
WITH visits AS (SELECT i, some_customer(i, 81) AS visitor FROM range(1, session_count() + 1) r(i))
SELECT i AS id, seldom(i, 82, 0.4, NULL, visitor) AS customer_id, moment(i, session_count()) AS started_at,
	seldom(i, 83, if(customer_id IS NULL, 0.3, 0.05), 0, visitor * 4 + zipf(i, 84, 3)) AS device_id,
	seldom(i, 85, 0.35, campaign_at(started_at, i, 86), NULL) AS campaign_id,
	seldom(i, 87, 0.6, id_of(skewed(i, 88, product_count(), 50), product_count()), NULL) AS landing_product_id,
	pick(device_id, 89, ['android', 'ios', 'windows', 'mac', 'linux']) AS platform, (1 + zipf(i, 90, 40))::INT AS page_views
FROM visits;

COPY (FROM countries ORDER BY id) TO '$dir/countries.parquet';
COPY (FROM cities ORDER BY id) TO '$dir/cities.parquet';
COPY (FROM customers ORDER BY id) TO '$dir/customers.parquet';
COPY (FROM sellers ORDER BY id) TO '$dir/sellers.parquet';
COPY (FROM categories ORDER BY id) TO '$dir/categories.parquet';
COPY (FROM brands ORDER BY id) TO '$dir/brands.parquet';
COPY (FROM products ORDER BY id) TO '$dir/products.parquet';
COPY (FROM campaigns ORDER BY id) TO '$dir/campaigns.parquet';
COPY (FROM carriers ORDER BY id) TO '$dir/carriers.parquet';
COPY (FROM warehouses ORDER BY id) TO '$dir/warehouses.parquet';
COPY (FROM orders ORDER BY id) TO '$dir/orders.parquet';
COPY (FROM order_items ORDER BY id) TO '$dir/order_items.parquet';
COPY (FROM payments ORDER BY id) TO '$dir/payments.parquet';
COPY (FROM shipments ORDER BY id) TO '$dir/shipments.parquet';
COPY (FROM reviews ORDER BY id) TO '$dir/reviews.parquet';
COPY (FROM refunds ORDER BY id) TO '$dir/refunds.parquet';
COPY (FROM tickets ORDER BY id) TO '$dir/tickets.parquet';
COPY (FROM sessions ORDER BY id) TO '$dir/sessions.parquet';
