package objstore

import "context"

type credentialsKey struct{}

// Credentials returns the credentials for a file of one table. They have the names of Iceberg's
// properties, such as s3.access-key-id.
type Credentials func(file Address) map[string]string

// WithCredentials returns a context in which Find uses c instead of the credentials of the process.
func WithCredentials(ctx context.Context, c Credentials) context.Context {
	return context.WithValue(ctx, credentialsKey{}, c)
}

// CredentialsOf returns what WithCredentials has added to ctx, or nil.
func CredentialsOf(ctx context.Context) Credentials {
	c, _ := ctx.Value(credentialsKey{}).(Credentials)
	return c
}
