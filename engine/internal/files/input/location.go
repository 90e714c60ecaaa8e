package input

import (
	"context"

	"github.com/eau2db/eau2/engine/internal/files/lakehouse"
	"github.com/eau2db/eau2/internal/files/objstore"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/sor"
)

// Locator resolves addresses, and caches the logs of tables. Its zero value is ready, and any number
// of goroutines may use it.
type Locator struct {
	logs lakehouse.LogCache
}

// Location is what an address stands for in one statement: plain files, or a snapshot of a table.
type Location struct {
	Path     string              // under which package sor finds plain files
	Snapshot *lakehouse.Snapshot // nil for plain files
	Warnings []string            // about the choice of the files
	Context  context.Context     // the context in which the files of the snapshot are found
}

// Locate resolves an address for FROM, LOAD, a catalogue or another node. All files must be below
// folders, unless that is nil. ctx must end.
func (l *Locator) Locate(ctx context.Context, folders *Folders, a objstore.Address,
	o readoptions.Table) (Location, error) {
	if folders != nil {
		ctx, a = folders.Confine(ctx, a)
	}
	snapshot, warnings, err := lakehouse.Find(l.logs.Context(ctx), a, o)
	return Location{Path: a.Path(), Snapshot: snapshot, Warnings: warnings, Context: ctx}, err
}

// Select returns the files of the snapshot that pass a filter, or nil for plain files.
func (at Location) Select(filter lakehouse.Filter) (*lakehouse.Selection, error) {
	if at.Snapshot == nil {
		return nil, nil
	}
	return at.Snapshot.Select(at.Context, filter)
}

// Files returns all rows at a location, for LOAD. folders is as in Locate.
func (l *Locator) Files(ctx context.Context, folders *Folders, written string) (Files, error) {
	address := objstore.Parse(written)
	if folders != nil && folders.isOneFile(address) { // the file is opened only once, so it may be a pipe
		open := func() (*sor.Input, error) { return folders.Open(ctx, address) }
		return Files{Name: address.String(), Path: &address, Open: open}, nil
	}
	at, err := l.Locate(ctx, folders, address, readoptions.Table{})
	if err != nil {
		return Files{}, err
	}
	table, err := at.Select(nil)
	if err != nil {
		return Files{}, err
	}
	in := Found(at.Path, table)
	in.Warnings = at.Warnings
	if files := objstore.Found(at.Path); len(files) == 1 {
		if files[0].Address != at.Path { // other nodes need the file, and not its directory
			address = objstore.Parse(objstore.Name(files[0].Address))
		}
		in.Path = &address
	}
	return in, nil
}
