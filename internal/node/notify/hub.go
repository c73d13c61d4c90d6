// Package notify tells the parts of a node about commits, without ever making the committer wait. A [Hub] wakes the
// clients that follow a session or a space. [Feeds] tells the loops how far each feed has grown.
package notify

import (
	"slices"
	"sync"
)

// Hub tells those who watch a topic that it has changed. It never waits for
// them: whoever commits calls Notify, and what is called must return at once.
// A watcher registers, looks at the state, and looks again when it is told.
type Hub struct {
	mu     sync.Mutex
	topics map[topic][]*watcher // no list is empty

	count  uint64            // of all notifications
	latest map[string]uint64 // by space: the count at its last notification
}

// watcher is one who watches.
type watcher struct{ moved func() }

// topic is a session, a whole space when session is empty, or all spaces when space is empty too.
type topic struct{ space, session string }

// Watch calls moved after each change of a session, or of the space if id is empty, until stop is called, and perhaps
// once more at that time. An empty space means all spaces. moved must not block nor call the hub.
func (h *Hub) Watch(space, id string, moved func()) (stop func()) {
	t := topic{space, id}
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.topics == nil {
		h.topics = make(map[topic][]*watcher)
	}
	w := &watcher{moved}
	h.topics[t] = append(h.topics[t], w)
	return func() { h.leave(t, w) }
}

func (h *Hub) leave(t topic, w *watcher) {
	h.mu.Lock()
	defer h.mu.Unlock()
	list := h.topics[t]
	for i := range list {
		if list[i] == w {
			last := len(list) - 1
			list[i], list[last] = list[last], nil
			list = list[:last]
			break
		}
	}
	if len(list) == 0 {
		delete(h.topics, t)
		return
	}
	h.topics[t] = list
}

// Notify tells the watchers of the sessions and of their space.
func (h *Hub) Notify(space string, sessions ...string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.noteChange(space)
	if len(h.topics) == 0 {
		return
	}
	h.tell(topic{space: space})
	for _, s := range sessions {
		h.tell(topic{space, s})
	}
}

// NotifyAll tells the watchers of the space and of each of its sessions, when
// it is not known which of them changed.
func (h *Hub) NotifyAll(space string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.noteChange(space)
	for t := range h.topics { // in any order: each is told for itself
		if t.space == space {
			h.tell(t)
		}
	}
}

// ChangedAfter returns the sorted spaces that have changed since an earlier call returned count, and the count for the next call.
func (h *Hub) ChangedAfter(count uint64) (spaces []string, next uint64) {
	h.mu.Lock()
	for space, latest := range h.latest {
		if latest > count {
			spaces = append(spaces, space)
		}
	}
	next = h.count
	h.mu.Unlock()
	slices.Sort(spaces)
	return spaces, next
}

func (h *Hub) noteChange(space string) {
	if h.latest == nil {
		h.latest = map[string]uint64{}
	}
	h.count++
	h.latest[space] = h.count
	h.tell(topic{})
}

func (h *Hub) tell(t topic) {
	for _, w := range h.topics[t] {
		w.moved()
	}
}
