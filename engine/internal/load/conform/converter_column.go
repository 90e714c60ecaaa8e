package conform

import (
	"cmp"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
	"github.com/eau2db/eau2/sor"
)

// NewColumnConverter returns the converter for a column of a Parquet or Arrow file, which has the type
// from. It returns nil if the conformer does all that is needed, or if there is no such cast.
func NewColumnConverter(bind BindCast, o *sor.Options, name string, from sqltype.Type, storage column.Type) *Converter {
	c := NewConverter(bind, o, name, storage)
	if c == nil {
		return nil
	}
	c.from = from
	if c.rule != nil && !c.hasTexts() { // the cast applies the zone
		c.rule.texts = nil
	}
	if !c.castsColumn() || c.bind() != nil {
		return nil
	}
	return c
}

// ResultType returns the type of the converted values. Texts may still need the conformer.
func (c *Converter) ResultType() sqltype.Type {
	if c.hasTexts() && !c.isParsed() {
		return textType
	}
	return c.to.Base()
}

func (c *Converter) castsColumn() bool {
	from, to := c.from, c.to
	_, err := plan.Assign(plan.NewColumn(0, "x", from), to)
	switch {
	case c.rule != nil && c.rule.Widens:
		return c.hasTexts()
	case err != nil:
		return true
	case to.Sub == sqltype.Blob: // a file without types has the bytes as strings
		return false
	case c.hasParts() && c.crossesZone():
		return true
	case c.hasTexts():
		return c.passes != nil || to.Seen().Of == column.Decimal
	case to.IsOnly(column.String):
		return from.IsInstant() || from.Depth() > 0 || c.passes != nil
	case from.Of.IsTime() && to.Of.IsTime():
		return !c.Into.Exists() && !c.keepsTexts() && !from.Is(to)
	}
	return c.checks() && (!from.Is(to.Seen()) || to.HasDomains())
}

// crossesZone reports whether nested local times may become instants, or the reverse.
func (c *Converter) crossesZone() bool {
	hasTimes := c.from.HasTimes() && c.to.HasTimes()
	mayCross := (c.from.HasInstants() || c.to.HasInstants()) && !c.from.Is(c.to.Base())
	return hasTimes && mayCross && !times.IsUTC(cmp.Or(c.Zone, "UTC"))
}

// CastVector returns the rows of v that need a cast, and its results.
func (c *Converter) CastVector(v *vector.Vec) (rows []int32, _ []readoptions.Converted) {
	screens := c.hasTexts() && !c.isParsed() && c.passes != nil
	for row := range v.Len() {
		if !v.IsNull(row) && !(screens && c.passes(v.Text(row))) {
			rows = append(rows, int32(row))
		}
	}
	if rows == nil {
		return nil, nil
	}
	var chosen vector.Vec
	chosen.Gather(v, rows)
	if c.hasTexts() {
		return rows, c.Convert(chosen.Strings())
	}
	results := c.castAll(&chosen)
	if c.rule != nil {
		results = c.admit(results, c.to.Base())
	}
	return rows, results
}
