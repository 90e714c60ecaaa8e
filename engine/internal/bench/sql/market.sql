-- Reports on the marketplace of make/market.sql, worded as dashboards, ORMs and language models write them. Do not
-- reword one to make it faster. Each names 4 to 15 tables, and its order is total. $unknown is the key 0.
-- A table's name may occur only where the table is meant, since the mode file puts a path in its place.

-- name: star_region_month
SELECT co.region, DATE_TRUNC('month', o.ordered_at) AS month, COUNT(*) AS items, SUM(oi.quantity * oi.unit_price) AS revenue
FROM order_items oi
JOIN orders o ON o.id = oi.order_id
JOIN customers c ON c.id = o.customer_id
JOIN cities ci ON ci.id = c.city_id
JOIN countries co ON co.id = ci.country_id
WHERE o.status <> 'cancelled'
GROUP BY 1, 2 ORDER BY 1, 2;

-- name: star_department_margin
SELECT d.name AS department, o.channel, SUM(oi.quantity) AS units,
	SUM(oi.quantity * oi.unit_price * (1 - oi.discount)) AS net_revenue, SUM(oi.quantity * (oi.unit_price - p.cost)) AS margin
FROM orders o
JOIN order_items oi ON oi.order_id = o.id
JOIN products p ON p.id = oi.product_id
JOIN categories cat ON cat.id = p.category_id
JOIN categories d ON d.id = cat.parent_id
WHERE EXTRACT(YEAR FROM o.ordered_at) = 2025 AND o.status = 'delivered'
GROUP BY d.name, o.channel ORDER BY department, o.channel;

-- name: star_premium_brands
SELECT b.name AS brand, COUNT(DISTINCT o.customer_id) AS buyers, SUM(oi.quantity * oi.unit_price) AS revenue
FROM order_items oi, orders o, products p, brands b, customers c, cities ci, countries co
WHERE oi.order_id = o.id AND oi.product_id = p.id AND p.brand_id = b.id AND o.customer_id = c.id AND c.city_id = ci.id
	AND ci.country_id = co.id AND b.premium AND co.code IN ('DE', 'FR', 'GB') AND c.segment = 'plus'
GROUP BY b.name ORDER BY revenue DESC, brand LIMIT 25;

-- name: star_trade_lanes
SELECT origin.code AS from_country, target.code AS to_country, COUNT(DISTINCT o.id) AS order_count,
	SUM(oi.quantity * oi.unit_price * target.vat_rate) AS vat
FROM orders o
JOIN order_items oi ON oi.order_id = o.id
JOIN products p ON p.id = oi.product_id
JOIN sellers s ON s.id = p.seller_id
JOIN cities sc ON sc.id = s.city_id
JOIN countries origin ON origin.id = sc.country_id
JOIN cities tc ON tc.id = o.ship_city_id
JOIN countries target ON target.id = tc.country_id
WHERE origin.id <> target.id AND o.ordered_at >= DATE '2025-01-01' AND o.ordered_at < DATE '2025-07-01'
GROUP BY origin.code, target.code ORDER BY vat DESC, from_country, to_country LIMIT 50;

-- name: star_carrier_delays
SELECT ca.name AS carrier, co.region, COUNT(*) AS parcels,
	SUM(CASE WHEN DATE_DIFF('day', sh.shipped_at, sh.delivered_at) > ca.promised_days THEN 1 ELSE 0 END) AS late,
	AVG(DATE_DIFF('hour', o.ordered_at, sh.delivered_at)) AS avg_hours
FROM shipments sh
JOIN orders o ON o.id = sh.order_id
JOIN carriers ca ON ca.id = sh.carrier_id
JOIN warehouses w ON w.id = sh.warehouse_id
JOIN cities ci ON ci.id = w.city_id
JOIN countries co ON co.id = ci.country_id
WHERE sh.delivered_at IS NOT NULL
GROUP BY ca.name, co.region ORDER BY carrier, co.region;

