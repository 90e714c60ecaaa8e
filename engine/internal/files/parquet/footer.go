package parquet

// footer returns the FileMetaData.
func (w *Writer) footer() []byte {
	schema := writeSchema(w.columns, w.json, w.options.FieldIDs)
	t := &thriftWriter{}
	t.begin()
	t.int32(1, 1)
	t.list(2, kindStruct, 1+schema.elements)
	t.begin()
	t.text(4, "schema")
	t.int32(5, len(w.columns))
	t.end()
	t.b = append(t.b, schema.b...)
	t.int(3, w.rows)
	t.list(4, kindStruct, len(w.groups))
	for i := range w.groups {
		t.rowGroup(&w.groups[i], w.leaves)
	}
	if pairs := append(w.keyValues(), w.options.Metadata...); len(pairs) > 0 {
		t.list(5, kindStruct, len(pairs))
		for _, pair := range pairs {
			t.begin()
			t.text(1, pair[0])
			t.text(2, pair[1])
			t.end()
		}
	}
	t.text(6, creator)
	t.list(7, kindStruct, len(w.leaves)) // the order of values is that of their types
	for range w.leaves {
		t.begin()
		t.group(1, func() {})
		t.end()
	}
	t.end()
	return t.b
}

// rowGroup writes a RowGroup.
func (t *thriftWriter) rowGroup(g *rowGroup, leaves []leaf) {
	t.begin()
	t.list(1, kindStruct, len(g.columns))
	size := int64(0)
	for i := range g.columns {
		c := &g.columns[i]
		size += c.plain
		t.begin()
		t.int(2, 0)
		t.group(3, func() { t.columnMeta(c, leaves[i].path) })
		t.end()
	}
	t.int(2, size)
	t.int(3, g.rows)
	t.end()
}

// columnMeta writes the fields of a ColumnMetaData.
func (t *thriftWriter) columnMeta(c *columnChunk, path []string) {
	encodings := []encoding{plain, rle}
	if c.dict >= 0 {
		encodings = append(encodings, rleDictionary)
	}
	t.int32(1, int(c.kind))
	t.list(2, kindI32, len(encodings))
	for _, e := range encodings {
		t.zigzag(int64(e))
	}
	t.list(3, kindBinary, len(path))
	for _, name := range path {
		t.str(name)
	}
	t.int32(4, int(c.codec))
	t.int(5, c.values)
	t.int(6, c.plain)
	t.int(7, c.size)
	t.int(9, c.data)
	if c.dict >= 0 {
		t.int(11, c.dict)
	}
	t.group(12, func() {
		t.int(3, c.stats.nulls)
		if c.stats.min != nil && c.stats.max != nil {
			t.text(5, string(c.stats.max))
			t.text(6, string(c.stats.min))
			t.field(7, kindTrue) // both are exact
			t.field(8, kindTrue)
		}
	})
}

// keyValues returns the metadata that holds the logical types.
func (w *Writer) keyValues() (pairs [][2]string) {
	for _, c := range w.columns {
		if c.Logical != "" {
			pairs = append(pairs, [2]string{typeKey + c.Name, c.Logical})
		}
		if c.Details != "" {
			pairs = append(pairs, [2]string{detailsKey + c.Name, c.Details})
		}
		if c.Declared != "" {
			pairs = append(pairs, [2]string{declaredKey + c.Name, c.Declared})
		}
	}
	return pairs
}
