package client

import (
	"container/list"
	"slices"
	"sync"

	"github.com/causeway-sync/causeway/session"
)

const (
	defaultHistoryBytes = 64 << 20
	messageOverhead     = 640 // bytes of a session.Message with its short strings
)

// history is the end of a conversation at a node. It is not changed once it is kept, so readers need no lock.
type history struct {
	path     string // of the session
	node     string // empty if the history is not kept: its pages came from nodes that may differ, or a value is missing
	version  string // the messages show all changes that it covers
	whole    bool   // no message comes before the first
	messages []session.Message
	bytes    int
}

// with returns h with more messages, without their fields that change while the version stays.
func (h history) with(more []session.Message) *history {
	for i := range more {
		m := &more[i]
		if m.Durability = ""; m.Incomplete() {
			h.node = "" // the value arrives without a change, so the next read starts anew
		} else {
			m.MissingFiles = nil
		}
		h.bytes += messageOverhead + len(m.Content) + len(m.ToolCalls) + len(m.Metadata) + len(m.More) + len(m.Version)
	}
	h.messages = append(slices.Clip(h.messages), more...)
	return &h
}

// copyLast gives the last n messages, or all for 0. They share no memory with h.
func (h *history) copyLast(n int) []session.Message {
	messages := h.messages
	if n > 0 {
		messages = messages[max(0, len(messages)-n):]
	}
	messages = slices.Clone(messages)
	for i := range messages {
		m := &messages[i]
		m.Content, m.ToolCalls = slices.Clone(m.Content), slices.Clone(m.ToolCalls)
		m.Metadata, m.More = slices.Clone(m.Metadata), slices.Clone(m.More)
		if m.EditedAt != nil {
			m.EditedAt = new(*m.EditedAt)
		}
	}
	return messages
}

// histories keeps the histories that a client has read last.
type histories struct {
	mu     sync.Mutex // guards what follows
	byPath map[string]*list.Element
	order  list.List // of *history, the least recently read first
	bytes  int
}

func (k *histories) get(path string) *history {
	k.mu.Lock()
	defer k.mu.Unlock()
	if e := k.byPath[path]; e != nil {
		return e.Value.(*history)
	}
	return nil
}

// put keeps h, and drops other histories until all fit into most bytes.
func (k *histories) put(h *history, most int) {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.remove(k.byPath[h.path])
	if h.bytes > most || h.node == "" || len(h.messages) == 0 {
		return
	}
	if k.byPath == nil {
		k.byPath = map[string]*list.Element{}
	}
	k.byPath[h.path] = k.order.PushBack(h)
	for k.bytes += h.bytes; k.bytes > most; {
		k.remove(k.order.Front())
	}
}

func (k *histories) drop(path string) {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.remove(k.byPath[path])
}

func (k *histories) remove(e *list.Element) {
	if e != nil {
		h := k.order.Remove(e).(*history)
		delete(k.byPath, h.path)
		k.bytes -= h.bytes
	}
}
