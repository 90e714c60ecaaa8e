package function

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"runtime"
	"slices"
	"strings"
	"sync"

	"github.com/zeebo/xxh3"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/match"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// These are the classes of user-defined functions.
const (
	User    = "user"    // registered under a name
	Closure = "closure" // a Go function without a name
)

// Unnamed is the Name of a function of the program that is not registered.
const Unnamed = "func"

// IsUser reports whether f is user-defined.
func (f *Func) IsUser() bool { return f.Class == User || f.Class == Closure }

// Registry holds things that the user's program has registered under names. Nothing can be removed.
type Registry[T any] struct{ byName sync.Map }

// Add registers x under a name. It returns false, and does nothing, if the name is taken.
func (r *Registry[T]) Add(name string, x T) bool {
	_, taken := r.byName.LoadOrStore(name, x)
	return !taken
}

// Lookup returns the thing with this name.
func (r *Registry[T]) Lookup(name string) (x T, ok bool) {
	v, ok := r.byName.Load(name)
	if ok {
		x = v.(T)
	}
	return x, ok
}

// Sorted returns all things, sorted by name.
func (r *Registry[T]) Sorted() []T {
	byName := map[string]T{}
	r.byName.Range(func(name, x any) bool {
		byName[name.(string)] = x.(T)
		return true
	})
	var all []T
	for _, name := range slices.Sorted(maps.Keys(byName)) {
		all = append(all, byName[name])
	}
	return all
}

var registered Registry[*Func] // the names are in upper case

// Registered returns the aggregate or else the function that the program has registered under a
// name in upper case. Both are nil if there is none.
func Registered(name string) (*Func, *aggregate.Func) {
	if a, ok := userAggregates.Lookup(name); ok {
		return nil, a
	}
	f, _ := registered.Lookup(name)
	return f, nil
}

var identifier = match.Regexp(`^[A-Za-z_][A-Za-z0-9_]*$`)

// checkName returns an error if a user-defined function cannot have a name.
func checkName(name string) error {
	if !identifier().MatchString(name) {
		return fmt.Errorf("a function cannot be called %q: a name is letters, digits and _", name)
	}
	name = strings.ToUpper(name)
	if IsReserved(name) {
		return fmt.Errorf("%s is a function of SQL", name)
	}
	return nil
}

// Register adds a user-defined function. It fails if another function has the name.
func Register(f *Func) error {
	if err := checkName(f.Name); err != nil {
		return err
	}
	if !registered.Add(strings.ToUpper(f.Name), f) {
		return fmt.Errorf("a function called %s is registered already", f.Name)
	}
	return nil
}

var userAggregates Registry[*aggregate.Func] // the names are in upper case

// RegisterAggregate adds a user-defined aggregate. It fails if another function has the name.
func RegisterAggregate(a *aggregate.Func) error {
	if err := checkName(a.Name); err != nil {
		return err
	}
	if !userAggregates.Add(strings.ToUpper(a.Name), a) {
		return fmt.Errorf("an aggregate called %s is registered already", a.Name)
	}
	return nil
}

// Aggregates returns all aggregate functions: the built-in ones, sorted by name, and then the
// user-defined ones.
func Aggregates() []*aggregate.Func { return slices.Concat(aggregate.All, userAggregates.Sorted()) }

// LookupAggregate returns the aggregate function with a name or alias, in upper or lower case.
func LookupAggregate(name string) (*aggregate.Func, bool) {
	name = strings.ToUpper(name)
	if own, ok := userAggregates.Lookup(name); ok {
		return own, true
	}
	if _, own := registered.Lookup(name); own {
		return nil, false
	}
	a := aggregate.BuiltIn(name)
	return a, a != nil
}

// Signature has the SQL types that correspond to the Go types of a user-defined function. It takes
// arguments of other types, too. Their kinds come before them, as a string of sqltype.Kinds.Bytes.
type Signature struct {
	Params []sqltype.Type
	Result sqltype.Type
}

