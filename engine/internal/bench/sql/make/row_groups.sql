-- Five columns of TPC-H's lineitem, in three row groups.
COPY (SELECT l_shipmode, l_extendedprice, l_discount, l_shipdate, l_comment FROM '$dir/../dbgen_$size/lineitem.parquet')
TO '$dir/lineitem.parquet' (ROW_GROUP_SIZE (($size * 2002000)::BIGINT));
