package gocodec

import (
	"os"
	"reflect"
)

// isResource reports whether the values of a site have a meaning only in their process.
//
// That includes a handle of another package in an unexported field, such as a *sql.DB or a
// *slog.Logger. A copy of its data alone would not work, and other goroutines may be changing that.
func isResource(s site) bool {
	switch t := s.typ; t.Kind() {
	case reflect.Func, reflect.Chan, reflect.UnsafePointer:
		return true
	case reflect.Struct:
		return t.PkgPath() == "sync" || t == reflect.TypeFor[reflect.Value]() || t == reflect.TypeFor[os.File]()
	case reflect.Pointer:
		to := s.part(t.Elem())
		isForeign := s.hiddenBy != "" && to.typ.PkgPath() != "" && to.typ.PkgPath() != s.hiddenBy
		return isForeign && to.typ.PkgPath() != "sync/atomic" && hasBehaviour(to.typ, map[reflect.Type]bool{})
	}
	return false
}

// hasBehaviour reports whether t leads to a function, a channel, an unsafe pointer or an interface
// with methods. Errors, locks and types that encode themselves do not count.
func hasBehaviour(t reflect.Type, seen map[reflect.Type]bool) bool {
	if seen[t] || t.PkgPath() == "sync" || methodsOf(site{typ: t}) != nil {
		return false
	}
	seen[t] = true
	switch t.Kind() {
	case reflect.Func, reflect.Chan, reflect.UnsafePointer:
		return true
	case reflect.Interface:
		return t.NumMethod() > 0 && t != reflect.TypeFor[error]()
	case reflect.Map:
		return hasBehaviour(t.Key(), seen) || hasBehaviour(t.Elem(), seen)
	case reflect.Pointer, reflect.Slice, reflect.Array:
		return hasBehaviour(t.Elem(), seen)
	case reflect.Struct:
		for f := range t.Fields() {
			if f.Name != "_" && hasBehaviour(f.Type, seen) {
				return true
			}
		}
	}
	return false
}