-- name: star_payment_failures
SELECT co.name AS country, pay.method, COUNT(*) AS attempts, COUNT(*) FILTER (WHERE pay.status = 'failed') AS failed,
	SUM(pay.amount) FILTER (WHERE pay.status = 'captured') AS captured
FROM payments pay
JOIN orders o ON pay.order_id = o.id
JOIN customers c ON o.customer_id = c.id
JOIN cities ci ON c.city_id = ci.id
JOIN countries co ON ci.country_id = co.id
WHERE pay.paid_at >= TIMESTAMP '2025-12-31' - INTERVAL 12 MONTH
GROUP BY co.name, pay.method HAVING COUNT(*) >= 10 ORDER BY country, pay.method;

-- name: star_refund_reasons
SELECT d.name AS department, s.tier, rf.reason, COUNT(*) AS cases, SUM(rf.amount) AS refunded
FROM refunds rf
JOIN order_items oi ON oi.id = rf.order_item_id
JOIN orders o ON o.id = oi.order_id
JOIN products p ON p.id = oi.product_id
JOIN sellers s ON s.id = p.seller_id
JOIN categories cat ON cat.id = p.category_id
JOIN categories d ON d.id = cat.parent_id
WHERE o.channel IN ('web', 'app')
GROUP BY ROLLUP (d.name, s.tier, rf.reason) ORDER BY 1 NULLS LAST, 2 NULLS LAST, 3 NULLS LAST;

-- name: star_correlated_filters
SELECT w.code AS warehouse, cat.name AS category, SUM(oi.quantity) AS units, AVG(oi.unit_price) AS avg_price
FROM customers c
JOIN orders o ON o.customer_id = c.id
JOIN payments pay ON pay.order_id = o.id
JOIN shipments sh ON sh.order_id = o.id
JOIN warehouses w ON w.id = sh.warehouse_id
JOIN order_items oi ON oi.order_id = o.id
JOIN products p ON p.id = oi.product_id
JOIN categories cat ON cat.id = p.category_id
WHERE c.segment = 'business' AND c.signed_up_on < DATE '2019-06-01' AND o.channel = 'api' AND pay.method = 'invoice'
	AND pay.status = 'captured' AND oi.quantity >= 4
GROUP BY w.code, cat.name ORDER BY units DESC, warehouse, category LIMIT 100;

-- name: star_fifteen_tables
SELECT d.name AS department, buyer_country.region, ca.service, cp.medium, COUNT(*) AS items,
	SUM(oi.quantity * oi.unit_price * s.commission) AS commission
FROM order_items oi
JOIN orders o ON o.id = oi.order_id
JOIN customers c ON c.id = o.customer_id
JOIN cities buyer_city ON buyer_city.id = c.city_id
JOIN countries buyer_country ON buyer_country.id = buyer_city.country_id
JOIN products p ON p.id = oi.product_id
JOIN brands b ON b.id = p.brand_id
JOIN categories cat ON cat.id = p.category_id
JOIN categories d ON d.id = cat.parent_id
JOIN sellers s ON s.id = p.seller_id
JOIN campaigns cp ON cp.id = o.campaign_id
JOIN payments pay ON pay.order_id = o.id AND pay.status = 'captured'
JOIN shipments sh ON sh.order_id = o.id
JOIN carriers ca ON ca.id = sh.carrier_id
JOIN warehouses w ON w.id = sh.warehouse_id
WHERE b.name <> 'Unknown' AND s.tier IN ('gold', 'silver') AND pay.method = 'card' AND w.code <> 'WH-101'
	AND cp.starts_on >= DATE '2024-07-01'
GROUP BY 1, 2, 3, 4 ORDER BY 1, 2, 3, 4;

-- name: star_landing_pages
SELECT cp.medium, d.name AS department, se.platform, COUNT(*) AS visits, COUNT(DISTINCT se.customer_id) AS known_visitors,
	AVG(se.page_views) AS depth
FROM sessions se
JOIN campaigns cp ON cp.id = se.campaign_id
JOIN products p ON p.id = se.landing_product_id
JOIN categories cat ON cat.id = p.category_id
JOIN categories d ON d.id = cat.parent_id
GROUP BY cp.medium, d.name, se.platform ORDER BY 1, 2, 3;

