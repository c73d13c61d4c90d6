package enginetest

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/merge"
	"github.com/causeway-sync/causeway/vclock"
)

// sites are replicas with one clock, which have a session with a message and a text.
type sites struct {
	t    *testing.T
	Rs   map[string]*Replica
	wall uint64
	Base vclock.Vector
}

// NewSites returns the replicas a, b and z, which share the session "s".
func NewSites(t *testing.T) *sites {
	s := &sites{t: t, Rs: map[string]*Replica{}}
	for _, name := range []string{"a", "b", "z"} {
		s.Rs[name] = NewReplica(t, name)
	}
	a := s.Rs["a"]
	a.Do("s", session.OpenSession{})
	a.Do("s", session.Append{Messages: []session.Draft{{ID: "m", Role: "user", Content: []byte(`"first"`)}}})
	a.Do("s", session.Move{To: "active"})
	s.Base = a.Do("s", Insert("doc", 0, "buy .")).Version
	SyncAll(a, s.Rs["b"], s.Rs["z"])
	s.wall = a.Wall
	return s
}

// Step is a request at a site under a key. Without an action the site takes in all that the site named by key has written.
type Step struct {
	At, Key string
	Do      session.Action
}

func (s *sites) Run(steps []Step) {
	s.t.Helper()
	for _, st := range steps {
		r := s.Rs[st.At]
		if st.Do == nil {
			r.Pull(s.Rs[st.Key], s.Rs[st.Key].Origin, -1)
			continue
		}
		s.wall += 100
		r.Wall = s.wall
		if _, err := r.Keyed("s", st.Key, st.Do); err != nil {
			s.t.Fatalf("%T under %s at %s: %v", st.Do, st.Key, st.At, err)
		}
	}
}

// Summary is what a replica shows of everything that a repeated write could change.
func Summary(r *Replica) string {
	doc := r.View("s")
	expiry := "never"
	if doc.ExpiresAt != nil {
		expiry = doc.ExpiresAt.Sub(doc.CreatedAt).Round(time.Hour).String()
	}
	var lost []string
	for _, c := range doc.Conflicts {
		for _, v := range c.Others {
			lost = append(lost, string(v.Value))
		}
	}
	return fmt.Sprintf("%s %s %s %q %s %v", doc.Context, doc.State, Contents(r.Messages("s", session.Query{})), r.Text("s", "doc"), expiry, lost)
}

// ItemAction draws an action whose merge depends on the order of writes.
func (h *History) ItemAction() session.Action {
	pick := func(list ...string) string { return rapid.SampledFrom(list).Draw(h.T, "pick") }
	switch rapid.IntRange(0, 7).Draw(h.T, "action") {
	case 0, 1:
		return Patch(fmt.Sprintf(pick(`{"a":%s}`, `{"a":{"b":%s}}`, `{"n":%s}`, `{"a":%s,"t":null}`), pick(h.Value(), "null")))
	case 2:
		return Adjustment(session.CounterAdd, "/n", "")
	case 3:
		return Adjustment(session.SetInsert, "/t", pick("1", "2"))
	case 4:
		return Adjustment(session.SetRemove, "/t", pick("1", "2"))
	case 5:
		return session.EditMessage{ID: "m", Content: []byte(h.Value()), Metadata: []byte(pick("", "{}"))}
	case 6:
		return session.SetExpiry{In: time.Duration(rapid.IntRange(1, 3).Draw(h.T, "hours")) * time.Hour}
	}
	return session.Move{To: pick("active", "paused", "ended", "reopened")}
}

// StoredItems lists the items of the session "s" as cell and dot, sorted; see [merge.Cell].
func StoredItems(t *rapid.T, r *Replica) (items []string) {
	m, err := session.HeadAt(r.Tx, Space, "s")
	if err != nil {
		t.Fatal(err)
	}
	l, err := session.LeavesAt(r.Tx, Space, "s", m)
	e, err2 := session.EditsAt(r.Tx, Space, "s", "m")
	if err != nil || err2 != nil {
		t.Fatal(err, err2)
	}
	add := func(c merge.Cell, dot vclock.Dot) { items = append(items, fmt.Sprint(c, dot)) }
	for path, reg := range l.Registers {
		for _, v := range reg.Values {
			add(merge.Cell{Kind: session.RecRegister, Name: path}, v.Dot)
		}
	}
	for path, counter := range l.Counters {
		for _, a := range counter.Additions {
			add(merge.Cell{Kind: session.RecCounter, Name: path}, a.Dot)
		}
	}
	for path, set := range l.Sets {
		for _, element := range set.Elements {
			for _, dot := range element.Dots {
				add(merge.Cell{Kind: session.RecSet, Name: path, Part: string(element.Value)}, dot)
			}
		}
	}
	for _, v := range e.Content.Values {
		add(merge.Cell{Kind: session.RecEdits, Name: "m", Part: merge.PartContent}, v.Dot)
	}
	for _, v := range e.Metadata.Values {
		add(merge.Cell{Kind: session.RecEdits, Name: "m", Part: merge.PartMetadata}, v.Dot)
	}
	for _, move := range m.Life.Moves {
		add(merge.Cell{Kind: session.RecHead, Part: merge.PartState}, move.Dot)
	}
	for _, d := range m.Deadlines {
		add(merge.Cell{Kind: session.RecHead, Part: merge.PartDeadline}, d.Dot)
	}
	slices.Sort(items)
	return items
}
