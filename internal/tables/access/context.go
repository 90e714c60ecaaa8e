package access

import "context"

// Creator returns the rights of a new object with a stored name. replaces says that it takes the
// place of another, if there is one.
type Creator func(ctx context.Context, name string, replaces bool) (Rights, error)

type creatorKey struct{}

// WithCreator returns a context in which package cluster asks c for the rights of each new object.
func WithCreator(ctx context.Context, c Creator) context.Context {
	return context.WithValue(ctx, creatorKey{}, c)
}

// WithRights returns a context in which all new objects get the rights r.
func WithRights(ctx context.Context, r Rights) context.Context {
	return WithCreator(ctx, func(context.Context, string, bool) (Rights, error) { return r, nil })
}

// CreatorOf returns that of WithCreator, or nil.
func CreatorOf(ctx context.Context) Creator {
	c, _ := ctx.Value(creatorKey{}).(Creator)
	return c
}

// Reader says whose rights count for the tables in a part of a query. The zero value stands for the
// current role of the session.
type Reader struct {
	InView bool
	Owner  RoleID // the owner of that view, as in Rights
}

// DefinitionsOnly looks up a table only for its columns, which are public. It passes all checks.
var DefinitionsOnly = Reader{InView: true}
