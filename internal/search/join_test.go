package search

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"iter"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/merge"
)

// records returns the text in each search record of a session, and checks that the records follow each other without gaps or leftovers.
func (s *site) records(id string) (values [][]byte) {
	s.must(s.mem.View(func(r session.Reader) error {
		var c chunk
		for e, err := range r.Scan(session.SearchPrefix(space, id), nil, false) {
			s.must(err)
			if first := binary.BigEndian.Uint64(e.Key[len(e.Key)-8:]); first != c.last+1 {
				s.Fatalf("a record begins at slot %d, and the one before ends at %d", first, c.last)
			}
			s.must(c.decode(c.last+1, 1<<32, e.Value))
			s.must(c.unpack(&wordReader{}))
			var text []byte
			for _, e := range c.entries {
				text = append(text, e.text...)
			}
			values = append(values, text)
		}
		return nil
	}))
	return values
}

// rest moves the clock of searches to where all sessions rest, until their next write.
func (s *site) rest() { s.now = time.UnixMilli(int64(s.wall)).Add(restAfter) }

// metered counts the bytes that are written, and the bytes of search records that are read.
type metered struct {
	session.Tx
	written, read int
}

func (m *metered) Put(key, value []byte) error {
	m.written += len(key) + len(value)
	return m.Tx.Put(key, value)
}

func (m *metered) Delete(key []byte) error {
	m.written += len(key)
	return m.Tx.Delete(key)
}

func (m *metered) Get(key []byte) ([]byte, error) {
	value, err := m.Tx.Get(key)
	if session.IsSearchKey(key) {
		m.read += len(value)
	}
	return value, err
}

func (m *metered) Scan(prefix, from []byte, reverse bool) iter.Seq2[session.Entry, error] {
	return func(yield func(session.Entry, error) bool) {
		for e, err := range m.Tx.Scan(prefix, from, reverse) {
			m.read += len(e.Value)
			if !yield(e, err) {
				return
			}
		}
	}
}

// indexMetered takes all steps of one update, which must be due.
func (s *site) indexMetered(id string, m *metered) {
	s.must(s.mem.Bulk(func(tx session.Tx) error {
		m.Tx = tx
		from := &Source{Reader: m, Space: space, Now: s.now}
		if due, anew, err := from.Due(id); !due || anew {
			s.Fatalf("due: %t, anew: %t, %v", due, anew, err)
		}
		s.must(Begin(m, space, Stale{Session: id}))
		u, err := from.Prepare(id)
		s.must(err)
		return u.Commit(m)
	}))
}

func TestSlowTurnCostsWhatItSaid(t *testing.T) {
	t.Parallel()
	const turns = 200
	for _, c := range []struct{ said, written int }{{100, 1600}, {1200, 4000}, {4000, 12_000}, {20_000, 40_000}} {
		s, m, random, said := newSite(t), &metered{}, rand.New(rand.NewPCG(1, 1)), 0
		s.talk("s", "-")
		for range turns {
			answer := c.said/2 + random.IntN(c.said/2)
			s.do("s", say(strings.Repeat("q", c.said/4), strings.Repeat("a", answer)))
			s.indexMetered("s", m)
			said += c.said/4 + answer
			if got, most := len(s.records("s")), said/(chunkBytes/2)+10; got > most {
				t.Fatalf("%d bytes in turns of %d have %d records, want at most %d", said, c.said, got, most)
			}
		}
		t.Logf("a turn of %d bytes writes %d, and reads %d", c.said, m.written/turns, m.read/turns)
		if m.written/turns > c.written || m.read/turns > 3*c.written {
			t.Errorf("want at most %d, and %d", c.written, 3*c.written)
		}
	}
}

func TestSearchHasTheRecordsOfARestingSessionJoined(t *testing.T) {
	t.Parallel()
	s, q := newSite(t), Query{Query: "absent"}
	s.talk("s", "-")
	for range 13 {
		s.do("s", say(strings.Repeat("tea ", 300)))
		s.index(Stale{Session: "s"})
	}
	if stale := s.search(q).Stale; stale != nil || len(s.records("s")) == 1 {
		t.Fatalf("an active session has %d records; stale: %v", len(s.records("s")), stale)
	}
	s.rest()
	if !slices.Equal(s.search(q).Stale, []Stale{{Session: "s"}}) {
		t.Fatalf("stale: %v", s.search(q).Stale)
	}
	s.indexMetered("s", &metered{})
	if stale := s.search(q).Stale; stale != nil || len(s.records("s")) != 1 {
		t.Errorf("a resting session has %d records; stale: %v", len(s.records("s")), stale)
	}
}

