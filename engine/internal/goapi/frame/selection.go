package frame

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/internal/match"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// selection is the columns of a step's input that Columns or COLUMNS(…) stands for.
type selection struct {
	columns []int
	pattern *regexp.Regexp // may be nil

	// What RENAME and REPLACE make of some of the columns.
	renamed  map[int]string
	replaced map[int]Expr
}

// expansion is one of the copies of an expression with selections.
type expansion struct {
	index    int       // which column of each selection the copy has
	first    selection // it names the copies
	function string    // the Agg around the first selection; "" if any is outside all Aggs
}

// Columns stands for each column whose name matches a pattern, and that has one of the types, if
// there are any.
func Columns(pattern string, types []string) Expr {
	compiled, err := regexp.Compile(pattern)
	if err != nil {
		return Invalid(fmt.Errorf("the pattern of Cols: %w", err))
	}
	choose := func(w *writer) selection {
		s, hasType := selection{pattern: compiled}, w.haveTypes(types)
		for i, name := range w.source.names {
			if hasType[i] && compiled.MatchString(name) {
				s.columns = append(s.columns, i)
			}
		}
		if len(s.columns) == 0 {
			w.fail(sqlstate.Errorf(sqlstate.UndefinedColumn, "no column matches %s; there are %q",
				strings.TrimSpace(strconv.Quote(pattern)+" "+strings.Join(types, " or ")), w.source.names))
		}
		return s
	}
	return Expr{form: isColumn, isMany: true, write: func(w *writer) { w.selected(compiled, choose) }}
}

// haveTypes reports for each column of the input whether it has one of some types, if there are
// any. Widths do not count, since a client does not learn them.
func (w *writer) haveTypes(types []string) []bool {
	has := slices.Repeat([]bool{len(types) == 0}, len(w.source.names))
	if len(types) == 0 {
		return has
	}
	own, items := w.over(w.source), w.source.all()
	for _, name := range types {
		items = append(items, Cast(sequence("NULL"), name))
	}
	own.project(items, w.source)
	found := ask(own, w.Types)
	if w.err != nil {
		return has
	}
	for j, name := range types {
		wanted := nameWithoutWidth(found.Type(len(has) + j))
		isAnyDecimal := strings.EqualFold(name, "DECIMAL") || strings.EqualFold(name, "NUMERIC")
		for i := range has {
			got := nameWithoutWidth(found.Type(i))
			if isAnyDecimal {
				has[i] = has[i] || decimalName().MatchString(got)
			} else {
				has[i] = has[i] || got == wanted
			}
		}
	}
	return has
}

// nameWithoutWidth names integers of all widths alike, and floats too. FLOAT has 64 bits in some
// dialects, and 32 in others.
func nameWithoutWidth(t sqltype.Type) string {
	if t.IsList() {
		return nameWithoutWidth(t.Elem()) + "[]"
	}
	if t.Sub == sqltype.Float32 {
		t = t.Coarse()
	}
	return t.Base().FullName()
}

var decimalName = match.Regexp(`^(DECIMAL|NUMERIC)[^\[]*$`)

// chosen returns a selection. A step calls choose once for each key.
func (w *writer) chosen(key any, choose func(*writer) selection) selection {
	s, ok := w.selections[key]
	if !ok {
		s = choose(w)
		if w.selections == nil {
			w.selections = map[any]selection{}
		}
		w.selections[key] = s
	}
	return s
}

// allSelected writes the columns of a selection as a list.
func (w *writer) allSelected(key any, choose func(*writer) selection) {
	s := w.chosen(key, choose)
	for i, column := range s.columns {
		w.print(comma(i))
		w.selectedColumn(s, column)
	}
}

// selected writes the current column of a selection.
func (w *writer) selected(key any, choose func(*writer) selection) {
	x := w.expansion
	if x == nil || w.source == nil {
		w.fail(errors.New("only one column is possible here: use Col"))
		return
	}
	s := w.chosen(key, choose)
	switch {
	case x.first.columns == nil:
		x.first, x.function = s, w.setting.function
	case len(s.columns) != len(x.first.columns):
		w.fail(fmt.Errorf("an expression cannot pair %d columns with %d", len(x.first.columns), len(s.columns)))
	case w.setting.function == "":
		x.function = ""
	}
	if w.err == nil {
		w.selectedColumn(s, s.columns[x.index])
	}
}

func (w *writer) selectedColumn(s selection, i int) {
	if e, ok := s.replaced[i]; ok {
		w.used = append(w.used, i)
		w.print(e)
	} else {
		w.column(i)
	}
}

// expand returns expressions with a copy for each column that they select, and notes their traits.
func (w *writer) expand(es ...Expr) []Expr {
	all, outer, x := make([]Expr, 0, len(es)), w.expansion, new(expansion)
	w.expansion = x
	for _, e := range es {
		*x = expansion{}
		w.dryRun(e)
		if x.first.columns == nil {
			all = append(all, e)
		}
		for i, column := range x.first.columns {
			name := cmp.Or(x.first.renamed[column], w.source.names[column])
			all = append(all, e.copyFor(i).Alias(x.nameOf(e, name)))
		}
	}
	w.expansion = outer
	return all
}

// copyFor returns e with one column of each of its selections.
func (e Expr) copyFor(index int) Expr {
	write := e.write
	e.whens = nil
	e.write = func(w *writer) {
		outer := w.expansion
		w.expansion = &expansion{index: index}
		write(w)
		w.expansion = outer
	}
	return e
}

// nameOf returns the name of the copy of e for a column.
func (x *expansion) nameOf(e Expr, column string) string {
	if !e.isAlias && x.function == "" {
		return column
	} else if !e.isAlias {
		return column + "_" + x.function
	}
	pairs := []string{`\0`, column}
	if x.first.pattern != nil {
		groups := x.first.pattern.FindStringSubmatch(column)
		for i := 1; i < min(len(groups), 10); i++ {
			pairs = append(pairs, `\`+strconv.Itoa(i), groups[i])
		}
	}
	name := strings.NewReplacer(pairs...).Replace(e.Name)
	if name == e.Name && len(x.first.columns) > 1 {
		return column + "_" + name
	}
	return name
}