-- name: children_of_customers
SELECT c.id, c.name, c.email, ci.name AS city, COUNT(DISTINCT o.id) AS order_count, COUNT(DISTINCT t.id) AS ticket_count,
	MAX(o.ordered_at) AS last_order
FROM customers c
LEFT JOIN cities ci ON ci.id = c.city_id
LEFT JOIN orders o ON o.customer_id = c.id
LEFT JOIN tickets t ON t.customer_id = c.id
WHERE c.newsletter
GROUP BY c.id, c.name, c.email, ci.name ORDER BY order_count DESC, c.id LIMIT 100;

-- name: children_of_products
SELECT p.id, p.sku, p.title, COUNT(DISTINCT oi.order_id) AS order_count, COUNT(DISTINCT r.id) AS review_count,
	AVG(r.rating) AS avg_rating
FROM products p
JOIN categories cat ON cat.id = p.category_id
LEFT JOIN order_items oi ON oi.product_id = p.id
LEFT JOIN reviews r ON r.product_id = p.id AND r.created_at >= DATE '2025-07-01'
WHERE cat.name LIKE 'Garden%' AND p.active
GROUP BY p.id, p.sku, p.title ORDER BY order_count DESC, p.id LIMIT 50;

-- name: children_of_orders
SELECT o.id, o.ordered_at, o.status, COUNT(DISTINCT oi.id) AS items, COUNT(DISTINCT pay.id) AS attempts,
	COUNT(DISTINCT sh.id) AS parcels, COUNT(DISTINCT t.id) AS complaints
FROM orders o
LEFT JOIN order_items oi ON oi.order_id = o.id
LEFT JOIN payments pay ON pay.order_id = o.id
LEFT JOIN shipments sh ON sh.order_id = o.id
LEFT JOIN tickets t ON t.order_id = o.id
WHERE o.ordered_at >= DATE '2025-01-01'
GROUP BY o.id, o.ordered_at, o.status
HAVING COUNT(DISTINCT pay.id) > 1 ORDER BY attempts DESC, items DESC, o.id LIMIT 200;

-- name: children_of_campaigns
SELECT cp.id, cp.name, cp.budget, COUNT(DISTINCT se.id) AS visits, COUNT(DISTINCT o.id) AS order_count,
	COUNT(DISTINCT c.id) AS buyers
FROM campaigns cp
LEFT JOIN sessions se ON se.campaign_id = cp.id
LEFT JOIN orders o ON o.campaign_id = cp.id AND o.status = 'delivered'
LEFT JOIN customers c ON c.id = o.customer_id
WHERE cp.starts_on BETWEEN DATE '2023-01-01' AND DATE '2023-06-30'
GROUP BY cp.id, cp.name, cp.budget ORDER BY cp.id;

-- name: children_of_sellers
SELECT s.id, s.name, s.tier, COUNT(DISTINCT p.id) AS listed, COUNT(oi.id) AS items_sold,
	COALESCE(SUM(oi.quantity * oi.unit_price), 0) AS revenue, COALESCE(SUM(rf.amount), 0) AS refunded
FROM sellers s
LEFT JOIN products p ON p.seller_id = s.id
LEFT JOIN order_items oi ON oi.product_id = p.id
LEFT JOIN refunds rf ON rf.order_item_id = oi.id
GROUP BY s.id, s.name, s.tier ORDER BY revenue DESC, s.id LIMIT 100;

-- name: children_by_country
SELECT co.name AS country, COUNT(DISTINCT c.id) AS members, COUNT(DISTINCT o.id) AS order_count,
	COUNT(DISTINCT r.id) AS review_count, COUNT(DISTINCT t.id) AS open_cases
