package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// tpchTables makes the tables of the TPC-H benchmark, unless they exist. The program in
// ../systest/tpch is a module of its own. Dates are strings and decimals are floating-point numbers
// in all systems.
func tpchTables(ctx context.Context, o options) ([]dataset, error) {
	dir, err := filepath.Abs(filepath.Join(o.data, fmt.Sprintf("tpch_%g", o.scale)))
	if err != nil {
		return nil, err
	}
	if !exists(dir) {
		fmt.Fprintf(os.Stderr, "making %s\n", dir)
		command := exec.CommandContext(ctx, "go", "run", ".", "-scale", fmt.Sprint(o.scale), dir+".tmp")
		command.Dir = filepath.Join("..", "systest", "tpch")
		if text, err := command.CombinedOutput(); err != nil {
			return nil, fmt.Errorf("%s: %w\n%s", command, err, text)
		}
		if err := os.Rename(dir+".tmp", dir); err != nil {
			return nil, err
		}
	}
	var all []dataset
	for _, columns := range []string{
		"region r_regionkey:INTEGER r_name r_comment",
		"nation n_nationkey:INTEGER n_name n_regionkey:INTEGER n_comment",
		"supplier s_suppkey:INTEGER s_name s_address s_nationkey:INTEGER s_phone s_acctbal:DOUBLE s_comment",
		"customer c_custkey:INTEGER c_name c_address c_nationkey:INTEGER c_phone c_acctbal:DOUBLE c_mktsegment c_comment",
		"part p_partkey:INTEGER p_name p_mfgr p_brand p_type p_size:INTEGER p_container p_retailprice:DOUBLE p_comment",
		"partsupp ps_partkey:INTEGER ps_suppkey:INTEGER ps_availqty:INTEGER ps_supplycost:DOUBLE ps_comment",
		// o_shippriority is 0 in all rows, which is BOOL in eau2.
		"orders o_orderkey:INTEGER o_custkey:INTEGER o_orderstatus o_totalprice:DOUBLE o_orderdate o_orderpriority o_clerk " +
			"o_shippriority:BOOLEAN o_comment",
		"lineitem l_orderkey:INTEGER l_partkey:INTEGER l_suppkey:INTEGER l_linenumber:INTEGER l_quantity:DOUBLE " +
			"l_extendedprice:DOUBLE l_discount:DOUBLE l_tax:DOUBLE l_returnflag l_linestatus l_shipdate l_commitdate " +
			"l_receiptdate l_shipinstruct l_shipmode l_comment",
	} {
		names := strings.Fields(columns)
		base := filepath.Join(dir, names[0])
		d := dataset{Table: names[0], SoR: base + ".sor", CSV: base + ".csv", Bars: true}
		for _, column := range names[1:] {
			name, kind, ok := strings.Cut(column, ":")
			if !ok {
				kind = "VARCHAR"
			}
			d.Columns = append(d.Columns, field{name, kind})
		}
		all = append(all, d)
	}
	return all, nil
}
