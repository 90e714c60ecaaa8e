package syntax

import "github.com/eau2db/eau2/internal/match"

// ExecuteEach is a DO block that runs the query in each row of another. pgloader sets sequences so.
type ExecuteEach struct{ Query string }

// Properties implements Statement.
func (*ExecuteEach) Properties() Properties { return Properties{Kind: "DO"} }

// executeLoop matches that block. Its counter only serves a notification, which nobody gets here.
var executeLoop = match.Regexp(`(?is)^\s*DECLARE\s+n integer := 0;\s*r record;\s*BEGIN\s+FOR r IN\s(.*)\sLOOP\s+` +
	`n := n \+ 1;\s*EXECUTE r\.sql;\s*END LOOP;\s*PERFORM pg_notify\('\w+', n::text\);\s*END[\s;]*$`)

// doBlock returns the text of the block if the statement is DO, and otherwise "".
func (p *parser) doBlock() string {
	isDo := p.end == 2 && p.is(0, "do") && p.isString(1)
	if isDo && p.Dialect.Rules().ServerFunctions {
		return p.value(1)
	}
	return ""
}

// executeEach returns the statement if it is an ExecuteEach, and otherwise nil.
func (p *parser) executeEach() Statement {
	if block := p.doBlock(); block != "" {
		if m := executeLoop().FindStringSubmatch(block); m != nil {
			return &ExecuteEach{Query: "SELECT r.sql FROM (" + m[1] + "\n) AS r"}
		}
	}
	return nil
}
