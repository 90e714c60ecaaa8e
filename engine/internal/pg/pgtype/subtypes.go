package pgtype

import (
	"encoding/hex"
	"math"
	"strconv"

	"github.com/eau2db/eau2/internal/types/sqltype"
)

// ofSubtype has the types that clients see for subtypes.
var ofSubtype = [...]OID{sqltype.Float32: Float4, sqltype.Blob: Bytea, sqltype.UUID: UUID, sqltype.WithZone: Timestamptz}

func (w *writer) float4(dst []byte, x float64) []byte {
	short, fits := sqltype.ToFloat32(x)
	if !fits {
		w.lose("digits beyond 32 bits were left out in", strconv.FormatFloat(x, 'g', -1, 64), "a cast to double precision keeps them")
	}
	if w.binary {
		return be.AppendUint32(dst, math.Float32bits(short))
	}
	if a := math.Abs(float64(short)); a != 0 && (a < 1e-4 || a >= 1e6) {
		return strconv.AppendFloat(dst, float64(short), 'e', -1, 32)
	}
	return strconv.AppendFloat(dst, float64(short), 'f', -1, 32)
}

func (w *writer) bytea(dst []byte, s string) []byte {
	if w.binary {
		return append(dst, s...)
	}
	return hex.AppendEncode(append(dst, `\x`...), bytesOf(s))
}

func (w *writer) uuid(dst []byte, s string) (_ []byte, ok bool) {
	if !w.binary && sqltype.IsUsualUUID(s) {
		return append(dst, s...), true
	}
	id, ok := sqltype.ParseUUID(s)
	switch {
	case !ok:
		return w.null(dst, s)
	case w.binary:
		return append(dst, id[:]...), true
	}
	return sqltype.AppendUUID(dst, id[:]), true
}
