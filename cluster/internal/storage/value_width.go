package storage

// ValueWidth returns the mean bytes that a value of a column takes, with its part of the
// dictionary. It knows only the arrays on this node.
func ValueWidth(values Values, col int) float64 {
	var m *Manifest
	var dictSize int64
	var arraySize func(i int) int64
	switch v := values.(type) {
	case *DirectoryValues:
		m, dictSize = v.manifest, v.dicts[col].at.size
		arraySize = func(i int) int64 { return v.arrays[i*len(m.Fields)+col].at.size }
	case *memoryValues:
		m, arraySize = v.manifest, func(i int) int64 { return v.arrays[i][col].Size() }
		if d := v.dicts[col]; d != nil {
			_, text := d.Text()
			dictSize = int64(len(text))
		}
	default:
		return 0
	}
	var size, rows int64
	for i, n := range m.Rows {
		if values.Has(i) {
			size, rows = size+arraySize(i), rows+int64(n)
		}
	}
	return float64(size)/float64(max(rows, 1)) + float64(dictSize)/float64(max(m.TotalRows, 1))
}
