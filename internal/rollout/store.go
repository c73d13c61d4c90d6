package rollout

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/views"
)

// Prefix begins the names of sessions that are rollouts.
const Prefix = "rollout:"

// Stored are the beginnings of their ids: the second one is that of a name which was used again.
var Stored = [...]string{Prefix, "n~~" + Prefix}

// UpdatesPrefix begins the names that [UpdatesOf] gives.
const UpdatesPrefix = "updates:"

// IsUpdates reports whether a name has the form that [UpdatesOf] gives it: the prefix, a rollout, and the id of a
// version, which is v, twelve hex digits and perhaps a count.
func IsUpdates(name string) bool {
	rest, ok := strings.CutPrefix(name, UpdatesPrefix)
	at := strings.LastIndex(rest, ":v")
	if !ok || at < 0 {
		return false
	}
	hash, _, _ := strings.Cut(rest[at+len(":v"):], "-")
	return len(hash) == 12 && strings.Trim(hash, "0123456789abcdef") == ""
}

// UpdatesOf names the session to which edges send what they learned from a version.
func UpdatesOf(id, version string) string {
	name, _ := session.NameOf(id)
	return UpdatesPrefix + strings.TrimPrefix(name, Prefix) + ":" + version
}

// Messages of a rollout that are read at once, and in all, until there is a version that came to all edges. Of earlier
// ones of that kind as many are known.
const (
	page        = 8
	maxVersions = 64
	keptBehind  = 8
)

// Load gives the newest versions of a rollout, in their order, with one that came to all edges if there is any. old are those
// whose progress is no longer needed. Errors are those of [views.View].
func Load(r session.Reader, space, id string) (list []Version, old []string, err error) {
	doc, err := views.View(r, space, id)
	if err != nil {
		return nil, nil, err
	}
	everywhere := func() bool { return slices.ContainsFunc(list, func(v Version) bool { return v.Everywhere() }) }
	q := session.Query{Limit: page, Tail: true}
	for range maxVersions / page {
		messages, next, err := views.Messages(r, space, id, q)
		if err != nil {
			return nil, nil, err
		}
		list = append(Read(doc.Context, messages), list...)
		if next == "" || everywhere() {
			break
		}
		q.Before, q.Tail = next, false
	}
	behind, old := behind(doc.Context, list)
	for _, name := range behind {
		if everywhere() {
			break
		}
		m, err := views.MessageByID(r, space, id, name)
		if err != nil {
			return nil, nil, err
		}
		list = append(Read(doc.Context, []session.Message{m}), list...)
	}
	return list, old, nil
}

// behind gives the last versions that came to all edges and are not in the list, the newest first, and all others that are
// not there.
func behind(context json.RawMessage, list []Version) (everywhere, old []string) {
	at := progressOf(context)
	for name, p := range at {
		switch {
		case slices.ContainsFunc(list, func(v Version) bool { return v.ID == name }):
		case p.All && p.Back == "" && p.Step != nil:
			everywhere = append(everywhere, name)
		default:
			old = append(old, name)
		}
	}
	slices.SortFunc(everywhere, func(a, b string) int {
		return cmp.Or(cmp.Compare(at[b].Step[2], at[a].Step[2]), cmp.Compare(a, b))
	})
	most := min(len(everywhere), keptBehind)
	old = append(old, everywhere[most:]...)
	slices.Sort(old)
	return everywhere[:most], old
}

// ownKeys begins the keys of what a node remembers; the space and the session follow.
const ownKeys = "n/rollout/"

// Keep writes down what a node remembers of a rollout.
func (o *Own) Keep(tx session.Tx, space, id string) error {
	b, err := json.Marshal(o)
	if err == nil {
		err = tx.Put([]byte(ownKeys+space+"\x00"+id), b)
	}
	if err != nil {
		return fmt.Errorf("keep what is used of %s: %w", id, err)
	}
	return nil
}

// Kept yields what a node remembers of rollouts. What cannot be read is left out: applications say it again.
func Kept(r session.Reader, yield func(space, id string, own Own)) error {
	for e, err := range r.Scan([]byte(ownKeys), nil, false) {
		if err != nil {
			return fmt.Errorf("read what is used of rollouts: %w", err)
		}
		space, id, _ := strings.Cut(strings.TrimPrefix(string(e.Key), ownKeys), "\x00")
		var own Own
		if json.Unmarshal(e.Value, &own) == nil {
			yield(space, id, own)
		}
	}
	return nil
}

// Is reports whether a session is a rollout, by its name.
func Is(id string) bool {
	name, _ := session.NameOf(id)
	return strings.HasPrefix(name, Prefix)
}
