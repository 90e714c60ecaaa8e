package govalue

import (
	"bytes"
	"reflect"
	"unsafe"

	"github.com/zeebo/xxh3"
)

// snapshot records all mutable memory of a value, to detect changes. It compares addresses, and not
// what they point to, since that is either immutable or recorded, too.
type snapshot struct {
	blocks []savedBlock
	maps   []savedMap
}

// savedBlock is the array of a slice, or the target of a pointer.
type savedBlock struct{ live, saved []byte }

// savedMap has a hash of the entries of a map, which takes less time than to look each one up.
type savedMap struct {
	live       reflect.Value
	key, value reflect.Value // memory for an entry
	saved      uint64
}

// addMemory records size bytes. s may be nil.
func (s *snapshot) addMemory(p unsafe.Pointer, size int) {
	if s == nil || size == 0 {
		return
	}
	live := unsafe.Slice((*byte)(p), size)
	s.blocks = append(s.blocks, savedBlock{live, bytes.Clone(live)})
}

// addMap records a map, and takes over variables for a key and a value. s may be nil.
func (s *snapshot) addMap(live, key, value reflect.Value) {
	if s == nil {
		return
	}
	m := savedMap{live: live, key: key, value: value}
	m.saved = m.hash()
	s.maps = append(s.maps, m)
}

func (s *snapshot) isEmpty() bool { return s.blocks == nil && s.maps == nil }

// matches reports whether the memory is as it was recorded.
func (s *snapshot) matches() bool {
	for _, b := range s.blocks {
		if !bytes.Equal(b.live, b.saved) {
			return false
		}
	}
	for i := range s.maps {
		if m := &s.maps[i]; m.hash() != m.saved {
			return false
		}
	}
	return true
}

// hash does not depend on the order of the entries.
func (m *savedMap) hash() (sum uint64) {
	key, value := bytesOf(m.key), bytesOf(m.value)
	for entry := m.live.MapRange(); entry.Next(); {
		m.key.SetIterKey(entry)
		m.value.SetIterValue(entry)
		sum += xxh3.HashSeed(value, xxh3.Hash(key))
	}
	return sum
}

// bytesOf returns the memory of a variable.
func bytesOf(v reflect.Value) []byte {
	return unsafe.Slice((*byte)(v.Addr().UnsafePointer()), v.Type().Size())
}
