package web

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/eau2db/eau2/engine/internal/foreign"
	"github.com/eau2db/eau2/internal/files/fileformat"
	"github.com/eau2db/eau2/internal/files/objstore"
)

func init() {
	foreign.Drivers["iceberg"] = foreign.Driver{Open: openWarehouse, Options: []string{"endpoint", "uri", "token", "client_id", "client_secret",
		"oauth2_server_uri", "oauth2_scope", "authorization_type", "access_delegation_mode"}}
}

// warehouse is an attached REST catalogue of Iceberg. It tells the current metadata file of each
// table. The source is open-api/rest-catalog-open-api.yaml in github.com/apache/iceberg.
type warehouse struct {
	*restClient
	config     properties
	namespaces string // the URL path of the namespaces
	separator  string // joins the levels of a namespace
}

// properties are settings that a catalogue sends. They may have secrets.
type properties map[string]string

// with returns p overridden by others.
func (p properties) with(others properties) properties {
	all := properties{}
	maps.Copy(all, p)
	maps.Copy(all, others)
	return all
}

func openWarehouse(ctx context.Context, c foreign.Config) (foreign.Database, error) {
	client, err := newRESTClient(c.Options)
	if err != nil {
		return nil, err
	}
	path := "/v1/config"
	if c.Location != "" {
		path += "?warehouse=" + url.QueryEscape(c.Location)
	}
	var answer struct{ Defaults, Overrides properties }
	if err := client.get(ctx, path, &answer); statusOf(err) == http.StatusNotFound {
		return nil, errors.New("the ENDPOINT has no catalogue with this warehouse: it is the part of the URL before /v1/config")
	} else if err != nil {
		return nil, err
	}
	w := &warehouse{restClient: client, config: answer.Defaults.with(answer.Overrides)}
	client.moveTo(ctx, answer.Overrides["uri"])
	w.namespaces = strings.TrimSuffix("/v1/"+strings.Trim(w.config["prefix"], "/"), "/") + "/namespaces"
	w.separator, _ = url.PathUnescape(w.config["namespace-separator"])
	w.separator = cmp.Or(w.separator, "\x1f") // all servers know this default
	return w, nil
}

func (w *warehouse) Close() {}

func (w *warehouse) Begin(context.Context) (foreign.Catalog, error) {
	return &restCatalog{warehouse: w, tables: map[foreign.Name]foreign.Table{}}, nil
}

// restCatalog is a warehouse for one statement, which sees one version of each table.
type restCatalog struct {
	*warehouse
	tables        map[foreign.Name]foreign.Table
	listed, pages int // names and pages received so far
}

// Limits of the lists of one statement.
const maxListed, maxPages = 100_000, 10_000

// segment returns a name as one part of a path.
func segment(name string) string {
	return strings.NewReplacer("+", "%20", ".", "%2E").Replace(url.QueryEscape(name))
}

// identifier is the name of a namespace or a table, as its levels. Each of them may have dots.
type identifier []string

// name returns what SQL calls a table.
func (id identifier) name() foreign.Name {
	return foreign.Name{Schema: id.parent().schema(), Table: id[len(id)-1]}
}

func (id identifier) parent() identifier { return id[:len(id)-1] }

// schema returns what SQL calls a namespace.
func (id identifier) schema() string { return strings.Join(id, ".") }

// tablesOf returns the path of the tables of a namespace.
func (w *warehouse) tablesOf(namespace identifier) string {
	return w.namespaces + "/" + segment(strings.Join(namespace, w.separator)) + "/tables"
}

// list returns the namespaces at a path, which ends in ? or &, or the last levels of its tables. It
// returns none of those that the user may not see.
func (c *restCatalog) list(ctx context.Context, path string) (names []identifier, _ error) {
	for next := strings.TrimRight(path, "?&"); ; {
		var page struct {
			Namespaces  []identifier
			Identifiers []struct{ Name string }
			Next        string `json:"next-page-token"`
		}
		if err := c.get(ctx, next, &page); statusOf(err) == http.StatusNotFound || statusOf(err) == http.StatusForbidden {
			return nil, nil
		} else if err != nil {
			return nil, err
		}
		c.listed, c.pages = c.listed+len(page.Namespaces)+len(page.Identifiers), c.pages+1
		if c.listed > maxListed || c.pages > maxPages {
			return nil, fmt.Errorf("its lists have more than %d names or %d pages", maxListed, maxPages)
		}
		names = append(names, page.Namespaces...)
		for _, table := range page.Identifiers {
			names = append(names, identifier{table.Name})
		}
		if page.Next == "" {
			return names, nil
		}
		next = path + "pageToken=" + url.QueryEscape(page.Next)
	}
}

// listNamespaces returns the namespaces of all levels.
func (c *restCatalog) listNamespaces(ctx context.Context) ([]identifier, error) {
	all, err := c.list(ctx, c.namespaces+"?")
	for i := 0; i < len(all) && err == nil; i++ {
		var inner []identifier
		parent := all[i]
		inner, err = c.list(ctx, c.namespaces+"?parent="+segment(strings.Join(parent, c.separator))+"&")
		if statusOf(err) == http.StatusBadRequest { // servers with one level refuse the parent, or ignore it
			return all, nil
		}
		for _, id := range inner {
			if len(id) > len(parent) && slices.Equal(id[:len(parent)], parent) {
				all = append(all, id)
			}
		}
	}
	return all, err
}

