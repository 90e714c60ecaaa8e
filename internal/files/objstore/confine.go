package objstore

import (
	"context"
	"strings"
)

// Guard decides which files the statements of a confined context may find. It returns the files of
// a Local address. For a URL it returns none, and an error if that may not be read.
type Guard func(Address) ([]Object, error)

type guardKey struct{}

// Confine returns a context in which Find asks g first, and follows no redirects.
func Confine(ctx context.Context, g Guard) context.Context {
	return context.WithValue(ctx, guardKey{}, g)
}

// IsConfined reports whether Confine has made ctx.
func IsConfined(ctx context.Context) bool { return ctx.Value(guardKey{}) != nil }

// localScheme begins Local addresses. No user can write it.
var localScheme = "local" + strings.ToLower(salt) + "://"

// Local returns an address for a local path that only a Guard may open. Code that knows only paths
// takes it for a URL, and so never opens it by itself. Users see the path. space tells the paths of
// different guards apart, and has no slash.
func Local(space, path string) Address { return Parse(localScheme + space + "/" + path) }

// localPath returns the path of a Local address.
func localPath(address string) (path string, ok bool) {
	if address, ok = strings.CutPrefix(address, localScheme); ok {
		_, path, _ = strings.Cut(address, "/")
	}
	return path, ok
}

// OnThisMachine returns the path on this machine that a path or a Local address stands for. ok is
// false for a URL. Only a Guard may open the path of a Local address.
func OnThisMachine(address string) (path string, ok bool) {
	if !Is(address) {
		return address, true
	}
	return localPath(address)
}

// direct reads a local file, which needs no cache.
type direct struct{ Object }

func (d direct) ReadAt(p []byte, at int64) (int, error) {
	if err := d.Read(context.Background(), p, at); err != nil {
		return 0, err
	}
	return len(p), nil
}
