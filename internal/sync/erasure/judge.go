package erasure

import (
	"encoding/json"
	"fmt"

	"github.com/causeway-sync/causeway/internal/session"
)

// Judge answers an [Ask] from one store. It judges each edge by that edge's own spaces, so its cost is the number of spaces
// plus the number of edges, and not their product.
type Judge struct {
	spaces  []string
	bySpace map[string]*asked
}

// asked are the erasures of one space that a question names.
type asked struct {
	log     *Log
	entries []*Entry // nil for an erasure that is not the same here
}

// NewJudge reads what is needed for an answer. The judge is valid as long as the reader.
func NewJudge(r session.Reader, ask Ask) (*Judge, error) {
	j := &Judge{bySpace: map[string]*asked{}}
	if len(ask.Also) > 0 && len(ask.Erasures) != 1 {
		return nil, fmt.Errorf("question for %d erasures in many spaces: %w", len(ask.Erasures), session.ErrInvalid)
	}
	for _, one := range ask.split(0) {
		if len(one.Erasures) > MaxAsked || !session.ValidName(one.Space) || j.bySpace[one.Space] != nil {
			return nil, fmt.Errorf("question for %d erasures of %.130q: %w", len(one.Erasures), one.Space, session.ErrInvalid)
		}
		log, err := ReadFor(r, one.Space, ask.Label)
		if err != nil {
			return nil, err
		}
		a := &asked{log: log, entries: make([]*Entry, len(one.Erasures))}
		for i, ref := range one.Erasures {
			if e := log.Find(ref.ID); e != nil && log.Ref(e) == ref {
				a.entries[i] = e
			}
		}
		j.spaces, j.bySpace[one.Space] = append(j.spaces, one.Space), a
	}
	return j, nil
}

// Own returns n with what the node of the store has finished. deleted reports whether that node has nothing left of a
// space that it does not serve.
func (j *Judge) Own(n Node, deleted func(space string) (bool, error)) (all Node, err error) {
	for i, space := range j.spaces {
		one, a := n, j.bySpace[space]
		if one.Finished, err = a.bits(a.log.Finished); err != nil {
			return all, err
		}
		if one.NoCopy, err = deleted(space); err != nil {
			return all, err
		}
		if i > 0 {
			one = all.least(one)
		}
		all = one
	}
	return all, nil
}

// bits returns [Node.Finished].
func (a *asked) bits(finished func(*Entry) (bool, error)) (bits uint64, _ error) {
	for i, e := range a.entries {
		if e == nil {
			continue
		}
		is, err := finished(e)
		if err != nil {
			return 0, err
		}
		if is {
			bits |= 1 << i
		}
	}
	return bits, nil
}

// Access says how an edge could have got a space.
type Access struct {
	Stranger bool // the region has not heard the edge, and does not expect it to come for this space
	Granted  bool // its certificate names the space, or it has none
	Barred   bool // the placement keeps the space from it now
}

// Rights say which spaces an edge could have got.
type Rights struct {
	To func(space string) Access
	// Limited says that no space outside Named is granted.
	Limited bool
	Named   []string
}

// granted returns a list that has all granted spaces of the question, and may have others.
func (j *Judge) granted(rights Rights) []string {
	if rights.Limited {
		return rights.Named
	}
	return j.spaces
}

// Grants reports whether an edge with these rights may use any space of the question.
func (j *Judge) Grants(rights Rights) bool {
	for _, space := range j.granted(rights) {
		if j.bySpace[space] == nil {
			continue
		}
		if access := rights.To(space); access.Granted && !access.Stranger {
			return true
		}
	}
	return false
}

// Edge returns n with what the record of an edge says. It reports false if the erasures do not concern the edge. An edge
// without the grant may have had it earlier, so only its statement rules out a copy. A core node makes no statements.
func (j *Judge) Edge(n Node, e *Edge, rights Rights) (all Node, concerned bool, _ error) {
	n.Run, n.Number, n.Stated = e.Run, e.Number, e.Heard
	var s Statement
	if json.Unmarshal(e.Statement, &s) != nil { // there is none
		return n, n.Heard != 0 || j.Grants(rights), nil
	}
	add := func(one Node) {
		if concerned {
			one = all.least(one)
		}
		all, concerned = one, true
	}
	for _, space := range session.SortedKeys(s.Spaces) {
		a := j.bySpace[space]
		if a == nil || rights.To(space).Stranger {
			continue
		}
		finished, err := a.bits(func(e *Entry) (bool, error) { return a.log.covered(e, s.Spaces[space]) })
		if err != nil {
			return n, false, err
		}
		one := n
		one.Finished = finished
		add(one)
	}
	others := j.granted(rights)
	if s.All || s.Unnamed {
		others = j.spaces
	}
	for _, space := range others {
		if _, holds := s.Spaces[space]; holds || j.bySpace[space] == nil {
			continue
		}
		access := rights.To(space)
		if access.Stranger || !access.Granted && !s.All && !(s.Unnamed && access.Barred) {
			continue
		}
		one := n
		one.NoCopy = e.Attachment == 0 && !s.Unnamed && (!s.All || access.Barred && n.Connected)
		add(one)
		if !one.NoCopy || !s.All { // no further space can change the result
			break
		}
	}
	return all, concerned, nil
}
