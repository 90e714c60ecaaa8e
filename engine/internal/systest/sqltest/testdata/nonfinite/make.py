"""Writes the files of this folder, with numbers that eau2 cannot write."""
import struct
from math import inf, nan

import pyarrow as pa
import pyarrow.feather
import pyarrow.parquet

nan_below_null = [pa.py_buffer(bytes([0b101])), pa.py_buffer(struct.pack("<3d", 1, nan, 2))]
table = pa.table({
    "x": [1.5, None, inf],
    "l": [[1.5], None, [inf, nan]],
    "s": [{"m": 1.5}, None, {"m": inf}],
    "finite": pa.Array.from_buffers(pa.float64(), 3, nan_below_null),
})
pyarrow.parquet.write_table(table, "f.parquet", store_schema=False)
pyarrow.feather.write_feather(table, "f.arrow", compression="uncompressed")
