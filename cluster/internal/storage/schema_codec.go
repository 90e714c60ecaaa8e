package storage

import (
	"encoding/binary"
	"errors"
	"math"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/codec"
	"github.com/eau2db/eau2/internal/types/sqltype"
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
		if sqltype.OfByte(k.Byte()) != k {
			k, encoded = sqltype.Kind{}, k.Type().Encode()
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
	b = codec.AppendFlag(b, s.Enforced)
	extended := IsExtended(s)
	if extended {
		b[len(b)-1] |= 2
	}
	b = codec.AppendText(codec.AppendText(binary.AppendVarint(b, s.NextIdentity), s.Retain), s.RetainBy)
	if extended {
		b = appendExtension(b, s)
	}
	return b
}

func appendTexts(b []byte, texts ...string) []byte {
	for _, text := range texts {
		b = codec.AppendText(b, text)
	}
	return b
}

// appendExtension appends what only a schema has for which IsExtended holds.
func appendExtension(b []byte, s *Schema) []byte {
	b = codec.AppendText(codec.AppendFlag(b, s.Strict), s.Comment)
	for _, c := range s.Columns {
		b = codec.AppendText(b, c.Comment)
	}
	for _, k := range s.Keys {
		b = codec.AppendFlag(b, k.IsIndex)
	}
	b = appendList(b, s.Checks, func(b []byte, c Check) []byte { return appendTexts(b, c.Name, c.Dialect, c.Condition) })
	b = appendList(b, s.ForeignKeys, func(b []byte, k ForeignKey) []byte {
		b = appendTexts(b, k.Name, k.Table, k.OnDelete, k.OnUpdate)
		b = appendList(appendList(b, k.Columns, codec.AppendText), k.Referenced, codec.AppendText)
		return codec.AppendFlag(codec.AppendFlag(b, k.Deferrable), k.Deferred)
	})
	return appendList(b, s.Indexes, func(b []byte, x Index) []byte {
		return codec.AppendFlag(appendList(appendTexts(b, x.Name, x.Dialect, x.Where), x.Keys, codec.AppendText), x.Unique)
	})
}

// extension reads what appendExtension wrote.
func (r *manifestReader) extension(s *Schema) {
	texts := func() []string { return readList(&r.Reader, r.Text) }
	s.Strict, s.Comment = r.Flag(), r.Text()
	for i := range s.Columns {
		s.Columns[i].Comment = r.Text()
	}
	for i := range s.Keys {
		s.Keys[i].IsIndex = r.Flag()
	}
	s.Checks = readList(&r.Reader, func() Check { return Check{Name: r.Text(), Dialect: r.Text(), Condition: r.Text()} })
	s.ForeignKeys = readList(&r.Reader, func() ForeignKey {
		return ForeignKey{Name: r.Text(), Table: r.Text(), OnDelete: r.Text(), OnUpdate: r.Text(),
			Columns: texts(), Referenced: texts(), Deferrable: r.Flag(), Deferred: r.Flag()}
	})
	s.Indexes = readList(&r.Reader, func() Index {
		return Index{Name: r.Text(), Dialect: r.Text(), Where: r.Text(), Keys: texts(), Unique: r.Flag()}
	})
	if !IsExtended(s) {
		r.Fail(errors.New("the extension of a schema is empty"))
	}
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
	s := &Schema{
		Columns: readList(&r.Reader, r.schemaColumn),
		Keys: readList(&r.Reader, func() UniqueKey {
			name, columns, flags := r.Text(), readList(&r.Reader, r.Text), r.Count(3)
			return UniqueKey{Name: name, Columns: columns, Primary: flags&1 != 0, Unchecked: flags&2 != 0}
		}),
	}
	flags := r.Count(3)
	s.Enforced, s.NextIdentity, s.Retain, s.RetainBy = flags&1 != 0, r.Varint(), r.Text(), r.Text()
	if flags&2 != 0 {
		r.extension(s)
	}
	return s
}

func (r *manifestReader) schemaColumn() Column {
	c := Column{ID: r.number(), Field: column.Field{Name: r.Text(), Type: r.storageType()}}
	c.Declared.Kind = sqltype.OfByte(r.Byte())
	if encoded := r.Text(); encoded != "" {
		t, err := sqltype.DecodeType(encoded)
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
