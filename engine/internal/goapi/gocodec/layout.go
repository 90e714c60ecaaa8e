package gocodec

import (
	"crypto/sha256"
	"fmt"
	"reflect"
	"sync"
)

// version must grow when any coder writes other bytes. Stored values then need the old coders.
const version = 1

// Layout returns a digest that two executables have in common only if each can decode the values of
// type T that the other has written.
func Layout[T any]() [sha256.Size]byte { return layoutOf(site{typ: reflect.TypeFor[T]()}).digest }

var layouts sync.Map // caches the layout of each site

func layoutOf(s site) *layout {
	if l, ok := layouts.Load(s); ok {
		return l.(*layout)
	}
	l := &layout{text: fmt.Append(nil, version), seen: map[site]int{}, parts: map[reflect.Type]bool{}}
	l.add(s)
	if l.isDynamic {
		l.text = fmt.Appendf(l.text, " %x", linkedDigest())
	}
	l.digest = sha256.Sum256(l.text)
	layouts.Store(s, l)
	return l
}

// linkedDigest stands for all types that an interface may hold, with their indexes.
var linkedDigest = sync.OnceValue(func() []byte {
	digest := sha256.New()
	types, _ := linkedTypes()
	for _, t := range types[1:] {
		fmt.Fprintln(digest, t, t.Kind(), t.Size())
		switch t.Kind() {
		case reflect.Struct:
			for f := range t.Fields() {
				fmt.Fprintln(digest, f.Name, f.Type)
			}
		case reflect.Map:
			fmt.Fprintln(digest, t.Key(), t.Elem())
		case reflect.Array, reflect.Slice, reflect.Pointer:
			fmt.Fprintln(digest, t.Elem())
		}
	}
	return digest.Sum(nil)
})

type layout struct {
	text      []byte
	seen      map[site]int // numbers the sites, since types may be recursive
	isDynamic bool         // some part is an interface

	parts  map[reflect.Type]bool // the types of the sites, and those that they point to
	digest [sha256.Size]byte
}

func (l *layout) add(s site) {
	t := s.typ
	if n, ok := l.seen[s]; ok {
		l.text = fmt.Appendf(l.text, "#%d", n)
		return
	}
	l.seen[s] = len(l.seen)
	l.parts[t] = true
	if t.Kind() == reflect.Pointer { // the target of a resource is no site
		l.parts[t.Elem()] = true
	}
	l.text = fmt.Appendf(l.text, "(%s %s ", t, t.Kind())
	defer func() { l.text = append(l.text, ')') }()
	if m := methodsOf(s); m != nil && t != timeType {
		l.text = fmt.Append(l.text, m == gobMethods)
		if _, sendsFields := m.embeddedIn(t); !sendsFields {
			return
		}
	}
	if t == reflect.TypeFor[sync.Map]() || t.Kind() == reflect.Interface {
		l.isDynamic = true
	} else if !isResource(s) {
		l.addParts(s)
	}
}

func (l *layout) addParts(s site) {
	switch t := s.typ; t.Kind() {
	case reflect.Struct:
		for f := range t.Fields() {
			at := s.part(f.Type)
			if !f.IsExported() {
				at.hiddenBy = f.PkgPath
			}
			l.text = append(l.text, f.Name...)
			l.add(at)
		}
	case reflect.Map:
		l.add(s.part(t.Key()))
		l.add(s.part(t.Elem()))
	case reflect.Array:
		l.text = fmt.Append(l.text, t.Len())
		l.add(s.part(t.Elem()))
	case reflect.Slice:
		l.add(s.part(t.Elem()))
	case reflect.Pointer:
		s.typ = t.Elem()
		l.add(s)
	}
}
