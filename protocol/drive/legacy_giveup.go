package drive

import (
	"fmt"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/health"
	"github.com/causeway-sync/causeway/internal/sync/origins"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// Nodes do not call what is in this file: they give ops up with [replica.Replica.GiveUp]. It is kept for programs that
// were written for an earlier release.

// GivingUp is an op that is given up, see [replica.StandIn].
//
// Deprecated: use [replica.Replica.GiveUp], which keeps the chain.
type GivingUp struct {
	replica.StandIn
	Origin vclock.Origin // under which the node writes from the first step on
}

// GiveUp is the first step: nothing is written under the feed any more from its
// commit on. It does not look at the record: see [uplink.LostOps].
//
// Deprecated: use [replica.Replica.GiveUp], which keeps the chain.
func GiveUp(tx session.Tx, rep *replica.Replica, id origins.Identity, ask protocol.OpAsk) (GivingUp, error) {
	if err := rep.Settle(tx); err != nil {
		return GivingUp{}, err
	}
	g := GivingUp{Origin: rep.Origin()}
	var err error
	if g.StandIn, err = replica.NewStandIn(tx, ask.Feed, ask.Seq); err != nil || ask.Origin != g.Origin {
		return g, err
	}
	g.Origin, err = origins.Renew(tx, rep, id)
	return g, err
}

// Go is the next step, until Done. After the last commit, with a Head: [feedheads.Changes.Reset]
// the feed to Cut, then note Head, then give the machine what [GivingUp.Inputs] says.
func (g GivingUp) Go(tx session.Tx) (GivingUp, error) {
	var err error
	g.StandIn, err = g.StandIn.Go(tx)
	return g, err
}

// Inputs gives what the machine is told, also when a step failed, if the node
// wrote under the origin before until then. The feed is replaced twice: from the op on nobody else has it, and
// it goes on to its head. A Persisted would say that the core gave these ops back.
func (g GivingUp) Inputs(before vclock.Origin) []protocol.EdgeInput {
	var ins []protocol.EdgeInput
	if g.Origin != "" && g.Origin != before {
		ins = append(ins, protocol.NewOrigin{Origin: g.Origin})
	}
	if g.Head.Seq > 0 {
		ins = append(ins, protocol.Replaced{Feed: g.Feed, Head: g.Cut}, protocol.Replaced{Feed: g.Feed, Head: g.Head})
	}
	return ins
}

// Problem is the degraded mode of an op that was given up.
func (g GivingUp) Problem() health.Problem {
	where := "an unknown session"
	if g.Session != "" {
		where = "session " + g.Session
	}
	what := "its content is lost"
	if g.Kept {
		what = "it is made again, without context that it set"
	}
	return health.Problem{Name: "op_lost", Detail: fmt.Sprintf("op %d of %s, in %s of space %s, was damaged before a core node had it: %s",
		g.Seq, g.StandIn.Origin, where, g.Space, what)}
}
