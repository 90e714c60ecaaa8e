package compare

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
)

// load is a generated table, and a statement that loads files into it. At most one thing in these
// is awkward, a text or a layout, so a finding needs no reduction.
type load struct {
	number    int
	dialect   string
	zone      string
	isStrict  bool
	isNotNull bool // all columns are
	columns   []loadColumn

	way    way
	list   string // the list of columns in the statement, or ""
	option string // or ""
	onNode bool   // the server opens the files; otherwise the client sends them

	format       string
	files        []*file
	isCompressed bool

	layout string // the name of one, or ""
	typ    string // without a layout, the type of the column v
	text   string // and its awkward value, unless the load is large
	stored string // and its type in Parquet
}

type loadColumn struct {
	name string
	valueType
}

// way is a kind of statement.
type way string

const (
	byCopy   way = "COPY"
	byLoad   way = "LOAD"
	byInsert way = "INSERT"
	byCreate way = "LOAD-new" // the statement declares the columns of a new table
)

const (
	smallRows  = 5
	largeEvery = 125 // each load whose number is a multiple of this is large
)

func isLarge(number int) bool { return number%largeEvery == 0 }

// generateLoad returns the load with a number. largeRows are its rows if it is large.
func generateLoad(seed uint64, number, largeRows int) *load {
	g := &generator{Rand: rand.New(rand.NewPCG(seed, uint64(number)))}
	l := &load{
		number: number, dialect: pick(g, "duckdb", "postgres", "standard"),
		zone: pick(g, "UTC", "UTC", "America/New_York", "Asia/Kolkata"), isStrict: g.chance(60), isNotNull: g.chance(10),
		way:    pick(g, byCopy, byCopy, byLoad, byInsert, byInsert, byCreate),
		format: pick(g, "csv", "csv", "json", "json", "sor", "parquet"), onNode: g.chance(50),
	}
	switch typ := pick(g, valueTypes...); {
	case isLarge(number):
		l.addValues(typ, largeRows)
		if l.format == "parquet" {
			l.storeAs(typ.sql)
		}
		return l
	case g.chance(25):
		l.addLayout(g)
	default:
		l.addValues(typ, smallRows)
		l.addAwkwardText(g, typ)
	}
	if g.chance(30) {
		l.option = g.loadOption(l)
	}
	return l
}

// addFile adds a file with usual values.
func (l *load) addFile(rows int) *file {
	f := &file{}
	for _, c := range l.columns {
		f.names, f.types = append(f.names, c.name), append(f.types, c.sql)
	}
	for row := range rows {
		cells := []string{fmt.Sprint(100 + len(l.files)*rows + row)}
		for col, c := range l.columns[1:] {
			cells = append(cells, c.usual(row+7*col))
		}
		f.rows = append(f.rows, cells)
	}
	l.files = append(l.files, f)
	return f
}

func (l *load) addValues(typ valueType, rows int) {
	l.typ, l.columns = typ.sql, []loadColumn{{"id", integerType}, {"v", typ}}
	l.addFile(rows)
}

func (l *load) storeAs(typ string) { l.stored, l.files[0].types[1] = typ, typ }

func (l *load) addAwkwardText(g *generator, typ valueType) {
	f := l.files[0]
	l.text = pick(g, typ.awkward...)
	if g.chance(15) {
		l.text = pick(g, awkwardAnywhere...)
	}
	f.rows[2][1], f.quotesAll = l.text, g.chance(15)
	if l.format == "parquet" {
		l.storeAs(pick(g, slices.Concat(typ.stored, []string{typ.sql, "TEXT", "TEXT"})...))
	}
}

// addLayout adds one file or two. Most layouts change only the last.
func (l *load) addLayout(g *generator) {
	l.columns = slices.Clone(layoutColumns)
	last := l.addFile(smallRows)
	if g.chance(35) {
		last, l.onNode = l.addFile(smallRows), true
	}
	y := pick(g, slices.DeleteFunc(slices.Clone(layouts), func(y layout) bool { return !y.fits(l.format) })...)
	l.layout = y.name
	y.apply(l, last)
	if l.list != "" && l.way == byCreate {
		l.way = byLoad
	}
}

