package erasure

import (
	"fmt"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol"
)

const (
	// MaxAsked is how many erasures one [Ask] names in a space: one for each bit of [Node.Finished].
	MaxAsked = 64
	// askBytes bounds the further spaces of an Ask that goes to another node, so that it fits into a message.
	askBytes = 600 << 10
)

// Ask asks a core node or a region which nodes have finished some erasures of one space, or the erasure of one label in
// many spaces. In the second form, a node counts as finished only if it has finished in each of its spaces.
type Ask struct {
	Space    string `json:"space"`
	Erasures []Ref  `json:"erasures"`
	After    string `json:"after,omitempty"` // the last node of the page before

	Label session.Digest `json:"label,omitzero"` // of all the erasures, if they are requests for one label
	Also  []SpaceRef     `json:"also,omitempty"` // the request for that label in further spaces
}

// Ref names an erasure, and its parts as the asking node has them. A node that has other parts confirms nothing.
type Ref struct {
	ID    string `json:"id"`
	Parts uint64 `json:"parts"`
}

// SpaceRef names an erasure and its space.
type SpaceRef struct {
	Space string `json:"space"`
	Ref
}

// Ref returns the name of an erasure for other nodes.
func (l *Log) Ref(e *Entry) Ref {
	ref := Ref{ID: e.Dot.String()}
	for _, p := range l.parts(e) {
		ref.Parts += p.chain
	}
	return ref
}

// AskAbout asks about the requests for a label in at least one space.
func AskAbout(label session.Digest, requests []SpaceRef) Ask {
	return Ask{Space: requests[0].Space, Erasures: []Ref{requests[0].Ref}, Label: label, Also: requests[1:]}
}

// Spaces lists the spaces that the question is about.
func (a *Ask) Spaces() []string {
	spaces := []string{a.Space}
	for _, r := range a.Also {
		spaces = append(spaces, r.Space)
	}
	return spaces
}

// split returns questions about the same spaces, each of which has further spaces of at most about so many bytes.
func (a Ask) split(bytes int) (asks []Ask) {
	const framing = len(`{"space":"","id":"","parts":18446744073709551615},`)
	for rest := a.Also; ; {
		n := 0
		for size := 0; n < len(rest) && size < bytes; n++ {
			size += framing + len(rest[n].Space) + len(rest[n].ID)
		}
		a.Also = rest[:n]
		asks = append(asks, a)
		if n == len(rest) {
			return asks
		}
		a, rest = AskAbout(a.Label, rest[n:]), rest[n+1:]
	}
}

// Each calls do for each number below count, perhaps for several at a time, and returns the first error.
type Each func(count int, do func(int) error) error

// Pages gets the whole answer to a question from another node, in as many messages as that takes.
func Pages(ask Ask, each Each, page func(Ask) (Told, error)) (all Told, _ error) {
	asks := ask.split(askBytes)
	answers := make([]Told, len(asks))
	err := each(len(asks), func(i int) (err error) {
		answers[i], err = pagesOf(asks[i], page)
		return err
	})
	if err != nil {
		return Told{}, err
	}
	for _, told := range answers {
		all.Nodes = append(all.Nodes, told.Nodes...)
		all.Partial = all.Partial || told.Partial
	}
	all.Nodes = joined(all.Nodes, Node.least)
	return all, nil
}

func pagesOf(ask Ask, page func(Ask) (Told, error)) (all Told, _ error) {
	for ask.After = ""; ; {
		told, err := page(ask)
		if err != nil {
			return Told{}, err
		}
		if told.Also != len(ask.Also) {
			return Told{}, fmt.Errorf("the answer covers %d of %d further spaces: %w", told.Also, len(ask.Also), protocol.ErrUnexpected)
		}
		all.Nodes, all.Partial = append(all.Nodes, told.Nodes...), all.Partial || told.Partial
		if !told.More {
			return all, nil
		}
		if len(told.Nodes) == 0 || told.Nodes[len(told.Nodes)-1].Name <= ask.After {
			return Told{}, fmt.Errorf("the list of nodes does not go on after %q: %w", ask.After, protocol.ErrUnexpected)
		}
		ask.After = told.Nodes[len(told.Nodes)-1].Name
	}
}

// SameBut reports whether two questions differ at most in their page.
func (a *Ask) SameBut(b *Ask) bool {
	return a.Space == b.Space && a.Label == b.Label && slices.Equal(a.Erasures, b.Erasures) && slices.Equal(a.Also, b.Also)
}
