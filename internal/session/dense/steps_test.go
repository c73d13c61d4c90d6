package dense

import (
	"math/rand/v2"
	"slices"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/sweep"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// events are the steps that are no new request of a client.
var events = map[string]func(w *world, n *node, arg int){
	// The node gets all that another node has, all that this node has written, or one op of that.
	"pull":      func(w *world, n *node, from int) { w.pull(n, w.nodes[from]) },
	"pull-feed": func(w *world, n *node, from int) { w.pullOwnOps(n, w.nodes[from], allOps) },
	"pull-one":  func(w *world, n *node, from int) { w.pullOwnOps(n, w.nodes[from], 1) },
	// The node stops waiting for missing ops.
	"release": func(_ *world, n *node, _ int) { n.release() },
	// Nobody gets the node's ops until the history ends, and nobody waits for them.
	"vanish": func(_ *world, n *node, _ int) { n.vanished = true },
	"sweep": func(w *world, n *node, _ int) {
		w.sweep(n)
		w.checkSweepHasEmptied(n)
		w.checkNoRetryOutlastsItsRemoval(n)
	},
	"free": func(w *world, n *node, _ int) { w.freeReplacedValues(n) },
	// The clock is up to a second ahead, and may be trusted less.
	"clock": func(_ *world, n *node, arg int) {
		n.ahead = uint64(arg%3) * 500
		n.now.Trust = clocksync.Synced - clocksync.Trust(arg/3%3)
	},
	"retry":       (*world).retry,
	"reuse-key":   (*world).reuseKey,
	"ghost":       (*world).seeGhost,
	"forge-put":   (*world).forgePut,
	"forge-claim": (*world).forgeClaim,
	// See forks_test.go.
	"chain":        (*world).beginChain,
	"chain-fork":   (*world).forkChain,
	"chain-redact": (*world).redactInChain,
	// The message of the step put is put again, with a stamp from before the replies that its author had seen.
	"forge-old": func(w *world, n *node, _ int) {
		w.forge(n, session.Put{ID: "m", Role: session.RoleUser, Content: []byte(`"forged"`)}, true)
	},
}

func (w *world) hasVanished(origin vclock.Origin) bool {
	return slices.ContainsFunc(w.nodes, func(n *node) bool { return n.vanished && n.Origin == origin })
}

// pull has a node get all that another one has, except for the ops of vanished nodes.
func (w *world) pull(n, from *node) {
	for origin := range from.held().All() {
		if !w.hasVanished(origin) {
			n.pull(from, origin, allOps)
		}
	}
	if slices.ContainsFunc(w.nodes, func(other *node) bool { return other.vanished }) {
		n.release()
	}
}

func (w *world) pullOwnOps(n, from *node, most int) {
	if !from.vanished {
		n.pull(from, from.Origin, most)
	}
}

// syncAll exchanges all ops through the first node.
func (w *world) syncAll() {
	for _, n := range w.nodes[1:] {
		w.pull(w.nodes[0], n)
	}
	for _, n := range w.nodes[1:] {
		w.pull(n, w.nodes[0])
	}
}

// sweep runs the shipped sweep. The first node does the work of a core node too.
func (w *world) sweep(n *node) {
	s := sweep.Sweep{Host: sweepHost{world: w, node: n}, Node: n.name, Erases: n == w.nodes[0]}
	s.Settles = s.Erases && w.plan.has("chain") // the specification leaves out the copies within a session
	s.Do()
	if w.plan.has("release", "vanish") { // the first pass may have filled a gap, and so brought more to empty
		s.Do()
	}
	if head := n.head(); head.MayHaveRemoved() || head.Erased {
		n.emptiedBy = n.emptiedBy.Merge(head.Vector)
	}
}

// retry sends one of the last three requests again. Most arguments choose the last one, and a node that is new to it.
func (w *world) retry(n *node, arg int) {
	if len(w.sent) == 0 {
		return
	}
	back := []int{0, 0, 0, 1, 1, 2}[arg%6]
	r := w.sent[max(len(w.sent)-1-back, 0)]
	if n == r.firstAt && arg < 10 {
		n = w.nodes[(slices.Index(w.nodes, n)+1)%len(w.nodes)]
		defer w.judge(n)
	}
	w.Logf("      %s goes to %s", r.word, n.name)
	w.send(n, r)
}

// reuseKey sends a new request of the last one's kind, under the idempotency key of the last one.
func (w *world) reuseKey(n *node, arg int) {
	if len(w.sent) == 0 {
		return
	}
	last := w.sent[len(w.sent)-1]
	r := w.newRequest(n, step{kind: last.kind, arg: arg})
	for i := range min(len(r.cmds), len(last.cmds)) {
		r.cmds[i].Key = last.cmds[i].Key
	}
	r.sharesKey = true
	last.sharesKey = true
	w.send(n, r)
}

// seeGhost has the roaming client see an op at a copy of the node that is then lost, as after a memory snapshot. The
// node uses the op's number again.
func (w *world) seeGhost(n *node, arg int) {
	ghost := vclock.Dot{Origin: n.Origin, Seq: n.last(n.Origin) + 1 + vclock.Seq(arg%3)}
	w.client.version = w.client.version.With(ghost)
}

// forgePut stores a message that no node would write: a result that closes any call, under an id that may be taken,
// and perhaps with a stamp from before its causes.
func (w *world) forgePut(n *node, seed int) {
	in := input{node: n, rand: rand.New(rand.NewPCG(uint64(seed), 2))}
	put := session.Put{
		ID: in.pick("", "m", "m", "x"), Parent: in.anyMessage(), Content: []byte(`"forged"`),
		Role:   in.pick(session.RoleTool, session.RoleTool, session.RoleAssistant),
		CallOf: in.pick(in.anyMessage(), "m", "x"),
	}
	if put.CallOf != "" {
		put.CallIndex = uint32(in.rand.IntN(3))
	}
	if put.Role == session.RoleAssistant {
		put.ToolCalls = []byte(in.pick(callForms...))
	}
	w.forge(n, put, in.rand.IntN(2) == 0)
}

// forgeClaim stores a claim that takes over any op, or an outcome of any op.
func (w *world) forgeClaim(n *node, seed int) {
	r := rand.New(rand.NewPCG(uint64(seed), 3))
	dot := vclock.Dot{Origin: w.nodes[r.IntN(2)].Origin, Seq: vclock.Seq(1 + r.IntN(6))}
	if r.IntN(2) == 0 {
		w.forge(n, session.Complete{Claim: dot, Result: []byte(`"forged"`)}, false)
		return
	}
	key := "nonsense"
	if keys := session.SortedKeys(n.shown.Claims); len(keys) > 0 {
		key = keys[r.IntN(len(keys))]
	}
	w.forge(n, session.Claim{Key: key, By: "forger", Over: dot, Arbitrated: true}, false)
}

// forge gives a node an op of another origin, whose author had seen all that the node shows.
func (w *world) forge(n *node, body session.Body, early bool) {
	head := n.head()
	feed := protocol.Feed{Space: space, Origin: "x" + n.Origin}
	last, err := replica.HeadOf(n.Tx, feed)
	n.must(err)
	if !head.Visible() || last.Seq != head.Vector.At(feed.Origin) {
		return
	}
	dot := vclock.Dot{Origin: feed.Origin, Seq: last.Seq + 1}
	op := session.Op{Dot: dot, Space: space, Session: id, Deps: head.Vector, Body: body}
	op.Stamp.Wall = max(n.now.Wall, head.Latest.Wall+1)
	if early {
		op.Stamp.Wall -= 2000
	}
	encoded, err := op.Append(nil)
	n.must(err)
	n.ingest(new(protocol.NewFrame(feed, last, [][]byte{encoded})))
	w.recordOps(n, feed.Origin)
}
