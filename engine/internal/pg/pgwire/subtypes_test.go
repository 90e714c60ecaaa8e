package pgwire_test

import (
	"bytes"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"
)

func TestClientsGetByteaUUIDAndTimestamptz(t *testing.T) {
	c := newNode(t).connect(t, "", "CREATE TABLE t (b bytea, u uuid, z timestamptz)")
	row := []any{[]byte{0, 0xff, '\\'}, [16]byte{15: 0xab}, time.Date(2024, 1, 1, 10, 0, 0, 0, time.FixedZone("", 7200))}
	_, err := c.Exec(t.Context(), "INSERT INTO t VALUES ($1, $2, $3)", row...)
	must(t, err)
	_, err = c.CopyFrom(t.Context(), pgx.Identifier{"t"}, []string{"b", "u", "z"}, pgx.CopyFromRows([][]any{row}))
	must(t, err)
	const line = "\\\\x00ff5c\t00000000-0000-0000-0000-0000000000ab\t2024-01-01 08:00:00+00\n"
	_, err = c.PgConn().CopyFrom(t.Context(), strings.NewReader(strings.Replace(line, "ab", "AB", 1)), "COPY t FROM STDIN")
	must(t, err)

	var out strings.Builder
	_, err = c.PgConn().CopyTo(t.Context(), &out, "COPY t TO STDOUT")
	must(t, err)
	if want := strings.Repeat(line, 3); out.String() != want {
		t.Errorf("got %q, want %q", out.String(), want)
	}
	for _, format := range []int16{pgx.TextFormatCode, pgx.BinaryFormatCode} {
		rows, err := c.Query(t.Context(), "SELECT * FROM t WHERE b = $1 AND u = $2 AND z = $3", append([]any{pgx.QueryResultFormats{format}}, row...)...)
		must(t, err)
		n := 0
		for ; rows.Next(); n++ {
			got, err := rows.Values()
			must(t, err)
			if !bytes.Equal(got[0].([]byte), row[0].([]byte)) || got[1] != row[1] || !got[2].(time.Time).Equal(row[2].(time.Time)) {
				t.Errorf("format %d: got %v, want %v", format, got, row)
			}
		}
		must(t, rows.Err())
		var oids []uint32
		for _, f := range rows.FieldDescriptions() {
			oids = append(oids, f.DataTypeOID)
		}
		if n != 3 || !slices.Equal(oids, []uint32{pgtype.ByteaOID, pgtype.UUIDOID, pgtype.TimestamptzOID}) {
			t.Errorf("format %d: %d rows of the types %v", format, n, oids)
		}
	}
}
