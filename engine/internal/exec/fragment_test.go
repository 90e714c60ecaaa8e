package exec_test

import (
	"github.com/eau2db/eau2/engine/internal/distribute/fragment"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/plan"
)

func init() {
	exec.Split = func(n plan.Node) (plan.Node, error) {
		return fragment.Split(n, fragment.Options{Remote: func(*plan.Scan) bool { return true }})
	}
	exec.Send = func(n plan.Node, t plan.Table) (plan.Node, error) {
		b, err := fragment.Encode(n)
		if err != nil {
			return nil, err
		}
		return fragment.Decode(b, func(fragment.TableRef) (plan.Table, error) { return t, nil })
	}
}
