package client

import (
	"cmp"
	"net/http"
	"sync"
	"sync/atomic"

	lru "github.com/hashicorp/golang-lru/v2"

	"github.com/causeway-sync/causeway/session"
)

// headerVersion is the version that a write leads to. Sent back to another node, it
// has that one wait until it has as much.
const headerVersion = "Causeway-Version"

// headerBehind says that a node has waited for that version in vain.
const headerBehind = "Causeway-Behind"

// maxSeen bounds the sessions whose versions a client remembers.
const maxSeen = 16384

// versions has what the client saw of the sessions that it used last.
type versions struct{ byPath *lru.Cache[string, *seen] }

func newVersions() (*versions, error) {
	cache, err := lru.New[string, *seen](maxSeen)
	return &versions{cache}, err
}

// of returns the entry of a session, which is added if there is none.
func (v *versions) of(path string) *seen {
	for {
		if entry, ok := v.byPath.Get(path); ok {
			return entry
		}
		v.byPath.ContainsOrAdd(path, &seen{})
	}
}

// insists reports whether the call waits for a session that only an unreachable node has. That node may be cut off
// for long, or gone for good. So outboxes and new [Session] values get session_not_found, and can open the session anew.
func (c *Call) insists() bool { return c.known == nil || c.known.Load() && !c.queued }

// version returns the version that the node is to wait for, or "".
func (c *Call) version(node string) string {
	if !c.insists() && c.seen.absentAt.Load() == node {
		return ""
	}
	return c.seen.elsewhere(node)
}

// sightings returns what the client has seen of the call's session, or nil if the call has no session.
func (c *Call) sightings() *sightings {
	if c.seen == nil {
		return nil
	}
	return &c.seen.sightings
}

// problem reads an error answer.
func (c *Call) problem(node string, resp *http.Response) error {
	err := readProblem(resp)
	if !c.insists() && resp.Header.Get(headerBehind) != "" && IsCode(err, "session_away") {
		c.seen.absentAt.Store(node)
		return &Problem{Status: http.StatusNotFound, Code: "session_not_found", Title: "the session has not come", Detail: err.Error()}
	}
	return err
}

// seen is what a program saw of a session, and at which node last.
type seen struct {
	absentAt  atomic.Value // the node that has waited for the session in vain, or ""
	sightings sightings

	mu            sync.Mutex // guards what follows
	node, version string
	behind        bool // that node lacked some of it
	opening       bool // the program has asked to open the session, and no node has answered since
}

// madeFor returns the version by which a new write names its session. A write that follows an unanswered opening may be for the
// next session of the name, and so names none.
func (s *seen) madeFor() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.opening {
		return ""
	}
	return s.version
}

func (s *seen) noteOpening() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.opening = true
}

// both is a version that covers an earlier one and a later one. Two checkpoints cannot be compared here: the later
// version covers the earlier one, unless its node was behind.
func both(earlier, later string, behind bool) string {
	v, err := session.ParseVersion(earlier)
	w, bad := session.ParseVersion(later)
	if err != nil || bad != nil { // of a node that has other versions than we know
		return later
	}
	if v.Checkpoint != w.Checkpoint && !behind {
		return later
	}
	return session.Version{Checkpoint: cmp.Or(v.Checkpoint, w.Checkpoint), Beyond: v.Beyond.Merge(w.Beyond)}.String()
}

// elsewhere is the version that was seen at another node than this; empty for none.
func (s *seen) elsewhere(node string) string {
	if s == nil {
		return ""
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.node == node {
		return ""
	}
	return s.version
}

// latest is the version that was seen at any node.
func (s *seen) latest() string { return s.elsewhere("") }

// note takes an answer down. A node that does not have what was seen elsewhere has
// waited for it: it is not asked to wait again.
func (s *seen) note(node string, h http.Header) {
	if s == nil {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.opening = false
	wasAbsent := s.absentAt.Swap("") == node
	if s.node != node {
		s.behind = wasAbsent || h.Get(headerBehind) != ""
	}
	if v := h.Get(headerVersion); v != "" {
		s.node, s.version = node, both(s.version, v, s.behind)
	} else if s.version != "" {
		s.node = node
	}
}
