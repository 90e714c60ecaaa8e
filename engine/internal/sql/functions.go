package sql

import (
	"cmp"
	"slices"
	"strings"

	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sorting"
	"github.com/eau2db/eau2/internal/sqlstate"
)

// builtIn is an entry of the table of all functions. The parser, the binder of each dialect, SHOW
// FUNCTIONS and the suggestions for misspelt names all read that table.
type builtIn struct {
	name, class, usage, doc string
	aliases                 []string
	as                      binding // zero for syntax, such as BETWEEN
}

func (f builtIn) names() []string { return append([]string{f.name}, f.aliases...) }

func (f builtIn) isOwn() bool {
	return f.class == function.User || f.as.aggregate != nil && f.as.aggregate.User
}

// allFunctions returns the table: the functions of package function, also those of the program, and
// the ones that the binder makes of them.
func allFunctions() []builtIn {
	all := make([]builtIn, 0, 640)
	for _, f := range function.All() {
		all = append(all, builtIn{f.Name, f.Class, f.Usage, f.Doc, f.Aliases, binding{function: f}})
	}
	for _, a := range function.Aggregates() {
		all = append(all, builtIn{a.Name, "aggregate", a.Usage, a.Doc, a.Aliases, binding{aggregate: a}})
	}
	for _, w := range aggregate.Windows {
		all = append(all, builtIn{w.Name, "window", w.Usage, w.Doc, w.Aliases, binding{window: w}})
	}
	d := definer{all: all}
	d.addAll()
	return d.all
}

func builtInFunctions() []builtIn { return slices.DeleteFunc(allFunctions(), builtIn.isOwn) }

// FunctionInfo documents a function, aggregate or operator.
type FunctionInfo struct {
	Name, Class, Usage, Doc string
	Aliases                 string // its other names, with spaces between them
}

// Functions returns all functions, aggregates and operators by class, and all but the operators by
// name.
func Functions() []FunctionInfo {
	var fs []FunctionInfo
	for _, f := range allFunctions() {
		if f.name == "NEG" {
			f.name = "-" // SQL writes it so
		}
		fs = append(fs, FunctionInfo{f.name, f.class, f.usage, f.doc, strings.Join(f.aliases, " ")})
	}
	for _, f := range function.Tables.Sorted() {
		fs = append(fs, FunctionInfo{f.Name, function.User, "FROM " + f.Usage, "a table function of the program", ""})
	}
	sorting.Stable(fs, func(a, b FunctionInfo) int {
		if a.Class != b.Class || a.Class == "operator" {
			return cmp.Compare(a.Class, b.Class)
		}
		return cmp.Compare(a.Name, b.Name)
	})
	return fs
}

// nameIn returns the name with which a signature begins.
func nameIn(usage string) string {
	name, _, _ := strings.Cut(usage, "(")
	return name
}

// definer collects the entries of functions_derived.go.
type definer struct {
	all   []builtIn
	class string // the class of the next entries
}

// add adds the function whose name begins usage.
func (d *definer) add(usage, doc string, as binding, aliases ...string) {
	if aliases != nil {
		doc += "; also " + strings.Join(aliases, ", ")
	}
	d.all = append(d.all, builtIn{nameIn(usage), d.class, usage, doc, aliases, as})
}

// sql adds a function that is an expression of the parameters in usage.
func (d *definer) sql(usage, doc, body string) {
	as := byFormulas([]sqlFormula{{usage, body, nil}})
	if d.class == "aggregate" {
		as.early = []bindCall{(*binder).aggregateFormula}
	}
	d.add(usage, doc, as)
}

// synonym adds another name of a function.
func (d *definer) synonym(usage, of string) { d.add(usage, "the same as "+of, sameAs(of)) }

// syntax adds something that the parser reads, and that is no call.
func (d *definer) syntax(name, usage, doc string) {
	d.all = append(d.all, builtIn{name: name, class: d.class, usage: usage, doc: doc})
}

func sameAs(name string) binding { return binding{same: name} }

// sameIn defines another name for what a function means in the dialect d.
func sameIn(d syntax.Dialect, name string) binding {
	bind := func(b *binder, e *ast.Call, sc *scope) (plan.Expr, error) { return b.callIn(d, name, e, sc) }
	return binding{bind: bind, native: name}
}

func byFormulas(all []sqlFormula) binding { return binding{bind: (*binder).formulaCall, formulas: all} }

func byCode(bind bindCall) binding { return binding{bind: bind} }

func byForm(bind bindForm) binding {
	return byCode(func(b *binder, e *ast.Call, sc *scope) (plan.Expr, error) {
		return bind(b, e.Lo, slices.Clip(e.Args), sc)
	})
}

// withArgs is byCode after a check of the number of arguments.
func withArgs(least, most int, bind bindCall) binding {
	return byCode(func(b *binder, e *ast.Call, sc *scope) (plan.Expr, error) {
		if err := b.wantArgs(e.Lo, least, most, e.Args, b.lookup(e).usage); err != nil {
			return nil, err
		}
		return bind(b, e, sc)
	})
}

// inSession is byCode after a check that the statement has a session.
func inSession(bind bindCall) binding {
	return byCode(func(b *binder, e *ast.Call, sc *scope) (plan.Expr, error) {
		if b.cat.Session() == nil && sc.clause == inDefault && namesUser(e.Name) {
			return unknownUser(), nil
		} else if b.cat.Session() == nil {
			return nil, b.CodedErrorf(sqlstate.FeatureNotSupported, e.Lo, "", "%s needs a session", e.Name)
		}
		return bind(b, e, sc)
	})
}
