package engine

import (
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/goapi/gocodec"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// encodeValue serializes a value of the program for a node that runs the same executable.
func encodeValue[T any](v T) (b []byte, err error) {
	defer function.Recover(&err, "an encoding", vector.Place{})
	return gocodec.Append(nil, v)
}

func decodeValue[T any](b []byte) (v T, err error) {
	defer function.Recover(&err, "a decoding", vector.Place{})
	return gocodec.Decode[T](b)
}

// encode is the Fold's Encode, whose panics are errors.
func (f *foldRunner[T]) encode(v T) (b []byte, err error) {
	defer function.Recover(&err, f.in, vector.Place{})
	return f.Encode(v)
}

func (f *foldRunner[T]) decode(b []byte) (v T, err error) {
	defer function.Recover(&err, f.in, vector.Place{})
	return f.Decode(b)
}
