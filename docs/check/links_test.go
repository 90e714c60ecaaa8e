package check

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var (
	fenced      = regexp.MustCompile("(?ms)^```.*?^```$")
	codeSpan    = regexp.MustCompile("``.*?``|`[^`\n]*`")
	link        = regexp.MustCompile(`\]\(([^)\s]+)\)`)
	heading     = regexp.MustCompile(`(?m)^#+ (.*)$`)
	punctuation = regexp.MustCompile(`[^\pL\pN_ -]`)
)

// TestLinksResolve follows each link of the pages to a file, and to a heading if it has an anchor.
func TestLinksResolve(t *testing.T) {
	for _, page := range pages(t, "../README.md", "*.md", "*/*.md", "examples/*/*.md") {
		for _, target := range links(t, page) {
			file, anchor, hasAnchor := strings.Cut(target, "#")
			path := page
			if file != "" {
				path = filepath.Join(filepath.Dir(page), file)
			}
			if _, err := os.Stat(path); err != nil {
				t.Errorf("%s links to %s: %v", page, target, err)
			} else if hasAnchor && !slices.Contains(anchors(t, path), anchor) {
				t.Errorf("%s links to %s, but there is no such heading", page, target)
			}
		}
	}
}

func TestIndexListsEveryPage(t *testing.T) {
	listed := append(links(t, "README.md"), "README.md")
	for _, page := range pages(t, "*.md", "bench/*.md") {
		if !slices.Contains(listed, filepath.ToSlash(page)) {
			t.Errorf("docs/README.md has no link to %s", page)
		}
	}
}

// pages returns the files that match the patterns, each of which must match some.
func pages(t *testing.T, patterns ...string) (all []string) {
	t.Helper()
	for _, pattern := range patterns {
		found, err := filepath.Glob(pattern)
		if err != nil || len(found) == 0 {
			t.Fatalf("no pages match %s: %v", pattern, err)
		}
		all = append(all, found...)
	}
	return all
}

// prose returns a page without its fenced blocks.
func prose(t *testing.T, path string) string {
	t.Helper()
	page, _ := blocks(t, path)
	return fenced.ReplaceAllString(page, "")
}

// links returns the targets of a page's links within the tree.
func links(t *testing.T, path string) (targets []string) {
	t.Helper()
	for _, found := range link.FindAllStringSubmatch(codeSpan.ReplaceAllString(prose(t, path), ""), -1) {
		if !strings.Contains(found[1], "://") {
			targets = append(targets, found[1])
		}
	}
	return targets
}

// anchors returns the anchors that GitHub makes of a page's headings.
func anchors(t *testing.T, path string) (all []string) {
	t.Helper()
	for _, found := range heading.FindAllStringSubmatch(prose(t, path), -1) {
		all = append(all, strings.ReplaceAll(punctuation.ReplaceAllString(strings.ToLower(found[1]), ""), " ", "-"))
	}
	return all
}
