package sor

import (
	"strings"
	"testing"
)

// readsAs checks that a CSV is the same table from a file and from a pipe, and returns the reports.
func readsAs(t *testing.T, text string, o Options, want string) (reports []*Report) {
	t.Helper()
	for kind, in := range map[string]*Input{"file": FromSource("f.csv", strings.NewReader(text)), "pipe": FromReader("f.csv", strings.NewReader(text))} {
		got, err := collect(in, o)
		if err != nil {
			t.Fatalf("%s: %v", kind, err)
		}
		if all := got.text(); !strings.HasSuffix(all, want) {
			t.Errorf("%s: got %q, want %q", kind, all[max(len(all)-300, 0):], want)
		}
		reports = append(reports, got.report)
	}
	return reports
}

func TestNamesBelowAPreamble(t *testing.T) {
	for table, want := range map[string]string{
		"day;to;note;sum\n3.5.2024;Ann;x;-2\n":                   "day STRING, to STRING, note STRING, sum INT; 3.5.2024|Ann|x|-2",
		"day;to;note;sum\n3-May-24;Ann;x;-2,50\n4-May-24;Bo;;$7": "day STRING, to STRING, note STRING, sum STRING; 3-May-24|Ann|x|-2,50; 4-May-24|Bo|NULL|$7",
	} {
		for _, preamble := range []string{
			"Giro 77;;;\nAs of 2024-05-31;;;\n;;;\n", "Giro 77;;;\nAs of 2024-05-31;;;\n", "2024-05-31;;;\n", ";;;\n;Statement of May;;\n",
			"Account;77;;\nPrinted;2024-05-31;;\n\n", "Period;2024-05-01;2024-05-31;\nOwner;Ann Li;;\n", "Owner;Ann;;\nBank;ING;;\n",
			"\"Giro; May\";\"\";\"\";\"\"\r\nPrinted by;Ann;;\r\n", "Giro\nPrinted 31 May;;;\n", "Giro;;;Page 1\n",
			"Account;77;Printed;2024-05-31\n;;;\n",
		} {
			t.Run(preamble, func(t *testing.T) { readsAs(t, preamble+table, Options{}, want) })
		}
	}
}

func TestNamesOrValues(t *testing.T) {
	for text, want := range map[string]string{
		"Staff,,\nAs of 2024-05-31,,\nname,city,team\nAnn,Oslo,red\n":   "name STRING, city STRING, team STRING; Ann|Oslo|red",
		"Staff,\nAs of 2024-05-31,\n,\nwho,city\nAnn,Oslo\n":            "who STRING, city STRING; Ann|Oslo",
		"Firm,7,,\nOn,2024-05-31,,\n,,,\nwho,city,team,room\nA,B,C,D\n": "who STRING, city STRING, team STRING, room STRING; A|B|C|D",
		"gas,read\ngas,2024-02-01\ngas,2024-03-01\n":                    "gas STRING, read STRING; gas|2024-02-01; gas|2024-03-01",
		"gas,read\ngas,\"Feb 1, 2024\"\ngas,\n":                         "gas STRING, read STRING; gas|Feb 1, 2024; gas|NULL",
		"gas,read\ngas,Feb 2024\n":                                      "gas STRING, read STRING; gas|Feb 2024",
		"gas,read\ngas,1.2.24\ngas,soon\ngas,2.2.24\ngas,3.2.24\n":      "gas STRING, read STRING; gas|1.2.24; gas|soon; gas|2.2.24; gas|3.2.24",
		"Plan,,\nitem,Jan 2024,Feb 2024\nitem,5,6\n":                    "item STRING, Jan 2024 INT, Feb 2024 INT; item|5|6",
		"As of,2024-05-31\n,\nday,n\n3.5.2024,5\n":                      "day STRING, n INT; 3.5.2024|5",
		"Giro,,\nAs of 2024-05-31,,\n,,\nday,to,sum\n":                  "day STRING, to STRING, sum STRING",
		"k,n\na,1\n\nx,y\nb,2\n":                                        "k STRING, n STRING; a|1; x|y; b|2",
		"gas,at\ngas,10:30\ngas,11:00\n":                                "gas STRING, at STRING; gas|10:30; gas|11:00",
		"EUR;paid\nEUR;1,50\nEUR;2,75\n":                                "EUR STRING, paid STRING; EUR|1,50; EUR|2,75",
		"read,gas\n2024-02-01,gas\nEnd of list,\n":                      "read STRING, gas STRING; 2024-02-01|gas",
		"gas,Feb 1 2024\ngas,Feb 2 2024\n":                              "c0 STRING, c1 STRING; gas|Feb 1 2024; gas|Feb 2 2024",
		"gas,open\ngas,2024-02-01\noil,open\n":                          "c0 STRING, c1 STRING; gas|open; gas|2024-02-01; oil|open",
		"who,age,\nAnn,old,x\nBob,young,y\n":                            "who STRING, age STRING, c2 STRING; Ann|old|x; Bob|young|y",
		"1,2,\nx,y,z\n3,4,5\n":                                          "c0 STRING, c1 STRING, c2 STRING; 1|2|NULL; x|y|z; 3|4|5",
	} {
		t.Run(text, func(t *testing.T) { readsAs(t, text, Options{}, want) })
	}
}
