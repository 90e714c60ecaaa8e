// Package webui serves the page of eau2sh --web: tables, an editor, a grid, profiles, charts and
// the state of a cluster.
//
//	s, err := webui.Listen(webui.Options{DB: db, Conn: conn, Shell: shell})
//	fmt.Println(s.Link())
//	err = s.Serve(ctx)
//
// The page is in static: plain ES modules and CSS, embedded as they are. It posts JSON to /api/…,
// and gets JSON back. What may take long is answered with a stream of events, one on each line, and
// ends when the page closes the request. static/types.js describes all messages.
//
//	server.go     the listener, the routes and the options
//	guard.go      links, the token, and the checks and headers of every request
//	stream.go     requests and streams of events
//	query.go      scripts, and the first rows of their results
//	rows.go       types and BLOBs as the page shows them
//	script.go     the statements of a script, and the one at the cursor
//	arrange.go    the query that sorts and filters a result
//	saved.go      the files with the queries of the editor's tabs
//	catalog.go    tables, completion, history and the cluster
//	profile.go    the profile of a column, which package profile computes
//	download.go   all rows of a query as a file
//	upload.go     files that are dropped on the page
//
// The page is as powerful as the shell: its SQL reads and writes the user's files. So the server
// listens only on loopback, and does nothing for a request without the token. The page puts all
// that it gets into text nodes, and its Content-Security-Policy refuses any other way.
//
// The token is in sessionStorage and travels in a header, because other ports of the machine would
// see a cookie. Statements come by POST as JSON, which a form cannot send, and there are no CORS
// headers. The policy allows only the page's own files, and requires Trusted Types. A download is
// an attachment, at an address that works once.
package webui
