package main

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

func TestTimesAnswerAsInDuckDB(t *testing.T) {
	e, err := openEau2(t.Context(), setup{Side: eau2Memory})
	if err != nil {
		t.Fatal(err)
	}
	defer e.Close()
	d, err := openDuck(t.Context(), setup{Side: duckMemory})
	if err != nil {
		t.Fatal(err)
	}
	defer d.Close()
	layouts := []string{time.DateOnly, time.DateTime, time.RFC3339Nano, "2006-01-02 15:04:05.000", "2006/1/2 15:04", "02.01.2006", "02/01/2006", "01/02/2006 03:04:05 PM"}
	r, text := rand.New(rand.NewPCG(1, 2)), "id,a,b,c0,c1,c2,c3,c4,c5,c6,c7\n"
	for id := range 300 {
		text += fmt.Sprint(id)
		for range 2 {
			text += time.Unix(r.Int64N(3e9)-1e9, r.Int64N(2)*r.Int64N(1e6)*1000).UTC().Format(",2006-01-02 15:04:05.999999")
		}
		for _, layout := range layouts {
			at := time.Date(2023, 12, 31+r.IntN(3), r.IntN(3)*11, 0, 0, r.IntN(2)*5e8, time.FixedZone("", 3600*r.IntN(2)))
			text += "," + at.Format(layout)
		}
		text += "\n"
	}
	path := filepath.Join(t.TempDir(), "t.csv")
	if err := os.WriteFile(path, []byte(text), 0o666); err != nil {
		t.Fatal(err)
	}
	err = d.Run(t.Context(), `SET TimeZone = 'UTC'; CREATE TABLE t AS SELECT id::INT id, a::TIMESTAMP a, b::TIMESTAMP b, c0::DATE c0, c1::TIMESTAMP c1,
		c2::TIMESTAMPTZ c2, c3::TIMESTAMP c3, c4::TIMESTAMP c4, strptime(c5, '%d.%m.%Y') c5, strptime(c6, '%d/%m/%Y') c6,
		strptime(c7, '%m/%d/%Y %I:%M:%S %p') c7 FROM read_csv('`+path+"', all_varchar = true)")
	if err == nil {
		err = e.Run(t.Context(), "LOAD '"+path+"' INTO t")
	}
	if err == nil {
		err = e.Run(t.Context(), "COPY t TO '"+path+".parquet' WITH (times = true)")
	}
	if err != nil {
		t.Fatal(err)
	}
	queries := []string{
		"SELECT t.id, p.c6, EPOCH_MS(p.c2) FROM t JOIN '" + path + ".parquet' p USING (a, c0, c2, c6, c7)",
		"SELECT id, AGE(a::DATE, b::DATE)::TEXT, YEAR(AGE(a, b)), DATE_PART('month', AGE(a, b)), DAY(AGE(a, b)), HOUR(AGE(a, b)) FROM t",
		"SELECT id, DATE_TRUNC('second', a AT TIME ZONE 'UTC' AT TIME ZONE 'America/New_York') FROM t",
	}
	// Weeks differ: see coming-from.md.
	for _, unit := range strings.Fields("microsecond ms second epoch minute hour day dow month quarter year decade century millennium") {
		queries = append(queries, "SELECT id, DATE_DIFF('"+unit+"', a, b), DATE_DIFF('"+unit+"', a::DATE, c6) FROM t")
	}
	for _, unit := range strings.Fields("second minute hour day week month quarter year decade century millennium") {
		queries = append(queries, "SELECT id, DATE_TRUNC('"+unit+"', a), TIME_BUCKET(INTERVAL '1 "+unit+"', b) FROM t")
	}
	for _, width := range []string{"7 minutes", "90 minutes", "3 days", "2 weeks", "5 months"} {
		queries = append(queries, "SELECT id, TIME_BUCKET(INTERVAL '"+width+"', a), TIME_BUCKET(INTERVAL '"+width+"', a, TIMESTAMP '2001-02-03 04:05:06') FROM t")
	}
	for i := range layouts {
		queries = append(queries, fmt.Sprintf("SELECT MIN(id), COUNT(*) FROM t GROUP BY c%d ORDER BY c%[1]d LIMIT 2", i))
		for j := range layouts {
			queries = append(queries, fmt.Sprintf("SELECT id, c%d < c%d, c%[1]d = c%d, c%[1]d >= c%d, (SELECT COUNT(*) FROM t u WHERE u.c%[1]d = t.c%d) FROM t", i, j))
		}
	}
	for _, q := range queries {
		a, errA := read(t.Context(), e, q, false)
		b, errB := read(t.Context(), d, q, false)
		if err := errors.Join(errA, errB, a.differs(b, 0)); err != nil {
			t.Errorf("%s: %v", q, err)
		}
	}
}