FROM countries co
LEFT JOIN cities ci ON ci.country_id = co.id
LEFT JOIN customers c ON c.city_id = ci.id
LEFT JOIN orders o ON o.customer_id = c.id AND o.ordered_at >= DATE '2025-07-01'
LEFT JOIN reviews r ON r.customer_id = c.id AND r.created_at >= DATE '2025-07-01'
LEFT JOIN tickets t ON t.customer_id = c.id AND t.closed_at IS NULL
GROUP BY co.name ORDER BY members DESC, country;

-- name: children_in_ctes
WITH spend AS (
	SELECT o.customer_id, COUNT(DISTINCT o.id) AS order_count, SUM(pay.amount) AS paid
	FROM orders o JOIN payments pay ON pay.order_id = o.id WHERE pay.status = 'captured' GROUP BY o.customer_id
), support AS (
	SELECT t.customer_id, COUNT(*) AS cases FROM tickets t GROUP BY t.customer_id
), activity AS (
	SELECT se.customer_id, MAX(se.started_at) AS last_seen FROM sessions se GROUP BY se.customer_id
)
SELECT c.id, c.name, COALESCE(sp.order_count, 0) AS order_count, COALESCE(sp.paid, 0) AS paid,
	COALESCE(su.cases, 0) AS cases, a.last_seen
FROM customers c
LEFT JOIN spend sp ON sp.customer_id = c.id
LEFT JOIN support su ON su.customer_id = c.id
LEFT JOIN activity a ON a.customer_id = c.id
JOIN cities ci ON ci.id = c.city_id
JOIN countries co ON co.id = ci.country_id
WHERE co.code = 'NL' ORDER BY paid DESC, c.id LIMIT 100;

-- name: left_before_seller
SELECT o.id, o.ordered_at, p.title, oi.quantity, sh.shipped_at, ca.name AS carrier, rf.reason
FROM order_items oi
LEFT JOIN refunds rf ON rf.order_item_id = oi.id
LEFT JOIN shipments sh ON sh.order_id = oi.order_id
LEFT JOIN carriers ca ON ca.id = sh.carrier_id
INNER JOIN orders o ON o.id = oi.order_id
INNER JOIN products p ON p.id = oi.product_id
INNER JOIN sellers s ON s.id = p.seller_id
WHERE s.name LIKE '% 17'
ORDER BY o.ordered_at DESC, oi.id, sh.id LIMIT 500;

-- name: left_before_country
SELECT COALESCE(cp.medium, 'organic') AS medium, COALESCE(pay.method, 'unpaid') AS method, COUNT(DISTINCT o.id) AS order_count,
	COUNT(t.id) AS cases
FROM orders o
LEFT JOIN campaigns cp ON cp.id = o.campaign_id
LEFT JOIN payments pay ON pay.order_id = o.id AND pay.status = 'captured'
LEFT JOIN tickets t ON t.order_id = o.id
JOIN customers c ON c.id = o.customer_id
JOIN cities ci ON ci.id = c.city_id
JOIN countries co ON co.id = ci.country_id AND co.region = 'Oceania'
GROUP BY 1, 2 ORDER BY 1, 2;

-- name: left_explore
SELECT CAST(o.ordered_at AS DATE) AS "day", b.name AS "brand", COALESCE(SUM(oi.quantity * oi.unit_price), 0) AS "revenue",
	COUNT(DISTINCT c.id) AS "buyers"
FROM order_items AS oi
LEFT JOIN orders AS o ON oi.order_id = o.id
LEFT JOIN customers AS c ON o.customer_id = c.id
LEFT JOIN cities AS ci ON c.city_id = ci.id
LEFT JOIN countries AS co ON ci.country_id = co.id
LEFT JOIN campaigns AS cp ON o.campaign_id = cp.id
LEFT JOIN products AS p ON oi.product_id = p.id
LEFT JOIN brands AS b ON p.brand_id = b.id
LEFT JOIN sellers AS s ON p.seller_id = s.id
LEFT JOIN categories AS cat ON p.category_id = cat.id
LEFT JOIN categories AS d ON cat.parent_id = d.id
WHERE (UPPER(d.name) = UPPER('toys')) AND (o.ordered_at >= TIMESTAMP '2025-11-01' AND o.ordered_at < TIMESTAMP '2025-12-25')
	AND (co.region <> 'Africa' OR co.region IS NULL)
