package wire

import (
	"bytes"
	"context"
)

// offersPosts is what a server adds to offersCompression if it knows packetPost.
const offersPosts = 2

// PostFunc takes a message that has no reply. It may keep body, which is aligned as Arrow needs it.
// It must not wait, because no other packet of the link is read meanwhile.
type PostFunc func(ctx context.Context, request, body []byte)

// HandlePost registers the handler for Conn.Post with that name.
func (s *Server) HandlePost(name string, f PostFunc) { s.posts[name] = f }

// Post sends a request and the pieces of a body to the handler with that name, without a reply. The
// pieces must not change any more. It returns false if there is no link that can carry them.
// Otherwise they arrive, unless the link breaks.
func (c *Conn) Post(ctx context.Context, name string, request []byte, pieces ...[]byte) bool {
	l, f := c.linkFor(ctx, request), frame{metadata: address(name, request), body: pieces}
	if l == nil || !l.takesPosts || uint64(f.size()+frameOverhead) > l.putLimit {
		return false
	}
	if l.meter.IsSlow() {
		f.body = [][]byte{bytes.Join(pieces, nil)}
	}
	return l.send(ctx, packetPost, 0, f.compressedFor(l.meter)) == nil
}

// frameOverhead is more than what marshal adds to the size of a frame.
const frameOverhead = 64

// post passes a packetPost to its handler. Nobody waits to hear that it has none, or is refused.
func (s *Server) post(l *link, p *packet) {
	name, request, _ := parseAddress(p.frame.metadata)
	_ = s.run(l.ctx, name, func(ctx context.Context) error {
		if f := s.posts[name]; f != nil && len(p.frame.body) == 1 {
			f(ctx, request, p.frame.body[0])
		}
		return nil
	})
}
