package format

import (
	"fmt"
	"testing"
)

func TestPartitionsOfFiles(t *testing.T) {
	for _, c := range []struct {
		files []string
		want  string // the columns, and the values of the first file
	}{
		{[]string{"a.csv", "b/c.csv", "b/x=1.csv", "=2/c.csv"}, "none"},
		{[]string{"d/year=2024/month=02/a.csv", "d/year=2023/month=11/a.csv"}, "[{year INT} {month INT}] [2024 2]"},
		{[]string{"zip=02134/a.csv", "zip=x/a.csv"}, "[{zip STRING}] [02134]"},
		{[]string{"zip=02134/a.csv", "zip=10001/a.csv"}, "[{zip STRING}] [02134]"},
		{[]string{"zip=NULL/a.csv", "zip=02134/a.csv"}, "[{zip STRING}] [NULL]"},
		{[]string{"state=01/order_day=01/day=001/n=-05/a.csv"}, "[{state STRING} {order_day INT} {day STRING} {n STRING}] [01 1 001 -05]"},
		{[]string{"a=1e5/b=1.10/n=0/a.csv"}, "[{a STRING} {b STRING} {n INT}] [1e5 1.10 0]"},
		{[]string{"n=-5/a.csv", "n=__HIVE_DEFAULT_PARTITION__/a.csv", "n=NULL/a.csv"}, "[{n INT}] [-5]"},
		{[]string{"n=NULL/a.csv", "n=1/a.csv"}, "[{n INT}] [NULL]"},
		{[]string{"s=__HIVE_DEFAULT_PARTITION__/a.csv", "s=NULL/b.csv", "s=x/a.csv"}, "[{s STRING}] [NULL]"},
		{[]string{"s=+5/a.csv"}, "[{s STRING}] [+5]"},
		{[]string{"s=1.5/a.csv"}, "[{s STRING}] [1.5]"},
		{[]string{"s=9223372036854775808/a.csv"}, "[{s STRING}] [9223372036854775808]"},
		{[]string{"s=/a.csv"}, "[{s STRING}] []"},
		{[]string{"a%20b=c%2Fd%3D%zz%4/a.csv"}, "[{a b STRING}] [c/d=%zz%4]"},
		{[]string{"t=a=b/a.csv"}, "[{t STRING}] [a=b]"},
		{[]string{"a.csv", "x=1/a.csv", "X=2/a.csv"}, "[{x INT}] [NULL]"},
	} {
		got := "none"
		if p := PartitionsOf(c.files); p != nil {
			got = fmt.Sprint(p.Fields, p.Values(c.files[0]))
		}
		if got != c.want {
			t.Errorf("%q: %s, not %s", c.files, got, c.want)
		}
	}
}
