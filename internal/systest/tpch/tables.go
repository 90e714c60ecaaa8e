package main

import "github.com/pingcap/go-tpc/tpch/dbgen"

// A table writes what the generator makes, in the order of the specification's columns.
type table struct {
	name  string
	id    dbgen.Table
	rows  func(sizes) int64 // how many items it gets: parts for partsupp, and orders for lineitem
	write func(f *files, k keys, item any)
}

var tables = []table{
	{"region", dbgen.TRegion, func(sizes) int64 { return 5 }, func(f *files, _ keys, item any) {
		r := item.(*dbgen.Region)
		f.row(r.Code, r.Text, r.Comment)
	}},
	{"nation", dbgen.TNation, func(sizes) int64 { return 25 }, func(f *files, _ keys, item any) {
		n := item.(*dbgen.Nation)
		f.row(n.Code, n.Text, n.Join, n.Comment)
	}},
	{"supplier", dbgen.TSupp, func(s sizes) int64 { return s.suppliers }, func(f *files, _ keys, item any) {
		s := item.(*dbgen.Supp)
		f.row(s.SuppKey, s.Name, s.Address, s.NationCode, s.Phone, number(dbgen.FmtMoney(s.Acctbal)), s.Comment)
	}},
	{"customer", dbgen.TCust, func(s sizes) int64 { return s.customers }, func(f *files, _ keys, item any) {
		c := item.(*dbgen.Cust)
		f.row(c.CustKey, c.Name, c.Address, c.NationCode, c.Phone, number(dbgen.FmtMoney(c.Acctbal)), c.MktSegment, c.Comment)
	}},
	{"part", dbgen.TPart, func(s sizes) int64 { return s.parts }, func(f *files, _ keys, item any) {
		p := item.(*dbgen.Part)
		f.row(p.PartKey, p.Name, p.Mfgr, p.Brand, p.Type, p.Size, p.Container, number(dbgen.FmtMoney(p.RetailPrice)), p.Comment)
	}},
	{"partsupp", dbgen.TPsupp, func(s sizes) int64 { return s.parts }, func(f *files, k keys, item any) {
		for _, s := range item.(*dbgen.Part).S {
			f.row(s.PartKey, k.supplier(int64(s.PartKey), int64(s.SuppKey)), s.Qty, number(dbgen.FmtMoney(s.SCost)), s.Comment)
		}
	}},
	{"orders", dbgen.TOrder, func(s sizes) int64 { return s.orders }, func(f *files, k keys, item any) {
		o := item.(*dbgen.Order)
		f.row(o.OKey, k.customer(int64(o.CustKey)), string(o.Status), number(dbgen.FmtMoney(o.TotalPrice)), o.Date,
			o.OrderPriority, o.Clerk, o.ShipPriority, o.Comment)
	}},
	{"lineitem", dbgen.TLine, func(s sizes) int64 { return s.orders }, func(f *files, k keys, item any) {
		for _, l := range item.(*dbgen.Order).Lines {
			f.row(l.OKey, k.part(int64(l.PartKey)), k.supplier(int64(l.PartKey), int64(l.SuppKey)), l.LCnt,
				number(dbgen.FmtMoney(100*l.Quantity)), number(dbgen.FmtMoney(l.EPrice)),
				number(dbgen.FmtMoney(l.Discount)), number(dbgen.FmtMoney(l.Tax)), string(l.RFlag), string(l.LStatus),
				l.SDate, l.CDate, l.RDate, l.ShipInstruct, l.ShipMode, l.Comment)
		}
	}},
}
