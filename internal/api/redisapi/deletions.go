package redisapi

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"maps"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/keyexpiry"
)

// An INCR writes the whole tally of its origin, so it brings that tally back if another site has deleted the counter meanwhile.
// A deletion therefore notes how high the tallies of other nodes were. Only what was added beyond that counts.

// deleted is the member below [root] that has the notes. It belongs to no key.
const deleted = keyexpiry.Deleted

// maxDeletions bounds the notes of a session about tallies that have not come back. Beyond it, the older half is dropped.
const maxDeletions = 1024

// deletion notes how high a tally was when it was deleted.
type deletion struct {
	name  tallyName
	taken tally
	at    int64 // milliseconds since 1970
}

// MarshalText implements [encoding.TextMarshaler]. A note is one leaf, so concurrent notes do not mix.
func (d deletion) MarshalText() ([]byte, error) {
	return fmt.Appendf(nil, "%s %d %d", d.name, d.taken, d.at), nil
}

// UnmarshalText implements [encoding.TextUnmarshaler].
func (d *deletion) UnmarshalText(b []byte) error {
	_, err := fmt.Sscan(string(b), &d.name, &d.taken, &d.at)
	return err
}

// deletions has the latest note for each counter and origin. The keys are hashes, so a deleted field leaves no name behind.
type deletions map[string]deletion

func (notes deletions) taken() (taken tallies) {
	if len(notes) > 0 {
		taken = make(tallies, len(notes))
	}
	for _, d := range notes {
		taken[d.name] = d.taken
	}
	return taken
}

// counters returns the fields of a part that were added to. A string counts as a field without a name.
func (p *part) counters() (rows []row) {
	if p.Added != nil {
		rows = append(rows, row{added: p.Added})
	}
	for r := range p.Hash.from(0) {
		if r.added != nil {
			rows = append(rows, r)
		}
	}
	return rows
}

// noteDeletion adds the notes for one counter of a part.
func (t *txn) noteDeletion(notes deletions, member string, r row) {
	for name, n := range r.added.all() {
		origin := name.origin()
		reused := string(origin) == string(name) // an older release begins again under the same name
		if reused || origin.Node() == t.origin.Node() {
			continue
		}
		key := sha256.Sum256([]byte(member + "/" + string(origin) + "/" + r.name))
		notes[hex.EncodeToString(key[:8])] = deletion{name, n, t.now.UnixMilli()}
	}
}

// deletionsAfter returns the notes that a session needs once some of its parts are deleted.
func (t *txn) deletionsAfter(h *held, parts map[string]bool) deletions {
	notes := deletions{}
	maps.Copy(notes, h.deletions)
	for member, p := range h.parts {
		if !parts[member] {
			continue
		}
		for _, r := range p.counters() {
			t.noteDeletion(notes, member, r)
		}
	}
	return notes
}

// storeDeletions adds notes to those of a session.
func (t *txn) storeDeletions(name string, notes deletions) error {
	if len(notes) == 0 {
		return nil
	}
	h, err := t.hold(name)
	if err != nil {
		return err
	}
	all := deletions{}
	maps.Copy(all, h.deletions)
	maps.Copy(all, notes)
	if len(all) > maxDeletions {
		all.trim(h.parts)
	}
	change := map[string]any{}
	for key := range h.deletions {
		change[key] = nil
	}
	for key, d := range all {
		change[key] = d
		if d == h.deletions[key] {
			delete(change, key)
		}
	}
	for keys := range slices.Chunk(slices.Sorted(maps.Keys(change)), session.MaxLeaves) {
		some := map[string]any{}
		for _, key := range keys {
			some[key] = change[key]
		}
		patch := encode(map[string]any{root: map[string]any{deleted: map[string]any{"notes": some}}})
		after := func(h *held) { h.deletions, h.size = all, h.size+len(patch) }
		if err := t.write(name, session.PatchContext{Patch: patch}, after); err != nil {
			return err
		}
	}
	return nil
}

// trim drops the oldest notes, but none that a counter in the parts depends on.
func (notes deletions) trim(parts map[string]*part) {
	live := tallies{}
	for _, p := range parts {
		for _, r := range p.counters() {
			maps.Copy(live, r.added.all())
		}
	}
	newestFirst := slices.SortedFunc(maps.Keys(notes), func(a, b string) int { return cmp.Compare(notes[b].at, notes[a].at) })
	for _, key := range newestFirst[maxDeletions/2:] {
		if _, needed := live[notes[key].name]; !needed {
			delete(notes, key)
		}
	}
}
