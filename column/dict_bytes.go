package column

import (
	"fmt"

	"github.com/apache/arrow-go/v18/arrow"

	"github.com/eau2db/eau2/internal/files/arrowipc"
)

// AppendBytes appends d to dst as a frame of KindDict. The payload is an Arrow IPC stream of one
// record batch: the strings by code, and their ranks.
func (d *Dict) AppendBytes(dst []byte) ([]byte, error) { return d.appendBytes(dst, d.Rank()) }

// AppendUnranked is AppendBytes for a reader that needs only the strings. It saves their sort, and
// all ranks are 0.
func (d *Dict) AppendUnranked(dst []byte) ([]byte, error) {
	return d.appendBytes(dst, make([]uint32, d.n))
}

func (d *Dict) appendBytes(dst []byte, ranks []uint32) ([]byte, error) {
	_, text := d.Text()
	t := textType(text)
	schema := arrow.NewSchema([]arrow.Field{
		{Name: "value", Type: t},
		{Name: "rank", Type: arrow.PrimitiveTypes.Uint32},
	}, nil)
	rank := &Array{Type: String, Layout: Code32, N: d.Len(), C32: ranks}
	dst, at := beginFrame(dst)
	dst, err := arrowipc.AppendStream(dst, schema, d.arrow(t), rank.arrow(arrow.PrimitiveTypes.Uint32))
	if err != nil {
		return nil, fmt.Errorf("write dictionary: %w", err)
	}
	endFrame(dst[at:], KindDict)
	return dst, nil
}

// AppendPaged appends what AppendPaged makes of AppendBytes, without a copy of a large text.
func (d *Dict) AppendPaged(dst []byte) ([]byte, error) { return new(Packer).AppendDict(dst, d) }

// WithPaged returns a dictionary like d that need not be packed again. frame must be what
// AppendPaged has made of the same strings, and must not change.
func (d *Dict) WithPaged(frame []byte) *Dict {
	same := newTextDict(d.Text())
	same.rank, same.ranked, same.paged = d.Rank(), true, frame
	return same
}

// ReadDict reads the frame b, which Dict.AppendBytes or AppendPacked wrote. Unless they were
// packed, the strings point into b, which must not change afterwards. The error wraps ErrCorrupt or
// ErrVersion.
func ReadDict(b []byte) (*Dict, error) { return new(Unpacker).Dict(b) }

// Dict is ReadDict. u must not reuse its memory.
func (u *Unpacker) Dict(b []byte) (*Dict, error) {
	r, err := u.batch(b, KindDict, nil)
	if err != nil {
		return nil, err
	}
	d, err := r.dict()
	if err != nil {
		return nil, fmt.Errorf("read dictionary: %w", err)
	}
	return d, nil
}

func (r *batch) dict() (*Dict, error) {
	if len(r.columns) != 2 || r.columns[1].typ != arrow.UINT32 ||
		r.columns[0].typ != arrow.STRING && r.columns[0].typ != arrow.BINARY {
		return nil, fmt.Errorf("%w: the columns are not strings and ranks", ErrCorrupt)
	}
	off, text, err := textBuffers(&r.columns[0], r.rows)
	if err != nil {
		return nil, err
	}
	rank, err := values[uint32](r.columns[1].buffers[1], r.rows)
	if err != nil {
		return nil, err
	}
	if r.rows > 0 && int64(maxCode(rank)) >= int64(r.rows) {
		return nil, fmt.Errorf("%w: ranks beyond %d", ErrCorrupt, r.rows)
	}
	d := newTextDict(off, text)
	d.rank, d.ranked = rank, true
	return d, nil
}
