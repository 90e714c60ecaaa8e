package sor

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"
	"sync/atomic"
)

// Package archive/tar is not used: it imports os/user, and so would link every program that embeds
// eau2 to the C library.

const (
	tarBlock     = 512
	maxTarHeader = 1 << 20 // allows for a long name or attributes
)

var errTar = errors.New("it is a tar archive that is damaged or cut short")

// tarMembers returns the files in a tar archive, which must be a Source or a stream that can be
// opened again. It reads all of a compressed one, and keeps none of the content.
func (in *Input) tarMembers(ctx context.Context) ([]archiveMember, error) {
	t := &tarFile{source: in.source, stream: in.stream}
	closeInput := in.close
	in.close = func() error { return errors.Join(t.keep(nil), closeInput()) }
	var members []archiveMember
	extended := map[string]string{} // what the entries before say about the next file
	for at, entries := int64(0), 0; ; entries++ {
		if entries > 3*maxMembers || len(members) > maxMembers {
			return nil, errMembers
		}
		h, err := t.read(ctx, at, tarBlock)
		if err != nil {
			return nil, err
		}
		if len(bytes.Trim(h, "\x00")) == 0 {
			return members, t.finish(ctx)
		}
		name, size, kind, ok := parseTarHeader(h)
		if !ok {
			return nil, errTar
		}
		at += tarBlock
		switch kind {
		case 'x', 'L':
			if size > maxTarHeader {
				return nil, errTar
			}
			b, err := t.read(ctx, at, size)
			if err != nil {
				return nil, err
			}
			if kind == 'L' {
				extended["path"] = beforeZero(b)
			} else if !parsePAX(string(b), extended) {
				return nil, errTar
			}
		case 'g', 'K':
		default:
			if given := extended["size"]; given != "" {
				n, err := strconv.ParseUint(given, 10, 62)
				size = int64(n)
				if err != nil {
					return nil, errTar
				}
			}
			name = cmp.Or(extended["GNU.sparse.name"], extended["path"], name)
			m := t.member(strings.Clone(name[:min(len(name), 2*maxMemberName)]), at, size)
			switch {
			case kind == '1' || kind == '2':
				m.err, size = errLink, 0
			case kind == 'S' || extended["GNU.sparse.name"] != "" || extended["GNU.sparse.size"] != "":
				m.err = errors.New("is a sparse file")
			}
			if strings.IndexByte("\x000127S", kind) >= 0 && !strings.HasSuffix(name, "/") {
				members = append(members, m)
			}
			clear(extended)
		}
		if at += (size + tarBlock - 1) / tarBlock * tarBlock; at >= 1<<62 {
			return nil, errTar
		}
	}
}

// parseTarHeader returns the fields of a header, or false if it is damaged.
func parseTarHeader(h []byte) (name string, size int64, kind byte, ok bool) {
	sum := int64(0)
	for i, c := range h {
		if i >= 148 && i < 156 { // the sum itself
			c = ' '
		}
		sum += int64(c)
	}
	name, size = beforeZero(h[:100]), tarNumber(h[124:136])
	if folder := beforeZero(h[345:500]); folder != "" && string(h[257:263]) == "ustar\x00" {
		name = folder + "/" + name
	}
	return name, size, h[156], size >= 0 && sum == tarNumber(h[148:156])
}

// tarNumber returns the number in a field of a header, or -1. It is octal, or binary if it is
// large.
func tarNumber(b []byte) (n int64) {
	if b[0] == 0x80 {
		for _, c := range b[1:] {
			if n = n<<8 | int64(c); n >= 1<<54 {
				return -1
			}
		}
		return n
	}
	u, err := strconv.ParseUint("0"+strings.Trim(string(b), " \x00"), 8, 62)
	if err != nil {
		return -1
	}
	return int64(u)
}

