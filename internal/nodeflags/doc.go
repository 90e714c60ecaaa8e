// Package nodeflags has the flags with which a node joins those of other machines. eau2sh serve and
// app.Main share them:
//
//	var f nodeflags.Flags
//	f.Define(flag.CommandLine)
//	flag.Parse()
//	err := f.Check()
//
// It is remote.Join that decides which of them an address needs.
package nodeflags
