// Package enginetest opens engines and clusters for tests, and fills them with tables. Begin with
// [OpenEngine] and [OpenNodes]. Tests import this package, and package engine, with a dot.
package enginetest
