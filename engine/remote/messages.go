package remote

import (
	"encoding/json"
	"errors"
	"slices"
	"time"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/files/format"
	"github.com/eau2db/eau2/engine/internal/goapi/govalue"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/engine/internal/statement"
	"github.com/eau2db/eau2/engine/internal/vector/nested"
	"github.com/eau2db/eau2/engine/internal/vector/set"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/sor"
)

// Names of the requests that clients send to a node. Requests and replies are JSON. Strings of
// users may be invalid UTF-8, so they are sent as bytes.
const (
	nameQuery     = "sql/query"     // stream: receives a query, sends its rows
	nameCreate    = "sql/create"    // put: receives the columns of a table, then new rows
	nameLoad      = "sql/load"      // put: receives a LOAD and its file, returns the outcome
	nameLoadEach  = "sql/loadeach"  // put: receives a LOAD and the files that it asks for, returns the outcome
	nameFiles     = "sql/files"     // put: receives the files that a query uses as tables
	nameTarget    = "sql/target"    // call: receives an appendRequest, returns an appendTarget
	nameAppend    = "sql/append"    // put: receives an appendRequest and its rows, returns the outcome
	nameStored    = "sql/stored"    // stream: receives the name of a table, sends it as it is stored
	nameSnapshot  = "sql/snapshot"  // stream: sends a list of all tables, and then each as nameStored does
	nameBackupEnd = "sql/backupend" // call: receives whether a BACKUP of the client has succeeded
	nameRestore   = "sql/restore"   // put: receives a RESTORE and its backup, returns the outcome
	nameTables    = "sql/tables"    // call: returns the tables
	nameFunctions = "sql/functions" // call: returns the functions
	nameDialect   = "sql/dialect"   // call: returns the dialect of the node's engine

	inTransaction = "/transaction" // follows nameQuery, nameLoad, nameLoadEach, nameAppend and nameRestore
)

// query is a statement as it is sent to a node.
type query struct {
	Text      []byte  `json:"text"`
	Params    []param `json:"params,omitempty"`
	Variables []param `json:"variables,omitempty"`  // the variables of the client's session
	Progress  bool    `json:"progress,omitempty"`   // send the progress
	MySQL     bool    `json:"mysql,omitempty"`      // the statement is in the dialect of MySQL
	Postgres  []byte  `json:"postgres,omitempty"`   // Text, if it is in that dialect
	Dialect   string  `json:"dialect,omitempty"`    // the name of any other dialect but the standard one
	InDialect []byte  `json:"in_dialect,omitempty"` // Text, if there is such a name
	Size      int64   `json:"size,omitempty"`       // the size of the file of a LOAD, or 0 if not known
	File      []byte  `json:"file,omitempty"`       // name of the file
	Sending   int     `json:"sending,omitempty"`    // firstUpload or secondUpload, or 0 if the file comes only once
	Files     string  `json:"files,omitempty"`      // the id with which the node has answered nameFiles

	Rows    []sentRows `json:"rows,omitempty"` // the parameters that stand for rows among the Files
	sources []sentFile // the files that parameters stand for; see addSources

	Constraints bool   `json:"constraints,omitempty"` // the setting
	Strict      *bool  `json:"strict,omitempty"`      // likewise; nil leaves it to the node
	SearchPath  string `json:"search_path,omitempty"` // likewise
	History     string `json:"history,omitempty"`     // likewise; "" leaves it to the node
	ReadOnly    bool   `json:"read_only,omitempty"`   // the node must not let the statement write
	Digits      bool   `json:"digits,omitempty"`      // the client reads note.Digits
	Private     bool   `json:"private,omitempty"`     // see statement.Session; older nodes warn of TEMPORARY
	suffix      string // ends the name of the call; see Client.forward

	Caps        map[string]string `json:"caps,omitempty"`         // see statement.Session.CapSettings
	LockTimeout time.Duration     `json:"lock_timeout,omitempty"` // the setting; older nodes ignore it

	BackupRoles []byte `json:"backup_roles,omitempty"` // see backup.Index.Roles; older nodes ignore it

	// Copy is the typing of the file of a COPY, if the client takes that in place of the rows: see
	// fileSender. Older nodes ignore it.
	Copy    *format.Typing         `json:"copy,omitempty"`
	encoded *statement.EncodedFile // gets that file
	isCopy  bool                   // the client writes the rows to a file

	session *statement.Session // the session of the client, with the settings of its transaction
}

