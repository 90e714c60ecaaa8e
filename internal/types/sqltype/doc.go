// Package sqltype has the logical types of columns and expressions, and says how their values are
// compared.
//
// A [Type] is a storage type (BOOL, INT, FLOAT or STRING) and a [Kind], which says what the values
// stand for: times, intervals, digits, amounts, decimals, or nested values of some shape. A kind
// never changes a value. Whatever else a type must know, as dates know their order of day and
// month, belongs into its Kind, and then travels with it.
//
// A type may have a [Domain], which says which of its values were declared: integers of 16 bits,
// texts of 20 characters, the labels of an enum. So may the parts of a nested type. Without these
// it is its [Type.Base], which is all that operators and chunks know. The table of types in
// definitions.go has a [Definition] for each type that SQL can name. Dialects disagree about words
// such as INT, so a name that a user may type again comes from [Type.NameIn].
//
// A [Schema] has the names and types of the columns of a plan or a result. A table stores a
// [Declaration] for each STRING column in its manifest, and its values decide what that leaves
// open. Plans, manifests, messages and files have a type as [Type.Encode], beside the [Kind.Byte]
// that older releases read, and apart from them its [Kind.Details], such as a [Subtype].
//
// The [Kind.Collation] of a type gives each string a key, and keys compare by their bytes. So there
// is one order and one equality for all values, and no comparison fails because of an odd string.
// The kind JSON, which has no shape, has the collation of text. It only tells JSON output to leave
// out the quotes, and what is computed from it is text.
package sqltype
