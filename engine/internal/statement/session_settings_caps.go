package statement

import (
	"cmp"
	"context"
	"fmt"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
)

// The settings threads and memory_limit keep what was asked for. Each statement gets the lesser of
// that and of what the node and the user allow.

// capSetting returns the value of such a setting, or "".
func (s *Session) capSetting(name string) string {
	if value, ok := s.assigned(name); ok {
		return value
	}
	first, _ := s.changed(name)
	return cmp.Or(s.Defaults.Caps[name], first)
}

// CapSettings returns the values of threads and memory_limit that a client sends with each request.
func (s *Session) CapSettings() map[string]string {
	threads, memory := s.capSetting(syntax.Threads), s.capSetting(syntax.MemoryLimit)
	if threads == "" && memory == "" {
		return nil
	}
	return map[string]string{syntax.Threads: threads, syntax.MemoryLimit: memory}
}

// withCaps returns the context for a statement that obeys both settings.
func (s *Session) withCaps(ctx context.Context) context.Context {
	asked := s.CapSettings()
	if asked == nil || s.core == nil {
		return ctx
	}
	all := exec.MemoryOf(ctx, s.core.Memory)
	threads, _ := syntax.ParseCap(syntax.Threads, asked[syntax.Threads], 0)
	bytes, _ := syntax.ParseCap(syntax.MemoryLimit, asked[syntax.MemoryLimit], all.Limit())
	return exec.WithMemory(ctx, all.Capped(exec.Caps{Bytes: bytes, Threads: int(threads)}))
}

// grantedCap returns what statements get for a value of one of the settings, as SHOW has it, and
// whether that is less. A remote client knows only what it asks for.
func (s *Session) grantedCap(name, value string) (granted string, isLess bool) {
	if s.core == nil {
		isSize := name == syntax.MemoryLimit && !strings.Contains(value, "%")
		if bytes, _ := syntax.ParseCap(name, value, 0); isSize && bytes > 0 {
			return sizeText(bytes), false
		}
		return cmp.Or(value, syntax.NoCap), false
	}
	most := cmp.Or(s.Memory, s.core.Memory).Limit()
	if name == syntax.Threads {
		most = int64(exec.Caps{}.LimitThreads(s.core.Runner.Threads))
	}
	asked, _ := syntax.ParseCap(name, value, most)
	n := min(cmp.Or(asked, most), most)
	if name == syntax.Threads {
		return strconv.FormatInt(n, 10), asked > most
	}
	return sizeText(n), asked > most
}

// sizeText returns a number of bytes as DuckDB shows it, rounded down: 953.6 MiB.
func sizeText(bytes int64) string {
	text := fmt.Sprint(bytes, " bytes")
	for i, unit := range []string{"KiB", "MiB", "GiB", "TiB"} {
		if size := int64(1) << (10 * (i + 1)); bytes >= size {
			text = fmt.Sprintf("%d.%d %s", bytes/size, bytes%size*10/size, unit)
		}
	}
	return text
}

// warnOfCap tells the user if an assignment asks for more than the session may use.
func (s *Session) warnOfCap(ctx context.Context, a syntax.Assignment) {
	if !syntax.IsCap(a.Name) {
		return
	}
	if granted, isLess := s.grantedCap(a.Name, a.Value); isLess {
		Warn(ctx, fmt.Sprintf("%s is only %s: the session may not use more", a.Name, granted))
	}
}
