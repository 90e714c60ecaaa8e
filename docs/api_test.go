package docs

import (
	"fmt"
	"go/importer"
	"go/token"
	"go/types"
	"io"
	"maps"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// TestExportedNamesStay checks that programs find all functions, types and methods again that they
// may use already.
func TestExportedNamesStay(t *testing.T) { allStay(t, "api/go.txt", exportedNames(t)) }

// TestWordsOfTheShellStay checks the same for flags, dot commands, output modes and functions.
func TestWordsOfTheShellStay(t *testing.T) { allStay(t, "api/shell.txt", shellWords(t)) }

// allStay compares what there is with a list of what users may rely on. With -update, what is new
// is added there; a line is never removed.
func allStay(t *testing.T, list string, now map[string]bool) {
	t.Helper()
	raw, err := os.ReadFile(list)
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(raw)) {
		if line = strings.TrimSpace(line); !now[line] {
			t.Errorf("users may rely on this, and it is gone: %s", line)
		}
	}
	if *update && !t.Failed() {
		all := strings.Join(slices.Sorted(maps.Keys(now)), "\n") + "\n"
		if err := os.WriteFile(list, []byte(all), 0o666); err != nil {
			t.Fatal(err)
		}
	}
}

// shellWords returns a line for each word that eau2sh lists in its help.
func shellWords(t *testing.T) map[string]bool {
	t.Helper()
	program := buildShell(t, t.TempDir())
	words := map[string]bool{}
	list := func(kind, pattern string, args ...string) {
		t.Helper()
		out, err := exec.Command(program, args...).Output()
		found := regexp.MustCompile("(?m)"+pattern).FindAllStringSubmatch(string(out), -1)
		if err != nil || len(found) == 0 {
			t.Fatalf("eau2sh %s lists no %s: %v", strings.Join(args, " "), kind, err)
		}
		for _, f := range found {
			words[kind+strings.Join(f[1:], "")] = true
		}
	}
	for _, command := range []string{"", "keygen", "leave", "mcp", "serve", "status", "version"} {
		list(strings.TrimSpace("eau2sh "+command)+" ", `^ +(-\w, )?(--[\w-]+)`, strings.Fields(command+" --help")...)
	}
	list("command ", `^(\.\w+)`, "--no-init", "-e", ".help")
	list("mode ", `^(\w+)  `, "--no-init", "-e", ".mode")
	list("function ", `^(\w+)\t(?:\w+)\t`, "--no-init", "--no-header", "-e", "SHOW FUNCTIONS")
	return words
}

// exportedNames returns a line for each function, method, field, constant and variable that the
// packages for programs export, with its type.
func exportedNames(t *testing.T) map[string]bool {
	t.Helper()
	files := map[string]string{} // compiled packages
	packages := []string{"../engine", "../engine/app", "../engine/driver", "../engine/remote", "../column", "../sor"}
	for _, line := range goList(t, "{{.ImportPath}} {{.Export}}", append([]string{"-export", "-deps"}, packages...)...) {
		path, file, _ := strings.Cut(line, " ")
		files[path] = file
	}
	compiled := importer.ForCompiler(token.NewFileSet(), "gc", func(path string) (io.ReadCloser, error) {
		return os.Open(files[path])
	})
	names := apiNames{}
	for _, path := range packages {
		p, err := compiled.Import(module + strings.TrimPrefix(path, "../"))
		if err != nil {
			t.Fatal(err)
		}
		for _, name := range p.Scope().Names() {
			if o := p.Scope().Lookup(name); o.Exported() {
				names.object(o)
			}
		}
	}
	return names
}

// apiNames are lines such as "engine: func Open(ctx context.Context, …) (*engine.Engine, error)".
type apiNames map[string]bool

func (n apiNames) add(o types.Object, format string, args ...any) {
	n[o.Pkg().Name()+": "+fmt.Sprintf(format, args...)] = true
}

func text(t types.Type) string { return types.TypeString(t, (*types.Package).Name) }

func (n apiNames) object(o types.Object) {
	switch o := o.(type) {
	case *types.Const:
		n.add(o, "const %s %s = %s", o.Name(), text(o.Type()), o.Val().ExactString())
	case *types.Var:
		n.add(o, "var %s %s", o.Name(), text(o.Type()))
	case *types.Func:
		n.add(o, "func %s%s", o.Name(), signature(o))
	case *types.TypeName:
		n.named(o)
	}
}

// named adds the fields and methods of a type. Those of an interface are one line if programs can
// implement it, since one more method would break them.
func (n apiNames) named(o *types.TypeName) {
	t := types.Unalias(o.Type())
	switch under := t.Underlying().(type) {
	case *types.Struct:
		n.add(o, "type %s struct", o.Name())
		for f := range under.Fields() {
			if f.Exported() {
				n.add(o, "type %s struct, %s %s", o.Name(), f.Name(), text(f.Type()))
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
			n.add(o, "type %s %s", o.Name(), text(under))
			return
		}
		if open {
			n.add(o, "type %s interface { %s }", o.Name(), strings.Join(methods, "; "))
			return
		}
		n.add(o, "type %s interface", o.Name())
		for _, m := range methods {
			n.add(o, "type %s interface, %s", o.Name(), m)
		}
		return
	default:
		n.add(o, "type %s %s", o.Name(), text(under))
	}
	values := types.NewMethodSet(t)
	for m := range types.NewMethodSet(types.NewPointer(t)).Methods() {
		if f := m.Obj().(*types.Func); f.Exported() {
			receiver := "*" + o.Name()
			if values.Lookup(f.Pkg(), f.Name()) != nil {
				receiver = o.Name()
			}
			n.add(o, "func (%s) %s%s", receiver, f.Name(), signature(f))
		}
	}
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
	var limits []string
	for p := range s.TypeParams().TypeParams() {
		limits = append(limits, p.Obj().Name()+" "+text(p.Constraint()))
	}
	plain := types.NewSignatureType(nil, nil, nil, bare(s.Params()), bare(s.Results()), s.Variadic())
	generic := ""
	if limits != nil {
		generic = "[" + strings.Join(limits, ", ") + "]"
	}
	return generic + strings.TrimPrefix(text(plain), "func")
}

// goList returns the lines that `go list` prints.
func goList(t *testing.T, format string, args ...string) []string {
	t.Helper()
	out, err := exec.Command("go", append([]string{"list", "-f", format}, args...)...).Output()
	if err != nil {
		t.Fatalf("go list: %v", err)
	}
	return strings.Split(strings.TrimSpace(string(out)), "\n")
}
