package sor

import (
	"bytes"
	"io"
	"strings"
	"testing"
	"testing/iotest"
)

func TestRowsOfTotals(t *testing.T) {
	const (
		days, lastDay   = "day,shop,sum\n2024-01-05,A,10\n2024-01-06,B,20\n", "sum INT; 2024-01-05|A|10; 2024-01-06|B|20"
		firms, lastFirm = "firm,sum\nShell,10\nBP,20\n", "; BP|20"
		dropped, kept   = "has totals, and was left out", "totals='skip'"
	)
	long := "firm,sum\n" + strings.Repeat("Royal Dutch Shell Company Limited,100\n", 2000) + "BP,20\n"
	for _, c := range []struct{ name, text, want, warning string }{
		{"among dates", days + "Total,,31", lastDay, dropped},
		{"two words", days + "\"Transactions Total\",\"\",\"$30.00\"\r\n", lastDay, dropped},
		{"in another column", days + ",Gesamt:,30\n", lastDay, dropped},
		{"in the last column", "n,shop\n1,A\n2,B\n3,SUM\n", "; 2|B", dropped},
		{"notes", days + ",,\n---,,---\nGrand Total,,30\n\n,,\nPrinted,2024-02-01,\nPage 1\n\n", lastDay, dropped + " with 2 lines below it"},
		{"several", days + "Subtotal,,30\nTax,,3\nTotal,,33\n", lastDay, dropped + " with 2 lines"},
		{"among names", firms + "Totals,30\nPrinted,2024-02-01\n", lastFirm, dropped},
		{"amounts", "firm;sum;unit\nA;1.000,10;EUR\nB;0,20;EUR\nSumme;1.000,30;EUR\n", "; B|0,20|EUR", dropped},
		{"far down", long + "Total,200020\n", lastFirm, dropped},
		{"a firm", firms + "Total,15\n", "; Total|15", kept},
		{"a firm far down", long + "Total,15\n", "; Total|15", kept},
		{"a firm with a rank", "firm,rank,land\nShell,1,NL\nBP,2,UK\nTotal,3,FR\n", "; Total|3|FR", kept},
		{"a shop", days + "2024-01-07,Total,30\n", "; 2024-01-07|Total|30", kept},
		{"a firm and the total", firms + "Total,15\nGrand total,45\n", "; Total|15", dropped},
		{"subtotals", firms + "Total,30\nEni,5\nTotal,5\n", "; Eni|5; Total|5", "WHERE"},
		{"rows below", firms + "Total,30\nEni,5\n", "; Eni|5", "WHERE"},
		{"a firm above others", firms + "Total,15\nEni,5\n", "; Total|15; Eni|5", ""},
		{"the only row", "firm,sum\nTotal,15\n", "; Total|15", ""},
		{"a part of a word", firms + "TotalEnergies,30\n", "; TotalEnergies|30", ""},
		{"within a value", "n,note\n1,\"a\nTotal,1\nb\"\n", "; 1|a\nTotal,1\nb", ""},
		{"within a long value", "n,note\n1,\"" + strings.Repeat("1,2\n", 20_000) + "Total,1\nb\"\n", "1,2\nTotal,1\nb", ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			for _, r := range readsAs(t, c.text, Options{Restart: restarts}, c.want) {
				if got := strings.Join(r.Warnings(), "\n"); !strings.Contains(got, c.warning) || (got == "") != (c.warning == "") {
					t.Errorf("the warnings are %q, want %q", got, c.warning)
				}
			}
		})
	}
	readsAs(t, firms+"Total,30\n", Options{CSV: CSVOptions{Totals: "keep"}}, "; Total|30")
	readsAs(t, firms+"Total,15\nThe end\n", Options{CSV: CSVOptions{Totals: "skip"}}, lastFirm)
	readsAs(t, firms, Options{CSV: CSVOptions{Totals: "skip"}}, lastFirm)
	readsAs(t, long+"Eni,0.5\nTotal,200020.5\n", Options{Restart: restarts}, "; Eni|0.5")
}

// A stream loses what a file loses, however it is read, and that is never more than its end.
func FuzzTotals(f *testing.F) {
	f.Add("a,1\nb,2\nTotal,3\n\nnote", uint16(0))
	f.Add("\"a\n,\r,Sum,,1\n", uint16(2))
	f.Add("Total,9999999\n", uint16(16380))
	f.Add("Total,9999999\n", uint16(20000))
	f.Fuzz(func(t *testing.T, end string, rows uint16) {
		text := []byte("k,v\n" + strings.Repeat("x,1\n", int(rows)) + end)
		finder := totalsFinder{layout: &Layout{Delimiter: ',', Width: 2, Start: 4}}
		at := max(len(text)-tailBytes, 0)
		n, want := finder.find(text[at:], int64(at))
		var found footer
		got, err := io.ReadAll(&totalsReader{r: iotest.HalfReader(bytes.NewReader(text)), finder: finder, found: &found})
		if err != nil || !bytes.Equal(got, text[:at+n]) || found != want {
			t.Errorf("%v, %d bytes and %v, want %d and %v", err, len(got), found, at+n, want)
		}
	})
}
