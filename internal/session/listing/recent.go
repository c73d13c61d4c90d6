package listing

import (
	"bytes"
	"slices"
	"sort"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/internal/session"
)

// Recent is the front of one space's list by activity, in memory. The index tells the time of a session to 16 s only,
// so without it [List] reads the heads of all sessions of these 16 s.
//
// The zero value does not help yet. Its owner shows it every write from some moment on ([Recent.Note]), then reads
// the store and adds that ([ReadRecent], [Recent.Add]). A copy may be given to List while the original goes on.
//
// HAZARD: List misses sessions unless it reads a snapshot that is no older than the one of ReadRecent, and
// whose writes were all noted before the copy was made. Writes that were noted and not committed do no harm.
type Recent struct {
	// Invariant, once filled: each session that stands before floor has an entry at its place or before that.
	// Entries are in no order, may name a session again, and are never changed in place: copies share them.
	entries []mark
	floor   mark // zero: behind all
	filled  bool
	fewer   int // reduces recentSessions, for tests

	// Wanted is set by List when a first page cost much more than it would with a Recent that was read anew.
	Wanted bool
}

// mark is the sort key of a [place].
type mark struct {
	at      uint64 // the stamp, as in a token
	session string
}

func (p *place) mark() mark { return mark{p.Updated.Wall<<16 | uint64(p.Updated.Logical), p.Session} }

func (a mark) bucket() uint64 { return session.BucketOf(clocksync.Stamp{Wall: a.at >> 16}) }

// before reports whether a stands before b in the list.
func (a mark) before(b mark) bool { return a.at > b.at || a.at == b.at && a.session < b.session }

// SpaceOfHead returns the space if key is that of the head record of a session, else nil.
func SpaceOfHead(key []byte) []byte {
	space, _ := cutHeadKey(key)
	return space
}

func cutHeadKey(key []byte) (space, sessionID []byte) {
	rest, ok := bytes.CutPrefix(key, []byte("s/"))
	space, rest, _ = bytes.Cut(rest, []byte{0})
	sessionID, rest, _ = bytes.Cut(rest, []byte{0})
	if !ok || len(rest) != 1 || rest[0] != session.RecHead {
		return nil, nil
	}
	return space, sessionID
}

// Note takes a record that is being written, for which [SpaceOfHead] gives the space of t.
func (t *Recent) Note(key, value []byte) {
	if m, err := session.DecodeHead(key, value); err == nil && m.Visible() {
		_, name := cutHeadKey(key)
		p := place{Updated: m.Active(), Session: string(name)}
		t.add(p.mark())
	}
}

func (t *Recent) add(e mark) {
	if !e.before(t.floor) {
		return
	}
	if t.entries = append(t.entries, e); len(t.entries) < 2*(recentSessions-t.fewer) {
		return
	}
	all, seen := t.sorted(), map[string]bool{}
	t.entries = all[:0]
	for _, e := range all {
		if seen[e.session] {
			continue
		}
		if len(t.entries) == recentSessions-t.fewer {
			t.floor = e
			return
		}
		seen[e.session], t.entries = true, append(t.entries, e)
	}
}

// sorted returns a copy of the entries in the order of the list.
func (t *Recent) sorted() []mark {
	all := slices.Clone(t.entries)
	sort.Slice(all, func(i, j int) bool { return all[i].before(all[j]) })
	return all
}

// ReadRecent reads the front of the list from a store.
func ReadRecent(r session.Reader, space string) (t Recent, err error) {
	for from := session.ActivityPrefix(space); from != nil; {
		var bucket []place
		if bucket, from, err = bucketAt(r, space, from); err != nil {
			return Recent{}, err
		}
		for i := range bucket {
			if len(t.entries) == recentSessions {
				t.floor = bucket[i].mark()
				return t, nil
			}
			t.entries = append(t.entries, bucket[i].mark())
		}
	}
	return t, nil
}

// Add merges the result of [ReadRecent] into t. From then on List uses t.
func (t *Recent) Add(read Recent) {
	if t.filled = true; read.floor.before(t.floor) {
		t.floor = read.floor
	}
	for _, e := range read.entries {
		t.add(e)
	}
}

// front yields the sessions that stand before the floor, in order and a few at a time; false if no more are
// wanted. A session is yielded when no entry that is still to be read stands before it.
func (t *Recent) front(r session.Reader, space string, yield func([]place, error) bool) bool {
	var read []place // sorted
	seen, gone := map[string]bool{}, 0
	for _, e := range t.sorted() {
		if seen[e.session] {
			continue
		}
		seen[e.session] = true
		sure := 0
		for sure < len(read) && read[sure].mark().before(e) {
			sure++
		}
		if !yield(read[:sure], nil) {
			return false
		}
		read = read[sure:]
		m, err := session.HeadAt(r, space, e.session)
		if m == nil && err == nil { // its opening is not in this snapshot, or it is forgotten; else the index has it
			var listed []byte
			if listed, err = r.Get(session.ActivityKey(space, e.bucket(), e.session)); listed != nil {
				err = session.MissingError(session.HeadKey(space, e.session))
			}
		}
		if err != nil {
			yield(nil, err)
			return false
		}
		if m == nil || !m.Visible() {
			gone++
			t.Wanted = gone > crowdedBucket
		} else if p := (place{Updated: m.Active(), Session: e.session, Head: m}); p.mark().before(t.floor) {
			read = append(read, p)
			for i := len(read) - 1; i > 0 && read[i].Compare(read[i-1]) < 0; i-- {
				read[i], read[i-1] = read[i-1], read[i]
			}
		}
	}
	return yield(read, nil)
}
