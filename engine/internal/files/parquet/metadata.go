package parquet

import (
	"iter"
	"math/bits"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/column"
)

// MetadataFields are the columns of File.Metadata, under the names that DuckDB has for them.
var MetadataFields = []column.Field{
	{Name: "row_group_id", Type: column.Int}, {Name: "row_group_num_rows", Type: column.Int}, {Name: "row_group_num_columns", Type: column.Int},
	{Name: "row_group_bytes", Type: column.Int}, {Name: "column_id", Type: column.Int}, {Name: "num_values", Type: column.Int},
	{Name: "path_in_schema", Type: column.String}, {Name: "type", Type: column.String},
	{Name: "stats_min", Type: column.String}, {Name: "stats_max", Type: column.String},
	{Name: "stats_null_count", Type: column.Int}, {Name: "stats_distinct_count", Type: column.Int},
	{Name: "stats_min_value", Type: column.String}, {Name: "stats_max_value", Type: column.String},
	{Name: "compression", Type: column.String}, {Name: "encodings", Type: column.String},
	{Name: "dictionary_page_offset", Type: column.Int}, {Name: "data_page_offset", Type: column.Int},
	{Name: "total_compressed_size", Type: column.Int}, {Name: "total_uncompressed_size", Type: column.Int},
	{Name: "min_is_exact", Type: column.Bool}, {Name: "max_is_exact", Type: column.Bool}, {Name: "row_group_compressed_bytes", Type: column.Int},
	{Name: "file_offset", Type: column.Int}, {Name: "index_page_offset", Type: column.Int},
	{Name: "bloom_filter_offset", Type: column.Int}, {Name: "bloom_filter_length", Type: column.Int},
}

// These are the names that the format has for its numbers.
var (
	physicalNames = []string{"BOOLEAN", "INT32", "INT64", "INT96", "FLOAT", "DOUBLE", "BYTE_ARRAY", "FIXED_LEN_BYTE_ARRAY"}
	codecNames    = []string{"UNCOMPRESSED", "SNAPPY", "GZIP", "LZO", "BROTLI", "LZ4", "ZSTD", "LZ4_RAW"}
	encodingNames = []string{"PLAIN", "GROUP_VAR_INT", "PLAIN_DICTIONARY", "RLE", "BIT_PACKED", "DELTA_BINARY_PACKED", "DELTA_LENGTH_BYTE_ARRAY",
		"DELTA_BYTE_ARRAY", "RLE_DICTIONARY", "BYTE_STREAM_SPLIT"}
)

func nameAmong(names []string, n int) string {
	if n < 0 || n >= len(names) {
		return strconv.Itoa(n)
	}
	return names[n]
}

// Metadata yields a row of MetadataFields for each column chunk of each row group. The caller may
// keep the rows.
func (f *File) Metadata() iter.Seq[[]column.Value] {
	return func(yield func([]column.Value) bool) {
		for g, group := range f.groups {
			var plain, size int64
			for i := range group.columns {
				plain, size = plain+group.columns[i].plain, size+group.columns[i].size
			}
			more := true
			eachLeaf(f.columns[:len(f.fields)], nil, func(n *node, path []string) {
				if !more {
					return
				}
				row := make([]column.Value, 0, 1+len(MetadataFields))
				row = append(row, column.IntValue(int64(g)), column.IntValue(group.rows), column.IntValue(int64(len(group.columns))), column.IntValue(plain))
				c := &group.columns[n.leaf]
				more = yield(append(c.describe(row, n, path), column.IntValue(size), column.IntValue(c.offset),
					intIf(c.index, c.index > 0), intIf(c.bloom, c.bloom > 0), intIf(c.bloomSize, c.bloomSize > 0)))
			})
			if !more {
				return
			}
		}
	}
}

// eachLeaf calls f for the leaves among and below some nodes, with the names that lead to each.
func eachLeaf(nodes []*node, path []string, f func(n *node, path []string)) {
	for _, n := range nodes {
		if n.leaf >= 0 {
			f(n, append(path, n.name))
		} else {
			eachLeaf(n.children, append(path, n.name), f)
		}
	}
}

// describe appends the values from column_id to max_is_exact. n is the leaf of c.
func (c *columnChunk) describe(row []column.Value, n *node, path []string) []column.Value {
	var encodings []string
	for set := c.encodings; set != 0; set &= set - 1 {
		encodings = append(encodings, nameAmong(encodingNames, bits.TrailingZeros32(set)))
	}
	s := &c.stats
	return append(row, column.IntValue(int64(n.leaf)), column.IntValue(c.values),
		column.StringValue(strings.Join(path, ", ")), column.StringValue(nameAmong(physicalNames, int(c.kind))),
		n.boundText(s.oldMin), n.boundText(s.oldMax), intIf(s.nulls, s.nulls >= 0), intIf(s.distinct, s.distinct > 0), n.boundText(s.min), n.boundText(s.max),
		column.StringValue(nameAmong(codecNames, int(c.codec))), column.StringValue(strings.Join(encodings, ", ")),
		intIf(c.dict, c.dict > 0), column.IntValue(c.data), column.IntValue(c.size), column.IntValue(c.plain), s.minExact.value(), s.maxExact.value())
}

// boundText returns a minimum or a maximum of the footer as a STRING, or NULL if it cannot be read.
func (n *node) boundText(b []byte) column.Value {
	single := *n // the bounds of a list are those of its elements
	single.rep, single.access = 0, access{}
	v := single.bound(b)
	if !v.Valid {
		return column.Null(column.String)
	}
	return column.StringValue(v.String())
}

func (e exactness) value() column.Value {
	if e != exact && e != inexact {
		return column.Null(column.Bool)
	}
	return column.BoolValue(e == exact)
}

// intIf returns x, or NULL unless it is known.
func intIf[T int | int32 | int64](x T, known bool) column.Value {
	if !known {
		return column.Null(column.Int)
	}
	return column.IntValue(int64(x))
}
