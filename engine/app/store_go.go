package app

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"reflect"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/goapi/gocodec"
	"github.com/eau2db/eau2/internal/codec"
)

// goValue is a stored value whose type is not Storable.
type goValue struct {
	typeName string
	layout   [sha256.Size]byte
	content  []byte
}

// encodeValue returns the bytes of any value but a DataFrame.
func encodeValue[T any](v T) ([]byte, error) {
	if b, err := encodeStored(v); err != errNotStorable {
		return b, err
	}
	stored := goValue{typeName: reflect.TypeFor[T]().String(), layout: gocodec.Layout[T]()}
	err := callUser(func() (err error) {
		stored.content, err = gocodec.AppendWithout(nil, v, reflect.TypeFor[engine.DataFrame]())
		return err
	})
	if errors.Is(err, gocodec.ErrRefused) {
		return nil, fmt.Errorf("a %T cannot be stored: each *engine.DataFrame needs a key of its own", v)
	} else if err != nil {
		return nil, err
	}
	return encodeStored(stored)
}

func decodeGo(body []byte) (goValue, error) {
	r := codec.Reader{B: body}
	v := goValue{typeName: r.Text()}
	if r.Err != nil || len(r.B) < len(v.layout) {
		return v, fmt.Errorf("%w: a value without its layout", cluster.ErrCorrupt)
	}
	v.content = r.B[copy(v.layout[:], r.B):]
	return v, nil
}

// valueAs returns a result of decodeStored, or a DataFrame, as a T.
func valueAs[T any](v any) (t T, err error) {
	const otherType = "its value is a %s, not a %s"
	want := reflect.TypeFor[T]().String()
	stored, isGo := v.(goValue)
	switch {
	case !isGo:
		if t, ok := v.(T); ok {
			return t, nil
		}
		return t, fmt.Errorf(otherType, reflect.TypeOf(v), want)
	case stored.typeName != want:
		return t, fmt.Errorf(otherType, stored.typeName, want)
	case stored.layout != gocodec.Layout[T]():
		return t, fmt.Errorf("its value is a %s with another definition, or of another build of the program", want)
	}
	err = callUser(func() (err error) {
		t, err = gocodec.Decode[T](stored.content)
		return err
	})
	return t, err
}

// holdsEqual reports whether a key has the value that b encodes. Equal maps may differ in bytes.
func holdsEqual[T any](ctx context.Context, s *Store, k Key, b []byte) bool {
	stored, err := decodeGo(b[storedHeaderBytes:])
	if b[0] != storedGo || err != nil {
		return false
	}
	own, errOwn := valueAs[T](stored)
	old, errOld := Get[T](ctx, s, k)
	return errOwn == nil && errOld == nil && reflect.DeepEqual(own, old)
}
