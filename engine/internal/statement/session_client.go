package statement

import (
	"context"
	"errors"
	"io"

	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/engine/internal/files/format"
	"github.com/eau2db/eau2/engine/internal/files/input"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/system/activity"
	"github.com/eau2db/eau2/sor"
)

// Client is the other end of a session over a connection. The files in its statements are its own:
// it uploads those that it reads, and COPY returns its rows for the client to write.
type Client struct {
	Addr      string
	NodeAddr  string        // the value of inet_server_addr()
	ProcessID uint32        // the value of pg_backend_pid()
	HangUp    func()        // closes the connection; may be nil
	TLS       bool          // pg_stat_ssl shows this
	Folders   input.Folders // the folders of the node, from which a statement may read if it says so
	Upload    *Upload       // nil if the client has not sent a file
	Source    FileSource    // the files of a LOAD that reads them one by one; may be nil
	Files     *SentFiles    // the files that the statement uses as tables; may be nil
	// Backup is nil, or returns the stream of its RESTORE. Reading fails when ctx ends.
	Backup func(ctx context.Context) io.Reader
	// BackupRoles is backup.Index.Roles for that stream.
	BackupRoles string
	// Copy is nil, or takes the file of its COPY in place of the rows. That has the CopyTyping.
	Copy       FileSink
	CopyTyping format.Typing

	User     catalog.RoleID // who has logged in; 0 for a token
	NoTokens bool           // the node lets anybody in
}

// described returns c for the registry of work. c is nil for this process.
func (c *Client) described() activity.Client {
	if c == nil {
		return activity.Client{Addr: "local"}
	}
	return activity.Client{Addr: c.Addr, User: int64(c.User), ProcessID: c.ProcessID, HangUp: c.HangUp}
}

// sink returns c.Copy for the statement of ctx.
func (c *Client) sink(ctx context.Context) FileSink {
	if c.Copy == nil {
		return nil
	}
	return clientSink{c.Copy, activity.Of(ctx)}
}

// clientSink is a FileSink that records its waits for the client.
type clientSink struct {
	FileSink
	work *activity.Work
}

func (s clientSink) Append(b []byte) error {
	defer s.work.AwaitClient()()
	return s.FileSink.Append(b)
}

// Upload is the file that a client sends with a LOAD.
type Upload struct {
	Name string
	Size int64
	Open func(ctx context.Context) (*sor.Input, error) // reading fails when ctx ends
}

// ErrClientFile is the error for a file that a statement uses as a table, but its client has not
// sent.
var ErrClientFile = errors.New("the client has not sent this file: eau2's own clients send those that a query names " +
	"in single quotes or computes from constants, but none for a subquery, a view or a macro; " +
	"load it with LOAD 'file.sor' INTO t, " +
	"or name one that the nodes see with from_node=true in read_parquet(…) or read_csv(…)")

var errNoUpload = sqlstate.New(sqlstate.FeatureNotSupported, "this client cannot send a file, "+
	"as eau2's own shell and remote.Connect do: LOAD a file of the node WITH (from_node=true)")

// input returns the file of the client that LOAD reads.
func (c *Client) input(ctx context.Context) (input.Files, error) {
	if c.Upload == nil {
		return input.Files{}, errNoUpload
	}
	return input.Files{Name: c.Upload.Name, Size: c.Upload.Size, Open: func() (*sor.Input, error) { return c.Upload.Open(ctx) }}, nil
}
