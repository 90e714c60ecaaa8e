package check

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

const module = "github.com/eau2db/eau2/"

// TestImportsPointDown compares the imports of all packages with the order of the tables in
// design.md.
func TestImportsPointDown(t *testing.T) {
	page, err := os.ReadFile("design.md")
	if err != nil {
		t.Fatal(err)
	}
	productPage, toolsPage, _ := strings.Cut(string(page), "### Tests and tools")
	order, tools := listedPackages(productPage), listedPackages(toolsPage)
	for _, line := range goList(t, "{{.ImportPath}} {{join .Imports \" \"}}", "../...") {
		names := strings.Fields(line)
		name := strings.TrimPrefix(names[0], module)
		if inTree(name, "internal") && strings.Contains(line, " "+module+"engine") {
			t.Errorf("%s imports the engine", name)
		}
		if inTree(name, "docs") || slices.Contains(tools, name) {
			continue
		}
		place := slices.Index(order, name)
		if place < 0 {
			t.Errorf("the table has no package %s", name)
		}
		for _, imported := range names[1:] {
			if below, ours := strings.CutPrefix(imported, module); ours && slices.Index(order, below) <= place {
				t.Errorf("%s imports %s, which is not below it", name, below)
			} else if ours && inTree(below, "cluster") && below != "cluster/vfs" && knowsOnlyContracts(name) {
				t.Errorf("%s imports %s: it should know tables only by internal/tables/contract", name, below)
			} else if name == "engine/internal/sql/syntax" && below == "engine/internal/plan" {
				t.Errorf("%s imports %s: only the binder makes plans", name, below)
			}
		}
	}
}

// listedPackages returns the names in the first column of the tables of a page.
func listedPackages(page string) (names []string) {
	for _, row := range regexp.MustCompile("(?m)^\\| (`[a-z].*?`) \\|").FindAllStringSubmatch(page, -1) {
		names = append(names, strings.Split(strings.Trim(row[1], "`"), "`, `")...)
	}
	return names
}

// knowsOnlyContracts reports whether a package must not depend on where tables are stored.
func knowsOnlyContracts(name string) bool {
	return slices.ContainsFunc([]string{"sql", "exec", "plan"}, func(root string) bool {
		return inTree(name, "engine/internal/"+root)
	})
}

// inTree reports whether a package is root or one of its subpackages.
func inTree(name, root string) bool { return strings.HasPrefix(name+"/", root+"/") }

// TestLightPackagesLinkNoNetwork keeps what only several processes need out of programs that use
// these packages.
func TestLightPackagesLinkNoNetwork(t *testing.T) {
	heavy := regexp.MustCompile(`^(google\.golang\.org/grpc|github\.com/hashicorp/memberlist|github\.com/prometheus)(/|$)`)
	for _, light := range []string{"engine/driver", "engine", "cluster", "sor", "column"} {
		if i := slices.IndexFunc(goList(t, "{{.ImportPath}}", "-deps", "../"+light), heavy.MatchString); i >= 0 {
			t.Errorf("%s links gRPC, memberlist or Prometheus", light)
		}
	}
}
