package fileformat

import (
	"strings"
	"testing"
)

var contents = map[string]string{
	"Obj\x01\x04\x14avro.codec":                       "avro",
	"ORC\n\x0b\n\x03\x00\x00":                         "orc",
	"ORC\x08\x03\x10\x03\x82\xf4\x03\x03ORC\x15":      "orc",
	"12345678DUCK@\x00\x00\x00":                       "duckdb",
	"7z\xbc\xaf\x27\x1c":                              "7z",
	"BZh11AY&SY":                                      "bzip2",
	"<stata_dta><header><release>118</release>":       "stata",
	strings.Repeat("\x00", 257) + "ustar  \x00":       "tar",
	"\n<?xml version='1.0'?><a/>":                     "xml",
	"<!-- exported -->\n<a/>":                         "xml",
	"<rows>\n <row>\n  <empty/>\n  <id>1</id>":        "xml",
	"<rows><row><a></a><b>\n text\n</b></row></rows>": "xml",
	"<rows>\n <row id=\"1\"/>":                        "xml",
	"<!DOCTYPE HTML>\n<p>":                            "html",
	"<html lang='en'>":                                "html",

	// Rows that begin in similar ways.
	"ORCID,name\n1,a\n":              "",
	"12345678DUCK,1\n":               "",
	"Obj\x01name\x01n\n":             "",
	"BZh,x\n":                        "",
	"<home> </home>\n<tmp> </tmp>\n": "",
	"<html> <1>\n":                   "",
	"<a> <\"<b>x</b>\">\n":           "",
	"<1><2.5><a=1>\n":                "",
}

func TestContentTellsTheFormat(t *testing.T) {
	for start, want := range contents {
		got := ""
		if f := OfContent([]byte(start)); f != nil {
			got = f.Name
		}
		if got != want {
			t.Errorf("%q is %q, not %q", start, got, want)
		}
	}
}

func FuzzOfContent(f *testing.F) {
	for start := range contents {
		f.Add([]byte(start))
	}
	f.Fuzz(func(t *testing.T, start []byte) {
		if f := OfContent(start); f.Is(Unsupported, Archive, Report) && f.Refusal() == nil {
			t.Errorf("%s has no error", f.Name)
		}
	})
}
