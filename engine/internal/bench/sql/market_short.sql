-- Selective reports on the marketplace of make/market.sql: filters leave so few rows that fixed costs decide. Each names 4
-- to 17 tables. The rules of market.sql apply.

-- name: product_buyers
SELECT c.segment, o.channel, COUNT(*) AS lines, SUM(oi.quantity) AS units
FROM products p
JOIN order_items oi ON oi.product_id = p.id
JOIN orders o ON o.id = oi.order_id
JOIN customers c ON c.id = o.customer_id
WHERE p.sku IN ('SKU-1000017', 'SKU-1000042', 'SKU-1000099')
GROUP BY 1, 2 ORDER BY 1, 2;

-- name: urgent_tickets
SELECT t.opened_at, c.email, o.status, pay.method, pay.amount
FROM tickets t
JOIN customers c ON c.id = t.customer_id
JOIN orders o ON o.id = t.order_id
JOIN payments pay ON pay.order_id = o.id
WHERE t.priority = 'urgent' AND t.closed_at IS NULL AND pay.status = 'failed'
ORDER BY 1, 2, 3, 4, 5 LIMIT 100;

-- name: day_of_refunds
SELECT cat.name AS category, r.reason, COUNT(*) AS n, SUM(r.amount) AS refunded
FROM refunds r, order_items oi, orders o, products p, categories cat
WHERE r.order_item_id = oi.id AND oi.order_id = o.id AND oi.product_id = p.id AND p.category_id = cat.id
	AND r.refunded_at >= TIMESTAMP '2025-03-03' AND r.refunded_at < TIMESTAMP '2025-03-04' AND o.channel <> 'phone'
GROUP BY 1, 2 ORDER BY 1, 2;

-- name: cohort_activity
SELECT ci.name AS city, COUNT(*) AS combinations, MAX(se.page_views) AS most_views, MIN(rv.rating) AS worst
FROM customers c
JOIN cities ci ON ci.id = c.city_id
JOIN sessions se ON se.customer_id = c.id
JOIN reviews rv ON rv.customer_id = c.id
JOIN tickets t ON t.customer_id = c.id
WHERE c.signed_up_on BETWEEN DATE '2019-06-01' AND DATE '2019-06-14' AND se.platform = 'mac' AND rv.rating <= 3
	AND t.topic = 'delivery'
GROUP BY 1 ORDER BY 1;

-- name: stuck_parcels
SELECT w.code, ca.name AS carrier, co.code AS country, COUNT(*) AS parcels, MIN(sh.shipped_at) AS oldest
FROM shipments sh
JOIN warehouses w ON w.id = sh.warehouse_id
JOIN carriers ca ON ca.id = sh.carrier_id
JOIN orders o ON o.id = sh.order_id
JOIN customers c ON c.id = o.customer_id
JOIN cities ci ON ci.id = o.ship_city_id
JOIN countries co ON co.id = ci.country_id
WHERE sh.delivered_at IS NULL AND ca.service = 'express' AND c.segment = 'business'
GROUP BY 1, 2, 3 ORDER BY 1, 2, 3;

-- name: coupon_basket
SELECT b.name AS brand, s.tier, COUNT(DISTINCT o.id) AS baskets, SUM(oi.quantity * oi.unit_price * oi.discount) AS given
FROM campaigns cp
JOIN orders o ON o.campaign_id = cp.id
JOIN payments pay ON pay.order_id = o.id AND pay.status = 'captured'
JOIN customers c ON c.id = o.customer_id
JOIN order_items oi ON oi.order_id = o.id
JOIN products p ON p.id = oi.product_id
JOIN brands b ON b.id = p.brand_id
JOIN sellers s ON s.id = p.seller_id
WHERE cp.starts_on = DATE '2024-11-01' AND cp.medium = 'search' AND pay.method = 'gift card' AND c.newsletter
GROUP BY 1, 2 ORDER BY given DESC, brand, s.tier LIMIT 20;

-- name: unhappy_without_ticket
SELECT c.email, p.sku, s.name AS seller, rv.created_at
FROM reviews rv
JOIN customers c ON c.id = rv.customer_id
JOIN products p ON p.id = rv.product_id
JOIN sellers s ON s.id = p.seller_id
WHERE rv.rating = 1 AND rv.created_at >= TIMESTAMP '2025-09-01' AND rv.created_at < TIMESTAMP '2025-09-08'
	AND NOT EXISTS (SELECT 1 FROM tickets t WHERE t.customer_id = c.id AND t.opened_at > rv.created_at)
	AND EXISTS (SELECT 1 FROM orders o JOIN order_items oi ON oi.order_id = o.id
		WHERE o.customer_id = c.id AND oi.product_id = p.id AND o.channel = 'web')
ORDER BY 1, 2, 4;

-- name: landing_to_purchase
SELECT d.name AS department, cp.medium, COUNT(*) AS purchases, MIN(o.ordered_at) AS earliest
FROM sessions se, campaigns cp, customers c, orders o, order_items oi, products landed, products bought, categories cat,
	categories d
