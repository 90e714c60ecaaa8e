package spool

import (
	"bytes"
	"errors"
	"io"
	"slices"
	"testing"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/types/times"
)

// sampleStream returns a stream of one batch with a STRING column of times, and its texts.
func sampleStream(t testing.TB) (stream []byte, texts []string) {
	v := &vector.Vec{Type: column.Int, Int: []int64{-1, 0, 1700000000123}, Null: []bool{false, true, false}}
	markTimes(v, times.Milli)
	b := vector.NewBatch(v.Len(), []*vector.Vec{v})
	if err := WriteStream(b, func(part []byte) error { stream = part; return nil }); err != nil {
		t.Fatal(err)
	}
	return stream, b.Col(0).Strings()
}

func firstBatch(stream []byte) (*vector.Batch, error) {
	reserve := func(bytes int64) error {
		if bytes > 1<<20 {
			return errors.New("out of memory")
		}
		return nil
	}
	return (&StreamReader{From: bytes.NewReader(stream), Types: []column.Type{column.String}, Reserve: reserve}).Next()
}

func TestAStreamEndsOnlyBetweenBlocks(t *testing.T) {
	stream, want := sampleStream(t)
	for n := range stream {
		if _, err := firstBatch(stream[:n]); err == nil || (err == io.EOF) != (n == 0) {
			t.Errorf("%d bytes give %v", n, err)
		}
	}
	b, err := firstBatch(stream)
	if err != nil || b.Native(0).Times == nil || !slices.Equal(b.Col(0).Strings(), want) {
		t.Errorf("the times do not come back as numbers: %v", err)
	}
}

func FuzzStreamReader(f *testing.F) {
	stream, _ := sampleStream(f)
	f.Add(stream)
	f.Fuzz(func(t *testing.T, stream []byte) {
		if b, err := firstBatch(stream); err == nil && len(b.Col(0).Strings()) != b.Len() {
			t.Error("the batch lacks rows")
		}
	})
}
