package statement

import (
	"errors"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/tables/access"
)

// matches returns what the first group of a pattern matches in the sources of some directories.
func matches(t *testing.T, pattern string, globs ...string) (all []string) {
	re := regexp.MustCompile(pattern)
	for _, glob := range globs {
		paths, _ := filepath.Glob(glob)
		for _, path := range paths {
			text, err := os.ReadFile(path)
			if err != nil {
				t.Fatal(err)
			}
			for _, m := range re.FindAllStringSubmatch(string(text), -1) {
				if !strings.HasSuffix(path, "_test.go") {
					all = append(all, m[1])
				}
			}
		}
	}
	if all == nil {
		t.Fatalf("nothing in %v matches %s", globs, pattern)
	}
	return all
}

func TestEachStatementHasARule(t *testing.T) {
	ruled := matches(t, `\*(?:syntax\.)?(\w+)[,:]`, "rights_authorize.go")
	for _, name := range matches(t, `func \((?:\w+ )?\*?(\w+)\) Properties\(\)`, "*.go", "../sql/syntax/*.go") {
		if !slices.Contains(ruled, name) {
			t.Errorf("the statement %s has no case in rights_authorize.go", name)
		}
	}
}

type unknownStatement struct{ syntax.NoOp }

func TestAStatementWithoutARuleNeedsASuperuser(t *testing.T) {
	if err := new(statement).authorize(new(unknownStatement)); !errors.Is(err, access.ErrDenied) {
		t.Errorf("got %v", err)
	}
}

// handlerRules has the handlers of package remote, by what keeps a role from the rows of others.
var handlerRules = map[string]string{
	"Conn.Run": `query load restore appendRows DoGetStatement DoGetPreparedStatement DoPutCommandStatementUpdate
		DoPutCommandStatementIngest DoPutPreparedStatementUpdate loadEach`,
	"Allow or AllowCreate": "create appendTarget",
	"NeedSuperuser":        "stored snapshot countBackup",
	"no rows or statistics of these": `tables functions dialect DoPutPreparedStatementQuery DoGetPrimaryKeys DoGetExportedKeys
		DoGetImportedKeys DoGetCrossReference DoGetTables DoGetSqlInfo DoGetCatalogs DoGetDBSchemas DoGetTableTypes
		holdFiles`,
}

func TestEachHandlerHasARule(t *testing.T) {
	ruled := strings.Fields(strings.Join(slices.Collect(maps.Values(handlerRules)), " "))
	own := matches(t, `\.Handle(?:Stream|Put|Call)\(.*\.(\w+)\)`, "../../remote/*.go")
	for _, name := range append(own, matches(t, `func \(\w+ \*flightSQL\) (Do\w+)`, "../../remote/*.go")...) {
		if !slices.Contains(ruled, name) {
			t.Errorf("the handler %s is not in handlerRules: give it a check, and a test of that", name)
		}
	}
}
