package load

import (
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/readoptions"
	"github.com/eau2db/eau2/internal/sqltype"
)

// TextCast casts a text that a decoder has rejected to the type of its column, as for the field of
// a file. It is for one goroutine.
type TextCast func(text string) readoptions.Converted

// NewTextCast returns the cast to the type of a column in a dialect and a zone, or nil if that
// would only pass the text on. Its instants are in UTC.
func NewTextCast(bind BindCast, dialect, zone string, to sqltype.Type) TextCast {
	casts := readoptions.Casts{Dialect: dialect, Zone: zone, Into: readoptions.NewTable, HasPolicy: true}
	c := &converter{Casts: casts, bindCast: bind, from: textType, to: to}
	if !c.castsFields() {
		return nil
	}
	return func(text string) readoptions.Converted {
		return c.castAll(&vector.Vec{Type: column.String, Str: []string{text}})[0]
	}
}
