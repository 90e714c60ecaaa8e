package format

import "slices"

// RowsOfAlikeFiles returns the rows in each file of a Reader that Open has made of several. It
// returns nil unless all files have the same columns, of the same types.
func RowsOfAlikeFiles(r Reader) (rows []int64) {
	t, ok := r.(*multiFile)
	if !ok {
		return nil
	}
	first := t.readers[0]
	for _, file := range t.readers {
		if !slices.Equal(file.Fields(), first.Fields()) || !slices.Equal(file.Kinds(), first.Kinds()) {
			return nil
		}
		n := int64(0)
		for chunk := range file.Chunks() {
			n += int64(file.ChunkRows(chunk))
		}
		rows = append(rows, n)
	}
	return rows
}
