// Package jsonb gives JSON texts the meaning of PostgreSQL's type jsonb. eau2 stores such a value
// as it was written, and has no binary form of it.
//
// A [Writer] writes a value as PostgreSQL prints it, also with a part set or deleted. A [Path] is a
// query in the path language of SQL/JSON:
//
//	p, err := jsonb.ParsePath("$.items[*] ? (@.price > 10).name")
//	names, err := p.Query(doc, "{}", nil)
//
// All values that the package takes must be valid JSON without blanks around it.
package jsonb
