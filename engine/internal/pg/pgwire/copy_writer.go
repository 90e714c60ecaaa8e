package pgwire

import (
	"encoding/binary"
	"math"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/pg/pgtype"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// copyWriter makes the CopyData messages of a COPY TO. They are divided as PostgreSQL divides them,
// which some clients count on.
type copyWriter struct {
	*syntax.CopyStream
	*pgtype.Encoder
	quoted  []bool    // the columns of FORCE_QUOTE
	plain   []bool    // the columns in which no value needs an escape or quotes
	special [256]bool // the bytes that need an escape or quotes
	first   string    // what the next message begins with
	scratch []byte
}

func newCopyWriter(st *syntax.CopyStream, s sqltype.Schema) (w *copyWriter, err error) {
	w = &copyWriter{CopyStream: st, Encoder: pgtype.NewEncoder(s, []bool{st.Binary})}
	special := escapedBytes + `\`
	if st.CSV {
		special = "\r\n" + string(st.Quote)
	} else if st.Binary {
		w.first = copySignature + strings.Repeat("\x00", 8)
	}
	for _, c := range append([]byte(special), st.Delimiter) {
		w.special[c] = true
	}
	w.quoted, err = forced(st.ForceQuote, s)
	usual := strings.IndexByte(",\t;|", st.Delimiter) >= 0 && st.Quote == '"' && (st.Null == "" || !st.CSV)
	for i, f := range s.Columns {
		oid, _ := pgtype.Of(s.Type(i))
		w.plain = append(w.plain, usual && !w.quoted[i] &&
			(f.Type != column.String || oid == pgtype.Date || oid == pgtype.Timestamp || oid == pgtype.Timestamptz || oid == pgtype.UUID))
	}
	return w, err
}

// begin begins a message, and end completes the one that begins at dst[at].
func (w *copyWriter) begin(dst []byte) []byte {
	dst, w.first = append(append(dst, 'd', 0, 0, 0, 0), w.first...), ""
	return dst
}

func (w *copyWriter) end(dst []byte, at int) []byte {
	if !w.Binary {
		dst[len(dst)-1] = '\n' // the newline replaces the last delimiter
	}
	binary.BigEndian.PutUint32(dst[at+1:], uint32(len(dst)-at-1))
	return dst
}

func (w *copyWriter) appendHeader(dst []byte, columns []column.Field) []byte {
	if !w.Header {
		return dst
	}
	at := len(dst)
	dst = w.begin(dst)
	for _, f := range columns {
		dst = append(w.escape(append(dst, clean(f.Name)...), len(dst), false), w.Delimiter)
	}
	return w.end(dst, at)
}

func (w *copyWriter) appendTrailer(dst []byte) []byte {
	if !w.Binary {
		return dst
	}
	return w.end(append(w.begin(dst), 0xff, 0xff), len(dst))
}

func (w *copyWriter) appendRow(dst []byte, b *vector.Batch, row int) (_ []byte, err error) {
	at := len(dst)
	dst = w.begin(dst)
	if w.Binary {
		dst = w.AppendTuple(dst, b, row)
	}
	for col := 0; col < len(w.quoted) && !w.Binary; col++ {
		if text, ok := w.AppendValue(dst, b, col, row); ok && w.plain[col] {
			dst = append(text, w.Delimiter)
		} else if ok {
			dst = append(w.escape(text, len(dst), w.quoted[col]), w.Delimiter)
		} else {
			dst = append(append(dst, w.Null...), w.Delimiter)
		}
	}
	if len(dst)-at > math.MaxInt32 {
		return dst[:at], errorf(sqlstate.ProgramLimitExceeded,
			"a row is too long for PostgreSQL's protocol: the limit is 2 GiB")
	}
	return w.end(dst, at), nil
}

// escape gives the value in dst[at:] the escapes or quotes that it needs.
func (w *copyWriter) escape(dst []byte, at int, needs bool) []byte {
	value := dst[at:]
	for i := 0; i < len(value) && !needs; i++ {
		needs = w.special[value[i]]
	}
	if !needs && !(w.CSV && (string(value) == w.Null || len(w.quoted) == 1 && string(value) == `\.`)) {
		return dst
	}
	w.scratch, dst = append(w.scratch[:0], value...), dst[:at]
	if w.CSV {
		dst = append(dst, w.Quote)
	}
	for _, c := range w.scratch {
		if w.CSV && (c == w.Quote || c == w.Escape) {
			dst = append(dst, w.Escape)
		} else if !w.CSV && w.special[c] {
			if k := strings.IndexByte(escapedBytes, c); k >= 0 {
				c = escapeLetters[k]
			}
			dst = append(dst, '\\')
		}
		dst = append(dst, c)
	}
	if w.CSV {
		dst = append(dst, w.Quote)
	}
	return dst
}
