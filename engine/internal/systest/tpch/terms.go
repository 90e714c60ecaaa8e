package tpch

import (
	"strconv"
	"strings"

	"github.com/eau2db/eau2/engine"
)

type tables struct {
	region, nation, supplier, customer, part, partsupp, orders, lineitem *engine.DataFrame
}

func tablesOf(q engine.Querier) tables {
	t := func(name string) *engine.DataFrame { return engine.FromTable(q, name) }
	return tables{
		t("region"), t("nation"), t("supplier"), t("customer"), t("part"), t("partsupp"), t("orders"), t("lineitem"),
	}
}

// nationsIn returns the nations of a region.
func (t tables) nationsIn(region string) *engine.DataFrame {
	return t.nation.Join(t.region.Filter(col("r_name").Eq(region)), equal("n_regionkey", "r_regionkey"))
}

// suppliersIn returns the suppliers of a nation.
func (t tables) suppliersIn(nation string) *engine.DataFrame {
	return t.supplier.Join(t.nation.Filter(col("n_name").Eq(nation)), equal("s_nationkey", "n_nationkey"))
}

// value returns the Go value of a parameter that SQL has as a number or in quotes.
func value(text string) any {
	if n, err := strconv.Atoi(text); err == nil {
		return n
	} else if f, err := strconv.ParseFloat(text, 64); err == nil {
		return f
	}
	return strings.Trim(text, "'")
}

// list is value for a list with commas.
func list(text string) (all []any) {
	for one := range strings.SplitSeq(text, ", ") {
		all = append(all, value(one))
	}
	return all
}

// revenue is what the customer pays for a line item, without tax.
var revenue = col("l_extendedprice").Mul(engine.Lit(1).Sub(col("l_discount")))

func col(name string) engine.Expr   { return engine.Col(name) }
func equal(a, b string) engine.Expr { return col(a).Eq(col(b)) }
func year(name string) engine.Expr  { return engine.Call("YEAR", col(name)) }
func asc(name string) engine.Order  { return engine.Asc(col(name)) }
func desc(name string) engine.Order { return engine.Desc(col(name)) }

func cols(names ...string) (all []engine.Expr) {
	for _, name := range names {
		all = append(all, col(name))
	}
	return all
}

// between includes both ends, and during only the first.
func between(name string, from, to any) engine.Expr { return col(name).Ge(from).And(col(name).Le(to)) }
func during(name, from, to string) engine.Expr      { return col(name).Ge(from).And(col(name).Lt(to)) }
