package tpch

import "github.com/eau2db/eau2/engine"

// frames has the queries as DataFrames. v has the values that their SQL calls $a, $b and so on.
var frames = []func(t tables, v []string) *engine.DataFrame{
	q1, q2, q3, q4, q5, q6, q7, q8, q9, q10, q11, q12, q13, q14, q15, q16, q17, q18, q19, q20, q21, q22,
}

func q1(t tables, v []string) *engine.DataFrame {
	return t.lineitem.Filter(col("l_shipdate").Le(v[0])).
		GroupBy("l_returnflag", "l_linestatus").
		Agg(engine.Sum(col("l_quantity")).As("sum_qty"), engine.Sum(col("l_extendedprice")).As("sum_base_price"),
			engine.Sum(revenue).As("sum_disc_price"), engine.Sum(revenue.Mul(col("l_tax").Add(1))).As("sum_charge"),
			engine.Avg(col("l_quantity")).As("avg_qty"), engine.Avg(col("l_extendedprice")).As("avg_price"),
			engine.Avg(col("l_discount")).As("avg_disc"), engine.Count().As("count_order")).
		OrderBy(asc("l_returnflag"), asc("l_linestatus"))
}

func q2(t tables, v []string) *engine.DataFrame {
	return t.part.Filter(col("p_size").Eq(value(v[0])).And(col("p_type").Like("%"+v[1]))).
		Join(t.partsupp, equal("p_partkey", "ps_partkey")).
		Join(t.supplier, equal("ps_suppkey", "s_suppkey")).
		Join(t.nationsIn(v[2]), equal("s_nationkey", "n_nationkey")).
		Over(engine.PartitionBy("p_partkey"), engine.Min(col("ps_supplycost"))).
		Filter(equal("ps_supplycost", "min")).
		Select(cols("s_acctbal", "s_name", "n_name", "p_partkey", "p_mfgr", "s_address", "s_phone", "s_comment")...).
		OrderBy(desc("s_acctbal"), asc("n_name"), asc("s_name"), asc("p_partkey")).Limit(100)
}

func q3(t tables, v []string) *engine.DataFrame {
	return t.customer.Filter(col("c_mktsegment").Eq(v[0])).
		Join(t.orders.Filter(col("o_orderdate").Lt(v[1])), equal("c_custkey", "o_custkey")).
		Join(t.lineitem.Filter(col("l_shipdate").Gt(v[1])), equal("o_orderkey", "l_orderkey")).
		GroupBy("l_orderkey", "o_orderdate", "o_shippriority").Agg(engine.Sum(revenue).As("revenue")).
		Select(cols("l_orderkey", "revenue", "o_orderdate", "o_shippriority")...).
		OrderBy(desc("revenue"), asc("o_orderdate")).Limit(10)
}

func q4(t tables, v []string) *engine.DataFrame {
	return t.orders.Filter(during("o_orderdate", v[0], v[1])).
		SemiJoin(t.lineitem.Filter(col("l_commitdate").Lt(col("l_receiptdate"))), equal("o_orderkey", "l_orderkey")).
		GroupBy("o_orderpriority").Agg(engine.Count().As("order_count")).
		OrderBy(asc("o_orderpriority"))
}

func q5(t tables, v []string) *engine.DataFrame {
	return t.customer.
		Join(t.orders.Filter(during("o_orderdate", v[1], v[2])), equal("c_custkey", "o_custkey")).
		Join(t.lineitem, equal("o_orderkey", "l_orderkey")).
		Join(t.supplier, equal("l_suppkey", "s_suppkey"), equal("c_nationkey", "s_nationkey")).
		Join(t.nationsIn(v[0]), equal("s_nationkey", "n_nationkey")).
		GroupBy("n_name").Agg(engine.Sum(revenue).As("revenue")).
		OrderBy(desc("revenue"))
}

func q6(t tables, v []string) *engine.DataFrame {
	return t.lineitem.Filter(during("l_shipdate", v[0], v[1])).
		Filter(between("l_discount", value(v[2]), value(v[3])).And(col("l_quantity").Lt(value(v[4])))).
		GroupBy().Agg(engine.Sum(col("l_extendedprice").Mul(col("l_discount"))).As("revenue"))
}

