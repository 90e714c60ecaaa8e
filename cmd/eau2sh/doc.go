// Eau2sh is the shell of eau2: SQL over files and tables, at a prompt, in one shot or from a
// script.
//
//	eau2sh commits.sor                       the prompt, with the file as table commits
//	eau2sh -e "SELECT COUNT(*) FROM 'commits.sor'"
//	eau2sh -f report.sql --mode csv > report.csv
//
// A statement passes through these files:
//
//	flags.go              the command line becomes options and steps (-e, -f, standard input)
//	script.go             text becomes statements and dot commands
//	shell.go              a statement goes to the session
//	session.go            the session is an engine in this process; tests have another one
//	show.go               the rows go to a renderer
//	render.go             rows become text, with a file for each family of modes
//	render_output.go      the text goes to standard output, a file or a command
//	render_footer.go      a line says what a terminal left out; dot_last.go shows that in a pager
//	terminal_progress.go  meanwhile, a terminal shows the progress
//
// At a prompt, repl.go reads the statements through the interface in terminal_line.go, which also
// has a plain line editor. The real one is chzyer/readline, whose line holds a whole statement.
// terminal_keys.go translates its input and handles pasting, and render_view.go paints its line;
// terminal_history.go, terminal_highlight.go and complete*.go add to it. The commands that begin
// with a dot are in dot.go, dot_*.go and settings.go.
//
// With --web, web.go lends the completion and the history to package internal/webui, which serves
// the page instead of a prompt.
//
// There are two rules. Standard output carries results and nothing else: notes, warnings, timing
// and errors go to standard error, and so does progress, but only to a terminal. And nothing
// buffers a whole result: a renderer gets one row at a time, and .last retains a bounded part.
package main
