package statement

import (
	"slices"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/engine/internal/pg/pgcatalog"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqltext"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/internal/tables/names"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

// columnsOf returns those of a table or view, as SHOW CREATE finds them.
func (d *dump) columnsOf(t *cluster.Table) (columns sqltype.Schema, err error) {
	_, err = d.planner.tables.files.Describe(func() error {
		_, n, err := d.scan(syntax.Ref{Name: names.Absolute(t.Name()), Pos: -1})
		if err == nil {
			columns = declaredSchema(t, n)
		}
		return err
	})
	return columns, err
}

// addTable adds a table with its rows. CHECKs follow the rows, which might not pass them again.
// Defaults of other dialects or rules get statements of their own, so that they keep their meaning.
func (d *dump) addTable(t *cluster.Table) error {
	columns, err := d.columnsOf(t)
	if err != nil {
		return err
	}
	stored, name := t.Schema(), dumpedName(t.Name())
	shown, inline := catalog.Shown(stored), catalog.Shown(stored)
	mode, alter := scriptMode{d.own.dialect, stored.Strict}, "ALTER TABLE "+name
	rowMode := mode
	mode.dialect, columns = keepRounding(mode.dialect, columns)
	defaultModes := make([]scriptMode, len(stored.Columns))
	for i, c := range stored.Columns {
		_, marker := sqltext.CutMarker(c.Default)
		defaultModes[i] = modeIn(marker.Dialect, stored.Strict)
		if defaultModes[i] != mode || versionOf(c.Default) != "" {
			inline.Columns[i].Default = ""
		}
	}
	inline.Checks, inline.ForeignKeys = nil, nil
	d.add(mode, "CREATE TABLE "+name+" "+definitionText(mode.dialect, columns, inline, d.spellings(t)))
	if !stored.Strict && slices.ContainsFunc(columns.Kinds, sqltype.Kind.HasEnums) {
		Warn(d.ctx, "the dump makes "+t.Name()+" a strict table, because it has an enum; "+
			"it then refuses values that do not fit their types. BACKUP keeps it as it is")
	}
	d.addRows(t, columns, rowMode)
	if t.LoadedFiles().Len() > 0 {
		Warn(d.ctx, "the dump lacks the record of the files that "+t.Name()+" has loaded once; BACKUP keeps it")
	}
	for i, c := range shown.Columns {
		if c.Default != inline.Columns[i].Default {
			text := " SET DEFAULT " + c.Default + versionOf(stored.Columns[i].Default)
			d.add(defaultModes[i], alter+" ALTER COLUMN "+dumpedName(c.Name)+text)
		}
	}
	for i, c := range shown.Checks {
		text := " CHECK (" + c.Condition + ")" + sqltext.Dumped + versionOf(stored.Checks[i].Condition)
		d.add(modeIn(c.Dialect, true), alter+" ADD CONSTRAINT "+dumpedName(c.Name)+text)
	}
	for _, k := range shown.ForeignKeys {
		key := dumpedName(k.Name) + " " + pgcatalog.ForeignKeyText(k, dumpedName(k.Table), dumpedName)
		if len(stored.Checks)+len(stored.Indexes) > 0 {
			key += sqltext.Dumped
		}
		d.links = append(d.links, link{alter + " ADD CONSTRAINT " + key, "the foreign key " + k.Name, k.Table})
	}
	d.addIndexesAndComments(t)
	return nil
}

// keepRounding returns the dialect and the types that declare columns so that the same ones round
// to 32 bits. A REAL does that if it is declared in the dialect duckdb.
func keepRounding(d syntax.Dialect, columns sqltype.Schema) (_ syntax.Dialect, declared sqltype.Schema) {
	rounds := func(t sqltype.Type) bool { return t.Sub == sqltype.Float32 && t.Domain == sqltype.Real }
	for i, c := range columns.Columns {
		if columns.Type(i).HasScalar(rounds) {
			d = syntax.DuckDB
		}
		declared.Add(c.Name, widenReals(columns.Type(i)))
	}
	if d != syntax.DuckDB {
		return d, columns
	}
	return d, declared
}

// widenReals returns t with DOUBLE for each REAL that does not round.
func widenReals(t sqltype.Type) sqltype.Type {
	isWide := func(t sqltype.Type) bool { return t.Domain == sqltype.Real && t.Sub != sqltype.Float32 }
	switch {
	case !t.HasScalar(isWide):
		return t
	case t.IsList():
		return sqltype.ListOf(widenReals(t.Elem()))
	case t.IsMap():
		return sqltype.MapOf(widenReals(t.KeyType()), widenReals(t.Elem()))
	case t.IsStruct():
		members := t.Members()
		for i, m := range members {
			members[i].Type = widenReals(m.Type)
		}
		return sqltype.StructOf(members...)
	}
	return sqltype.Type{Storage: t.Storage}
}

// addRows adds the beginning of an INSERT, and the query for its rows.
func (d *dump) addRows(t *cluster.Table, columns sqltype.Schema, mode scriptMode) {
	text := "INSERT INTO "
	// Only the standard dialect keeps the spelling of times, applies no zone to them, and takes all
	// that a load leaves among them: n/a, nanoseconds.
	if slices.ContainsFunc(columns.Kinds, sqltype.Kind.HasSpelledValues) {
		mode.dialect, text = syntax.Standard, dumpedInsert+" INTO "
	}
	text += dumpedName(t.Name())
	if schema := t.Schema(); slices.ContainsFunc(schema.Columns, isIdentity) || catalog.IsMaterialized(&schema) {
		text += " OVERRIDING SYSTEM VALUE"
	}
	d.add(mode, text+" VALUES")
	step := d.script[len(d.script)-1]
	step[1] = "SELECT " + selectList(columns) + " FROM " + names.Quote(names.Absolute(t.Name()), sqltext.QuoteName)
	var asWritten []string
	for col, k := range columns.Kinds {
		if k.Of.IsTime() {
			asWritten = append(asWritten, strconv.Itoa(col+1))
		}
		if k.Of.IsTime() && !k.Order.Known() && ordersIn(t, col)&^times.ShortYears != 0 {
			Warn(d.ctx, "a replay may find an order of day and month in "+t.Name()+"."+columns.Columns[col].Name+
				", and then reads dates that are invalid now; BACKUP keeps them as they are")
		}
	}
	step[2] = strings.Join(asWritten, " ")
}

// dumpedInsert begins an INSERT whose times and amounts are spelled as their columns read them, so
// that they need no conversion.
const dumpedInsert = "INSERT" + sqltext.Dumped

// selectList returns the one for the rows of a table. A result lacks the scale of each DECFLOAT,
// and a client respells amounts and intervals, so these become texts.
func selectList(columns sqltype.Schema) string {
	list, hasTexts := make([]string, len(columns.Columns)), false
	for i, c := range columns.Columns {
		name := sqltext.QuoteName(c.Name)
		switch k := columns.Kinds.At(i); {
		case k.AnyScale:
			list[i] = "CASE WHEN " + name + " IS NOT NULL THEN TO_JSON(" + name + ") END"
		case k.Of == column.Amount, k.Of == column.Interval:
			list[i] = name + " || ''"
		default:
			list[i] = name
		}
		hasTexts = hasTexts || list[i] != name
	}
	if !hasTexts {
		return "*"
	}
	return strings.Join(list, ", ")
}

// spellings returns, by column, those that a copy of t must declare to read its texts alike.
func (d *dump) spellings(t *cluster.Table) map[int]string {
	all := map[int]string{}
	for col, k := range t.Kinds() {
		if !k.Of.IsTime() || k.Order.Known() && !d.showsOrder(t, col) {
			all[col] = k.Type().Spelling()
		}
	}
	return all
}

// showsOrder reports whether the first INSERT would give a column of times the order of day and
// month that it has in t, and no later one another. It leaves errors to the query for the rows.
func (d *dump) showsOrder(t *cluster.Table, col int) bool {
	order := t.Kinds().At(col).Order
	if ordersIn(t, col)|order != order {
		return false
	}
	var shown times.Order
	rows := 0
	for chunk := 0; chunk < t.Chunks() && rows < sqltext.FirstInsertRows; chunk++ {
		a, err := t.Column(task.Once(d.ctx), chunk, col)
		if err != nil {
			return false
		}
		a = a.Texts()
		for row := range min(a.N, sqltext.FirstInsertRows-rows) {
			if own := times.OrdersOf(a.Value(row).Str); own.Known() {
				shown |= own
			}
			rows++
		}
	}
	return shown == order
}

// ordersIn returns the orders of day and month that the rows of a column show, also deleted ones.
func ordersIn(t *cluster.Table, col int) (orders times.Order) {
	for chunk := range t.Chunks() {
		if n := t.ChunkStats(chunk, col).Times; n != nil {
			orders |= n.Orders
		}
	}
	return orders
}

// addView adds a view, which may be materialized.
func (d *dump) addView(t *cluster.Table) (err error) {
	var found pathBinding
	if t.View() != "" {
		found, err = d.findPath("public, %s", func() error { // its own names without a schema mean public
			_, err := d.columnsOf(t)
			return err
		})
		if err != nil {
			d.leaveOut("view "+t.Name(), err)
			return nil
		}
	}
	stored := d.catalog().Query(t.Name())
	mode, query := d.storedSQL(stored)
	if t.View() != "" {
		err = d.addInPath(found, mode, "CREATE VIEW "+dumpedName(t.Name())+" AS "+query+versionOf(stored))
	} else {
		mode.strict = mode.strict || len(t.Schema().Keys) > 0
		d.inZoneOf(stored, mode, func() { err = d.addMaterialized(t, mode, query, versionOf(stored)) })
	}
	d.addIndexesAndComments(t)
	return err
}

// addMaterialized adds a materialized view with its rows, which its sources may no longer yield.
func (d *dump) addMaterialized(t *cluster.Table, mode scriptMode, query, version string) error {
	schema := t.Schema()
	if schema.Materialized.Unpopulated || !d.fitsQuery(schema) {
		if !schema.Materialized.Unpopulated {
			Warn(d.ctx, "the rows of "+t.Name()+" are left out and will be computed anew: they may not fit its query")
		}
		d.add(mode, materializedText(t.Name(), query, schema)+version)
		return nil
	}
	columns, err := d.columnsOf(t)
	if err != nil {
		return err
	}
	schema.Materialized.Unpopulated = true
	d.add(mode, materializedText(t.Name(), query, schema)+version)
	d.add(mode, "REFRESH MATERIALIZED VIEW "+dumpedName(t.Name())+" WHERE FALSE")
	d.addRows(t, columns, scriptMode{d.own.dialect, schema.Strict})
	return nil
}

// fitsQuery reports whether the query of a materialized view is known to have its columns still.
func (d *dump) fitsQuery(schema cluster.Schema) bool {
	q, err := queryOfMaterialized(schema)
	if err != nil {
		return false
	}
	pl := d.planner
	defer func(m mode, strict bool) { pl.mode, pl.strict = m, strict }(pl.mode, pl.strict)
	pl.strict = schema.Strict
	columns, err := d.columnsForTable(q)
	return err == nil && fitsColumns(columns, schema.Columns)
}

func (d *dump) addIndexesAndComments(t *cluster.Table) {
	for i, x := range catalog.Shown(t.Schema()).Indexes {
		mode, key := modeIn(x.Dialect, true), t.Schema().Indexes[i].Keys[0]
		text := pgcatalog.IndexText(x, dumpedName(x.Name), dumpedName(t.Name()))
		if x.Unique {
			text += sqltext.Dumped
		}
		d.inZoneOf(key, mode, func() { d.add(mode, text+versionOf(key)) })
	}
	for _, comment := range commentStatements(t) {
		d.add(scriptMode{d.own.dialect, true}, comment)
	}
}
