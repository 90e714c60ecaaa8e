package source

import (
	"context"

	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/sor"
)

// readWithRejects reads all of f for this statement alone, since the cache has no rejected rows.
func (s *Files) readWithRejects(ctx context.Context, f *file) (Table, *losses, error) {
	stamp, err := sor.StampOf(f.path)
	if err != nil {
		return nil, nil, err
	}
	k, o := &cached{set: f.fileSet, stamp: stamp}, *f.how
	k.set.how, o.SQL.Hooks.Rejects = &o, &readoptions.Rejects{Limit: o.SQL.Rejects.Limit}
	if err := s.Cache.readFile(ctx, k, s.Cache.unique(f.name())); err != nil {
		return nil, nil, err
	}
	s.rejects = o.SQL.Hooks.Rejects
	return k.table, k.lost, nil
}

// TakeRejects returns the rejected rows of the file that Table has just read, or nil.
func (s *Files) TakeRejects() *readoptions.Rejects {
	rejects := s.rejects
	s.rejects = nil
	return rejects
}
