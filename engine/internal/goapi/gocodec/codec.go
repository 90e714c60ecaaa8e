package gocodec

import (
	"errors"
	"fmt"
	"reflect"
	"unsafe"

	"github.com/eau2db/eau2/internal/codec"
)

// maxDepth limits the nesting of slices, maps and interfaces. Chains of pointers have no limit.
const maxDepth = 100_000

var errTooDeep = errors.New("the value is nested too deeply, or has a slice that contains itself")

// Check returns an error if nothing of a T can be serialized.
func Check[T any]() error {
	_, err := rootCoder(reflect.TypeFor[T]())
	return err
}

func rootCoder(t reflect.Type) (*coder, error) {
	c := coderOf(site{typ: t})
	if c.staysBehind {
		return nil, fmt.Errorf("a %s cannot go to other nodes: it has a meaning only in its process", t)
	}
	return c, nil
}

// Append appends the bytes of v to b.
func Append[T any](b []byte, v T) ([]byte, error) { return AppendWithout(b, v, nil) }

// ErrRefused means that a value has a part of the type that AppendWithout was to refuse.
var ErrRefused = errors.New("the value has a part that must not be copied")

// AppendWithout is like Append, but fails if the type refused, which may be nil, is a part of T or
// of the type of a value in an interface.
func AppendWithout[T any](b []byte, v T, refused reflect.Type) ([]byte, error) {
	c, err := rootCoder(reflect.TypeFor[T]())
	if err != nil {
		return nil, err
	}
	e := &encoder{b: b, refused: refused}
	if e.refuses(site{typ: reflect.TypeFor[T]()}) {
		return nil, ErrRefused
	}
	c.encode(e, unsafe.Pointer(&v))
	e.appendTargets()
	return e.b, e.err
}

// Decode returns the value that Append has written.
func Decode[T any](b []byte) (v T, err error) {
	c, err := rootCoder(reflect.TypeFor[T]())
	if err != nil {
		return v, err
	}
	d := &decoder{Reader: codec.Reader{B: b}}
	c.decode(d, unsafe.Pointer(&v))
	d.readTargets()
	addresses := d.readLayout()
	if err := d.End(); err != nil || addresses == nil {
		return v, err
	}
	// The first pass has shown the types of all targets, and so which memory they share.
	var again T
	d = &decoder{Reader: codec.Reader{B: b}, addresses: addresses}
	c.decode(d, unsafe.Pointer(&again))
	d.readTargets()
	return again, d.Err
}

// encoder writes one message.
type encoder struct {
	b       []byte
	err     error
	depth   int
	targets []target
	numbers []uint32 // indexes into targets, plus 1: a hash table with linear probing

	refused reflect.Type // see AppendWithout
}

func (e *encoder) refuses(s site) bool { return e.refused != nil && layoutOf(s).parts[e.refused] }

// nested encodes a part of a slice, map or interface.
func (e *encoder) nested(c *coder, p unsafe.Pointer) {
	if e.depth == maxDepth {
		e.err = errTooDeep
	}
	if e.err == nil {
		e.depth++
		c.encode(e, p)
		e.depth--
	}
}

// decoder reads one message.
type decoder struct {
	codec.Reader
	depth     int
	targets   []target
	addresses []unsafe.Pointer // the targets' addresses, in a second pass
}

// nested decodes a part of a slice, map or interface.
func (d *decoder) nested(c *coder, p unsafe.Pointer) {
	if d.depth == maxDepth {
		d.Fail(errTooDeep)
	}
	if d.Err == nil {
		d.depth++
		c.decode(d, p)
		d.depth--
	}
}
