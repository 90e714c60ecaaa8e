package compare

import (
	"fmt"
	"time"
)

// domain is a set of values that columns share.
type domain struct {
	typ     string // the type in SQL
	size    int
	literal func(i int) string // returns one of the values, for i below size
	isKey   bool               // tables are joined on it
}

const integer, text, date = "INTEGER", "VARCHAR", "DATE"

func integers(first, size int) *domain {
	return &domain{typ: integer, size: size, literal: func(i int) string { return fmt.Sprint(first + i) }}
}

func texts(prefix string, first, size int) *domain {
	return &domain{typ: text, size: size, literal: func(i int) string { return fmt.Sprintf("'%s%d'", prefix, first+i) }}
}

func labels(name string, size int) *domain { return texts(name+" ", 0, size) }

func key(d *domain) *domain {
	d.isKey = true
	return d
}

// The domains of testdata/tables.sql. A key that some table stores as text has two.
var (
	regionID, regionCode = key(integers(0, 12)), key(texts("R", 0, 12))
	brandID, brandName   = key(integers(0, 60)), key(labels("brand", 60))
	promoID              = key(integers(0, 20))
	fieldID              = key(integers(0, 20))
	zip, zipText         = key(integers(1000, 100)), key(texts("", 1000, 100))
	storeID, storeCode   = key(integers(0, 500)), key(texts("S", 0, 500))
	customerID, login    = key(integers(0, 3000)), key(texts("user", 0, 3000))
	productID, itemText  = key(integers(0, 2000)), key(texts("", 0, 2000))

	// The domains of conditions other than equalities.
	quantity, low, high = integers(0, 100), integers(0, 9), integers(9, 9)
	path, pattern       = texts("/sec1/item", 0, 2000), texts("/sec", 0, 200)
	currency            = labels("currency", 4)
	day                 = &domain{typ: date, size: 400, literal: func(i int) string {
		return time.Date(2024, 1, 1+i, 0, 0, 0, 0, time.UTC).Format("DATE '2006-01-02'")
	}}
)

// column is an expression on one row of a table, in which @ stands for the alias of the table.
type column struct {
	sql string
	*domain
	isUnique bool
}

func plain(sql string, d *domain) column  { return column{sql, d, false} }
func unique(sql string, d *domain) column { return column{sql, d, true} }

// table is what can stand after FROM. Its first column identifies its rows.
type table struct {
	from    string // with @ for the alias
	rows    int    // at full size
	weight  int    // how often the generator chooses it
	columns []column
}

