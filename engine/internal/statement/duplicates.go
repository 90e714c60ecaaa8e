package statement

import (
	"fmt"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// seenKeys has the keys of the rows of an upsert that sql.Duplicates calls candidates. A skipped row
// takes none of its keys from later ones, so with several keys no query can decide which stay.
type seenKeys struct {
	keys  map[string]bool
	bytes int64 // of the budget
}

// withoutDuplicates returns the rows of b that have no key of an earlier row.
func (m *modifier) withoutDuplicates(b *vector.Batch) (*vector.Batch, error) {
	d, before := m.Duplicates, m.seen.bytes
	candidates := b.Col(d.Candidate).Bool[:b.Len()]
	if !slices.Contains(candidates, true) {
		return b, nil
	}
	if m.seen.keys == nil {
		m.seen.keys = map[string]bool{}
	}
	var kept []int32
	bytes := before
	for row, candidate := range candidates {
		var keys []string
		for i := 0; candidate && i < len(d.Keys); i++ {
			if values := valuesAt(b, row, d.Keys[i]); !slices.ContainsFunc(values, func(v column.Value) bool { return !v.Valid }) {
				keys = append(keys, encodeKey(i, values))
			}
		}
		if !slices.ContainsFunc(keys, func(key string) bool { return m.seen.keys[key] }) {
			for _, key := range keys {
				m.seen.keys[key], bytes = true, bytes+int64(len(key))+64
			}
			kept = append(kept, int32(row))
		} else if d.Refused != nil {
			return nil, sql.NewError(m.text, m.st.Table.Pos, fmt.Sprintf("two new rows have the key %s, so a row of %s would be changed twice",
				keyText(valuesAt(b, row, d.Refused.Columns)), m.st.Table.Name), "keep one row of each key, as DISTINCT ON does", nil)
		}
	}
	if err := exec.MemoryOf(m.ctx, m.Memory).Grow(bytes-before, "the repeated keys of an upsert"); err != nil {
		return nil, err
	}
	m.seen.bytes = bytes
	part := &vector.Batch{}
	part.Sub(b, kept)
	return part, nil
}

// valuesAt returns some columns of a row.
func valuesAt(b *vector.Batch, row int, cols []int) (values []column.Value) {
	for _, col := range cols {
		values = append(values, b.Col(col).Value(row))
	}
	return values
}

// encodeKey returns a string that is the same for equal values of key i.
func encodeKey(i int, values []column.Value) string {
	key := fmt.Append(nil, i)
	for _, v := range values {
		if v.Type == column.Float && v.Float == 0 {
			v.Float = 0 // not -0
		}
		key = fmt.Appendf(key, "%q", v.String())
	}
	return string(key)
}
