package storage

import (
	"slices"

	"github.com/eau2db/eau2/cluster/internal/bloom"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/system/task"
)

// locateFilter notes where a Bloom filter is. It may be in another pack than its array, so after a
// crash it can be there alone, and then twice. It is right all the same.
func (v *DirectoryValues) locateFilter(p indexedValue) {
	m, col := v.manifest, p.part.Col
	i, ok := slices.BinarySearch(m.Chunks, p.part.Chunk)
	if !ok || col >= len(m.Fields) || p.at.size < column.FrameHeader {
		return
	}
	if v.filters == nil {
		v.filters = make([][]Location, len(m.Fields))
	}
	if v.filters[col] == nil {
		v.filters[col] = make([]Location, len(m.Chunks))
	}
	v.filters[col][i] = p.at
}

func (v *DirectoryValues) HasFilters(col int) bool {
	return col >= 0 && col < len(v.filters) && v.filters[col] != nil
}

func (v *DirectoryValues) MayHave(i, col int, hashes []uint64) (may, filtered bool) {
	if !v.HasFilters(col) || v.filters[col][i].pack == nil {
		return true, false
	}
	at := v.filters[col][i]
	err := task.Run(func() error { // Location.Read would touch the padding, too
		filter := bloom.Stored(at.pack.m.Bytes()[at.off+column.FrameHeader : at.off+at.size])
		may = slices.ContainsFunc(hashes, filter.MayHave)
		return nil
	})
	return may || err != nil, err == nil
}