// zoneMark stands in Dialect before the setting TimeZone, unless that is UTC. So an older node
// knows no such dialect, and does not run the statement in the wrong zone.
const zoneMark = " in "

// MarshalJSON leaves Text out in the dialects that an older node would take for the standard one.
func (q query) MarshalJSON() ([]byte, error) {
	type plain query
	if q.Postgres != nil {
		q.Postgres, q.Text = q.Text, nil
	} else if q.Dialect != "" {
		q.InDialect, q.Text = q.Text, nil
	}
	return json.Marshal(plain(q))
}

// A node need not buffer a file that the client can send again. It answers the first upload with
// sor.ErrNotKept if it needs a second pass over the text.
const (
	firstUpload = 1 + iota
	secondUpload
)

// param is a parameter of a statement.
type param struct {
	Name    string      `json:"name,omitempty"`
	Type    column.Type `json:"type"`
	Kind    byte        `json:"kind,omitempty"`    // the byte of a sqltype.Kind
	Logical string      `json:"logical,omitempty"` // the encoded type, if Kind does not have all of it
	Details string      `json:"details,omitempty"` // see sqltype.Kind.Details
	Null    bool        `json:"null,omitempty"`
	Int     int64       `json:"int,omitempty"` // holds a BOOL, too
	Float   float64     `json:"float,omitempty"`
	Str     []byte      `json:"str,omitempty"`
	Set     []byte      `json:"set,omitempty"`  // instead of a value
	List    []param     `json:"list,omitempty"` // the values of a parameter of type listType
	Go      []byte      `json:"go,omitempty"`   // an encoded govalue.Datum; older nodes ignore it
}

// note is a message of a node about a statement, besides its rows.
type note struct {
	Progress *exec.Progress `json:"progress,omitempty"`
	Outcome  *outcome       `json:"outcome,omitempty"`  // complete in the last note
	Done     bool           `json:"done,omitempty"`     // no more rows follow
	Reset    bool           `json:"reset,omitempty"`    // the client must drop the blocks of its file so far
	Fetch    *uint          `json:"fetch,omitempty"`    // the client must send this file of its list
	Prefetch []int          `json:"prefetch,omitempty"` // with Fetch: that file and the next ones
	// Digits has the vector.Vec.Digits of each column of the record that the note comes with.
	Digits [][]string `json:"digits,omitempty"`
}

// outcome is the result of a statement except for its rows.
type outcome struct {
	Kinds    []byte      `json:"kinds,omitempty"` // the kinds of the columns
	Affected int64       `json:"affected,omitempty"`
	LastID   int64       `json:"last_id,omitempty"`
	Loaded   *sor.Report `json:"loaded,omitempty"`
	Message  []byte      `json:"message,omitempty"`
	Warnings [][]byte    `json:"warnings,omitempty"`

	Types     []string `json:"types,omitempty"`     // see sqltype.Naming.Columns; Kinds has no domains
	Described []string `json:"described,omitempty"` // see sqltype.Naming

	Wide map[int]string `json:"wide,omitempty"` // see statement.Result.WideColumns
}

func outcomeOf(r *statement.Result) *outcome {
	o := &outcome{Kinds: r.Kinds.Bytes(), Affected: r.Affected, LastID: r.LastInsertID, Loaded: r.Loaded, Message: []byte(r.Message)}
	o.Described, o.Wide = r.Naming.Described, r.WideColumns()
	if r.Naming.Vocabulary != 0 && slices.ContainsFunc(r.Naming.Declared, sqltype.Kind.HasDomains) {
		for i := range r.Columns {
			o.Types = append(o.Types, r.Naming.Name(i, r.Type(i)))
		}
	}
	for _, w := range r.Warnings {
		o.Warnings = append(o.Warnings, []byte(w))
	}
	return o
}

