package ast

import "reflect"

// Walk calls visit once for each node of a tree, which may be nil. It does not follow a name to the
// CTE that it refers to.
func Walk(root Node, visit func(Node)) {
	walker{visit, map[any]bool{}}.walk(reflect.ValueOf(root))
}

// walker uses reflection, so that it cannot miss a new field. Only DDL and rare forms need it.
type walker struct {
	visit func(Node)
	seen  map[any]bool
}

func (w walker) walk(v reflect.Value) {
	switch v.Kind() {
	case reflect.Interface:
		w.walk(v.Elem())
	case reflect.Pointer:
		if v.IsNil() || w.seen[v.Interface()] {
			return
		}
		w.seen[v.Interface()] = true
		if n, ok := v.Interface().(Node); ok {
			w.visit(n)
		}
		w.walk(v.Elem())
	case reflect.Slice:
		for i := range v.Len() {
			w.walk(v.Index(i))
		}
	case reflect.Struct:
		for i := range v.NumField() {
			if f := v.Field(i); f.CanInterface() && f.Type() != reflect.TypeFor[*With]() {
				w.walk(f)
			}
		}
	}
}