func q7(t tables, v []string) *engine.DataFrame {
	from, to := col("n_name").As("supp_nation"), col("n_name_right").As("cust_nation")
	return t.supplier.
		Join(t.lineitem.Filter(between("l_shipdate", "1995-01-01", "1996-12-31")), equal("s_suppkey", "l_suppkey")).
		Join(t.orders, equal("l_orderkey", "o_orderkey")).
		Join(t.customer, equal("o_custkey", "c_custkey")).
		Join(t.nation, equal("s_nationkey", "n_nationkey")).
		Join(t.nation, equal("c_nationkey", "n_nationkey_right")).
		Filter(from.Eq(v[0]).And(to.Eq(v[1])).Or(from.Eq(v[1]).And(to.Eq(v[0])))).
		GroupBy(from, to, year("l_shipdate").As("l_year")).Agg(engine.Sum(revenue).As("revenue")).
		OrderBy(asc("supp_nation"), asc("cust_nation"), asc("l_year"))
}

func q8(t tables, v []string) *engine.DataFrame {
	return t.part.Filter(col("p_type").Eq(v[2]+" "+v[3]+" "+v[4])).
		Join(t.lineitem, equal("p_partkey", "l_partkey")).
		Join(t.supplier, equal("l_suppkey", "s_suppkey")).
		Join(t.orders.Filter(between("o_orderdate", "1995-01-01", "1996-12-31")), equal("l_orderkey", "o_orderkey")).
		Join(t.customer, equal("o_custkey", "c_custkey")).
		Join(t.nationsIn(v[1]), equal("c_nationkey", "n_nationkey")).
		Join(t.nation, equal("s_nationkey", "n_nationkey_right")).
		GroupBy(year("o_orderdate").As("o_year")).
		Agg(engine.Sum(engine.When(col("n_name_right").Eq(v[0]), revenue, 0)).As("own"), engine.Sum(revenue)).
		Select(col("o_year"), col("own").Div(col("sum")).As("mkt_share")).
		OrderBy(asc("o_year"))
}

func q9(t tables, v []string) *engine.DataFrame {
	return t.part.Filter(col("p_name").Like("%"+v[0]+"%")).
		Join(t.lineitem, equal("p_partkey", "l_partkey")).
		Join(t.supplier, equal("l_suppkey", "s_suppkey")).
		Join(t.partsupp, equal("l_suppkey", "ps_suppkey"), equal("l_partkey", "ps_partkey")).
		Join(t.orders, equal("l_orderkey", "o_orderkey")).
		Join(t.nation, equal("s_nationkey", "n_nationkey")).
		GroupBy(col("n_name").As("nation_name"), year("o_orderdate").As("o_year")).
		Agg(engine.Sum(revenue.Sub(col("ps_supplycost").Mul(col("l_quantity")))).As("sum_profit")).
		OrderBy(asc("nation_name"), desc("o_year"))
}

func q10(t tables, v []string) *engine.DataFrame {
	return t.customer.
		Join(t.orders.Filter(during("o_orderdate", v[0], v[1])), equal("c_custkey", "o_custkey")).
		Join(t.lineitem.Filter(col("l_returnflag").Eq("R")), equal("o_orderkey", "l_orderkey")).
		Join(t.nation, equal("c_nationkey", "n_nationkey")).
		GroupBy("c_custkey", "c_name", "c_acctbal", "c_phone", "n_name", "c_address", "c_comment").
		Agg(engine.Sum(revenue).As("revenue")).
		Select(cols("c_custkey", "c_name", "revenue", "c_acctbal", "n_name", "c_address", "c_phone", "c_comment")...).
		OrderBy(desc("revenue")).Limit(20)
}