// apply copies the outcome to r.
func (o *outcome) apply(r *statement.Result) {
	own := r.Warnings // the warnings of an earlier outcome, and of the client
	r.Kinds, r.Affected, r.Loaded, r.Message = sqltype.OfBytes(o.Kinds), o.Affected, o.Loaded, string(o.Message)
	r.LastInsertID, r.Naming.Columns, r.Naming.Described = o.LastID, o.Types, o.Described
	for _, w := range o.Warnings {
		if !slices.Contains(own, string(w)) {
			r.Warnings = append(r.Warnings, string(w))
		}
	}
}

func encodeValue(v column.Value) param {
	if v.Valid && v.Type != column.String && v.Str != "" {
		return param{Type: digitsType, Str: []byte(v.Str)}
	}
	return param{Type: v.Type, Null: !v.Valid, Int: v.Int, Float: v.Float, Str: []byte(v.Str)}
}

// digitsType is the type of a number whose digits a FLOAT does not hold. Older nodes refuse it, and
// so do not round it.
const digitsType = column.Type(254)

// listType is the type of a parameter with several values. Older nodes refuse it.
const listType = column.Type(255)

func encodeParams(args []syntax.Arg) (ps []param, err error) {
	for _, a := range args {
		if a.Code != nil {
			return nil, sqlstate.Errorf(sqlstate.FeatureNotSupported,
				"%s needs an engine in this process: a client sends only SQL and its arguments", a.Code.What)
		}
		if a.Set != nil {
			b, err := a.Set.MarshalBinary()
			if err != nil {
				return nil, err
			}
			ps = append(ps, param{Name: a.Name, Set: b})
			continue
		}
		if a.List != nil {
			p := param{Name: a.Name, Type: listType, Kind: a.Kind.Byte(), Logical: a.Kind.Arg().Str,
				Details: a.Kind.Details(), List: make([]param, len(a.List))}
			p.Go = a.Go.Encode()
			for i, v := range a.List {
				p.List[i] = encodeValue(v)
			}
			ps = append(ps, p)
			continue
		}
		p := encodeValue(a.Value)
		p.Go = a.Go.Encode()
		p.Name, p.Kind, p.Logical, p.Details = a.Name, a.Kind.Byte(), a.Kind.Arg().Str, a.Kind.Details()
		ps = append(ps, p)
	}
	return ps, nil
}

func decodeParams(ps []param) (args []syntax.Arg, err error) {
	for _, p := range ps {
		a := syntax.Arg{Name: p.Name, Value: column.Null(p.Type), Kind: sqltype.OfByte(p.Kind)}
		if p.Logical != "" {
			a.Kind = sqltype.OfArg(column.StringValue(p.Logical))
		}
		a.Kind = a.Kind.WithDetails(p.Details)
		if a.Go, err = govalue.DecodeDatum(p.Go); err != nil {
			return nil, err
		}
		switch {
		case p.Set != nil:
			a.Set = &set.Set{}
			if err := a.Set.UnmarshalBinary(p.Set); err != nil {
				return nil, err
			}
		case p.Type == listType:
			list, err := decodeParams(p.List)
			if err != nil {
				return nil, err
			}
			a.Value, a.List = column.Value{}, make([]column.Value, len(list))
			for i, x := range list {
				if x.Set != nil || x.List != nil {
					return nil, errors.New("a parameter is a list of lists")
				}
				a.List[i] = x.Value
			}
		case p.Type == digitsType:
			var ok bool
			if a.Value, ok = nested.ParseDecimal(string(p.Str)); !ok {
				return nil, errors.New("a parameter is no decimal number")
			}
		case p.Type > column.String:
			return nil, errors.New("a parameter has an unknown type")
		case p.Null:
		case p.Type == column.Bool:
			a.Value = column.BoolValue(p.Int != 0)
		case p.Type == column.Int:
			a.Value = column.IntValue(p.Int)
		case p.Type == column.Float:
			a.Value = column.FloatValue(p.Float)
		default:
			a.Value = column.StringValue(string(p.Str))
		}
		args = append(args, a)
	}
	return args, nil
}
