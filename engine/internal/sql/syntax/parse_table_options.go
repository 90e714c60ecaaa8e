package syntax

import (
	"slices"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/internal/tables/timetravel"
)

// tableOption describes an option of CREATE TABLE, CREATE TABLE AS, LOAD and ALTER TABLE.
type tableOption struct {
	name, example string
	// parse returns the Text of the Alteration. If it is nil, that is the value as it is written.
	parse func(*parser, option) (string, error)
}

var tableOptions = []tableOption{
	{"constraints", "true", (*parser).flagText},
	{"strict", "true", (*parser).flagText},
	{"history", "'7 days'", (*parser).periodText},
	{"retain", "'30 days'", nil},
	{"retain_by", "column", nil},
	{"retain_zone", "'UTC'", nil},
}

func (p *parser) flagText(o option) (string, error) {
	on, err := p.flag(o, "")
	return strconv.FormatBool(on), err
}

func (p *parser) periodText(o option) (string, error) {
	period, err := timetravel.ParsePeriod(o.value)
	if err != nil {
		return "", p.Wrap(o.of, "", err)
	}
	return period, nil
}

// tableOptionsUsage lists the options for an error.
func tableOptionsUsage() string {
	var all []string
	for _, o := range tableOptions {
		all = append(all, o.name+" = "+o.example)
	}
	return "(" + strings.Join(all, ", ") + ")"
}

// addTableOption adds an option to parts. known is false if tables have no such option.
func (p *parser) addTableOption(parts *[]Alteration, o option, reset bool) (known bool, err error) {
	i := slices.IndexFunc(tableOptions, func(t tableOption) bool { return t.name == o.name })
	switch {
	case i < 0:
		return false, nil
	case reset:
		o.value = ""
	case tableOptions[i].parse != nil:
		o.value, err = tableOptions[i].parse(p, o)
	}
	*parts = append(*parts, Alteration{Action: SetOption, Name: Ref{Name: o.name, Pos: p.Pos(o.of)}, Text: o.value})
	return true, err
}

// tableOptions reads the options in parentheses after WITH, SET or RESET.
func (p *parser) tableOptions(reset bool, usage string) (all []Alteration, err error) {
	if !p.acceptKind(openToken) {
		return nil, p.expected("options such as "+tableOptionsUsage(), usage)
	}
	err = p.options(usage, func(o option) error {
		known, err := p.addTableOption(&all, o, reset)
		isOfPostgres := KeywordIn(o.name, "fillfactor", "autovacuum_enabled") // these have no effect
		if !known && !isOfPostgres {
			return p.Errorf(o.at, "", "a table has no option %s, only %s", o.name, tableOptionsUsage())
		}
		return err
	})
	return all, err
}

// tableClauses reads CLUSTER BY and WITH of a new table, in either order. with reads the latter, if
// it follows. The key becomes the last of parts.
func (p *parser) tableClauses(parts *[]Alteration, with func() error) error {
	var key []Ref
	if err := p.clusterBy(&key); err != nil {
		return err
	}
	if err := with(); err != nil {
		return err
	}
	if err := p.clusterBy(&key); err != nil || key == nil {
		return err
	}
	*parts = append(*parts, Alteration{Action: ClusterBy, Columns: key})
	return nil
}
