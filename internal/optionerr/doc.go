// Package optionerr lets an error name the option of the program that would have prevented it. The
// message stays generic: a program that has flags for its options can add the flag.
package optionerr
