package erasure

import (
	"cmp"
	"crypto/sha256"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
)

// Statement is what an edge says about its erasures. It changes when the edge finishes erasures or takes another space, and
// not with each erasure that arrives.
type Statement struct {
	// Spaces has the spaces that the edge stores or carries.
	Spaces map[string]Marks `json:"spaces,omitempty"`
	// All says that the edge takes every space. Spaces then has only those with marks.
	All bool `json:"all,omitempty"`
	// Unnamed says that the edge has spaces whose names its region must not hear.
	Unnamed bool `json:"unnamed,omitempty"`
}

// Marks has a mark for each feed of a space in which an erasure is finished.
type Marks map[vclock.Origin]Mark

// Mark says that the erasures of a feed are finished up to a number.
type Mark struct {
	Through vclock.Seq   `json:"through"`
	Chain   uint64       `json:"chain"`            // there; another branch of a forked feed has other erasures
	Except  []vclock.Seq `json:"except,omitempty"` // ascending
}

// Marks sums up which erasures this node has finished.
func (l *Log) Marks() (Marks, error) {
	marks, open := Marks{}, []vclock.Dot(nil)
	for _, e := range l.entries {
		finished, err := l.Finished(e)
		if err != nil {
			return nil, err
		}
		if finished {
			marks[e.Dot.Origin] = Mark{Through: e.Dot.Seq, Chain: e.chain}
		} else {
			open = append(open, e.Dot)
		}
	}
	for after := (vclock.Dot{}); len(marks) > 0; { // an op that is lost here may be an erasure elsewhere
		space, dot, err := session.NextStandIn(l.r, l.space, after)
		if err != nil {
			return nil, err
		}
		if space != l.space {
			break
		}
		open, after = append(open, dot), dot
	}
	slices.SortFunc(open, func(a, b vclock.Dot) int { return cmp.Compare(a.Seq, b.Seq) })
	for _, dot := range open {
		if m := marks[dot.Origin]; dot.Seq < m.Through {
			m.Except = append(m.Except, dot.Seq)
			marks[dot.Origin] = m
		}
	}
	return marks, nil
}

// covered reports whether the marks of another node say that it has finished an erasure, with all parts that are known here.
func (l *Log) covered(e *Entry, marks Marks) (bool, error) {
	for _, p := range l.parts(e) {
		m := marks[p.Dot.Origin]
		if _, excepted := slices.BinarySearch(m.Except, p.Dot.Seq); excepted || m.Through < p.Dot.Seq {
			return false, nil
		}
		at, err := l.add(vclock.Dot{Origin: p.Dot.Origin, Seq: m.Through})
		if err != nil || at == nil || at.chain != m.Chain {
			return false, err
		}
	}
	return true, nil
}

const (
	pieceBytes = 16 << 10 // of a statement in one report
	// MaxStatementBytes bounds an encoded statement.
	MaxStatementBytes = 4 << 20
)

// Note is what each report of an edge has in [protocol.NodeReport.Erasures], as JSON. It names the edge's present statement,
// and has a piece of the statement if the core nodes lack it.
type Note struct {
	Run        string `json:"run"`        // names the edge's process
	Number     uint64 `json:"number"`     // counts the reports of the run
	Attachment uint64 `json:"attachment"` // the statement was made after this one was granted
	Sum        uint64 `json:"sum"`
	At         int    `json:"at,omitempty"` // where Piece begins
	Piece      []byte `json:"piece,omitempty"`
	More       bool   `json:"more,omitempty"` // another piece follows
}

// SumOf names an encoded statement.
func SumOf(statement []byte) uint64 { return short(sha256.Sum256(statement)) }

// With returns the notes that carry an encoded statement; without one, the note itself.
func (n Note) With(statement []byte) (notes []Note) {
	for at := 0; at == 0 || at < len(statement); at += pieceBytes {
		end := min(at+pieceBytes, len(statement))
		n.At, n.Piece, n.More = at, statement[at:end], end < len(statement)
		notes = append(notes, n)
	}
	return notes
}
