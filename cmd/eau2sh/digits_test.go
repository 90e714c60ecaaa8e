package main

import (
	"strings"
	"testing"

	"github.com/eau2db/eau2/engine"
)

func TestAllModesShowAllDigits(t *testing.T) {
	const digits = "12345678901234567890.12"
	wide, _ := param{text: digits}.value().(engine.Value)
	for _, m := range modes {
		if m.name == "chart" || m.name == "trash" {
			continue
		}
		rows := &list{columns: []engine.Column{{Name: "x", Type: engine.Float}}, rows: [][]engine.Value{{wide}}}
		if got := render(m.name, renderOptions{}, rows); !strings.Contains(got, digits) {
			t.Errorf("%s: got %q", m.name, got)
		}
	}
}
