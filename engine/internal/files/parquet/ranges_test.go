package parquet

import "testing"

func TestTheFirstRowsNeedTheirFirstPage(t *testing.T) {
	const size, dict = 20 << 20, 1 << 20
	for name, c := range map[string]struct {
		writer      string
		chunk       columnChunk
		least, most int64
	}{
		"the footer counts the pages": {"parquet-mr", columnChunk{pages: 190}, dict + 100<<10, dict + 200<<10},
		"it does not":                 {"polars", columnChunk{}, dict + usualPage, dict + 2*usualPage},
		"DuckDB has one page":         {"DuckDB", columnChunk{kind: byteArrays}, size, size},
		"so have our numbers":         {creator, columnChunk{kind: int64s}, size, size},
		"but not our plain strings":   {creator, columnChunk{kind: byteArrays}, dict + pageBytes, dict + 2*usualPage},
	} {
		f := &File{quirks: quirksOf(c.writer), leaves: make([]*node, 4)}
		c.chunk.dict, c.chunk.data, c.chunk.size, c.chunk.plain = 4, 4+dict, size, size
		if got := f.prefixBytes(&c.chunk, 0); got < c.least || got > c.most || f.prefixBytes(&c.chunk, 1) != size {
			t.Errorf("%s: %d bytes", name, got)
		}
	}
}