// parsePAX adds the records that matter, such as "14 path=a.csv\n", to values.
func parsePAX(records string, values map[string]string) bool {
	for records != "" {
		length, _, _ := strings.Cut(records, " ")
		n, err := strconv.Atoi(length)
		if err != nil || n < len(length)+2 || n > len(records) {
			return false
		}
		switch key, value, _ := strings.Cut(records[len(length)+1:n-1], "="); key {
		case "path", "size", "GNU.sparse.name", "GNU.sparse.size":
			values[key] = value
		}
		records = records[n:]
	}
	return true
}

func beforeZero(b []byte) string {
	b, _, _ = bytes.Cut(b, []byte{0})
	return string(b)
}

// tarFile reads ranges of a tar archive. If it is compressed, ranges that are read in their order
// cost one pass together, because each continues the stream of the one before.
type tarFile struct {
	source Source // nil if it is compressed
	stream opener
	idle   atomic.Pointer[tarCursor]
}

// tarCursor is a stream of a compressed archive.
type tarCursor struct {
	io.ReadCloser
	at int64
}

func (c *tarCursor) Read(p []byte) (int, error) {
	n, err := c.ReadCloser.Read(p)
	c.at += int64(n)
	return n, err
}

// keep makes c, which may be nil, the idle stream that the next range reuses.
func (t *tarFile) keep(c *tarCursor) error {
	if old := t.idle.Swap(c); old != nil {
		return old.Close()
	}
	return nil
}

func (t *tarFile) member(name string, at, size int64) archiveMember {
	m := archiveMember{name: name, size: size}
	if t.source != nil {
		m.source = io.NewSectionReader(t.source, at, size)
	}
	m.open = func(ctx context.Context) (io.ReadCloser, error) { return t.open(ctx, at, size) }
	return m
}

// open returns a reader of a range.
func (t *tarFile) open(ctx context.Context, at, size int64) (io.ReadCloser, error) {
	if t.source != nil {
		return io.NopCloser(io.NewSectionReader(t.source, at, size)), nil
	}
	c := t.idle.Swap(nil)
	if c == nil || c.at > at {
		if c != nil {
			c.Close()
		}
		r, err := t.stream(context.WithoutCancel(ctx), new(atomic.Int64)) // the stream serves later readers, too
		if err != nil {
			return nil, err
		}
		c = &tarCursor{ReadCloser: r}
	}
	if _, err := io.CopyN(io.Discard, &interrupted{ctx, c}, at-c.at); err != nil {
		c.Close()
		return nil, err
	}
	return &tarRange{t, c, at + size}, nil
}

// tarRange reads from a tarCursor, which it returns to its tarFile when it is closed.
type tarRange struct {
	file   *tarFile
	cursor *tarCursor // nil after Close
	end    int64
}

func (r *tarRange) Read(p []byte) (int, error) {
	if r.cursor == nil || r.cursor.at >= r.end {
		return 0, io.EOF
	}
	n, err := r.cursor.Read(p[:min(int64(len(p)), r.end-r.cursor.at)])
	if errors.Is(err, io.EOF) && r.cursor.at < r.end {
		err = ErrShrunk
	}
	return n, err
}

func (r *tarRange) Close() error {
	c := r.cursor
	r.cursor = nil
	if c == nil {
		return nil
	}
	return r.file.keep(c)
}

// read returns the bytes of a range.
func (t *tarFile) read(ctx context.Context, at, size int64) ([]byte, error) {
	b := make([]byte, size)
	r, err := t.open(ctx, at, size)
	if err == nil {
		defer r.Close()
		_, err = io.ReadFull(&interrupted{ctx, r}, b)
	}
	if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) || errors.Is(err, ErrShrunk) {
		err = errTar
	}
	return b, err
}

// finish reads the rest of a compressed archive, where its checksum is.
func (t *tarFile) finish(ctx context.Context) error {
	c := t.idle.Swap(nil)
	if c == nil {
		return nil
	}
	defer c.Close()
	if _, err := io.Copy(io.Discard, &interrupted{ctx, c}); err != nil {
		return fmt.Errorf("uncompress: %w", err)
	}
	return nil
}
