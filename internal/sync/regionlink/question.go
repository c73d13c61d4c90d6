package regionlink

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/writes"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

const (
	claimWait    = 2 * time.Second // for the home; less than a client's node waits
	questionWait = 10 * time.Second
	maxWaits     = 8192 // questions about one space that wait for its ops
	// settleFor is how long a new home does not vouch for its grants: those of the old home may still be on their way.
	settleFor = time.Minute
)

// question is put to another region about one space. One of the fields after Space is set.
type question struct {
	ID    uint64 `json:"id"`
	Space string `json:"space"`

	Shows  *writes.RemoteAsk  `json:"shows,omitempty"`
	Keeps  *writes.RemoteAsk  `json:"keeps,omitempty"` // like Shows, but the ops may still wait for their causes
	Claim  *protocol.ClaimAsk `json:"claim,omitempty"`
	Remind *protocol.ClaimAsk `json:"remind,omitempty"` // for an edge that the home waits for
	Idle   *idle              `json:"idle,omitempty"`
	Op     []byte             `json:"op,omitempty"` // an encoded [protocol.OpAsk]
}

// idle asks whether a session has the same ops as at the asking node.
type idle struct {
	Session string `json:"session"`
	Version string `json:"version"` // see [fingerprint]
}

type answer struct {
	ID    uint64              `json:"id"`
	Yes   bool                `json:"yes,omitempty"`
	Claim *protocol.ClaimTold `json:"claim,omitempty"`
	Op    []byte              `json:"op,omitempty"` // see [repair.AnswerOp]
}

type asking struct {
	of   *peer
	then func(answer)
}

// ask calls then once. The answer is empty if the region is away or does not answer in time.
func (n *Node) ask(region string, q question, wait time.Duration, then func(answer)) {
	p := n.peer(region)
	if !n.reaches(p) || !n.placed.Holds(region, q.Space) {
		then(answer{})
		return
	}
	id := n.rng.Uint64()
	q.ID, n.asked[id] = id, &asking{p, then}
	n.send(p, message{Ask: &q})
	n.host.After(wait, func() { n.answered(p, &answer{ID: id}) })
}

func (n *Node) answered(p *peer, a *answer) {
	if asked := n.asked[a.ID]; asked != nil && asked.of == p {
		delete(n.asked, a.ID)
		asked.then(*a)
	}
}

// askAll tells whether each of the regions says yes.
func (n *Node) askAll(regions []string, q question, wait time.Duration, then func(bool)) {
	if len(regions) == 0 {
		then(true)
		return
	}
	n.ask(regions[0], q, wait, func(a answer) {
		if !a.Yes {
			then(false)
			return
		}
		n.askAll(regions[1:], q, wait, then)
	})
}

// answer answers a region whose map has this number.
func (n *Node) answer(p *peer, number int, q *question, then func(answer)) {
	say := func(yes bool) { then(answer{Yes: yes}) }
	switch shared := n.placed.Holds(p.name, q.Space); {
	case !n.placed.Accepts(n.cfg.Region, p.name, q.Space) || !n.host.Ready():
		say(false)
	case q.Keeps != nil && q.Keeps.Within(q.Space) && number == n.placed.Number:
		n.awaitWithFiles(p, q.Space, q.Keeps, false, say)
	case shared && q.Shows != nil && q.Shows.Within(q.Space):
		n.awaitWithFiles(p, q.Space, q.Shows, true, say)
	case shared && q.Claim != nil && q.Claim.Space == q.Space && n.placed.IsHome(n.cfg.Region, q.Space):
		n.Claim(*q.Claim, func(told *protocol.ClaimTold) { then(answer{Claim: told}) })
	case shared && q.Remind != nil && q.Remind.Space == q.Space && q.Remind.Remind != "":
		n.host.Decide(*q.Remind, func(*protocol.ClaimTold) { say(true) })
	case shared && q.Op != nil:
		then(answer{Op: n.answerOp(q)})
	case shared && q.Idle != nil:
		var version vclock.Vector
		say(n.view("read the version of a session", func(v session.Reader) (err error) {
			version, err = session.Vector(v, q.Space, q.Idle.Session)
			return err
		}) && fingerprint(version) == q.Idle.Version)
	default:
		say(false)
	}
}

// wait is a question that is answered when the store has certain ops.
type wait struct {
	marks   []writes.Mark
	applied bool
	then    func(bool) // nil when it was called
}

func (w *wait) end(yes bool) {
	if then := w.then; then != nil {
		w.then = nil
		then(yes)
	}
}

// await tells whether the store has the ops of a question in time. applied asks for their causes too.
func (n *Node) await(space string, ask *writes.RemoteAsk, applied bool, then func(bool)) {
	w := &wait{ask.Ops, applied, then}
	if stored := n.stores(w); stored || len(n.waits[space]) == maxWaits {
		w.end(stored)
		return
	}
	n.waits[space] = append(n.waits[space], w)
	n.host.After(ask.Patience(), func() {
		if w.then != nil {
			w.end(false)
			n.dropEnded(space)
		}
	})
}

// awaitWithFiles answers Shows if applied is set, and else Keeps, after which the other region deletes its files.
func (n *Node) awaitWithFiles(from *peer, space string, ask *writes.RemoteAsk, applied bool, then func(bool)) {
	n.await(space, ask, applied, func(stored bool) {
		if !stored || len(ask.Files) == 0 {
			then(stored)
			return
		}
		n.host.Fetch(from.name, ask.Files, !applied, then)
	})
}

