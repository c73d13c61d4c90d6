package erasure

import (
	"encoding/json"
	"fmt"

	"github.com/causeway-sync/causeway/internal/session"
)

// MaxAsked is how many erasures one [Ask] names: one for each bit of [Node.Finished].
const MaxAsked = 64

// Ask asks a core node or a region which nodes have finished some erasures.
type Ask struct {
	Space    string `json:"space"`
	Erasures []Ref  `json:"erasures"`
	After    string `json:"after,omitempty"` // the last node of the page before
}

// Ref names an erasure, and its parts as the asking node has them. A node that has other parts confirms nothing.
type Ref struct {
	ID    string `json:"id"`
	Parts uint64 `json:"parts"`
}

// Ref returns the name of an erasure for other nodes.
func (l *Log) Ref(e *Entry) Ref {
	ref := Ref{ID: e.Dot.String()}
	for _, p := range l.parts(e) {
		ref.Parts += p.chain
	}
	return ref
}

// Judge answers an [Ask] from one store.
type Judge struct {
	log     *Log
	entries []*Entry // nil for an erasure that is not the same here
}

// NewJudge reads what is needed for an answer. The judge is valid as long as the reader.
func NewJudge(r session.Reader, ask Ask) (*Judge, error) {
	if len(ask.Erasures) > MaxAsked || !session.ValidName(ask.Space) {
		return nil, fmt.Errorf("question for %d erasures of %.130q: %w", len(ask.Erasures), ask.Space, session.ErrInvalid)
	}
	log, err := Read(r, ask.Space)
	if err != nil {
		return nil, err
	}
	j := &Judge{log: log, entries: make([]*Entry, len(ask.Erasures))}
	for i, ref := range ask.Erasures {
		if e := log.Find(ref.ID); e != nil && log.Ref(e) == ref {
			j.entries[i] = e
		}
	}
	return j, nil
}

// Own returns [Node.Finished] for the node of the store.
func (j *Judge) Own() (bits uint64, _ error) {
	for i, e := range j.entries {
		if e == nil {
			continue
		}
		if finished, err := j.log.Finished(e); err != nil {
			return 0, err
		} else if finished {
			bits |= 1 << i
		}
	}
	return bits, nil
}

// Access says how an edge could have got a space.
type Access struct {
	Granted bool // its certificate names the space, or it has none
	Barred  bool // the placement keeps the space from it now
}

// Edge fills in what the record of an edge says. It reports false if the erasures do not concern the edge. An edge
// without the grant may have had it earlier, so only its statement rules out a copy. A core node makes no statements.
func (j *Judge) Edge(n *Node, e *Edge, access Access) (concerned bool) {
	n.Old, n.Run, n.Number, n.Stated = e.Old && !n.Core, e.Run, e.Number, e.Heard
	var s Statement
	if json.Unmarshal(e.Statement, &s) != nil { // there is none
		return access.Granted || n.Heard != 0
	}
	marks, holds := s.Spaces[j.log.space]
	if !holds {
		n.NoCopy = e.Attachment == 0 && !s.Unnamed && (!s.All || access.Barred && n.Connected)
		return access.Granted || s.All || s.Unnamed && access.Barred
	}
	for i, entry := range j.entries {
		if entry != nil && j.log.covered(entry, marks) {
			n.Finished |= 1 << i
		}
	}
	return true
}
