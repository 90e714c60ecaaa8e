package main

import (
	"slices"
	"testing"

	"github.com/spf13/pflag"
)

func TestOnlyFlagsWithPathsGetTheHomeDirectory(t *testing.T) {
	t.Setenv("HOME", "/ann")
	t.Setenv("USERPROFILE", "/ann")
	f := newServeCommand().Flags()
	args := []string{"--dir=~/d", "--files=a,~", "--name=~/n", "--temp-dir=~bob", "--tls-ca=~/c"}
	if err := f.Parse(args); err != nil {
		t.Fatal(err)
	}
	f.Visit(expandPathFlag)
	var got []string
	f.Visit(func(flag *pflag.Flag) { got = append(got, flag.Value.String()) })
	if want := []string{"/ann/d", "[a,/ann]", "~/n", "~bob", "/ann/c"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
