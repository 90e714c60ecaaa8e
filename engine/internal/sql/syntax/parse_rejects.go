package syntax

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/internal/tables/names"
	"github.com/eau2db/eau2/sor"
)

// rejectsOption is fileOption for the options that keep the rejected rows.
func (p *parser) rejectsOption(o *readoptions.RejectOptions, given option) (known bool, err error) {
	switch given.name {
	case "store_rejects":
		o.Store, err = p.flag(given, "")
	case "rejects_table":
		o.Errors, err = p.rejectsTable(given)
	case "rejects_scan":
		o.Scans, err = p.rejectsTable(given)
	case "rejects_limit":
		o.Limit, err = p.count(given, 0)
	default:
		return false, nil
	}
	return true, err
}

func (p *parser) rejectsTable(o option) (string, error) {
	if o.of == o.at || o.value == "" || !names.IsValid(o.value) {
		return "", p.bad(o, "the name of a table", "")
	}
	return o.value, nil
}

// settleRejects is settleOptions for what happens to rejected values.
func (p *parser) settleRejects(o fileOptions) error {
	r := &o.SQL.Rejects
	_, hasOnMismatch := o.given["on_mismatch"]
	_, hasOnError := o.given["on_error"]
	if _, given := o.given["store_rejects"]; !given {
		r.Store = r.Errors != "" || r.Scans != ""
	}
	o.SQL.Casts.HasPolicy = hasOnMismatch || r.Store || o.SQL.IgnoreErrors != readoptions.Default
	if !r.Store {
		for _, name := range []string{"rejects_table", "rejects_scan", "rejects_limit"} {
			if given, ok := o.given[name]; ok && given.value != "0" {
				return p.Errorf(given.at, "", "%s needs store_rejects = true", name)
			}
		}
		return nil
	}
	r.Errors, r.Scans = cmp.Or(r.Errors, "reject_errors"), cmp.Or(r.Scans, "reject_scans")
	switch {
	case strings.EqualFold(r.Errors, r.Scans):
		at := max(o.given["rejects_table"].at, o.given["rejects_scan"].at)
		return p.Errorf(at, "", "rejects_table and rejects_scan need different names")
	case o.SQL.IgnoreErrors == readoptions.No:
		return p.Errorf(o.given["ignore_errors"].at, "", "with ignore_errors = false there are no rejects to store")
	case !hasOnMismatch:
		o.OnMismatch = sor.MismatchSkip
		if !hasOnError {
			o.SQL.IgnoreErrors = readoptions.Yes
		}
	}
	var all []string
	for _, name := range slices.Sorted(maps.Keys(o.given)) {
		all = append(all, name+"="+o.given[name].value)
	}
	r.Arguments = strings.Join(all, ", ")
	return nil
}
