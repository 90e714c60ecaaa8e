// Package scripts has the shell scripts of the Makefile, and the tests of stages.sh. The scripts
// run at the root of the tree, and find the go command in $GO.
package scripts
