package statement

import (
	"slices"
	"strings"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/eval"
	"github.com/eau2db/eau2/engine/internal/files/input"
	"github.com/eau2db/eau2/engine/internal/load"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/lower"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/files/matching"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/sor"
)

// bindColumns is bindSubset for one file. With by_name, it fits st and in to the file's columns.
func (l *fileLoad) bindColumns(tx *cluster.Tx, name string, st *syntax.Load, in *input.Files) (*load.Subset, error) {
	if st.ByName == nil {
		return l.bindList(tx, name, st)
	}
	t, err := l.peek(name)
	if err != nil {
		return nil, err
	}
	defer t.Release()
	o, fileColumn := &st.Options, st.Options.FileColumn
	o.FileColumn, o.SQL.ByName = "", true
	into := o.Columns
	if o.Columns == nil {
		isFileColumn := func(f column.Field) bool { return strings.EqualFold(f.Name, fileColumn) }
		err := l.core.loader.NameColumns(l.ctx, in, o, slices.DeleteFunc(slices.Clone(t.Fields()), isFileColumn))
		if o.Columns == nil || err != nil {
			return nil, err
		}
		into = spelledAs(sqltype.FieldNames(t.Fields()), o.Columns)
	}
	if fileColumn == "" {
		return l.bindSubset(st.IntoColumns(into), tx, name)
	}
	subset, err := l.bindSubset(st.IntoColumns(slices.Concat([]sor.Column{{Name: fileColumn}}, into)), tx, name)
	if err != nil {
		return nil, err
	}
	of := sqltype.Schema{Columns: t.Fields(), Kinds: t.Kinds()}.Type(subset.Columns[0])
	if !of.IsOnly(column.String) {
		return nil, sqlstate.Errorf(sqlstate.DatatypeMismatch, "column %s must be TEXT to hold a file name", fileColumn)
	}
	return withFirstConstant(subset, in.Name), nil
}

// spelledAs returns the columns of a file under the names that they have in a table.
func spelledAs(table []string, file []sor.Column) []sor.Column {
	file = slices.Clone(file)
	for col, at := range matching.Positions(table, input.ColumnNames(file)) {
		if at >= 0 {
			file[at].Name = table[col]
		}
	}
	return file
}

// withFirstConstant returns s for a file that lacks its first column, which gets a text instead.
func withFirstConstant(s *load.Subset, text string) *load.Subset {
	constant := eval.New(lower.Expr(plan.TextConst(text)))
	return &load.Subset{Columns: s.Columns[1:], Defaults: func(rows int) ([]*vector.Vec, error) {
		values, err := s.Defaults(rows)
		if err == nil {
			values[s.Columns[0]], err = constant.Eval(vector.NewBatch(rows, nil))
		}
		return values, err
	}}
}
