package remote

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"
	"time"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/cluster/wire"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/engine/internal/statement"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/internal/files/fileset"
	"github.com/eau2db/eau2/internal/files/objstore"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/sor"
)

// A put cannot return rows, so the files of a query go ahead of it, in a put of their own. The node
// answers with an id, and holds the files while the put is open, until a query with that id takes
// them. The client alone chooses the files, from the text of its statements: a value that only
// the node can compute names none, or a node could ask for any file.

// sentFile describes a file in the request nameFiles.
type sentFile struct {
	Written []byte `json:"written"` // the file, directory or pattern as the statement has it
	Name    []byte `json:"name"`    // empty for a pattern that matches no file
	send    contentSender
}

// contentSender sends the blocks of a file.
type contentSender func(context.Context, *wire.Put) error

// endOfFile is the metadata that follows the blocks of each file.
const endOfFile = "end"

// maxListBytes is the longest list of sentFiles that fits in a request. In place of a longer one the
// request has their number, and each sentFile takes the place of its endOfFile.
const maxListBytes = 1<<20 + 60<<10

// runWithFiles is run for a statement that may use files of the client as tables.
func (c *Client) runWithFiles(ctx context.Context, st syntax.Statement, q query) (*statement.Result, error) {
	refs := syntax.ClientFiles(st, func(in *syntax.Query, e ast.Expr) []string {
		return sql.ClientPaths(ctx, in, e, c.pathVariables())
	})
	refs = slices.DeleteFunc(refs, func(ref syntax.Ref) bool {
		isRef := func(f sentFile) bool { return string(f.Written) == ref.Name }
		return q.ReadOnly || slices.ContainsFunc(q.sources, isRef)
	})
	if len(refs) == 0 && q.sources == nil {
		return c.run(ctx, st, q)
	}
	var losses loss.Tally
	sending, stop := context.WithCancel(loss.With(ctx, &losses))
	defer stop()
	files, warnings, unsent := listFiles(sending, refs)
	files = append(files, q.sources...)
	if files != nil {
		var err error
		if q.Files, err = c.sendFiles(sending, files); errors.Is(err, wire.ErrNoHandler) {
			if q.sources != nil {
				return nil, sqlstate.New(sqlstate.FeatureNotSupported,
					"the node is too old to query the rows or files of a program: upgrade it, or write them to a table")
			}
			unsent = errors.New("the node is too old to query a file of the client: upgrade it, or LOAD the file")
		} else if err != nil {
			return nil, c.refine(ctx, err, string(q.Text))
		}
	}
	r, err := c.run(ctx, st, q) // the statement may not need the files that were not sent
	if err == nil {
		r.Warnings = slices.Concat(warnings, r.Warnings, losses.Warnings())
	}
	if e := (*syntax.Error)(nil); unsent != nil && errors.Is(err, statement.ErrClientFile) && errors.As(err, &e) {
		const hint = "from_node=true in read_parquet(…) or read_csv(…) names a file of the node"
		cause := errors.Join(unsent, statement.ErrClientFile)
		err = syntax.NewError(string(q.Text), e.Pos, unsent.Error(), hint, cause)
	}
	return r, err
}

// notePaths records the strings that the client itself computes for a variable, if it can.
func (c *Client) notePaths(ctx context.Context, st *syntax.SetVariable) {
	var paths []string
	if e := st.Value(); e != nil {
		paths = sql.ClientPaths(ctx, st.Query, e, c.pathVariables())
	}
	if paths == nil {
		c.paths.Delete(st.Name)
	} else {
		c.paths.Store(st.Name, paths)
	}
}

// pathVariables returns the variables that may name files: those with the values of notePaths.
func (c *Client) pathVariables() (own []syntax.Arg) {
	for _, v := range c.session.Settings().Variables {
		if paths, ok := c.paths.Load(v.Name); ok && slices.Equal(paths.([]string), sql.PathsOf(v)) {
			own = append(own, v)
		}
	}
	return own
}

// listFiles returns the files that refs stand for, and the first reason why one stands for none.
func listFiles(ctx context.Context, refs []syntax.Ref) (files []sentFile, warnings []string, unsent error) {
	seen := map[string]bool{}
	for _, ref := range refs {
		if seen[ref.Name] {
			continue
		}
		seen[ref.Name] = true
		found, more, err := findPlainFiles(ctx, objstore.ExpandHome(ref.Name), readoptions.Table{})
		warnings = append(warnings, more...)
		if err == nil {
			_, err = sor.StampOf(found)
		}
		if errors.Is(err, fs.ErrNotExist) && strings.ContainsAny(ref.Name, fileset.Wildcards) {
			if len(sor.Files(found)) == 0 { // the statement may allow that
				files = append(files, sentFile{Written: []byte(ref.Name), send: pathSender("")})
				continue
			}
		}
		if err != nil {
			unsent = cmp.Or(unsent, err)
			continue
		}
		paths := sor.Files(found)
		if paths == nil {
			unsent = cmp.Or(unsent, fmt.Errorf("open %s: it has no files with rows", objstore.Name(found)))
		}
		files = append(files, sentFiles(ref.Name, paths)...)
	}
	return files, warnings, unsent
}