func (c *restCatalog) List(ctx context.Context) (all []foreign.Listed, _ error) {
	tables, err := c.listTables(ctx, func(string) bool { return true })
	for _, id := range tables {
		all = append(all, foreign.Listed{Name: id.name()})
	}
	return all, err
}

func (c *restCatalog) listTables(ctx context.Context, wanted func(schema string) bool) (all []identifier, _ error) {
	namespaces, err := c.listNamespaces(ctx)
	for i := 0; i < len(namespaces) && err == nil; i++ {
		var tables []identifier
		if wanted(namespaces[i].schema()) {
			tables, err = c.list(ctx, c.tablesOf(namespaces[i])+"?")
		}
		for _, table := range tables {
			all = append(all, slices.Concat(namespaces[i], table))
		}
	}
	return all, err
}

func (c *restCatalog) Table(ctx context.Context, name foreign.Name) (foreign.Table, error) {
	name.Schema = cmp.Or(name.Schema, "default")
	if t, ok := c.tables[name]; ok {
		return t, nil
	}
	t, err := c.find(ctx, name)
	if err == nil {
		c.tables[name] = t
	}
	return t, err
}

// find takes the dots of a schema first as separators of levels, and then as parts of one name.
// Only the lists tell of a mixture, or of another case.
func (c *restCatalog) find(ctx context.Context, name foreign.Name) (foreign.Table, error) {
	t, err := c.load(ctx, append(strings.Split(name.Schema, "."), name.Table))
	// Servers with one level refuse several, and some forbid what does not exist.
	refused := statusOf(err) == http.StatusBadRequest || statusOf(err) == http.StatusForbidden
	if strings.Contains(name.Schema, ".") && (refused || errors.Is(err, foreign.ErrNoTable)) {
		dotted, dottedErr := c.load(ctx, identifier{name.Schema, name.Table})
		missing := errors.Is(dottedErr, foreign.ErrNoTable) || statusOf(dottedErr) == http.StatusBadRequest
		if !missing || statusOf(err) == http.StatusBadRequest {
			t, err = dotted, dottedErr
		}
	}
	if !errors.Is(err, foreign.ErrNoTable) {
		return t, err
	}
	all, err := c.listTables(ctx, func(schema string) bool { return strings.EqualFold(schema, name.Schema) })
	all = slices.DeleteFunc(all, func(id identifier) bool { return !strings.EqualFold(id.name().Table, name.Table) })
	if err != nil || len(all) != 1 {
		return t, cmp.Or(err, foreign.ErrNoTable)
	}
	return c.load(ctx, all[0])
}

// load returns the table with exactly this identifier.
func (c *restCatalog) load(ctx context.Context, id identifier) (t foreign.Table, err error) {
	name := id.name()
	if t, ok := c.tables[name]; ok {
		return t, nil
	}
	// A proxy may resolve such a path, and send the token to another service.
	if strings.Trim(name.Table, ".") == "" || name.Schema == "." || strings.Contains(name.Schema+"/"+name.Table, "..") {
		return t, foreign.ErrNoTable
	}
	var answer loadedTable
	switch err = c.get(ctx, c.tablesOf(id.parent())+"/"+segment(name.Table), &answer); {
	case statusOf(err) == http.StatusNotFound:
		return t, foreign.ErrNoTable
	case err != nil:
		return t, err
	}
	if t, err = c.tableOf(&answer); err == nil {
		c.tables[name] = t
	}
	return t, err
}

// loadedTable is a LoadTableResult.
type loadedTable struct {
	Location    string `json:"metadata-location"`
	Config      properties
	Credentials []struct {
		Prefix string
		Config properties
	} `json:"storage-credentials"`
}

// credentialsFor returns the storage credentials with the longest prefix of a file, or nil.
func (t *loadedTable) credentialsFor(file string) (own properties) {
	longest := -1
	for _, c := range t.Credentials {
		if prefix := objstore.UsualSpelling(c.Prefix); strings.HasPrefix(file, prefix) && len(prefix) > longest {
			longest, own = len(prefix), c.Config
		}
	}
	return own
}

func (w *warehouse) tableOf(answer *loadedTable) (t foreign.Table, err error) {
	location, common := objstore.UsualSpelling(answer.Location), w.config.with(answer.Config)
	config := common.with(answer.credentialsFor(location))
	credentials := func(file objstore.Address) map[string]string {
		if own := answer.credentialsFor(file.Path()); own != nil {
			return common.with(own)
		}
		return config
	}
	hasKeys := w.vended && config["s3.access-key-id"] != ""
	t = foreign.Table{Location: objstore.Parse(location), Format: fileformat.Iceberg.Name}
	switch scheme, _, _ := strings.Cut(location, "://"); {
	case config["scan-planning-mode"] == "server":
		err = errors.New("the table needs scan planning on the server, which eau2 does not implement")
	case !strings.HasSuffix(strings.TrimSuffix(location, ".gz"), ".json"):
		err = errors.New("the catalogue names no metadata file for the table")
	case !objstore.Is(location) && !isLoopback(w.endpoint):
		err = errors.New("the table is on a disk, which only a catalogue on this machine may name")
	case objstore.Is(location) && scheme != "s3":
		err = fmt.Errorf("the table is at %s://, and eau2 reads tables only on S3 and on disks", scheme)
	case w.vended && !hasKeys && config["s3.remote-signing-enabled"] == "true":
		err = errors.New("the table needs remote signing, which eau2 does not implement; ACCESS_DELEGATION_MODE none uses your own keys")
	case hasKeys:
		t.Context = func(ctx context.Context) context.Context { return objstore.WithCredentials(ctx, credentials) }
	}
	return t, err
}
