package matching

import "fmt"

// Gaps returns warnings about the files that lack a column which another of them has. has says for
// each file which of the columns it has.
func Gaps(columns, files []string, has [][]bool) (warnings []string) {
	const most = 5
	anyHas := make([]bool, len(columns))
	for _, own := range has {
		for col := range columns {
			anyHas[col] = anyHas[col] || own[col]
		}
	}
	n := 0
	for i, file := range files {
		var lacking []string
		for col, name := range columns {
			if anyHas[col] && !has[i][col] {
				lacking = append(lacking, name)
			}
		}
		if lacking == nil {
			continue
		}
		n++
		if n <= most {
			warnings = append(warnings, fmt.Sprintf(
				"%s: it has no column %s, so its rows have NULL there; union_by_name=true allows that",
				file, joinNames(lacking)))
		}
	}
	if n > most {
		warnings = append(warnings, fmt.Sprintf("%d of the files lack columns", n))
	}
	return warnings
}