WHERE cp.id = se.campaign_id AND c.id = se.customer_id AND o.customer_id = c.id AND oi.order_id = o.id
	AND landed.id = se.landing_product_id AND bought.id = oi.product_id AND bought.category_id = landed.category_id
	AND cat.id = bought.category_id AND d.id = cat.parent_id
	AND se.started_at >= TIMESTAMP '2025-05-12' AND se.started_at < TIMESTAMP '2025-05-13' AND c.segment = 'standard'
GROUP BY 1, 2 ORDER BY 1, 2;

-- name: hour_of_orders
SELECT o.ordered_at, c.email, co.code, p.sku, b.name AS brand, oi.quantity, pay.method, ca.name AS carrier, r.reason
FROM orders o
JOIN customers c ON c.id = o.customer_id
LEFT JOIN cities ci ON ci.id = o.ship_city_id
LEFT JOIN countries co ON co.id = ci.country_id
JOIN order_items oi ON oi.order_id = o.id
JOIN products p ON p.id = oi.product_id
JOIN brands b ON b.id = p.brand_id
LEFT JOIN payments pay ON pay.order_id = o.id AND pay.status = 'captured'
LEFT JOIN shipments sh ON sh.order_id = o.id
LEFT JOIN carriers ca ON ca.id = sh.carrier_id
LEFT JOIN refunds r ON r.order_item_id = oi.id
WHERE o.ordered_at >= TIMESTAMP '2025-06-17 09:00:00' AND o.ordered_at < TIMESTAMP '2025-06-17 10:00:00'
ORDER BY 1, 2, 4, 6, 7, 8, 9;

-- name: referred_abroad
SELECT home.code AS referrer_country, abroad.code AS buyer_country, MIN(p.title) AS first_title, COUNT(*) AS lines
FROM customers referrer
JOIN cities rc ON rc.id = referrer.city_id
JOIN countries home ON home.id = rc.country_id
JOIN customers c ON c.referrer_id = referrer.id
JOIN cities cc ON cc.id = c.city_id
JOIN countries abroad ON abroad.id = cc.country_id
JOIN orders o ON o.customer_id = c.id
JOIN payments pay ON pay.order_id = o.id
JOIN order_items oi ON oi.order_id = o.id
JOIN products p ON p.id = oi.product_id
JOIN brands b ON b.id = p.brand_id
JOIN sellers s ON s.id = p.seller_id
WHERE home.region = 'Oceania' AND abroad.region <> 'Oceania' AND referrer.email LIKE '%@corp.example'
	AND pay.status = 'captured' AND b.premium AND s.tier <> 'basic'
GROUP BY 1, 2 ORDER BY 1, 2;

-- name: defects_by_route
SELECT origin.code AS seller_country, w.code AS warehouse, ca.service, COUNT(*) AS n, MAX(r.amount) AS largest
FROM refunds r, order_items oi, orders o, customers c, products p, brands b, categories cat, categories d, sellers s,
	cities sc, countries origin, shipments sh, warehouses w, carriers ca
WHERE oi.id = r.order_item_id AND o.id = oi.order_id AND c.id = o.customer_id AND p.id = oi.product_id
	AND b.id = p.brand_id AND cat.id = p.category_id AND d.id = cat.parent_id AND s.id = p.seller_id AND sc.id = s.city_id
	AND origin.id = sc.country_id AND sh.order_id = o.id AND w.id = sh.warehouse_id AND ca.id = sh.carrier_id
	AND r.reason = 'defective' AND d.name = 'Toys' AND b.name <> 'Unknown' AND c.segment = 'plus' AND o.channel = 'app'
GROUP BY 1, 2, 3 ORDER BY 1, 2, 3;

-- name: complaint_dossier
SELECT target.code AS country, d.name AS department, MIN(c.name) AS first_customer, MIN(s.name) AS first_seller,
	MIN(cp.name) AS first_campaign, MIN(w.code) AS first_warehouse, COUNT(*) AS n
FROM tickets t, orders o, customers c, cities tc, countries target, campaigns cp, payments pay, shipments sh, carriers ca,
	warehouses w, order_items oi, products p, brands b, categories cat, categories d, sellers s, cities sc
WHERE o.id = t.order_id AND c.id = o.customer_id AND tc.id = o.ship_city_id AND target.id = tc.country_id
	AND cp.id = o.campaign_id AND pay.order_id = o.id AND sh.order_id = o.id AND ca.id = sh.carrier_id
	AND w.id = sh.warehouse_id AND oi.order_id = o.id AND p.id = oi.product_id AND b.id = p.brand_id
	AND cat.id = p.category_id AND d.id = cat.parent_id AND s.id = p.seller_id AND sc.id = s.city_id
	AND t.topic = 'invoice' AND t.priority = 'high' AND cp.medium IN ('email', 'social') AND pay.status = 'captured'
	AND ca.service = 'ground' AND NOT b.premium AND sc.population > 100000
GROUP BY 1, 2 ORDER BY 1, 2;