GROUP BY 1, 2 ORDER BY 3 DESC, 1, 2 LIMIT 500;

-- name: left_orm_page
SELECT t0.id, t0.ordered_at, t0.status, t1.name, t1.email, t2.name AS city, t3.name AS country, t4.name AS campaign,
	t5.name AS referrer
FROM orders t0
LEFT OUTER JOIN customers t1 ON t1.id = t0.customer_id
LEFT OUTER JOIN cities t2 ON t2.id = t0.ship_city_id
LEFT OUTER JOIN countries t3 ON t3.id = t2.country_id
LEFT OUTER JOIN campaigns t4 ON t4.id = t0.campaign_id
LEFT OUTER JOIN customers t5 ON t5.id = t1.referrer_id
WHERE t0.status IN ('delivered', 'shipped')
ORDER BY t0.ordered_at DESC, t0.id DESC LIMIT 50 OFFSET 100;

-- name: view_order_lines
WITH order_lines AS (
	SELECT oi.product_id, o.customer_id, DATE_TRUNC('quarter', o.ordered_at) AS quarter,
		oi.quantity * oi.unit_price * (1 - oi.discount) AS net, CASE WHEN o.coupon_code = '' THEN 'full' ELSE 'coupon' END AS kind
	FROM order_items oi JOIN orders o ON o.id = oi.order_id WHERE o.status <> 'cancelled'
)
SELECT l.quarter, l.kind, SUM(l.net) AS net, COUNT(DISTINCT l.customer_id) AS buyers
FROM order_lines l
JOIN products p ON p.id = l.product_id
JOIN brands b ON b.id = p.brand_id
JOIN countries co ON co.id = b.country_id
WHERE co.code = 'SE'
GROUP BY l.quarter, l.kind ORDER BY l.quarter, l.kind;

-- name: view_of_views
WITH dim_customer AS (
	SELECT c.id, c.segment, SPLIT_PART(c.email, '@', 2) AS domain, COALESCE(co.region, 'n/a') AS region
	FROM customers c LEFT JOIN cities ci ON ci.id = c.city_id LEFT JOIN countries co ON co.id = ci.country_id
), dim_product AS (
	SELECT p.id, d.name || ': ' || b.name AS label, d.name AS department,
		CASE WHEN p.price < 20 THEN 'budget' WHEN p.price < 100 THEN 'middle' ELSE 'high' END AS band
	FROM products p JOIN brands b ON b.id = p.brand_id JOIN categories cat ON cat.id = p.category_id
	JOIN categories d ON d.id = cat.parent_id
), fct_sales AS (
	SELECT o.customer_id, oi.product_id, YEAR(o.ordered_at) AS year,
		oi.quantity * oi.unit_price - COALESCE(rf.amount, 0) AS kept
	FROM orders o JOIN order_items oi ON oi.order_id = o.id LEFT JOIN refunds rf ON rf.order_item_id = oi.id
)
SELECT f.year, dc.domain, dp.label, SUM(f.kept) AS kept
FROM fct_sales f JOIN dim_customer dc ON dc.id = f.customer_id JOIN dim_product dp ON dp.id = f.product_id
WHERE dp.band = 'high' AND dp.department = 'Electronics' AND dc.region = 'Asia'
GROUP BY f.year, dc.domain, dp.label ORDER BY kept DESC, f.year, dc.domain, dp.label LIMIT 100;

-- name: view_cohorts
WITH firsts AS (
	SELECT o.customer_id, DATE_TRUNC('month', MIN(o.ordered_at)) AS cohort FROM orders o GROUP BY o.customer_id
), activity AS (
	SELECT o.customer_id, f.cohort, DATE_DIFF('month', f.cohort, o.ordered_at) AS age, pay.amount
	FROM orders o JOIN firsts f ON f.customer_id = o.customer_id
	JOIN payments pay ON pay.order_id = o.id AND pay.status = 'captured'
)
SELECT a.cohort, a.age, COUNT(DISTINCT a.customer_id) AS active, SUM(a.amount) AS revenue
FROM activity a JOIN customers c ON c.id = a.customer_id
WHERE c.segment = 'standard' AND a.age <= 12
GROUP BY a.cohort, a.age ORDER BY a.cohort, a.age;

