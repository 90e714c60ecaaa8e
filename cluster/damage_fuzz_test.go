//go:build unix

package cluster

import (
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// damages are the kinds of damage to a file. other is another file of the directory.
var damages = map[string]func(rng *rand.Rand, file, other string) error{
	"cut": func(rng *rand.Rand, file, _ string) error {
		return edit(file, func(b []byte) []byte { return b[:rng.IntN(len(b)+1)] })
	},
	"longer": func(_ *rand.Rand, file, _ string) error {
		return edit(file, func(b []byte) []byte { return append(b, make([]byte, 64)...) })
	},
	"flipped": flipBits,
	"removed": func(_ *rand.Rand, file, _ string) error { return os.Remove(file) },
	"replaced": func(_ *rand.Rand, file, other string) error {
		b, err := os.ReadFile(other)
		return errors.Join(err, os.WriteFile(file, b, 0o600))
	},
	"swapped": func(_ *rand.Rand, file, other string) error {
		return errors.Join(os.Rename(file, file+"x"), os.Rename(other, file), os.Rename(file+"x", other))
	},
	"a link": func(_ *rand.Rand, file, other string) error {
		return errors.Join(os.Remove(file), os.Symlink(other, file))
	},
	"a pipe": func(_ *rand.Rand, file, _ string) error {
		return errors.Join(os.Remove(file), unix.Mkfifo(file, 0o600))
	},
	"a directory": func(_ *rand.Rand, file, _ string) error { return errors.Join(os.Remove(file), os.Mkdir(file, 0o700)) },
}

func edit(file string, f func([]byte) []byte) error {
	b, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	return os.WriteFile(file, f(b), 0o600)
}

func flipBits(rng *rand.Rand, file, _ string) error {
	return edit(file, func(b []byte) []byte {
		for range min(len(b), 1+rng.IntN(3)) {
			b[rng.IntN(len(b))] ^= 1 << rng.IntN(8)
		}
		return b
	})
}

// FuzzDamagedDirectory damages one or two files of a directory. Each read must return the right
// rows or an error. Tables with undamaged files must be as before, and so must all tables when the
// files are restored.
func FuzzDamagedDirectory(f *testing.F) {
	dir := f.TempDir()
	n, err := Open(f.Context(), Options{Dir: dir})
	must(f, err)
	n.backend.(*storage.Directory).PackSize = 2 << 10
	samples := map[string]sample{} // by id
	for i, name := range []string{"one", "two"} {
		must(f, stepSample(int64(i+1)).load(n, name))
		samples[idOf(f, n, name)] = stepSample(int64(i + 1))
	}
	must(f, n.Store().Put(f.Context(), Key{Name: "k"}, []byte("value")))
	must(f, n.Close())
	whole := snapshot(f, dir)
	for seed := range testsize.Of[uint64](8, 30, 100) {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, seed uint64) {
		rng := rand.New(rand.NewPCG(seed, 0))
		dir := t.TempDir()
		for file, b := range whole {
			must(t, os.WriteFile(filepath.Join(dir, file), []byte(b), 0o600))
		}
		files := slices.Sorted(maps.Keys(whole))
		touched, did := map[string]bool{}, ""
		for range 1 + seed%2 {
			file, other := files[rng.IntN(len(files))], files[rng.IntN(len(files))]
			if file == other || touched[file] || touched[other] {
				continue
			}
			kind := slices.Sorted(maps.Keys(damages))[rng.IntN(len(damages))]
			must(t, damages[kind](rng, filepath.Join(dir, file), filepath.Join(dir, other)))
			touched[file], touched[other] = true, touched[other] || kind == "swapped"
			did += fmt.Sprintf("%s %s (%s); ", file, kind, other)
		}
		checkDamaged(t, dir, did, touched, samples)

		for file, b := range whole {
			if file == lockFile {
				continue
			}
			if touched[file] {
				if strings.HasSuffix(file, entrySuffix) && strings.Contains(did, file+" removed") {
					return // as if the table was dropped
				}
				must(t, os.RemoveAll(filepath.Join(dir, file)))
				must(t, os.WriteFile(filepath.Join(dir, file), []byte(b), 0o600))
			}
		}
		must(t, os.RemoveAll(filepath.Join(dir, lockFile)))
		checkDamaged(t, dir, did+"and made good", nil, samples)
	})
}

// checkDamaged reads everything in a directory after some of its files were damaged.
func checkDamaged(t *testing.T, dir, did string, touched map[string]bool, samples map[string]sample) {
	t.Helper()
	n, err := Open(t.Context(), Options{Dir: dir})
	if err != nil {
		if !touched[lockFile] && !errors.Is(err, ErrVersion) && !(touched[nodeFile] && touched[nodeCopy]) {
			t.Fatalf("%s: %v", did, err)
		}
		return
	}
	defer n.Close()
	right := map[string]bool{}
	for _, name := range n.Tables() {
		tab, err := n.Table(t.Context(), name)
		if err != nil {
			continue
		}
		want := samples[tab.ID()]
		if name != tab.ID() && name != []string{"", "one", "two"}[want.seed] {
			t.Errorf("%s: table %d is called %s", did, want.seed, name)
		}
		if err = want.compare(tab); err == nil {
			right[tab.ID()] = true
		} else if !errors.As(err, new(*Error)) {
			t.Errorf("%s: table %s: %v", did, name, err)
		}
		must(t, tab.Release())
	}
	for id := range samples {
		damaged := false
		for file := range touched {
			damaged = damaged || touched[file] && strings.HasPrefix(file, id)
		}
		if !damaged && !right[id] {
			t.Errorf("%s: table %s cannot be read", did, id)
		}
	}
	v, err := n.Store().Get(t.Context(), Key{Name: "k"})
	value := slices.ContainsFunc(slices.Collect(maps.Keys(touched)), func(f string) bool { return touched[f] && strings.HasSuffix(f, valueSuffix) })
	if err == nil && string(v) != "value" || err != nil && !value {
		t.Errorf("%s: the value is %q, %v", did, v, err)
	}
}