func TestJoinMeetsADamagedRecord(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.talk("s", "-")
	for turn := range 8 {
		s.do("s", say(strings.Repeat("tea ", 300)))
		s.index(Stale{Session: "s"})
		if turn == 2 {
			s.mem.Rot(session.SearchKey(space, "s", 1), rand.New(rand.NewPCG(1, 1)))
		}
	}
	if got := bytes.Count(slices.Concat(s.records("s")...), []byte("tea")); got != 8*300 {
		t.Errorf("the records have %d words, want %d", got, 8*300)
	}
}

// Two sites take the same writes, and only one has records. Their answers are equal, and no record keeps a replaced text.
func TestJoinsChangeNoAnswer(t *testing.T) {
	t.Parallel()
	for seed := range uint64(6) {
		s, plain, random := newSite(t), newSite(t), rand.New(rand.NewPCG(seed, 1))
		do := func(a session.Action) session.Written { plain.do("s", a); return s.do("s", a) }
		do(session.OpenSession{})
		var ids, words []string // of the messages that are not redacted
		for step := range 120 {
			word := fmt.Sprintf("<word%d>", step)
			text := word + strings.Repeat(".", random.IntN([]int{50, 2000, 2000, 2000, 2000, 2000 << seed}[random.IntN(6)]))
			switch at, choice := random.IntN(len(ids)+1), random.IntN(8); {
			case at == len(ids) || choice > 2:
				ids, words = append(ids, session.MessageID(&do(say(text)).Ops[0])), append(words, word)
			case choice == 0:
				do(session.RedactMessage{ID: ids[at]})
				ids, words = slices.Delete(ids, at, at+1), slices.Delete(words, at, at+1)
			default:
				at = max(at, (choice-1)*(len(ids)-3)) // half of the edits are among the small chunks
				do(session.EditMessage{ID: ids[at], Content: quoted(text)})
				words[at] = word
			}
			if random.IntN(40) == 0 {
				s.rest()
			}
			if random.IntN(4) > 0 {
				s.index(Stale{Session: "s"})
				all := string(slices.Concat(s.records("s")...))
				if strings.Count(all, "<word") != len(words) || slices.ContainsFunc(words, func(w string) bool { return !strings.Contains(all, w) }) {
					t.Fatalf("seed %d, step %d: the records do not have exactly %v", seed, step, words)
				}
			}
			if q := (Query{Query: fmt.Sprint("word", 1+random.IntN(9)), Order: ByRelevance}); step%6 == 5 {
				got, want := s.search(q), plain.search(q)
				if !reflect.DeepEqual(got.Hits, want.Hits) || !got.Complete || slices.Contains(got.Stale, Stale{"s", true}) {
					t.Fatalf("seed %d, step %d: got %+v, want %+v", seed, step, got, want)
				}
			}
		}
		s.do("s", session.EraseSession{})
		s.must(s.mem.Bulk(func(tx session.Tx) error { _, err := merge.Purge(tx, space, "s", 10_000); return err }))
		if s.hasRecords("s") {
			t.Errorf("seed %d: the erasure has left records", seed)
		}
	}
}

func TestSessionWithMoreChunksThanTheFront(t *testing.T) {
	t.Parallel()
	s, q := newSite(t), Query{Query: "tea", Limit: 100}
	s.talk("s", "-")
	const messages = len(front{}) + 3
	for range messages {
		s.do("s", say("tea"+strings.Repeat(".", fullBytes)))
		s.index(Stale{Session: "s"})
	}
	s.do("s", say("tea"))
	if a := s.search(q); len(a.Hits) != messages+1 || a.Stale != nil || len(s.records("s")) != messages {
		t.Errorf("%d hits in %d records; stale: %v", len(a.Hits), len(s.records("s")), a.Stale)
	}
}