-- name: unknown_device
SELECT cp.medium, se.platform, COUNT(DISTINCT o.id) AS conversions
FROM sessions se
JOIN orders o ON o.device_id = se.device_id AND o.ordered_at BETWEEN se.started_at AND se.started_at + INTERVAL 7 DAY
JOIN campaigns cp ON cp.id = se.campaign_id
JOIN customers c ON c.id = o.customer_id
WHERE se.device_id <> $unknown AND c.newsletter
GROUP BY cp.medium, se.platform ORDER BY cp.medium, se.platform;

-- name: unknown_coupon
SELECT cp.name AS campaign, co.region, COUNT(*) AS items, SUM(oi.quantity * oi.unit_price * oi.discount) AS given_away
FROM campaigns cp
JOIN orders o ON o.coupon_code = cp.coupon_code
JOIN order_items oi ON oi.order_id = o.id
JOIN cities ci ON ci.id = o.ship_city_id
JOIN countries co ON co.id = ci.country_id
WHERE oi.discount >= 0.2 AND cp.medium = 'email' AND cp.starts_on >= DATE '2025-07-01'
GROUP BY cp.name, co.region ORDER BY given_away DESC, campaign, co.region LIMIT 50;

-- name: unknown_brand
SELECT s.name AS seller, COUNT(DISTINCT mine.id) AS undercut, COUNT(DISTINCT rival.seller_id) AS rivals,
	MAX(mine.price - rival.price) AS widest_gap
FROM sellers s
JOIN products mine ON mine.seller_id = s.id
JOIN products rival ON rival.brand_id = mine.brand_id AND rival.seller_id <> mine.seller_id AND rival.price < mine.price
JOIN brands b ON b.id = rival.brand_id
JOIN countries co ON co.id = b.country_id
WHERE s.tier = 'gold' AND rival.active AND co.region = 'Europe'
GROUP BY s.name ORDER BY undercut DESC, seller LIMIT 50;

-- name: exists_lapsed
SELECT co.name AS country, c.segment, COUNT(*) AS lapsed
FROM customers c
JOIN cities ci ON ci.id = c.city_id
JOIN countries co ON co.id = ci.country_id
WHERE EXISTS (SELECT 1 FROM orders o WHERE o.customer_id = c.id AND o.ordered_at < DATE '2025-01-01')
	AND NOT EXISTS (SELECT 1 FROM orders o WHERE o.customer_id = c.id AND o.ordered_at >= DATE '2025-01-01')
	AND NOT EXISTS (SELECT 1 FROM tickets t WHERE t.customer_id = c.id AND t.closed_at IS NULL)
	AND EXISTS (SELECT 1 FROM sessions se WHERE se.customer_id = c.id AND se.started_at >= DATE '2025-07-01')
GROUP BY co.name, c.segment ORDER BY lapsed DESC, country, c.segment;

-- name: exists_nested_in
SELECT c.id, c.name, c.email
FROM customers c
WHERE c.newsletter AND c.id IN (
	SELECT o.customer_id FROM orders o WHERE o.status = 'delivered' AND o.id IN (
		SELECT oi.order_id FROM order_items oi WHERE oi.product_id IN (
			SELECT p.id FROM products p JOIN categories cat ON cat.id = p.category_id WHERE cat.name LIKE 'Pets%')))
	AND c.id NOT IN (SELECT r.customer_id FROM reviews r WHERE r.rating <= 2 AND r.customer_id IS NOT NULL)
ORDER BY c.email LIMIT 1000;