func q11(t tables, v []string) *engine.DataFrame {
	stock := func() *engine.DataFrame {
		return t.partsupp.Join(t.suppliersIn(v[0]), equal("ps_suppkey", "s_suppkey"))
	}
	worth := engine.Sum(col("ps_supplycost").Mul(col("ps_availqty"))).As("value")
	return stock().GroupBy("ps_partkey").Agg(worth).
		Filter(col("value").Gt(engine.Lit(stock().GroupBy().Agg(worth)).Mul(value(v[1])))).
		OrderBy(desc("value"))
}

func q12(t tables, v []string) *engine.DataFrame {
	urgent := col("o_orderpriority").In("1-URGENT", "2-HIGH")
	return t.orders.Join(t.lineitem, equal("o_orderkey", "l_orderkey")).
		Filter(col("l_shipmode").In(v[0], v[1])).
		Filter(col("l_commitdate").Lt(col("l_receiptdate")).And(col("l_shipdate").Lt(col("l_commitdate")))).
		Filter(during("l_receiptdate", v[2], v[3])).
		GroupBy("l_shipmode").
		Agg(engine.Sum(urgent).As("high_line_count"), engine.Sum(urgent.Not()).As("low_line_count")).
		OrderBy(asc("l_shipmode"))
}

func q13(t tables, v []string) *engine.DataFrame {
	return t.customer.
		LeftJoin(t.orders, equal("c_custkey", "o_custkey"), col("o_comment").Like("%"+v[0]+"%"+v[1]+"%").Not()).
		GroupBy("c_custkey").Agg(engine.CountOf(col("o_orderkey")).As("c_count")).
		GroupBy("c_count").Agg(engine.Count().As("custdist")).
		OrderBy(desc("custdist"), desc("c_count"))
}

func q14(t tables, v []string) *engine.DataFrame {
	return t.lineitem.Filter(during("l_shipdate", v[0], v[1])).
		Join(t.part, equal("l_partkey", "p_partkey")).
		GroupBy().Agg(engine.Sum(engine.When(col("p_type").Like("PROMO%"), revenue, 0)).As("promo"), engine.Sum(revenue)).
		Select(col("promo").Mul(100).Div(col("sum")).As("promo_revenue"))
}

func q15(t tables, v []string) *engine.DataFrame {
	totals := t.lineitem.Filter(during("l_shipdate", v[0], v[1])).
		GroupBy("l_suppkey").Agg(engine.Sum(revenue)).
		With(engine.Call("ROUND", col("sum"), engine.Lit(4)).As("total_revenue"))
	return t.supplier.Join(totals, equal("s_suppkey", "l_suppkey")).
		Filter(col("total_revenue").Eq(totals.GroupBy().Agg(engine.Max(col("total_revenue"))))).
		Select(cols("s_suppkey", "s_name", "s_address", "s_phone", "total_revenue")...).
		OrderBy(asc("s_suppkey"))
}

func q16(t tables, v []string) *engine.DataFrame {
	blamed := t.supplier.Filter(col("s_comment").Like("%Customer%Complaints%")).Select(col("s_suppkey"))
	return t.partsupp.Join(t.part, equal("ps_partkey", "p_partkey")).
		Filter(col("p_brand").Ne(v[0]).And(col("p_type").Like(v[1]+" "+v[2]+"%").Not())).
		Filter(col("p_size").In(list(v[3])...).And(col("ps_suppkey").In(blamed).Not())).
		GroupBy("p_brand", "p_type", "p_size").Agg(engine.CountDistinct(col("ps_suppkey")).As("supplier_cnt")).
		OrderBy(desc("supplier_cnt"), asc("p_brand"), asc("p_type"), asc("p_size"))
}

func q17(t tables, v []string) *engine.DataFrame {
	return t.part.Filter(col("p_brand").Eq(v[0]).And(col("p_container").Eq(v[1]))).
		Join(t.lineitem, equal("p_partkey", "l_partkey")).
		Over(engine.PartitionBy("p_partkey"), engine.Avg(col("l_quantity"))).
		Filter(col("l_quantity").Lt(col("avg").Mul(0.2))).
		GroupBy().Agg(engine.Sum(col("l_extendedprice"))).
		Select(col("sum").Div(7).As("avg_yearly"))
}

