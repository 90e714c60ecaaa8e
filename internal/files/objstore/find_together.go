package objstore

import (
	"context"

	"github.com/eau2db/eau2/internal/files/prefetch"
	"github.com/eau2db/eau2/internal/system/task"
)

// earlyListing is the result of Store.List for a later Find.
type earlyListing struct {
	objects []Object
	err     error
}

// FindTogether looks up some URLs at once, so that the next Find of each in the same statement needs
// no request. It does nothing in a context that is confined, or has credentials.
func FindTogether(ctx context.Context, addresses []Address) {
	if IsConfined(ctx) || CredentialsOf(ctx) != nil {
		return
	}
	c := cacheOf(ctx)
	_ = task.ForEach(ctx, prefetch.MaxRequests, len(addresses), func(asking context.Context, _, i int) error {
		objects, err := listInStore(asking, addresses[i], false)
		useCache(ctx, objects)
		for _, o := range objects {
			context.AfterFunc(ctx, o.Release) // the statement may fail before it finds them
		}
		if asking.Err() == nil {
			c.putListing(addresses[i], earlyListing{objects, err})
		}
		return err // Find reports it, and the statement needs no further files
	})
}

func (c *cache) putListing(address Address, l earlyListing) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.listings != nil {
		c.listings[address.Path()] = l
	}
}

// takeListing returns what FindTogether has found, once. It is not for a request that is
// special: one that follows no redirects, or has credentials of its own.
func (c *cache) takeListing(address Address, isSpecial bool) (_ earlyListing, ok bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	l, ok := c.listings[address.Path()]
	if !ok || isSpecial {
		return earlyListing{}, false
	}
	delete(c.listings, address.Path())
	return l, true
}
