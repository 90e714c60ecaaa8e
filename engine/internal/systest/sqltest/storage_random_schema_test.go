package sqltest

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"

	"github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

// These are templates for enginetest.Choose, with placeholders:
//
//	<t>    an object that exists, by the first letter of its name: schema, enum, domain, sequence
//	       (q), macro (f), table, view, materialized view, role, or group. <t2> may be another one.
//	<t.a>  a column of that table: key, identity, serial number (n), amount, enum, domain, or
//	       parent's key; or its index (x) or CHECK (c)
//	<#>    a number that no other statement has
//
// Types, sequences, macros and columns have few names, so that they take those of one another.
var (
	randomBasics = []string{
		"CREATE ROLE g<#> {|CREATEDB}",
		"CREATE ROLE r<#> {|LOGIN|NOINHERIT} {|IN ROLE <g>}",
		"CREATE SCHEMA s<#> {|AUTHORIZATION <r>}",
		"CREATE TYPE {|<s>.}e# AS ENUM ({'z', 'y', 'x'|'y', 'z', 'x'|'x', 'z', 'y'})",
		"CREATE DOMAIN {|<s>.}d# AS {INT|DECIMAL(9, 2)} DEFAULT # {|NOT NULL} CHECK (VALUE > -#)",
		"CREATE SEQUENCE {|<s>.}q# {|START #|INCREMENT #|INCREMENT -#}",
		"CREATE MACRO f#(x) AS x {+|*} #",
	}
	randomTables = []string{
		"CREATE TABLE {|<s>.}t<#> (k1 INT PRIMARY KEY, a1 INT {|NOT NULL} DEFAULT {#|(ABS(-#))}, " +
			"a2 INT DEFAULT # {|CHECK (a2 > 0)|CHECK (<f>(a2) > 0)}, e1 <e> {|DEFAULT 'y'}" +
			"{|, i1 SERIAL|, i1 INT GENERATED {ALWAYS|BY DEFAULT} AS IDENTITY}" +
			"{|, n1 BIGINT DEFAULT nextval('<q>')}{|, d1 <d>})",
	}
	randomRows = []string{
		"INSERT INTO <t> (<t.k>, <t.a>, <t.e>) VALUES (<#>, #, 'z'), (-<#>, #, {'x'|'y'|NULL})",
	}
	randomAdditions = []string{
		"ALTER TABLE <t> ADD COLUMN {a# INT DEFAULT #|e# <e> DEFAULT 'x'|d# <d>}",
		"ALTER TABLE <t> ADD COLUMN p<#> INT; UPDATE <t> SET p<#> = (SELECT MIN(<t2.k>) FROM <t2>); " +
			"ALTER TABLE <t> ADD FOREIGN KEY (p<#>) REFERENCES <t2> {|ON DELETE {CASCADE|SET NULL}}",
		"ALTER TABLE <t> ADD CONSTRAINT c<#> {CHECK (<f>(<t.a>) > -#)|UNIQUE (<t.a>, <t.k>)|" +
			"CHECK (CAST(CAST(<t.e> AS TEXT) AS <e>) IS NOT NULL OR <t.k> < 0)}",
		"CREATE {|UNIQUE} INDEX x<#> ON <t> ({<t.k>|<t.a>, <t.k>|<f>(<t.k>)}) {|WHERE <t.a> > #}",
		"COMMENT ON {TABLE <t>|COLUMN <t>.<t.a>} IS 'it''s <#>'",
	}
	randomViews = []string{
		"CREATE VIEW {|<s>.}v<#> AS SELECT {*|<t.a>, <t.e>|<f>(<t.a>) AS a1, CAST('x' AS <e>) AS e1} FROM <t>",
		"CREATE MATERIALIZED VIEW {|<s>.}m<#> AS SELECT <t.e>, SUM(<t.a>) AS a1 FROM <t> GROUP BY 1",
		"CREATE VIEW {|<s>.}v<#> AS SELECT * FROM {<v>|<m>}",
		"{COMMENT ON {VIEW <v>|MATERIALIZED VIEW <m>} IS '<#>'|CREATE INDEX x<#> ON <m> (a1)}",
	}
	randomRights = []string{
		"GRANT {SELECT|INSERT, UPDATE|ALL} ON {<t>|<t>|<v>|<m>} TO {<r>|<g>|PUBLIC}",
		"GRANT {USAGE|ALL} ON {SEQUENCE <q>|SCHEMA {<s>|public}} TO {<r>|<g>|PUBLIC}",
		"REVOKE {UPDATE ON {<t>|<v>|SEQUENCE <q>}|CREATE ON SCHEMA <s>} FROM {<r>|<g>|PUBLIC}",
		"ALTER {TABLE <t>|VIEW <v>|MATERIALIZED VIEW <m>} OWNER TO {<r>|<g>}",
		"ALTER {SEQUENCE <q>|TYPE <e>|DOMAIN <d>|MACRO <f>|SCHEMA <s>} OWNER TO {<r>|<g>}",
		"ALTER DEFAULT PRIVILEGES {|FOR ROLE <r>} {|IN SCHEMA <s>} GRANT SELECT ON {TABLES|SEQUENCES} TO <g>",
		"{GRANT <g> TO <r> {|WITH ADMIN OPTION}|REVOKE <g> FROM <r>}",
	}
	// RESTORE … AT undoes these, and randomRows and randomAdditions.
	randomMistakes = []string{
		"{DELETE FROM <t>|UPDATE <t> SET <t.a> = <t.a> + #} {|WHERE <t.k> > 0}",
		"TRUNCATE <t> {|RESTART IDENTITY} CASCADE",
		"ALTER TABLE <t> RENAME {<t.a> TO a#|<t.k> TO k#|<t.e> TO e#|<t.i> TO i#|<t.n> TO n#}",
		"ALTER TABLE <t> RENAME a1 TO a0; ALTER TABLE <t> RENAME a2 TO a1; ALTER TABLE <t> RENAME a0 TO a2",
		"ALTER TABLE <t> DROP COLUMN {<t.a>|<t.e>|<t.d>|<t.p>|<t.i>|<t.n>}",
		"ALTER TABLE <t> ALTER <t.a> {TYPE BIGINT|SET DEFAULT #|DROP NOT NULL|SET NOT NULL}",
		"ALTER TABLE <t> {DROP CONSTRAINT <t.c>|RENAME CONSTRAINT <t.c> TO c<#>}",
		"{DROP INDEX <t.x>|ALTER INDEX <t.x> RENAME TO x<#>}",
	}
	randomRenames = []string{
		"ALTER {TYPE <e> RENAME TO e#|DOMAIN <d> RENAME TO d#|SEQUENCE <q> RENAME TO q#}",
		"ALTER {TYPE <e>|DOMAIN <d>|SEQUENCE <q>} SET SCHEMA {<s>|public}",
		"ALTER TYPE <e> ADD VALUE 'l<#>' {|BEFORE 'y'}",
		"ALTER ROLE {<r> RENAME TO r<#>|<g> RENAME TO g<#>}",
	}
	randomMoves = []string{
		"ALTER {TABLE <t> RENAME TO t<#>|VIEW <v> RENAME TO v<#>|MATERIALIZED VIEW <m> RENAME TO m<#>}",
		"ALTER {TABLE <t>|VIEW <v>} SET SCHEMA {<s>|public}",
		"ALTER SCHEMA <s> RENAME TO s<#>",
	}
	randomLosses = []string{
		"DROP {TABLE <t>|VIEW <v>|MATERIALIZED VIEW <m>} CASCADE",
		"DROP {TYPE <e>|DOMAIN <d>|SEQUENCE <q>|SCHEMA <s>} CASCADE",
		"{DROP MACRO <f>|CREATE OR REPLACE MACRO <f>(x) AS x + <#>}",
		"{ALTER SEQUENCE <q> RESTART|REFRESH MATERIALIZED VIEW <m>|ALTER ROLE <r> CREATEROLE}",
		"REASSIGN OWNED BY <r> TO <g>; DROP OWNED BY <r>; DROP ROLE <r>",
	}
)