// Table is a user-defined function for FROM.
type Table struct {
	Name, Usage string
	Params      []sqltype.Type // see Signature
	Columns     sqltype.Schema
	// Rows passes the rows of a call to emit. Each argument has one row.
	Rows func(ctx context.Context, args []*vector.Vec, kinds sqltype.Kinds, emit func(*vector.Batch) error) error
}

// Tables has the registered Tables, by their names in upper case.
var Tables Registry[*Table]

// RegisterTable adds a user-defined function for FROM. It fails if another one has the name.
func RegisterTable(f *Table) error {
	if err := checkName(f.Name); err != nil {
		return err
	}
	if !Tables.Add(strings.ToUpper(f.Name), f) {
		return fmt.Errorf("a table function called %s is registered already", f.Name)
	}
	return nil
}

// Flat is a user-defined function that returns any number of values for a row.
type Flat struct {
	Name   string
	Result column.Type
	User   bool // it is not built in
	// New returns a FlatRun for batches with these columns, for one goroutine.
	New func(input sqltype.Schema) FlatRun

	// With is nil unless the function takes an argument. It returns the Flat for a serialized one,
	// which that has as its Arg. The registered Flat itself cannot run.
	With func(arg []byte) *Flat
	Arg  []byte
}

// FlatRun calls a Flat for the rows of a batch. It passes the values to push, up to vector.Size at
// a time, with the row of each value in ascending order. rows and values are valid until push
// returns.
type FlatRun func(b *vector.Batch, push func(rows []int32, values *vector.Vec) error) error

// Flats has the registered Flats.
var Flats Registry[*Flat]

// These errors say why a node cannot run a function or fold that another node has named.
var (
	// ErrProgram is an error because the same name may mean other code in another build.
	ErrProgram = errors.New("its program is another build")
	ErrUnknown = errors.New("its program has not registered it")
)

// Program returns the hash of the running executable. It differs between builds.
var Program = sync.OnceValues(func() (string, error) {
	path := "/proc/self/exe" // exists even if the file has been replaced
	if runtime.GOOS != "linux" {
		var err error
		if path, err = os.Executable(); err != nil {
			return "", fmt.Errorf("find the program's file: %w", err)
		}
	}
	f, err := os.Open(path)
	if err != nil {
		return "", fmt.Errorf("open the program's file: %w", err)
	}
	defer f.Close()
	h := xxh3.New()
	if _, err := io.Copy(h, f); err != nil {
		return "", fmt.Errorf("read the program's file: %w", err)
	}
	return fmt.Sprintf("%x", h.Sum128().Bytes()), nil
})

// SameProgram returns ErrProgram if program, the result of Program on another node, is another
// build than this one.
func SameProgram(program string) error {
	own, err := Program()
	if err == nil && own != program {
		err = ErrProgram
	}
	return err
}

// Panic is the error for a panic in the user's code.
type Panic struct {
	*task.Panic
	In   string       // the function or fold
	Rows vector.Place // the rows for which the code was called
}

// Recover turns a panic of the user's code into a Panic. It must be deferred.
func Recover(err *error, in string, at vector.Place) {
	if p := recover(); p != nil {
		*err = task.Error(p)
		if p, ok := (*err).(*task.Panic); ok {
			*err = &Panic{p, in, at}
		}
	}
}

// Error returns, in one line, the name of the function or fold, the rows if they are known, and
// what the panic says.
func (p *Panic) Error() string {
	where := ""
	if at := p.Rows; at.Table != "" {
		where = fmt.Sprintf(" for table %s, chunk %d, rows from %d on", at.Table, at.Chunk, at.Row)
	}
	return fmt.Sprintf("panic in %s%s: %s", p.In, where, p.Cause())
}

// Unwrap returns the panic.
func (p *Panic) Unwrap() error { return p.Panic }
