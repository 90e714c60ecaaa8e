package webui

import (
	"encoding/hex"

	"github.com/eau2db/eau2/cmd/eau2sh/internal/display"
	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// hexPrefix begins the text of a BLOB.
const hexPrefix = `\x`

// shownRows has the types and values of a result as the page shows them: a BLOB is in hex.
type shownRows struct{ *engine.Rows }

func (r shownRows) LogicalType(i int) string { return display.TypeName(r.Rows, i) }

func (r shownRows) Value(i int) engine.Value {
	v := r.Rows.Value(i)
	if v.Valid && sqltype.TypeOfColumn(r.Rows, i).Sub == sqltype.Blob {
		shown := v.Str[:min(len(v.Str), maxCellSize)] // the rest would be cut anyway
		v.Str = hexPrefix + hex.EncodeToString([]byte(shown))
	}
	return v
}
