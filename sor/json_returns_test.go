package sor

import (
	"fmt"
	"strings"
	"testing"
)

func TestJSONWithCarriageReturnsAlone(t *testing.T) {
	for _, text := range []string{
		"{\"a\":1}\r{\"a\":2}\r", "{\"a\":1}\r\r {\"a\":2}", "{\"a\":1}\n\r{\"a\":2}", "{\r \"a\": 1\r}\r{\r \"a\":\r2\r}\r", "[\r{\"a\":1},\r{\r\"a\":2}\r]",
	} {
		got, err := collect(FromSource("f.json", strings.NewReader(text)), Options{})
		if err != nil || got.text() != "a INT; 1; 2" {
			t.Errorf("%q: %v, %v", text, err, got.rows)
		}
	}
	got, err := collect(FromReader("f.json", strings.NewReader("{\r\"a\":\"x\ry\"\r}")), Options{})
	if err != nil || got.text() != "a STRING; x\ry" {
		t.Errorf("%v, %q", err, fmt.Sprint(got.rows))
	}
}
