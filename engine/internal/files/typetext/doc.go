// Package typetext formats values of types that eau2 does not have as the strings that stand for
// them: dates, times, intervals and decimals. All formats use it, so a value is the same from each
// of them.
package typetext
