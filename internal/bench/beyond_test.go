package main

import "testing"

func TestDuckDBGetsMoreMemoryIfItRunsOut(t *testing.T) {
	d, err := openDuck(t.Context(), duckFile, "")
	if err != nil {
		t.Fatal(err)
	}
	defer d.Close()
	// A list cannot go to disk. Find a limit that is too small, while twice as much is enough.
	q := query{Name: "list", SQL: "SELECT LEN(LIST(i)) FROM RANGE(2000000) t(i)"}
	for memory := 8 << 20; memory < 1<<30; memory *= 2 {
		if err := limitDuck(t.Context(), d, memory); err != nil {
			t.Fatal(err)
		}
		if _, raised, err := runWithin(t.Context(), []system{d}, q, memory); err == nil {
			if !raised {
				t.Errorf("%d bytes are enough at once, but half as many with a second try were not", memory)
			}
			return
		}
	}
	t.Error("no limit is enough")
}