func q18(t tables, v []string) *engine.DataFrame {
	quantity := engine.Sum(col("l_quantity")).As("quantity")
	large := t.lineitem.GroupBy("l_orderkey").Agg(quantity).Filter(col("quantity").Gt(value(v[0])))
	return t.customer.
		Join(t.orders.Filter(col("o_orderkey").In(large.Drop("quantity"))), equal("c_custkey", "o_custkey")).
		Join(t.lineitem, equal("o_orderkey", "l_orderkey")).
		GroupBy("c_name", "c_custkey", "o_orderkey", "o_orderdate", "o_totalprice").Agg(quantity).
		OrderBy(desc("o_totalprice"), asc("o_orderdate")).Limit(100)
}

func q19(t tables, v []string) *engine.DataFrame {
	kind := func(i, size int, containers ...string) engine.Expr {
		return col("p_brand").Eq(v[i]).And(col("p_container").In(containers)).
			And(between("l_quantity", value(v[3+2*i]), value(v[4+2*i]))).And(between("p_size", 1, size))
	}
	return t.lineitem.Filter(col("l_shipmode").In("AIR", "AIR REG").And(col("l_shipinstruct").Eq("DELIVER IN PERSON"))).
		Join(t.part, equal("l_partkey", "p_partkey")).
		Filter(kind(0, 5, "SM CASE", "SM BOX", "SM PACK", "SM PKG").
			Or(kind(1, 10, "MED BAG", "MED BOX", "MED PKG", "MED PACK")).
			Or(kind(2, 15, "LG CASE", "LG BOX", "LG PACK", "LG PKG"))).
		GroupBy().Agg(engine.Sum(revenue).As("revenue"))
}

func q20(t tables, v []string) *engine.DataFrame {
	shipped := t.lineitem.Filter(during("l_shipdate", v[1], v[2])).
		GroupBy("l_partkey", "l_suppkey").Agg(engine.Sum(col("l_quantity")))
	excess := t.partsupp.
		SemiJoin(t.part.Filter(col("p_name").Like(v[0]+"%")), equal("ps_partkey", "p_partkey")).
		Join(shipped, equal("ps_partkey", "l_partkey"), equal("ps_suppkey", "l_suppkey")).
		Filter(col("ps_availqty").Gt(col("sum").Mul(0.5)))
	return t.suppliersIn(v[3]).SemiJoin(excess, equal("s_suppkey", "ps_suppkey")).
		Select(cols("s_name", "s_address")...).OrderBy(asc("s_name"))
}

func q21(t tables, v []string) *engine.DataFrame {
	late := t.lineitem.Filter(col("l_receiptdate").Gt(col("l_commitdate")))
	otherSupplier := col("l_suppkey").Ne(col("l_suppkey_right"))
	return t.suppliersIn(v[0]).
		Join(late, equal("s_suppkey", "l_suppkey")).
		Join(t.orders.Filter(col("o_orderstatus").Eq("F")), equal("l_orderkey", "o_orderkey")).
		SemiJoin(t.lineitem, "l_orderkey", otherSupplier).
		AntiJoin(late, "l_orderkey", otherSupplier).
		GroupBy("s_name").Agg(engine.Count().As("numwait")).
		OrderBy(desc("numwait"), asc("s_name")).Limit(100)
}

func q22(t tables, v []string) *engine.DataFrame {
	code, balance := engine.Call("SUBSTRING", col("c_phone"), engine.Lit(1), engine.Lit(2)), col("c_acctbal")
	customers := t.customer.Filter(code.In(list(v[0])...))
	return customers.Filter(balance.Gt(customers.Filter(balance.Gt(0)).GroupBy().Agg(engine.Avg(balance)))).
		AntiJoin(t.orders, equal("c_custkey", "o_custkey")).
		GroupBy(code.As("cntrycode")).Agg(engine.Count().As("numcust"), engine.Sum(balance).As("totacctbal")).
		OrderBy(asc("cntrycode"))
}
