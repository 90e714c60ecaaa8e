package server

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/internal/access"
)

func TestOnlyAFreshBearerOfThisServerCounts(t *testing.T) {
	c := openConn(t, Options{})
	play(t, c, c, `CREATE USER ann => CREATE ROLE`)
	s := c.server
	ann, _ := s.User("ann")
	valid := s.NewBearer(ann)
	if id, err := s.UserOfBearer(valid); id != ann.ID {
		t.Errorf("got %d, %v", id, err)
	}
	for what, token := range map[string]string{
		"expired":           s.bearer(ann, time.Now().Unix()-1),
		"of another server": New(s.Core, Options{}).NewBearer(ann),
		"with another role": strings.Replace(valid, fmt.Sprint(ann.ID), fmt.Sprint(catalog.Superuser), 1),
		"cut":               access.UserBearer,
	} {
		if _, err := s.UserOfBearer(token); !errors.Is(err, access.ErrDenied) {
			t.Errorf("%s: %v", what, err)
		}
	}
}

func TestASuperuserGetsIntoAFullNode(t *testing.T) {
	root := openConn(t, Options{MaxStatements: 1})
	play(t, root, root, `CREATE USER ann => CREATE ROLE`)
	user, _ := root.server.User("ann")
	ann := root.server.NewConn("ann")
	defer ann.Close()
	if err := ann.LogIn(t.Context(), user.ID); err != nil {
		t.Fatal(err)
	}
	var admitted []bool
	for _, c := range []*Conn{ann, ann, root, root, root, root} {
		_, end, err := c.Admit(t.Context(), 0)
		admitted = append(admitted, err == nil)
		if err == nil {
			defer end(nil)
		}
	}
	if !slices.Equal(admitted, []bool{true, false, true, true, true, false}) {
		t.Error(admitted)
	}
}