func (g *generator) loadOption(l *load) string {
	var options []string
	if l.format != "parquet" || l.way != byInsert {
		options = []string{"on_mismatch = 'null'", "on_mismatch = 'skip'", "on_mismatch = 'fail'", "ignore_errors = true"}
	}
	if l.layout != "" && l.format != "parquet" {
		options = []string{"on_error = 'fail'", "strict_mode = true", "null_padding = true", "ignore_errors = true"}
	}
	if l.layout != "" && (l.way == byCopy || l.way == byLoad) {
		options = append(options, "by_name = true", "once = true")
	}
	if options == nil {
		return ""
	}
	return pick(g, options...)
}

func (l *load) fileName(number string) string {
	if l.isCompressed {
		return "f" + number + "." + l.format + ".gz"
	}
	return "f" + number + "." + l.format
}

// query returns the load of files in a folder. Its views are the statements that make the table.
func (l *load) query(dir string) query {
	var columns, options []string
	for _, c := range l.columns {
		columns = append(columns, c.name+" "+c.sql)
		if l.isNotNull && l.way != byCreate {
			columns[len(columns)-1] += " NOT NULL"
		}
	}
	declared := "(" + strings.Join(columns, ", ") + ")"
	q := query{dialect: l.dialect, views: []string{
		fmt.Sprint("SET strict = ", l.isStrict), "SET constraints = true", "SET TIME ZONE '" + l.zone + "'",
		"DROP TABLE IF EXISTS t",
	}}
	if l.way != byCreate {
		q.views = append(q.views, "CREATE TABLE t "+declared)
	}
	path := "'" + filepath.Join(dir, l.fileName("1")) + "'"
	if len(l.files) > 1 {
		path = "'" + filepath.Join(dir, l.fileName("*")) + "'"
	}
	if l.option != "" {
		options = append(options, l.option)
	}
	if l.onNode {
		options = append(options, "from_node = true")
	}
	with := func(first string) string { return "(" + strings.Join(append([]string{first}, options...), ", ") + ")" }
	switch table := strings.TrimSpace("t " + l.list); {
	case l.way == byLoad:
		q.sql = "LOAD " + path + " INTO " + table + " WITH " + with("append")
	case l.way == byCreate:
		q.sql = "LOAD " + path + " INTO t " + declared + " WITH " + with(fmt.Sprint("strict = ", l.isStrict))
	case l.way == byCopy && options == nil:
		q.sql = "COPY " + table + " FROM " + path
	case l.way == byCopy:
		q.sql = "COPY " + table + " FROM " + path + " (" + strings.Join(options, ", ") + ")"
	case options == nil:
		q.sql = "INSERT INTO " + table + " SELECT * FROM " + path
	default:
		q.sql = "INSERT INTO " + table + " SELECT * FROM read_" + l.format + with(path)
	}
	return q
}

// subject says what is awkward about the load.
func (l *load) subject() string {
	switch {
	case l.layout != "":
		return l.layout
	case isLarge(l.number):
		return "many usual values of " + l.typ
	case l.text == null:
		return l.typ + " NULL"
	}
	return fmt.Sprintf("%s %q", l.typ, l.text)
}

// traits returns the other choices of the load, each at a fixed position.
func (l *load) traits() []string {
	either := func(is bool, yes, no string) string {
		if is {
			return yes
		}
		return no
	}
	format := l.format + either(l.files[0].quotesAll && l.format != "parquet", "-quoted", "")
	if l.stored != "" {
		format += "(" + l.stored + ")"
	}
	return []string{
		l.dialect, either(l.isStrict, "strict", "lenient") + either(l.isNotNull, "-not-null", ""), string(l.way),
		format + either(len(l.files) > 1, "*2", ""), cmp.Or(strings.ReplaceAll(l.option, " ", ""), "no-option"), l.zone,
	}
}

// String returns the statements and the first lines of the files.
func (l *load) String() string {
	const most = 1000
	all := l.query("").String()
	for i, f := range l.files {
		text := f.text(l.format)
		all += fmt.Sprintf("\n-- %s\n%s", l.fileName(fmt.Sprint(i+1)), text[:min(len(text), most)])
	}
	return all
}
