package sor

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/iotest"
)

func TestSoRWithCarriageReturnsAlone(t *testing.T) {
	const table = "c0 INT, c1 STRING; 2|a; 3|b c"
	for text, want := range map[string]string{
		"<2><a>\r<3><\"b c\">":               table,
		"\r<2> <a> \r\r <3><\"b c\">\r":      table,
		"<2><a>\r<3><\"b c\">\r<4><d>\r\n":   table + "; 4|d",
		"<5>\r<6>\n<7>\n":                    "c0 INT; 7",
		"<1\r<1 1>\r<2><a>\r<3><\"b c\">\r":  table,
		"<\"a\r<1>\r<2>\r\">\n":              "c0 STRING; a\r<1>\r<2>\r",
		"<\"a\r<1>\r<2>\r\">x\n<\"b\rc\">\n": "c0 STRING; b\rc",
	} {
		pipe := iotest.OneByteReader(strings.NewReader(text))
		for _, in := range []*Input{FromSource("f.sor", strings.NewReader(text)), FromReader("-", pipe)} {
			if got, err := collect(in, Options{MaxRow: 20}); err != nil || got.text() != want {
				t.Errorf("%s %q: %v, %v", in.name, text, got, err)
			}
		}
	}
}

func TestCarriageReturnsInALaterFile(t *testing.T) {
	dir := t.TempDir()
	for name, text := range map[string]string{"a.sor": strings.Repeat("<2>\n", 600), "b.sor": "<3>\r<4>\r"} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	in, err := Open(filepath.Join(dir, "*.sor"))
	if err != nil {
		t.Fatal(err)
	}
	defer in.Close()
	got, err := collect(in, Options{Restart: restarts})
	if err != nil || len(got.rows) != 602 {
		t.Errorf("%d rows, %v", len(got.rows), err)
	}
}