var (
	sale = table{"sale @", 300_000, 8, []column{
		unique("@.id", integers(0, 300_000)), plain("@.store", storeID), plain("@.product", productID),
		plain("@.customer", customerID), plain("@.promo", promoID), plain("@.amount", quantity),
		plain("@.currency", currency), plain("@.day", day),
	}}
	visit = table{"visit @", 30_000, 4, []column{
		unique("@.id", integers(0, 30_000)), plain("@.customer", customerID), plain("upper(@.store)", storeCode),
		plain("substring(@.store, 2)::INTEGER", storeID), plain("@.product", productID), plain("@.seconds", quantity),
		plain("@.device", labels("device", 3)), plain("@.day", day),
	}}
	review = table{"review @", 12_000, 3, []column{
		unique("@.id", integers(0, 12_000)), plain("@.login", login), plain("@.product", itemText),
		plain("CAST(@.product AS INTEGER)", productID), plain("@.score", quantity), plain("@.mood", labels("mood", 5)),
		plain("@.day", day),
	}}
	customer = table{"customer @", 3000, 5, []column{
		unique("@.id", customerID), unique("lower(@.login)", login), unique("'user' || @.id", login), plain("@.zip", zip),
		plain("@.segment", labels("segment", 6)), plain("@.age", quantity), plain("@.since", day),
	}}
	product = table{"product @", 2000, 7, []column{
		unique("@.id", productID), unique("@.id::VARCHAR", itemText), unique("@.path", path),
		plain("@.brand", brandName), plain("substring(@.brand, 7)::INTEGER", brandID), plain("@.price", quantity),
	}}
	store = table{"store @", 500, 7, []column{
		unique("@.id", storeID), unique("@.code", storeCode), plain("@.zip::INTEGER", zip), plain("@.zip", zipText),
		plain("@.format", labels("format", 5)), plain("@.size", quantity), plain("@.opened", day),
	}}
	town = table{"town @", 100, 6, []column{
		unique("@.zip", zip), unique("CAST(@.zip AS VARCHAR)", zipText), plain("@.state", labels("state", 8)),
		plain("@.region", regionCode), plain("substring(@.region, 2)::INTEGER", regionID), plain("@.size", quantity),
	}}
	brand = table{"brand @", 58, 4, []column{
		unique("@.id", brandID), unique("lower(@.name)", brandName), plain("@.origin", labels("origin", 7)),
	}}
	region  = table{"region @", 12, 3, []column{unique("@.id", regionID), unique("'R' || @.id", regionCode), plain("@.zone", labels("zone", 3))}}
	promo   = table{"promo @", 20, 5, []column{unique("@.id", promoID), plain("@.offer", labels("offer", 4)), plain("@.discount", quantity)}}
	section = table{"section @", 200, 6, []column{
		unique("@.id", integers(0, 200)), unique("@.pattern", pattern), plain("@.team", labels("team", 9)),
	}}
	band = table{"band @", 9, 1, []column{
		unique("@.id", integers(0, 9)), unique("@.low", low), unique("@.high", high), plain("@.grade", labels("grade", 4)),
	}}
	rate = table{"rate @", 229, 2, []column{
		unique("@.id", integers(0, 1600)), plain("@.currency", currency), plain("@.day", day), plain("@.percent", quantity),
	}}

	numberField = table{"(SELECT * FROM field WHERE kind = 'number') @", 18, 1, []column{
		unique("@.id", fieldID), plain("(SELECT max(value::INTEGER) % 100 FROM answer WHERE field = @.id)", quantity),
	}}
)

// numberAnswers returns the answers that are numbers. No query may fail for the cast of the others,
// since its FROM clause has removed them.
func numberAnswers(from string) table {
	return table{from, 8100, 1, []column{
		unique("@.id", integers(0, 9000)), plain("@.customer", customerID), plain("@.field", fieldID), plain("@.value::INTEGER", storeID),
	}}
}

// castAnswers is numberAnswers for a subquery that casts all answers. Only the join around it drops
// those that are no numbers. It drops many others, so that the releases make a runtime filter.
func castAnswers(subquery string) table {
	return numberAnswers("((" + subquery + ") @ JOIN promo @f ON @f.id = @.field AND @f.offer = 'offer 0')")
}

var tables = []table{
	sale, visit, review, customer, product, store, town, brand, region, promo, section, band, rate, numberField,
	numberAnswers("(SELECT * FROM answer WHERE field NOT IN (7, 17)) @"),
	numberAnswers("(SELECT * FROM answer WHERE field IN (SELECT id FROM field WHERE kind = 'number')) @"),
	numberAnswers("(answer @ JOIN field @f ON @f.id = @.field AND @f.kind = 'number')"),
	castAnswers("SELECT id, customer, field, max(value::INTEGER) AS value FROM answer GROUP BY 1, 2, 3"),
	castAnswers("SELECT id, customer, field, min(value::INTEGER) OVER (PARTITION BY field, customer) AS value FROM answer"),
	castAnswers("SELECT id, customer, field, value::INTEGER AS value FROM answer WHERE id % 3 = 0 " +
		"UNION SELECT id, customer, field, value::INTEGER FROM answer WHERE id % 3 > 0"),
	castAnswers("SELECT DISTINCT a.id, customer, field, s.id AS value FROM answer a JOIN store s ON s.id = value::INTEGER"),
}
