package statement

import (
	"cmp"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/internal/tables/names"
)

const redactedWarning = "*** stands for a part of an address that may be a secret"

// redact returns the text of a view or macro with *** for the secrets in the names of its files.
func redact(now cluster.Snapshot, text string) string {
	return sql.RedactStored(text, func(macro string) string { return now.Lookup(macro).View })
}

// StoredText returns the text of an object for WithoutSecrets, or "" for a plain table.
func StoredText(t *cluster.Table) string { return cmp.Or(t.View(), t.Schema().Materialized.Query) }

// WithoutSecrets returns the text of the object with a stored name, as a read token may see it.
func WithoutSecrets(now cluster.Snapshot, name, text string) string {
	if names.Role.Has(name) {
		text, _ = catalog.NoRoles.Encode()
	}
	if !names.Table.Has(name) && !names.Macro.Has(name) {
		return text
	}
	return redact(now, text)
}
