-- The tables of TPC-H, with DATE and DECIMAL.
CALL dbgen(sf = $size);
COPY region TO '$dir/region.parquet';
COPY nation TO '$dir/nation.parquet';
COPY supplier TO '$dir/supplier.parquet';
COPY customer TO '$dir/customer.parquet';
COPY part TO '$dir/part.parquet';
COPY partsupp TO '$dir/partsupp.parquet';
COPY orders TO '$dir/orders.parquet';
COPY lineitem TO '$dir/lineitem.parquet';
