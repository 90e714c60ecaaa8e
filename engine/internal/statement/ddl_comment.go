package statement

import (
	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
)

// comment stores the comment of a table, a view or a column.
func (s *statement) comment(st *syntax.Comment) (*Result, error) {
	if cluster.TxOf(s.ctx) == nil && !s.core.Node.CanCommit(s.ctx) {
		Warn(s.ctx, "the comment is not stored: that needs a majority of the cluster")
		return done("nothing to do"), nil
	}
	return s.change(st.Table, false, func(_ *cluster.Tx, name string) (*Result, error) {
		t, err := s.peek(name)
		if err != nil {
			return nil, s.at(st.Table, err)
		}
		defer t.Release()
		d, col := &definition{Schema: t.Schema(), s: s, table: name}, -1
		if st.Column.Name != "" {
			if col, err = d.column(st.Column); err != nil {
				return nil, err
			}
		}
		if t.View() != "" {
			err = s.editView(name, func(view *catalog.View) { setComment(view, col, st.Text) })
		} else if col < 0 {
			err = s.editSchema(name, func(schema *cluster.Schema) { schema.Comment = st.Text })
		} else {
			err = s.editSchema(name, func(schema *cluster.Schema) { schema.Columns[col].Comment = st.Text })
		}
		if err != nil {
			return nil, s.at(st.Table, err)
		}
		return done("%s: comment changed", name), nil
	})
}

// setComment sets the comment of a column of a view, or its own if col is negative.
func setComment(view *catalog.View, col int, text string) {
	c := &view.Comments
	if c.Columns == nil {
		c.Columns = map[string]string{}
	}
	if col < 0 {
		c.View = text
	} else if text == "" {
		delete(c.Columns, view.Columns[col].Name)
	} else {
		c.Columns[view.Columns[col].Name] = text
	}
}

// commentStatements returns the statements that give a table or view its comments.
func commentStatements(t *cluster.Table) (all []string) {
	what, schema := "TABLE", t.Schema()
	if t.View() != "" {
		c := catalog.DecodeView(t.View()).Comments
		what, schema.Comment = "VIEW", c.View
		for i := range schema.Columns {
			schema.Columns[i].Comment = c.Columns[schema.Columns[i].Name]
		}
	} else if catalog.IsMaterialized(&schema) {
		what = "MATERIALIZED VIEW"
	}
	if schema.Comment != "" {
		all = append(all, "COMMENT ON "+what+" "+syntax.Name(t.Name())+" IS "+syntax.QuoteString(schema.Comment))
	}
	for _, c := range schema.Columns {
		if c.Comment != "" {
			name := syntax.Name(t.Name()) + "." + syntax.Name(c.Name)
			all = append(all, "COMMENT ON COLUMN "+name+" IS "+syntax.QuoteString(c.Comment))
		}
	}
	return all
}
