package sql

import (
	"cmp"
	"slices"
	"strings"

	"github.com/eau2db/eau2/engine/internal/sql/ast"
)

// insertedFiles has the sources of an INSERT's query from which columns go unchanged into the table.
// Only those that turn out to be files matter.
type insertedFiles struct {
	query   *ast.Query
	inOrder []int // the column of the table for each of the query's; nil with BY NAME
	sources []*insertedSource
	items   []*ast.Item // those of the query that only pass a column on
	ctes    []*ast.With

	hasWholeFile bool         // all columns of some file are inserted
	file         string       // the name of the first such file, for messages
	converted    map[int]bool // all files have given their values the type, by column of the table
	listed       []listedFile // see noteListed
}

// insertedSource is a source, or a part of a query, with the columns that the table takes from it.
type insertedSource struct {
	span    ast.Span // it stands for the source, of which the binder makes copies
	columns []passedColumn
	// list is nil, or the list that the file belongs to. Its columns get their names file by file.
	list *insertedSource

	hasAllColumns bool // the query takes them in their order, and does not depend on their names
	isWhole       bool // nor does it look at their values
	compares      bool // it compares whole rows, or unites them with those of any other source
}

// passedColumn is a column of a part of a query that goes unchanged into the table.
type passedColumn struct {
	table string // its qualifier, or ""
	name  string // "" stands for the next column that no other names
	col   int    // in the table; -1 for one that only takes up a name or a position
}

// findInsertedFiles prepares b.inserted for a query. of has the column of the table for each of its
// columns, or is nil if their names decide.
func (b *binder) findInsertedFiles(q *ast.Query, of []int) {
	if b.Target.Declaration == nil { // the table is not a stored one
		return
	}
	b.inserted = insertedFiles{query: q, inOrder: of}
	all := insertedSource{hasAllColumns: true, isWhole: true}
	for _, col := range of {
		all.columns = append(all.columns, passedColumn{col: col})
	}
	for col := 0; of == nil && col < len(b.Target.Columns); col++ {
		all.columns = append(all.columns, passedColumn{name: b.Target.Columns[col].Name, col: col})
	}
	b.inserted.add(q, all)
}

// add follows the columns of a part of the query to its sources.
func (s *insertedFiles) add(n ast.Node, to insertedSource) {
	switch n := n.(type) {
	case *ast.Query:
		if n.Order != nil {
			to.hasAllColumns, to.isWhole = false, false
		}
		s.add(n.Body, to)
	case *ast.Set:
		s.addSet(n, to)
	case *ast.Select:
		s.addSelect(n, to)
	case *ast.Join:
		to.columns = slices.DeleteFunc(slices.Clone(to.columns), func(c passedColumn) bool { return c.name == "" })
		to.hasAllColumns, to.isWhole = false, false
		to.compares = to.compares || strings.Contains(n.Kind, "natural")
		s.add(n.Left, to)
		s.add(n.Right, to)
	case *ast.Source:
		s.addSource(n, to)
	}
}

func (s *insertedFiles) addSet(n *ast.Set, to insertedSource) {
	if n.IsFileList || slices.ContainsFunc(n.Rest, func(o ast.SetOperand) bool { return o.ByName }) {
		list := to
		list.columns = slices.Clone(to.columns)
		to.columns, to.list = list.columns, &list
	}
	if !n.IsFileList {
		to.isWhole, to.compares = false, true
	}
	s.add(n.First, to)
	for _, operand := range n.Rest {
		s.add(operand.Body, to)
	}
}

func (s *insertedFiles) addSelect(n *ast.Select, to insertedSource) {
	groups := n.Distinct || n.GroupAll || len(n.On)+len(n.Group) > 0
	usesNames := cmp.Or(n.Where, n.Having, n.Qualify) != nil || len(n.On)+len(n.Group) > 0
	star, startsWithStar := n.Items[0].X.(*ast.Star)
	isPlainStar := startsWithStar && star.Of == nil && star.Changes == nil
	isOnlyStar := isPlainStar && len(n.Items) == 1
	if !isOnlyStar {
		to.columns, to.list = s.passedBy(n.Items, to.columns), nil
	}
	to.hasAllColumns = to.hasAllColumns && isOnlyStar && !usesNames
	to.isWhole = to.isWhole && to.hasAllColumns && !groups
	to.compares = to.compares || groups || n.WhereColumns != nil
	s.add(n.From, to)
}

