package locks

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/eau2db/eau2/internal/tools/nodetest"
)

func TestMain(m *testing.M) { nodetest.VerifyTestMain(m) }

func TestTheDocumentationOfClusterHasTheTableOfKinds(t *testing.T) {
	doc, err := os.ReadFile("../../doc.go")
	if err != nil {
		t.Fatal(err)
	}
	_, section, _ := strings.Cut(string(doc), "// # Locks\n")
	section, _, _ = strings.Cut(section, "// # ")
	var got []string
	for _, row := range regexp.MustCompile(`(?m)^//\t(.*)$`).FindAllStringSubmatch(section, -1) {
		if cells := regexp.MustCompile(`  +`).Split(row[1], -1); len(cells) > 2 { // else it is a mutex
			got = append(got, strings.Join(cells[:len(cells)-1], ", "))
		}
	}
	want := []string{"lock, word, of, managed by"}
	for _, k := range kinds {
		want = append(want, strings.Join([]string{k.Name, k.Word, string(k.Subject), string(k.Manager)}, ", "))
	}
	if !slices.Equal(got, want) {
		t.Errorf("doc.go has\n%s\n\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

func TestEachKindHasItsOwnWord(t *testing.T) {
	seen := map[string]bool{"": true}
	for _, k := range kinds {
		if seen[k.Word] {
			t.Errorf("%s has the word %q", k.Name, k.Word)
		}
		seen[k.Word] = true
	}
}

func TestKeysAreThoseOfEarlierReleases(t *testing.T) {
	for kind, key := range map[Kind]string{
		Recovering: "\xffrecovering a b", Rewriting: "\xffrewriting a b", Superseding: "\xffsuperseding a b",
		Deferring: "\xffdeferring a b", Changing: "\xffchanging a b", Replacing: "\xffreplacing a b",
		Compacting: "\xffmerging a b", Schema: "\xffschema a b", Appending: "\xffappending a b",
		Committing: "\xffcommitting a b", Name: "a b", Guarding: "\xffguarding a b", Naming: "\xffnaming a b",
	} {
		if l := kind.Of("a b"); l.Key() != key || Parse(key) != l {
			t.Errorf("%v has the key %q, and %q is that of %v", l, l.Key(), key, Parse(key))
		}
	}
	if later := "\xfflater t"; Parse(later).Key() != later {
		t.Errorf("a lock of a later release becomes %v", Parse(later))
	}
}

func TestOrder(t *testing.T) {
	const all = TablesInAnyOrder | CompactingLast | AppendingLast
	for _, c := range []struct {
		held, next Lock
		except     Exceptions
		allowed    bool
	}{
		{Changing.Of("t"), Replacing.Of("t"), 0, true},
		{Replacing.Of("t"), Replacing.Of("t"), 0, true}, // at another node
		{Replacing.Of("t"), Changing.Of("t"), all, false},
		{Schema.Shared("t"), Replacing.Of("t"), all, false},
		{Replacing.Of("t"), Changing.Of("u"), 0, false},
		{Replacing.Of("t"), Changing.Of("u"), TablesInAnyOrder, true},
		{Name.Of("t"), Changing.Of("u"), all, false},
		{Replacing.Of("t"), Rewriting.Of("id"), all, false},
		{Committing.Of("t"), Compacting.Of("t"), all &^ CompactingLast, false},
		{Committing.Of("t"), Compacting.Of("t"), CompactingLast, true},
		{Guarding.Of(""), Compacting.Of("t"), all, false},
		{Committing.Of("t"), Appending.Of("t"), all &^ AppendingLast, false},
		{Committing.Of("t"), Appending.Of("t"), AppendingLast, true},
		{Committing.Of("t"), Schema.Of("t"), all, false},
	} {
		var outer, inner Holder
		ctx := inner.Context(outer.ContextExcept(t.Context(), c.except))
		for _, h := range []*Holder{&outer, &inner} {
			h.Add(c.held, func() {})
			if err := checkOrder(ctx, c.next); (err == nil) != c.allowed {
				t.Errorf("%+v: %v", c, err)
			}
			h.Unlock(c.held)
			if err := checkOrder(ctx, c.next); err != nil {
				t.Errorf("%+v, after the release: %v", c, err)
			}
		}
	}
}

func TestALockOutOfOrderEndsTheProcess(t *testing.T) {
	const asChild = "EAU2_LOCKS_CHILD"
	if os.Getenv(asChild) != "" {
		defer func() { _ = recover() }() // as a statement does
		MustBeInOrder(Holding(t.Context(), Committing.Of("t")), Changing.Of("t"))
		select {}
	}
	child := exec.CommandContext(t.Context(), os.Args[0], "-test.run", t.Name(), "-test.timeout", "1m")
	child.Env = append(os.Environ(), asChild+"=1")
	out, err := child.CombinedOutput()
	if err == nil || !strings.Contains(string(out), `panic: lock out of order: Changing of "t" after Committing`) {
		t.Errorf("%v: %s", err, out)
	}
}

func TestAHolderReleasesEachLockOnce(t *testing.T) {
	var a, b Holder
	released := map[string]int{}
	for _, name := range []string{"t", "t", "u", "v"} {
		a.Add(Changing.Of(name), func() { released[name]++ })
	}
	a.MoveSomeTo(&b, func(l Lock) bool { return l.Subject != "v" })
	a.Release()
	if !a.IsEmpty() || !b.Has(Changing.Of("t")) || len(released) != 1 {
		t.Errorf("released are %v", released)
	}
	b.Unlock(Changing.Of("u"))
	b.MoveTo(&a)
	a.Release()
	b.Release()
	if released["t"] != 2 || released["u"] != 1 || released["v"] != 1 {
		t.Errorf("released are %v", released)
	}
}

func TestSharersAndAnExclusiveHolderTakeTurns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var table Table
		granted := make(chan func(), 1)
		request := func(l Lock) {
			go func() {
				release, _ := table.Lock(t.Context(), l)
				granted <- release
			}()
			synctest.Wait()
		}
		next := func(after func()) func() {
			if len(granted) > 0 {
				t.Fatal("the lock is granted too early")
			}
			after()
			return <-granted
		}
		first, _ := table.TryLock(Schema.Shared("t"))
		second, free := table.TryLock(Schema.Shared("t"))
		if _, isAlsoExclusive := table.TryLock(Schema.Of("t")); !free || isAlsoExclusive {
			t.Fatalf("shared: %v, exclusive: %v", free, isAlsoExclusive)
		}
		request(Schema.Of("t"))
		first()
		synctest.Wait()
		exclusive := next(second)
		if _, free := table.TryLock(Schema.Shared("t")); free {
			t.Fatal("the lock is shared beside its holder")
		}
		request(Schema.Shared("t"))
		next(exclusive)()
		if table.Len() > 0 {
			t.Error("the table keeps a free lock")
		}
	})
}

func TestACancelledWaitKeepsItsCause(t *testing.T) {
	why := errors.New("why")
	ctx, cancel := context.WithCancelCause(t.Context())
	cancel(why)
	for _, pair := range [][2]Lock{{Schema.Of("t"), Schema.Shared("t")}, {Schema.Shared("t"), Schema.Of("t")}} {
		var table Table
		release, _ := table.TryLock(pair[0])
		if _, err := table.Lock(ctx, pair[1]); !errors.Is(err, why) || !errors.Is(err, context.Canceled) {
			t.Errorf("%v: %v", pair, err)
		}
		release()
		if table.IsHeld(pair[0]) {
			t.Errorf("%v: the waiter is left behind", pair)
		}
	}
}
