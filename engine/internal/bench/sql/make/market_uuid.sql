-- The rows of market.sql in the same order, with a random UUID for each key. The key 0 becomes the nil UUID.
CREATE MACRO uid(x) AS if(x = 0, repeat('0', 32), md5(x::VARCHAR))::UUID;
CREATE MACRO with_uuids(file) AS TABLE
SELECT uid(COLUMNS('^id$|_id$')), COLUMNS(lambda c: NOT regexp_matches(c, '^id$|_id$'))
FROM read_parquet('$dir/../market_$size/' || file);
COPY (FROM with_uuids('countries.parquet')) TO '$dir/countries.parquet';
COPY (FROM with_uuids('cities.parquet')) TO '$dir/cities.parquet';
COPY (FROM with_uuids('customers.parquet')) TO '$dir/customers.parquet';
COPY (FROM with_uuids('sellers.parquet')) TO '$dir/sellers.parquet';
COPY (FROM with_uuids('categories.parquet')) TO '$dir/categories.parquet';
COPY (FROM with_uuids('brands.parquet')) TO '$dir/brands.parquet';
COPY (FROM with_uuids('products.parquet')) TO '$dir/products.parquet';
COPY (FROM with_uuids('campaigns.parquet')) TO '$dir/campaigns.parquet';
COPY (FROM with_uuids('carriers.parquet')) TO '$dir/carriers.parquet';
COPY (FROM with_uuids('warehouses.parquet')) TO '$dir/warehouses.parquet';
COPY (FROM with_uuids('orders.parquet')) TO '$dir/orders.parquet';
COPY (FROM with_uuids('order_items.parquet')) TO '$dir/order_items.parquet';
COPY (FROM with_uuids('payments.parquet')) TO '$dir/payments.parquet';
COPY (FROM with_uuids('shipments.parquet')) TO '$dir/shipments.parquet';
COPY (FROM with_uuids('reviews.parquet')) TO '$dir/reviews.parquet';
COPY (FROM with_uuids('refunds.parquet')) TO '$dir/refunds.parquet';
COPY (FROM with_uuids('tickets.parquet')) TO '$dir/tickets.parquet';
COPY (FROM with_uuids('sessions.parquet')) TO '$dir/sessions.parquet';
