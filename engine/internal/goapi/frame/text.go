package frame

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"sort"
	"strings"

	"github.com/eau2db/eau2/engine/internal/sql/syntax"
)

// Argument is what a parameter of the user's SQL stands for.
type Argument struct {
	Name string // the name in :name, or ""
	Expr Expr
}

// Text is the user's SQL, with its parameters replaced.
func Text(text string, args []Argument) Expr {
	names := make([]string, len(args))
	for i, a := range args {
		names[i] = a.Name
	}
	return Expr{Name: text, form: isText, write: func(w *writer) {
		parts, err := w.Dialect.Embed(text, names)
		w.fail(err)
		w.hasSQL = true
		w.operations++
		t := &userText{Outline: w.Dialect.Outline(text, names), source: &text, parts: parts, args: args}
		switch {
		case w.source == nil: // the text is the query of a source
			w.isOrdered = w.isOrdered || t.Sorts
			t.writePart(w, 0, len(text))
		case !w.setting.isShadowed || !t.namesOnly(w.scope):
			t.write(w)
		case t.HasWindow && !w.setting.isGrouped:
			w.hoist(Expr{form: isText, write: t.write}.whole())
		default:
			t.qualifiesNames = true
			t.write(w)
		}
	}}
}

// userText is a Text as one dialect reads it.
type userText struct {
	syntax.Outline
	source *string // the pointer identifies the Text
	parts  []syntax.Segment
	args   []Argument

	qualifiesNames bool // its Names are columns, which the text around it must not capture
}

// declaresNames reports whether a name may mean something else within t than around it.
func (t *userText) declaresNames() bool { return t.HasLambda || len(t.Subqueries) > 0 }

// namesOnly reports whether t is a function of some of the columns, and of nothing else. Any other
// text may be meant as a part of the one whose argument it is.
func (t *userText) namesOnly(c columns) bool {
	aggregates := func(c syntax.OutlineCall) bool { return isAggregate(c.Name) }
	if t.HasLambda || len(t.Names) == 0 || slices.ContainsFunc(t.Calls, aggregates) {
		return false
	}
	return !slices.ContainsFunc(t.Names, func(name string) bool { return !c.hasFolded(name) })
}

// write writes t as an expression, and notes its traits.
func (t *userText) write(w *writer) {
	ofColumns := w.setting
	for _, call := range t.Calls {
		w.noteCall(call.Name, call.HasWindow)
		if isAggregate(call.Name) {
			ofColumns.function = cmp.Or(ofColumns.function, strings.ToLower(call.Name))
		}
	}
	if t.HasWindow {
		w.traits.hasWindow, w.traits.seesOrder, w.traits.reorders = true, true, true
		w.traits.hasRawWindow, w.traits.readsOrder = true, true
	}
	if t.HasWindow || slices.ContainsFunc(t.Names, w.scope.hasFolded) {
		w.notePerRow()
	}
	if len(t.Subqueries) > 0 {
		w.noteSubquery()
	}
	ofColumns.isShadowed = ofColumns.isShadowed || t.HasLambda
	from := 0
	for _, call := range t.Columns {
		t.writePart(w, from, cmp.Or(call.Star, call.From))
		if w.isDry && call.Replaced != nil { // a dry run sees only the first column
			t.writePart(w, call.From, call.To)
		}
		if call.Star > 0 {
			w.printIn(ofColumns, t.selection(call, (*writer).allSelected))
		} else {
			w.printIn(ofColumns, "(", t.selection(call, (*writer).selected), ")")
		}
		from = call.To
	}
	t.writePart(w, from, len(*t.source))
}

// writePart writes the bytes of t from one position to another, which are between tokens.
func (t *userText) writePart(w *writer, from, to int) {
	if t.qualifiesNames && w.setting.isShadowed {
		for i, start := range t.NameStarts {
			if from <= start && start < to {
				t.writeSegments(w, from, start)
				w.qualify(w.scope.findFolded(t.Names[i]))
				from = start
			}
		}
	}
	t.writeSegments(w, from, to)
}

// writeSegments is writePart with the names as they are.
func (t *userText) writeSegments(w *writer, from, to int) {
	for i, p := range t.parts {
		end := len(*t.source)
		if i+1 < len(t.parts) {
			end = t.parts[i+1].Pos
		}
		switch {
		case p.Pos >= to, p.Pos < from && end <= from:
		case p.Arg >= 0:
			inner := w.setting
			inner.isShadowed = inner.isShadowed || t.declaresNames()
			inner.inSubquery = inner.inSubquery || t.inSubquery(p.Pos)
			w.printIn(inner, t.args[p.Arg].Expr.operand())
		default:
			if end > to {
				p.Text = p.Text[:to-p.Pos]
			}
			start := max(from, p.Pos)
			w.add(piece{text: p.Text[start-p.Pos:], source: *t.source, offset: start})
		}
	}
}

func (t *userText) inSubquery(pos int) bool {
	i := sort.Search(len(t.Subqueries), func(i int) bool { return t.Subqueries[i].To > pos })
	return i < len(t.Subqueries) && t.Subqueries[i].From <= pos
}

// describe returns the columns of a SELECT list that consists of some parts of t.
func (t *userText) describe(w *writer, parts ...syntax.Extent) []string {
	own := w.over(w.source)
	own.print("SELECT")
	for _, p := range parts {
		own.print(" ")
		t.writePart(own, p.From, p.To)
	}
	own.from(w.unordered(w.source))
	return own.describe()
}

// selection returns a call of COLUMNS. The target says which columns it stands for.
func (t *userText) selection(call syntax.ColumnsCall, write func(*writer, any, func(*writer) selection)) Expr {
	choose := func(w *writer) (s selection) {
		shown := t.describe(w, call.Extent)
		chosen := shown
		if r := call.Rename; r.To > 0 {
			chosen = t.describe(w, syntax.Extent{From: call.From, To: r.From}, syntax.Extent{From: r.To, To: call.To})
		}
		s.renamed, s.replaced = map[int]string{}, map[int]Expr{}
		for n, id := range chosen {
			i := slices.Index(w.source.ids, quote(id))
			if i < 0 {
				w.fail(fmt.Errorf("COLUMNS gives %q, which is no column", id))
				return selection{}
			}
			s.columns = append(s.columns, i)
			if n < len(shown) && shown[n] != id {
				s.renamed[i] = shown[n]
			}
		}
		for _, r := range call.Replaced {
			s.replaced[w.source.findFolded(r.Name)] = Expr{write: func(w *writer) { t.writePart(w, r.From, r.To) }}
		}
		s.pattern, _ = regexp.Compile(call.Pattern) // the target has reported a mistake
		return s
	}
	return Expr{write: func(w *writer) { write(w, [2]any{t.source, call.From}, choose) }}
}