func (n *Node) stores(w *wait) bool {
	n.view("look for ops that another node waits for", func(v session.Reader) error {
		for len(w.marks) > 0 {
			if stored, err := w.marks[0].Stored(v, w.applied); !stored || err != nil {
				return err
			}
			w.marks = w.marks[1:]
		}
		return nil
	})
	return len(w.marks) == 0
}

func (n *Node) checkWaits(space string) {
	for _, w := range slices.Clone(n.waits[space]) {
		if w.then != nil && n.stores(w) {
			w.end(true)
		}
	}
	n.dropEnded(space)
}

func (n *Node) dropEnded(space string) {
	n.waits[space] = slices.DeleteFunc(n.waits[space], func(w *wait) bool { return w.then == nil })
	if len(n.waits[space]) == 0 {
		delete(n.waits, space)
	}
}

// Remote waits until this node's store and a store of another region have applied the ops of a write. Both have all
// causes of the write then. The fallback is empty if that happened in time.
func (n *Node) Remote(ask writes.RemoteAsk, then func(fallback string)) {
	n.Wake()
	partners := n.placed.Partners(n.cfg.Region, ask.Space)
	if len(partners) == 0 {
		then(writes.OneRegion)
		return
	}
	partners = slices.DeleteFunc(partners, func(name string) bool { return !n.reaches(n.peer(name)) })
	if len(partners) == 0 {
		then(writes.RegionAway)
		return
	}
	first := wait{then: func(yes bool) {
		if yes {
			then("")
		} else {
			then(writes.RemoteTimeout)
		}
	}}
	open := len(partners)
	for _, name := range partners {
		n.ask(name, question{Space: ask.Space, Shows: &ask}, ask.Patience(), func(a answer) {
			if a.Yes {
				n.await(ask.Space, &ask, true, first.end)
				return
			}
			open--
			if open == 0 {
				first.end(false)
			}
		})
	}
}

// Claim has the home of a space decide who runs a tool call. If the home is silent, or new, this region decides, and
// the answer says so. told is nil if this node cannot decide.
func (n *Node) Claim(ask protocol.ClaimAsk, then func(told *protocol.ClaimTold)) {
	n.Wake()
	regional := func() {
		if ask.Strict {
			then(&protocol.ClaimTold{Core: n.cfg.Node, Outcome: protocol.ClaimRegional}) // the asker refuses it
			return
		}
		n.host.Decide(ask, func(told *protocol.ClaimTold) {
			if told != nil && told.Outcome == protocol.ClaimWon {
				told.Outcome = protocol.ClaimRegional
			}
			then(told)
		})
	}
	switch home := n.placed.Rule(ask.Space).Regions[0]; {
	case home != n.cfg.Region:
		n.ask(home, question{Space: ask.Space, Claim: &ask}, claimWait, func(a answer) {
			if a.Claim == nil {
				regional()
				return
			}
			then(a.Claim)
		})
	case n.settled(ask.Space):
		n.host.Decide(ask, func(told *protocol.ClaimTold) {
			if told != nil && told.Waits != "" {
				n.remindAbroad(told.Waits, ask)
			}
			then(told)
		})
	default:
		regional()
	}
}

// remindAbroad has the other regions of a space pass a question on to an edge, which may be attached to any of them.
func (n *Node) remindAbroad(edge string, ask protocol.ClaimAsk) {
	ask.Remind = edge
	for _, name := range n.placed.Rule(ask.Space).Holders() {
		if name != n.cfg.Region {
			n.ask(name, question{Space: ask.Space, Remind: &ask}, claimWait, func(answer) {})
		}
	}
}

// settled reports whether this region has been the home of a space for a while, and the old home knows that.
func (n *Node) settled(space string) bool {
	handover := n.placed.Rule(space).Handover
	old := n.peer(handover.From)
	return time.UnixMilli(int64(n.host.Wall())).Sub(handover.At) >= settleFor && (old == nil || old.report.Map >= handover.Number)
}

// Forgettable picks the sessions that this region may forget: it is their home, and each other region that holds them
// has just shown the same version.
func (n *Node) Forgettable(due []session.Over, then func([]session.Over)) {
	n.Wake()
	var picked []session.Over
	open := len(due) + 1
	done := func() {
		open--
		if open == 0 {
			then(picked)
		}
	}
	for _, o := range due {
		if !n.placed.IsHome(n.cfg.Region, o.Space) || !n.settled(o.Space) || !n.handedOver(o.Space) {
			done()
			continue
		}
		q := question{Space: o.Space, Idle: &idle{o.Session, fingerprint(o.Version)}}
		n.askAll(n.placed.Rule(o.Space).Holders()[1:], q, questionWait, func(same bool) {
			if same {
				picked = append(picked, o)
			}
			done()
		})
	}
	done()
}

// handedOver reports whether the regions that once held a space have stopped serving it, and have nothing left to send.
func (n *Node) handedOver(space string) bool {
	return !slices.ContainsFunc(n.placed.Rule(space).Former, func(name string) bool {
		p := n.peer(name)
		return p != nil && (p.report.Map != n.placed.Number || p.report.Leaving > 0)
	})
}

// fingerprint names a version in few bytes, however many origins it has.
func fingerprint(v vclock.Vector) string {
	return fmt.Sprintf("%x", sha256.Sum256([]byte(v.String())))
}
