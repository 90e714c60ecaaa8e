package sql

import (
	"reflect"
	"strings"
	"testing"

	"github.com/eau2db/eau2/engine/internal/function"
)

func TestEveryBindingOfACallCanBeReached(t *testing.T) {
	for _, d := range Dialects() {
		for name, entry := range d.calls() {
			f := function.BuiltIn(name)
			aggregate := function.BuiltInAggregate(name) != nil
			switch {
			case name != strings.ToUpper(name):
				t.Errorf("%s: %s is not in upper case", d, name)
			case aggregate && (entry.form != nil || entry.scalar != nil || entry.fallback != nil):
				t.Errorf("%s: an aggregate hides %s", d, name)
			case entry.fallback != nil && (f != nil || entry.form != nil):
				t.Errorf("%s: a function or form hides the fallback for %s", d, name)
			case entry.scalar != nil && (f == nil || f.Name != name || entry.form != nil):
				t.Errorf("%s: %s is not the name of a scalar function, or a form hides it", d, name)
			}
		}
	}
}

func TestEveryRuleIsZeroInTheStandardAndSetInAnotherDialect(t *testing.T) {
	for i := range reflect.TypeFor[Rules]().NumField() {
		name := reflect.TypeFor[Rules]().Field(i).Name
		isSet := func(d Dialect) bool { return !reflect.ValueOf(*d.Rules()).Field(i).IsZero() }
		if name != "name" && isSet(Standard) {
			t.Errorf("the standard dialect sets %s", name)
		}
		used := false
		for _, d := range Dialects() {
			used = used || isSet(d)
		}
		if !used {
			t.Errorf("no dialect sets %s", name)
		}
	}
}
