package fileformat

import "testing"

func TestEachEndingAndNameHasOneFormat(t *testing.T) {
	for _, f := range table {
		if Named(f.Name) != f {
			t.Errorf("two formats are called %s", f.Name)
		}
		for _, ending := range f.Endings {
			if got := OfEnding("dir.csv/a" + ending); got != f {
				t.Errorf("%s belongs to %v and %s", ending, got, f.Name)
			}
		}
	}
}

func TestNames(t *testing.T) {
	for _, c := range []struct {
		name, stem string
		data       bool
	}{
		{"a.csv.gz", "a", true}, {"a.pq", "a", true}, {"A.JSON.ZST", "A.JSON.ZST", true}, {"a.tab", "a.tab", true},
		{"a.xlsx", "a", true}, {"a.xls", "a.xls", false}, {"a.gz", "a", false}, {"README.md", "README.md", false}, {"a.csv.crc", "a.csv.crc", false},
	} {
		if stem, data := Stem(c.name), IsData(c.name); stem != c.stem || data != c.data {
			t.Errorf("%s: stem %s, data %v", c.name, stem, data)
		}
	}
}
