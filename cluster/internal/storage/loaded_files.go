package storage

import "github.com/eau2db/eau2/internal/tables/loaded"

// tagLoaded has the changes of TableState.Loaded in a record, and all of it in a backup.
const tagLoaded tag = 15<<1 | required

// LoadedOf returns the loaded files of t, which may be nil.
func LoadedOf(t *TableState) loaded.Files {
	if t == nil {
		return loaded.Files{}
	}
	return t.Loaded
}

// loadedFields returns the field that makes next of old, unless they are equal.
func loadedFields(old, next loaded.Files) []field {
	if changes := loaded.AppendChanges(nil, old, next); changes != nil {
		return []field{{tagLoaded, changes}}
	}
	return nil
}
