package trust

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/internal/region"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol/peers"
)

// Every stands for all spaces.
const Every = "*"

// MaxSpaces is how many spaces a certificate names at most.
const MaxSpaces = 64

// ErrInvalid says that a name or a right cannot stand in a certificate.
var ErrInvalid = errors.New("invalid name or right")

// Grant is the right to read a space, and perhaps to write it.
type Grant struct {
	Space string // a name, [Every], or a prefix such as "driver-*"
	Write bool
}

// IsName reports whether the grant is for one space.
func (g Grant) IsName() bool { return !strings.HasSuffix(g.Space, "*") }

// IsPrefix reports whether the grant is for the spaces with a prefix.
func (g Grant) IsPrefix() bool { return session.IsSpacePrefix(g.Space) }

// String gives the form that [ParseGrants] reads.
func (g Grant) String() string {
	if !g.Write {
		return g.Space + ":read"
	}
	if strings.HasSuffix(g.Space, ":read") || strings.HasSuffix(g.Space, ":write") {
		return g.Space + ":write"
	}
	return g.Space
}

// Identity is who a node is, and what it may do.
type Identity struct {
	Cluster string
	Role    string // [peers.Core] or [peers.Edge]
	Name    string
	Spaces  []Grant // ascending, one a space; of a core node none: it holds all
	Region  string  // of the core node that has issued the certificate

	placed *region.Map // see [Identity.In]
	at     string
}

// Reads reports whether the node may have what is in a space.
func (i Identity) Reads(space string) bool { return i.may(space, false) }

// Writes reports whether the node may write in a space.
func (i Identity) Writes(space string) bool { return i.may(space, true) }

func (i Identity) may(space string, write bool) bool {
	return i.Role == peers.Core || i.admitted(space) && slices.ContainsFunc(i.Spaces, func(g Grant) bool {
		return session.MatchesSpace(g.Space, space) && (g.Write || !write)
	})
}

// ReadsByPrefix reports whether only a prefix gives the edge its right to a space.
func (i Identity) ReadsByPrefix(space string) bool {
	direct := func(g Grant) bool { return g.Space == space || g.Space == Every }
	return i.Role != peers.Core && i.Reads(space) && !slices.ContainsFunc(i.Spaces, direct)
}

// Everything reports whether the node may read all spaces.
func (i Identity) Everything() bool { return i.may(Every, false) }

// ParseGrants reads a list of spaces with commas: "store-42,customers-eu:read,driver-*". The same
// space twice, more than [MaxSpaces] and names that are no spaces are [ErrInvalid].
func ParseGrants(text string) ([]Grant, error) {
	var grants []Grant
	for part := range strings.SplitSeq(text, ",") {
		part = strings.TrimSpace(part)
		space, read := strings.CutSuffix(part, ":read")
		if !read {
			space = strings.TrimSuffix(part, ":write")
		}
		grants = append(grants, Grant{Space: space, Write: !read})
	}
	return sorted(grants)
}

// FormatGrants is the inverse of [ParseGrants].
func FormatGrants(grants []Grant) string {
	texts := make([]string, len(grants))
	for i, g := range grants {
		texts[i] = g.String()
	}
	return strings.Join(texts, ",")
}

// sorted checks grants and puts them in order.
func sorted(grants []Grant) ([]Grant, error) {
	grants = slices.Clone(grants)
	slices.SortFunc(grants, func(a, b Grant) int { return strings.Compare(a.Space, b.Space) })
	for i, g := range grants {
		switch {
		case !session.ValidSpacePattern(g.Space):
			return nil, fmt.Errorf(`space %.80q: want a name, a prefix such as "driver-*", or "*": %w`, g.Space, ErrInvalid)
		case i > 0 && grants[i-1].Space == g.Space:
			return nil, fmt.Errorf("space %s is named twice: %w", g.Space, ErrInvalid)
		}
	}
	if len(grants) > MaxSpaces {
		return nil, fmt.Errorf("%d spaces, at most %d: %w", len(grants), MaxSpaces, ErrInvalid)
	}
	return grants, nil
}

// scheme begins each name in a certificate.
const scheme = "causeway://"

// names gives the URIs that say who the node is.
func (i Identity) names() ([]string, error) {
	if !validLabel(i.Name) || !validLabel(i.Cluster) || strings.HasSuffix(i.Cluster, "-") { // it stands where hosts do
		return nil, fmt.Errorf("node %.80q of cluster %.80q: %w", i.Name, i.Cluster, ErrInvalid)
	}
	grants, err := sorted(i.Spaces)
	switch {
	case err != nil:
		return nil, err
	case i.Role != peers.Core && i.Role != peers.Edge, i.Role == peers.Core && len(grants) > 0:
		return nil, fmt.Errorf("role %.80q with %d spaces: %w", i.Role, len(grants), ErrInvalid)
	}
	names := []string{scheme + i.Cluster + "/" + i.Role + "/" + i.Name}
	for _, g := range grants {
		right := "?read"
		if g.Write {
			right = "?write"
		}
		names = append(names, scheme+i.Cluster+"/space/"+g.Space+right)
	}
	return names, nil
}

// parseNames is the inverse of names. It refuses names that it does not know: a right that a
// later version restricts must not be taken for a wider one.
func parseNames(names []string) (Identity, error) {
	var i Identity
	for n, name := range names {
		rest, ok := strings.CutPrefix(name, scheme)
		parts := strings.Split(rest, "/")
		if !ok || len(parts) != 3 || n > 0 && parts[0] != i.Cluster {
			return Identity{}, fmt.Errorf("name %.200q: %w", name, ErrInvalid)
		}
		if n == 0 {
			i = Identity{Cluster: parts[0], Role: parts[1], Name: parts[2]}
			continue
		}
		space, right, _ := strings.Cut(parts[2], "?")
		if parts[1] != "space" || right != "read" && right != "write" {
			return Identity{}, fmt.Errorf("name %.200q: %w", name, ErrInvalid)
		}
		i.Spaces = append(i.Spaces, Grant{Space: space, Write: right == "write"})
	}
	again, err := i.names()
	if err == nil && !slices.Equal(again, names) {
		err = fmt.Errorf("names %.200q: %w", names, ErrInvalid)
	}
	if err != nil {
		return Identity{}, err
	}
	return i, nil
}

// validLabel reports whether a text may name a node or a cluster, as config.CheckNode has it.
func validLabel(name string) bool {
	if name == "" || len(name) > 63 || name[0] == '-' {
		return false
	}
	for _, c := range []byte(name) {
		if (c < 'a' || c > 'z') && (c < '0' || c > '9') && c != '-' {
			return false
		}
	}
	return true
}
