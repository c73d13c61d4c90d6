package session

import (
	"fmt"
	"maps"
	"slices"

	"github.com/causeway-sync/causeway/conflict"
)

// A session has an empty record at the [ContestedKey] of each message, tool call and path of its context that may have a
// conflict. So a view looks only at those, and the label index lists the sessions that may have conflicts. Package merge keeps
// both. A reader checks what it finds, because a mark is also set where a record could not be read.

// ContestedKey is the key of the mark of a message ([RecEdits]), a tool call ([RecTool]) or a path ([RecRegister]).
func ContestedKey(space, session string, kind byte, name string) []byte {
	return append(append(NamedKey(space, session, RecContested, ""), kind), name...)
}

// Contested returns the names of one kind that have a [ContestedKey], sorted.
func (rd *Source) Contested(kind byte) (names []string, _ error) {
	if !rd.Head.HasContested {
		return nil, nil
	}
	prefix := ContestedKey(rd.Space, rd.Session, kind, "")
	for e, err := range rd.Reader.Scan(prefix, nil, false) {
		if err != nil {
			return nil, fmt.Errorf("scan conflicts of session %s: %w", rd.Session, err)
		}
		names = append(names, string(e.Key[len(prefix):]))
	}
	return names, nil
}

// ConflictsHash is the place in the label index of the sessions with [Head].InConflictIndex. It is the hash of no label.
func ConflictsHash() Digest { return Digest([]byte("causeway~contest")) }

// IndexHashes returns all hashes under which the label index has the session.
func (m *Head) IndexHashes() []Digest {
	if m.InConflictIndex {
		return append(m.LabelHashes(), ConflictsHash())
	}
	return m.LabelHashes()
}

// MayHaveConflicts reports whether the session has a mark, openings that differ, or concurrent states or labels.
func (m *Head) MayHaveConflicts() bool {
	differs := func(o Opening) bool {
		first := &m.Opens[0]
		return o.Order != first.Order || o.TTL != first.TTL || !maps.Equal(o.Labels, first.Labels)
	}
	return m.HasContested || len(m.Opens) > 1 && slices.ContainsFunc(m.Opens[1:], differs) ||
		len(m.OutrankedMoves()) > 0 || len(m.LabelConflicts()) > 0
}

// OutrankedMoves returns the changes of state that lost against a concurrent one. A clearing contests no concurrent write.
func (m *Head) OutrankedMoves() []conflict.Move {
	if len(m.Life.Moves) < 2 {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(m.Life.Others()), func(move conflict.Move) bool { return move.To == Initialized })
}
