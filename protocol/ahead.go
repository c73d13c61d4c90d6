package protocol

import (
	"cmp"

	"github.com/causeway-sync/causeway/vclock"
)

// SessionAsk asks a core node for a session ahead of the rest of its space: for the ops that
// Held does not cover. It passes by both machines, like [SessionOps], its answer.
type SessionAsk struct {
	Space, Session string
	Held           vclock.Vector // ops of the session that the asker has
	Bytes          int           // of ops from which on the answer ends, up to FrameBytesBudget; zero: FirstFrameBytes
}

// SessionOps has ops of a session in an order in which they can be applied.
type SessionOps struct {
	Space, Session string
	Ops            []Entry      // at most [MaxSessionOps]; only emptied ones have a Hash
	Heads          []Head       // where the feed of each op ends with it
	Causes         []OriginHead // the latest ops that these depend on among those of the asker, who may have other content there
	More           bool         // there are further ones
	Whole          bool         // the session can be shown so: it is not erased, and nothing of it was forgotten
}

// SessionSubject is where a core node hears a [SessionAsk].
func SessionSubject(core string) string { return "cw.session." + Token(core) }

func checkSessionOps(m SessionOps) error {
	err := cmp.Or(name(m.Space, "space"), name(m.Session, "session"), most(len(m.Ops), MaxSessionOps, "ops"),
		need(len(m.Heads) == len(m.Ops), "a head for each op"), need(!hasOutlines(m.Ops), "whole ops"))
	for _, h := range m.Causes {
		err = cmp.Or(err, need(h.Origin != "" && h.Seq > 0, "cause"))
	}
	for i := range m.Ops {
		err = cmp.Or(err, need(len(m.Ops[i].Bytes) > 0, "op"))
	}
	return err
}
