package statement

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/optimize"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// applyOnce applies the rows of n, the optimized form of bound, and returns an error if two have
// the same InsertedKey.
func (m *modifier) applyOnce(n, bound plan.Node) error {
	var schema sqltype.Schema
	var all []int
	for i, col := range m.InsertedKey {
		schema.Add("key", plan.SchemaOf(bound).Type(col))
		all = append(all, i)
	}
	keys := exec.NewTable("keys", schema.Columns, m.core.Runner.Options(m.ctx))
	m.planner.tables.hold(keys)
	err := m.applyAll(n, func(b *vector.Batch) error {
		var cols []*vector.Vec
		for _, col := range m.InsertedKey {
			cols = append(cols, b.Col(col))
		}
		return keys.Add(vector.NewBatch(b.Len(), cols))
	})
	if err != nil || m.inserted < 2 {
		return err
	}
	scan := plan.NewScan(&materializedResult{keys, schema.Kinds})
	key, err := optimize.NewUniqueKey(scan, all)
	if err := cmp.Or(err, keys.Flush()); err != nil {
		return err
	}
	twice, err := m.core.firstRow(m.ctx, key.Repeated(scan))
	if twice != nil {
		for i := range twice {
			twice[i] = schema.Kinds.At(i).SeenValue(twice[i])
		}
		return m.changedTwice(": two new rows have the key " + keyText(twice))
	}
	return err
}

// changedTwice returns the error for a row that the statement meets twice.
func (m *modifier) changedTwice(detail string) error {
	hint := "each of its rows may match only one row of the other tables"
	if m.InsertedKey != nil {
		hint = "keep one new row of each key, as DISTINCT ON does"
	}
	return syntax.NewCodedError(sqlstate.CardinalityViolation, m.text, m.st.Table.Pos,
		"a row of "+m.st.Table.Name+" would be changed twice"+detail, hint, nil)
}

// applyFirst applies the rows of n that have none of the Keys of an earlier one. A skipped row does
// not keep later ones out, so no query can decide which stay.
func (m *modifier) applyFirst(n plan.Node) error {
	seen, memory, held := map[string]bool{}, exec.MemoryOf(m.ctx, m.core.Memory), int64(0)
	defer func() { memory.Shrink(held) }()
	rows := m.planner.addStep(n)
	rows.exact = true
	return m.core.runStep(m.ctx, rows, func(b *vector.Batch) error {
		var kept []int32
		bytes := int64(0)
		for row, candidate := range b.Col(m.Candidate).Bool[:b.Len()] {
			var keys []string
			for i := 0; candidate && i < len(m.Keys); i++ {
				if key, ok := encodeKey(b, row, m.Keys[i]); ok {
					keys = append(keys, key)
				}
			}
			if slices.ContainsFunc(keys, func(key string) bool { return seen[key] }) {
				continue
			}
			for _, key := range keys {
				seen[key], bytes = true, bytes+int64(len(key))+64
			}
			kept = append(kept, int32(row))
		}
		if err := memory.Grow(bytes, "the repeated keys of new rows"); err != nil || kept == nil {
			return err
		}
		held += bytes
		part := &vector.Batch{}
		part.Sub(b, kept)
		return m.apply(part)
	})
}

// encodeKey returns a string that stands for some columns and their values in a row. ok is false if
// one is NULL.
func encodeKey(b *vector.Batch, row int, cols []int) (_ string, ok bool) {
	var key []byte
	for _, col := range cols {
		v := b.Col(col).Value(row)
		if !v.Valid {
			return "", false
		} else if v.Float == 0 {
			v.Float = 0 // -0 becomes 0
		}
		key = fmt.Appendf(key, "%d%q", col, v.String())
	}
	return string(key), true
}
