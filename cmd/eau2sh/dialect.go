package main

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/eau2db/eau2/engine"
)

// dialectVariable is the environment variable with the default of --dialect.
const dialectVariable = "EAU2_DIALECT"

const defaultDialect = "standard"

// dialects are those that help and completion offer.
var dialects = []string{"duckdb", "postgres", "mysql", defaultDialect}

// dialectFlag adds --dialect to a command. The root command must call resolveDialect.
func dialectFlag(c *cobra.Command, to *string) {
	c.Flags().StringVar(to, "dialect", "", fmt.Sprintf("`NAME` of the SQL dialect: %s (default $%s, or %s)",
		strings.Join(dialects, ", "), dialectVariable, defaultDialect))
	_ = c.RegisterFlagCompletionFunc("dialect", cobra.FixedCompletions(dialects, cobra.ShellCompDirectiveNoFileComp))
}

// resolveDialect takes the value of --dialect from the environment if the flag was not given,
// checks it, and puts it in lower case. It does nothing for a command without that flag.
func resolveDialect(c *cobra.Command, getenv func(string) string) error {
	flag := c.Flags().Lookup("dialect")
	if flag == nil {
		return nil
	}
	source, name := "--dialect", flag.Value.String()
	if !flag.Changed {
		source, name = dialectVariable, getenv(dialectVariable)
	}
	if name != "" && !isDialect(name) {
		return fmt.Errorf("%s: there is no dialect %q, only %s", source, name, strings.Join(dialects, ", "))
	}
	return flag.Value.Set(strings.ToLower(name))
}

// isDialect reports whether the engine knows a dialect. It also has variants of those offered.
func isDialect(name string) bool {
	s := engine.Splitter{Dialect: name}
	s.Next("", true) // replaces an unknown name with the default
	return strings.EqualFold(s.Dialect, name)
}

// dialect returns the name of the dialect of the next statement.
func (sh *shell) dialect() string { return cmp.Or(sh.splitter.Dialect, defaultDialect) }
