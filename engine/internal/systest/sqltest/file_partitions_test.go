package sqltest

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

// partitioned writes a file for each month of two years, and one without a month. Each has two
// rows.
func partitioned(t *testing.T, e *Engine, ending string) (dir string) {
	t.Helper()
	dir = filepath.Join(t.TempDir(), "sales")
	for _, year := range []int{2023, 2024} {
		for _, month := range []string{"01", "02", "12", "__HIVE_DEFAULT_PARTITION__"} {
			folder := filepath.Join(dir, fmt.Sprintf("year=%d", year), "month="+month)
			text := fmt.Sprintf("COPY (SELECT %d AS id, 'x' AS t UNION ALL SELECT %[1]d + 1, NULL) TO '%s'", 10*year, filepath.Join(folder, "a."+ending))
			if err := os.MkdirAll(folder, 0o700); err != nil {
				t.Fatal(err)
			}
			RowsOf(t, e, text)
		}
	}
	return dir
}

func TestFoldersGiveColumnsAndConditionsSkipFiles(t *testing.T) {
	e := OpenEngine(t, Options{})
	for i, ending := range []string{"csv", "tsv", "json", "jsonl", "sor", "parquet", "arrow"} {
		dir := partitioned(t, e, ending)
		for j, path := range []string{dir, filepath.Join(dir, "*/*/*."+ending), filepath.Join(dir, "**", "*."+ending)} {
			if !InShare(i+j, 6, 2) {
				continue
			}
			for _, c := range []struct {
				condition, want string // the number of rows, and the first year and month
				files           int    // that are read
			}{
				{"true", "16 2023 1", 8},
				{"year = 2024 AND month >= 2", "4 2024 2", 2},
				{"month IS NULL", "4 2023 NULL", 2},
				{"year IN (2024, 2030) OR month = 12", "10 2023 1", 5},
				{"year > 2000 + 24", "0 NULL NULL", 0},
			} {
				from := " FROM '" + path + "' WHERE " + c.condition
				if got := strings.Join(Cells(RowsOf(t, e, "SELECT COUNT(*), MIN(year), MIN(month)"+from)[0]), " "); got != c.want {
					t.Errorf("%s: %s, not %s", from, got, c.want)
				}
				plan := fmt.Sprint(RowsOf(t, e, "EXPLAIN SELECT *"+from))
				if want := fmt.Sprintf(", %d of 8 files", c.files); c.files > 0 && !strings.Contains(plan, want) {
					t.Errorf("%s: no %q in %s", from, want, plan)
				}
			}
			join := strings.ReplaceAll("SELECT a.month, COUNT(*) FROM f a JOIN f b ON a.month = b.month AND a.year < b.year WHERE a.month < 2 GROUP BY a.month", " f ", " '"+path+"' ")
			if got := strings.Join(Cells(RowsOf(t, e, join)[0]), " "); got != "1 4" {
				t.Errorf("%s: %s", join, got)
			}
		}
	}
}

func TestFoldersGiveColumnsToLoadedTables(t *testing.T) {
	e := OpenEngine(t, Options{})
	for _, ending := range []string{"csv", "parquet"} {
		dir := partitioned(t, e, ending)
		RowsOf(t, e, "LOAD '"+dir+"' INTO "+ending)
		RowsOf(t, e, "LOAD '"+dir+"' INTO "+ending+" WITH (append=true)")
		if got := strings.Join(Cells(RowsOf(t, e, "SELECT COUNT(*), SUM(month) FROM "+ending)[0]), " "); got != "32 120" {
			t.Errorf("%s: %s", ending, got)
		}
		one := filepath.Join(dir, "year=2023/month=01/a."+ending)
		if got := len(RowsOf(t, e, "SELECT * FROM '"+one+"'")[0]); got != 2 {
			t.Errorf("a file that is named itself has %d columns", got)
		}
	}
}
