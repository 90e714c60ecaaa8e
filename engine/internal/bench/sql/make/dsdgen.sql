-- The tables of TPC-DS.
CALL dsdgen(sf = $size);
EXPORT DATABASE '$dir' (FORMAT parquet);
