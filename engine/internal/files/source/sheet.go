package source

import (
	"context"
	"fmt"
	"sync/atomic"

	"github.com/eau2db/eau2/internal/files/fileformat"
	"github.com/eau2db/eau2/sor"
)

// sheetText is the text of a sheet of a workbook, while a statement holds it. A sample and a stream
// can then read it like a CSV, and the workbook is unpacked only once.
type sheetText struct {
	stamp sor.Stamp // the stamp of the workbook
	in    atomic.Pointer[sor.Input]
}

// holdSheet unpacks f if it is a single workbook.
func (c *Cache) holdSheet(ctx context.Context, f *file, stamp sor.Stamp) error {
	if f.sheet != nil || !stamp.Regular || fileformat.OfName(f.name()) != fileformat.Excel || len(sor.Files(f.path)) != 1 {
		return nil
	}
	in, err := f.open()
	if err != nil {
		return err
	}
	if err := in.Unpack(ctx, c.loader.TextOptions(ctx, f.input(), f.loadOptions())); err != nil {
		in.Close()
		return fmt.Errorf("load %s: %w", f.name(), err)
	}
	f.note(notShareable)
	f.sheet = &sheetText{stamp: stamp}
	f.sheet.in.Store(in)
	return nil
}

// borrow returns the text of the workbook at a path, or nil if s does not have it any more.
func (s *sheetText) borrow(path string) *sor.Input {
	if s == nil {
		return nil
	}
	in := s.in.Load()
	if now, err := sor.StampOf(path); in == nil || err != nil || now != s.stamp {
		return nil
	}
	return in.Borrow()
}

func (s *sheetText) release() {
	if s != nil {
		s.in.Swap(nil).Close()
	}
}