-- name: exists_either
SELECT DATE_TRUNC('week', o.ordered_at) AS week, c.segment, COUNT(*) AS troubled
FROM orders o JOIN customers c ON c.id = o.customer_id
WHERE o.ordered_at >= DATE '2025-07-01' AND (
	EXISTS (SELECT 1 FROM tickets t WHERE t.order_id = o.id AND t.priority IN ('high', 'urgent'))
	OR EXISTS (SELECT 1 FROM order_items oi JOIN refunds rf ON rf.order_item_id = oi.id WHERE oi.order_id = o.id)
	OR EXISTS (SELECT 1 FROM shipments sh JOIN carriers ca ON ca.id = sh.carrier_id
		WHERE sh.order_id = o.id AND DATE_DIFF('day', sh.shipped_at, sh.delivered_at) > ca.promised_days + 2))
GROUP BY 1, 2 ORDER BY 1, 2;

-- name: exists_unsold
SELECT s.name AS seller, cat.name AS category, COUNT(*) AS unsold, SUM(p.cost) AS tied_up
FROM products p
JOIN sellers s ON s.id = p.seller_id
JOIN categories cat ON cat.id = p.category_id
LEFT JOIN reviews r ON r.product_id = p.id
WHERE p.active AND r.id IS NULL AND NOT EXISTS (
	SELECT 1 FROM order_items oi JOIN orders o ON o.id = oi.order_id
	WHERE oi.product_id = p.id AND o.ordered_at >= DATE '2025-10-01')
GROUP BY s.name, cat.name ORDER BY tied_up DESC, seller, category LIMIT 50;

-- name: scalar_newest_members
SELECT c.id, c.name, c.signed_up_on,
	(SELECT COUNT(*) FROM orders o WHERE o.customer_id = c.id) AS order_count,
	(SELECT SUM(pay.amount) FROM payments pay JOIN orders o ON o.id = pay.order_id
		WHERE o.customer_id = c.id AND pay.status = 'captured') AS paid,
	(SELECT MAX(se.started_at) FROM sessions se WHERE se.customer_id = c.id) AS last_seen,
	(SELECT t.topic FROM tickets t WHERE t.customer_id = c.id ORDER BY t.opened_at DESC, t.id DESC LIMIT 1) AS last_topic
FROM customers c
ORDER BY c.signed_up_on DESC, c.id LIMIT 25;

-- name: scalar_catalog_page
SELECT p.id, p.title, p.price, b.name AS brand,
	(SELECT AVG(r.rating) FROM reviews r WHERE r.product_id = p.id) AS stars,
	(SELECT r.headline FROM reviews r WHERE r.product_id = p.id ORDER BY r.created_at DESC, r.id LIMIT 1) AS newest_review,
	(SELECT COALESCE(SUM(oi.quantity), 0) FROM order_items oi WHERE oi.product_id = p.id) AS units,
	(SELECT COUNT(*) FROM products q WHERE q.category_id = p.category_id AND q.price < p.price) AS cheaper
FROM products p LEFT JOIN brands b ON b.id = p.brand_id
WHERE p.active AND p.price > 150
ORDER BY p.price DESC, p.id LIMIT 20;

-- name: scalar_above_average
SELECT ci.name AS city, COUNT(*) AS large_payments, MAX(pay.amount) AS largest
FROM payments pay
JOIN orders o ON o.id = pay.order_id
JOIN cities ci ON ci.id = o.ship_city_id
WHERE pay.status = 'captured' AND o.ordered_at >= DATE '2025-10-01' AND pay.amount > (
	SELECT 3 * AVG(p2.amount) + 0.0001 FROM payments p2 JOIN orders o2 ON o2.id = p2.order_id
	WHERE o2.customer_id = o.customer_id AND p2.status = 'captured')
GROUP BY ci.id, ci.name ORDER BY large_payments DESC, ci.id LIMIT 30;

-- name: distinct_unread
SELECT DISTINCT c.id, c.name, c.email, c.segment
FROM customers c
LEFT JOIN orders o ON o.customer_id = c.id
LEFT JOIN shipments sh ON sh.order_id = o.id
LEFT JOIN tickets t ON t.customer_id = c.id
LEFT JOIN cities ci ON ci.id = c.city_id
WHERE c.email LIKE '%@corp.example' OR ci.population > 3000000
ORDER BY c.name, c.id LIMIT 100;