// passedBy returns the columns of FROM that some items pass on as the wanted ones.
func (s *insertedFiles) passedBy(items []*ast.Item, wanted []passedColumn) (passed []passedColumn) {
	rest := slices.Clone(wanted)
	for i, item := range items {
		if star, ok := item.X.(*ast.Star); ok {
			return append(passed, passedByStar(star, rest, i == 0)...)
		} else if item.Columns != nil {
			break
		}
		name, isColumn := ast.Bare(item.X).(*ast.Name)
		shown := cmp.Or(item.Alias, name, &ast.Name{}).Name
		at := slices.IndexFunc(rest, func(c passedColumn) bool { return strings.EqualFold(c.name, shown) })
		if at < 0 {
			at = slices.IndexFunc(rest, func(c passedColumn) bool { return c.name == "" })
		}
		if at < 0 {
			continue
		}
		if isColumn {
			table := strings.Join(name.Qualifiers, ".")
			passed, s.items = append(passed, passedColumn{table, name.Name, rest[at].col}), append(s.items, item)
		}
		rest = slices.Delete(rest, at, at+1)
	}
	return passed
}

// passedByStar is passedBy for a star. Positions count only if it is the first item.
func passedByStar(star *ast.Star, wanted []passedColumn, isFirst bool) (passed []passedColumn) {
	for _, c := range star.Changes {
		name, isColumn := c.X.(*ast.Name)
		if !isColumn || !strings.EqualFold(c.Op, "exclude") {
			return nil
		}
		passed = append(passed, passedColumn{name: name.Name, col: -1})
	}
	for _, c := range wanted {
		c.table = star.Table
		if c.name != "" || isFirst {
			passed = append(passed, c)
		}
	}
	return passed
}

func (s *insertedFiles) addSource(n *ast.Source, to insertedSource) {
	isOfOther := func(c passedColumn) bool {
		isRenamed := c.name != "" && n.Columns != nil
		hasOtherAlias := n.Alias != nil && !strings.EqualFold(c.table, n.Alias.Name)
		return isRenamed || c.table != "" && hasOtherAlias
	}
	if slices.ContainsFunc(to.columns, isOfOther) {
		to.columns, to.list = slices.DeleteFunc(slices.Clone(to.columns), isOfOther), nil
	}
	if len(to.columns) == 0 {
		return
	}
	to.span, to.compares = n.Span, to.compares || n.Columns != nil
	s.sources = append(s.sources, &to)
	inner := to
	if slices.ContainsFunc(to.columns, func(c passedColumn) bool { return c.table != "" }) {
		inner.columns, inner.list = slices.Clone(to.columns), nil
		for i := range inner.columns {
			inner.columns[i].table = ""
		}
	}
	name, isName := n.Of.(*ast.Name)
	if !isName {
		s.add(n.Of, inner)
		return
	}
	for w := n.With; w != nil && !name.IsFile(); w = w.Before {
		if strings.EqualFold(w.Name.Name, name.Name) {
			s.addCTE(w, inner)
			break
		}
	}
}

// addCTE is add for a CTE, which other parts of the query may use, too. It follows each only once.
func (s *insertedFiles) addCTE(w *ast.With, to insertedSource) {
	if w.Recursive || w.Columns != nil || slices.Contains(s.ctes, w) {
		return
	}
	s.ctes = append(s.ctes, w)
	to.hasAllColumns, to.isWhole, to.compares = false, false, true
	s.add(w.Query, to)
}

// addList adds the union that stands for e, a list of files that an expression has given.
func (s *insertedFiles) addList(e *ast.Source, union *ast.Query) {
	if to := s.find(e); to != nil {
		s.add(union, *to)
	}
}

// find returns the last entry for a source, or nil.
func (s *insertedFiles) find(e *ast.Source) *insertedSource {
	for _, source := range slices.Backward(s.sources) {
		if source.span == e.Span {
			return source
		}
	}
	return nil
}

// noteColumn notes whether a file has given its values the type of a column of the table.
func (s *insertedFiles) noteColumn(col int, isConverted bool) {
	if s.converted == nil {
		s.converted = map[int]bool{}
	}
	others, isKnown := s.converted[col]
	s.converted[col] = isConverted && (others || !isKnown)
}

// usedNames returns the names, in lower case, that the query has elsewhere than in its items.
func (s *insertedFiles) usedNames() (used []string) {
	counts := map[string]int{}
	ast.Walk(s.query, func(n ast.Node) {
		if name, ok := n.(*ast.Name); ok && !name.IsFile() {
			counts[strings.ToLower(name.Name)]++
		}
	})
	for _, item := range s.items {
		if item.Alias == nil || counts[strings.ToLower(item.Alias.Name)] <= 1 {
			counts[strings.ToLower(ast.Bare(item.X).(*ast.Name).Name)]--
		}
	}
	for name, count := range counts {
		if count > 0 {
			used = append(used, name)
		}
	}
	slices.Sort(used)
	return used
}
