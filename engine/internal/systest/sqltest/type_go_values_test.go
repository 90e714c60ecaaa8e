package sqltest

import (
	"context"
	"database/sql"
	"encoding/json"
	"fmt"
	"math/big"
	"math/rand/v2"
	"net/netip"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/driver"
	"github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/engine/remote"
)

// goRow has a T in each sort of place.
type goRow[T any] struct {
	ID      int
	Single  T
	Pointer *T
	List    []T
	ByName  map[string]T
	Part    struct {
		UnitPrice T
		Others    []*T `json:"more"`
	}
}

const goColumns = "id BIGINT, single $, pointer $, list $[], by_name MAP(TEXT, $), part STRUCT(more $[], unit_price $)"

var goColumnNames = []string{"id", "single", "pointer", "list", "by_name", "part"}

// goPair is a Go type T and an SQL type. Its functions take and return a []goRow[T].
type goPair struct {
	goType  reflect.Type
	sqlType string
	random  func(r *rand.Rand, n int) any
	collect func(*engine.Rows, error) (any, error)
	append  func(ctx context.Context, db engine.DB, rows any) (engine.Result, error)
	echo    string // a Go function that returns its arguments as a goRow[T]
}

// echoes counts these functions.
var echoes int

func pairs[T any](value func(*rand.Rand) T, sqlTypes ...string) (all []goPair) {
	p := goPair{goType: reflect.TypeFor[T]()}
	p.random = func(r *rand.Rand, n int) any {
		rows := make([]goRow[T], n)
		for i := range rows {
			row := goRow[T]{ID: i, Single: value(r), List: []T{}, ByName: map[string]T{}}
			row.Part.UnitPrice, row.Part.Others = value(r), []*T{nil, new(value(r))}
			for range i % 3 {
				row.Pointer, row.List, row.ByName[randomText(r)] = new(value(r)), append(row.List, value(r)), value(r)
			}
			rows[i] = row
		}
		return rows
	}
	p.collect = func(rows *engine.Rows, err error) (any, error) { return engine.Collect[goRow[T]](rows, err) }
	p.append = func(ctx context.Context, db engine.DB, rows any) (none engine.Result, _ error) {
		a, err := engine.NewAppender[goRow[T]](ctx, db, "t")
		if err != nil {
			return none, err
		}
		defer a.Abort()
		if err := a.Append(rows.([]goRow[T])...); err != nil {
			return none, err
		}
		return a.Commit(ctx)
	}
	echoes++
	p.echo = fmt.Sprint("echo_", echoes)
	engine.RegisterFunc(p.echo, func(row goRow[T]) (goRow[T], error) { return row, nil })
	engine.RegisterFunc(p.echo+"_single", func(arg struct{ X T }) (T, error) { return arg.X, nil })
	for _, p.sqlType = range sqlTypes {
		all = append(all, p)
	}
	return all
}

// spell returns a text that equal values have in common. All that stands for NULL is equal.
func spell(v reflect.Value) string {
	if !v.IsValid() {
		return "NULL"
	}
	if v.CanInterface() {
		switch x := v.Interface().(type) {
		case time.Time:
			return x.UTC().String()
		case birthday:
			return time.Time(x).UTC().String()
		case big.Int:
			return x.String()
		case big.Rat:
			return x.String()
		case netip.Addr, []byte, json.RawMessage:
			return fmt.Sprintf("%q", x)
		}
	}
	var parts []string
	switch v.Kind() {
	case reflect.Pointer, reflect.Interface:
		return spell(v.Elem())
	case reflect.Struct:
		if valid := v.FieldByName("Valid"); valid.IsValid() && !valid.Bool() {
			return "NULL"
		}
		for _, field := range v.Fields() {
			parts = append(parts, spell(field))
		}
	case reflect.Slice, reflect.Map:
		if v.IsNil() {
			return "NULL"
		}
		for key, value := range v.Seq2() {
			parts = append(parts, spell(key)+":"+spell(value))
		}
		slices.Sort(parts)
	default:
		return fmt.Sprintf("%#v", v)
	}
	return fmt.Sprint(parts)
}

