package compaction

import (
	"bytes"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store/kv"
	"github.com/causeway-sync/causeway/internal/sync/purge"
	"github.com/causeway-sync/causeway/protocol/replica"
)

// The first letters of the keys whose records can hold something of a person; see docs/internals/storage.md. The other records
// have only names, times, numbers and hashes of ops, which an erasure leaves readable.
const (
	opKinds      = "ho"  // keys that go on with the space and a place in a feed
	sessionKinds = "sly" // keys that go on with the space and the session
	labelKinds   = "bd"  // keys that have the hash of a label
	evidence     = "z/frame/"
)

// selection decides what one compaction takes out of the store. It implements [store.Selection].
//
// The sessions that were erased on request have a note each. Forgotten sessions have none, and are found by their heads,
// which the purge has written.
type selection struct {
	notes    []purge.Note
	complete bool            // it takes the forgotten sessions of all spaces
	tidies   bool            // it also takes the deleted entries of indexes, of which retention leaves many
	noted    map[string]bool // spaces that a note names
	asked    map[string]bool // spaces with a request to erase by label, which also covers forgotten sessions
}

func selectionOf(notes []purge.Note, complete bool) selection {
	s := selection{notes: notes, complete: complete, noted: map[string]bool{}, asked: map[string]bool{}}
	for _, n := range notes {
		s.noted[n.Space], s.tidies = true, s.tidies || n.Forgotten()
		if space, ok := n.Request(); ok {
			s.noted[space], s.asked[space] = true, true
		}
	}
	return s
}

func (s selection) Complete() bool { return s.complete }

func (s selection) Known() []kv.Removed {
	all := []kv.Removed{{Prefixes: [][]byte{[]byte(evidence)}, Owner: evidence}}
	for _, n := range s.notes {
		if space, ok := n.DeletedSpace(); ok {
			all = append(all, recordsOf(space, labelKinds+opKinds+sessionKinds))
		} else if n.Space != "" {
			all = append(all, recordsOf(ownerName(n.Space, n.Session), sessionKinds))
		}
	}
	return all
}

func (s selection) Changed(r session.Reader, key []byte, deleted bool) (none kv.Removed, _ error) {
	space := string(purge.SpaceOfKey(key))
	if entries := indexRange(key, space); entries != nil && deleted && s.tidies {
		return kv.Removed{Prefixes: [][]byte{entries}}, nil
	}
	switch {
	case space == "" || !s.complete && !s.noted[space]:
		return none, nil
	case bytes.ContainsAny(key[:1], opKinds): // the key does not name the session; 256 records of a feed share the prefix
		return kv.Removed{Prefixes: [][]byte{key[:len(key)-1]}}, nil
	case deleted && bytes.ContainsAny(key[:1], labelKinds):
		return kv.Removed{Prefixes: [][]byte{key}}, nil
	case !s.complete && !s.asked[space] || key[0] != 's':
		return none, nil
	}
	id, record := sessionOfKey(key, space)
	if s.complete && len(record) > 0 && record[0] == session.RecFreeing { // earlier versions of its records have the freed values
		return recordsOf(ownerName(space, id), sessionKinds), nil
	}
	if string(record) != "m" {
		return none, nil
	}
	if _, erased, _, err := session.ErasedAt(r, space, id); err != nil || !erased {
		return none, err
	}
	if unpurged, err := r.Get(replica.GoneKey(replica.Gone{Space: space, Session: id})); err != nil || unpurged != nil {
		return none, err
	}
	return recordsOf(ownerName(space, id), sessionKinds), nil
}

// indexRange returns a prefix of a key, if the key is in an index that lists and the sweep scan. Scans step over each
// deleted entry that Badger still has. The prefix covers an hour or a few of an index by time.
func indexRange(key []byte, space string) []byte {
	switch key[0] {
	case 'a':
		return key[:min(len(key), len("a/")+len(space)+1+7)]
	case 'v', 'x', 'R':
		return key[:min(len(key), len("x/")+5)]
	case 'g':
		return key[:len("g/")]
	}
	return nil
}

func (selection) Owners(key, value []byte) []string {
	space := string(purge.SpaceOfKey(key))
	switch {
	case bytes.HasPrefix(key, []byte(evidence)):
		return []string{evidence}
	case space == "":
		return nil
	case bytes.ContainsAny(key[:1], opKinds):
		owners := []string{space}
		for _, id := range session.SessionsIn(key, value) {
			owners = append(owners, ownerName(space, id))
		}
		return owners
	case bytes.ContainsAny(key[:1], sessionKinds):
		id, _ := sessionOfKey(key, space)
		return []string{space, ownerName(space, id)}
	}
	return nil
}

// ownerName is also how the keys of a session go on behind their kind.
func ownerName(space, id string) string { return space + "\x00" + id }

// recordsOf selects some kinds of records of a space or a session.
func recordsOf(owner, kinds string) kv.Removed {
	removed := kv.Removed{Owner: owner}
	for _, kind := range kinds {
		removed.Prefixes = append(removed.Prefixes, []byte(string(kind)+"/"+owner+"\x00"))
	}
	return removed
}

// sessionOfKey splits a key of one of the sessionKinds.
func sessionOfKey(key []byte, space string) (id string, record []byte) {
	name, record, _ := bytes.Cut(key[len("s/")+len(space)+1:], []byte{0})
	return string(name), record
}
