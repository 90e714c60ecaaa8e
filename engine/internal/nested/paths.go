package nested

import (
	"slices"

	"github.com/eau2db/eau2/internal/jsontext"
)

// Paths finds several paths in JSON texts. It reads the members of an object once for all of them.
type Paths struct {
	root  pathNode
	found [][]string // by path and text
	next  int
}

// pathNode is where some steps lead.
type pathNode struct {
	step  jsontext.Step
	ends  []int // the paths that end here
	below []*pathNode
	seen  int // the last text that had it, from 1
}

// Add adds a path.
func (p *Paths) Add(path jsontext.Path) {
	n := &p.root
	for _, step := range path {
		i := slices.IndexFunc(n.below, func(m *pathNode) bool { return m.step == step })
		if i < 0 {
			i, n.below = len(n.below), append(n.below, &pathNode{step: step})
		}
		n = n.below[i]
	}
	n.ends, p.found = append(n.ends, len(p.found)), append(p.found, nil)
}

// Find looks for the paths in texts.
func (p *Paths) Find(texts []string) {
	p.next = 0
	for i := range p.found {
		p.found[i] = append(p.found[i][:0], make([]string, len(texts))...)
	}
	for row := 0; row < len(texts) && p.found != nil; row++ {
		p.root.seen++
		p.visit(&p.root, texts[row], row)
	}
}

// Next returns the part of each text at the next path, in the order of Add. It is "" if missing.
func (p *Paths) Next() []string {
	p.next++
	return p.found[p.next-1]
}

func (p *Paths) visit(n *pathNode, s string, row int) {
	for _, i := range n.ends {
		p.found[i][row] = s
	}
	left := len(n.below)
	for _, m := range n.below {
		if m.step.Array {
			part, _ := jsontext.Path{m.step}.Find(s)
			p.visit(m, part, row)
			left--
		}
	}
	for c := jsontext.NewCursor(s); left > 0; {
		key, value := c.Next()
		if key == "" {
			break
		}
		key = jsontext.Text(key)
		for _, m := range n.below {
			if m.step.Key == key && !m.step.Array && m.seen != p.root.seen { // the first of duplicate keys counts
				m.seen, left = p.root.seen, left-1
				p.visit(m, value, row)
			}
		}
	}
}
