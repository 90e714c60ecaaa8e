package pgwire

import (
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/load/conform"
	"github.com/eau2db/eau2/engine/internal/pg/pgtype"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// excessRule returns the rule that removes what a pgtype.Decoder with KeepsExcess has kept in a
// value of the type t. The decoder has applied the zone.
func excessRule(name string, t sqltype.Type) *conform.Rule {
	zone := conform.Zone{Name: syntax.Utc, Style: syntax.Postgres.Rules().TimeStyle}
	return conform.NewRule(conform.Column{Name: name, Type: t, Zone: zone})
}

var textType = sqltype.Type{Storage: column.String}

// decodeParameter returns the value of a parameter with a name, and counts what that loses.
func decodeParameter(
	oid pgtype.OID, binary bool, data []byte, name, zone string, losses *loss.Tally,
) (column.Value, error) {
	d := pgtype.NewDecoder(oid, binary, name, losses).InZone(zone)
	d.KeepsExcess = true
	v, kind, err := d.Decode(data)
	if err != nil || !d.HasExcess {
		return v, err
	}
	return excessRule(name, kind.Type()).AdmitValue(v, textType, losses)
}
