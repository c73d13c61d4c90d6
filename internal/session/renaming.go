package session

import (
	"slices"

	"github.com/causeway-sync/causeway/vclock"
)

// Renaming maps messages and ops that were written again under another dot to their new names. It leaves other names unchanged.
type Renaming struct {
	Message func(id string) string
	Op      func(vclock.Dot) vclock.Dot
}

// Body is the body of an op with the new names of the messages and ops that it refers to.
func (r Renaming) Body(body Body) Body { return body.renamed(r) }

func (x Put) renamed(r Renaming) Body {
	x.Parent, x.CallOf = r.Message(x.Parent), r.Message(x.CallOf)
	return x
}

func (x Edit) renamed(r Renaming) Body {
	x.Message = r.Message(x.Message)
	return x
}

func (x Redact) renamed(r Renaming) Body {
	x.Message = r.Message(x.Message)
	return x
}

func (x Remove) renamed(r Renaming) Body {
	for _, ids := range [...]*[]string{&x.Messages, &x.Keep, &x.Order, &x.Survivors} {
		*ids = slices.Clone(*ids)
		for i, id := range *ids {
			(*ids)[i] = r.Message(id)
		}
	}
	return x
}

func (x TextEdit) renamed(r Renaming) Body {
	x.Undone = r.Op(x.Undone)
	return x
}

func (x Claim) renamed(r Renaming) Body {
	if message, index, ok := ParseCallName(x.Key); ok {
		x.Key = CallName(r.Message(message), index)
	}
	x.Over = r.Op(x.Over)
	return x
}

func (x Complete) renamed(r Renaming) Body {
	x.Claim = r.Op(x.Claim)
	return x
}

func (x Erase) renamed(r Renaming) Body {
	x.Cause = r.Op(x.Cause)
	return x
}

// These bodies have no references, or none that this release can read.

func (x Open) renamed(Renaming) Body         { return x }
func (x Transition) renamed(Renaming) Body   { return x }
func (x Set) renamed(Renaming) Body          { return x }
func (x Adjust) renamed(Renaming) Body       { return x }
func (x Expire) renamed(Renaming) Body       { return x }
func (x Deadline) renamed(Renaming) Body     { return x }
func (x Checkpoint) renamed(Renaming) Body   { return x }
func (x Relabel) renamed(Renaming) Body      { return x }
func (x LabelErasure) renamed(Renaming) Body { return x }
func (x Erased) renamed(Renaming) Body       { return x }
func (x Unknown) renamed(Renaming) Body      { return x }
