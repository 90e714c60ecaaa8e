package check

import (
	"fmt"
	"go/ast"
	"go/importer"
	"go/parser"
	"go/token"
	"go/types"
	"io"
	"maps"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// importablePackages returns the packages of the module that other modules can import.
func importablePackages(t *testing.T) (packages []*types.Package) {
	t.Helper()
	paths := slices.DeleteFunc(goList(t, `{{if and .GoFiles (ne .Name "main")}}{{.ImportPath}}{{end}}`, "../..."), func(path string) bool {
		return !importable(path)
	})
	files := map[string]string{} // compiled packages
	for _, line := range goList(t, "{{.ImportPath}} {{.Export}}", append([]string{"-export", "-deps"}, paths...)...) {
		path, file, _ := strings.Cut(line, " ")
		files[path] = file
	}
	compiled := importer.ForCompiler(token.NewFileSet(), "gc", func(path string) (io.ReadCloser, error) {
		return os.Open(files[path])
	})
	for _, path := range paths {
		p, err := compiled.Import(path)
		if err != nil {
			t.Fatal(err)
		}
		packages = append(packages, p)
	}
	return packages
}

func importable(path string) bool {
	return strings.HasPrefix(path, module) && !strings.Contains(path+"/", "/internal/")
}

// api is what packages export.
type api struct {
	lines   map[string]bool   // such as "engine: func Open(context.Context, …) (*engine.Engine, error)"
	aliases map[string]string // the type that each alias stands for
}

// newAPI makes a line for each type, function, method, field, constant and variable.
func newAPI(packages []*types.Package) *api {
	a := &api{lines: map[string]bool{}, aliases: map[string]string{}}
	names := map[types.Type][]types.Object{}
	for _, p := range packages {
		for _, name := range p.Scope().Names() {
			o := p.Scope().Lookup(name)
			if !o.Exported() {
				continue
			}
			a.add(o, "package %s", strings.TrimPrefix(p.Path(), module))
			a.object(o)
			if _, ok := o.(*types.TypeName); ok {
				t := types.Unalias(o.Type())
				for _, same := range names[t] { // programs may use one for the other
					a.add(o, "type %s = %s.%s", o.Name(), same.Pkg().Name(), same.Name())
					a.add(same, "type %s = %s.%s", same.Name(), p.Name(), name)
				}
				names[t] = append(names[t], o)
			}
		}
		for _, from := range append(slices.Clone(p.Imports()), p) {
			for _, name := range from.Scope().Names() {
				if o, ok := from.Scope().Lookup(name).(*types.TypeName); ok && o.IsAlias() && strings.HasPrefix(from.Path(), module) {
					a.aliases[from.Name()+"."+name] = aliased(o)
				}
			}
		}
	}
	return a
}

// aliased returns the type that an alias stands for, without the parameters of a generic alias.
func aliased(o *types.TypeName) string {
	t := text(types.Unalias(o.Type()))
	if typeParameters(o.Type()) != "" {
		t, _, _ = strings.Cut(t, "[")
	}
	return t
}

var qualifiedName = regexp.MustCompile(`\w+\.\w+`)

// resolve replaces the aliases in a line by their types. So a line still holds after a type was
// renamed or moved, if its old name has become an alias.
func (a *api) resolve(line string) string {
	return qualifiedName.ReplaceAllStringFunc(line, func(name string) string {
		if t, ok := a.aliases[name]; ok && t != name {
			return a.resolve(t)
		}
		return name
	})
}

func (a *api) add(o types.Object, format string, args ...any) {
	a.lines[o.Pkg().Name()+": "+fmt.Sprintf(format, args...)] = true
}

func text(t types.Type) string { return types.TypeString(t, (*types.Package).Name) }

func (a *api) object(o types.Object) {
	switch o := o.(type) {
	case *types.Const:
		a.add(o, "const %s %s = %s", o.Name(), text(o.Type()), o.Val().ExactString())
	case *types.Var:
		a.add(o, "var %s %s", o.Name(), text(o.Type()))
	case *types.Func:
		a.add(o, "func %s%s", o.Name(), signature(o))
	case *types.TypeName:
		a.named(o)
	}
}

// named adds the fields and methods of a type. Those of an interface are one line if programs can
// implement it, since one more method would break them.
func (a *api) named(o *types.TypeName) {
	if generic := typeParameters(o.Type()); generic != "" {
		a.add(o, "type %s%s", o.Name(), generic)
	}
	t := types.Unalias(o.Type())
	if isComparable(t) {
		a.add(o, "type %s is comparable", o.Name())
	}
	switch under := t.Underlying().(type) {
	case *types.Struct:
		a.add(o, "type %s struct", o.Name())
		for f := range under.Fields() {
			if f.Exported() {
				a.add(o, "type %s struct, %s %s", o.Name(), f.Name(), text(f.Type()))
			}
		}
	case *types.Interface:
		var methods []string
		open := true
		for m := range under.Methods() {
			open = open && m.Exported()
			if m.Exported() {
				methods = append(methods, m.Name()+signature(m))
			}
		}
		if under.NumMethods() == 0 {
			a.add(o, "type %s %s", o.Name(), text(under))
			return
		}
		if open {
			a.add(o, "type %s interface { %s }", o.Name(), strings.Join(methods, "; "))
			return
		}
		a.add(o, "type %s interface", o.Name())
		for _, m := range methods {
			a.add(o, "type %s interface, %s", o.Name(), m)
		}
		return
	default:
		a.add(o, "type %s %s", o.Name(), text(under))
	}
	values := types.NewMethodSet(t)
	for m := range types.NewMethodSet(types.NewPointer(t)).Methods() {
		if f := m.Obj().(*types.Func); f.Exported() {
			receiver := "*" + o.Name()
			if values.Lookup(f.Pkg(), f.Name()) != nil {
				receiver = o.Name()
			}
			a.add(o, "func (%s) %s%s", receiver, f.Name(), signature(f))
		}
	}
}

// isComparable reports whether t is a struct or an array that programs can compare with == and use
// as the key of a map. That depends on the fields that are not exported, too.
func isComparable(t types.Type) bool {
	switch t.Underlying().(type) {
	case *types.Struct, *types.Array:
		return types.Comparable(t)
	}
	return false
}

// signature returns the types of a function's parameters and results. Their names may change.
func signature(f *types.Func) string {
	s := f.Type().(*types.Signature)
	bare := func(tuple *types.Tuple) *types.Tuple {
		var vars []*types.Var
		for v := range tuple.Variables() {
			vars = append(vars, types.NewParam(token.NoPos, nil, "", v.Type()))
		}
		return types.NewTuple(vars...)
	}
	plain := types.NewSignatureType(nil, nil, nil, bare(s.Params()), bare(s.Results()), s.Variadic())
	return typeParameters(s) + strings.TrimPrefix(text(plain), "func")
}

// typeParameters returns those of a generic type or function in brackets, and "" for others.
func typeParameters(t types.Type) string {
	generic, ok := t.(interface{ TypeParams() *types.TypeParamList })
	if !ok || generic.TypeParams().Len() == 0 {
		return ""
	}
	var list []string
	for p := range generic.TypeParams().TypeParams() {
		list = append(list, p.Obj().Name()+" "+text(p.Constraint()))
	}
	return "[" + strings.Join(list, ", ") + "]"
}

// TestOnlyChangesThatBreakProgramsCount checks the comparison itself.
func TestOnlyChangesThatBreakProgramsCount(t *testing.T) {
	const (
		moment = "type Moment struct{ At int }; func (*Moment) Next() *Moment; "
		rest   = "func Now(int) []Moment; const Most = 1; type Time = Moment; type Clock interface{ Now() Moment }"
		moved  = `import "` + module + `internal/storage"; type Moment = storage.Snapshot; `
	)
	snapshot := strings.ReplaceAll(moment, "Moment", "Snapshot")
	changed := func(from, to string) string { return strings.Replace(moment+rest, from, to, 1) }
	listed := slices.Collect(maps.Keys(apiOfSource(t, moment+rest, "").lines))
	for _, c := range []struct {
		name, source, internal string
		breaks                 bool
	}{
		{name: "additions", source: changed("At int", "At, To int") + "; func More()"},
		{name: "renamed", source: "type Moment = Snapshot; " + snapshot + strings.ReplaceAll(rest, "Moment", "Snapshot")},
		{name: "moved", source: moved + rest, internal: snapshot},
		{name: "renamed without an alias", source: strings.ReplaceAll(moment+rest, "Moment", "Snapshot"), breaks: true},
		{name: "moved without a method", source: moved + rest, internal: "type Snapshot struct{ At int }", breaks: true},
		{name: "moved with another field", source: moved + rest, internal: strings.Replace(snapshot, "At", "On", 1), breaks: true},
		{name: "type of a field", source: changed("At int", "At int64"), breaks: true},
		{name: "hidden field", source: changed("At int", "At int; next *[]int")},
		{name: "no longer comparable", source: changed("At int", "At int; next struct{ all []int }"), breaks: true},
		{name: "parameter", source: changed("Now(int)", "Now(...int)"), breaks: true},
		{name: "constant", source: changed("= 1", "= 2"), breaks: true},
		{name: "method of an interface", source: changed("Now() Moment", "Now() Moment; Stop()"), breaks: true},
		{name: "alias made a type", source: changed("Time = Moment", "Time struct{ At int }; func (*Time) Next() *Moment"), breaks: true},
	} {
		a := apiOfSource(t, c.source, c.internal)
		if gone := without(listed, slices.Collect(maps.Keys(a.lines)), a.resolve); (len(gone) > 0) != c.breaks {
			t.Errorf("%s: gone are %q", c.name, gone)
		}
	}
}

// apiOfSource returns the API of a package that may import an internal one.
func apiOfSource(t *testing.T, source, internal string) *api {
	t.Helper()
	check := func(dir, source string, imports types.Importer) *types.Package {
		files := token.NewFileSet()
		file, err := parser.ParseFile(files, "", "package "+path.Base(dir)+"; "+source, 0)
		if err != nil {
			t.Fatal(err)
		}
		p, err := (&types.Config{Importer: imports, IgnoreFuncBodies: true}).Check(module+dir, files, []*ast.File{file}, nil)
		if err != nil {
			t.Fatal(err)
		}
		return p
	}
	return newAPI([]*types.Package{check("cluster", source, onePackage{check("internal/storage", internal, nil)})})
}

type onePackage struct{ p *types.Package }

func (o onePackage) Import(string) (*types.Package, error) { return o.p, nil }
