"""Writes tables.zip in the current directory. It needs PyIceberg 0.11, PyArrow and SQLAlchemy."""

import datetime as dt
import os
import shutil
import tempfile
from decimal import Decimal

import pyarrow as pa
from pyiceberg import transforms, types
from pyiceberg.catalog.memory import InMemoryCatalog
from pyiceberg.io.pyarrow import schema_to_pyarrow

archive = os.path.abspath("tables")
temp = tempfile.TemporaryDirectory()
os.chdir(temp.name)
catalog = InMemoryCatalog("test", warehouse="warehouse")
catalog.create_namespace("db")


def create(name, columns, **properties):
    properties |= {"write.metadata.delete-after-commit.enabled": "true", "write.metadata.previous-versions-max": "1"}
    return catalog.create_table("db." + name, pa.schema(columns), properties=properties)


def append(table, *rows):
    schema = table.schema().as_arrow()
    table.append(pa.Table.from_pylist([dict(zip(schema.names, row)) for row in rows], schema))
    with open(table.location() + "/metadata/version-hint.text", "w") as hint:
        hint.write(os.path.basename(table.metadata_location))


point = pa.struct({"x": pa.int32(), "y": pa.int32()})
t = create("evolved", {"id": pa.int32(), "a": pa.string(), "b": pa.string(), "gone": pa.int32(), "f": pa.float32(),
                       "price": pa.decimal128(5, 2), "s": point, "l": pa.list_(point), "m": pa.map_(pa.string(), point)})
append(t, (1, "a1", "b1", 9, 0.5, Decimal("1.25"), (1, 2), [(3, 4), None], {"k": (5, 6)}), (2,) + (None,) * 8)
t.manage_snapshots().create_tag(t.current_snapshot().snapshot_id, "first").commit()
with t.update_schema() as u:
    u.rename_column("a", "swap").delete_column("gone").rename_column("s.x", "east").delete_column("l.element.x")
    u.update_column("id", types.LongType()).update_column("f", types.DoubleType()).update_column("price", types.DecimalType(12, 2))
    u.add_column(("m", "value", "z"), types.StringType())
with t.update_schema() as u:
    u.rename_column("b", "a").add_column("gone", types.StringType()).move_first("s.y")
    u.add_column(("l", "element", "x"), types.StringType()).delete_column("m.value.x").delete_column("m.value.y")
t.update_schema().rename_column("swap", "b").commit()
append(t, (1 << 40, "b3", "a3", 0.1, Decimal("1234567.5"), (20, 10), [(40, "new")], {"k": ("z",)}, "back"))


def by_rows(transform, source):
    """Uses PyIceberg's transforms of single values; those of arrays need a further package."""
    f, result = transform.transform(source), schema_to_pyarrow(transform.result_type(source))
    result = pa.int32() if result == pa.date32() else result
    return lambda values: pa.array([f(v) for v in values.to_pylist()], result)


# Without metrics, only the partitions can prune. The first table has version 1.
for name, version, spec in (
    ("ranges", "1", {"n": "truncate[10]", "s": "truncate[2]", "price": "truncate[50]", "d": "month", "ts": "hour", "born": "year", "seen": "day", "tag": "identity"}),
    ("buckets", "2", dict.fromkeys(["n", "s", "price", "d", "ts", "born", "seen", "tag"], "bucket[1000]")),
):
    t = create(name, {"n": pa.int64(), "s": pa.string(), "price": pa.decimal128(9, 2), "d": pa.date32(), "ts": pa.timestamp("us"),
                      "born": pa.date32(), "seen": pa.timestamp("us", "UTC"), "tag": pa.string()},
               **{"format-version": version, "write.metadata.metrics.default": "none", "write.object-storage.enabled": "true", "write.object-storage.partitioned-paths": "false"})
    with t.update_spec() as u:
        for column, transform in spec.items():
            transform = transforms.parse_transform(transform)
            type(transform).pyarrow_transform = by_rows
            u.add_field(column, transform)
    for n, s, price, at, tag in ((-1, "ábc", "-0.01", "1969-12-31 23:59:59.999999", ""), (19, "ice", "10.99", "2023-12-31 23:59:59.999999", "x"),
                                 (20, "id", "11.00", "2024-01-01 00:00:00", "y")):
        at = dt.datetime.fromisoformat(at)
        append(t, (n, s, Decimal(price), at.date(), at, at.date(), at, tag), *[(None,) * 8] * (n == 20))

shutil.make_archive(archive, "zip", "warehouse/db")
