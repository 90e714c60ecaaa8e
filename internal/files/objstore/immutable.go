package objstore

import "context"

// Immutable is a file that never changes, and whose size the metadata of a table tells.
type Immutable struct {
	Address Address
	Size    int64
}

// ImmutableStore is a Store that needs no request to find such files.
type ImmutableStore interface {
	// Objects returns an Object for each file. Its Read fails if the file has another size.
	Objects(ctx context.Context, files []Immutable) ([]Object, error)
}

// CanAssume reports whether Assume takes the files below a directory.
func CanAssume(dir string) bool {
	s, _ := StoreOf(Parse(dir))
	_, ok := s.(ImmutableStore)
	return ok
}

// Assume is Find for some files of one bucket, and sends no request. CanAssume must hold for them.
func Assume(ctx context.Context, files []Immutable) error {
	if len(files) == 0 {
		return nil
	}
	if guard, ok := ctx.Value(guardKey{}).(Guard); ok {
		for _, f := range files {
			if _, err := guard(f.Address); err != nil {
				return err
			}
		}
	}
	s, err := StoreOf(files[0].Address)
	if err != nil {
		return err
	}
	objects, err := s.(ImmutableStore).Objects(ctx, files)
	if err != nil {
		return err
	}
	useCache(ctx, objects)
	noteEach(ctx, objects)
	return nil
}
