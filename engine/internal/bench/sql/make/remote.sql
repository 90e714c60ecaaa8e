-- Files from the tables of TPC-H. remote_files.go adds those that this script cannot write.
COPY (FROM '$dir/../dbgen_$size/lineitem.parquet') TO '$dir/small_groups.parquet';
COPY (FROM '$dir/../dbgen_$size/orders.parquet') TO '$dir/orders.csv';
