package client

import (
	"slices"
	"strings"
	"sync"
)

// headerAfter is, in an answer, a version that covers what the answer shows. In a write it lists such versions of other
// nodes. The node does not wait for them, but lists the new messages after all that they cover.
const headerAfter = "Causeway-After"

// maxSightings bounds the versions that are kept of one node. A node has several only if its answers overlapped in
// time.
const maxSightings = 8

// sighting is a version that a client got from a node.
type sighting struct {
	Node, Version string
	source        sightingSource
}

type sightingSource int

const (
	fromAnswer sightingSource = iota
	fromFollower
	fromWorker // another worker of the outbox
)

// sightings has what a client has seen of a session at each node. A nil value notes nothing.
type sightings struct {
	mu   sync.Mutex
	list []sighting // oldest first; it is replaced, and never changed
}

func (s *sightings) all() []sighting {
	if s == nil {
		return nil
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.list
}

// header returns the value of [headerAfter] for a write at a node.
func (s *sightings) header(node string) string {
	var versions []string
	for _, one := range s.all() {
		if one.Node != node && !slices.Contains(versions, one.Version) {
			versions = append(versions, one.Version)
		}
	}
	return strings.Join(versions, ", ")
}

// noteAnswer adds the version of an answer. That version covers what the node had shown before the request.
func (s *sightings) noteAnswer(node, version string, before []sighting) {
	if version == "" {
		return
	}
	covered := func(old sighting) bool { return old.Node == node && slices.Contains(before, old) }
	s.replace(covered, sighting{node, version, fromAnswer})
}

// noteChange adds the position of a follower.
func (s *sightings) noteChange(node, version string) {
	covered := func(old sighting) bool { return old.Node == node && old.source == fromFollower }
	s.replace(covered, sighting{node, version, fromFollower})
}

// adopt adds what another worker has seen, in place of what the workers had passed on before.
func (s *sightings) adopt(passed []sighting) {
	for i := range passed {
		passed[i].source = fromWorker
	}
	s.replace(func(old sighting) bool { return old.source == fromWorker }, passed...)
}

func (s *sightings) replace(covered func(sighting) bool, added ...sighting) {
	if s == nil {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	list := slices.DeleteFunc(slices.Clone(s.list), covered)
	for _, one := range added {
		var ofNode []int
		known := false
		for i, old := range list {
			if old.Node == one.Node {
				ofNode, known = append(ofNode, i), known || old.Version == one.Version
			}
		}
		if known {
			continue
		}
		if len(ofNode) == maxSightings {
			list = slices.Delete(list, ofNode[0], ofNode[0]+1)
		}
		list = append(list, one)
	}
	s.list = list
}
