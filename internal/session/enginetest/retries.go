package enginetest

import (
	"fmt"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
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