// roundTrip sends the random rows of a pair through the table t of a database.
type roundTrip struct {
	*testing.T
	goPair
	db   engine.DB
	want reflect.Value
}

const selectAll = "SELECT * FROM t ORDER BY id"

func (t roundTrip) must(err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func (t roundTrip) exec(text string, args ...any) {
	t.Helper()
	if done, err := t.db.Exec(t.Context(), text, args...); err != nil || len(done.Warnings) > 0 {
		t.Fatalf("%s: error %v, warnings %q", text, err, done.Warnings)
	}
}

func (t roundTrip) newTable() {
	t.exec("CREATE OR REPLACE TABLE t (" + strings.ReplaceAll(goColumns, "$", t.sqlType) + ")")
}

// values returns the fields of each row.
func (t roundTrip) values() (rows [][]any) {
	for _, row := range t.want.Seq2() {
		var values []any
		for _, field := range row.Fields() {
			values = append(values, field.Interface())
		}
		rows = append(rows, values)
	}
	return rows
}

func (t roundTrip) compare(way string, got reflect.Value) {
	t.Helper()
	if got.Len() != t.want.Len() {
		t.Fatalf("%s: %d rows, want %d", way, got.Len(), t.want.Len())
	}
	for i := range got.Len() {
		for col, name := range goColumnNames {
			if got, want := spell(got.Index(i).Field(col)), spell(t.want.Index(i).Field(col)); got != want {
				t.Fatalf("%s: %s is %s, want %s", way, name, got, want)
			}
		}
	}
}

func (t roundTrip) check(way, query string) {
	t.Helper()
	got, err := t.collect(t.db.Query(t.Context(), query))
	if err != nil {
		t.Fatalf("%s: %v", way, err)
	}
	t.compare(way, reflect.ValueOf(got))
}

func (t roundTrip) insert() {
	t.newTable()
	statements := []string{
		"INSERT INTO t VALUES (?, ?, ?, ?, ?, ?)",
		"INSERT INTO t VALUES (? + 0, ?, ?, ?, ?, ?)",
		"INSERT INTO t SELECT ?, ?, ?, ?, ?, ?",
		"UPDATE t SET single = $2, pointer = $3, list = $4, by_name = $5, part = $6 WHERE id = $1",
	}
	for i, row := range t.values() {
		text := statements[(i+3)%len(statements)]
		if strings.HasPrefix(text, "UPDATE") {
			t.exec("INSERT INTO t (id) VALUES (?)", i)
		}
		t.exec(text, row...)
	}
	t.check("arguments", selectAll)
}

func (t roundTrip) write(way string, rows [][]any) {
	t.Helper()
	t.newTable()
	w, err := t.db.Append(t.Context(), "t")
	t.must(err)
	defer w.Abort()
	for _, row := range rows {
		t.must(w.Row(row...))
	}
	if err := w.Commit(t.Context()); err != nil || len(w.Warnings()) > 0 {
		t.Fatalf("%s: error %v, warnings %q", way, err, w.Warnings())
	}
	t.check(way, selectAll)
}

// find looks for the values of a row whose list is not empty.
func (t roundTrip) find(id int) {
	row := t.want.Index(id)
	single, list := row.Field(1), row.Field(3)
	singles := reflect.Append(reflect.Zero(list.Type()), single, single)
	conditions := map[string]reflect.Value{
		"single = ?": single, "single IN (?)": singles, "single = ANY (?)": singles, "? = pointer": row.Field(2),
		"list = ?": list, "LIST_CONTAINS(list, ?)": list.Index(0),
		"by_name = ?": row.Field(4), "part IS NOT DISTINCT FROM ?": row.Field(5),
	}
	for condition, arg := range conditions {
		if strings.Contains(spell(arg), "NULL") && !strings.Contains(condition, "DISTINCT") {
			continue
		}
		ids, err := engine.Collect[int](t.db.Query(t.Context(), "SELECT id FROM t WHERE "+condition, arg.Interface()))
		if !slices.Contains(ids, id) {
			t.Errorf("%s does not find %s: error %v", condition, spell(arg), err)
		}
	}
}

func (t roundTrip) scan() {
	rows, err := t.db.Query(t.Context(), selectAll)
	t.must(err)
	defer rows.Close()
	got := reflect.Zero(t.want.Type())
	for rows.Next() {
		row := reflect.New(got.Type().Elem()).Elem()
		var dest []any
		for _, field := range row.Fields() {
			dest = append(dest, field.Addr().Interface())
		}
		t.must(rows.Scan(dest...))
		got = reflect.Append(got, row)
	}
	t.compare("Scan", got)
}

// sqlValues returns the rows as database/sql has them.
func (t roundTrip) sqlValues() (all [][]any) {
	connector, err := driver.OpenConnector(t.db, "typed=true")
	t.must(err)
	db := sql.OpenDB(connector)
	defer db.Close()
	rows, err := db.Query(selectAll)
	t.must(err)
	defer rows.Close()
	for rows.Next() {
		row := make([]any, len(goColumnNames))
		t.must(rows.Scan(&row[0], &row[1], &row[2], &row[3], &row[4], &row[5]))
		all = append(all, row)
	}
	t.must(rows.Err())
	return all
}

// arrowValues returns the rows as Arrow has them, and the error and warnings.
func (t roundTrip) arrowValues() (all [][]any, losses []string) {
	rows, err := t.db.Query(t.Context(), selectAll)
	t.must(err)
	reader, err := rows.Arrow()
	t.must(err)
	defer reader.Release()
	for reader.Next() {
		for i := range int(reader.RecordBatch().NumRows()) {
			var row []any
			for _, a := range reader.RecordBatch().Columns() {
				row = append(row, t.arrowValue(a, i))
			}
			all = append(all, row)
		}
	}
	if err := reader.Err(); err != nil {
		return nil, []string{err.Error()}
	}
	return all, rows.Warnings()
}

func (t roundTrip) arrowValue(a arrow.Array, i int) any {
	if a.IsNull(i) {
		return nil
	}
	members, elements := map[string]any{}, []any{}
	switch a := a.(type) {
	case *array.Struct:
		for at, f := range a.DataType().(*arrow.StructType).Fields() {
			members[f.Name] = t.arrowValue(a.Field(at), i)
		}
		return members
	case *array.Map:
		for at, end := a.ValueOffsets(i); at < end; at++ {
			members[a.Keys().ValueStr(int(at))] = t.arrowValue(a.Items(), int(at))
		}
		return members
	case *array.List:
		for at, end := a.ValueOffsets(i); at < end; at++ {
			elements = append(elements, t.arrowValue(a.ListValues(), int(at)))
		}
		return elements
	case *array.Timestamp:
		return a.Value(i).ToTime(a.DataType().(*arrow.TimestampType).Unit)
	case *array.MonthDayNanoInterval:
		return time.Duration(a.Value(i).Days)*24*time.Hour + time.Duration(a.Value(i).Nanoseconds)
	case *array.Decimal128:
		n, _ := new(big.Rat).SetString(fmt.Sprint(a.Value(i).BigInt(), "e", -a.DataType().(*arrow.Decimal128Type).Scale))
		return n
	case *array.FixedSizeBinary:
		return [16]byte(a.Value(i))
	case *array.String:
		if t.sqlType == "JSON" {
			return json.RawMessage(a.Value(i))
		}
	}
	return a.GetOneForMarshal(i)
}

func (t roundTrip) appendRows() {
	t.newTable()
	if done, err := t.append(t.Context(), t.db, t.want.Interface()); err != nil || len(done.Warnings) > 0 {
		t.Fatalf("Appender: error %v, warnings %q", err, done.Warnings)
	}
	t.check("Appender", selectAll)
}

func (t roundTrip) callFunctions() {
	t.check("a function", "SELECT "+t.echo+"("+strings.Join(goColumnNames, ", ")+") AS r FROM t ORDER BY id")
	if t.goType.Kind() != reflect.Interface { // its result is JSON, of which an any gets the text
		const others = "pointer, list, by_name, part FROM t ORDER BY id"
		t.check("a function of one value", "SELECT id, "+t.echo+"_single(single) AS single, "+others)
	}
}

func (t roundTrip) run() {
	t.insert()
	t.find(2)
	t.scan()
	t.write("TableWriter", t.values())
	t.appendRows()
	t.find(1)
	t.callFunctions()
	// These have types of their own. They have lost nothing if they give the same table again.
	t.write("database/sql", t.sqlValues())
	rows, losses := t.arrowValues()
	hasNanos := regexp.MustCompile(`:\d\d\.\d{7}`).MatchString(spell(t.want))
	if len(losses) == 0 {
		t.write("Arrow", rows)
	} else if !hasNanos && t.sqlType != "HUGEINT" && t.sqlType != "UBIGINT" { // it has microseconds and int64
		t.Errorf("Arrow: %q", losses)
	}
}

// goPlaces open the databases.
var goPlaces = []struct {
	name string
	open func(*testing.T, engine.Options) engine.DB
}{
	{"embedded", func(t *testing.T, o engine.Options) engine.DB { return enginetest.OpenEngine(t, o) }},
	{"client", func(t *testing.T, o engine.Options) engine.DB {
		return enginetest.ServeTo(t, enginetest.OpenEngine(t, o), remote.ServeOptions{})
	}},
	{"nodes", func(t *testing.T, o engine.Options) engine.DB { return enginetest.OpenNodes(t, 3, 1, o)[0] }},
}

// goModes are the settings of the sessions.
var goModes = []struct{ name, settings string }{
	{"standard", "SET dialect = 'standard'"},
	{"strict", "SET strict = true"},
	{"duckdb", "SET dialect = 'duckdb'"},
	{"postgres", "SET dialect = 'postgres'; SET TIME ZONE 'America/Denver'"},
}

func TestRandomGoValuesComeBackEqual(t *testing.T) {
	for i := range len(goPlaces) * len(goModes) {
		place, mode := goPlaces[i/len(goModes)], goModes[i%len(goModes)]
		t.Run(place.name+"/"+mode.name, func(t *testing.T) {
			db := place.open(t, engine.Options{})
			setup := mode.settings + "; SET typed = true; CREATE TYPE mood AS ENUM ('sad', 'ok', 'happy')"
			for text := range strings.SplitSeq(setup, ";") {
				enginetest.RowsOf(t, db, text)
			}
			for k, p := range goPairs {
				if !enginetest.InShare(i+k, 48, 24) {
					continue
				}
				t.Run(fmt.Sprint(p.goType.Name(), " as ", p.sqlType), func(t *testing.T) {
					rows := p.random(enginetest.NewRand(uint64(1000*i+k)), 5)
					roundTrip{t, p, db, reflect.ValueOf(rows)}.run()
				})
			}
		})
	}
}

func TestWideArgumentsInValuesKeepTheirDigits(t *testing.T) {
	e := enginetest.OpenEngine(t, engine.Options{Dialect: "duckdb"})
	enginetest.RunAll(t, e, "CREATE TABLE t (u UBIGINT, h HUGEINT)")
	enginetest.RowsOf(t, e, "INSERT INTO t VALUES (?, ?)", uint64(1<<63+1), new(big.Int).Lsh(big.NewInt(1), 100))
	enginetest.Expect(t, e, "SELECT u::TEXT, h::TEXT FROM t => 9223372036854775809 1267650600228229401496703205376")
}
