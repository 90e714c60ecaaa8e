package govalue

import (
	"bytes"
	"encoding/json"
	"math/big"
	"net"
	"slices"
	"testing"
	"time"

	"github.com/eau2db/eau2/internal/types/sqltype"
)

func FuzzDatumsOfMessages(f *testing.F) {
	for _, value := range []any{
		tree{"a", []tree{{Label: "\xff"}, {}}}, map[time.Duration]float32{1: 0.1}, time.Unix(1, 2),
		[]any{[16]byte{1}, nil, true, big.NewRat(1, 4), json.RawMessage("{}"), net.IPv6loopback},
	} {
		a, err := ArgumentOf(value)
		if err != nil {
			f.Fatal(err)
		}
		b := a.Datum.Encode()
		if d, err := DecodeDatum(b); err != nil || !bytes.Equal(d.Encode(), b) {
			f.Errorf("%v does not come back: error %v", value, err)
		}
		for i := range b {
			f.Add(b[:i])
			f.Add(slices.Concat(b[:i], []byte{b[i] + 1}, b[i+1:]))
		}
	}
	record := sqltype.StructOf(sqltype.Member{Name: "label", Type: sqltype.Blob.Type()})
	targets := []sqltype.Type{
		sqltype.AnyJSON, sqltype.Date.Type(), record, sqltype.ListOf(sqltype.Numeric), sqltype.MapOf(textType, record),
	}
	f.Fuzz(func(_ *testing.T, b []byte) {
		d, _ := DecodeDatum(b)
		for _, to := range targets {
			Argument{Datum: d}.As(to, "", func(string) {}) // it must not panic
		}
	})
}