-- name: distinct_orm_count
SELECT COUNT(*) FROM (
	SELECT DISTINCT p.id, p.sku, p.title, p.price
	FROM products p
	LEFT OUTER JOIN reviews r ON r.product_id = p.id
	LEFT OUTER JOIN brands b ON b.id = p.brand_id
	LEFT OUTER JOIN sessions se ON se.landing_product_id = p.id
	INNER JOIN sellers s ON s.id = p.seller_id
	WHERE s.tier = 'silver' AND (p.price < 40 OR b.premium)
) subquery;

-- name: dependent_top_buyers
SELECT c.id, c.name, c.email, c.segment, c.signed_up_on, ci.name AS city, co.name AS country,
	SUM(oi.quantity * oi.unit_price) AS revenue, COUNT(*) AS items, MAX(o.ordered_at) AS last_order
FROM customers c
JOIN orders o ON o.customer_id = c.id
JOIN order_items oi ON oi.order_id = o.id
LEFT JOIN cities ci ON ci.id = c.city_id
LEFT JOIN countries co ON co.id = ci.country_id
WHERE o.status = 'delivered'
GROUP BY c.id, c.name, c.email, c.segment, c.signed_up_on, ci.name, co.name ORDER BY revenue DESC, c.id LIMIT 100;

-- name: dependent_best_sellers
WITH ranked AS (
	SELECT d.name AS department, p.id, p.sku, p.title, b.name AS brand, s.name AS seller, SUM(oi.quantity) AS units,
		ROW_NUMBER() OVER (PARTITION BY d.name ORDER BY SUM(oi.quantity) DESC, p.id) AS place
	FROM order_items oi
	JOIN products p ON p.id = oi.product_id
	JOIN brands b ON b.id = p.brand_id
	JOIN sellers s ON s.id = p.seller_id
	JOIN categories cat ON cat.id = p.category_id
	JOIN categories d ON d.id = cat.parent_id
	GROUP BY d.name, p.id, p.sku, p.title, b.name, s.name
)
SELECT * FROM ranked WHERE place <= 5 ORDER BY department, place;

-- name: latest_by_row_number
WITH last_payment AS (
	SELECT pay.*, ROW_NUMBER() OVER (PARTITION BY pay.order_id ORDER BY pay.paid_at DESC, pay.id DESC) AS rn FROM payments pay
), last_order AS (
	SELECT o.*, ROW_NUMBER() OVER (PARTITION BY o.customer_id ORDER BY o.ordered_at DESC, o.id DESC) AS rn FROM orders o
)
SELECT ci.name AS city, lo.channel, lp.method, COUNT(*) AS members, SUM(lp.amount) AS amount
FROM customers c
JOIN last_order lo ON lo.customer_id = c.id AND lo.rn = 1
LEFT JOIN last_payment lp ON lp.order_id = lo.id AND lp.rn = 1
JOIN cities ci ON ci.id = c.city_id
WHERE c.segment = 'plus' AND ci.population > 1000000
GROUP BY ci.name, lo.channel, lp.method ORDER BY city, lo.channel, lp.method NULLS LAST;

-- name: latest_by_max
SELECT co.region, t.topic, o.status, COUNT(*) AS members, MIN(t.opened_at) AS oldest
FROM customers c
JOIN tickets t ON t.customer_id = c.id
	AND t.opened_at = (SELECT MAX(t2.opened_at) FROM tickets t2 WHERE t2.customer_id = c.id)
JOIN orders o ON o.customer_id = c.id
	AND o.ordered_at = (SELECT MAX(o2.ordered_at) FROM orders o2 WHERE o2.customer_id = c.id)
LEFT JOIN cities ci ON ci.id = c.city_id
LEFT JOIN countries co ON co.id = ci.country_id
GROUP BY co.region, t.topic, o.status ORDER BY co.region NULLS LAST, t.topic, o.status;
