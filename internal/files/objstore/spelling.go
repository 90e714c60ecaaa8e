package objstore

import (
	"net/url"
	"path/filepath"
	"strings"
)

// UsualSpelling returns a location without file:, with s3: for the schemes that Hadoop has for it,
// and with any other scheme in lower case. It decodes no escapes, since the paths in the metadata
// of Iceberg have none.
func UsualSpelling(location string) string {
	scheme, rest, found := strings.Cut(location, ":")
	switch {
	case found && strings.EqualFold(scheme, "file"):
		return filePath(rest)
	case isBucket(location):
		return "s3:" + rest
	case Is(location):
		return strings.ToLower(scheme) + ":" + rest
	}
	return location
}

// filePath returns the path in what follows file:.
func filePath(rest string) string {
	path := strings.TrimPrefix(rest, "//")
	if local, ok := strings.CutPrefix(rest, "//localhost/"); ok {
		path = "/" + local
	}
	if onDrive := strings.TrimPrefix(path, "/"); filepath.VolumeName(onDrive) != "" {
		return onDrive
	}
	return path
}

// Canonical is UsualSpelling for a location that a user has written. A file: URL becomes a path
// only if it names no other host, and its percent escapes are decoded.
func Canonical(written string) string {
	usual := UsualSpelling(written)
	if !hasScheme(written, "file:") {
		return usual
	}
	isAbsolute := filepath.IsAbs(usual) || strings.HasPrefix(usual, "/") // on Windows, of the current drive
	if !isAbsolute && !hasScheme(written, "file://./") {
		return written
	}
	if decoded, err := url.PathUnescape(usual); err == nil { // people also put file:// before a path
		return decoded
	}
	return usual
}

func hasScheme(location, scheme string) bool {
	return len(location) >= len(scheme) && strings.EqualFold(location[:len(scheme)], scheme)
}

func isBucket(location string) bool {
	return hasScheme(location, "s3://") || hasScheme(location, "s3a://") || hasScheme(location, "s3n://")
}

// IsHTTP reports whether a location is on a web server, which has no directories or patterns.
func IsHTTP(location string) bool {
	return hasScheme(location, "http://") || hasScheme(location, "https://")
}
