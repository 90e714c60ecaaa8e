package storage

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/codec"
	"github.com/eau2db/eau2/internal/system/task"
)

// A value that does not belong to a table has a file of its own, named after the hash of its key.
// The file is a frame. Its payload is the name and the home of the key, each after its length as a
// varint, and then the value.

const valueNameLen = 40

func valueName(k Key) string {
	sum := sha256.Sum256(AppendKey(nil, k))
	return hex.EncodeToString(sum[:valueNameLen/2]) + valueSuffix
}

func (d *Directory) Put(k Key, value []byte) error {
	if err := d.writable(); err != nil {
		return err
	}
	old, err := d.Get(k)
	if err == nil {
		return sameValue(old, value)
	}
	if !errors.Is(err, ErrNoValue) {
		return err
	}
	return d.addFile(valueName(k), valueFrame(k, value))
}

func valueFrame(k Key, value []byte) []byte {
	payload := append(AppendKey(make([]byte, 0, len(value)+len(k.Name)+len(k.Home)+8), k), value...)
	return column.AppendFrame(nil, column.KindValue, payload)
}

func (d *Directory) Repair(k Key, value []byte, same bool) error {
	if err := d.writable(); err != nil {
		return err
	}
	frame := valueFrame(k, value)
	if same {
		old, err := d.fs.ReadFile(d.file(valueName(k)))
		if err != nil {
			return InFile(d.file(valueName(k)), err)
		}
		if !column.SameFrame(old, frame) {
			return ErrValueExists
		}
	}
	_, err := d.writeAtomically(valueName(k), frame)
	return err
}

func (d *Directory) Get(k Key) ([]byte, error) {
	file := d.file(valueName(k))
	frame, err := d.fs.ReadFile(file)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, ErrNoValue
	}
	if err != nil {
		return nil, InFile(file, err)
	}
	value, err := parseValue(frame, k)
	return value, InFile(file, err)
}

// Keys returns the keys of all values whose names begin with prefix. It opens every file, because
// the names of files do not contain the keys. The error is ErrCorrupt if nothing else is wrong.
func (d *Directory) Keys(prefix string) (keys []Key, err error) {
	files, err := d.fs.List(d.path)
	if err != nil {
		return nil, InFile(d.path, err)
	}
	var errs, damage []error
	for _, name := range files {
		if kind, _ := Classify(name); kind != valueSuffix || strings.HasSuffix(name, tempSuffix) {
			continue
		}
		if prefix != "" && d.hasOtherPrefix(name, prefix) {
			continue
		}
		file := d.file(name)
		frame, err := d.fs.ReadFile(file)
		if errors.Is(err, fs.ErrNotExist) { // deleted meanwhile
			continue
		}
		var k Key
		if err == nil {
			k, err = readValueKey(frame)
		}
		if err == nil && valueName(k) != name {
			err = fmt.Errorf("%w: the value of another key", ErrCorrupt)
		}
		switch {
		case errors.Is(err, ErrCorrupt):
			damage = append(damage, InFile(file, err))
		case err != nil:
			errs = append(errs, InFile(file, err))
		case strings.HasPrefix(k.Name, prefix):
			keys = append(keys, k)
		}
	}
	return keys, cmp.Or(errors.Join(errs...), errors.Join(damage...))
}

// hasOtherPrefix reports whether the name of the value in a file is sure not to begin with prefix.
// It reads only the key, for which the name of the file is a checksum.
func (d *Directory) hasOtherPrefix(file, prefix string) (isOther bool) {
	m, err := d.fs.Map(d.file(file))
	if err != nil {
		return false
	}
	defer m.Close()
	_ = task.Run(func() error { // after a fault, the caller reads the file and gets the error
		b := m.Bytes()
		r := codec.Reader{B: b[min(column.FrameHeader, len(b)):]}
		k := Key{Name: r.Text(), Home: r.Text()}
		isOther = valueName(k) == file && !strings.HasPrefix(k.Name, prefix)
		return nil
	})
	return isOther
}

func readValueKey(frame []byte) (Key, error) {
	b, err := column.ReadFrame(frame, column.KindValue)
	if err != nil {
		return Key{}, err
	}
	r := codec.Reader{B: b}
	k := Key{Name: r.Text(), Home: r.Text()}
	if r.Err != nil {
		return Key{}, fmt.Errorf("%w: the key of a value: %w", ErrCorrupt, r.Err)
	}
	return k, nil
}

func parseValue(frame []byte, k Key) ([]byte, error) {
	b, err := column.ReadFrame(frame, column.KindValue)
	if err != nil {
		return nil, err
	}
	key := AppendKey(nil, k)
	if len(b) < len(key) || string(b[:len(key)]) != string(key) {
		return nil, fmt.Errorf("%w: the value of another key", ErrCorrupt)
	}
	return b[len(key):], nil
}

func (d *Directory) Delete(k Key) error {
	if err := d.writable(); err != nil {
		return err
	}
	if _, err := d.Get(k); errors.Is(err, ErrNoValue) {
		return err
	}
	if err := d.removeDurably(valueName(k)); err != nil {
		return d.poison(err)
	}
	return nil
}
