-- The tables of TPC-H, with the rows in random order.
CALL dbgen(sf = $size);
COPY region TO '$dir/region.parquet';
COPY nation TO '$dir/nation.parquet';
COPY (FROM supplier ORDER BY h(rowid, 1)) TO '$dir/supplier.parquet';
COPY (FROM customer ORDER BY h(rowid, 2)) TO '$dir/customer.parquet';
COPY (FROM part ORDER BY h(rowid, 3)) TO '$dir/part.parquet';
COPY (FROM partsupp ORDER BY h(rowid, 4)) TO '$dir/partsupp.parquet';
COPY (FROM orders ORDER BY h(rowid, 5)) TO '$dir/orders.parquet';
COPY (FROM lineitem ORDER BY h(rowid, 6)) TO '$dir/lineitem.parquet';
