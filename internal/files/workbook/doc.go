// Package workbook is what the engine knows of Excel workbooks without linking their code: cells,
// ranges, and the function through which engine/xlsx hands the rows of a sheet to package sor.
//
//	sheet, err := workbook.Read(ctx, workbook.Request{File: f}, func(r workbook.Row) error { … })
package workbook
