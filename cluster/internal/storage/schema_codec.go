package storage

import (
	"encoding/binary"
	"math"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/codec"
	"github.com/eau2db/eau2/internal/collate"
)

// appendList appends the length of a list, and each element with f.
func appendList[T any](b []byte, list []T, f func([]byte, T) []byte) []byte {
	b = appendCount(b, len(list))
	for _, v := range list {
		b = f(b, v)
	}
	return b
}

// readList reads what appendList wrote. An empty list is nil.
func readList[T any](r *codec.Reader, f func() T) (list []T) {
	for n := r.Count(len(r.B)); n > 0 && r.Err == nil; n-- {
		list = append(list, f())
	}
	return list
}

func appendCount(b []byte, n int) []byte { return binary.AppendUvarint(b, uint64(n)) }

// appendSchema appends a schema, for a manifest or a record of the log.
func appendSchema(b []byte, s *Schema) []byte {
	b = appendList(b, s.Columns, func(b []byte, c Column) []byte {
		b = codec.AppendText(codec.AppendText(appendCount(b, c.ID), c.Name), c.Type.String())
		k, encoded := c.Declared.Coarse(), ""
		if collate.OfByte(k.Byte()) != k {
			k, encoded = collate.Kind{}, k.Type().Encode()
		}
		b = codec.AppendFlag(codec.AppendText(append(b, k.Byte()), encoded), c.Declared.Given)
		b = append(codec.AppendText(codec.AppendFlag(b, c.NotNull), c.Default), byte(c.Identity))
		fill := storedFill(c)
		return appendBound(codec.AppendText(b, fill.Type.String()), fill)
	})
	b = appendList(b, s.Keys, func(b []byte, k UniqueKey) []byte {
		b = codec.AppendFlag(appendList(codec.AppendText(b, k.Name), k.Columns, codec.AppendText), k.Primary)
		if k.Unchecked {
			b[len(b)-1] |= 2
		}
		return b
	})
	b = binary.AppendVarint(codec.AppendFlag(b, s.Enforced), s.NextIdentity)
	return codec.AppendText(codec.AppendText(b, s.Retain), s.RetainBy)
}

// storedFill returns the value that is stored as the Fill of c. No row is older than an identity
// column, so its start takes that place, where releases that know no start ignore it.
func storedFill(c Column) column.Value {
	if c.Identity != NoIdentity && c.IdentityStart > 1 && !c.Fill.Valid {
		return column.IntValue(c.IdentityStart)
	}
	return c.Fill
}

// schema reads what appendSchema wrote.
func (r *manifestReader) schema() *Schema {
	return &Schema{
		Columns: readList(&r.Reader, r.schemaColumn),
		Keys: readList(&r.Reader, func() UniqueKey {
			name, columns, flags := r.Text(), readList(&r.Reader, r.Text), r.Count(3)
			return UniqueKey{Name: name, Columns: columns, Primary: flags&1 != 0, Unchecked: flags&2 != 0}
		}),
		Enforced: r.Flag(), NextIdentity: r.Varint(), Retain: r.Text(), RetainBy: r.Text(),
	}
}

func (r *manifestReader) schemaColumn() Column {
	c := Column{ID: r.number(), Field: column.Field{Name: r.Text(), Type: r.storageType()}}
	c.Declared.Kind = collate.OfByte(r.Byte())
	if encoded := r.Text(); encoded != "" {
		t, err := collate.DecodeType(encoded)
		c.Declared.Kind = t.Kind
		if err != nil {
			r.Fail(err)
		}
	}
	c.Declared.Given, c.NotNull, c.Default, c.Identity = r.Flag(), r.Flag(), r.Text(), Identity(r.Count(int(IdentityAlways)))
	c.Fill = r.bound(r.storageType())
	if c.Identity != NoIdentity && c.Fill.Type == column.Int && c.Fill.Int > 1 { // see storedFill
		c.IdentityStart = c.Fill.Int
	}
	return c
}

func (r *manifestReader) number() int { return r.Count(math.MaxInt32) }

func (r *manifestReader) storageType() column.Type {
	t, err := column.ParseType(r.Text())
	if err != nil {
		r.Fail(err)
	}
	return t
}
