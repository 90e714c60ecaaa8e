package sql

import (
	"reflect"
	"strings"
	"testing"

	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
)

func TestEveryBindingOfACallCanBeReached(t *testing.T) {
	for _, d := range syntax.Dialects() {
		for name, entry := range callsOf(d) {
			f := function.BuiltIn(name)
			switch {
			case name != strings.ToUpper(name):
				t.Errorf("%s: %s is not in upper case", d, name)
			case entry.aggregate != nil && (entry.bind != nil || entry.scalar != nil):
				t.Errorf("%s: an aggregate hides %s", d, name)
			case entry.scalar != nil && (f == nil || f.Name != name):
				t.Errorf("%s: %s is not the name of a scalar function", d, name)
			case entry.scalar != nil && entry.bind != nil:
				t.Errorf("%s: a form hides %s", d, name)
			case entry.same != "" && (entry.early != nil || callsOf(d)[entry.same].same != ""):
				t.Errorf("%s: the synonym %s has a variant, or stands for a synonym", d, name)
			}
		}
	}
}

func TestAllDialectsHaveTheFunctionsOfTheTableAndNoOthers(t *testing.T) {
	listed := map[string]bool{"JSON_EACH": true} // it stands in FROM
	for _, f := range builtInFunctions() {
		for _, name := range f.names() {
			if listed[name] && f.as.exists() || f.doc == "" {
				t.Errorf("%s comes twice, or is not documented", name)
			}
			listed[name] = listed[name] || f.as.exists()
			for _, d := range syntax.Dialects() {
				if f.as.exists() && !callsOf(d)[name].exists() {
					t.Errorf("%s lacks %s", d, name)
				}
			}
		}
	}
	for _, d := range syntax.Dialects() {
		for name, entry := range callsOf(d) {
			known := listed[name] || listed[strings.Replace(name, "JSONB_", "JSON_", 1)]
			if !known && function.IsIdentifier(name) {
				t.Errorf("%s has %s, which the table lacks", d, name)
			}
			if entry.same != "" && !listed[entry.same] {
				t.Errorf("%s: %s stands for the unknown %s", d, name, entry.same)
			}
		}
	}
}

// A further name would break the programs and the macros that have it.
func TestNoMoreNamesAreReserved(t *testing.T) {
	var forPrograms, forMacros int
	for name := range callsOf(syntax.Standard) {
		if function.IsIdentifier(name) && FreeName(name) != nil {
			forPrograms++
		}
		if function.IsIdentifier(name) && !isFreeForMacro(name) {
			forMacros++
		}
	}
	if forPrograms != 272 || forMacros != 416 {
		t.Errorf("programs cannot have %d names, and macros %d", forPrograms, forMacros)
	}
}

func TestEveryRuleIsZeroInTheStandardAndSetInAnotherDialect(t *testing.T) {
	for i := range reflect.TypeFor[syntax.Rules]().NumField() {
		name := reflect.TypeFor[syntax.Rules]().Field(i).Name
		isSet := func(d syntax.Dialect) bool { return !reflect.ValueOf(*d.Rules()).Field(i).IsZero() }
		if name != "name" && isSet(syntax.Standard) {
			t.Errorf("the standard dialect sets %s", name)
		}
		used := false
		for _, d := range syntax.Dialects() {
			used = used || isSet(d)
		}
		if !used {
			t.Errorf("no dialect sets %s", name)
		}
	}
}
