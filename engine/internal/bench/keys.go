package main

import (
	"fmt"
	"strings"
)

// tableKey is the primary key of the table of changes. The zero value is none.
type tableKey struct {
	name       string
	definition string   // follows the other columns
	values     []string // expressions for the key columns k0, k1, …, with # for the row's id
}

// scattered has another value for each id.
const scattered = "(CAST(# AS BIGINT) * 1327217885 % 2147483647)"

var (
	idKey      = tableKey{name: "id", definition: ", PRIMARY KEY (id)"}
	randomKeys = []tableKey{
		{"MD5", ", k0 VARCHAR PRIMARY KEY", []string{"MD5(CAST(# AS VARCHAR))"}},
		{"UUID", ", k0 UUID PRIMARY KEY", []string{"CAST(MD5(CAST(# AS VARCHAR)) AS UUID)"}},
		{"random", ", k0 BIGINT PRIMARY KEY", []string{scattered}},
		{"composite", ", k0 INTEGER, k1 INTEGER, PRIMARY KEY (k0, k1)", []string{scattered + " % 50000", scattered + " // 50000"}},
	}
)

// valuesOf returns the values of the key for an id, each after a comma.
func (k tableKey) valuesOf(id any) (list string) {
	for _, v := range k.values {
		list += ", " + strings.ReplaceAll(v, "#", fmt.Sprint(id))
	}
	return list
}

// added returns a result of insertRange with the values of the key.
func (k tableKey) added(insert string) string {
	return strings.Replace(insert, "FROM", k.valuesOf("i")+" FROM", 1)
}

func (k tableKey) insertRow(id int) string {
	return strings.TrimSuffix(insertRow(id), ")") + k.valuesOf(id) + ")"
}

func (k tableKey) where(id int) string {
	var conds []string
	for i, v := range k.values {
		conds = append(conds, fmt.Sprintf("k%d = %s", i, strings.ReplaceAll(v, "#", fmt.Sprint(id))))
	}
	return " WHERE " + strings.Join(conds, " AND ")
}

// randomKeyCases returns statements on single rows of a table with a random key. The first search
// may build Bloom filters, and is a case of its own. Only the first key has all cases.
func (o options) randomKeyCases(key tableKey) []change {
	first := []string{"SELECT * FROM t" + key.where(o.rows/2)}
	caseOf := func(name string, text func(id int) string) change {
		c := change{name: strings.ToLower(key.name) + "_" + name, title: key.name + " key: " + name + " 1 row", each: true, key: key, warmUp: first}
		for i := range min(100, max(o.rows/1000, 1)) {
			c.sql = append(c.sql, text((i+1)*7_654_321%o.rows))
		}
		return c
	}
	cases := []change{
		caseOf("insert", func(id int) string { return key.insertRow(o.rows + id) }),
		caseOf("update", func(id int) string { return "UPDATE t SET amount = amount + 1" + key.where(id) }),
	}
	if key.name != randomKeys[0].name {
		return cases
	}
	return append(cases,
		caseOf("delete", func(id int) string { return "DELETE FROM t" + key.where(id) }),
		caseOf("upsert", func(id int) string {
			return key.insertRow(2*id) + " ON CONFLICT DO UPDATE SET amount = excluded.amount"
		}),
		caseOf("select", func(id int) string { return "SELECT * FROM t" + key.where(id) }),
		change{name: strings.ToLower(key.name) + "_first", title: key.name + " key: the first search", sql: first, key: key},
	)
}
