package dense

import (
	"bytes"
	"regexp"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/spec"
	"github.com/causeway-sync/causeway/internal/sync/repair"
	"github.com/causeway-sync/causeway/vclock"
)

// finish brings every op to every node, and checks the laws that each history must obey.
func (w *world) finish() {
	w.Logf("the history ends; all nodes sync")
	w.law = "no step fails"
	w.tick()
	mixed := w.nodeWithSingleOps()
	for _, n := range w.nodes {
		n.vanished = false
	}
	w.syncAll()
	if w.plan.has("erase-asker") {
		w.finishErasureOfAsker()
		w.checkErasureTakesOnlyOneAsker()
	}
	w.checkCopiesInForks()
	w.law = "no step fails"
	mixed.pullAll(w.nodes[0])
	if w.plan.has("release", "vanish") { // the sweep takes in the ops that fill a gap
		w.sweepAll()
		mixed.pullAll(w.nodes[0])
	}
	all := append(slices.Clone(w.nodes), mixed)
	w.restoreFreedValues(all)
	w.checkAgreement(all)
	w.checkAllIsApplied(all)
	w.checkListedBehindAllThatWasSeen()
	w.checkRetriesAreOneMessage()
	w.checkClearedStaysCleared()

	w.Logf("all nodes sweep; a late node gets the ops from a, and b rebuilds the session")
	w.law = "no step fails"
	if head := w.nodes[0].head(); head.MayHaveRemoved() || head.Erased {
		w.sweepAll()
	}
	late, rebuilt := w.newNode("late"), w.nodes[1].snapshot()
	origins := session.DotsOf(w.nodes[0].held())
	for _, i := range w.rand.Perm(len(origins)) {
		late.pull(w.nodes[0], origins[i].Origin, allOps)
	}
	rebuilt.name = "rebuilt"
	if rebuilt.head().Erased {
		rebuilt = w.nodes[1]
	} else {
		rebuilt.must(repair.RebuildSession(rebuilt.Tx, space, id))
	}
	all = []*node{w.nodes[0], late, rebuilt}
	w.restoreFreedValues(all)
	w.checkAgreement(all)
	w.checkAllIsApplied(all)
	w.checkGoneFromDisks(w.ops, w.nodes...)
}

// nodeWithSingleOps returns a node that has got single ops from their authors, in a drawn order.
func (w *world) nodeWithSingleOps() *node {
	mixed := w.newNode("mixed")
	for range 2 * len(w.ops) {
		author := w.nodes[w.rand.IntN(len(w.nodes))]
		mixed.pull(author, author.Origin, 1)
	}
	return mixed
}

// sweepAll lets the core sweep, and then the other nodes, which have got what the core wrote.
func (w *world) sweepAll() {
	w.sweep(w.nodes[0])
	for _, n := range w.nodes[1:] {
		w.pull(n, w.nodes[0])
		w.sweep(n)
	}
}

// checkAllIsApplied makes sure that the last judgement has passed over no op and no node.
func (w *world) checkAllIsApplied(nodes []*node) {
	w.law = "in the end every op is applied"
	for _, n := range nodes {
		applied := n.head().Vector
		if at := slices.IndexFunc(w.ops, func(op session.Op) bool { return !applied.Covers(op.Dot) }); at >= 0 {
			w.Fatalf("%s has not applied %v", n.name, w.ops[at].Dot)
		}
		if !applied.Includes(n.emptiedBy) {
			w.Fatalf("%s has applied %v, and awaits %v", n.name, applied, n.emptiedBy)
		}
	}
}

// checkListedBehindAllThatWasSeen holds the listing against what clients have read, and so checks the specification
// too. A compaction and a tool call decide places of their own. Two puts of one id, or a false version, may make the
// causes contradict each other; then only the specification says what is right.
func (w *world) checkListedBehindAllThatWasSeen() {
	w.law = "a message is listed behind all that its author had seen"
	var ids, placed []string
	claimsEarlier := false
	for _, op := range w.ops {
		removal, _ := op.Body.(session.Remove)
		placed = append(placed, removal.Order...)
		saw, _ := op.Body.(session.Saw)
		claimsEarlier = claimsEarlier || saw.Earlier
		if id := session.MessageID(&op); slices.Contains(ids, id) {
			return
		} else if id != "" {
			ids = append(ids, id)
		}
	}
	shown := w.nodes[0].shown
	clocksDecide := shown.Order == session.Chat.String() && w.plan.has("say-after", "import")
	if claimsEarlier || clocksDecide || w.plan.has("ghost", "forge-put", "forge-old") {
		return
	}
	list := listedMessages(shown)
	for i, m := range list {
		if slices.Contains(placed, m.ID) || m.Role == session.RoleTool {
			continue
		}
		for _, later := range list[i+1:] {
			if slices.Contains(w.seen[m.Op], later.Op) {
				w.Fatalf("%s stands before %s", m.Content, later.Content)
			}
		}
	}
}

func (w *world) checkRetriesAreOneMessage() {
	w.law = "the tries of a request make one message"
	if !w.keepsKeys() || w.plan.has("rewrite") { // a new history says an earlier word again
		return
	}
	said := map[string]bool{}
	for _, m := range w.nodes[0].shown.Tree {
		if said[m.Content] && wordPattern.MatchString(m.Content) {
			w.Fatalf("%s stands twice", m.Content)
		}
		said[m.Content] = true
	}
}

var wordPattern = regexp.MustCompile(`word\d+z`)

// checkSweepHasEmptied checks a node that has swept in the middle of a history, perhaps with a gap. Two things may keep
// their words for now: an op that waits for its causes, and a put that a redaction hides without having seen it. A
// removal may still bring that one back, until the core has redacted it too.
//
// A node that has got an emptied op awaits the session's erasure, and leaves all to the purge. The end of the history checks that.
func (w *world) checkSweepHasEmptied(n *node) {
	head := n.head()
	if head.Emptied {
		return
	}
	applied := w.opsIn(head.Vector)
	if len(applied) == len(w.opsIn(n.held())) && !(head.PutAgain && w.plan.has("redact")) {
		w.checkGoneFromDisks(applied, n)
	}
}

// checkGoneFromDisks searches the stores of nodes that have these ops for the words that only removed ops had.
func (w *world) checkGoneFromDisks(ops []session.Op, nodes ...*node) {
	w.law = "what was removed leaves the disks"
	gone, err := spec.Gone(ops)
	if err != nil {
		w.Fatal(err)
	}
	if len(gone) == 0 || w.plan.has("expire") && !nodes[0].head().Erased { // retention frees that
		return
	}
	isGone := func(dot vclock.Dot) bool { return slices.Contains(gone, dot) }
	mustGo := map[string]bool{}
	for _, op := range ops {
		encoded, err := op.Append(nil)
		if err != nil {
			w.Fatal(err)
		}
		for _, word := range wordPattern.FindAllString(string(encoded), -1) {
			othersGo, isKnown := mustGo[word]
			mustGo[word] = isGone(op.Dot) && (othersGo || !isKnown)
		}
	}
	for _, n := range nodes {
		for _, key := range n.KeysBelow("") {
			if !bytes.Contains(n.Tx.Values[key], []byte("word")) {
				continue
			}
			for _, word := range wordPattern.FindAll(n.Tx.Values[key], -1) {
				if mustGo[string(word)] {
					w.Fatalf("%s has %s in the record %q", n.name, word, key)
				}
			}
		}
	}
}
