// Package xlsx lets statements read and write Excel workbooks. A program imports it for this side
// effect:
//
//	import _ "github.com/eau2db/eau2/engine/xlsx"
//
// The package knows the file format (ECMA-376): the parts of the archive, their XML, and what a
// number format makes of a number. Package sor finds the table among the cells, and its types.
// Neither direction holds rows in memory. See docs/excel.md.
package xlsx

import (
	"github.com/eau2db/eau2/engine/internal/files/format"
	"github.com/eau2db/eau2/internal/files/workbook"
)

func init() { workbook.Read, format.XLSX.NewWriter = read, newWriter }
