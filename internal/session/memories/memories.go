package memories

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
)

// Limits of one person's memories in a space. All of them fit the smallest model beside its pins.
const (
	MaxBytes    = session.MaxPinnedBytes // of their texts together
	MaxMemories = 32
)

// role is that of the stored messages. No agent takes such a message for a question.
const role = "remembered"

// Memory is a message that is pinned for its person.
type Memory struct {
	ID      string `json:"id"`
	Text    string `json:"text"`
	Source  Source `json:"source"`
	LeftOut bool   `json:"left_out,omitempty" doc:"the model does not get it: edits, or pins at several sites, have exceeded the limit"`

	stored record
}

// Source names the message that a memory copies.
type Source struct {
	Session string    `json:"session"`
	Message string    `json:"message"`
	Role    string    `json:"role" enum:"user,assistant"`
	At      time.Time `json:"at" doc:"when the message was written"`
}

// record is the metadata of a stored memory.
type record struct {
	Pinned bool   `json:"pinned"` // so the index of pins lists it, and an edge with less history keeps it
	Source Source `json:"source"` // with the stored name of its session
	// Edited is the time of the edit from which the text comes; see [editTime].
	Edited uint64 `json:"edited,omitempty"`
}

// List is the memories of one person, in the order in which she said them.
type List struct {
	User     string   `json:"user"`
	Memories []Memory `json:"memories"`
	Bytes    int      `json:"bytes" doc:"of all texts"`
	MaxBytes int      `json:"max_bytes"`
}

// Read returns the memories of a person.
func Read(r session.Reader, space, person string) (List, error) {
	list := List{User: person, Memories: []Memory{}, MaxBytes: MaxBytes}
	id, err := session.Locate(r, space, session.MemorySession(person))
	if err != nil {
		return list, err
	}
	stored, _, err := readStored(r, space, id)
	given := 0
	for i, m := range stored {
		if slices.ContainsFunc(stored[:i], m.hasSameSource) { // two sites have pinned the message
			continue
		}
		m.LeftOut = given+len(m.Text) > MaxBytes
		if !m.LeftOut {
			given += len(m.Text)
		}
		list.Memories, list.Bytes = append(list.Memories, m), list.Bytes+len(m.Text)
	}
	return list, err
}

// readStored returns the memories in a session, and its head. The head is nil if the session is not shown.
func readStored(r session.Reader, space, id string) (stored []Memory, _ *session.Head, _ error) {
	head, err := session.HeadAt(r, space, id)
	if head == nil || !head.Visible() {
		return nil, nil, err
	}
	pins, err := session.PinnedMessages(r, space, id, head)
	for i := range pins {
		m := Memory{ID: pins[i].ID}
		if json.Unmarshal(pins[i].Content, &m.Text) != nil || json.Unmarshal(pins[i].Metadata, &m.stored) != nil {
			continue // an application has written this message itself, and it is no memory
		}
		m.Source = m.stored.Source
		m.Source.Session, _ = session.NameOf(m.Source.Session)
		stored = append(stored, m)
	}
	slices.SortFunc(stored, func(a, b Memory) int { return cmp.Or(a.Source.At.Compare(b.Source.At), strings.Compare(a.ID, b.ID)) })
	return stored, head, err
}

func (m Memory) hasSameSource(other Memory) bool {
	a, b := &m.stored.Source, &other.stored.Source
	return a.Session == b.Session && a.Message == b.Message && a.At.Equal(b.At)
}

// AwayNote stands for memories that the node is still fetching.
const AwayNote = "[What is remembered of this person could not be fetched.]"

// TextForModel returns the text of the message that gives a model the memories of a person, or "" if there are none.
func TextForModel(r session.Reader, space, person string) (string, error) {
	list, err := Read(r, space, person)
	return list.text(), err
}

// text quotes each memory, so that none can pass for another speaker's.
func (l *List) text() string {
	if len(l.Memories) == 0 {
		return ""
	}
	var text strings.Builder
	text.WriteString("[Remembered from this person's conversations:]")
	leftOut := 0
	for _, m := range l.Memories {
		if m.LeftOut {
			leftOut++
			continue
		}
		fmt.Fprintf(&text, "\n%s, %s: %q", m.Source.At.UTC().Format(time.DateOnly), m.Source.Role, m.Text)
	}
	if leftOut > 0 {
		fmt.Fprintf(&text, "\n[%d more did not fit.]", leftOut)
	}
	return text.String()
}
