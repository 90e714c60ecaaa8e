package remote

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"slices"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/cluster/wire"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/spool"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/engine/internal/statement"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/files/fileset"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// The rows and files that a program gives a DataFrame travel as the files of its query. Their
// parameters become the paths of these files.

// sentRows describes a parameter whose file is a stream of package spool.
type sentRows struct {
	Param   int      `json:"param"` // the index
	Name    string   `json:"name"`
	Count   int64    `json:"count"`
	Columns [][]byte `json:"columns"` // the names
	Types   [][]byte `json:"types"`   // for sqltype.DecodeType
}

// addSources replaces the rows and files among args by paths, and notes what q must send for them.
func (q *query) addSources(args []syntax.Arg) error {
	for i, a := range args {
		if a.Code == nil {
			continue
		}
		var written string
		switch v := a.Code.Value.(type) {
		case *sql.GoRows:
			written = statement.ParamPath(i, v.Name)
			q.Rows = append(q.Rows, describeRows(i, v))
			q.sources = append(q.sources, sentFile{[]byte(written), []byte(v.Name), rowsSender(v)})
		case *sql.GoFiles:
			written = statement.ParamPath(i, v.Pattern)
			all, err := fileset.InFS(v.FS, v.Pattern)
			if err != nil {
				return fmt.Errorf("%s: %w", a.Code.What, err)
			}
			for _, name := range all {
				q.sources = append(q.sources, sentFile{[]byte(written), []byte(name), fsSender(v.FS, name)})
			}
		default:
			continue
		}
		args[i] = syntax.Arg{Name: a.Name, Value: column.StringValue(written)}
	}
	return nil
}

func describeRows(index int, rows *sql.GoRows) sentRows {
	r := sentRows{Param: index, Name: rows.Name, Count: rows.Count}
	for i, c := range rows.Schema.Columns {
		t := rows.Schema.Type(i)
		encoded := t.EncodeFull()
		if t.HasDomains() {
			encoded = t.EncodeDomains()
		}
		r.Columns, r.Types = append(r.Columns, []byte(c.Name)), append(r.Types, []byte(encoded))
	}
	return r
}

// errPutEnded means that the node takes no more blocks. Finish says why.
var errPutEnded = errors.New("the node has ended the upload")

// blockWriter sends copies of its bytes as the blocks of a put.
type blockWriter struct{ put *wire.Put }

func (w blockWriter) Write(b []byte) (int, error) {
	for part := range slices.Chunk(b, sendBytes) {
		if w.put.Block(slices.Clone(part), nil) != nil {
			return 0, errPutEnded
		}
	}
	return len(b), nil
}

func fsSender(fsys fs.FS, name string) contentSender {
	return func(_ context.Context, put *wire.Put) error {
		f, err := fsys.Open(name)
		if err != nil {
			return fileset.OpenError(name, err)
		}
		defer f.Close()
		if _, err := io.Copy(blockWriter{put}, f); err != nil {
			return fmt.Errorf("read %s: %w", name, err)
		}
		return nil
	}
}

func rowsSender(rows *sql.GoRows) contentSender {
	return func(ctx context.Context, put *wire.Put) error {
		return rows.ScanAll(ctx, func(b *vector.Batch) error {
			return spool.WriteStream(withPlainStrings(b), func(block []byte) error {
				_, err := blockWriter{put}.Write(block)
				return err
			})
		})
	}
}

// withPlainStrings returns b without codes and nested arrays, which a stream cannot have.
func withPlainStrings(b *vector.Batch) *vector.Batch {
	cols := make([]*vector.Vec, b.Width())
	for i := range cols {
		v := b.Col(i)
		if v.Type == column.String {
			v = &vector.Vec{Type: v.Type, Null: v.Null, Str: v.Strings()}
		}
		cols[i] = v
	}
	return vector.NewBatch(b.Len(), cols)
}

// bind replaces the path of r among the parameters by its rows. The client of the session must have
// the file when they are read.
func (r sentRows) bind(params []syntax.Arg, session *statement.Session) error {
	hasColumns := len(r.Columns) > 0 && len(r.Columns) == len(r.Types)
	if r.Param < 0 || r.Param >= len(params) || !hasColumns {
		return cluster.ErrGarbled
	}
	rows, written := &sql.GoRows{Name: r.Name, Count: r.Count}, params[r.Param].Value.Str
	for i, name := range r.Columns {
		t, err := sqltype.DecodeType(string(r.Types[i]))
		if err != nil {
			return err
		}
		rows.Schema.Add(string(name), t)
	}
	rows.Scan = func(ctx context.Context, _ []int, emit func(*vector.Batch) error) error {
		file, err := session.Client.Files.Open(written)
		if err != nil {
			return err
		}
		in := &receivedRows{types: sqltype.FieldTypes(rows.Schema.Columns), memory: session.Memory}
		return in.scan(ctx, file, emit)
	}
	code := &syntax.GoCode{What: r.Name, Value: rows, IsFrame: true}
	params[r.Param] = syntax.Arg{Name: params[r.Param].Name, Code: code}
	return nil
}

// scan passes the rows of a whole stream to emit.
func (r *receivedRows) scan(ctx context.Context, stream io.Reader, emit func(*vector.Batch) error) error {
	r.stream = &spool.StreamReader{From: stream, Types: r.types, Reserve: r.reserve}
	defer func() { r.memory.Shrink(r.held) }()
	for {
		b, err := r.next(ctx)
		if err == io.EOF {
			return nil
		} else if err == nil {
			err = emit(b)
		}
		if err != nil {
			return err
		}
	}
}