// A schemaGenerator fills templates from the catalogue, so it needs no model of what CASCADE drops.
type schemaGenerator struct {
	random *rand.Rand
	number int
	schema string // if set, it gets all new objects
}

var schemaPlaceholder = regexp.MustCompile(`<([a-z]2?)(?:\.([a-z]))?>`)

// fill returns false if the database lacks an object that the template needs.
func (g *schemaGenerator) fill(db *scriptedDB, template string) (text string, ok bool) {
	g.number++
	if g.schema != "" {
		template = strings.ReplaceAll(template, "{|<s>.}", g.schema+".")
	}
	text = enginetest.Choose(g.random, strings.ReplaceAll(template, "<#>", fmt.Sprint(g.number)))
	ok = true
	chosen := map[string]string{}
	choose := func(key string, names []string) string {
		if len(names) == 0 {
			ok = false
		} else if chosen[key] == "" {
			chosen[key] = names[g.random.IntN(len(names))]
		}
		return chosen[key]
	}
	text = schemaPlaceholder.ReplaceAllStringFunc(text, func(placeholder string) string {
		match := schemaPlaceholder.FindStringSubmatch(placeholder)
		object := choose(match[1], withInitials(db.objects(), match[1][:1]))
		if !ok || match[2] == "" {
			return object
		}
		return choose(placeholder, db.parts(object, match[2]))
	})
	return text, ok
}

// change tries n random templates on db. What db accepts, its twins must accept too.
func (g *schemaGenerator) change(db *scriptedDB, n int, templates []string, twins ...*scriptedDB) (accepted int) {
	for range n {
		text, ok := g.fill(db, templates[g.random.IntN(len(templates))])
		if !ok {
			continue
		}
		for stmt := range strings.SplitSeq(text, "; ") {
			if !db.try(stmt) {
				break
			}
			accepted++
			for _, twin := range twins {
				twin.run(stmt)
			}
		}
	}
	return accepted
}

// build makes objects of all kinds, with rows and rights.
func (g *schemaGenerator) build(db *scriptedDB, twins ...*scriptedDB) {
	for _, template := range slices.Concat(randomBasics, randomBasics, randomTables, randomTables,
		randomRows, randomRows, randomRows, randomAdditions, randomViews, randomRights) {
		for tries := 0; g.change(db, 1+g.random.IntN(2), []string{template}, twins...) == 0; tries++ {
			if tries == 20 {
				db.fail("no statement was accepted of %s", template)
			}
		}
	}
}

// initialOf returns the first letter of a name after its schema.
func initialOf(name string) string { return name[strings.Index(name, ".")+1:][:1] }

func withInitials(names []string, initials string) []string {
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool {
		return !strings.Contains(initials, initialOf(name))
	})
}

// kindAndName returns an object as DROP and RESTORE name it.
func kindAndName(name string) string {
	kinds := map[string]string{
		"s": "SCHEMA", "e": "TYPE", "d": "TYPE", "q": "SEQUENCE", "f": "MACRO",
		"t": "TABLE", "v": "VIEW", "m": "MATERIALIZED VIEW", "r": "ROLE", "g": "ROLE",
	}
	return kinds[initialOf(name)] + " " + name
}
