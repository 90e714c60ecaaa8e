package objstore

import "context"

type credentialsKey struct{}

// WithCredentials returns a context in which Find uses the credentials of one table instead of
// those of the process. They have the names of Iceberg's properties, such as s3.access-key-id.
func WithCredentials(ctx context.Context, properties map[string]string) context.Context {
	return context.WithValue(ctx, credentialsKey{}, properties)
}

// CredentialsOf returns what WithCredentials has added to ctx, or nil.
func CredentialsOf(ctx context.Context) map[string]string {
	properties, _ := ctx.Value(credentialsKey{}).(map[string]string)
	return properties
}
