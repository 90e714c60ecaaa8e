// Command functions runs queries with Go functions, for TestGoFunctions. It is built against
// earlier releases, too, so it uses only their API.
//
// Without an argument it prints the names of its inputs. With a name it prints the answer to that
// input, and the nanoseconds that this has taken.
package main
