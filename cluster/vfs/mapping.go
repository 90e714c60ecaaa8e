package vfs

import (
	"os"

	"github.com/eau2db/eau2/internal/system/osfile"
)

func (fs osFS) Map(name string) (Mapping, error) {
	if !osfile.CanMap {
		b, err := fs.ReadFile(name)
		if err != nil {
			return nil, err
		}
		return InMemory(b), nil
	}
	f, err := openRegular(name, os.O_RDONLY)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	m := &mapping{name: name}
	if m.info, err = f.Stat(); err == nil && m.info.Size() > 0 {
		m.b, err = osfile.Map(f, m.info.Size(), false)
	}
	if err != nil {
		return nil, err
	}
	return m, nil
}

type mapping struct {
	b    []byte
	name string
	info os.FileInfo // the file's state when it was mapped
}

func (m *mapping) Bytes() []byte { return m.b }

// Release takes the pages out of the memory of the process. The next read maps them again.
func (m *mapping) Release() { osfile.Release(m.b) }

func (m *mapping) Close() error {
	if m.b == nil {
		return nil
	}
	b := m.b
	m.b = nil
	return osfile.Unmap(b)
}
