package function

import (
	"github.com/eau2db/eau2/engine/internal/pg/pgtype"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// The functions that convert text to the subtypes of STRING.
var (
	// ToUUID returns the usual text of a UUID, and NULL for other text.
	ToUUID = &Func{Name: "CAST AS UUID", Class: "kind", Usage: "CAST AS UUID(s, kind)",
		strictError: notAUUID, Overloads: allSafe(try1(func(s string) (string, error) {
			if usual, ok := sqltype.UsualUUID(s); ok {
				return usual, nil
			}
			return "", errNull
		}))}
	// StoredUUID is ToUUID for a column, which keeps other text.
	StoredUUID = withKind("STORED UUID", fn1(func(s string) string {
		usual, _ := sqltype.UsualUUID(s)
		return usual
	}))
	// ToBytea returns the bytes for a text of PostgreSQL's type bytea.
	ToBytea = strict("BYTEA", try1(func(s string) (string, error) {
		v, _, err := pgtype.Decode(pgtype.Bytea, false, []byte(s), "", nil)
		return v.Str, err
	}))
)
