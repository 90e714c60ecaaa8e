package gocodec

import (
	"crypto/sha256"
	"fmt"
	"reflect"
	"sync"
)

// version must grow when any coder writes other bytes. Stored values then need the old coders.
const version = 1

// Layout returns a text that two executables have in common only if each can decode the values of
// type T that the other has written. It has the name of each type that is a part of T.
func Layout[T any]() string {
	l := layout{text: fmt.Append(nil, version), seen: map[site]int{}}
	l.add(site{typ: reflect.TypeFor[T]()})
	if l.isDynamic {
		return fmt.Sprintf("%s %x", l.text, linkedDigest())
	}
	return string(l.text)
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
}

func (l *layout) add(s site) {
	t := s.typ
	if n, ok := l.seen[s]; ok {
		l.text = fmt.Appendf(l.text, "#%d", n)
		return
	}
	l.seen[s] = len(l.seen)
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
