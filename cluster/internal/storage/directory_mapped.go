package storage

import (
	"sync"

	"github.com/eau2db/eau2/cluster/vfs"
	"github.com/eau2db/eau2/internal/system/task"
)

// A process has a limited number of mappings, 65,530 on Linux, and many tables may have some dozen
// small packs each. So a directory with many mappings reads further small packs into memory
// instead.
const (
	MappingThreshold, tinyPack = 128, 16 << 10
	maxMappings                = 1 << 15 // from here on, up to smallPack
)

// limitMappings counts the mapping of a pack that was just opened, or replaces it by a copy.
func (d *Directory) limitMappings(p *pack) error {
	if n := d.mapped.Load(); n < MappingThreshold || p.size() > smallPack || p.size() > tinyPack && n < maxMappings {
		p.mapped = &d.mapped
		p.mapped.Add(1)
		return nil
	}
	var copied vfs.Mapping
	if err := task.Run(func() error { copied = vfs.InMemory(p.m.Bytes()); return nil }); err != nil {
		return err
	}
	err := p.close()
	p.m, p.copyOf = copied, d.fs
	return err
}

// unmapping closes one large pack at a time in the background. The system frees the pages and
// blocks of a removed file with its last mapping, which takes about as long as to write them.
type unmapping struct {
	busy sync.Mutex
}

func (u *unmapping) close(p *pack) error {
	if p.size() < 4*smallPack {
		return p.close()
	}
	u.busy.Lock()
	go func() {
		defer u.busy.Unlock()
		_ = p.close() // the pack was only read, so nothing is lost
	}()
	return nil
}

// wait returns when the packs that were closed so far take no more space.
func (u *unmapping) wait() {
	u.busy.Lock()
	defer u.busy.Unlock()
}
