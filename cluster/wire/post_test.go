package wire

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"
)

func TestALinkCarriesPosts(t *testing.T) {
	got := make(chan string, 10)
	handle := func(s *Server) {
		s.HandlePost("note", func(_ context.Context, request, body []byte) { got <- string(request) + ":" + string(body) })
		s.HandlePost("panic", func(context.Context, []byte, []byte) { panic("a test") })
	}
	inBubble(t, Options{}, ClientOptions{}, handle, func(l *linked) {
		l.wantLink(true)
		ctx := l.t.Context()
		for _, name := range []string{"note", "unknown", "panic", "note"} {
			if !l.Post(ctx, name, []byte(name), []byte("two "), nil, []byte("pieces")) {
				l.t.Errorf("%s is not sent", name)
			}
		}
		if l.Post(ctx, "note", nil, make([]byte, l.server.opt.MaxMessage)) {
			l.t.Error("a post beyond the limit of the server is sent")
		}
		l.link.Load().takesPosts = false
		if l.Post(ctx, "note", nil, []byte("new")) {
			l.t.Error("a server of the last release gets a post")
		}
		synctest.Wait()
		l.echo([]byte("the link stands"))
		l.wantLink(true)
	})
	close(got)
	var all []string
	for post := range got {
		all = append(all, post)
	}
	if want := slices.Repeat([]string{"note:two pieces"}, 2); !slices.Equal(all, want) {
		t.Errorf("the handler has got %q", all)
	}
}
