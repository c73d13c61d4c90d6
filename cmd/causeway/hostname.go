package main

import (
	"errors"
	"os"
	"strings"

	"github.com/causeway-sync/causeway/internal/run/config"
	"github.com/causeway-sync/causeway/internal/sync/origins"
)

// hostNode is the name of a node that was given none: that of its machine, so that two
// machines which are set up from one recipe have two. A core node adds its role, as there
// may be an edge beside it. Other is taken if the machine has no name that would do.
func hostNode(host, suffix, other string) string {
	host, _, _ = strings.Cut(strings.ToLower(host), ".")
	host = strings.Trim(strings.Map(func(r rune) rune {
		if r >= 'a' && r <= 'z' || r >= '0' && r <= '9' {
			return r
		}
		return '-'
	}, host), "-")
	name := host + suffix
	if host == "" || host == "localhost" || config.CheckNode("node", name) != nil {
		return other
	}
	return name
}

// thisHost is the machine's name; empty if it has none.
func thisHost() string {
	host, err := os.Hostname()
	if err != nil {
		return ""
	}
	return host
}

// openNamed opens a node. One that was given no name goes on under the name that its
// directory has: the machine may have been renamed since.
func openNamed[N any](name *string, given bool, open func() (N, error)) (N, error) {
	n, err := open()
	if other, ok := errors.AsType[*origins.OtherNodeError](err); ok && !given {
		*name = other.Kept
		return open()
	}
	return n, err
}
