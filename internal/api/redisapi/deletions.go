package redisapi

import (
	"maps"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/contexts"
)

// A removal notes how high the tallies of other nodes were; see [contexts.TallyNotes]. The clearing of a session does that by
// itself. This file does it for single keys and fields.

// deleted is the member below [root] that has the notes.
const deleted = contexts.TallyNotesPart

// maxDeletions bounds the notes of a session. Beyond it, the older half is dropped.
const maxDeletions = contexts.MaxTallyNotes

type deletions = contexts.TallyNotes

// takenBy returns how much of each tally the removals have taken.
func takenBy(notes deletions) (taken tallies) {
	for _, key := range slices.Backward(notes.NewestFirst()) {
		put(&taken, tallyName(notes[key].Tally), tally(notes[key].Taken))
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
		notes.Add(t.origin.Node(), member, r.name, contexts.TallyNote{Tally: string(name), Taken: int64(n), At: t.now.UnixMilli()})
	}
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
		trimDeletions(all, h.parts)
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

// trimDeletions drops the oldest notes, but none that a counter in the parts depends on.
func trimDeletions(notes deletions, parts map[string]*part) {
	live := tallies{}
	for _, p := range parts {
		for _, r := range p.counters() {
			maps.Copy(live, r.added.all())
		}
	}
	for _, key := range notes.NewestFirst()[maxDeletions/2:] {
		if _, needed := live[tallyName(notes[key].Tally)]; !needed {
			delete(notes, key)
		}
	}
}