// sentFiles describes the files at some paths, for which a statement has one name.
func sentFiles(written string, paths []string) (files []sentFile) {
	for _, path := range paths {
		files = append(files, sentFile{[]byte(written), []byte(objstore.Name(path)), pathSender(path)})
	}
	return files
}

// sendFiles returns the id under which the node holds some files until ctx ends.
func (c *Client) sendFiles(ctx context.Context, files []sentFile) (id string, _ error) {
	ids := make(chan string, 1)
	request, end := cluster.Encode(files), func(sentFile) []byte { return []byte(endOfFile) }
	if len(request) > maxListBytes {
		request, end = cluster.Encode(len(files)), func(f sentFile) []byte { return cluster.Encode(f) }
	}
	put, err := c.conn.Put(ctx, nameFiles, request, func(id []byte) {
		select {
		case ids <- string(id):
		default:
		}
	})
	if err != nil {
		return "", err
	}
	context.AfterFunc(ctx, put.Abort)
	for _, file := range files {
		if err := file.send(ctx, put); err != nil && !errors.Is(err, errPutEnded) {
			return "", err
		} else if err != nil || put.Metadata(end(file)) != nil {
			break // Finish says why
		}
	}
	select {
	case id := <-ids:
		return id, nil
	case <-put.Done():
		_, err := put.Finish()
		if errors.Is(err, cluster.ErrGarbled) && request[0] != '[' {
			err = fmt.Errorf("the node is too old to take %d files at once: upgrade it: %w", len(files), err)
		}
		return "", cmp.Or(err, cluster.ErrGarbled)
	}
}

// pathSender returns the sender of the file at a path of package sor, or of nothing for "".
func pathSender(path string) contentSender {
	return func(ctx context.Context, put *wire.Put) error {
		if path == "" {
			return nil
		}
		f, err := sor.OpenRaw(path)
		if err != nil {
			return err
		}
		defer f.Close()
		return sendFile(ctx, put, f)
	}
}

// filesTime is how long files wait for their query.
const filesTime = time.Minute

// holdFiles receives the files of a query, and offers them to takeFiles.
func (s *service) holdFiles(
	ctx context.Context, request []byte, in *wire.Receiver, back func([]byte) error,
) (_ []byte, err error) {
	c := s.conn(ctx)
	_, end, err := c.Admit(ctx, len(request))
	if err != nil {
		return nil, c.LogFailure("", err)
	}
	memory, reserved := exec.MemoryOf(ctx, s.Core.Memory), int64(0)
	defer func() { memory.Shrink(reserved) }()
	files, err := s.receiveFiles(request, in, func(bytes int64) error {
		err := memory.Grow(bytes, "the files of a client")
		if err == nil {
			reserved += bytes
		}
		return err
	})
	end(err) // the query needs the place
	if err != nil {
		return nil, fmt.Errorf("receive the files of the statement: %w", err)
	}
	waiting, taken := context.WithTimeout(ctx, filesTime)
	defer taken()
	id := rand.Text()
	s.held.Store(id, heldFiles{files, taken})
	if err = back([]byte(id)); err == nil {
		<-waiting.Done()
	}
	if _, unused := s.held.LoadAndDelete(id); unused {
		files.Close()
	}
	return nil, err
}

// heldFiles wait for their query.
type heldFiles struct {
	*statement.SentFiles
	taken func()
}

// receiveFiles calls reserve with the memory for each file that the request does not describe.
func (s *service) receiveFiles(request []byte, in *wire.Receiver, reserve func(int64) error) (*statement.SentFiles, error) {
	const fileBytes = 512 // an objstore.Object, in a slice that doubles
	var listed []sentFile
	var count int
	if cluster.Decode(request, &count) != nil {
		if err := cluster.Decode(request, &listed); err != nil {
			return nil, err
		}
		count = len(listed)
	}
	files, err := s.Core.NewSentFiles()
	if err != nil {
		return nil, err
	}
	for i := 0; i < count; {
		m, err := in.Next()
		if err == nil {
			s.Stats.LoadBytes.Add(int64(len(m.Block)))
			_, err = files.Write(m.Block)
		}
		var f sentFile
		switch {
		case err != nil:
		case listed != nil && string(m.Metadata) == endOfFile:
			f = listed[i]
		case listed == nil && len(m.Metadata) > 0:
			err = cmp.Or(reserve(int64(fileBytes+len(m.Metadata))), cluster.Decode(m.Metadata, &f))
		default:
			continue
		}
		if err != nil {
			files.Close()
			return nil, unexpectedEnd(err)
		}
		files.EndFile(string(f.Written), string(f.Name))
		i++
	}
	return files, nil
}

// takeFiles returns a copy of a client with the files of an id, which the caller must close.
func (s *service) takeFiles(client statement.Client, id string) (*statement.Client, error) {
	found, ok := s.held.LoadAndDelete(id)
	if !ok {
		return nil, errors.New("the node no longer has the files of the statement: run it again")
	}
	held := found.(heldFiles)
	held.taken()
	client.Files = held.SentFiles
	return &client, nil
}
