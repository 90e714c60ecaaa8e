package syntax

import (
	"strings"

	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/internal/files/objstore"
)

// WithHome returns st with objstore.ExpandHome of the path that it loads, writes or attaches. It
// leaves st itself alone, and so the files that are tables, which stored SQL may name, too.
func WithHome(st Statement) Statement {
	switch st := st.(type) {
	case *Load:
		if !st.FromNode {
			return withHome(*st, func(c *Load) *Ref { return &c.Path })
		}
	case *Copy:
		return withHome(*st, func(c *Copy) *Ref { return &c.Path })
	case *Attach:
		own := withHome(*st, func(c *Attach) *Ref { return &c.Location })
		if path, ok := strings.CutPrefix(own.Location.Name, "sqlite:"); ok {
			own.Location.Name = "sqlite:" + objstore.ExpandHome(path)
		}
		return own
	case *Backup:
		return withHome(*st, func(c *Backup) *Ref { return &c.Dir })
	case *BackupInto:
		return withHome(*st, func(c *BackupInto) *Ref { return &c.Place })
	case *ShowBackups:
		return withHome(*st, func(c *ShowBackups) *Ref { return &c.Place })
	case *ShowBackup:
		return withHome(*st, func(c *ShowBackup) *Ref { return &c.Place })
	case *PruneBackups:
		return withHome(*st, func(c *PruneBackups) *Ref { return &c.Place })
	case *VerifyBackup:
		return withHome(*st, func(c *VerifyBackup) *Ref { return &c.Place })
	case *RestoreBackup:
		return withHome(*st, func(c *RestoreBackup) *Ref { return &c.Place })
	}
	return st
}

func withHome[S any](st S, pathOf func(*S) *Ref) *S {
	path := pathOf(&st)
	path.Name = objstore.ExpandHome(path.Name)
	return &st
}

// ClientFiles returns the files that st itself names as tables, except for those of the node. It
// returns none for a view or a macro, which would outlast them. compute returns the names that an
// expression stands for, if the client can tell.
func ClientFiles(st Statement, compute func(*Query, ast.Expr) []string) []Ref {
	q, table := queryOf(st), Ref{}
	switch st := st.(type) {
	case *CreateTableAs:
		q = st.Query
	case *SetVariable:
		q = st.Query
	case *Copy:
		q = st.Query
	case *Describe:
		q, table = st.Query, st.Table
	case *Summarize:
		q, table = st.Query, st.Table
	case *Refresh:
		if st.Delete != nil {
			q = st.Delete.query
		}
	case *Explain:
		if st.Change != nil {
			return ClientFiles(st.Change, compute)
		}
		q = st.Query
	}
	if table.File {
		return []Ref{table}
	} else if q == nil {
		return nil
	}
	files := q.NamedFiles()
	for _, call := range q.fileCalls {
		if len(call.Args) != 1 {
			continue
		}
		for _, name := range compute(q, call.Args[0]) {
			files = append(files, Ref{Name: name, File: true, Pos: q.Pos(call.Lo)})
		}
	}
	return files
}

// NamedFiles returns those of the ClientFiles of q whose names are written out.
func (q *Query) NamedFiles() (files []Ref) {
	for _, at := range q.fileSources {
		written := q.clientFileTokens(at)
		for i := written.start; i < written.end; i++ {
			if q.isFile(i) {
				files = append(files, Ref{Name: q.value(i), File: true, Pos: q.Pos(i)})
			}
		}
	}
	return files
}

// fileInspectors are the functions beside Readers whose first argument names files to read.
var fileInspectors = WordSet("read_text", "parquet_metadata", "parquet_schema", "sniff_csv")

func readsFiles(function string) bool {
	name := strings.ToLower(function)
	return Readers[name] || fileInspectors[name]
}

// clientFileTokens returns the name or the list of names of the file or call at token at in FROM.
func (s *Tokens) clientFileTokens(at int) tokenRange {
	if s.isFile(at) {
		return tokenRange{at, at + 1}
	}
	name, first := strings.ToLower(s.value(at)), listElement(s, at+2)
	if !readsFiles(name) || s.skip(first.start) != first.end || s.computesFiles(first.start) {
		return tokenRange{}
	}
	var source ast.Source
	if s.kind(first.end) == commaToken { // the parser has reported any error
		_ = s.readOptions(&source, strings.ToUpper(name), first.end+1, s.mate(at+1))
	}
	if source.FromNode {
		return tokenRange{}
	}
	return first
}
