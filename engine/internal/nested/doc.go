// Package nested converts between the JSON text of lists, structs and maps, and typed vectors.
//
// The text is the value, so operators, keys, spill files and messages need no further type. A list
// is an array, and a struct or map is an object. Within them a NULL is null, BOOL, INT, FLOAT and
// DECIMAL are JSON's words and numbers, a nested value is itself, and every other STRING is a JSON
// string. The shape in the [collate.Type] says what these stand for.
//
// Text that eau2 writes has no blanks, but text from a file stays as it is. Any text may occur in
// any column, so a part that does not fit its type is NULL, and is noted for a warning.
package nested
