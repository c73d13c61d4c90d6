package client

import (
	"net/http"
	"sync"

	"github.com/causeway-sync/causeway/session"
)

// headerVersion is the version that a write leads to. Sent back to another node, it
// has that one wait until it has as much.
const headerVersion = "Causeway-Version"

// seen is what a program saw of a session, and at which node last.
type seen struct {
	mu            sync.Mutex // guards what follows
	node, version string
}

// both is a version that covers two.
func both(a, b string) string {
	v, err := session.ParseVersion(a)
	w, bad := session.ParseVersion(b)
	if err != nil || bad != nil {
		return b // of a node that has other versions than we know
	}
	return v.Merge(w).String()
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
	if v := h.Get(headerVersion); v != "" {
		s.node, s.version = node, both(s.version, v)
	} else if s.version != "" {
		s.node = node
	}
}
