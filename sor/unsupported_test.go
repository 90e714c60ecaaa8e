package sor

import (
	"strings"
	"testing"
)

// outcome returns the rows of a file, or its error.
func outcome(t *testing.T, path string, o Options) string {
	t.Helper()
	got, err := readFile(t, path, o)
	if err != nil {
		return "error: " + err.Error()
	}
	return got.text()
}

func TestContentThatIsNoRowsIsNamed(t *testing.T) {
	const document = "<?xml version=\"1.0\"?>\n<a>1</a>\n"
	for _, c := range []struct {
		name, text string
		o          Options
		want       string
	}{
		{"a.dat", "Obj\x01\x02\x16avro.schema", Options{}, "it is an Avro file"},
		{"a.csv.gz", string(gzipped(t, "ORC\x11\x00\x00\n")), Options{}, "it is an ORC file"},
		{"a.db", "\x01\x02\x03\x04\x05\x06\x07\x08DUCK@\x00", Options{}, "it is a DuckDB database"},
		{"a.csv", document, Options{}, "it is an XML file"},
		{"a", "<a>\n<b>1</b>\n</a>\n", Options{}, "it is an XML file"},
		{"a.xml", document, Options{Format: CSV, Header: NoHeader}, "<a>1</a>"},
		{"a.csv", "<b>x</b>,1\n<b>y</b>,2\n", Options{}, "<b>y</b>|2"},
		{"a.orc", "ORCID,n\nx,1\n", Options{}, "ORCID STRING, n INT; x|1"},
	} {
		if got := outcome(t, write(t, c.name, []byte(c.text)), c.o); !strings.Contains(got, c.want) {
			t.Errorf("%s, %q: %s, not %s", c.name, c.text, got, c.want)
		}
	}
}
