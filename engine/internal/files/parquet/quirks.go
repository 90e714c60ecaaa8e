package parquet

import (
	"fmt"
	"slices"
	"strings"
)

// quirks says what is known of the program that wrote a file, and where it deviates from the
// format.
type quirks struct {
	ordered    bool // min_value and max_value have the order of their types, although the file does not say so
	exact      bool // the bounds of strings are the true minimum and maximum
	distinct   bool // a dictionary has each value once
	loose      bool // the bounds can be values that are in no row
	miscounts  bool // the number of NULLs can be wrong
	badBounds  bool // values can lie outside the bounds
	badStrings bool // the same for byte arrays, whose number of NULLs can be wrong, too
	onePage    bool // a column of a row group is one page, however large
	cutsTexts  bool // except for strings without a dictionary
	shortSize  bool // the size of a column lacks the header of its dictionary

	// Many writers have compared the bytes of decimals in a wrong order: parquet-cpp
	// (PARQUET-1655), Polars (polars issue 29347), ClickHouse. So only the bounds of some writers
	// count.
	fixedDecimals  bool // those of decimals in byte arrays of a fixed length are right
	binaryDecimals bool // the same for byte arrays of any length
}

// quirksOf returns the quirks of the writer that created_by names.
func quirksOf(createdBy string) (a quirks) {
	name, number, _ := strings.Cut(strings.ToLower(createdBy), " version ")
	version := make([]int, 3)
	_, _ = fmt.Sscanf(number, "%d.%d.%d", &version[0], &version[1], &version[2]) // missing parts stay 0
	before := func(fixed ...int) bool { return slices.Compare(version, fixed) < 0 }
	if strings.HasPrefix(name, "polars") { // the writer may name the language, too
		name = "polars"
	}
	a.distinct = slices.Contains([]string{"eau2", "duckdb", "parquet-cpp-arrow", "parquet-mr"}, name)
	a.fixedDecimals = slices.Contains([]string{"eau2", "duckdb", "parquet-cpp-arrow", "parquet-mr"}, name)
	switch name {
	case "eau2":
		a.exact, a.onePage, a.cutsTexts = true, true, true
	case "duckdb":
		a.ordered = true // DuckDB writes column orders from 1.5 on
		a.onePage = true
	case "parquet-cpp": // pyarrow up to 3
		a.loose, a.miscounts, a.badStrings = true, true, true
	case "parquet-cpp-arrow":
		// For categorical columns it counted no NULLs, and took the bounds of the whole dictionary
		// (ARROW-12513, ARROW-11634).
		a.loose, a.miscounts = before(6, 0, 0), before(6, 0, 0)
		// For categorical columns in several batches it looked only at the first (apache/arrow issue
		// 15042). The footer does not tell which strings were categorical.
		a.badStrings = before(11, 0, 0)
	case "parquet-rs":
		a.miscounts = before(5, 0, 0)  // 0 if all rows are NULL (arrow-rs issue 306)
		a.badStrings = before(5, 2, 0) // shorter strings came first (arrow-rs issue 641)
		// See arrow-rs pull request 1621, and issue 11073 for byte arrays of any length.
		a.fixedDecimals = !before(14, 0, 0)
	case "parquet-mr":
		a.shortSize = before(1, 2, 9) // PARQUET-816
		a.binaryDecimals = true
	case "polars":
		a.miscounts = true // once for each page (polars issue 29321)
	case "arrow2 - native rust implementation of arrow": // older Polars; it gives no version
		a.miscounts = true // dictionary columns are affected (arrow2 issue 1414)
		a.badBounds = true // the maximum can be too small (polars issue 7842)
	}
	return a
}
