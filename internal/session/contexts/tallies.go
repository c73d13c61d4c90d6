package contexts

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
)

// A Redis counter has a tally for each origin that adds to it, and an increment writes the whole tally. So an increment that is
// concurrent with a removal brings the removed count back. Each removal therefore notes how high the tallies of other nodes
// were, and only what was added beyond that counts.

// TallyNotesPart is the member of the context, below "redis", that has the notes. It belongs to no key.
const TallyNotesPart = "deleted"

// MaxTallyNotes bounds the notes of a session about tallies that have not come back.
const MaxTallyNotes = session.MaxLeaves

// TallyNote says how high a tally was when it was removed.
type TallyNote struct {
	Tally string // its origin, "+", and a random suffix
	Taken int64
	At    int64 // milliseconds since 1970
}

// MarshalText implements [encoding.TextMarshaler]. A note is one leaf, so concurrent notes do not mix.
func (n TallyNote) MarshalText() ([]byte, error) {
	return fmt.Appendf(nil, "%s %d %d", n.Tally, n.Taken, n.At), nil
}

// UnmarshalText implements [encoding.TextUnmarshaler].
func (n *TallyNote) UnmarshalText(b []byte) error {
	_, err := fmt.Sscan(string(b), &n.Tally, &n.Taken, &n.At)
	return err
}

// TallyNotes has the latest note for each counter and origin. The keys are hashes, so a deleted field leaves no name behind.
type TallyNotes map[string]TallyNote

// Add notes that a node removes a tally of a string, or of a field of a hash. The node's own tallies need no note. Nor do
// those without a suffix, because their origin begins again at zero under the same name.
func (notes TallyNotes) Add(node, part, field string, note TallyNote) {
	origin, _, suffixed := strings.Cut(note.Tally, "+")
	if !suffixed || vclock.Origin(origin).Node() == node {
		return
	}
	key := sha256.Sum256([]byte(part + "/" + origin + "/" + field))
	notes[hex.EncodeToString(key[:8])] = note
}

// NewestFirst returns the keys of the notes.
func (notes TallyNotes) NewestFirst() []string {
	return slices.SortedFunc(maps.Keys(notes), func(a, b string) int { return cmp.Or(cmp.Compare(notes[b].At, notes[a].At), cmp.Compare(a, b)) })
}

// NotesAfterClearing returns the leaves that a node writes after it has cleared a context: the notes that the context has, and
// one for each of its tallies. Any client may write to the context, so leaves of another form are left out.
func NotesAfterClearing(src *session.Source, node string, now int64) ([]session.Leaf, error) {
	if !src.Head.HasRegisters {
		return nil, nil
	}
	leaves, err := session.LeavesAt(src.Reader, src.Space, src.Session, src.Head)
	if err != nil {
		return nil, err
	}
	notes, added := TallyNotes{}, TallyNotes{}
	for _, path := range slices.Sorted(maps.Keys(leaves.Registers)) {
		value, shown := leaves.Registers[path].Shown()
		names := session.PointerMembers(path)
		var text string
		if !shown || len(names) < 4 || names[0] != session.KeysMember || json.Unmarshal(value.Data, &text) != nil {
			continue
		}
		part, kind, last := names[1], names[2], names[len(names)-1]
		note := TallyNote{Tally: last, At: now}
		_, noNumber := fmt.Sscan(text, &note.Taken)
		switch {
		case part == TallyNotesPart && note.UnmarshalText([]byte(text)) == nil:
			notes[last] = note
		case kind == "added" && len(names) == 4 && noNumber == nil:
			added.Add(node, part, "", note)
		case kind == "sums" && len(names) == 5 && noNumber == nil:
			added.Add(node, part, names[3], note)
		}
	}
	maps.Copy(notes, added)
	keys := notes.NewestFirst()
	keys = keys[:min(len(keys), MaxTallyNotes)]
	slices.Sort(keys)
	var written []session.Leaf
	for _, key := range keys {
		value, err := json.Marshal(notes[key])
		if err != nil {
			return nil, err
		}
		written = append(written, session.Leaf{Path: session.PointerTo("/"+session.KeysMember+"/"+TallyNotesPart+"/notes", key), Value: value})
	}
	return written, nil
}
