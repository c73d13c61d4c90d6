package client

import (
	"cmp"
	"net/http"
	"sync"

	"github.com/causeway-sync/causeway/session"
)

// headerVersion is the version that a write leads to. Sent back to another node, it
// has that one wait until it has as much.
const headerVersion = "Causeway-Version"

// headerBehind says that a node has waited for that version in vain.
const headerBehind = "Causeway-Behind"

// problem reads an error answer. For a call that opens its session, a node that has waited in vain for the session
// counts like one that has not heard of it: the node that has it may be cut off for long, or gone for good.
func (c *Call) problem(node string, resp *http.Response) error {
	err := readProblem(resp)
	if c.opens && resp.Header.Get(headerBehind) != "" && IsCode(err, "session_away") {
		c.seen.note(node, resp.Header)
		return &Problem{Status: http.StatusNotFound, Code: "session_not_found", Title: "the session has not come", Detail: err.Error()}
	}
	return err
}

// seen is what a program saw of a session, and at which node last.
type seen struct {
	mu            sync.Mutex // guards what follows
	node, version string
	behind        bool // that node lacked some of it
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

// note takes an answer down. A node that does not have what was seen elsewhere has
// waited for it: it is not asked to wait again.
func (s *seen) note(node string, h http.Header) {
	if s == nil {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.node != node {
		s.behind = h.Get(headerBehind) != ""
	}
	if v := h.Get(headerVersion); v != "" {
		s.node, s.version = node, both(s.version, v, s.behind)
	} else if s.version != "" {
		s.node = node
	}
}
